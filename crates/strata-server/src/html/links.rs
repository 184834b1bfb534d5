//! Names, locations and counts.

use maud::{Html, html};
use strata_site::Location;

use crate::Route;
use crate::snapshot::Snapshot;
use crate::views::LINES_PER_PAGE;

/// The most locations to list for one value.
const SHOWN: usize = 3;

/// Links to a line, if its file has a page.
///
/// With `is_row`, the arrow keys stop at the link.
pub(crate) fn location(site: &Snapshot, at: &Location, is_row: bool) -> Html {
    if site.has_page_of_file(&at.file) {
        link_to_line(at, is_row)
    } else {
        html! { span.at { (file_and_line(at)) } }
    }
}

pub(super) fn link_to_line(at: &Location, is_row: bool) -> Html {
    html! { a.at data-row[is_row] href=(line_address(at)) { (file_and_line(at)) } }
}

fn file_and_line(at: &Location) -> Html {
    let (directory, name) = at.file.split_at(at.file.rfind('/').map_or(0, |slash| slash + 1));
    html! { span.directory { (directory) } span.name { span { (name) } ":" (at.line) } }
}

/// Like [`location`], below a line that names the same file.
pub(super) fn line_number(site: &Snapshot, at: &Location) -> Html {
    html! {
        @if site.has_page_of_file(&at.file) {
            a.at data-row href=(line_address(at)) title=(at) { span { ":" (at.line) } }
        } @else {
            span.at { span { ":" (at.line) } }
        }
    }
}

pub(crate) fn locations<'l>(site: &Snapshot, all: impl IntoIterator<Item = &'l Location>) -> Html {
    let mut all = all.into_iter();
    html! {
        div.places {
            @for at in all.by_ref().take(SHOWN) { (location(site, at, false)) " " }
            @let more = all.count();
            @if more > 0 { span.at { "and " (thousands(more)) " more" } }
        }
    }
}

pub(crate) fn line_address(Location { file, line, .. }: &Location) -> String {
    let route = Route::File(file.clone());
    let page = line.div_ceil(LINES_PER_PAGE);
    if page > 1 {
        format!("{}#L{line}", route.with("page", page))
    } else {
        format!("{route}#L{line}")
    }
}

pub(crate) fn file_link(path: &str) -> Html {
    html! { a.mono href=(Route::File(path.to_owned())) { (wrapping(path)) } }
}

/// Lets a long key wrap after `::`, and a path after `/`.
pub(crate) fn wrapping(name: &str) -> Html {
    let parts = name.split_inclusive("::").flat_map(|part| part.split_inclusive('/'));
    html! { @for (at, part) in parts.enumerate() { @if at > 0 { wbr; } (part) } }
}

/// Like [`wrapping`], and also after each dot.
pub(crate) fn wrapping_path(path: &str) -> Html {
    html! { @for (at, step) in path.split_inclusive('.').enumerate() { @if at > 0 { wbr; } (wrapping(step)) } }
}

pub(crate) use strata_diagnostics::{count, thousands};

/// Draws a share. The security policy forbids `style`, so the width is an attribute.
pub(crate) fn bar(part: usize, whole: usize, is_own: bool) -> Html {
    // Even one host of thousands gets a bar that can be seen.
    let percent = (100 * part / whole.max(1)).max(2);
    html! { svg.bar.own[is_own] aria-hidden="true" { rect width={ (percent) "%" } height="100%" rx="2" {} } }
}
