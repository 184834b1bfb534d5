//! The edits for YAML.

use strata_codec::Limits;
use strata_codec::yaml::{Flavor, layout, read};
use strata_diagnostics::SourceFile;

use super::apply::{Entry, Operation, Refusal};
use super::change::{Kind, NewValue};
use super::lines::Comments;
use super::outline::{Form, Node, Outline};
use crate::edit::TextEdit;

/// A value, ready to follow a `:` or `-`.
struct Written {
    /// What goes on the same line.
    head: String,
    /// The lines after any comment on that one, each after its newline.
    tail: String,
}

impl Outline {
    pub(super) fn yaml_edits(
        &self,
        id: usize,
        operation: &Operation,
    ) -> Result<Vec<TextEdit>, Refusal> {
        let (node, parent) = (&self.nodes[id], &self.nodes[self.nodes[id].parent]);
        let is_unnamed = |it: &Node| !it.names.is_empty() && it.key.is_empty();
        let is_first_unnamed =
            parent.children.first().is_some_and(|it| is_unnamed(&self.nodes[*it]));
        if is_unnamed(node) || is_unnamed(parent) || is_first_unnamed || !self.is_alone(id) {
            return Err(Refusal::layout("this form of YAML cannot be changed"));
        }
        match operation {
            Operation::Replace(NewValue { text, kind: Kind::String })
                if self.text()[node.value.clone()].starts_with('"') =>
            {
                self.replacement(id, &NewValue::source(double_quoted(text)))
            }
            Operation::Replace(value) => self.replacement(id, value),
            Operation::Add(entry) if node.is_null() => {
                let text = Comments { after: String::new(), ..entry.comments.clone() }
                    .around("", &self.block_entry(entry, "")?);
                if id == 0 {
                    let (at, text) = (self.text().len(), text + "\n");
                    let before = if self.line_start(at) == at { "" } else { "\n" };
                    return Ok(vec![
                        self.edit(node.value.clone(), ""),
                        self.edit(at..at, &format!("{before}{text}")),
                    ]);
                }
                self.replacement(id, &NewValue::source(text))
            }
            Operation::Add(entry @ Entry { names, value, comments }) if node.is_bracketed() => {
                let inline = self.written(value, true, "", "")?.head;
                let nested = names
                    .iter()
                    .rev()
                    .fold(inline, |value, name| format!("{{{}: {value}}}", key(name)));
                let entry =
                    if entry.names.is_empty() { &nested } else { &nested[1..nested.len() - 1] };
                let edits = self.addition_in_brackets(node, &|_| entry.to_owned(), comments);
                edits.ok_or_else(|| Refusal::layout("its comments need a line of their own there"))
            }
            Operation::Add(entry) => {
                let indent = " ".repeat(self.column(node.value.start));
                let comments = Comments { after: String::new(), ..entry.comments.clone() };
                Ok(vec![self.lines_after(
                    node,
                    &indent,
                    &self.block_entry(entry, &indent)?,
                    &comments,
                )])
            }
            Operation::Remove(_) if parent.form == Form::Documents => {
                Err(Refusal::layout("a document cannot be removed"))
            }
            Operation::Remove(takes_comments) => Ok(match &parent.children[..] {
                _ if parent.is_bracketed() => self.removal(id, *takes_comments),
                [_] => self.emptied(id, *takes_comments),
                // The first entry of a list element shares its line with the `-`.
                [first, next, ..] if *first == id && !self.starts_line(node.range.start) => {
                    let (next, end) =
                        (self.nodes[*next].range.start, self.line_end(node.range.end));
                    let is_next = self.text()[end..next].trim().is_empty();
                    vec![self.edit(
                        if is_next { node.range.start..next } else { node.range.start - 1..end },
                        "",
                    )]
                }
                _ => self.removal(id, *takes_comments),
            }),
            Operation::Rename(names) => Ok(vec![self.edit(node.key.clone(), &key(&names[0]))]),
        }
    }

