//! Makes the values of literals once, for all hosts.

use strata_diagnostics::Span;
use strata_value::{Key, Origin, Value};

use crate::ast::{Expr, Form};
use crate::eval::budget::bounded;
use crate::value;

/// A short string is interned, so that threads share it without counting references.
pub(super) fn string(text: &str) -> Value {
    const MAX_INTERNED_BYTES: usize = 40;
    if text.len() <= MAX_INTERNED_BYTES { Key::new(text).to_value() } else { Value::string(text) }
}

pub(super) fn array(elements: Vec<Expr>, span: Span) -> Form {
    let values: Option<Vec<_>> = elements.iter().map(literal).collect();
    values.and_then(|it| constant(Value::list(it), span)).unwrap_or(Form::Array(elements))
}

/// A key that is there twice is left to the evaluation, because it may be an error.
pub(super) fn hash(pairs: Vec<(Expr, Expr)>, span: Span) -> Form {
    let values: Option<Vec<_>> =
        pairs.iter().map(|(key, it)| literal(key).zip(literal(it))).collect();
    let has_all = |hash: &Value| hash.as_map().is_some_and(|it| it.len() == pairs.len());
    let made = values.map(value::hash).filter(has_all).and_then(|it| constant(it, span));
    made.unwrap_or(Form::Hash(pairs))
}

pub(crate) fn repeats_key(pairs: &[(Expr, Expr)]) -> bool {
    let keys: Vec<_> =
        pairs.iter().filter_map(|(key, _)| Some((literal(key)?, Value::NULL))).collect();
    let count = keys.len();
    count > 1 && value::hash(keys).as_map().is_some_and(|it| it.len() < count)
}

fn literal(expr: &Expr) -> Option<Value> {
    if let Form::Literal(value) = &expr.kind { Some(value.clone()) } else { None }
}

fn constant(value: Value, span: Span) -> Option<Form> {
    bounded(value.at(Origin::at(span.start)), span).ok().map(Form::Literal)
}
