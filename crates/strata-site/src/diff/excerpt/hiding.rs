//! Replaces the secret lines of an [`Excerpt`] with a placeholder.

use std::cmp::Ordering;

use super::Excerpt;

/// The placeholder for a whole line.
pub(super) const HIDDEN_LINE: &str = "(sensitive)\n";

impl Excerpt {
    /// Whether a changed line shows the placeholder of a secret.
    pub(crate) fn has_secret(&self) -> bool {
        self.texts().iter().any(|text| text.contains(HIDDEN_LINE.trim_end()))
    }

    /// Hides each line that `is_secret` selects. It gets the line, and the line above it.
    pub fn hide(&mut self, is_secret: impl Fn(&str, &str) -> bool) {
        let mut line_above = String::new();
        for hunk in &mut self.hunks {
            hide_selected(&mut hunk.before, &mut line_above, &is_secret);
            // The lost lines and the gained lines both follow the context, so the lost ones get a copy.
            let hidden_lost = hide_selected(&mut hunk.lost, &mut line_above.clone(), &is_secret);
            let hidden_gained = hide_selected(&mut hunk.gained, &mut line_above, &is_secret);
            hide_selected(&mut hunk.after, &mut line_above, &is_secret);
            // The other side of a hidden line is often nearly the same, or is the secret that it replaces.
            match hidden_lost.cmp(&hidden_gained) {
                Ordering::Less => hide_all(&mut hunk.lost),
                Ordering::Greater => hide_all(&mut hunk.gained),
                Ordering::Equal => {}
            }
        }
    }
}

/// Hides the lines that `is_secret` selects, and counts them.
///
/// `line_above` starts as the line before the first one, and ends as the original text of the last one.
fn hide_selected(
    lines: &mut [String],
    line_above: &mut String,
    is_secret: impl Fn(&str, &str) -> bool,
) -> usize {
    let mut count = 0;
    for line in lines {
        let is_hidden = is_secret(line, line_above);
        line_above.clone_from(line);
        if is_hidden {
            HIDDEN_LINE.clone_into(line);
            count += 1;
        }
    }
    count
}

/// Replaces all lines, if there are any, with a single placeholder. So their number does not show either.
pub(super) fn hide_all(lines: &mut Vec<String>) {
    lines.truncate(1);
    lines.fill(HIDDEN_LINE.to_owned());
}
