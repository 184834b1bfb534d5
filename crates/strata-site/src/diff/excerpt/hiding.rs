//! Replaces the secrets in the lines of an [`Excerpt`] with a placeholder.

use std::cmp::Ordering;

use strata_guess::LineJudge;

use super::Excerpt;

/// The placeholder for a whole line.
pub(super) const HIDDEN_LINE: &str = "(sensitive)\n";

impl Excerpt {
    /// Whether a changed line shows the placeholder of a secret.
    pub(crate) fn has_secret(&self) -> bool {
        self.texts().iter().any(|text| text.contains(HIDDEN_LINE.trim_end()))
    }

    /// Hides each line that `is_secret` selects.
    pub fn hide(&mut self, is_secret: impl Fn(&str) -> bool) {
        for hunk in &mut self.hunks {
            hide_selected(&mut hunk.before, &is_secret);
            hide_selected(&mut hunk.after, &is_secret);
            let hidden_lost = hide_selected(&mut hunk.lost, &is_secret);
            let hidden_gained = hide_selected(&mut hunk.gained, &is_secret);
            // The other side of a hidden line is often nearly the same, or is the secret that it replaces. So hide the side with fewer
            // hidden lines too. Only sides of equal length count as such a replacement, line for line.
            match hidden_lost.cmp(&hidden_gained) {
                Ordering::Less if hunk.lost.len() == hunk.gained.len() => hide_all(&mut hunk.lost),
                Ordering::Greater if hunk.lost.len() == hunk.gained.len() => {
                    hide_all(&mut hunk.gained);
                }
                _ => {}
            }
        }
    }

    /// Hides each line from its first secret on: `password = abc` becomes `password = (sensitive)`.
    ///
    /// `known_start` finds the known secrets. `judge` guesses others, and must see the lines in their order.
    pub(crate) fn cut(
        &mut self,
        judge: Option<&LineJudge<'_>>,
        known_start: impl Fn(&str) -> Option<usize>,
    ) {
        let cut_all = |lines: &mut [String], judge: &mut Option<LineJudge<'_>>| {
            for line in lines {
                let guessed_start = judge.as_mut().and_then(|judge| judge.secret_start(line));
                if let Some(start) = guessed_start.into_iter().chain(known_start(line)).min() {
                    line.replace_range(start.., HIDDEN_LINE);
                }
            }
        };
        for hunk in &mut self.hunks {
            let mut judge = judge.cloned();
            cut_all(&mut hunk.enclosing, &mut judge);
            cut_all(&mut hunk.before, &mut judge);
            // The lost lines and the gained lines both follow the context, so the lost ones get a copy.
            cut_all(&mut hunk.lost, &mut judge.clone());
            cut_all(&mut hunk.gained, &mut judge);
            cut_all(&mut hunk.after, &mut judge);
        }
    }
}

fn hide_selected(lines: &mut [String], is_secret: impl Fn(&str) -> bool) -> usize {
    let mut count = 0;
    for line in lines.iter_mut().filter(|line| is_secret(line)) {
        HIDDEN_LINE.clone_into(line);
        count += 1;
    }
    count
}

/// Replaces all lines, if there are any, with a single placeholder. So their number does not show either.
pub(super) fn hide_all(lines: &mut Vec<String>) {
    lines.truncate(1);
    lines.fill(HIDDEN_LINE.to_owned());
}
