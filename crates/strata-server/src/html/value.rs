//! Values: on one line, as YAML, and with the location of each line. None of these can show a secret.

use maud::{Markup, html};
use strata_codec::yaml::write_value_lines;
use strata_site::diff::{Edit, Kind};
use strata_site::records::{self, SENSITIVE, redacted_as};
use strata_site::{Location, State};
use strata_value::{Marks, Origin, Value};

use super::{count, location, prose};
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
        let at = self.0.iter().position(|known| known == file).unwrap_or_else(|| {
            self.0.push(file.to_owned());
            self.0.len() - 1
        });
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

/// Shows lines as `git blame` shows code.
pub(crate) fn blame(
    site: &Snapshot,
    lines: &[(String, Option<Location>)],
    colors: &mut Colors,
) -> Markup {
    html! {
        div.value.mono role="group" aria-label="The value, with the location of each line" {
            @for (nth, (text, at)) in lines.iter().enumerate() {
                div class=[file_of(lines, nth).map(|file| colors.of(file))] {
                    span { (text) }
                    @if let Some(at) = at { (location(Some(site), at, true)) }
                }
            }
        }
    }
}

/// A line without a location belongs to the one file of its children, or else to the string that it continues.
fn file_of(lines: &[(String, Option<Location>)], nth: usize) -> Option<&str> {
    fn file((_, at): &(String, Option<Location>)) -> Option<&str> {
        at.as_ref().map(|at| at.file.as_str())
    }
    let depth = |text: &str| text.len() - text.trim_start_matches([' ', '-']).len();
    let own = depth(&lines[nth].0);
    let mut children = lines[nth + 1..].iter().take_while(|it| depth(&it.0) > own).filter_map(file);
    file(&lines[nth]).or_else(|| match children.next() {
        Some(first) => children.all(|other| other == first).then_some(first),
        None => lines[..nth].iter().rev().find_map(file),
    })
}

pub(crate) fn state(state: &State) -> Markup {
    match state {
        State::Value(value) => brief(value),
        State::Missing => html! { span.soft { "not set" } },
        State::Unknown => html! { span.soft { "unknown" } },
        State::Failed(error) => html! { span.error { "fails: " } (prose(&error.message)) },
    }
}

pub(crate) fn brief(value: &Value) -> Markup {
    let (text, is_cut) = one_line(value);
    html! { code.soft[!value.marks().is_empty()] { (text) @if is_cut { "…" } } }
}

/// Like [`brief`]. A value that does not fit unfolds to YAML.
pub(crate) fn folded(value: &Value) -> Markup {
    if !one_line(value).1 {
        return brief(value);
    }
    let lines = yaml_lines(value);
    html! {
        details {
            summary { (brief(value)) }
            pre { @for (line, _) in lines.iter().take(FOLDED_LINES) { (line) "\n" } }
            @if lines.len() > FOLDED_LINES {
                p.soft { "and " (count(lines.len() - FOLDED_LINES, "more line")) }
            }
        }
    }
}

/// Shows how one map or list differs from another. Their first characters are often the same.
pub(crate) fn edits(from: &State, to: &State) -> Option<Markup> {
    let (old, new) = (from.value()?, to.value()?);
    let are_alike =
        old.as_map().and(new.as_map()).is_some() || old.as_seq().and(new.as_seq()).is_some();
    let edits = are_alike.then(|| Edit::between("", from, to)).filter(|edits| !edits.is_empty())?;
    Some(html! {
        ul.edits {
            @for edit in edits.iter().take(SHOWN_EDITS) {
                li {
                    @match edit.kind {
                        Kind::Removed | Kind::MemberRemoved => span.soft { "without " },
                        Kind::Reordered => span.soft { "in another order " },
                        _ => span.soft { "with " },
                    }
                    @let path = edit.path.trim_start_matches('.');
                    @let value = edit.new.value().or(edit.old.value()).filter(|_| edit.kind != Kind::Removed);
                    @let is_member = matches!(edit.kind, Kind::MemberAdded | Kind::MemberRemoved);
                    @if !path.is_empty() && !is_member { code { (path) @if value.is_some() { ": " } } }
                    @if let Some(value) = value { (brief(value)) }
                    @if !path.is_empty() && is_member { span.soft { " in " } code { (path) } }
                }
            }
            @if edits.len() > SHOWN_EDITS {
                li.soft { "and " (count(edits.len() - SHOWN_EDITS, "more difference")) }
            }
        }
    })
}

/// Returns compact JSON, and whether it was cut.
fn one_line(value: &Value) -> (String, bool) {
    let mut text =
        if value.marks().is_empty() { records::json(value) } else { SENSITIVE.to_owned() };
    let end = text.char_indices().nth(WIDTH).map(|(end, _)| end);
    text.truncate(end.unwrap_or(text.len()));
    (text, end.is_some())
}
