//! Expressions.

use strata_expr::missing::{Missing, comparable, or_stand_in};
use strata_value::{Kind as ValueKind, Marks, Value};

use super::Renderer;
use crate::jet::ast::{Expression, Kind, Operator, Step};
use crate::jet::equality::equal;
use crate::jet::error::{Error, ErrorKind, Location, Result};
use crate::jet::number::{Number, arithmetic, order};
use crate::jet::term::Term;
use crate::jet::text;

impl<'t> Renderer<'t> {
    pub(super) fn expression(&mut self, expression: &'t Expression) -> Result<Term> {
        self.budget.here = expression.location;
        self.budget.spend(1)?;
        match &expression.kind {
            Kind::Nil => Ok(Term::Missing),
            Kind::Literal(value) => Ok(Term::Value(value.clone())),
            Kind::Name(name) => self.resolve(*name, expression.location),
            Kind::Context => Ok(self.context.clone()),
            Kind::Steps(base, steps) => self.steps(base, steps),
            Kind::Chain(first, rest) => self.chain(first, rest),
            Kind::Not(inner) => {
                let inner = self.expression(inner)?;
                let (is_true, marks) = truth(&inner);
                Ok(Term::Value(Value::bool(!is_true).marked(marks)))
            }
            Kind::Sign(inner, sign) => {
                let term = self.expression(inner)?;
                signed(*sign, &term, expression.location)
            }
            Kind::Conditional(parts) => {
                let [condition, yes, no] = parts.as_ref();
                let condition = self.expression(condition)?;
                let (is_true, marks) = truth(&condition);
                let result = self.expression(if is_true { yes } else { no })?;
                Ok(match result {
                    Term::Value(value) => Term::Value(value.marked(marks)),
                    other => {
                        self.marks |= marks;
                        other
                    }
                })
            }
            Kind::Underscore => {
                let message = "`_` is only valid as an argument of a piped call";
                Err(Error::new(ErrorKind::Call, expression.location, message))
            }
        }
    }

    /// The output depends on the condition, so it takes the condition's marks.
    pub(super) fn test_condition(&mut self, condition: &Term) -> bool {
        let (is_true, marks) = truth(condition);
        self.marks |= marks;
        is_true
    }

    /// Applies postfix steps. A missing map key is nil, but accessing a field of it is an error.
    pub(super) fn steps(&mut self, base: &'t Expression, steps: &'t [Step]) -> Result<Term> {
        let mut term = self.expression(base)?;
        for (at, step) in steps.iter().enumerate() {
            self.budget.spend(1)?;
            term = match step {
                Step::Field { name, strict, location } => {
                    let found = self.field(&term, *name, *location)?;
                    let continues = matches!(steps.get(at + 1), Some(Step::Field { .. }));
                    if found.is_missing() && (*strict || continues) {
                        let message = format!("missing field `{name}`");
                        return Err(Error::new(ErrorKind::Access, *location, message)
                            .hint("check with `isset` first"));
                    }
                    found
                }
                Step::Index(index) => {
                    let location = index.location;
                    let index = self.expression(index)?;
                    self.index(&term, &index, location)?
                }
                Step::Slice { from, to, location } => {
                    let from = from.as_ref().map(|e| self.expression(e)).transpose()?;
                    let to = to.as_ref().map(|e| self.expression(e)).transpose()?;
                    self.slice(&term, from.as_ref(), to.as_ref(), *location)?
                }
                Step::Call(arguments, location) => {
                    let location = base.location.to(*location);
                    self.call(&term, arguments, None, location)?
                }
            };
        }
        Ok(term)
    }

    fn chain(&mut self, first: &'t Expression, rest: &'t [(Operator, Expression)]) -> Result<Term> {
        let mut left = self.expression(first)?;
        for (operator, right) in rest {
            left = match operator {
                Operator::And | Operator::Or => {
                    let (mut is_true, mut marks) = truth(&left);
                    if is_true == (*operator == Operator::And) {
                        let right = self.expression(right)?;
                        let (right_is_true, right_marks) = truth(&right);
                        (is_true, marks) = (right_is_true, marks | right_marks);
                    }
                    Term::Value(Value::bool(is_true).marked(marks))
                }
                _ => {
                    let location = first.location.to(right.location);
                    let right = self.expression(right)?;
                    self.budget.here = location;
                    self.operate(*operator, &left, &right, location)?
                }
            };
        }
        Ok(left)
    }

