//! Block scalars: `|` and `>`.

use strata_value::Value;

use super::Reader;

/// How to treat trailing line breaks.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Chomp {
    Clip,
    Strip,
    Keep,
}

impl Reader<'_> {
    /// `column` is the column of the parent collection.
    pub(super) fn literal(&mut self, column: usize) -> Option<Value> {
        self.count();
        let start = self.at;
        let is_folded = self.byte(start) == b'>';
        self.at += 1;
        let chomp = match self.byte(self.at) {
            b'-' => Chomp::Strip,
            b'+' => Chomp::Keep,
            _ => Chomp::Clip,
        };
        self.at += usize::from(chomp != Chomp::Clip);
        self.line_end()?;
        let text = self.block_text(column, is_folded, chomp)?;
        Some(Value::string(text.as_str()).at(self.source.origin(start)))
    }

    /// Reads the lines indented past `column`. The first non-blank line sets the indentation.
    fn block_text(&mut self, column: usize, is_folded: bool, chomp: Chomp) -> Option<String> {
        let mut text = String::new();
        let mut indent = 0;
        // Track pending line breaks, and whether the previous line had extra indentation.
        let mut breaks = 0;
        let mut was_deeper = false;
        loop {
            if self.at >= self.bytes.len() {
                break;
            }
            let line = self.rest_of_line();
            let spaces = line.iter().take_while(|b| **b == b' ').count();
            if spaces == line.len() {
                // Spaces past the indentation are content. That is rare, so leave it to the event
                // parser.
                if indent == 0 && spaces > column || indent > 0 && spaces > indent {
                    return None;
                }
                let end = self.at + line.len();
                // Spaces at the end of the file do not form a line.
                if end == self.bytes.len() {
                    return None;
                }
                breaks += 1;
                self.at = end + 1;
                continue;
            }
            if indent == 0 {
                if spaces <= column {
                    return None;
                }
                indent = spaces;
            }
            if spaces < indent {
                // The line is neither inside nor outside the block.
                if spaces > column {
                    return None;
                }
                break;
            }
            let content = self.text.get(self.at + indent..self.at + line.len())?;
            if content.contains('\t') && (is_folded || content.starts_with('\t')) {
                return None;
            }
            let is_deeper = content.starts_with(' ');
            if text.is_empty() && breaks == 0 {
                // The first line.
            } else if is_folded && !was_deeper && !is_deeper && !text.is_empty() {
                if breaks == 1 {
                    text.push(' ');
                }
                text.extend(std::iter::repeat_n('\n', breaks - 1));
            } else {
                text.extend(std::iter::repeat_n('\n', breaks));
            }
            was_deeper = is_deeper;
            text.push_str(content);
            let end = self.at + line.len();
            // The flavors disagree if the file has no final line break.
            if end == self.bytes.len() {
                return None;
            }
            breaks = 1;
            self.at = end + 1;
        }
        self.at = self.at.min(self.bytes.len());
        if text.is_empty() {
            return None;
        }
        match chomp {
            Chomp::Strip => {}
            Chomp::Clip => text.push('\n'),
            Chomp::Keep => text.extend(std::iter::repeat_n('\n', breaks)),
        }
        Some(text)
    }
}
