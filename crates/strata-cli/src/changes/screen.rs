//! Shortens a long diff of catalogs to about one screen.

use super::Section;
use super::lines::Line;
use crate::output::brief::count;

const MAX_LINES: usize = 50;

/// A section shows at least this many lines, or none.
const MIN_LINES: usize = 6;

/// Leaves out the last changes of each section, and then the last sections. Returns a line about those.
pub(super) fn shorten(sections: &mut Vec<Section>) -> Option<String> {
    let height = |section: &Section| 1 + section.changes.iter().map(Vec::len).sum::<usize>();
    if sections.iter().map(height).sum::<usize>() <= MAX_LINES {
        return None;
    }
    let share = MIN_LINES.max(MAX_LINES / sections.len());
    let mut total = 0;
    let mut shown = 0;
    while shown < sections.len() && total + MIN_LINES <= MAX_LINES {
        cut(&mut sections[shown], share);
        total += height(&sections[shown]);
        shown += 1;
    }
    let left_out = sections.split_off(shown);
    let all = "`--stat` counts all changes, and `--verbose` shows them";
    if left_out.is_empty() {
        return Some(all.to_owned());
    }
    Some(format!("… and {} of hosts; {all}", count(left_out.len(), "more group")))
}

fn cut(section: &mut Section, lines: usize) {
    let mut used = 0;
    let fits = |change: &&Vec<Line>| {
        used += change.len();
        used < lines
    };
    let kept = section.changes.iter().take_while(fits).count().max(1);
    let left_out = section.changes.len().saturating_sub(kept);
    if left_out > 0 {
        section.changes.truncate(kept);
        section
            .changes
            .push(vec![Line::detail(&format!("… and {}", count(left_out, "more change")))]);
    }
}
