//! The findings of `lint`, and the errors of lookups.

use maud::{Html, html};
use strata_site::Error;

use super::links::link_to_line;
use super::{location, prose};
use crate::Route;
use crate::findings::Finding;
use crate::snapshot::Snapshot;

pub(crate) fn finding(site: &Snapshot, finding: &Finding) -> Html {
    let severity = finding.severity.name();
    let key = finding.key.as_ref().filter(|key| site.has_key(key));
    html! {
        div.finding {
            p { span class=(severity) { (severity) } " " (prose(&finding.message)) }
            @for (nth, (at, label)) in finding.locations.iter().enumerate() {
                p.soft { @if nth == 0 { (link_to_line(at, true)) } @else { (location(site, at, false)) } " " (prose(label)) }
            }
            @for note in &finding.notes { p.soft { (prose(note)) } }
            @if let Some(hint) = &finding.hint { p { span.soft { "help: " } (prose(hint)) } }
            p.tags {
                a href=(Route::Findings.with("rule", finding.rule)) { (finding.rule) }
                @if let Some(key) = key { " " a href=(Route::Values(key.clone())) { "who gets " (key) } }
            }
        }
    }
}

pub(crate) fn error(site: &Snapshot, error: &Error) -> Html {
    html! {
        div.problem {
            p { span.error { "error" } " " (prose(&error.message)) }
            @if let Some(at) = &error.location { p { (location(site, at, true)) } }
            @if let Some(hint) = &error.hint { p { span.soft { "help: " } (prose(hint)) } }
        }
    }
}
