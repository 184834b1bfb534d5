//! Indentation.

/// Spaces per level.
const STEP: u32 = 2;

/// The number of unclosed brackets at each indentation level.
///
/// A line that opens several brackets adds only one level, which ends when they are all closed.
#[derive(Debug, Default)]
pub(super) struct Indents(Vec<u64>);

impl Indents {
    /// Returns the indentation of a line that opens `net` more brackets than it closes.
    pub(super) fn next_line(&mut self, net: i64) -> u32 {
        if net < 0 {
            self.close(net.unsigned_abs());
        }
        let spaces = STEP.saturating_mul(self.0.len() as u32);
        if net > 0 {
            self.0.push(net.unsigned_abs());
        }
        spaces
    }

    fn close(&mut self, mut brackets: u64) {
        while brackets > 0
            && let Some(opened) = self.0.last_mut()
        {
            if brackets < *opened {
                *opened -= brackets;
                return;
            }
            brackets -= *opened;
            self.0.pop();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Indents;

    #[test]
    fn brackets_on_one_line_indent_once() {
        let mut indents = Indents::default();
        let spaces = [3, 0, -1, -1, 1, -2, -5, 0].map(|net| indents.next_line(net));
        assert_eq!(spaces, [0, 2, 2, 2, 2, 0, 0, 0]);
    }
}
