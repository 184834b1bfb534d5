//! Compiles and renders a single string.

use std::ops::Range;

use strata_expr::missing::{Missing, or_stand_in};
use strata_expr::value::{string_of_bytes, write_text};
use strata_expr::{
    Environment, ExprError, FieldReads, FieldSource, Program, Reference, Stage, compile,
};
use strata_value::{Marks, Value};

use super::scan::{Piece, may_hold_expression, pieces};
use crate::environment::Scope;

/// A string with expressions, compiled once and rendered any number of times.
///
/// Results are not scanned for further expressions.
#[derive(Clone, Debug)]
pub struct Template {
    parts: Vec<Part>,
}

#[derive(Clone, Debug)]
enum Part {
    Text(Box<str>),
    Expression(Box<Expression>),
}

#[derive(Clone, Debug)]
struct Expression {
    program: Program,
    /// The byte range in the template.
    range: Range<usize>,
}

/// A rendered entry of `hierarchy.order`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The section name, with the marks of its expressions.
    pub text: Value,
    /// Whether the level applies: some expression returned a value other than null or `""`. An
    /// entry without expressions applies unless it is empty.
    pub matched: bool,
}

impl Template {
    /// Compiles `text`. Returns the first error, with a byte range into `text`.
    pub fn compile(text: &str, scope: Scope) -> Result<Self, ExprError> {
        let part = |piece| {
            Ok(match piece {
                Piece::Text(range) => Part::Text(text[range].into()),
                Piece::Expression(range) => {
                    let program = compile(&text[range.clone()], scope.names())
                        .map_err(|error| moved(error, &range))?;
                    Part::Expression(Box::new(Expression { program, range }))
                }
            })
        };
        let parts = pieces(text).into_iter().map(part).collect::<Result<_, _>>()?;
        Ok(Self { parts })
    }

    /// Like [`Template::compile`], but returns `None` if `text` has no expressions.
    pub fn of(text: &str, scope: Scope) -> Option<Result<Self, ExprError>> {
        if !may_hold_expression(text) {
            return None;
        }
        let template = Self::compile(text, scope);
        let is_text = template.as_ref().is_ok_and(Self::is_text);
        (!is_text).then_some(template)
    }

    /// Whether the template could render to `text`, treating each expression as a wildcard.
    pub fn may_give(&self, text: &str) -> bool {
        let (mut rest, mut is_free) = (text, false);
        for (at, part) in self.parts.iter().enumerate() {
            let Part::Text(part) = part else {
                is_free = true;
                continue;
            };
            let start = match is_free {
                false => rest.starts_with(&**part).then_some(0),
                true if at + 1 == self.parts.len() => return rest.ends_with(&**part),
                true => rest.find(&**part),
            };
            let Some(start) = start else { return false };
            (rest, is_free) = (&rest[start + part.len()..], false);
        }
        is_free || rest.is_empty()
    }

    /// Returns the variables and functions used, with byte ranges into the template.
    pub fn references(&self) -> Vec<Reference> {
        let mut all = Vec::new();
        for part in &self.parts {
            let Part::Expression(expression) = part else { continue };
            for mut reference in expression.program.references() {
                let (Reference::Variable { range, .. } | Reference::Call { range, .. }) =
                    &mut reference;
                *range = expression.range.start + range.start..expression.range.start + range.end;
                all.push(reference);
            }
        }
        all
    }

    /// Returns the paths that the expressions read from the facts or the data, with byte ranges into the template.
    pub(crate) fn reads(&self, source: FieldSource) -> FieldReads {
        let mut all = FieldReads::default();
        for part in &self.parts {
            let Part::Expression(expression) = part else { continue };
            all.add(expression.program.field_reads(source), expression.range.start);
        }
        all
    }

    /// Returns each expression as a template of its own.
    pub(crate) fn expressions(&self) -> impl Iterator<Item = Self> {
        let expressions = self.parts.iter().filter(|part| matches!(part, Part::Expression(_)));
        expressions.map(|part| Self { parts: vec![part.clone()] })
    }

    fn is_text(&self) -> bool {
        self.parts.iter().all(|part| matches!(part, Part::Text(_)))
    }

