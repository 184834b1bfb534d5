//! Converts HCL JSON or plain data to native syntax.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_syntax::ast::Template;
use strata_syntax::{MAX_DEPTH, is_identifier, lex, parse_template, parse_traversal_abs};
use strata_value::{Entry, Key, Kind, Map, Value, json};

use super::Texts;
use super::hints::Hints;
use super::schema::{ALIASES, Conversion, Converted, Place, Role, Shape};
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
/// With [`Texts::Templates`], an array of such objects is a body too, `//` properties of a body become comments, and every string must be a
/// valid template. Errors use the `convert-…` codes and point at the value's origin, if it has one.
pub fn data_to_hcl(value: &Value, options: &Options) -> Result<String, Diagnostics> {
    Ok(Conversion::from(options).write_hcl(value)?.value)
}

impl Conversion {
    /// Writes a value as a formatted HCL file, as [`data_to_hcl`] does.
    pub fn write_hcl(&self, value: &Value) -> Result<Converted<String>, Diagnostics> {
        if value.depth() >= MAX_DEPTH {
            let error = Diagnostic::error("limit-depth", "the data is nested too deeply for HCL");
            return Err(error.hint("reduce the nesting").into());
        }
        let (errors, guessed, out) = Default::default();
        let mut writer = Writer { conversion: self, role: Role::Value, errors, guessed, out };
        let is_name = |name: &str| is_identifier(name) || self.is_comment(name);
        let has_names = |map: &&Map| map.iter().all(|entry| is_name(&entry.key.to_string()));
        let may_be_body = self.texts == Texts::Templates || value.as_map().is_some();
        if let Some(objects) =
            objects(value).filter(|it| may_be_body && !it.is_empty() && it.iter().all(has_names))
        {
            writer.body(&objects, self.file());
        } else {
            writer.expression(value);
            writer.out.push('\n');
        }
        let Writer { errors, guessed, out, .. } = writer;
        let converted = || Converted { value: format(&out).into_owned(), notes: guesses(&guessed) };
        if errors.is_empty() { Ok(converted()) } else { Err(errors) }
    }
}

/// Returns the objects of a body, which is an object or an array of objects.
fn objects(value: &Value) -> Option<Vec<&Map>> {
    value
        .as_seq()
        .map_or(std::slice::from_ref(value), |all| all)
        .iter()
        .map(Value::as_map)
        .collect()
}

/// Removes the arguments that only JSON needs.
fn without_nulls(bodies: &[Value]) -> Value {
    let set = |body: &Value| match body.as_map() {
        Some(map) => {
            Value::object(map.iter().filter(|it| !it.value.is_null()).cloned().collect::<Vec<_>>())
        }
        None => body.clone(),
    };
    Value::tuple(bodies.iter().map(set).collect::<Vec<_>>())
}

fn guesses(names: &BTreeSet<String>) -> Diagnostics {
    if names.is_empty() {
        return Diagnostics::new();
    }
    let listed: Vec<String> = names.iter().take(8).map(|name| format!("`{name}`")).collect();
    let more = if names.len() > listed.len() { " and others" } else { "" };
    let message = format!("these objects become attributes: {}{more}", listed.join(", "));
    Diagnostic::info("convert-guess", message)
        .note("JSON does not show whether a provider or plugin expects a block instead")
        .hint("if it does, add `--blocks NAME`, or `--schema FILE` for Terraform's providers")
        .into()
}

struct Writer<'c> {
    conversion: &'c Conversion,
    /// The role of the attribute being written.
    role: Role,
    errors: Diagnostics,
    /// The attributes that might be blocks.
    guessed: BTreeSet<String>,
    out: String,
}

