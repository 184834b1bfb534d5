//! Attribute access and indexing (Go: `hcl.GetAttr`, `hcl.Index`).

use std::cmp::Ordering;

use strata_diagnostics::{Diagnostic, Span};
use strata_value::{ConvertError, Key, Kind, Marks, Type, Value, cmp_numbers, convert};

use super::Evaluation;
use crate::message;
use crate::program::{Instruction, InstructionId, Step};

impl Evaluation<'_> {
    /// Applies steps to an operand. Values are borrowed until one is marked or unknown.
    pub(super) fn path(&mut self, base: InstructionId, steps: &[(Step, Span)]) -> Value {
        let before = self.errors.mark();
        let borrowed = match self.code.instruction(base) {
            Instruction::Constant(at) => Some(self.code.constant(at)),
            Instruction::Local(slot, _) => Some(&self.locals[slot as usize]),
            Instruction::Variable(name) => self.scope.variable(name),
            _ => None,
        };
        let (mut value, mut at) = match borrowed {
            Some(value) => {
                let (place, at) = self.follow_borrowed(value, steps);
                (place.clone(), at)
            }
            None => match self.code.instruction(base) {
                Instruction::Variable(name) => (self.variable(base, name, false), 0),
                _ => (self.value(base), 0),
            },
        };
        while let Some((step, span)) = steps.get(at) {
            value = match *step {
                Step::Attribute(name) => self.attribute(&value, name, *span, (base, &steps[..at])),
                Step::Element(key) => {
                    let key = self.code.constant(key);
                    self.index(&value, key, *span, (base, &steps[..at]))
                }
                Step::Index(key) => {
                    let key = self.value(key);
                    self.index(&value, &key, *span, (base, &steps[..at]))
                }
                Step::Splat { each, slot } => {
                    let failed = self.errors.since(before);
                    self.splat(&value, each, slot, *span, (base, &steps[..at]), failed)
                }
            };
            at += 1;
        }
        value
    }

    /// Follows as many steps as possible without cloning, and returns how many it followed.
    fn follow_borrowed<'v>(
        &self,
        mut value: &'v Value,
        steps: &[(Step, Span)],
    ) -> (&'v Value, usize) {
        for (at, (step, _)) in steps.iter().enumerate() {
            let next = match (step, value.kind()) {
                (Step::Attribute(name), Kind::Object(map) | Kind::Map(map)) => map.get(*name),
                (Step::Element(key), kind) => match (self.code.constant(*key).kind(), kind) {
                    (Kind::Int(index), Kind::Tuple(seq) | Kind::List(seq)) => {
                        usize::try_from(index).ok().and_then(|index| seq.get(index))
                    }
                    _ => None,
                },
                _ => None,
            };
            match next {
                Some(next) => value = next,
                None => return (value, at),
            }
        }
        (value, steps.len())
    }

    fn attribute(&mut self, value: &Value, name: Key, span: Span, of: Target<'_>) -> Value {
        let (value, marks) = value.unmark();
        let found = match value.kind() {
            Kind::Object(map) | Kind::Map(map) => map.get(name).cloned(),
            Kind::Unknown(unknown) => match &unknown.ty {
                Type::Dynamic => Some(Value::dynamic()),
                Type::Map(element) => Some(Value::unknown_of((**element).clone())),
                Type::Object(ty) => ty.get(name).map(|a| Value::unknown_of(a.ty.clone())),
                _ => None,
            },
            _ => None,
        };
        if let Some(found) = found {
            return found.marked(marks);
        }
        self.fail_at(span, || message::no_attribute(&value, marks, name, span), of)
    }

    fn index(&mut self, value: &Value, key: &Value, span: Span, of: Target<'_>) -> Value {
        let (value, marks) = value.unmark();
        let (key, key_marks) = key.unmark();
        self.spend_on_key(&key, span);
        match element(&value, marks, &key, key_marks) {
            Ok(found) if key_marks.is_empty() || !self.scope.keeps_marks() => found,
            Ok(found) => found.marked(key_marks),
            Err(problem) => {
                let error = || message::no_element(&value, marks, &key, key_marks, &problem, span);
                self.fail_at(span, error, of)
            }
        }
    }

    /// Records an error with a note that describes the operand.
    fn fail_at(
        &mut self,
        span: Span,
        error: impl FnOnce() -> Diagnostic,
        (base, steps): Target<'_>,
    ) -> Value {
        if self.discards_errors {
            return self.fail(message::discarded(span));
        }
        let error = self.with_path_value(error(), base, steps);
        self.fail(error)
    }
}

/// The target of a step: a base expression and the earlier steps.
pub(super) type Target<'a> = (InstructionId, &'a [(Step, Span)]);

#[derive(Debug)]
pub(crate) enum IndexProblem {
    NullCollection,
    NullKey,
    Key(ConvertError),
    Fraction,
    Negative,
    /// The index is out of range for a sequence of this length.
    OutOfRange(usize),
    Missing,
    NumberIntoObject,
    Set,
    NoElements,
}