    /// Renders to a value. A single expression, with only whitespace around it, keeps its type. Any
    /// other template renders to a string.
    ///
    /// A string with a [missing value](strata_expr::missing) is missing too, so that only its use is an error.
    pub fn value(&self, environment: &dyn Environment) -> Result<Value, ExprError> {
        if let Some(expression) = self.lone_expression() {
            return expression.evaluate(environment);
        }
        let printed = self.print(environment)?;
        Ok(match printed.first_missing {
            Some((missing, _)) => missing.pass_on(printed.text),
            None => printed.text,
        })
    }

    /// Like [`Template::value`], but fails for a missing value.
    pub(crate) fn required_value(&self, environment: &dyn Environment) -> Result<Value, ExprError> {
        let Some(expression) = self.lone_expression() else { return self.text(environment) };
        let value = expression.evaluate(environment)?;
        match Missing::within(&value) {
            Some(missing) => Err(expression.refuse(missing)),
            None => Ok(value),
        }
    }

    /// Renders to a string that carries the marks of all expressions. Fails for a missing value.
    ///
    /// The result is limited to [`MAX_TEXT`](strata_expr::value::MAX_TEXT) bytes.
    pub fn text(&self, environment: &dyn Environment) -> Result<Value, ExprError> {
        let printed = self.print(environment)?;
        match printed.first_missing {
            Some((missing, expression)) => Err(expression.refuse(missing)),
            None => Ok(printed.text),
        }
    }

    /// Renders the template as an entry of `hierarchy.order`.
    pub fn entry(&self, environment: &dyn Environment) -> Result<Entry, ExprError> {
        let Printed { text, has_value, .. } = self.print(environment)?;
        let matched = if self.is_text() { text.as_str() != Some("") } else { has_value };
        Ok(Entry { text, matched })
    }

    fn lone_expression(&self) -> Option<&Expression> {
        let mut lone = None;
        for part in &self.parts {
            match part {
                Part::Expression(expression) if lone.is_none() => lone = Some(&**expression),
                Part::Text(text) if text.trim().is_empty() => {}
                _ => return None,
            }
        }
        lone
    }

    fn print(&self, environment: &dyn Environment) -> Result<Printed<'_>, ExprError> {
        let mut out = Vec::new();
        let mut marks = Marks::NONE;
        let mut has_value = false;
        let mut first_missing = None;
        for part in &self.parts {
            match part {
                Part::Text(text) => out.extend_from_slice(text.as_bytes()),
                Part::Expression(expression) => {
                    let value = expression.evaluate(environment)?;
                    marks |= write_text(&or_stand_in(&value), &mut out)
                        .map_err(|limit| expression.failed(limit.to_string()))?;
                    let (bare, _) = value.unmark();
                    has_value |= !bare.is_null() && bare.as_str() != Some("");
                    if environment.tracks_missing() && first_missing.is_none() {
                        first_missing =
                            Missing::in_text_of(&value).map(|missing| (missing, &**expression));
                    }
                }
            }
        }
        Ok(Printed { text: string_of_bytes(out).marked(marks), has_value, first_missing })
    }
}

/// A template's text, as CCM prints it.
struct Printed<'t> {
    text: Value,
    /// Whether some expression returned a value other than null or `""`.
    has_value: bool,
    first_missing: Option<(Missing, &'t Expression)>,
}

impl Expression {
    fn evaluate(&self, environment: &dyn Environment) -> Result<Value, ExprError> {
        self.program.evaluate(environment).map_err(|error| moved(error, &self.range))
    }

    fn refuse(&self, missing: Missing) -> ExprError {
        let hint = "check the name, or add a default with `?? \"\"`";
        ExprError { hint: Some(hint.to_owned()), ..self.failed(missing.message()) }
    }

    fn failed(&self, message: String) -> ExprError {
        ExprError { stage: Stage::Runtime, message, range: self.range.clone(), hint: None }
    }
}

/// Makes the error's range relative to the template.
fn moved(mut error: ExprError, expression: &Range<usize>) -> ExprError {
    error.range = expression.start + error.range.start..expression.start + error.range.end;
    error
}
