//! Replaces the value of an entry.
//!
//! The head and the tail are replaced apart, so that a comment between them stays. The anchor stays too,
//! because aliases need it. The new value brings its own tag, which may be [the old one](super::tags).
//!
//! ```text
//! ports: &all !!str 80 # open         ports: &all # open
//!                                       - 80
//!                                       - 443
//! ```

use std::ops::Range;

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
        // After `- &anchor`, the first key of a map would take the anchor, so the map starts below.
        let is_bare_element = node.names.is_empty() && self.property(node, '&').is_none();
        let indicator = if is_bare_element { "-" } else { ":" };
        // This also checks the value, so it comes first even for a document.
        let Written { head, tail } =
            self.written(value, parent.is_bracketed(), &indent, indicator)?;

        if id == 0 || parent.form == Form::Documents {
            let line_break = if node.value.is_empty() { "\n" } else { "" };
            let text = format!("{line_break}{}", value.text.trim());
            return Ok(self.value_replacement(node, &text));
        }

        // In brackets, an element has no `-`, and a key without a value needs no `:`.
        let lacks_dash = node.head_end <= node.range.start;
        let lacks_colon = node.value.is_empty() && node.head_end == node.key.end;
        if lacks_dash || lacks_colon {
            let colon = if node.value.is_empty() { ": " } else { "" };
            return Ok(self.value_replacement(node, &format!("{colon}{head}")));
        }

        let old_head_end = self.end_of_head(node);
        let old_tail = self.line_end(old_head_end)..self.line_end(node.value.end.max(old_head_end));
        Ok(vec![self.head_replacement(node, old_head_end, head), self.edit(old_tail, &tail)])
    }

    /// Replaces the tag and the value of a node that has no indicator.
    fn value_replacement(&self, node: &Node, text: &str) -> Vec<TextEdit> {
        if let Some(rest) = self.after_same_tag(node, text) {
            return vec![self.edit(node.value.clone(), rest)];
        }
        let mut edits = Vec::new();
        if let Some(Range { start, end }) = self.property(node, '!') {
            let has_space = end < node.value.start && self.text()[end..].starts_with(' ');
            edits.push(self.edit(start..end + usize::from(has_space), ""));
        }
        edits.push(self.edit(node.value.clone(), text));
        edits
    }

    /// Returns the rest of a new head that starts with the node's tag, which can then stay where it is.
    fn after_same_tag<'h>(&self, node: &Node, head: &'h str) -> Option<&'h str> {
        let tag = self.property(node, '!')?;
        if node.value.is_empty() || node.value.start > self.line_end(tag.end) {
            return None;
        }
        head.strip_prefix(&self.text()[tag])?.strip_prefix(' ')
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
        if node.value.start < old_end
            && let Some(rest) = self.after_same_tag(node, &head)
        {
            return self.edit(node.value.start..old_end, rest);
        }

        let mut text = String::new();
        if let Some(anchor) = self.property(node, '&') {
            text.extend([" ", &self.text()[anchor]]);
        }
        if !head.is_empty() {
            text.extend([" ", &head]);
        }
        self.edit(node.head_end..old_end, &text)
    }
}