    /// Whether only brackets or the indicators of its parents share a line with an entry.
    fn is_alone(&self, id: usize) -> bool {
        let (node, parent) = (&self.nodes[id], &self.nodes[self.nodes[id].parent]);
        let starts = self.starts_line(node.range.start) || parent.children.first() == Some(&id);
        id == 0
            || parent.is_bracketed()
            || parent.form == Form::Documents
            || starts && self.ends_line(node.range.end)
    }

    /// Removes the only entry of a collection, which would otherwise become null.
    fn emptied(&self, id: usize, takes_comments: bool) -> Vec<TextEdit> {
        let (node, parent) = (&self.nodes[id], &self.nodes[self.nodes[id].parent]);
        let empty = if node.names.is_empty() { "[]" } else { "{}" };
        if parent.names.is_empty() {
            return vec![self.edit(node.range.start..self.line_end(node.range.end), empty)];
        }
        let at = self.properties_end(parent);
        [vec![self.edit(at..at, &format!(" {empty}"))], self.removal(id, takes_comments)].concat()
    }

    /// Returns the anchor and the tag between a node's `:` or `-` and its value.
    fn properties(&self, node: &Node) -> impl Iterator<Item = (usize, &str)> {
        let line = &self.text()[node.head_end..self.line_end(node.head_end)];
        let limit = if node.value.is_empty() { usize::MAX } else { node.value.start };
        let words = line.split(' ').scan(node.head_end, |at, word| {
            Some((std::mem::replace(at, *at + word.len() + 1), word))
        });
        words
            .filter(|(_, word)| !word.is_empty())
            .take_while(move |(at, word)| *at < limit && word.starts_with(['&', '!']))
    }

    fn properties_end(&self, node: &Node) -> usize {
        self.properties(node).last().map_or(node.head_end, |(at, word)| at + word.len())
    }

    /// Keeps the anchor and the comment on the first line, but not the tag.
    fn replacement(&self, id: usize, value: &NewValue) -> Result<Vec<TextEdit>, Refusal> {
        let (node, parent) = (&self.nodes[id], &self.nodes[self.nodes[id].parent]);
        let indent = " ".repeat(self.column(node.range.start));
        let Written { head, tail } = self.written(
            value,
            parent.is_bracketed(),
            &indent,
            if node.names.is_empty() { "-" } else { ":" },
        )?;
        let is_document = id == 0 || parent.form == Form::Documents;
        if is_document
            || node.head_end <= node.range.start
            || node.value.is_empty() && node.head_end == node.key.end
        {
            let head = if is_document { value.text.trim() } else { &head };
            let before =
                if node.value.is_empty() { if is_document { "\n" } else { ": " } } else { "" };
            return Ok(vec![self.edit(node.value.clone(), &format!("{before}{head}"))]);
        }
        let is_below = node.value.start > self.line_end(node.head_end);
        let is_block_scalar = self.text()[node.value.clone()].starts_with(['|', '>']);
        let head_end = match node.value.clone() {
            range if range.is_empty() || is_below => self.properties_end(node),
            range if is_block_scalar => {
                range.start + self.text()[range].split_whitespace().next().map_or(0, str::len)
            }
            range => range.end,
        };
        let anchor = self.properties(node).map(|it| it.1).find(|word| word.starts_with('&'));
        let is_bare = self.properties_end(node) == node.head_end
            && head_end > node.head_end
            && !head.is_empty();
        let words = anchor.into_iter().chain(Some(&*head).filter(|it| !it.is_empty()));
        let first = if is_bare {
            self.edit(node.value.start..head_end, &head)
        } else {
            self.edit(
                node.head_end..head_end,
                &words.flat_map(|word| [" ", word]).collect::<String>(),
            )
        };
        let rest = self.line_end(head_end)..self.line_end(node.value.end.max(head_end));
        Ok(vec![first, self.edit(rest, &tail)])
    }

