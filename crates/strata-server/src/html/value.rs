//! Values: on one line, as YAML, and with the location of each line. None of these can show a secret.

use maud::{Html, html};
use strata_codec::yaml::write_value_lines;
use strata_files::OldAndNew;
use strata_site::diff::layout::shortened_pair;
use strata_site::diff::{Edit, Kind};
use strata_site::model::spreadsheet::{UNKNOWN, is_unknown, with_unknown_parts};
use strata_site::records::{self, SENSITIVE, redacted_as};
use strata_site::{HostId, Location, State};
use strata_value::{Marks, Origin, Value};

use super::links::line_number;
use super::{colored, count, location, prose};
use crate::snapshot::Snapshot;

/// The most characters of a value on one line.
const WIDTH: usize = 100;
/// The most lines of a value that is not the page's subject.
const FOLDED_LINES: usize = 40;
const SHOWN_EDITS: usize = 4;

/// Gives each file a color, in the order of first use.
#[derive(Default)]
pub(crate) struct Colors(Vec<String>);

impl Colors {
    /// Returns a class of the style sheet. They repeat, so the location is always shown too.
    pub(crate) fn of(&mut self, file: &str) -> &'static str {
        const CLASSES: [&str; 6] = ["c0", "c1", "c2", "c3", "c4", "c5"];
        let at = self.0.iter().take_while(|known| *known != file).count();
        if at == self.0.len() {
            self.0.push(file.to_owned());
        }
        CLASSES[at % CLASSES.len()]
    }
}

pub(crate) fn yaml_lines(value: &Value) -> Vec<(String, Origin)> {
    let lines = write_value_lines(&redacted_as(value, Marks::NONE, SENSITIVE));
    if !value.contains_marks() {
        return lines;
    }
    // With its quotes, the placeholder would look like a value.
    let quoted = format!("\"{SENSITIVE}\"");
    lines.into_iter().map(|(line, origin)| (line.replace(&quoted, SENSITIVE), origin)).collect()
}

/// Finds where each of some [lines](yaml_lines) of a host's value is written.
pub(crate) fn located_lines(
    site: &Snapshot,
    host: HostId,
    lines: &[(String, Origin)],
) -> Vec<(String, Option<Location>)> {
    lines.iter().map(|(text, origin)| (text.clone(), site.fleet.locate(host, *origin))).collect()
}

/// Shows lines as `git blame` shows code. A run of lines from one file names it once.
pub(crate) fn blame(
    site: &Snapshot,
    lines: &[(String, Option<Location>)],
    colors: &mut Colors,
) -> Html {
    let mut file = None;
    html! {
        div.value.mono role="group" aria-label="The value, with the location of each line" {
            @for (nth, (text, at)) in lines.iter().enumerate() {
                div class=[file_of(lines, nth).map(|file| colors.of(file))] {
                    span { (colored(text)) }
                    @match at {
                        Some(at) if file.replace(&at.file) == Some(&at.file) => (line_number(site, at)),
                        Some(at) => (location(site, at, true)),
                        None => {}
                    }
                }
            }
        }
    }
}

/// Returns the file whose color a line gets.
///
/// Only leaves have a location. Any other line belongs to the one file of its children, or else to
/// the string that it continues:
///
/// ```text
/// users:                       none: its children are from two files
///   alice:                     common.yaml, as its only child
///     uid: 1    common.yaml
///   motd: |     web.yaml
///     Hello                    web.yaml, as the line above
/// ```
fn file_of(lines: &[(String, Option<Location>)], nth: usize) -> Option<&str> {
    fn own_file((_, at): &(String, Option<Location>)) -> Option<&str> {
        at.as_ref().map(|at| at.file.as_str())
    }
    fn depth((text, _): &(String, Option<Location>)) -> usize {
        text.len() - text.trim_start_matches([' ', '-']).len()
    }

    let line = &lines[nth];
    if let Some(file) = own_file(line) {
        return Some(file);
    }
    let children = lines[nth + 1..].iter().take_while(|below| depth(below) > depth(line));
    let mut files = children.filter_map(own_file);
    let Some(first) = files.next() else {
        return lines[..nth].iter().rev().find_map(own_file);
    };
    if files.all(|other| other == first) { Some(first) } else { None }
}

pub(crate) fn state(state: &State) -> Html {
    match state {
        State::Value(value) => brief(value),
        State::Missing => html! { span.soft { "not set" } },
        State::Unknown => html! { span.soft { (UNKNOWN) } },
        State::Failed(error) => html! { span.error { "fails: " } (prose(&error.message)) },
    }
}

pub(crate) fn brief(value: &Value) -> Html {
    if is_unknown(value) {
        return state(&State::Unknown);
    }
    let (text, is_cut) = one_line(&with_unknown_parts(value));
    html! { code.soft[!value.marks().is_empty()] { (text) @if is_cut { "…" } } }
}

