//! Converts HCL JSON or plain data to native syntax.

use std::collections::BTreeMap;

use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_syntax::ast::Template;
use strata_syntax::{MAX_DEPTH, is_identifier, lex, parse_template};
use strata_value::{Kind, Map, Value, json};

use super::Texts;
use super::template::{Piece, literal, pieces, quoted_source};
use super::value::{key, write_source};
use crate::edit::embeddable;
use crate::format::format;

/// Options for converting data to HCL.
#[derive(Clone, Debug)]
pub struct Options {
    /// Whether strings are templates or literals.
    pub texts: Texts,
    /// The property names to treat as blocks, at any depth, with their label counts. All others
    /// become attributes, since data alone cannot distinguish the two.
    pub blocks: BTreeMap<String, usize>,
}

/// Writes a value as a formatted HCL file.
///
/// An object whose keys are all identifiers becomes a body. Any other value becomes an expression.
/// With [`Texts::Templates`], `//` properties of a body become comments, and every string must be a
/// valid template. Errors use the `convert-…` codes and point at the value's origin, if it has one.
pub fn data_to_hcl(value: &Value, options: &Options) -> Result<String, Diagnostics> {
    let mut writer = Writer { options, errors: Diagnostics::new(), out: String::new() };
    let is_name = |name: &str| is_identifier(name) || writer.options.is_comment(name);
    let body = value.as_map().filter(|map| map.iter().all(|e| is_name(&e.key.to_string())));
    if value.depth() >= MAX_DEPTH {
        let error = Diagnostic::error("limit-depth", "the data is nested too deeply for HCL");
        return Err(error.hint("reduce the nesting").into());
    }
    if let Some(map) = body {
        writer.body(map);
    } else {
        writer.expression(value);
        writer.out.push('\n');
    }
    if writer.errors.is_empty() { Ok(format(&writer.out).into_owned()) } else { Err(writer.errors) }
}

impl Options {
    /// See the HCL JSON specification, "Structural Elements".
    pub(super) fn is_comment(&self, name: &str) -> bool {
        self.texts == Texts::Templates && name == "//"
    }
}

struct Writer<'o> {
    options: &'o Options,
    errors: Diagnostics,
    out: String,
}