    fn operate(
        &mut self,
        operator: Operator,
        left: &Term,
        right: &Term,
        location: Location,
    ) -> Result<Term> {
        if matches!(operator, Operator::Equal | Operator::NotEqual) {
            let (same, marks) = self.same(&compared(left, right), &compared(right, left))?;
            let result = Value::bool(same == (operator == Operator::Equal));
            return Ok(Term::Value(result.marked(marks)));
        }
        let (Term::Value(left), Term::Value(right) | Term::Error(right)) = (left, right) else {
            let invalid = if matches!(left, Term::Value(_)) { right } else { left };
            return Err(operand(operator, &invalid.phrase(), location));
        };
        let operands = [left, right];
        let (left, left_marks) = or_stand_in(left).unmark_deep();
        let (right, right_marks) = or_stand_in(right).unmark_deep();
        let marks = left_marks | right_marks;
        let error = |message: String| Error::new(ErrorKind::Operand, location, message);
        let result = match (Number::of(&left), left.kind(), operator) {
            (
                Some(left),
                _,
                Operator::Less | Operator::LessEqual | Operator::Greater | Operator::GreaterEqual,
            ) => Value::bool(order(operator, left, &right).map_err(error)?),
            (Some(left), ..) => arithmetic(operator, left, &right).map_err(error)?.into(),
            (None, ValueKind::String(text), Operator::Add) => {
                self.joined(text, &right, location)?
            }
            _ => return Err(operand(operator, &left.kind_phrase(), location)),
        };
        let result = match operands.into_iter().find_map(|operand| self.missing_in(operand)) {
            Some(missing) => missing.pass_on(result),
            None => result,
        };
        Ok(Term::Value(result.marked(marks)))
    }

    /// Appends any value to a string.
    fn joined(&mut self, left: &str, right: &Value, location: Location) -> Result<Value> {
        let mut text = left.to_owned();
        let written = text::write(right, &mut text, self.budget.limits.output);
        self.written(written, location)?;
        self.budget.make_text(text.len())?;
        Ok(Value::string(text))
    }

    /// Compares two operands and returns their combined marks. `nil` equals null.
    fn same(&mut self, left: &Term, right: &Term) -> Result<(bool, Marks)> {
        let is_nothing = |term: &Term| match term {
            Term::Missing => Some(Marks::NONE),
            Term::Value(value) => {
                let (bare, marks) = value.unmark();
                bare.is_null().then_some(marks)
            }
            _ => None,
        };
        match (is_nothing(left), is_nothing(right), left, right) {
            (Some(a), Some(b), ..) => Ok((true, a | b)),
            (None, None, Term::Value(left), Term::Value(right)) => {
                let ((left, a), (right, b)) = (left.unmark_deep(), right.unmark_deep());
                Ok((equal(&left, &right, &mut self.budget)?, a | b))
            }
            (_, _, Term::Environment, Term::Environment) => Ok((true, Marks::NONE)),
            (_, _, left, right) => Ok((false, marks_of(left) | marks_of(right))),
        }
    }
}

/// Returns a term's truthiness and marks. `nil`, null, false, zero and `""` are false. Empty lists
/// and maps are true.
pub(super) fn truth(term: &Term) -> (bool, Marks) {
    let value = match term {
        Term::Missing | Term::Hidden => return (false, Marks::NONE),
        Term::Value(value) => value,
        _ => return (true, Marks::NONE),
    };
    let (bare, marks) = value.unmark();
    let is_true = match bare.kind() {
        ValueKind::Null => false,
        ValueKind::Bool(b) => b,
        ValueKind::Int(n) => n != 0,
        ValueKind::Float(n) => n != 0.0,
        ValueKind::String(text) => !text.is_empty(),
        _ => true,
    };
    (is_true, marks)
}

/// Lets a missing value equal the string that CCM has in its place.
fn compared(term: &Term, other: &Term) -> Term {
    match (term, other) {
        (Term::Value(value), Term::Value(other)) if Missing::of(value).is_some() => {
            Term::Value(comparable(value, other))
        }
        _ => term.clone(),
    }
}

fn marks_of(term: &Term) -> Marks {
    if let Term::Value(value) = term { value.marks() } else { Marks::NONE }
}

fn signed(sign: Operator, term: &Term, location: Location) -> Result<Term> {
    let Term::Value(value) = term else {
        return Err(operand(sign, &term.phrase(), location));
    };
    let (bare, marks) = value.unmark();
    let number = match (Number::of(&bare), sign) {
        (Some(number), Operator::Add) => number,
        (Some(Number::Int(n)), _) => Number::Int(n.wrapping_neg()),
        (Some(Number::Float(n)), _) => Number::Float(-n),
        (None, _) => return Err(operand(sign, &value.kind_phrase(), location)),
    };
    Ok(Term::Value(Value::from(number).marked(marks)))
}

fn operand(operator: Operator, found: &str, location: Location) -> Error {
    let symbol = operator.symbol();
    let message = format!("`{symbol}` expects numbers, found {found}");
    let error = Error::new(ErrorKind::Operand, location, message);
    match operator {
        Operator::Add => error.hint("to concatenate, start with a string: `\"\" + a + b`"),
        _ => error,
    }
}
