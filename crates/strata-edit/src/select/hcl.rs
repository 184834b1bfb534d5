//! The edits for HCL.

use strata_syntax::ast::{Block, Expression};
use strata_syntax::{SyntaxKind, is_identifier, parse_body};

use super::apply::{Entry, Operation, Refusal};
use super::change::{Kind, NewValue};
use super::outline::{Form, Node, Outline};
use crate::convert::key;
use crate::edit::{TextEdit, ends_in_heredoc, expression_source, reindented};
use crate::format::columns;
use crate::quote::quote;

impl Outline {
    pub(super) fn hcl_edits(
        &self,
        id: usize,
        operation: &Operation,
    ) -> Result<Vec<TextEdit>, Refusal> {
        let node = &self.nodes[id];
        match operation {
            Operation::Replace(value) => {
                let is_block = node.form == Form::Body;
                if value.kind == Kind::Block && !is_block {
                    return Err(Refusal(
                        "edit-value",
                        "this is not a block".into(),
                        "leave out `--block`",
                    ));
                }
                let ends_line = self.text()[node.value.end..].starts_with(['\r', '\n']);
                let text = written(value, is_block, self.indentation(node.range.start), ends_line)?;
                Ok(vec![self.edit(node.value.clone(), &text)])
            }
            Operation::Add(entry) if node.form == Form::Body => self.addition_in_body(id, entry),
            Operation::Add(Entry { names, value, comments, .. }) => {
                written(value, false, "", false)?;
                let entry = |indent: &str| {
                    let value = written(value, false, indent, false).unwrap_or_default();
                    let Some((first, inner)) = names.split_first() else { return value };
                    let value = inner
                        .iter()
                        .rev()
                        .fold(value, |value, name| format!("{{ {} = {value} }}", key(name)));
                    self.assignment(node.children.last(), &key(first), &value)
                };
                self.addition_in_brackets(node, &entry, comments)
                    .ok_or_else(|| Refusal::layout("its comments need a line of their own there"))
            }
            Operation::Remove(takes_comments) => Ok(self.removal(id, *takes_comments)),
            Operation::Rename(names) if self.nodes[node.parent].form == Form::Body => {
                self.renaming(node, names)
            }
            Operation::Rename(names) => Ok(vec![self.edit(node.key.clone(), &key(&names[0]))]),
        }
    }