impl Writer<'_> {
    fn body(&mut self, map: &Map) {
        let start = self.out.len();
        let mut after_block = false;
        for entry in map {
            let name = entry.key.to_string();
            let labels = self.options.blocks.get(&name);
            let separated = self.out.len() > start && (after_block || labels.is_some());
            let written = self.separated(separated, |writer| {
                if writer.options.is_comment(&name) {
                    writer.comment(&entry.value);
                } else if !is_identifier(&name) {
                    let message = format!("`{name}` is not a valid attribute or block name");
                    writer.reject(&entry.value, "convert-name", message);
                } else if let Some(labels) = labels {
                    writer.blocks(&name, *labels, "", &entry.value);
                } else {
                    writer.out.extend([&name, " = "]);
                    writer.expression(&entry.value);
                    writer.out.push('\n');
                }
            });
            if written {
                after_block = labels.is_some();
            }
        }
    }

    /// Runs `write`, optionally after a blank line, and returns whether it wrote anything.
    fn separated(&mut self, separated: bool, write: impl FnOnce(&mut Self)) -> bool {
        let before = self.out.len();
        if separated {
            self.out.push('\n');
        }
        let start = self.out.len();
        write(self);
        let written = self.out.len() > start;
        if !written {
            self.out.truncate(before);
        }
        written
    }

    /// A comment may be any value (HCL JSON specification, "Structural Elements"). Strings are
    /// written line by line, lists element by element, and other values as JSON.
    fn comment(&mut self, value: &Value) {
        if let Some(list) = value.as_seq() {
            return list.iter().for_each(|element| self.comment(element));
        }
        let json = || json::write(value, &json::Options::default()).unwrap_or_default();
        for line in value.as_str().map_or_else(json, str::to_owned).lines() {
            let line: String = line.chars().filter(|c| !c.is_control()).collect();
            self.out.extend(["# ", &line, "\n"]);
        }
    }

    /// Writes the blocks of one type. `labels` counts the remaining labels, and `header` holds the
    /// earlier ones.
    fn blocks(&mut self, block_type: &str, labels: usize, header: &str, value: &Value) {
        match value.kind() {
            Kind::List(list) | Kind::Tuple(list) => {
                let mut written = false;
                for element in list {
                    written |= self.separated(written, |writer| {
                        writer.blocks(block_type, labels, header, element);
                    });
                }
            }
            Kind::Map(map) | Kind::Object(map) if labels > 0 => {
                let mut written = false;
                for entry in map {
                    let label = super::quote(&entry.key.to_string());
                    let header = format!("{header} {label}");
                    written |= self.separated(written, |writer| {
                        writer.blocks(block_type, labels - 1, &header, &entry.value);
                    });
                }
            }
            Kind::Map(map) | Kind::Object(map) => {
                self.out.extend([block_type, header, " {\n"]);
                self.body(map);
                self.out.push_str("}\n");
            }
            Kind::Null => {}
            _ => {
                let what = value.kind_phrase();
                let message = format!("a `{block_type}` block must be an object, not {what}");
                self.reject(value, "convert-block", message);
            }
        }
    }

    fn expression(&mut self, value: &Value) {
        match value.kind() {
            Kind::String(text) if self.options.texts == Texts::Templates => {
                let source = self.template(text, value);
                self.out.push_str(&source);
            }
            Kind::List(list) | Kind::Tuple(list) | Kind::Set(list) => {
                self.out.push('[');
                for (at, element) in list.iter().enumerate() {
                    self.out.push_str(if at > 0 { ", " } else { "" });
                    let start = self.out.len();
                    self.expression(element);
                    if at == 0 && begins_with_for(&self.out[start..]) {
                        self.out.insert(start, '(');
                        self.out.push(')');
                    }
                }
                self.out.push(']');
            }
            Kind::Map(map) | Kind::Object(map) if !map.is_empty() => {
                self.out.push_str("{\n");
                for entry in map {
                    let name = self.key(&entry.key.to_string(), &entry.value);
                    self.out.extend([&name, " = "]);
                    self.expression(&entry.value);
                    self.out.push('\n');
                }
                self.out.push('}');
            }
            _ => {
                if let Err(reason) = write_source(value, &mut self.out) {
                    self.reject(
                        value,
                        "convert-value",
                        format!("cannot write the value as HCL: {reason}"),
                    );
                }
            }
        }
    }

    /// In HCL JSON, object keys are templates too.
    fn key(&mut self, name: &str, value: &Value) -> String {
        if self.options.texts == Texts::Plain || !name.contains("${") && !name.contains("%{") {
            return key(name);
        }
        let tree = parse_template(name);
        let pieces = Template::cast(tree.root()).map(pieces).unwrap_or_default();
        match literal(&pieces) {
            Some(text) if tree.errors().is_empty() => key(&text),
            _ => match self.template(name, value) {
                quoted if quoted.starts_with('"') => quoted,
                expression => format!("({expression})"),
            },
        }
    }

    /// Converts a template string to a native expression.
    fn template(&mut self, text: &str, value: &Value) -> String {
        let tree = parse_template(text);
        if let Some(error) = tree.errors().first() {
            let reason = error.diagnostic(text, &|_, _| Span::NONE);
            self.errors.push(
                Diagnostic::error(
                    "convert-template",
                    format!("the string is not a valid template: {}", reason.message),
                )
                .at(span_of(value), "")
                .hint("escape `${` as `$${` and `%{` as `%%{`, or convert the file as plain data"),
            );
            return String::new();
        }
        let pieces = Template::cast(tree.root()).map(pieces).unwrap_or_default();
        if let [Piece::Sequence(node)] = pieces.as_slice()
            && let Some(expression) = node.expressions().next()
            && let Some(source) = embeddable(expression.text())
        {
            return source;
        }
        quoted_source(&pieces)
    }

    fn reject(&mut self, value: &Value, code: &'static str, message: String) {
        self.errors.push(Diagnostic::error(code, message).at(span_of(value), ""));
    }
}

/// Detects a leading variable named `for`, which after `[` would start a `for` expression
/// (specification, "Collection Values").
fn begins_with_for(source: &str) -> bool {
    source.starts_with("for") && lex(source).first().is_some_and(|token| token.end == 3)
}

fn span_of(value: &Value) -> Span {
    value.origin().address().map_or(Span::NONE, Span::at)
}