impl Writer<'_> {
    fn body(&mut self, objects: &[&Map], place: Place<'_>) {
        let start = self.out.len();
        let mut after_block = false;
        for object in objects {
            let comment = object.get(Key::new("//")).filter(|_| self.conversion.has_dialect());
            let hints = comment.and_then(Hints::read);
            let entries =
                object.iter().filter(|it| hints.is_none() || it.key.as_str() != Some("//"));
            for Entry { key, value, .. } in entries {
                let (name, shape) = (key.to_string(), Shape::of(value));
                let labels =
                    hints.as_ref().unwrap_or(&Hints::default()).labels(place, &name, shape);
                let separated = self.out.len() > start && (after_block || labels.is_some());
                if self.separated(separated, |writer| writer.item(&name, labels, value, place)) {
                    after_block = labels.is_some();
                }
                if labels.is_none() && shape == Shape::Object(true) && place.is_guessed(&name) {
                    self.guessed.insert(name);
                }
            }
        }
    }

    fn item(&mut self, name: &str, labels: Option<usize>, value: &Value, place: Place<'_>) {
        if self.conversion.is_comment(name) {
            self.comment(value);
        } else if !is_identifier(name) {
            let message = format!("`{name}` is not a valid attribute or block name");
            self.reject(value, "convert-name", message);
        } else if let Some(labels) = labels {
            let set =
                place.required_in_json(name).and(value.as_seq()).map(|all| without_nulls(all));
            self.blocks(name, labels, "", set.as_ref().unwrap_or(value), place.block(name));
        } else {
            self.out.extend([name, " = "]);
            self.role = place.role(name);
            self.expression(value);
            self.out.push('\n');
        }
    }

    fn has_templates(&self) -> bool {
        self.conversion.texts == Texts::Templates && matches!(self.role, Role::Value | Role::Bare)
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
    fn blocks(
        &mut self,
        block_type: &str,
        labels: usize,
        header: &str,
        value: &Value,
        place: Place<'_>,
    ) {
        let block = |writer: &mut Self, objects: &[&Map]| {
            writer.out.extend([block_type, header, " {\n"]);
            writer.body(objects, place);
            writer.out.push_str("}\n");
        };
        match value.kind() {
            Kind::List(list) | Kind::Tuple(list) => {
                let mut written = false;
                for element in list {
                    written |= self.separated(written, |writer| match objects(element) {
                        Some(objects) if labels == 0 => block(writer, &objects),
                        _ => writer.blocks(block_type, labels, header, element, place),
                    });
                }
            }
            Kind::Map(map) | Kind::Object(map) if labels > 0 => {
                let mut written = false;
                for entry in map {
                    let label = entry.key.to_string();
                    let header = format!("{header} {}", super::quote(&label));
                    written |= self.separated(written, |writer| {
                        writer.blocks(
                            block_type,
                            labels - 1,
                            &header,
                            &entry.value,
                            place.labeled(&label),
                        );
                    });
                }
            }
            Kind::Map(map) | Kind::Object(map) => block(self, &[map]),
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
            Kind::String(text) if self.role == Role::Bare && bare(text).is_some() => {
                self.out.extend(bare(text));
            }
            Kind::String(text) if self.has_templates() => {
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
                    let role = self.role;
                    if role == Role::Requirement && name == ALIASES {
                        self.role = Role::Bare;
                    }
                    self.expression(&entry.value);
                    self.role = role;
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
        if self.role == Role::Bare && parse_traversal_abs(name).errors().is_empty() && name != "for"
        {
            return name.to_owned();
        }
        if !self.has_templates() || !name.contains("${") && !name.contains("%{") {
            return key(name);
        }
        let tree = parse_template(name);
        let pieces = Template::cast(tree.root()).map_or_default(pieces);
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
        let pieces = Template::cast(tree.root()).map_or_default(pieces);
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

/// Returns the source of a reference, keyword or type, or `None` if the string is something else.
fn bare(text: &str) -> Option<String> {
    embeddable(text)
        .filter(|source| source.starts_with(|first: char| first.is_alphabetic() || first == '_'))
}

/// Detects a leading variable named `for`, which after `[` would start a `for` expression
/// (specification, "Collection Values").
fn begins_with_for(source: &str) -> bool {
    source.starts_with("for") && lex(source).first().is_some_and(|token| token.end == 3)
}

fn span_of(value: &Value) -> Span {
    value.origin().address().map_or(Span::NONE, Span::at)
}
