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
                    .around("", &self.block_entry(node, entry, "")?);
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
            Operation::Add(entry @ Entry { value, comments, .. }) if node.is_bracketed() => {
                let inline = self.written(value, true, "", "")?.head;
                let keys = self.keys(node, entry);
                let nested =
                    keys.iter().rev().fold(inline, |value, key| format!("{{{key}: {value}}}"));
                let entry =
                    if entry.names.is_empty() { &nested } else { &nested[1..nested.len() - 1] };
                let edits = self.addition_in_brackets(node, &|_| entry.to_owned(), comments);
                edits.ok_or_else(|| Refusal::layout("its comments need a line of their own there"))
            }
            Operation::Add(entry) => {
                let indent = " ".repeat(self.column(node.value.start));
                let comments = Comments { after: String::new(), ..entry.comments.clone() };
                let lines = self.lines_after(
                    node,
                    &indent,
                    &self.block_entry(node, entry, &indent)?,
                    &comments,
                );
                Ok(self.final_chomp(node).into_iter().chain([lines]).collect())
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
            Operation::Rename(names) => {
                Ok(vec![self.edit(node.key.clone(), &self.key_in(parent, &names[0]))])
            }
        }
    }

    /// A block scalar at the very end of a file has no final line break. It must not get one when lines
    /// are added after `node`, so its header gets the indicator `-`.
    fn final_chomp(&self, node: &Node) -> Option<TextEdit> {
        let last =
            self.nodes.last().filter(|_| self.line_end(node.range.end) == self.text().len())?;
        let header = self.text()[last.value.clone()].split_whitespace().next()?;
        let is_block_scalar =
            header.starts_with(['|', '>']) && matches!(last.form, Form::Scalar(_));
        let range = last.value.start..last.value.start + header.len();
        is_block_scalar.then(|| self.edit(range, &(header.replace(['+', '-'], "") + "-")))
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
    pub(super) fn properties(&self, node: &Node) -> impl Iterator<Item = (usize, &str)> {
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
        // Only a quote or a bracket may touch a comment.
        let head = if self.text()[head_end..].starts_with('#') { head + " " } else { head };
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

    /// Writes the keys that lead from a map to a new entry. One that moves keeps its form, and so its type.
    fn keys(&self, map: &Node, entry: &Entry) -> Vec<String> {
        let mut keys: Vec<String> = entry.names.iter().map(|name| key(name)).collect();
        if let Some(first) = keys.first_mut() {
            *first = self.key_in(map, &entry.names[0]);
        }
        if let Some((last, moved)) =
            keys.last_mut().zip(entry.origin.as_ref().and_then(|it| it.key.as_ref()))
        {
            last.clone_from(moved);
        }
        keys
    }

    /// A path cannot tell `80` from `"80"`, so a new key is a number if the map has such keys.
    fn key_in(&self, map: &Node, name: &str) -> String {
        let is_number = |text: &str| text.parse::<i64>().is_ok_and(|it| it.to_string() == text);
        let mut keys = map.children.iter().map(|id| &self.text()[self.nodes[*id].key.clone()]);
        if is_number(name) && keys.any(is_number) { name.to_owned() } else { key(name) }
    }

    /// Writes an entry for a collection without brackets, with the comment after its first line.
    fn block_entry(
        &self,
        parent: &Node,
        entry @ Entry { names, value, comments, origin }: &Entry,
        indent: &str,
    ) -> Result<String, Refusal> {
        let (mut text, mut indent) = (String::new(), indent.to_owned());
        let mut keys = self.keys(parent, entry);
        let name = keys.pop().unwrap_or_default();
        for key in &keys {
            indent = self.deeper(&indent);
            text.extend([key, ":\n", &indent]);
        }
        let sign = if names.is_empty() { "-" } else { ":" };
        if let Some(moved) = origin.as_ref().and_then(|origin| origin.text.as_ref()) {
            let mut lines = moved.lines();
            text.extend([&name, sign, lines.next().unwrap_or_default()]);
            text.extend(
                lines.flat_map(|line| ["\n", if line.is_empty() { "" } else { &indent }, line]),
            );
            return Ok(text);
        }
        let Written { head, tail } = self.written(value, false, &indent, sign)?;
        let space = if head.is_empty() { "" } else { " " };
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
        let is_template =
            new.nodes.iter().any(|node| new.text()[node.key.clone()].starts_with('{'));
        match root.form {
            _ if root.value.is_empty() || is_cut => {
                Err(Refusal::value("is empty, or has a comment"))
            }
            _ if is_template => {
                Err(Refusal::value("has `{{`, which YAML reads as a map whose key is a map"))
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
    // Other readers of YAML 1.1, such as PyYAML and go-yaml, know more types than Psych.
    let is_number =
        text.contains('_') && text.chars().all(|c| c.is_ascii_digit() || "_+-.:".contains(c));
    let is_special = is_number || matches!(text, "=" | "y" | "Y" | "n" | "N");
    if !is_special
        && text.chars().all(is_safe)
        && [Flavor::Core, Flavor::Psych].into_iter().all(reads_back)
    {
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
