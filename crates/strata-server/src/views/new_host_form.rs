//! The form that describes a host that does not exist yet, and what that host would get.

use maud::html;
use strata_value::Value;

use super::host::HostView;
use super::{Context, View};
use crate::html::{self, Page};
use crate::new_host::name_in_form;
use crate::problem::Problem;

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
        let host = match name_in_form(context.address) {
            Some(name) => Some(HostView::new(context, &name)?),
            None if context.is_api => {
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
}

pub(super) fn form(context: Context<'_>) -> Page {
    let main = html! {
        h1 { "A new host" }
        p.sub { "See what a host would get before it exists. Without a host to start from, its other facts are unknown." }
        (html::filter(context.address, &FIELDS))
    };
    Page::new("A new host", main)
}
