//! The lists of keys and of data files.

use maud::{Html, html};
use strata_site::AnyFile;
use strata_site::model::spreadsheet::Cell;
use strata_site::records::{list, number, record};
use strata_value::Value;

use super::levels::layer_name;
use super::paging::{ITEMS, Paging};
use super::{Context, View};
use crate::Route;
use crate::csv::Table;
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;

pub(super) struct KeyList<'c>(Names<'c>);

pub(super) struct FileList<'c>(Names<'c>);

/// One page of the names that match `q`.
struct Names<'c> {
    context: Context<'c>,
    all: usize,
    shown: Vec<&'c str>,
    paging: Paging,
}

impl<'c> Names<'c> {
    fn new(context: Context<'c>, all: &'c [String]) -> Result<Self, Problem> {
        let words = context.words();
        let found: Vec<_> = all.iter().map(String::as_str).filter(|it| words.matches(it)).collect();
        let paging = Paging::new(context, found.len(), ITEMS)?;
        Ok(Self { context, all: all.len(), shown: found[paging.range()].to_vec(), paging })
    }

    fn page(&self, title: &str, noun: &str, table: &Html) -> Page {
        let main = html! {
            h1 { (title) }
            p.sub {
                @if self.paging.total < self.all { (thousands(self.paging.total)) " of " }
                (count(self.all, noun)) " · " (self.context.csv_link())
            }
            (html::filter(self.context.address, &[("q", "Filter by name")]))
            @if !self.shown.is_empty() { table.list { (table) } }
            (self.paging.links(self.context.address))
        };
        Page::new(title, main)
    }

    fn json(&self, name: &'static str, items: impl Iterator<Item = Value>) -> Value {
        record(self.paging.fields().into_iter().chain([(name, list(items))]))
    }
}

impl<'c> KeyList<'c> {
    pub(super) fn new(context: Context<'c>) -> Result<Self, Problem> {
        Names::new(context, &context.site().keys).map(Self)
    }

    /// Lists each key with the places that set it.
    fn rows(&self) -> impl Iterator<Item = (&str, Vec<strata_site::Location>)> {
        self.0.shown.iter().map(|key| (*key, self.0.context.site().fleet.definitions(key)))
    }
}

impl View for KeyList<'_> {
    fn page(&self) -> Page {
        let table = html! {
            thead { tr { th { "Key" } th { "Set in" } } }
            tbody {
                @for (key, places) in self.rows() {
                    tr {
                        td { a.mono data-row href=(Route::Values(key.into())) { (html::wrapping(key)) } }
                        td {
                            @if let [one] = &places[..] { (html::location(self.0.context.site(), one, false)) }
                            @else { span.at { (count(places.len(), "file")) } }
                        }
                    }
                }
            }
        };
        self.0.page("Keys", "key", &table)
    }

    fn json(&self) -> Value {
        let row = |(key, places): (&str, Vec<_>)| {
            record([("key", Value::string(key)), ("files", number(places.len()))])
        };
        self.0.json("keys", self.rows().map(row))
    }

    fn table(&self) -> Option<Table> {
        let mut table = Table::new("keys", ["key", "set in"]);
        for (key, places) in self.rows() {
            table.push([key.into(), Cell::joined(&places)]);
        }
        Some(table)
    }
}

impl<'c> FileList<'c> {
    pub(super) fn new(context: Context<'c>) -> Result<Self, Problem> {
        Names::new(context, &context.site().files).map(Self)
    }

    fn rows(&self) -> impl Iterator<Item = Box<dyn AnyFile + 'c>> {
        self.0.shown.iter().filter_map(|path| self.0.context.site().fleet.file(path))
    }
}

impl View for FileList<'_> {
    fn page(&self) -> Page {
        let table = html! {
            thead { tr { th { "File" } th.wide { "Level" } th.wide.number { "Keys" } th { "Read by" } } }
            tbody {
                @for file in self.rows() {
                    tr {
                        td { a.mono data-row href=(Route::File(file.path().into())) { (file.path()) } }
                        td.wide.soft { (file.level().name) }
                        td.wide.number { (thousands(file.keys().len())) }
                        td.number {
                            @match file.readers().len() {
                                0 => span.soft { (self.0.context.site().no_readers()) },
                                hosts => a href=(Route::Hosts.with("file", file.path())) { (count(hosts, self.0.context.site().noun())) },
                            }
                        }
                    }
                }
            }
        };
        self.0.page("Files", "data file", &table)
    }

    fn json(&self) -> Value {
        let row = |file: Box<dyn AnyFile + '_>| {
            record([
                ("path", Value::string(file.path())),
                ("layer", Value::string(layer_name(file.level().layer))),
                ("level", Value::string(file.level().name)),
                ("keys", number(file.keys().len())),
                ("hosts", number(file.readers().len())),
            ])
        };
        self.0.json("files", self.rows().map(row))
    }

    fn table(&self) -> Option<Table> {
        let mut table = Table::new("files", ["file", "level", "keys", "hosts"]);
        for file in self.rows() {
            let [keys, hosts] = [file.keys().len(), file.readers().len()].map(Cell::count);
            table.push([file.path().into(), file.level().name.into(), keys, hosts]);
        }
        Some(table)
    }
}
