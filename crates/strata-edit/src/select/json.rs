//! The outline and the edits for JSON.
//!
//! A new entry copies the spacing of its siblings, so a file on one line stays on one line, and an
//! indented file keeps its indentation.

use std::sync::Arc;

use strata_codec::json::Mode;
use strata_diagnostics::{Diagnostics, SourceFile};
use strata_syntax::json::{self, Property, ValueKind};
use strata_value::Value;

use super::apply::{Entry, Operation, Refusal};
use super::change::{Kind, NewValue};
use super::json_comments::without_extras;
use super::outline::{Form, Language, Node, Outline};
use crate::edit::TextEdit;

impl Outline {
    /// Reads a JSON file.
    pub fn json(file: Arc<SourceFile>) -> Result<Self, Diagnostics> {
        let document = match Mode::for_name(file.name()) {
            Mode::Lenient => json::parse(without_extras(file.text())),
            _ => json::parse(Arc::clone(file.text())),
        };
        if !document.errors().is_empty() {
            return Err(document.diagnostics(&file));
        }
        let mut outline = Self::empty(file, Language::Json);
        outline.add_json(0, None, document.root());
        outline.check_line_endings()?;
        Ok(outline.counted())
    }

    /// The parser's limit on nesting bounds the recursion.
    fn add_json(&mut self, parent: usize, property: Option<Property<'_>>, value: json::Value<'_>) {
        let form = match value.kind() {
            ValueKind::Object => Form::Map(true),
            ValueKind::Array => Form::List(true),
            ValueKind::String => Form::Scalar(Value::string(&*value.as_str().unwrap_or_default())),
            _ => strata_value::json::parse(&self.text()[value.range()])
                .map_or(Form::Opaque, Form::Scalar),
        };
        let mut node = Node::new(parent, Vec::new(), value.range(), value.range(), form);
        if let Some(property) = property {
            node.names = vec![property.name().into_owned()];
            node.range = property.range();
            node.key = property.name_range();
        }
        let id = self.add(node);
        for element in value.elements() {
            self.add_json(id, None, element);
        }
        for property in value.properties() {
            self.add_json(id, Some(property), property.value());
        }
    }

    /// Reads a new value as a document of its own.
    pub(super) fn json_value(value: &NewValue) -> Result<Self, Refusal> {
        let text = match value.kind {
            Kind::Source | Kind::Typed => value.text.trim().to_owned(),
            Kind::String => quoted(&value.text),
            Kind::Block => {
                let message = "JSON has no blocks".into();
                return Err(Refusal("edit-value", message, "leave out `--block`"));
            }
        };
        // The root of a file must be an object or an array.
        let file = SourceFile::new("value", format!("[{text}]"));
        let document = json::parse(Arc::clone(file.text()));
        let mut elements = document.root().elements();
        let (Some(value), None, []) = (elements.next(), elements.next(), document.errors()) else {
            return Err(Refusal::value("is not valid JSON"));
        };
        let mut outline = Self::empty(file, Language::Json);
        outline.add_json(0, None, value);
        Ok(outline.counted())
    }

    pub(super) fn json_edits(
        &self,
        id: usize,
        operation: &Operation,
    ) -> Result<Vec<TextEdit>, Refusal> {
        let node = &self.nodes[id];
        if let Some(edits) = self.edits_among_comments(id, operation)? {
            return Ok(edits);
        }
        let edit = match operation {
            Operation::Replace(value) => {
                let text = indented(&written(value)?, self.indentation(node.range.start));
                self.edit(node.value.clone(), &text)
            }
            Operation::Add(entry) => self.json_addition(node, entry)?,
            Operation::Remove(_) => self.json_removal(id)?,
            Operation::Rename(names) => self.edit(node.key.clone(), &quoted(&names[0])),
        };
        Ok(vec![edit])
    }

    fn json_addition(&self, node: &Node, entry: &Entry) -> Result<TextEdit, Refusal> {
        let Some(last) = node.children.last().map(|id| &self.nodes[*id]) else {
            // `[]`, `{}` or null. It gets lines if the file has some.
            let has_lines = self.text().trim().contains('\n');
            let text = self.json_entry(entry, has_lines)?;
            let text = self.in_brackets(&text, !entry.names.is_empty(), has_lines);
            return Ok(
                self.edit(node.value.clone(), &indented(&text, self.indentation(node.range.start)))
            );
        };
        let has_lines = self.starts_line(last.range.start);
        let text = self.json_entry(entry, has_lines)?;
        let text = if has_lines {
            indented(&format!(",\n{text}"), self.indentation(last.range.start))
        } else {
            format!(",{}{text}", self.space())
        };
        Ok(self.edit(last.range.end..last.range.end, &text))
    }

    /// Writes an entry as if it were not indented. The path `a.b` and the value `1` give `"a": {"b": 1}`.
    pub(super) fn json_entry(&self, entry: &Entry, has_lines: bool) -> Result<String, Refusal> {
        let mut text = written(&entry.value)?;
        for (depth, name) in entry.names.iter().enumerate().rev() {
            text = format!("{}:{}{text}", quoted(name), self.space());
            // The outermost name goes into the object that is there already.
            if depth > 0 {
                text = self.in_brackets(&text, true, has_lines);
            }
        }
        Ok(text)
    }

    fn in_brackets(&self, entry: &str, is_object: bool, has_lines: bool) -> String {
        let (open, close) = if is_object { ('{', '}') } else { ('[', ']') };
        if has_lines {
            return indented(&format!("{open}\n{entry}"), &self.deeper("")) + &format!("\n{close}");
        }
        format!("{open}{entry}{close}")
    }

    /// Returns the space after a colon or a comma. A compact file has none after its first colon.
    fn space(&self) -> &'static str {
        let first = self.nodes.iter().find(|node| !node.names.is_empty());
        if first.is_some_and(|it| it.key.end + 1 == it.value.start) { "" } else { " " }
    }

    /// An entry goes with the comma before it, and the first one with the comma after it.
    fn json_removal(&self, id: usize) -> Result<TextEdit, Refusal> {
        if id == 0 {
            return Err(Refusal::layout("a document cannot be removed"));
        }
        let node = &self.nodes[id];
        let parent = &self.nodes[node.parent];
        let at = parent.children.partition_point(|sibling| *sibling < id);
        let range = match (parent.children[..at].last(), parent.children.get(at + 1)) {
            (Some(previous), _) => self.nodes[*previous].range.end..node.range.end,
            (None, Some(next)) => node.range.start..self.nodes[*next].range.start,
            (None, None) => parent.value.start + 1..parent.value.end - 1,
        };
        Ok(self.edit(range, ""))
    }
}

/// Checks a new value, and returns its text.
pub(super) fn written(value: &NewValue) -> Result<String, Refusal> {
    let outline = Outline::json_value(value)?;
    Ok(outline.text()[outline.nodes[0].value.clone()].to_owned())
}

/// Indents each line but the first. A string in JSON has no line break.
pub(super) fn indented(text: &str, indent: &str) -> String {
    text.replace('\n', &format!("\n{indent}"))
}

fn quoted(text: &str) -> String {
    let mut quoted = String::new();
    // Writing to a string cannot fail.
    let _ = strata_value::json::write_string(text, &mut quoted);
    quoted
}
