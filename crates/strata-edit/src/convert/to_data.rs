//! Converts native syntax to HCL JSON or plain data.

use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceFile};
use strata_syntax::SyntaxKind::{self, False, Null, Number, True};
use strata_syntax::ast::{self, Body, Expression, UnaryOperator};
use strata_syntax::{NodeRef, Parsed, Tree, parse_expression};
use strata_value::{BigNumber, Key, Map, Value};

use super::schema::{ALIASES, Conversion, Converted, Role};
use super::structure::{duplicate_name, too_deep};
use super::template::{bare_source, literal, pieces};
use super::{Dialect, nomad};

/// How to interpret strings in data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Texts {
    /// Strings are templates, as in HCL JSON: `"${a}"` is the expression `a`.
    Templates,
    /// Strings are literal, as in ordinary JSON or YAML.
    Plain,
}

/// Converts an HCL file to a value, structured as [`body_to_data`](super::body_to_data) describes.
///
/// Comments are dropped. A non-literal expression becomes the string `${…}` with
/// [`Texts::Templates`], or a `convert-…` error with [`Texts::Plain`]. A file that holds a single
/// expression instead of a body converts to that expression's value.
pub fn from_hcl(parsed: &Parsed, texts: Texts) -> Result<Value, Report> {
    hcl_to_data(parsed, parsed.file(), texts).map_err(|errors| parsed.report(errors))
}

/// Like [`from_hcl`], for callers that keep the tree and its file apart.
pub fn hcl_to_data(tree: &Tree, file: &SourceFile, texts: Texts) -> Result<Value, Diagnostics> {
    Ok(Conversion::new(texts).read_tree(tree, file, &|_| None)?.value)
}

/// Evaluates an expression that uses no variable or function, or returns `None`.
pub type Constant<'f> = dyn Fn(Expression<'_>) -> Option<Value> + 'f;

impl Conversion {
    /// Converts an HCL file to a value, as [`from_hcl`] does.
    ///
    /// JSON cannot hold an expression where the dialect takes strings literally, as in the default
    /// of a variable. `constant` gives the value of one such as `60 * 60`.
    pub fn read_hcl(
        &self,
        parsed: &Parsed,
        constant: &Constant<'_>,
    ) -> Result<Converted<Value>, Diagnostics> {
        self.read_tree(parsed, parsed.file(), constant)
    }

    fn read_tree(
        &self,
        tree: &Tree,
        file: &SourceFile,
        constant: &Constant<'_>,
    ) -> Result<Converted<Value>, Diagnostics> {
        let convert = &mut |it: Expression<'_>, role| self.attribute(it, role, file, constant);
        if let Some(body) = Body::cast(tree.root()).filter(|_| tree.errors().is_empty()) {
            return self.structure(body, file, self.has_dialect(), convert);
        }
        let alone = parse_expression(std::sync::Arc::clone(tree.text()));
        if !alone.errors().is_empty() {
            return Err(tree.diagnostics(file));
        }
        let expression = alone.root().expressions().find_map(Expression::cast);
        let value = expression.map_or(Ok(Value::NULL), |it| convert(it, Role::Value))?;
        if value.depth() > Value::MAX_DEPTH {
            return Err(too_deep(0..0, file).into());
        }
        Ok(Converted { value, notes: Diagnostics::new() })
    }

    pub(super) fn attribute(
        &self,
        expression: Expression<'_>,
        role: Role,
        file: &SourceFile,
        constant: &Constant<'_>,
    ) -> Result<Value, Diagnostics> {
        let texts = match role {
            Role::Bare => return Ok(bare(expression)),
            Role::Value => self.texts,
            Role::Literal | Role::Requirement => Texts::Plain,
        };
        let is_nomad = self.dialect == Some(Dialect::Nomad);
        let mut converter = Converter { file, texts, role, is_nomad, errors: Diagnostics::new() };
        let value = converter.expression(expression);
        match role {
            _ if converter.errors.is_empty() => Ok(value),
            Role::Literal => constant(expression).ok_or(converter.errors),
            // An object may repeat a key in native syntax, but not in JSON.
            Role::Value if self.has_dialect() && texts == Texts::Templates => {
                Ok(converter.code(expression))
            }
            _ => Err(converter.errors),
        }
    }
}

/// Converts an expression to HCL JSON. What JSON cannot hold stays code in a string.
#[cfg(feature = "select")]
pub(crate) fn expression_to_data(expression: Expression<'_>, file: &SourceFile) -> Value {
    let (texts, role, errors) = (Texts::Templates, Role::Value, Diagnostics::new());
    let mut converter = Converter { file, texts, role, is_nomad: false, errors };
    let value = converter.expression(expression);
    if converter.errors.is_empty() { value } else { converter.code(expression) }
}

/// Converts references, keywords or a type to their source, within any lists and objects.
pub(super) fn bare(expression: Expression<'_>) -> Value {
    match expression {
        Expression::Tuple(tuple) => Value::tuple(tuple.elements().map(bare).collect::<Vec<_>>()),
        Expression::Object(object) => {
            let entry = |it: ast::ObjectItem<'_>| {
                Some((Key::new(&source_or_text(it.key()?)), bare(it.value()?)))
            };
            Value::object(object.items().filter_map(entry).collect::<Map>())
        }
        // Before 0.12, Terraform had these in quotes.
        _ => Value::string(source_or_text(expression)),
    }
}

