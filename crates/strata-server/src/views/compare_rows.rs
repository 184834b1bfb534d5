//! The rows of a comparison's page, in the order of its outline.

use strata_site::diff::outline::{Item, Section, SharedDoubt};
use strata_site::diff::{Change, Diff, WHOLE_HOST};
use strata_site::search::Words;

use super::compare_cells::is_of_member;

pub(super) enum Row<'s> {
    /// One change, or the members that one list gains and loses.
    Changes(&'s [Item<'s>]),
    Doubt(&'s SharedDoubt<'s>),
}

pub(super) fn sections(diff: &Diff) -> Vec<Section<'_>> {
    let mut outline = diff.outline(false);
    outline.sections.append(&mut outline.idle_keys);
    outline.sections
}

/// Lists the rows that match a filter, each with the position of its section.
pub(super) fn rows<'s>(sections: &'s [Section<'s>], words: &Words) -> Vec<(usize, Row<'s>)> {
    let mut rows = Vec::new();
    for (at, section) in sections.iter().enumerate() {
        for items in section.entries.iter().flat_map(|it| [&it.keys, &it.resources]) {
            for row in items.chunk_by(|a, b| share_row(a.change, b.change)) {
                if matches(row[0].change, words) {
                    rows.push((at, Row::Changes(row)));
                }
            }
        }
        // A doubt may explain any row.
        rows.extend(section.doubts.iter().map(|it| (at, Row::Doubt(it))));
    }
    rows
}

/// A change of the whole host concerns every key, so no filter hides it.
pub(super) fn matches(change: &Change, words: &Words) -> bool {
    change.edit.key == WHOLE_HOST || words.matches(&change.edit.key)
}

fn share_row(Change { edit: a, .. }: &Change, Change { edit: b, .. }: &Change) -> bool {
    is_of_member(a)
        && is_of_member(b)
        && (&a.path, &a.cause, &a.doubt) == (&b.path, &b.cause, &b.doubt)
}
