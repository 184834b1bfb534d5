//! Writes the code of a `generate` block whose `contents` has unknown parts.
//!
//! Each such part becomes a call that has an unknown result, so the rest of the code can be read:
//!
//! ```text
//! bucket = "state-${get_aws_account_id()}"     in the template
//! bucket = "state-${provider::terragrunt::unknown()}"
//! ```

use strata_diagnostics::SourceFile;
use strata_syntax::{SyntaxKind, ast, lex, parse_body};
use strata_value::{Type, Value, convert};

use super::code::AttributeCode;
use super::frame::Frame;
use crate::items::iterators;

/// The member of a block that has the code with the calls.
pub(super) const KNOWN_CODE: &str = "known_code";

/// The member of a block that lists the unknown parts. A diff compares them as values.
pub(super) const UNKNOWN_PARTS: &str = "unknown_parts";

/// Strata takes any function of a provider as unknown.
const UNKNOWN_CALL: &str = "provider::terragrunt::unknown()";

/// Stands for an unknown part, until the text around it tells whether that is in a string.
const MARKER: &str = "strata_unknown_part";

/// Terraform allows no call in the arguments with these names.
const STATIC_ARGUMENTS: [&str; 5] = ["alias", "default", "required_version", "source", "version"];

/// A part of a template.
#[derive(Debug)]
pub(super) enum TemplatePart {
    Text(String),
    Interpolation(Box<AttributeCode>),
    If { condition: Box<AttributeCode>, then: Vec<Self>, otherwise: Vec<Self> },
    For { key: Option<String>, value: String, collection: Box<AttributeCode>, body: Vec<Self> },
}

impl TemplatePart {
    /// Splits a template. Returns nothing for other code.
    pub(super) fn all_of(syntax: ast::Expression<'_>, file: &SourceFile) -> Vec<Self> {
        let ast::Expression::Template(template) = syntax else { return Vec::new() };
        Self::list(&mut template.parts(), file).unwrap_or_default()
    }

    fn list(
        parts: &mut dyn Iterator<Item = ast::Part<'_>>,
        file: &SourceFile,
    ) -> Option<Vec<Self>> {
        parts.map(|part| Self::of(part, file)).collect()
    }

    /// The parser's limit on nesting bounds the recursion.
    fn of(part: ast::Part<'_>, file: &SourceFile) -> Option<Self> {
        let code = |syntax: Option<_>| Some(Box::new(AttributeCode::new(syntax?, file)));
        Some(match part {
            ast::Part::Text(text) => Self::Text(text.value().into_owned()),
            ast::Part::Interpolation(it) => Self::Interpolation(code(it.expression())?),
            ast::Part::If(it) => Self::If {
                condition: code(it.condition())?,
                then: Self::list(&mut it.then_parts(), file)?,
                otherwise: Self::list(&mut it.else_parts(), file)?,
            },
            ast::Part::For(it) => Self::For {
                key: it.names()?.key.map(|name| name.text().to_owned()),
                value: it.names()?.value.text().to_owned(),
                collection: code(it.collection())?,
                body: Self::list(&mut it.parts(), file)?,
            },
        })
    }
}

impl Frame {
    /// Adds the values of the parts that a template writes. Returns `None` if a directive is unknown.
    pub(super) fn add_parts(&self, parts: &[TemplatePart], values: &mut Vec<Value>) -> Option<()> {
        for part in parts {
            match part {
                TemplatePart::Text(text) => values.push(Value::string(text.as_str())),
                TemplatePart::Interpolation(code) => values.push(self.value(code).ok()?),
                TemplatePart::If { condition, then, otherwise } => {
                    let holds =
                        convert(&self.value(condition).ok()?, &Type::Bool).ok()?.as_bool()?;
                    self.add_parts(if holds { then } else { otherwise }, values)?;
                }
                TemplatePart::For { key, value, collection, body } => {
                    let all = iterators(&self.value(collection).ok()?, &collection.expression);
                    for iterator in all.ok()?? {
                        let mut inner = self.clone();
                        if let Some(key) = key {
                            inner.define(key, iterator.member("key")?.clone());
                        }
                        inner.define(value, iterator.member("value")?.clone());
                        inner.add_parts(body, values)?;
                    }
                }
            }
        }
        Some(())
    }
}

/// Joins the values of the parts. Returns `None` unless each unknown part is in a value or a comment.
pub(super) fn joined(parts: &[Value]) -> Option<Value> {
    let mut marked = String::new();
    for part in parts {
        let (part, _) = part.unmark();
        if part.is_known() {
            marked += convert(&part, &Type::String).ok()?.as_str()?;
        } else {
            marked += MARKER;
        }
    }
    let code = with_calls(&marked)?;
    let marks = Value::tuple(parts.to_vec()).all_marks();
    parse_body(code.as_str()).errors().is_empty().then(|| Value::string(code).marked(marks))
}

fn with_calls(marked: &str) -> Option<String> {
    let mut code = String::new();
    let mut start = 0;
    for token in lex(marked) {
        let text = &marked[start..token.end as usize];
        start = token.end as usize;
        if !text.contains(MARKER) {
            code += text;
            continue;
        }
        let line = code.rsplit('\n').next().unwrap_or_default();
        if line.split([' ', '\t', '=']).any(|word| STATIC_ARGUMENTS.contains(&word)) {
            return None;
        }
        match token.kind {
            SyntaxKind::QuotedText | SyntaxKind::PlainText => {
                code += &text.replace(MARKER, &format!("${{{UNKNOWN_CALL}}}"));
            }
            SyntaxKind::Ident if text == MARKER => code += UNKNOWN_CALL,
            SyntaxKind::LineComment | SyntaxKind::BlockComment => code += text,
            _ => return None,
        }
    }
    Some(code)
}