/// The value and key must be unmarked. Their marks are passed separately.
fn element(
    collection: &Value,
    marks: Marks,
    key: &Value,
    key_marks: Marks,
) -> Result<Value, IndexProblem> {
    if collection.is_null() {
        return Err(IndexProblem::NullCollection);
    }
    if key.is_null() {
        return Err(IndexProblem::NullKey);
    }
    // Without the key's type, we cannot tell whether the index is valid.
    if matches!(key.kind(), Kind::Unknown(unknown) if unknown.ty == Type::Dynamic) {
        return Ok(Value::dynamic().marked(marks));
    }
    let both = marks | key_marks;
    match collection.kind() {
        Kind::List(seq) | Kind::Tuple(seq) => {
            let element = || match collection.ty() {
                Type::List(element) => Value::unknown_of((*element).clone()),
                _ => Value::dynamic(),
            };
            let Some(index) = number_key(key)? else { return Ok(element().marked(marks)) };
            let found = index_of(&index, seq.len())?;
            Ok(seq[found].clone().marked(both))
        }
        Kind::Map(map) => {
            let Some(key) = text_key(key)? else {
                let Type::Map(element) = collection.ty() else { return Ok(Value::dynamic()) };
                return Ok(Value::unknown_of((*element).clone()).marked(marks));
            };
            let found = Key::known(&key).and_then(|key| map.get(key));
            found.map(|value| value.clone().marked(both)).ok_or(IndexProblem::Missing)
        }
        Kind::Object(map) => {
            let is_number = key.as_number().is_some();
            let Some(name) = text_key(key)? else { return Ok(Value::dynamic().marked(marks)) };
            let found = Key::known(&name).and_then(|key| map.get(key));
            let problem =
                if is_number { IndexProblem::NumberIntoObject } else { IndexProblem::Missing };
            found.map(|value| value.clone().marked(both)).ok_or(problem)
        }
        Kind::Set(_) => Err(IndexProblem::Set),
        Kind::Unknown(of) => unknown_element(&of.ty, marks, key, key_marks),
        _ => Err(IndexProblem::NoElements),
    }
}

fn unknown_element(
    ty: &Type,
    marks: Marks,
    key: &Value,
    key_marks: Marks,
) -> Result<Value, IndexProblem> {
    match ty {
        Type::Dynamic => Ok(Value::dynamic().marked(marks)),
        Type::List(element) => {
            number_key(key)?;
            Ok(Value::unknown_of((**element).clone()).marked(marks))
        }
        Type::Map(element) => {
            text_key(key)?;
            Ok(Value::unknown_of((**element).clone()).marked(marks))
        }
        Type::Tuple(elements) => match number_key(key)? {
            None => Ok(Value::dynamic().marked(marks)),
            Some(index) => {
                let found = index_of(&index, elements.len())?;
                Ok(Value::unknown_of(elements[found].clone()).marked(marks | key_marks))
            }
        },
        Type::Object(object) => {
            let is_number = key.as_number().is_some();
            let Some(name) = text_key(key)? else { return Ok(Value::dynamic().marked(marks)) };
            let found = Key::known(&name).and_then(|key| object.get(key));
            let problem =
                if is_number { IndexProblem::NumberIntoObject } else { IndexProblem::Missing };
            found
                .map(|attribute| Value::unknown_of(attribute.ty.clone()).marked(marks | key_marks))
                .ok_or(problem)
        }
        Type::Set(_) => Err(IndexProblem::Set),
        _ => Err(IndexProblem::NoElements),
    }
}

/// Returns `None` for an unknown key.
fn number_key(key: &Value) -> Result<Option<Value>, IndexProblem> {
    if key.as_number().is_some() {
        return Ok(Some(key.clone()));
    }
    let key = convert(key, &Type::Number).map_err(IndexProblem::Key)?;
    Ok(key.as_number().is_some().then_some(key))
}

/// Returns `None` for an unknown key.
fn text_key(key: &Value) -> Result<Option<arcstr::ArcStr>, IndexProblem> {
    let text = |value: &Value| match value.kind() {
        Kind::String(text) => Some(text.clone()),
        _ => None,
    };
    if let Some(text) = text(key) {
        return Ok(Some(text));
    }
    Ok(text(&convert(key, &Type::String).map_err(IndexProblem::Key)?))
}

fn index_of(index: &Value, len: usize) -> Result<usize, IndexProblem> {
    match index.as_index() {
        Some(index) if index < len => return Ok(index),
        Some(_) => return Err(IndexProblem::OutOfRange(len)),
        None => {}
    }
    let is_negative = cmp_numbers(index, &Value::int(0)) == Some(Ordering::Less);
    Err(match index.as_whole() {
        None => IndexProblem::Fraction,
        Some(_) if is_negative => IndexProblem::Negative,
        Some(_) => IndexProblem::OutOfRange(len),
    })
}
