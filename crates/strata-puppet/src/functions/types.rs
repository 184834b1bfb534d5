//! Functions that create, test and name types.

use strata_puppet_types::code::DEFERRED;
use strata_puppet_types::{Inference, Type, UNKNOWN};
use strata_value::{Marks, Value};

use super::Flow::{Own, Reads};
use super::{Builtin, Call, MANY, builtin};
use crate::eval::stop::{Outcome, Stop};
use crate::value::text::Text;
use crate::value::{self, View, marks_in, secrecy, view, without_secrecy};
use crate::{SECRET, opaque};

pub(super) const ALL: &[Builtin] = &[
    builtin("new", 1..=MANY, Own, new),
    builtin("convert_to", 2..=MANY, Own, |call| {
        let mut arguments = call.arguments.to_vec();
        arguments.swap(0, 1);
        call.evaluator.call_function("new".into(), &arguments, call.block, call.span)
    }),
    builtin("assert_type", 2..=2, Own, assert_type),
    builtin("unwrap", 1..=1, Own, unwrap),
    builtin("type", 1..=2, Reads, |call| {
        let inference = match call.string_or(1, "detailed")? {
            "detailed" => Inference::Detailed,
            "reduced" => Inference::Reduced,
            "generalized" => Inference::Generalized,
            _ => return Err(call.error("expects `detailed`, `reduced` or `generalized`")),
        };
        type_of(call.get(0), inference)
    }),
];

fn new(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let View::Type(text) = call.view(0) else { return Err(call.wrong(0, "a type")) };
    let ty = call.evaluator.type_named(text, call.span)?;
    let made = match (&ty.ty, &call.arguments[1..]) {
        (Type::Sensitive(_), [value]) => {
            call.evaluator.log.concealed.push(value.clone());
            call.evaluator.texts.forget(value);
            value.clone().marked(Marks::SENSITIVE)
        }
        (Type::Foreign(name), [function, rest @ ..])
            if name == "Deferred" && !matches!(view(function), View::Hash(_)) =>
        {
            call.evaluator.stop_recording();
            call.evaluator.log.has_unseen_reader = true;
            let arguments = rest.first().cloned().unwrap_or_else(|| value::array([]));
            value::hash([
                (Value::string("name"), function.clone()),
                (Value::string("arguments"), arguments),
            ])
            .marked(DEFERRED)
        }
        (Type::Foreign(name), [written]) if name == "Type" && !written.contains_marks() => {
            match view(written) {
                View::String(text) => match call.evaluator.type_named(text, call.span) {
                    // Puppet makes a `TypeReference` of a name that it cannot find.
                    Err(Stop::Error(_)) => return Err(Stop::Unsupported),
                    found => found?.value.clone(),
                },
                _ => written.clone(),
            }
        }
        // Without a value, a time is now.
        (Type::Foreign(_) | Type::Unknown(_), _) | (_, []) => return Err(Stop::Unsupported),
        (ty, [value, rest @ ..]) => converted(call, ty, value, rest)?,
    };
    if call.block.is_some() { call.yield_to(&[made]) } else { Ok(made) }
}

fn converted(call: &mut Call<'_, '_>, ty: &Type, value: &Value, rest: &[Value]) -> Outcome<Value> {
    let marks = marks_in(value) | rest.iter().fold(Marks::NONE, |all, it| all | marks_in(it));
    let is_string = matches!(ty, Type::String(_));
    let wraps = matches!(ty, Type::Array(..)) && rest.len() == 1 && call.flag(2);
    match view(value) {
        View::Array(_) if wraps => return Ok(value.clone()),
        _ if wraps && !opaque::is_any(value) => return Ok(value::array([value.clone()])),
        View::Type(text) if call.evaluator.is_unprintable(text) => return Err(Stop::Unsupported),
        View::Type(_) | View::Reference(_) if is_string && rest.is_empty() => {
            let mut text = Text::default();
            call.evaluator.append(&mut text, value, call.span)?;
            return Ok(text.into_value());
        }
        _ => {}
    }
    let has_secret_option = rest.iter().any(|it| marks_in(it).contains(SECRET));
    let rest: Vec<_> = rest.iter().map(without_secrecy).collect();
    let value = without_secrecy(value);
    if marks.contains(UNKNOWN) || marks.contains(DEFERRED) || !ty.can_convert(&value, &rest) {
        let inputs: Vec<_> = call.arguments.iter().collect();
        return Ok(if is_string {
            opaque::derived_string("new", &inputs)
        } else {
            opaque::derived("new", &inputs)
        });
    }
    match ty.instance(&value, &rest) {
        Ok(made) => Ok(made.marked(secrecy(marks))),
        // The reason may quote a part of a format.
        Err(_) if has_secret_option => {
            Err(call.error(&format!("cannot convert the value to `{ty}`")))
        }
        Err(error) => Err(Stop::error(call.span, error.to_string())),
    }
}

fn assert_type(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let (View::Type(text) | View::String(text)) = call.view(0) else {
        return Err(call.wrong(0, "a type"));
    };
    let ty = call.evaluator.type_named(text, call.span)?;
    let value = call.get(1);
    let answer = ty.test(value).filter(|fits| !fits || !value::is_inferred(call.get(0)));
    match (answer, call.block) {
        (Some(true), _) => Ok(value.clone()),
        (None, None) => {
            call.evaluator.require_type(&ty, value, call.span);
            Ok(value.clone())
        }
        (Some(false), None) => {
            let reason =
                ty.mismatch(value).map_or_else(|| format!("expected {text}"), |it| it.to_string());
            Err(call.error(&format!("fails: {reason}")))
        }
        (answer, Some(block)) => {
            let actual = type_of(value, Inference::Detailed)
                .unwrap_or_else(|_| opaque::derived("type", &[value]));
            let arguments = [ty.value.clone(), actual];
            let span = call.span;
            if answer.is_some() {
                return call.yield_to(&arguments);
            }
            let cause = opaque::derived("assert_type", &[value, &ty.value]);
            call.evaluator.either(&cause, span, &mut |_| Ok(value.clone()), &mut |it| {
                it.call_block(block, &arguments, span)
            })
        }
    }
}

fn unwrap(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let wrapped = call.get(0);
    let is_sensitive = wrapped.marks().contains(Marks::SENSITIVE);
    let plain = if is_sensitive {
        call.evaluator.texts.forget(wrapped);
        wrapped.reveal(Marks::SENSITIVE).marked(SECRET)
    } else {
        wrapped.clone()
    };
    if call.block.is_some() { call.yield_to(&[plain]) } else { Ok(plain) }
}

pub(super) fn type_of(value: &Value, inference: Inference) -> Outcome<Value> {
    // A type can quote its value, and the text of a type is not a secret.
    if !marks_in(value).without(Marks::SENSITIVE).is_empty() {
        return Err(Stop::Unsupported);
    }
    inference.type_of(value).ok_or(Stop::Unsupported)
}