/// Returns the text of a literal string, or the source of any other expression.
pub(crate) fn source_or_text(expression: Expression<'_>) -> String {
    let text = if let Expression::Template(it) = expression { literal(&pieces(it)) } else { None };
    text.unwrap_or_else(|| expression.node().text().to_owned())
}

struct Converter<'f> {
    file: &'f SourceFile,
    texts: Texts,
    role: Role,
    is_nomad: bool,
    errors: Diagnostics,
}

impl Converter<'_> {
    fn expression(&mut self, expression: Expression<'_>) -> Value {
        match expression {
            Expression::Literal(literal) => self.literal(literal.node(), ""),
            Expression::Template(template) => {
                let mut pieces = pieces(template);
                if self.is_nomad {
                    nomad::defer(&mut pieces);
                }
                match (literal(&pieces), self.texts) {
                    (Some(text), Texts::Plain) => Value::string(text),
                    (_, Texts::Templates) => Value::string(bare_source(&pieces)),
                    (None, Texts::Plain) => self.reject(not_literal(expression, self.file)),
                }
            }
            Expression::Tuple(tuple) => {
                let elements = tuple.elements().map(|element| self.expression(element));
                Value::tuple(elements.collect::<Vec<Value>>())
            }
            Expression::Object(object) => self.object(object),
            Expression::Parenthesised(inner) => match inner.expression() {
                Some(inner) => self.expression(inner),
                None => Value::NULL,
            },
            Expression::Unary(unary) => match (unary.operator(), unary.operand()) {
                (Some(UnaryOperator::Negate), Some(Expression::Literal(literal)))
                    if literal.node().kind() == Number =>
                {
                    self.literal(literal.node(), "-")
                }
                _ => self.code(expression),
            },
            _ if self.is_nomad && nomad::is_deferred(expression, &[]) => {
                let text = format!("${{{}}}", expression.node().text());
                Value::string(if self.texts == Texts::Plain { text } else { format!("${text}") })
            }
            _ => self.code(expression),
        }
    }

    fn literal(&mut self, node: NodeRef<'_>, sign: &str) -> Value {
        match node.kind() {
            True => Value::bool(true),
            False => Value::bool(false),
            Null => Value::NULL,
            _ => number(&format!("{sign}{}", node.text())).unwrap_or_else(|| {
                let error = Diagnostic::error("convert-number", "the number is out of range")
                    .at(self.file.span(node.range()), "");
                self.reject(error)
            }),
        }
    }

    fn object(&mut self, object: ast::Object<'_>) -> Value {
        let mut entries: Vec<(Key, Value)> = Vec::new();
        let mut seen = std::collections::HashSet::new();
        for item in object.items() {
            let (Some(key), Some(value)) = (item.key(), item.value()) else { continue };
            let name = self.key(item, key);
            let is_bare = self.role == Role::Requirement && name == ALIASES;
            let value = if is_bare { bare(value) } else { self.expression(value) };
            if !seen.insert(name.clone()) {
                self.errors.push(duplicate_name(&name, key.range(), self.file));
            }
            entries.push((Key::new(&name), value));
        }
        Value::object(entries.into_iter().collect::<Map>())
    }

    /// A bare name is a literal key. Any other key is an expression.
    fn key(&mut self, item: ast::ObjectItem<'_>, key: Expression<'_>) -> String {
        if let Some(name) = item.key_name() {
            return name.to_owned();
        }
        match self.expression(key) {
            value if value.as_str().is_some() => value.as_str().unwrap_or_default().to_owned(),
            value => strata_value::json::write(&value, &strata_value::json::Options::default())
                .unwrap_or_default(),
        }
    }

    /// Converts a non-literal expression.
    fn code(&mut self, expression: Expression<'_>) -> Value {
        if self.texts == Texts::Plain {
            return self.reject(not_literal(expression, self.file));
        }
        let node = expression.node();
        let heredoc = node.leaves().last().is_some_and(|l| l.kind() == SyntaxKind::HeredocClose);
        Value::string(format!("${{{}{}}}", node.text(), if heredoc { "\n" } else { "" }))
    }

    fn reject(&mut self, error: Diagnostic) -> Value {
        self.errors.push(error);
        Value::NULL
    }
}

/// Parses a decimal number exactly, so `1e3` is an integer. Returns `None` if it is out of range.
pub(super) fn number(text: &str) -> Option<Value> {
    // An integer cannot represent negative zero.
    let integer = text.parse().ok().filter(|n| *n != 0 || !text.starts_with('-'));
    if let Some(integer) = integer {
        return Some(Value::int(integer));
    }
    let number = BigNumber::from_decimal(text)?;
    Some(match number.to_i64() {
        Some(0) if text.starts_with('-') => Value::float(-0.0),
        Some(integer) => Value::int(integer),
        None => Value::big(number),
    })
}

fn not_literal(expression: Expression<'_>, file: &SourceFile) -> Diagnostic {
    let (code, what) = match expression {
        Expression::Variable(_) | Expression::Traversal(_) => ("convert-reference", "a reference"),
        Expression::Call(_) => ("convert-call", "a function call"),
        Expression::Template(_) => ("convert-template", "a template with interpolation"),
        Expression::For(_) => ("convert-for", "a `for` expression"),
        Expression::Conditional(_) => ("convert-conditional", "a conditional"),
        _ => ("convert-operation", "an operation"),
    };
    Diagnostic::error(code, format!("{what} has no value until it is evaluated"))
        .at(file.span(expression.range()), "")
        .note("plain data can only hold literal values")
        .hint("convert to HCL JSON, which keeps expressions, or replace it with its value")
}
