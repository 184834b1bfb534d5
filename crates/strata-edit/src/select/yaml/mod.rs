//! The edits for YAML.
//!
//! Each operation becomes a few replacements of text, so that comments and style stay as they are.
//! These words name the parts of an entry:
//!
//! ```text
//! motd: &greeting |  # shown at login
//!   Hello
//! ```
//!
//! `motd` is the *key*, and `:` the *indicator*, as `-` is for an element. `&greeting` is a *property*,
//! as a tag would be. The value has a *head* on the first line, here `|`, and a *tail* on the lines below.
//! A comment can come between the two.

mod replace;
mod style;
mod tags;
mod write;

pub(super) use style::yaml_string;
pub(super) use tags::is_string_tag;
pub(super) use write::{is_plain_string, is_same_notation};

use super::apply::{Entry, Operation, Refusal};
use super::change::NewValue;
use super::lines::Comments;
use super::outline::{Form, Node, Outline};
use crate::edit::TextEdit;

impl Outline {
    pub(super) fn yaml_edits(
        &self,
        id: usize,
        operation: &Operation,
    ) -> Result<Vec<TextEdit>, Refusal> {
        let node = &self.nodes[id];
        let parent = &self.nodes[node.parent];
        if self.is_near_empty_key(id) || !self.is_alone(id) {
            return Err(Refusal::layout("this form of YAML cannot be changed"));
        }
        match operation {
            Operation::Replace(value) => self.replacement(id, value),
            Operation::Add(entry) if node.is_null() => self.addition_to_null(id, entry),
            Operation::Add(entry) if self.outgrows_brackets(id, entry) => {
                let lines = NewValue::source(self.lines_of(node, entry)?);
                self.replacement(id, &self.with_tag_of(node, lines)?)
            }
            Operation::Add(entry) if node.is_bracketed() => self.addition_to_flow(node, entry),
            Operation::Add(entry) => self.addition_to_block(node, entry),
            Operation::Remove(takes_comments) => self.yaml_removal(id, *takes_comments),
            Operation::Rename(names) => {
                Ok(vec![self.edit(node.key.clone(), &self.key_in(parent, &names[0]))])
            }
        }
    }

    /// Whether an entry, its parent or its first sibling has a key without text, as in `: value`.
    fn is_near_empty_key(&self, id: usize) -> bool {
        let has_empty_key = |id: usize| {
            let node = &self.nodes[id];
            !node.names.is_empty() && node.key.is_empty()
        };
        let parent = self.nodes[id].parent;
        let first_sibling = self.nodes[parent].children.first().copied();
        has_empty_key(id) || has_empty_key(parent) || first_sibling.is_some_and(has_empty_key)
    }

    /// Whether only brackets or the indicators of its parents share a line with an entry.
    fn is_alone(&self, id: usize) -> bool {
        let node = &self.nodes[id];
        let parent = &self.nodes[node.parent];
        if id == 0 || parent.is_bracketed() || parent.form == Form::Documents {
            return true;
        }
        // A first child can follow its parent's `-`.
        let is_first = parent.children.first() == Some(&id);
        (is_first || self.starts_line(node.range.start)) && self.ends_line(node.range.end)
    }

    /// Whether a node is `[]` or `{}`, and its first entry needs lines of its own.
    fn outgrows_brackets(&self, id: usize, entry: &Entry) -> bool {
        let node = &self.nodes[id];
        let is_empty = node.is_bracketed() && node.children.is_empty();
        let has_own_lines = id == 0 || !self.nodes[node.parent].is_bracketed();
        is_empty && has_own_lines && self.written(&entry.value, true, "", "").is_err()
    }

    /// Writes a collection without brackets that has only this entry.
    fn lines_of(&self, node: &Node, entry: &Entry) -> Result<String, Refusal> {
        Ok(comments_above(entry).around("", &self.block_entry(node, entry, "")?))
    }

    /// Turns a null into a collection with one entry.
    fn addition_to_null(&self, id: usize, entry: &Entry) -> Result<Vec<TextEdit>, Refusal> {
        let node = &self.nodes[id];
        if node.tag.is_some() {
            return Err(Refusal::layout("the tag of the null may not fit a map or a list"));
        }
        let text = self.lines_of(node, entry)?;
        if id != 0 {
            return self.replacement(id, &NewValue::source(text));
        }
        // A file without data can still have comments, and the entry goes below them.
        let end = self.text().len();
        let line_break = if self.line_start(end) == end { "" } else { "\n" };
        Ok(vec![
            self.edit(node.value.clone(), ""),
            self.edit(end..end, &format!("{line_break}{text}\n")),
        ])
    }

