//! Writes a string in the style of the one that it replaces: plain, in quotes, or as a block scalar.

use super::write::{double_quoted, is_plain_string, needs_escape};
use crate::select::change::NewValue;
use crate::select::outline::{Form, Node, Outline};

impl Outline {
    /// Falls back to double quotes, which can hold any text.
    pub(in crate::select) fn yaml_string_like(&self, old: &Node, text: &str) -> NewValue {
        let styled = match self.text()[old.value.clone()].chars().next() {
            Some('|' | '>') => Some(self.in_place_of_block_scalar(old, text)),
            Some('\'') if is_one_line(text) => Some(format!("'{}'", text.replace('\'', "''"))),
            Some('"' | '\'') => None,
            _ => return yaml_string(text, self.nodes[old.parent].is_bracketed()),
        };
        NewValue::source(styled.unwrap_or_else(|| double_quoted(text)))
    }

    /// The string ends in a line break if the old one does, because a shell drops that from the text.
    fn in_place_of_block_scalar(&self, old: &Node, text: &str) -> String {
        let old_text = match &old.form {
            Form::Scalar(value) => value.as_str().unwrap_or_default(),
            _ => "",
        };
        let content = text.trim_suffix('\n');
        let has_line_break = content != text || !text.is_empty() && old_text.ends_with('\n');
        // Spaces at either end would need further indicators.
        if content.is_empty() || content.contains(needs_escape) || content.trim() != content {
            return double_quoted(&format!("{content}{}", if has_line_break { "\n" } else { "" }));
        }
        let old_header = self.block_header(old).unwrap_or("|");
        // `+` would add the blank lines that follow the old value to the new one.
        let keeps = old_header.contains('+') && !old_text.ends_with("\n\n");
        let chomping = match (has_line_break, keeps) {
            (false, _) => "-",
            (true, true) => "+",
            (true, false) => "",
        };
        let mut source = format!("{}{chomping}", &old_header[..1]);
        let indent = " ".repeat(self.content_indentation(old));
        // `>` reads one line break between two lines as a space, unless one of them is indented.
        let mut folds_next = false;
        for line in content.split('\n') {
            source.push('\n');
            if line.is_empty() {
                continue;
            }
            let is_folded = old_header.starts_with('>') && !line.starts_with([' ', '\t']);
            if is_folded && folds_next {
                source.push('\n');
            }
            folds_next = is_folded;
            source.extend([&indent, line]);
        }
        source
    }

    /// Counts the columns by which the lines of a block scalar are deeper than its entry.
    fn content_indentation(&self, node: &Node) -> usize {
        let lines = self.text()[node.value.clone()].lines().skip(1);
        let columns = lines
            .filter(|line| !line.trim().is_empty())
            .map(|line| line.len() - line.trim_start_matches(' ').len());
        columns
            .min()
            .map_or(2, |column| column.saturating_sub(self.column(node.range.start)).max(1))
    }
}

/// Writes a string without quotes if it needs none. More characters are special inside brackets.
pub(in crate::select) fn yaml_string(text: &str, is_bracketed: bool) -> NewValue {
    if !is_bracketed && is_one_line(text) && is_plain_string(text) {
        NewValue::source(text)
    } else {
        NewValue::string(text)
    }
}

fn is_one_line(text: &str) -> bool {
    !text.contains(needs_escape) && !text.contains(['\n', '\t'])
}
