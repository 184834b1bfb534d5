//! `sprintf`, which is Ruby's `format`.

use strata_puppet_types::{Range, Type};
use strata_ruby_text::format::{self, Fault, Formatter, Layout};
use strata_value::{BigNumber, Key, Kind, Value};

use super::Call;
use crate::eval::budget::check_length;
use crate::eval::stop::{Outcome, Stop};
use crate::value::text::ruby;
use crate::value::{View, view, without_secrecy};

pub(super) fn sprintf(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let mut output = Output { call, text: String::new() };
    format::render(output.call.string(0)?, &mut output)?;
    Ok(Value::string(output.text))
}

struct Output<'a, 'c, 'e> {
    call: &'a Call<'c, 'e>,
    text: String,
}

impl Formatter for Output<'_, '_, '_> {
    type Value = Value;
    type Error = Stop;

    fn argument(&self, at: usize) -> Outcome<Value> {
        let value = self.call.arguments.get(at + 1).cloned();
        value.ok_or_else(|| self.call.error("has too few arguments for its format"))
    }

    fn entry(&self, bracketed: &str) -> Outcome<Value> {
        let value = self.call.hash(1)?.get(Key::new(&bracketed[1..bracketed.len() - 1]));
        value.cloned().ok_or_else(|| self.call.error("names a key that its hash lacks"))
    }

    fn width(&self, value: Value) -> Outcome<i64> {
        value.as_int().ok_or(Stop::Unsupported)
    }

    fn copy(&mut self, text: &str) -> Outcome<()> {
        self.text.push_str(text);
        check_length(self.text.len(), self.call.span)
    }

    fn write(&mut self, layout: &Layout, value: Value) -> Outcome<()> {
        self.copy(&formatted(self.call, layout, &without_secrecy(&value))?)
    }

    fn fail(&self, fault: Fault) -> Stop {
        if fault == Fault::Malformed {
            self.call.error("has a malformed format")
        } else {
            Stop::Unsupported
        }
    }
}

fn formatted(call: &Call<'_, '_>, layout: &Layout, value: &Value) -> Outcome<String> {
    let letter = layout.letter;
    let wrong = || call.error(&format!("cannot format an argument with `%{letter}`"));
    let ty = match (letter, view(value)) {
        ('s', _) => return Ok(layout.pad(&ruby(value))),
        ('c', View::Int(code)) => {
            let char =
                u32::try_from(code).ok().and_then(char::from_u32).ok_or(Stop::Unsupported)?;
            return Ok(layout.widen(&char.to_string()));
        }
        ('c' | 'p', _) => return Err(Stop::Unsupported),
        ('f', View::Int(number)) => return Ok(format::integer_as_float(layout, &number.into())),
        (_, View::Int(_) | View::Float(_) | View::String(_)) => {
            if layout.takes_integer() {
                Type::Integer(Range::ALL)
            } else {
                Type::Float(Range::ALL)
            }
        }
        _ => return Err(wrong()),
    };
    match ty.instance(value, &[]).map_err(|_| wrong())?.kind() {
        Kind::Int(number) => Ok(format::integer(layout, &number.into())),
        Kind::Big(BigNumber::Integer(number)) => Ok(format::integer(layout, number)),
        Kind::Float(number) => Ok(format::float(layout, number)),
        _ => Err(Stop::Unsupported),
    }
}
