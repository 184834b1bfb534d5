//! The values that differ between hosts: a row for each path, and a column for the hosts that agree in all.

use std::sync::Arc;

use maud::{Html, html};
use strata_site::Doubt;
use strata_site::model::spreadsheet::Cell;
use strata_site::records::{list, number, record};
use strata_site::table::{HostFamilies, TableCell, TableRow, ValueTable};
use strata_site::{HostId, State};
use strata_value::Value;

use super::paging::{ITEMS, Paging};
use super::selection::{HostSet, by_node_and_where, host_page};
use super::{Context, STRATEGIES, View, compare_form};
use crate::csv::Table;
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;
use crate::{Address, Route};

/// With more columns, each row lists its values instead.
const MAX_COLUMNS: usize = 12;

/// The most values that such a row lists.
const MAX_LISTED: usize = 8;

/// The most hosts that a heading names.
const MAX_NAMED: usize = 3;

pub(super) struct TableView<'c> {
    context: Context<'c>,
    families: HostFamilies,
    table: Arc<ValueTable>,
    /// The positions of the rows of this page.
    shown: Vec<usize>,
    paging: Paging,
}

impl<'c> TableView<'c> {
    pub(super) fn new(context: Context<'c>) -> Result<Self, Problem> {
        let site = context.site();
        let families = if context.get("node").or(context.get("where")).is_some() {
            HostFamilies::of_selection(&*site.fleet, by_node_and_where(context)?)
        } else {
            HostFamilies::of_fleet(&*site.fleet)
        };
        let like = context.get("like").map(|name| site.host(name)).transpose()?;
        let has_like = |hosts: &&Vec<HostId>| like.is_some_and(|host| hosts.contains(&host));
        let hosts = families.families.iter().find(has_like).or(families.families.first());

        let path = match context.get("path") {
            Some(text) => Some(site.key(text).ok_or_else(|| site.no_key(text, Route::Values))?),
            None => None,
        };
        let merge = context.address.word("merge", &STRATEGIES)?.map(Value::string);
        let table = site.table(path, merge, hosts.cloned().unwrap_or_default())?;
        let words = context.words();
        let mut found: Vec<_> = (0..table.rows.len()).collect();
        found.retain(|position| words.matches(&table.rows[*position].path));
        let paging = Paging::new(context, found.len(), ITEMS)?;
        Ok(Self { context, families, table, shown: found[paging.range()].to_vec(), paging })
    }

    fn rows(&self) -> impl Iterator<Item = &TableRow> {
        self.shown.iter().map(|position| &self.table.rows[*position])
    }

    /// Links to the other tables of the site.
    fn family_tabs(&self) -> Html {
        let site = self.context.site();
        html! {
            @if self.families.families.len() > 1 {
                nav.tabs aria-label="Tables" {
                    @for hosts in &self.families.families {
                        @let name = site.name(hosts[0]);
                        @let address = self.context.address.carry(Route::Table, &["q", "path"]).with("like", name);
                        a href=(address) aria-current=[(*hosts == self.table.hosts).then_some("page")] {
                            @match name.rsplit_once(':') {
                                Some((start, _)) if site.name(hosts[1]).starts_with(start) => (start),
                                _ => { (name) " +" (hosts.len() - 1) }
                            }
                        }
                    }
                }
            }
        }
    }

    fn in_columns(&self) -> Html {
        html! {
            div.scrolling tabindex="0" role="region" aria-label="The values that differ" { table.matrix {
                thead { tr {
                    th { "Path" }
                    @for hosts in &self.table.columns { th { (self.host_names(hosts)) } }
                } }
                tbody { @for row in self.rows() { tr {
                    th scope="row" { (self.path_link(row)) }
                    @for (cell, hosts) in self.table.cells_by_column(row).into_iter().zip(&self.table.columns) {
                        td.missing[cell.state == State::Missing] { (self.cell_link(row, cell, hosts[0])) }
                    }
                } } }
            } }
        }
    }

    fn as_lists(&self) -> Html {
        let site = self.context.site();
        html! {
            table.matrix.listed { tbody { @for row in self.rows() { tr {
                th scope="row" { (self.path_link(row)) }
                td {
                    @for cell in row.cells.iter().take(MAX_LISTED) {
                        div.missing[cell.state == State::Missing] {
                            (self.cell_link(row, cell, cell.hosts[0]))
                            span.soft { (self.hosts_of(row, cell).link(site, |host| self.explanation(host, row))) }
                        }
                    }
                    @if row.cells.len() > MAX_LISTED {
                        a.soft href=(self.all_values(row)) { "and " (count(row.cells.len() - MAX_LISTED, "more value")) }
                    }
                }
            } } } }
        }
    }

    fn host_names(&self, hosts: &[HostId]) -> Html {
        let site = self.context.site();
        let others: Vec<_> = hosts.iter().skip(MAX_NAMED).map(|host| site.name(*host)).collect();
        html! {
            @for host in hosts.iter().take(MAX_NAMED) {
                div { a href=(host_page(site.name(*host).to_owned())) { (html::wrapping(site.name(*host))) } }
            }
            @if !others.is_empty() {
                details { summary { "and " (thousands(others.len())) " more" } (others.join(", ")) }
            }
        }
    }

    fn path_link(&self, row: &TableRow) -> Html {
        html! { a.mono data-row href=(self.all_values(row)) { (html::wrapping_path(&row.path)) } }
    }

