//! Shortens a long diff of catalogs to about one screen.

use super::lines::Line;
use super::sections::{KEYS_ABOVE_RESOURCES, Section};
use crate::output::brief::count;

const MAX_LINES: usize = 50;

/// A section shows at least this many lines, or none.
const MIN_LINES: usize = 6;

/// The first section has the answer, and gets at least this many.
const FIRST_LINES: usize = 20;

const MAX_DOUBTS: usize = 3;

/// Leaves out the last changes of each section, and then the last sections. Returns a line about those.
pub(super) fn shorten(sections: &mut Vec<Section>) -> Option<String> {
    if sections.iter().map(height).sum::<usize>() <= MAX_LINES {
        return None;
    }
    let share = MIN_LINES.max(MAX_LINES / sections.len());
    let mut total = 0;
    let mut shown = 0;
    while shown < sections.len() && total + MIN_LINES <= MAX_LINES {
        cut(&mut sections[shown], if shown == 0 { share.max(FIRST_LINES) } else { share });
        total += height(&sections[shown]);
        shown += 1;
    }
    let mut left_out = sections.split_off(shown);
    // The lines above may have doubts whose reason is in a later section.
    if let Some(at) = left_out.iter().position(|it| !it.doubts.is_empty()) {
        sections.push(left_out.remove(at));
        cut(&mut sections[shown], MIN_LINES);
    }
    if left_out.is_empty() {
        return Some("`--stat` counts all changes, and `--verbose` shows them".to_owned());
    }
    Some(format!("… and {} of hosts; `--verbose` shows them", count(left_out.len(), "more group")))
}

fn height(section: &Section) -> usize {
    1 + section.changes.iter().map(Vec::len).sum::<usize>() + section.doubts.len()
}

fn cut(Section { changes, doubts, .. }: &mut Section, lines: usize) {
    let mut used = 0;
    let fits = |change: &&Vec<Line>| {
        used += change.len();
        used < lines
    };
    // A key keeps its first resource, however long that is.
    let first_resource =
        changes.iter().take(KEYS_ABOVE_RESOURCES + 1).position(|it| it[0].is_indented());
    let kept = changes.iter().take_while(fits).count().max(1 + first_resource.unwrap_or(0));
    if changes.len() > kept {
        let left_out = changes.split_off(kept);
        changes.push(vec![Line::more(left_out.len(), "more change")]);
    }
    if doubts.len() > MAX_DOUBTS {
        let left_out = doubts.split_off(MAX_DOUBTS);
        doubts.push(Line::more(left_out.len(), "more reason"));
    }
}
