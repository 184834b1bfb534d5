//! Functions that create, test and name types.

use strata_puppet_types::code::DEFERRED;
use strata_puppet_types::{Range, Type, UNKNOWN};
use strata_value::{Marks, Value};

use super::Flow::{Own, Reads};
use super::{Builtin, Call, MANY, builtin};
use crate::eval::stop::{Outcome, Stop};
use crate::value::text::{Text, quoted};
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
        type_of(call, if call.has(1) { call.string(1)? } else { "detailed" })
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
                View::String(text) => call.evaluator.type_named(text, call.span)?.value.clone(),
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
        View::Type(_) | View::Reference(_) if is_string && rest.is_empty() => {
            let mut text = Text::default();
            call.evaluator.append(&mut text, value, call.span)?;
            return Ok(text.into_value());
        }
        _ => {}
    }
    let has_format_map =
        is_string && rest.first().is_some_and(|it| matches!(view(it), View::Hash(_)));
    let has_code =
        value.leaves().any(|(_, it)| matches!(view(it), View::Type(_) | View::Reference(_)));
    if marks.contains(UNKNOWN) || marks.contains(DEFERRED) || has_format_map || has_code {
        let inputs: Vec<_> = call.arguments.iter().collect();
        return Ok(if is_string {
            opaque::derived_string("new", &inputs)
        } else {
            opaque::derived("new", &inputs)
        });
    }
    let rest: Vec<_> = rest.iter().map(without_secrecy).collect();
    let made = ty
        .instance(&without_secrecy(value), &rest)
        .map_err(|it| Stop::error(call.span, it.to_string()))?;
    Ok(made.marked(secrecy(marks)))
}

fn assert_type(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let (View::Type(text) | View::String(text)) = call.view(0) else {
        return Err(call.wrong(0, "a type"));
    };
    let ty = call.evaluator.type_named(text, call.span)?;
    let value = call.get(1);
    match (ty.test(value), call.block) {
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
            let actual =
                detailed(value).and_then(|it| call.evaluator.type_named(&it, call.span).ok());
            let actual =
                actual.map_or_else(|| opaque::derived("type", &[value]), |it| it.value.clone());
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

pub(super) fn type_of(call: &mut Call<'_, '_>, fidelity: &str) -> Outcome<Value> {
    let value = call.get(0);
    let text = match fidelity {
        "detailed" => detailed(value),
        "generalized" => generalized(value).map(|it| it.to_string()),
        _ => detailed(value).filter(|_| !matches!(view(value), View::Array(_) | View::Hash(_))),
    };
    // The text of a type is not a secret.
    let text = text.filter(|_| !marks_in(value).contains(SECRET)).ok_or(Stop::Unsupported)?;
    Ok(call.evaluator.type_named(&text, call.span)?.value.clone())
}

fn detailed(value: &Value) -> Option<String> {
    if marks_in(value) != Marks::NONE {
        return None;
    }
    Some(match view(value) {
        View::Undef => "Undef".to_owned(),
        View::Default => "Default".to_owned(),
        View::Bool(bool) => format!("Boolean[{bool}]"),
        View::Int(number) => format!("Integer[{number}, {number}]"),
        View::Float(_) => format!("Float[{0}, {0}]", Text::of(value).text),
        View::String(_) => "String".to_owned(),
        View::Regexp(source) => format!("Regexp[/{source}/]"),
        View::Array(list) if list.is_empty() => "Array[0, 0]".to_owned(),
        View::Hash(map) if map.is_empty() => "Hash[0, 0]".to_owned(),
        View::Array(list) => {
            format!("Tuple[{}]", list.iter().map(detailed).collect::<Option<Vec<_>>>()?.join(", "))
        }
        View::Hash(map) => {
            let field = |it: &strata_value::Entry| {
                let key = quoted(it.key.as_str()?);
                let key = if value::is_undef(&it.value) { format!("NotUndef[{key}]") } else { key };
                Some(format!("{key} => {}", detailed(&it.value)?))
            };
            format!("Struct[{{{}}}]", map.iter().map(field).collect::<Option<Vec<_>>>()?.join(", "))
        }
        _ => return None,
    })
}

/// Only collections whose elements are all of one kind have a type here.
///
/// Puppet gives different strings the range of their lengths, so they count as different kinds.
fn generalized(value: &Value) -> Option<Type> {
    let common = |values: &[Value]| {
        let (first, rest) = values.split_first()?;
        let ty = generalized(first)?;
        let has_strings = ty.to_string().contains("String");
        let is_alike = |it: &Value| {
            if has_strings { it == first } else { generalized(it).as_ref() == Some(&ty) }
        };
        rest.iter().all(is_alike).then(|| Box::new(ty))
    };
    Some(match view(value) {
        View::Undef => Type::Undef,
        View::Bool(_) => Type::Boolean(None),
        View::Int(_) => Type::Integer(Range::ALL),
        View::Float(_) => Type::Float(Range::ALL),
        View::String(_) => Type::String(Range::ALL),
        View::Array(list) => Type::Array(common(list)?, Range::ALL),
        View::Hash(map) => {
            let (keys, values): (Vec<_>, Vec<_>) =
                map.iter().map(|it| (value::key_value(it), it.value.clone())).unzip();
            Type::Hash(common(&keys)?, common(&values)?, Range::ALL)
        }
        _ => return None,
    })
}
