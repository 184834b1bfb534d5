//! The edits that HCL and YAML share: lines, comments, and the commas of lists in brackets.

use std::ops::Range;

use super::outline::{Form, Language, Node, Outline};
use crate::edit::TextEdit;

/// The comments of an entry.
#[derive(Clone, Debug, Default)]
pub(super) struct Comments {
    /// The lines directly above it.
    pub(super) above: Vec<String>,
    /// The rest of its last line.
    pub(super) after: String,
}

impl Outline {
    pub(super) fn newline(&self) -> &'static str {
        if self.text().split_once('\n').is_some_and(|it| it.0.ends_with('\r')) {
            "\r\n"
        } else {
            "\n"
        }
    }

    /// Inserts text with the file's line endings.
    pub(super) fn edit(&self, range: Range<usize>, text: &str) -> TextEdit {
        TextEdit { range, text: text.replace("\r\n", "\n").replace('\n', self.newline()) }
    }

    pub(super) fn line_start(&self, at: usize) -> usize {
        match self.text()[..at].rfind('\n') {
            Some(line_feed) => line_feed + 1,
            None => self.file.content_start().min(at),
        }
    }

    /// Returns the offset of the next line ending.
    pub(super) fn line_end(&self, at: usize) -> usize {
        let line = self.text()[at..].split('\n').next().unwrap_or_default();
        at + line.trim_suffix('\r').len()
    }

    /// Returns the start of the line before the one that starts here.
    fn line_above(&self, start: usize) -> Option<usize> {
        Some(self.line_start(self.text()[..start].strip_suffix('\n')?.len()))
    }

    fn next_line(&self, at: usize) -> usize {
        self.text()[at..].find('\n').map_or(self.text().len(), |end| at + end + 1)
    }

    pub(super) fn indentation(&self, at: usize) -> &str {
        let line = &self.text()[self.line_start(at)..];
        &line[..line.len() - line.trim_start_matches([' ', '\t']).len()]
    }

    pub(super) fn starts_line(&self, at: usize) -> bool {
        self.line_start(at) + self.indentation(at).len() == at
    }

    /// Returns the end of a comma that follows directly, or else `at`.
    fn after_comma(&self, at: usize) -> usize {
        let rest = self.text()[at..].trim_start_matches([' ', '\t']);
        if rest.starts_with(',') { self.text().len() - rest.len() + 1 } else { at }
    }

    fn is_comment(&self, text: &str) -> bool {
        let is_whole = |text: &str| {
            text.starts_with("/*") && text.find("*/").map(|at| at + 2) == Some(text.len())
        };
        text.starts_with('#') || self.tree.is_some() && (text.starts_with("//") || is_whole(text))
    }

    /// Whether only a comma and a comment follow on the line.
    pub(super) fn ends_line(&self, at: usize) -> bool {
        let rest = self.text()[self.after_comma(at)..self.line_end(at)].trim();
        rest.is_empty() || self.is_comment(rest)
    }

    pub(super) fn owns_lines(&self, node: &Node) -> bool {
        self.starts_line(node.range.start) && self.ends_line(node.range.end)
    }

    /// Returns an entry's comments, and the start of their first line.
    pub(super) fn comments(&self, id: usize) -> (Comments, usize) {
        let (node, mut comments) = (&self.nodes[id], Comments::default());
        let mut start = self.line_start(node.range.start);
        if !self.owns_lines(node) {
            return (comments, start);
        }
        // The last lines of the previous value can look like comments.
        let siblings = &self.nodes[node.parent].children;
        let previous = siblings[..siblings.partition_point(|it| *it < id)].last();
        let bound = previous.map_or(0, |it| self.nodes[*it].range.end);
        while let Some(above) = self.line_above(start).filter(|it| *it >= bound)
            && self.is_comment(self.text()[above..start].trim())
        {
            comments.above.insert(0, self.text()[above..start].trim().to_owned());
            start = above;
        }
        let after = &self.text()[self.after_comma(node.range.end)..self.line_end(node.range.end)];
        comments.after.push_str(after.trim_end());
        (comments, start)
    }

    /// Removes an entry with its lines or its comma. The comments above it stay unless they move too.
    pub(super) fn removal(&self, id: usize, takes_comments: bool) -> Vec<TextEdit> {
        let (node, text) = (&self.nodes[id], self.text());
        let Range { start, end } = node.range;
        if self.owns_lines(node) {
            let start = if takes_comments { self.comments(id).1 } else { self.line_start(start) };
            return vec![self.edit(self.with_blank_line(start..self.next_line(end), node), "")];
        }
        let (parent, after) = (&self.nodes[node.parent], self.after_comma(end));
        let before = text[..start].trim_end_matches([' ', '\t']);
        let bracket = usize::from(node.parent != 0 || self.tree.is_none());
        let inside = parent.value.start + bracket..parent.value.end - bracket;
        let around = [&text[inside.start.min(start)..start], &text[after..inside.end.max(after)]];
        let range = if around.iter().all(|it| it.trim().is_empty()) {
            inside
        } else if after > end && !self.ends_line(end) {
            start..text.len() - text[after..].trim_start_matches([' ', '\t']).len()
        } else if after > end {
            before.len()..after
        } else {
            before.strip_suffix(',').map_or(start, str::len)..end
        };
        vec![self.edit(range, "")]
    }

    /// Extends lines by a blank one that would otherwise be left over.
    fn with_blank_line(&self, Range { start, end }: Range<usize>, node: &Node) -> Range<usize> {
        let (text, parent) = (self.text(), &self.nodes[node.parent]);
        let above = self.line_above(start).unwrap_or(start);
        let is_blank = |range: Range<usize>| !range.is_empty() && text[range].trim().is_empty();
        let is_hcl = self.tree.is_some();
        let is_first = !text[..start].ends_with('\n')
            || is_hcl && node.parent != 0 && (above..start).contains(&parent.value.start);
        let is_last = end == text.len()
            || is_hcl && node.parent != 0 && self.line_start(parent.value.end - 1) == end;
        if is_blank(end..self.next_line(end)) && (is_first || is_blank(above..start)) {
            start..self.next_line(end)
        } else if is_last && is_blank(above..start) {
            above..end
        } else {
            start..end
        }
    }

    /// Adds lines after those of `node`. `entry` is indented except for its first line.
    pub(super) fn lines_after(
        &self,
        node: &Node,
        indent: &str,
        entry: &str,
        comments: &Comments,
    ) -> TextEdit {
        let at = self.line_end(node.range.end);
        self.edit(at..at, &format!("\n{}", comments.around(indent, entry)))
    }

    /// Adds an entry to a list or map in brackets. `entry` writes it for an indentation. Returns `None`
    /// if there are comments, but no lines for them.
    pub(super) fn addition_in_brackets(
        &self,
        parent: &Node,
        entry: &dyn Fn(&str) -> String,
        comments: &Comments,
    ) -> Option<Vec<TextEdit>> {
        let is_object = self.tree.is_some() && matches!(parent.form, Form::Map(_));
        let last = parent.children.last().map(|last| &self.nodes[*last]);
        let (open, close) = (parent.value.start + 1, parent.value.end - 1);
        let outer = self.indentation(parent.value.start);
        match last {
            Some(last) if self.owns_lines(last) => {
                let (indent, end) = (self.indentation(last.range.start), last.range.end);
                let has_comma = self.after_comma(end) > end;
                let entry = entry(indent) + if has_comma { "," } else { "" };
                let comma = self.edit(end..end, if has_comma || is_object { "" } else { "," });
                Some(vec![comma, self.lines_after(last, indent, &entry, comments)])
            }
            None if self.line_end(open) < close && self.ends_line(open) => {
                let (indent, at) = (self.deeper(outer), self.line_end(open));
                Some(vec![
                    self.edit(at..at, &format!("\n{}", comments.around(&indent, &entry(&indent)))),
                ])
            }
            _ if !comments.above.is_empty() || !comments.after.is_empty() => None,
            Some(last) => Some(vec![
                self.edit(last.range.end..last.range.end, &format!(", {}", entry(outer))),
            ]),
            None => {
                let pad = if is_object { " " } else { "" };
                let end = if self.text()[open..close].trim().is_empty() { close } else { open };
                Some(vec![self.edit(open..end, &format!("{pad}{}{pad}", entry(outer)))])
            }
        }
    }

    /// Indents by one more step of the file's own kind.
    pub(super) fn deeper(&self, indent: &str) -> String {
        let indents = self.nodes[1..].iter().map(|node| self.indentation(node.range.start));
        format!("{indent}{}", indents.take(1000).find(|it| !it.is_empty()).unwrap_or("  "))
    }

    /// Returns a range of an entry as if the entry were not indented.
    pub(super) fn dedented(&self, node: &Node, range: Range<usize>) -> String {
        if let Some(tree) = &self.tree {
            return crate::edit::reindented(tree, range, self.indentation(node.range.start), "");
        }
        if self.language == Language::Json {
            let indent = self.indentation(node.range.start);
            return self.text()[range].replace(&format!("\n{indent}"), "\n");
        }
        let is_block = matches!(node.form, Form::Map(false) | Form::List(false));
        let width = self.column(if is_block { range.start } else { node.range.start });
        self.shifted_left(range, width)
    }

    /// Removes up to `width` spaces from each line of a range but the first.
    pub(super) fn shifted_left(&self, range: Range<usize>, width: usize) -> String {
        let mut lines = self.text()[range].split_inclusive('\n');
        let first = lines.next().unwrap_or_default().to_owned();
        first
            + &lines
                .map(|line| &line[line.bytes().take(width).take_while(|it| *it == b' ').count()..])
                .collect::<String>()
    }

    pub(super) fn column(&self, at: usize) -> usize {
        self.text()[self.line_start(at)..at].chars().count()
    }
}

impl Comments {
    /// Writes an entry with its comments, without a final newline.
    pub(super) fn around(&self, indent: &str, entry: &str) -> String {
        let above = self.above.iter().flat_map(|line| [indent, line, "\n"]);
        above.chain([indent, entry, &self.after]).collect()
    }
}
