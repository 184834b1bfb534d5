//! The form that describes a host that does not exist yet, and what that host would get.

use std::collections::{BTreeMap, BTreeSet};

use maud::html;
use strata_diagnostics::is_short_for;
use strata_site::host_label;
use strata_site::model::hosts::short_name;
use strata_value::Value;

use super::host::HostView;
use super::{Context, View};
use crate::Route;
use crate::csv::Table;
use crate::html::{self, Page};
use crate::new_host::{name_in_form, plain};
use crate::problem::Problem;
use crate::snapshot::Snapshot;

const FIELDS: [(&str, &str); 3] = [
    ("name", "Its name"),
    ("model", "Like this host"),
    ("facts", "Facts, such as role=web site=fra"),
];

pub(super) struct NewHostView<'c> {
    context: Context<'c>,
    /// `None` until the form is filled in.
    host: Option<HostView<'c>>,
}

impl<'c> NewHostView<'c> {
    pub(super) fn new(context: Context<'c>) -> Result<Self, Problem> {
        let host = match name_in_form(context.site(), context.address) {
            Some(name) => Some(HostView::new(context, &name)?),
            None if context.is_api() => {
                return Err(Problem::invalid(
                    "the host is not described",
                    "give `name`, `model` or `facts`",
                ));
            }
            None => None,
        };
        Ok(Self { context, host })
    }
}

impl View for NewHostView<'_> {
    fn page(&self) -> Page {
        let Some(host) = &self.host else { return form(self.context) };
        let page = host.page();
        Page { main: html! { (html::filter(self.context.address, &FIELDS)) (page.main) }, ..page }
    }

    fn json(&self) -> Value {
        self.host.as_ref().map_or(Value::NULL, View::json)
    }

    fn table(&self) -> Option<Table> {
        self.host.as_ref()?.table()
    }
}

pub(super) fn form(context: Context<'_>) -> Page {
    let main = html! {
        h1 { "A new host" }
        p.sub { "See what a host would get before it exists. Without a host to start from, its other facts are unknown." }
        (html::filter(context.address, &FIELDS))
        dl.about {
            @for (fact, values) in known_values(context.site()) {
                dt { (fact) }
                dd { @for value in values { a href=(Route::NewHost.with("facts", format!("{fact}={value}"))) { (value) } " " } }
            }
        }
    };
    Page::new("A new host", main)
}

/// Lists the facts that choose files and that have few values, such as roles, each with those values.
pub(super) fn known_values(site: &Snapshot) -> BTreeMap<&str, BTreeSet<String>> {
    const MAX_VALUES: usize = 60;
    let mut all = BTreeMap::new();
    for variable in site.fleet.variables() {
        let mut values = BTreeSet::new();
        for host in site.hosts() {
            let name = host_label(site.name(host));
            let is_of_name = |text: &str| text == name || is_short_for(text, name);
            let value = site.fleet.variable(host, variable);
            let text = value.as_ref().and_then(Value::as_str).filter(|it| plain(it).is_ok());
            values.extend(text.filter(|it| !is_of_name(it)).map(str::to_owned));
            if values.len() > MAX_VALUES {
                break;
            }
        }
        if (1..=MAX_VALUES).contains(&values.len()) {
            all.insert(short_name(variable), values);
        }
    }
    all
}