    /// Returns the expression of an attribute, a key or an element.
    pub(super) fn expression_at(&self, id: usize) -> Option<Expression<'_>> {
        self.tree.as_ref()?.node(self.nodes[id].syntax).and_then(Expression::cast)
    }

    /// Writes a string as a heredoc like that of a node. Returns `None` if the node has none, or it cannot hold the text.
    pub(super) fn heredoc_like(&self, id: usize, text: &str) -> Option<NewValue> {
        let Expression::Template(old) = self.expression_at(id)? else { return None };
        let marker = old.marker()?;
        let is_unfit = |line: &str| {
            line.trim() == marker || line.contains(|c: char| c.is_control() && c != '\t')
        };
        // `<<-` would remove the indentation that all lines share.
        let has_flush_line =
            text.lines().any(|line| line.starts_with(|c: char| !c.is_whitespace()));
        if !has_flush_line || text.split('\n').any(is_unfit) {
            return None;
        }
        let mut source = format!("<<{}{marker}\n", if old.is_flush() { "-" } else { "" });
        let node = &self.nodes[id];
        let inner = self.deeper(self.indentation(node.range.start));
        let indent = if old.is_flush() { inner.as_str() } else { "" };
        for line in text.replace("${", "$${").replace("%{", "%%{").lines() {
            // `<<-` leaves blank lines as they are.
            source.extend([if line.trim().is_empty() { "" } else { indent }, line, "\n"]);
        }
        source.extend([self.indentation(node.value.end), marker]);
        Some(NewValue::source(source))
    }

    /// Replaces only the names that change, so that the others keep their form.
    fn renaming(&self, node: &Node, names: &[String]) -> Result<Vec<TextEdit>, Refusal> {
        let header = header(names)?;
        let block =
            self.tree.as_ref().and_then(|tree| tree.node(node.syntax)).and_then(Block::cast);
        let Some(block) = block.filter(|_| names.len() == node.names.len()) else {
            return Ok(vec![self.edit(node.key.clone(), &header)]);
        };
        let labels = block.labels().zip(&names[1..]).filter(|(old, new)| old.value() != **new);
        let labels = labels.map(|(old, new)| self.edit(old.range(), &quote(new)));
        Ok(std::iter::once(self.edit(block.type_range(), &names[0])).chain(labels).collect())
    }

    /// An attribute goes after the last attribute, and a block at the end.
    fn addition_in_body(
        &self,
        id: usize,
        Entry { names, value, comments, .. }: &Entry,
    ) -> Result<Vec<TextEdit>, Refusal> {
        let (body, is_block, header) = (&self.nodes[id], value.kind == Kind::Block, header(names)?);
        let previous =
            body.children.iter().rfind(|it| is_block || self.nodes[**it].form != Form::Body);
        let entry = |indent: &str| {
            let text = written(value, is_block, indent, comments.after.is_empty())?;
            Ok(if is_block {
                format!("{header} {text}")
            } else {
                self.assignment(previous, &header, &text)
            })
        };
        let blank = if is_block { "\n" } else { "" };
        if let Some(previous) = previous.map(|it| &self.nodes[*it]).filter(|it| self.owns_lines(it))
        {
            let (indent, at) =
                (self.indentation(previous.range.start), self.line_end(previous.range.end));
            return Ok(vec![
                self.edit(
                    at..at,
                    &format!("\n{blank}{}", comments.around(indent, &entry(indent)?)),
                ),
            ]);
        }
        let text = self.text();
        if id == 0 {
            let before = if self.line_start(text.len()) == text.len() { "" } else { "\n" };
            let blank = if body.children.is_empty() { "" } else { "\n" };
            let lines = comments.around("", &entry("")?);
            return Ok(vec![
                self.edit(text.len()..text.len(), &format!("{before}{blank}{lines}\n")),
            ]);
        }
        let (outer, inside) =
            (self.indentation(body.range.start), body.value.start + 1..body.value.end - 1);
        let first = body
            .children
            .first()
            .map(|it| self.nodes[*it].range.start)
            .filter(|it| self.starts_line(*it));
        let indent = first.map_or_else(|| self.deeper(outer), |it| self.indentation(it).to_owned());
        let lines = comments.around(&indent, &entry(&indent)?);
        let at = self.line_end(inside.start);
        if at < inside.end && self.ends_line(inside.start) {
            let blank = if first.is_some()
                && !self.text()[at..].trim_start_matches('\r')[1..].starts_with(['\r', '\n'])
            {
                "\n"
            } else {
                ""
            };
            return Ok(vec![self.edit(at..at, &format!("\n{lines}{blank}"))]);
        }
        // A block on one line can hold only one attribute.
        let old = Some(text[inside.clone()].trim()).filter(|it| !it.is_empty());
        let old = old.map_or_default(|old| format!("{indent}{old}\n{blank}"));
        Ok(vec![self.edit(inside, &format!("\n{old}{lines}\n{outer}"))])
    }

    /// Writes `name = value`, with the `=` under that of the previous line if it fits.
    fn assignment(&self, previous: Option<&usize>, name: &str, value: &str) -> String {
        let previous = previous
            .map(|it| &self.nodes[*it])
            .filter(|it| self.owns_lines(it) && !value.contains('\n'));
        let previous = previous.filter(|it| !self.text()[it.range.clone()].contains('\n'));
        let width = previous.map_or(0, |it| columns(&self.text()[it.range.start..it.head_end]) - 1);
        format!("{name}{}= {value}", " ".repeat(width.saturating_sub(columns(name)).max(1)))
    }
}

/// Writes an attribute's name, or a block's type and labels.
fn header(names: &[String]) -> Result<String, Refusal> {
    match names.split_first() {
        Some((name, labels)) if is_identifier(name) => Ok(labels
            .iter()
            .fold(name.clone(), |header, label| format!("{header} {}", quote(label)))),
        _ => Err(Refusal(
            "edit-refused",
            "that is not a valid name in a block".into(),
            "use letters, digits, `_` and `-`",
        )),
    }
}

pub(super) fn list_of(value: &NewValue) -> Result<String, Refusal> {
    Ok(format!("[{}]", written(value, false, "", false)?))
}

/// Checks a value and indents its later lines. A heredoc gets parentheses unless it ends its line.
fn written(
    value: &NewValue,
    is_block: bool,
    indent: &str,
    ends_line: bool,
) -> Result<String, Refusal> {
    let source = match value.kind {
        Kind::String if !is_block => return Ok(quote(&value.text)),
        _ if is_block => format!("a {}\n", value.text.trim()),
        // The reason could quote the value, which may be a secret.
        _ => format!(
            "a = {}\n",
            expression_source(&value.text).map_err(|_| Refusal::expression(&value.text))?
        ),
    };
    let tree = parse_body(source);
    let item = tree
        .root()
        .significant()
        .next()
        .filter(|it| tree.errors().is_empty() && it.range().end + 1 == tree.text().len());
    let not_body = || {
        Refusal(
            "edit-value",
            "the new value is not the body of a block".into(),
            "write it in braces, for example `{ port = 80 }`",
        )
    };
    let range = match item {
        Some(item)
            if is_block
                && item.significant().nth(1).map(strata_syntax::NodeRef::kind)
                    == Some(SyntaxKind::LBrace) =>
        {
            2..item.range().end
        }
        Some(item) if !is_block => 4..item.range().end,
        _ => return Err(not_body()),
    };
    let text = reindented(&tree, range, "", indent);
    let expression = item.and_then(|item| item.children().find_map(Expression::cast));
    Ok(if !ends_line && expression.is_some_and(|it| ends_in_heredoc(it.node())) {
        format!("({text}\n{indent})")
    } else {
        text
    })
}
