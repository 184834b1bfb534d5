//! The parts that pages share.
//!
//! All markup comes from `maud`, which escapes every string. Only [`in_site`] changes it afterwards.

mod finding;
mod frame;
mod links;
mod value;
mod yaml;

use std::collections::BTreeSet;

use http::StatusCode;
use maud::{Html, Output, ToHtml, html};

use crate::problem::Problem;
use crate::response::links_below;
use crate::sites::Edition;
use crate::{Address, Route};
pub(crate) use finding::{error, finding};
pub(crate) use frame::document;
pub(crate) use links::{
    bar, count, file_link, line_address, location, locations, thousands, wrapping, wrapping_path,
};
pub(crate) use value::{
    Colors, blame, brief, brief_among, edits, folded, located_lines, state, yaml_lines,
};
pub(crate) use yaml::colored;

pub(crate) struct Page {
    pub status: StatusCode,
    pub title: String,
    pub main: Html,
    /// The column beside the main content.
    pub side: Option<Html>,
}

impl Page {
    pub(crate) fn new(title: impl Into<String>, main: Html) -> Self {
        Self { status: StatusCode::OK, title: title.into(), main, side: None }
    }

    pub(crate) fn beside(self, side: Html) -> Self {
        Self { side: Some(side), ..self }
    }

    pub(crate) fn of_problem(problem: &Problem) -> Self {
        let title = match problem.status {
            StatusCode::ACCEPTED => "One moment",
            StatusCode::NOT_FOUND => "Not found",
            _ => "Cannot show this page",
        };
        Self::new(title, html! { h1 { (title) } }).with_problem(problem)
    }

    pub(crate) fn with_problem(self, cause: &Problem) -> Self {
        Self { status: cause.status, main: html! { (self.main) (problem(cause)) }, ..self }
    }
}

impl ToHtml for Route {
    fn append_html_to(&self, output: &mut Output) {
        output.push(maud::display(self));
    }
}

impl ToHtml for Address {
    fn append_html_to(&self, output: &mut Output) {
        output.push(maud::display(self));
    }
}

/// Makes the links in some markup lead into the site of an edition, unless they name a site already.
pub(crate) fn in_site(edition: &Edition, markup: Html) -> Html {
    let text = markup.into_string();
    Html::from_already_escaped(links_below(&text, &edition.prefix(), |path| {
        path.starts_with("/sites/")
    }))
}

/// Shows a message, with its `quoted` parts as code.
pub(crate) fn prose(text: &str) -> Html {
    html! {
        @for (at, part) in text.split('`').enumerate() {
            @if at % 2 == 1 { code.quoted { (part) } } @else { (part) }
        }
    }
}

/// Names the unknown variables that may give the hosts of a sample another value.
pub(crate) fn depends_on(variables: &BTreeSet<String>) -> Html {
    html! {
        @if !variables.is_empty() {
            p.soft { "may differ by " @for (at, name) in variables.iter().enumerate() { @if at > 0 { ", " } code { (name) } } }
        }
    }
}

/// The script loads a page again while a part of it is pending.
pub(crate) fn problem(problem: &Problem) -> Html {
    if problem.is_pending() {
        return html! { p.sub data-pending { (problem.error.message) "… " noscript { a href="" { "Reload" } } } };
    }
    html! {
        div.problem {
            @if let Some(excerpt) = &problem.excerpt {
                pre { (excerpt.trim_end()) }
            } @else {
                p { (prose(&problem.error.message)) }
                @if let Some((name, address)) = &problem.suggestion {
                    p.soft { "did you mean " a.mono data-row href=(address) { (name) } "?" }
                } @else if let Some(hint) = &problem.error.hint {
                    p.soft { (prose(hint)) }
                }
            }
        }
    }
}

/// A form that changes some of the page's parameters, and keeps the others. Each field has a name and a label.
pub(crate) fn filter(address: &Address, fields: &[(&str, &str)]) -> Html {
    // The script completes these fields from the list of hosts.
    let names_host = |name: &str| matches!(name, "a" | "b" | "model");
    // Another filter gives another list, which starts at its first page.
    let is_kept = |name: &str| name != "page" && fields.iter().all(|(field, _)| *field != name);
    html! {
        form.filter action=(address.route) {
            @for (name, label) in fields {
                input name=(name) value=[address.get(name)] aria-label=(label) placeholder=(label)
                    list=[names_host(name).then_some("hosts")] type="search" autocomplete="off" autocapitalize="off" spellcheck="false";
            }
            button { "Show" }
            @if fields.iter().any(|(name, _)| names_host(name)) { datalist #hosts {} }
            @for (name, value) in address.parameters().filter(|(name, _)| is_kept(name)) {
                input type="hidden" name=(name) value=(value);
            }
        }
    }
}