    /// Writes an entry for a collection without brackets, with the comment after its first line.
    fn block_entry(
        &self,
        Entry { names, value, comments }: &Entry,
        indent: &str,
    ) -> Result<String, Refusal> {
        let (mut text, mut indent) = (String::new(), indent.to_owned());
        for name in &names[..names.len().saturating_sub(1)] {
            indent = self.deeper(&indent);
            text.extend([&key(name), ":\n", &indent]);
        }
        let sign = if names.is_empty() { "-" } else { ":" };
        let Written { head, tail } = self.written(value, false, &indent, sign)?;
        let (name, space) = (
            names.last().map(|it| key(it)).unwrap_or_default(),
            if head.is_empty() { "" } else { " " },
        );
        Ok(format!("{text}{name}{sign}{space}{head}{}{tail}", comments.after))
    }

    /// Writes a value for an entry that has this indentation and sign.
    fn written(
        &self,
        value: &NewValue,
        is_bracketed: bool,
        indent: &str,
        sign: &str,
    ) -> Result<Written, Refusal> {
        let new = Self::yaml_value(value)?;
        let (form, text) = (&new.nodes[0].form, new.text().trim_end());
        let is_block = matches!(form, Form::Map(false) | Form::List(false));
        let has_tail = is_block || new.text()[new.nodes[0].value.clone()].starts_with(['|', '>']);
        if is_bracketed && has_tail {
            return Err(Refusal::value("is inside brackets, so it needs brackets or quotes too"));
        }
        let indent = match sign {
            "-" if is_block => format!("{indent}  "),
            _ if is_block || !has_tail => self.deeper(indent),
            _ => indent.to_owned(),
        };
        let mut lines = text.lines();
        let head = if is_block && sign == ":" { "" } else { lines.next().unwrap_or_default() };
        let tail: String = lines
            .flat_map(|line| ["\n", if line.is_empty() { "" } else { &indent }, line])
            .collect();
        Ok(if has_tail {
            Written { head: head.to_owned(), tail }
        } else {
            Written { head: format!("{head}{tail}"), tail: String::new() }
        })
    }

    /// Reads a new value as a document of its own.
    pub(super) fn yaml_value(value: &NewValue) -> Result<Self, Refusal> {
        let text = match value.kind {
            Kind::Source => value.text.trim_start_matches(['\r', '\n']).to_owned(),
            Kind::String => key(&value.text),
            Kind::Block => {
                return Err(Refusal(
                    "edit-value",
                    "YAML has no blocks".into(),
                    "leave out `--block`",
                ));
            }
        };
        let file = SourceFile::new("value", format!("{}\n", text.trim_end()));
        let written = layout(file.text()).ok_or_else(|| Refusal::value("is not valid YAML"))?;
        let new = Self::of_layout(file, written);
        let root = &new.nodes[0];
        let is_cut = !text.trim_end().contains('\n') && root.value.end < text.trim_end().len();
        match root.form {
            _ if root.value.is_empty() || is_cut => {
                Err(Refusal::value("is empty, or has a comment"))
            }
            Form::Documents => Err(Refusal::value("has several documents")),
            _ => Ok(new),
        }
    }
}

/// Writes a string on one line, in a form that is also valid in brackets. It has quotes unless both
/// YAML 1.1 and 1.2 read it as this string without them.
fn key(text: &str) -> String {
    let is_safe = |c: char| c.is_alphanumeric() || " _-./:@+=".contains(c);
    let reads_back = |flavor| {
        let read = read(&SourceFile::new("string", text), flavor, &Limits::default());
        read.is_ok_and(|it| it.value.as_str() == Some(text))
    };
    if text.chars().all(is_safe) && [Flavor::Core, Flavor::Psych].into_iter().all(reads_back) {
        return text.to_owned();
    }
    double_quoted(text)
}

/// See YAML 1.2.2, "Escaped Characters".
fn double_quoted(text: &str) -> String {
    let escaped = text.chars().map(|c| match c {
        '"' | '\\' => format!("\\{c}"),
        '\n' => "\\n".to_owned(),
        '\t' => "\\t".to_owned(),
        '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}' => {
            format!("\\u{:04x}", u32::from(c))
        }
        _ if c.is_control() => format!("\\u{:04x}", u32::from(c)),
        _ => c.to_string(),
    });
    format!("\"{}\"", escaped.collect::<String>())
}
