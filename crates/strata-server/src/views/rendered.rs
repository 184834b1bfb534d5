//! The lines of a file that a host gets, each with its origins.

use std::collections::BTreeSet;

use maud::{Html, html};
use strata_kind_puppet::catalog::{ExplainedLine, visible_line};
use strata_site::HostId;
use strata_site::model::reason::Reason;

use crate::Route;
use crate::html::{self, count};
use crate::snapshot::Snapshot;

const MAX_LINES: usize = 2000;
const MAX_REASONS: usize = 2;

/// Shows a row of a table of resources. It needs a click unless `is_open`.
pub(super) fn row(
    site: &Snapshot,
    host: HostId,
    name: &str,
    lines: &[ExplainedLine],
    is_open: bool,
) -> Html {
    html! {
        tr { td colspan="2" { details open[is_open] {
            summary { span.mono { (name) } " " span.soft { (count(lines.len(), "line")) } }
            (listing(site, host, lines))
        } } }
    }
}

pub(super) fn listing(site: &Snapshot, host: HostId, lines: &[ExplainedLine]) -> Html {
    let files: BTreeSet<_> =
        lines.iter().filter_map(|line| Some(&line.location.as_ref()?.file)).collect();
    let with_page: BTreeSet<_> =
        files.into_iter().filter(|file| site.has_page_of_file(file)).collect();
    let mut file = None;
    html! {
        div.listing.rendered.mono {
            @for (at, line) in lines.iter().enumerate().take(MAX_LINES) {
                @if let Some(location) = &line.location {
                    @if file.replace(&location.file) != Some(&location.file) { p.soft { (location.file) } }
                }
                div {
                    @match &line.location {
                        Some(at) if with_page.contains(&at.file) => a.line href=(html::line_address(at)) tabindex="-1" { (at.line) },
                        at => span.line { @if let Some(at) = at { (at.line) } },
                    }
                    span { (visible_line(&line.text)) }
                    span.fate {
                        @for it in line.main_reasons(lines[..at].last()).into_iter().take(MAX_REASONS) {
                            span { (reason(site, host, it)) }
                        }
                    }
                }
            }
            @if lines.len() > MAX_LINES { p.soft { "… and " (count(lines.len() - MAX_LINES, "more line")) } }
        }
    }
}

fn reason(site: &Snapshot, host: HostId, reason: &Reason) -> Html {
    html! {
        @match reason {
            Reason::Data(key, location) => {
                @if site.has_page_for(key) {
                    a.mono href=(Route::Key(site.name(host).into(), key.clone())) { (html::wrapping(key)) }
                } @else {
                    code { (html::wrapping(key)) }
                }
                @if let Some(at) = location { " " (html::location(site, at, false)) }
            }
            Reason::Default(name, _) => { "default of " code { "$" (name) } }
            Reason::Host(name) => { "the host's " code { (name) } }
            _ => {}
        }
    }
}
