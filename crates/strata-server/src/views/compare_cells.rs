//! The old and the new cell of one row in a comparison.

use std::collections::{BTreeSet, HashSet};

use maud::{Markup, html};
use strata_site::diff::{Change, Edit, Excerpt, Kind};
use strata_site::{Location, State};
use strata_value::Value;

use crate::html::{self, count};
use crate::snapshot::Snapshot;

/// The lines of one value that need no click.
const LINES: usize = 12;
/// The most lines after a click.
const FOLDED_LINES: usize = 1000;

pub(super) const UNMANAGED: &str = "no longer managed";

/// The old or the new half of a row.
struct Side<'s> {
    /// The host or the revision.
    name: &'s str,
    is_new: bool,
    state: State,
    /// The value as YAML.
    lines: Vec<String>,
    locations: BTreeSet<&'s Location>,
    /// What to say instead of a value.
    placeholder: &'static str,
}

pub(super) const fn is_of_member(edit: &Edit) -> bool {
    matches!(edit.kind, Kind::MemberAdded | Kind::MemberRemoved)
}

/// `changes` is one change, or several of the members of one list.
///
/// `is_current` says for each side whether its locations are in the working tree, and so have a page.
pub(super) fn cells(
    site: &Snapshot,
    changes: &[&Change],
    names: [&str; 2],
    is_current: [bool; 2],
    is_unmanaged: bool,
) -> Markup {
    if let Some(lines) = changes[0].edit.lines() {
        return excerpt(is_current[1].then_some(site), changes[0], &lines);
    }
    let old = Side::new(changes, names[0], false);
    let mut new = Side::new(changes, names[1], true);
    if is_unmanaged {
        new.placeholder = UNMANAGED;
    }
    // A long value starts one line before the first difference.
    let same = old.lines.iter().zip(&new.lines).take_while(|(a, b)| a == b).count();
    let skipped = if same + 2 > LINES { same - 1 } else { 0 };
    html! {
        (old.cell(&new, is_current[0].then_some(site), skipped))
        (new.cell(&old, is_current[1].then_some(site), skipped))
    }
}

/// Shows the changed lines of a file across both columns.
fn excerpt(site: Option<&Snapshot>, change: &Change, lines: &Excerpt) -> Markup {
    let rows = lines.rows();
    let edit = &change.edit;
    html! {
        td colspan="2" {
            @match edit.kind {
                Kind::Added => p.soft { "new:" },
                Kind::Removed => p.soft { "no longer set:" },
                _ if edit.new.value().is_none() => p.soft { "differs by host; on the first:" },
                _ => {}
            }
            pre.excerpt {
                @for (sign, text) in rows.iter().take(FOLDED_LINES) {
                    @match sign {
                        '-' => del { "- " (text) },
                        '+' => ins { "+ " (text) },
                        '~' => span.warning { "~ " (text) },
                        _ => span.soft { (sign) " " (text) },
                    }
                    "\n"
                }
                @if rows.len() > FOLDED_LINES { "… and " (count(rows.len() - FOLDED_LINES, "more line")) }
            }
            @for path in &change.templates { div.soft { code { (html::wrapping(path)) } } }
            (html::locations(site, &change.new_locations))
            @if change.new_locations.is_empty() { (html::locations(None, &change.old_locations)) }
        }
    }
}

impl<'s> Side<'s> {
    fn new(changes: &[&'s Change], name: &'s str, is_new: bool) -> Self {
        let mut states = Vec::new();
        let mut locations = BTreeSet::new();
        for Change { edit, old_locations, new_locations, .. } in changes {
            states.push(if is_new { &edit.new } else { &edit.old });
            locations.extend(if is_new { new_locations } else { old_locations });
        }
        let edit = &changes[0].edit;
        let members: Vec<_> = states.iter().filter_map(|state| state.value().cloned()).collect();
        let state = if is_of_member(edit) && !members.is_empty() {
            State::Value(Value::list(members))
        } else {
            states[0].clone()
        };
        let lines = state.value().map(html::yaml_lines).unwrap_or_default();
        let placeholder = match (edit.kind, is_new) {
            (Kind::Removed, false) => "there",
            (Kind::Reordered, true) => "in another order",
            (Kind::Added, true) => "new",
            (Kind::Changed, true) if edit.doubt.is_none() => "changed",
            (Kind::Recovers, true) => "no longer fails",
            _ => "–",
        };
        let lines = lines.into_iter().map(|(text, _)| text).collect();
        Self { name, is_new, state, lines, locations, placeholder }
    }

    fn cell(&self, other: &Self, site: Option<&Snapshot>, skipped: usize) -> Markup {
        let error_location = self.state.error().and_then(|error| error.location.as_ref());
        let rest = self.lines.get(skipped..).unwrap_or_default();
        let (shown, folded) = rest.split_at(LINES.min(rest.len()));
        html! {
            td data-side=(self.name) {
                @match &self.state {
                    State::Value(_) => {
                        pre { @if skipped > 0 { "…\n" } (self.marked(shown, other)) }
                        @if !folded.is_empty() {
                            details {
                                summary.soft { (count(folded.len(), "more line")) }
                                pre {
                                    (self.marked(&folded[..FOLDED_LINES.min(folded.len())], other))
                                    @if folded.len() > FOLDED_LINES { "…" }
                                }
                            }
                        }
                    }
                    State::Failed(_) => (html::state(&self.state)),
                    State::Missing | State::Unknown => span.soft { (self.placeholder) },
                }
                (html::locations(site, self.locations.iter().copied().chain(error_location)))
            }
        }
    }

    /// Marks the lines that the other side lacks.
    fn marked(&self, lines: &[String], other: &Self) -> Markup {
        let shared: HashSet<_> = other.lines.iter().collect();
        html! {
            @for line in lines {
                @if shared.contains(line) { (html::colored(line)) }
                @else if self.is_new { ins { (html::colored(line)) } }
                @else { del { (html::colored(line)) } }
                "\n"
            }
        }
    }
}