    /// Adds to a collection in brackets. The path `a.b` and the value `1` give `a: {b: 1}`.
    fn addition_to_flow(&self, node: &Node, entry: &Entry) -> Result<Vec<TextEdit>, Refusal> {
        let mut text = self.written(&entry.value, true, "", "")?.head;
        for (depth, key) in self.keys(node, entry).iter().enumerate().rev() {
            // The outermost key goes into the brackets that are there already.
            text = if depth == 0 { format!("{key}: {text}") } else { format!("{{{key}: {text}}}") };
        }
        let edits = self.addition_in_brackets(node, &|_| text.clone(), &entry.comments);
        edits.ok_or_else(|| Refusal::layout("its comments need a line of their own there"))
    }

    /// Adds lines after the last entry of a collection without brackets.
    fn addition_to_block(&self, node: &Node, entry: &Entry) -> Result<Vec<TextEdit>, Refusal> {
        let indent = " ".repeat(self.column(node.value.start));
        let text = self.block_entry(node, entry, &indent)?;
        let mut edits = Vec::from_iter(self.final_chomp(node));
        edits.push(self.lines_after(node, &indent, &text, &comments_above(entry)));
        Ok(edits)
    }

    /// A block scalar at the very end of a file has no final line break. It must not get one when lines
    /// are added after `node`, so its header gets the indicator `-`: `|` becomes `|-`.
    fn final_chomp(&self, node: &Node) -> Option<TextEdit> {
        if self.line_end(node.range.end) != self.text().len() {
            return None;
        }
        let last = self.nodes.last()?;
        let header = self.block_header(last)?;
        if !matches!(last.form, Form::Scalar(_)) {
            return None;
        }
        let range = last.value.start..last.value.start + header.len();
        Some(self.edit(range, &(header.replace(['+', '-'], "") + "-")))
    }

    /// Returns the header of a block scalar, such as `|` or `>2-`.
    fn block_header(&self, node: &Node) -> Option<&str> {
        let value = &self.text()[node.value.clone()];
        if !value.starts_with(['|', '>']) {
            return None;
        }
        value.split_whitespace().next()
    }

    fn yaml_removal(&self, id: usize, takes_comments: bool) -> Result<Vec<TextEdit>, Refusal> {
        let node = &self.nodes[id];
        let parent = &self.nodes[node.parent];
        if parent.form == Form::Documents {
            return Err(Refusal::layout("a document cannot be removed"));
        }
        if parent.is_bracketed() {
            return Ok(self.removal(id, takes_comments));
        }
        Ok(match parent.children[..] {
            [_] => self.removal_of_only_entry(id, takes_comments),
            [first, second, ..] if first == id && !self.starts_line(node.range.start) => {
                vec![self.removal_after_dash(node, &self.nodes[second])]
            }
            _ => self.removal(id, takes_comments),
        })
    }

    /// Removes the first entry of a list element, which shares its line with the `-`.
    ///
    /// ```text
    /// - name: web         - port: 80
    ///   port: 80
    /// ```
    fn removal_after_dash(&self, node: &Node, next: &Node) -> TextEdit {
        let end = self.line_end(node.range.end);
        if self.text()[end..next.range.start].trim().is_empty() {
            return self.edit(node.range.start..next.range.start, "");
        }
        // A comment keeps the next entry from moving up. The `-` stays alone, without its space.
        self.edit(node.range.start - 1..end, "")
    }

    /// Leaves `[]` or `{}`, because the collection would otherwise become null.
    fn removal_of_only_entry(&self, id: usize, takes_comments: bool) -> Vec<TextEdit> {
        let node = &self.nodes[id];
        let parent = &self.nodes[node.parent];
        let empty = if node.names.is_empty() { "[]" } else { "{}" };
        // Without a key to follow, the brackets take the place of the entry.
        if parent.names.is_empty() {
            return vec![self.edit(node.range.start..self.line_end(node.range.end), empty)];
        }
        let at = self.properties_end(parent);
        let mut edits = vec![self.edit(at..at, &format!(" {empty}"))];
        edits.extend(self.removal(id, takes_comments));
        edits
    }

    /// Returns the anchor and the tag between a node's `:` or `-` and its value, each with its offset.
    pub(super) fn properties(&self, node: &Node) -> impl Iterator<Item = (usize, &str)> {
        let line = &self.text()[node.head_end..self.line_end(node.head_end)];
        let mut properties = Vec::new();
        let mut at = node.head_end;
        for word in line.split(' ') {
            if !word.is_empty() {
                let is_in_value = !node.value.is_empty() && at >= node.value.start;
                if is_in_value || !word.starts_with(['&', '!']) {
                    break;
                }
                properties.push((at, word));
            }
            at += word.len() + 1;
        }
        properties.into_iter()
    }

    pub(super) fn properties_end(&self, node: &Node) -> usize {
        self.properties(node).last().map_or(node.head_end, |(at, word)| at + word.len())
    }
}

/// Leaves out the comment after the entry, which [`Outline::block_entry`] puts after the head.
fn comments_above(entry: &Entry) -> Comments {
    Comments { after: String::new(), ..entry.comments.clone() }
}