/// Like [`state`], but a long value keeps the place in view where it differs from the most similar of some `others`.
pub(crate) fn brief_among<'s>(own: &State, others: impl Iterator<Item = &'s State>) -> Html {
    let Some(value) = own.value().filter(|value| one_line(value).1) else { return state(own) };
    let text = records::json(value);
    let shared_start =
        |other: &String| text.bytes().zip(other.bytes()).take_while(|(a, b)| a == b).count();
    let others = others.filter_map(State::value).map(records::json).filter(|other| *other != text);
    let Some(nearest) = others.max_by_key(shared_start) else { return state(own) };
    html! { code { (shortened_pair(OldAndNew { old: &nearest, new: &text }, WIDTH).new) } }
}

/// Like [`brief`]. A list of scalars wraps between them, and any other value that does not fit unfolds to YAML.
pub(crate) fn folded(value: &Value) -> Html {
    if let Some(list) = value.as_seq().filter(|it| (2..=FOLDED_LINES).contains(&it.len()))
        && value.depth() == 1
    {
        return html! { ul.members { @for member in list.iter() { li { (brief(member)) } } } };
    }
    let (_, is_cut) = one_line(value);
    if !is_cut {
        return brief(value);
    }
    let lines = yaml_lines(value);
    html! {
        details {
            summary { (brief(value)) }
            pre { @for (line, _) in lines.iter().take(FOLDED_LINES) { (colored(line)) "\n" } }
            @if lines.len() > FOLDED_LINES {
                p.soft { "and " (count(lines.len() - FOLDED_LINES, "more line")) }
            }
        }
    }
}

/// Shows how one map, list or long string differs from another. Their first characters are often the same.
pub(crate) fn edits(from: &State, to: &State) -> Option<Html> {
    let old = from.value()?;
    let new = to.value()?;
    let are_maps = old.as_map().is_some() && new.as_map().is_some();
    let are_lists = old.as_seq().is_some() && new.as_seq().is_some();
    if old != new && old.as_str().is_some() && new.as_str().is_some() && one_line(new).1 {
        return Some(brief_among(to, [from].into_iter()));
    }
    if !are_maps && !are_lists {
        return None;
    }
    let edits = Edit::between("", from, to);
    // The value itself shows its order.
    if edits.iter().all(|edit| edit.kind == Kind::Reordered && edit.path.is_empty()) {
        return None;
    }
    let list = html! {
        ul.edits {
            @for edit in edits.iter().take(FOLDED_LINES) { li { (one_edit(edit)) } }
            @if edits.len() > FOLDED_LINES {
                li.soft { "and " (count(edits.len() - FOLDED_LINES, "more difference")) }
            }
        }
    };
    if edits.len() <= SHOWN_EDITS {
        return Some(list);
    }
    // If most of it differs, the value itself says more than its differences.
    if edits.len() >= new.leaves().count() {
        return Some(folded(new));
    }
    Some(html! { details { summary { (tally(&edits)) } (list) } })
}

/// Says "12 more, 3 fewer, 1 changed".
fn tally(edits: &[Edit]) -> String {
    let number = |kinds: &[Kind]| edits.iter().filter(|edit| kinds.contains(&edit.kind)).count();
    let more = number(&[Kind::Added, Kind::MemberAdded]);
    let fewer = number(&[Kind::Removed, Kind::MemberRemoved]);
    let counts = [(more, "more"), (fewer, "fewer"), (edits.len() - more - fewer, "changed")];
    let parts: Vec<_> =
        counts.iter().filter(|(it, _)| *it > 0).map(|(it, word)| format!("{it} {word}")).collect();
    parts.join(", ")
}

/// Writes a phrase such as "with bob.uid: 2", "without bob" or "with 443 in ports".
fn one_edit(edit: &Edit) -> Html {
    let words = match edit.kind {
        Kind::Removed | Kind::MemberRemoved => "without ",
        Kind::Reordered => "in another order ",
        _ => "with ",
    };
    let path = edit.path.trim_start_matches('.');
    let is_member = matches!(edit.kind, Kind::MemberAdded | Kind::MemberRemoved);
    // The path alone names a removed entry of a map, but a member of a list has only its value.
    let value = match edit.kind {
        Kind::Removed | Kind::Reordered => None,
        _ => edit.new.value().or(edit.old.value()),
    };
    html! {
        span.soft { (words) }
        @if !path.is_empty() && !is_member { code { (path) @if value.is_some() { ": " } } }
        @if let Some(value) = value { (brief(value)) }
        @if !path.is_empty() && is_member { span.soft { " in " } code { (path) } }
    }
}

/// Returns compact JSON, and whether it was cut.
fn one_line(value: &Value) -> (String, bool) {
    let mut text =
        if value.marks().is_empty() { records::json(value) } else { SENSITIVE.to_owned() };
    let Some((end, _)) = text.char_indices().nth(WIDTH) else { return (text, false) };
    text.truncate(end);
    (text, true)
}
