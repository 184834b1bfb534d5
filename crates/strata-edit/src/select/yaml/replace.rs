//! Replaces the value of an entry.
//!
//! The head and the tail are replaced apart, so that a comment between them stays. The anchor stays too,
//! because aliases need it. The tag goes, because it was that of the old value.
//!
//! ```text
//! ports: &all !!str 80 # open         ports: &all # open
//!                                       - 80
//!                                       - 443
//! ```

use super::write::Written;
use crate::edit::TextEdit;
use crate::select::apply::Refusal;
use crate::select::change::NewValue;
use crate::select::outline::{Form, Node, Outline};

impl Outline {
    pub(super) fn replacement(
        &self,
        id: usize,
        value: &NewValue,
    ) -> Result<Vec<TextEdit>, Refusal> {
        let node = &self.nodes[id];
        let parent = &self.nodes[node.parent];
        let indent = " ".repeat(self.column(node.range.start));
        let indicator = if node.names.is_empty() { "-" } else { ":" };
        // This also checks the value, so it comes first even for a document.
        let Written { head, tail } =
            self.written(value, parent.is_bracketed(), &indent, indicator)?;

        if id == 0 || parent.form == Form::Documents {
            let line_break = if node.value.is_empty() { "\n" } else { "" };
            let text = format!("{line_break}{}", value.text.trim());
            return Ok(vec![self.edit(node.value.clone(), &text)]);
        }

        // In brackets, an element has no `-`, and a key without a value needs no `:`.
        let lacks_dash = node.head_end <= node.range.start;
        let lacks_colon = node.value.is_empty() && node.head_end == node.key.end;
        if lacks_dash || lacks_colon {
            let colon = if node.value.is_empty() { ": " } else { "" };
            return Ok(vec![self.edit(node.value.clone(), &format!("{colon}{head}"))]);
        }

        let old_head_end = self.end_of_head(node);
        let old_tail = self.line_end(old_head_end)..self.line_end(node.value.end.max(old_head_end));
        Ok(vec![self.head_replacement(node, old_head_end, head), self.edit(old_tail, &tail)])
    }

    /// Returns where the head of the value ends. A value that is not a block is all head, even on several lines.
    fn end_of_head(&self, node: &Node) -> usize {
        let starts_below = node.value.start > self.line_end(node.head_end);
        if node.value.is_empty() || starts_below {
            return self.properties_end(node);
        }
        match self.block_header(node) {
            Some(header) => node.value.start + header.len(),
            None => node.value.end,
        }
    }

    /// Replaces the text from the indicator to `old_end`.
    fn head_replacement(&self, node: &Node, old_end: usize, mut head: String) -> TextEdit {
        // Only a quote or a bracket may touch a comment.
        if self.text()[old_end..].starts_with('#') {
            head.push(' ');
        }
        // One plain head for another keeps the spaces before it, which may align a column.
        let has_properties = self.properties_end(node) > node.head_end;
        let had_head = old_end > node.head_end;
        if !has_properties && had_head && !head.is_empty() {
            return self.edit(node.value.start..old_end, &head);
        }

        let mut text = String::new();
        if let Some((_, anchor)) = self.properties(node).find(|(_, word)| word.starts_with('&')) {
            text.extend([" ", anchor]);
        }
        if !head.is_empty() {
            text.extend([" ", &head]);
        }
        self.edit(node.head_end..old_end, &text)
    }
}