    /// Links to the explanation for one of the cell's hosts.
    fn cell_link(&self, row: &TableRow, cell: &TableCell, host: HostId) -> Html {
        let address = self.explanation(self.context.site().name(host).to_owned(), row);
        let title = cell.locations.first().map(ToString::to_string);
        html! {
            a.inherited[cell.is_inherited] href=(address) title=[title] {
                @if cell.depends_on.contains(Doubt::OF_SCOPE) {
                    span.warning { "differs by play or role" }
                } @else {
                    @if cell.is_in_doubt { span.warning { "unknown" } " " }
                    (html::brief_among(&cell.state, row.cells.iter().take(MAX_COLUMNS).map(|other| &other.state)))
                    @if cell.is_inherited { "*" }
                    @if may_differ(cell) { "?" }
                }
            }
        }
    }

    fn explanation(&self, host: String, row: &TableRow) -> Address {
        self.context.address.carry(Route::Key(host, row.path.clone()), &["merge"])
    }

    fn all_values(&self, row: &TableRow) -> Address {
        self.context.address.carry(Route::Values(row.path.clone()), &["node", "where", "merge"])
    }

    fn hosts_of<'r>(&'r self, row: &TableRow, cell: &'r TableCell) -> HostSet<'r> {
        let like = self.context.site().name(cell.hosts[0]);
        let list = self.context.address.carry(Route::Hosts, &["node", "where", "merge"]);
        HostSet {
            hosts: &cell.hosts,
            names: &self.context.site().host_names,
            list: list.with("key", &row.path).with("like", like),
        }
    }

    /// Explains the signs, and names the hosts that no table has.
    fn footnotes(&self) -> Html {
        let cells = || self.rows().flat_map(|row| &row.cells);
        html! {
            @if cells().any(|cell| cell.is_inherited) { p.more.soft { "* inherited from a base, a default or a shared file" } }
            @if cells().any(may_differ) { p.more.soft { "? may differ by unknown input, such as facts" } }
            @for (reason, hosts) in self.left_out() { div.more.soft { (reason) ": " (self.host_names(hosts)) } }
        }
    }

    /// Lists the hosts that no table has, by the reason.
    fn left_out(&self) -> impl Iterator<Item = (&str, &Vec<HostId>)> {
        let all =
            [("Without a similar one", &self.families.alone), ("Failing", &self.families.failing)];
        all.into_iter().filter(|(_, hosts)| !hosts.is_empty())
    }
}

impl View for TableView<'_> {
    fn page(&self) -> Page {
        let page = form(self.context);
        let main = html! {
            (page.main)
            (self.family_tabs())
            p.verdict {
                (self.table.summary(self.context.site().fleet.noun()))
                span.soft {
                    @if let Some(path) = self.context.get("path") { " · at " code { (path) } }
                    @if self.paging.total < self.table.rows.len() { " · the filter leaves " (thousands(self.paging.total)) }
                    " · " (self.context.csv_link())
                }
            }
            @if !self.shown.is_empty() {
                @if self.table.columns.len() <= MAX_COLUMNS { (self.in_columns()) } @else { (self.as_lists()) }
            }
            (self.paging.links(self.context.address))
            (self.footnotes())
        };
        Page { main, ..page }
    }

    fn json(&self) -> Value {
        let site = self.context.site();
        let names =
            |hosts: &Vec<HostId>| list(hosts.iter().map(|host| Value::string(site.name(*host))));
        let mut rows = Vec::new();
        for row in self.rows() {
            let value = |cell: &TableCell| {
                let hosts = self.hosts_of(row, cell).record(self.context);
                record(cell.fields().into_iter().chain([("hosts", hosts)]))
            };
            rows.push(record([
                ("path", Value::string(&row.path)),
                ("differs", Value::bool(row.differs)),
                ("values", list(row.cells.iter().map(value))),
            ]));
        }
        let mut fields = vec![
            ("compared", number(self.table.value_count)),
            ("columns", list(self.table.columns.iter().map(names))),
            (
                "tables",
                list(self.families.families.iter().map(|hosts| Value::string(site.name(hosts[0])))),
            ),
            ("alone", names(&self.families.alone)),
            ("failing", names(&self.families.failing)),
        ];
        fields.extend(self.paging.fields());
        fields.push(("rows", list(rows)));
        record(fields)
    }

    fn table(&self) -> Option<Table> {
        let names: Vec<_> = self.context.site().host_names.iter().map(String::as_str).collect();
        let words = self.context.words();
        let mut text = Vec::new();
        ValueTable::write_csv(&[(&self.table, &names)], |row| words.matches(&row.path), &mut text)
            .ok()?;
        let mut table = Table::of_csv("table", &text);
        // The command says this on standard error.
        for (reason, hosts) in self.left_out() {
            let hosts: Vec<_> = hosts.iter().map(|host| names[*host as usize]).collect();
            let mut row = vec![Cell::from(format!("{reason}: {}", hosts.join(", ")).as_str())];
            row.resize(1 + self.table.columns.len(), Cell::default());
            table.push(row);
        }
        Some(table)
    }
}

/// Whether a sample stands for hosts that may get another value.
fn may_differ(cell: &TableCell) -> bool {
    !cell.depends_on.is_empty() && !cell.is_in_doubt
}

pub(super) fn form(context: Context<'_>) -> Page {
    let by_name = format!("Only these {}s, such as live*", context.site().noun());
    let main = html! {
        (compare_form::heading(context))
        (html::filter(context.address, &[("q", "Filter the paths"), ("node", &by_name)]))
    };
    Page::new("Compare", main)
}
