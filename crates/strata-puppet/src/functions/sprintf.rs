//! `sprintf`, which is Ruby's `format`.

use strata_puppet_types::{Range, Type};
use strata_value::{Key, Value};

use super::Call;
use crate::eval::budget::check_length;
use crate::eval::stop::{Outcome, Stop};
use crate::value::text::ruby;
use crate::value::{View, view, without_secrecy};

pub(super) fn sprintf(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let mut rest = call.string(0)?;
    let mut arguments = call.arguments[1..].iter();
    let mut text = String::new();
    while let Some((before, directive)) = rest.split_once('%') {
        text.push_str(before);
        let end =
            directive.find(|it| !"-+ #0123456789.*$".contains(it)).ok_or(Stop::Unsupported)?;
        // `%2$s` takes the second argument, and `%*d` takes its width from the next one.
        let (position, flags) = match directive[..end].split_once('$') {
            Some((position, flags)) => {
                (Some(position.parse().map_err(|_| Stop::Unsupported)?), flags)
            }
            None => (None, &directive[..end]),
        };
        let mut flags = flags.to_owned();
        while flags.contains('*') {
            let width = arguments.next().and_then(Value::as_int).ok_or(Stop::Unsupported)?;
            flags = flags.replacen('*', &width.to_string(), 1);
        }
        rest = &directive[end..];
        if let Some(after) = rest.strip_prefix('%').filter(|_| flags.is_empty()) {
            text.push('%');
            rest = after;
            continue;
        }
        // `%{name}` and `%<name>5d` take an entry of a hash.
        let mut letter = None;
        let value = if rest.starts_with(['{', '<']) {
            letter = rest.starts_with('{').then_some('s');
            let (name, after) = rest[1..].split_once(['}', '>']).ok_or(Stop::Unsupported)?;
            let more = if letter.is_some() {
                0
            } else {
                after.find(char::is_alphabetic).ok_or(Stop::Unsupported)?
            };
            flags.push_str(&after[..more]);
            rest = &after[more..];
            call.hash(1)?
                .get(Key::new(name))
                .ok_or_else(|| call.error("names a key that its hash lacks"))?
        } else if let Some(position @ 1_usize..) = position {
            call.arguments.get(position).ok_or(Stop::Unsupported)?
        } else {
            arguments.next().ok_or_else(|| call.error("has too few arguments for its format"))?
        };
        if letter.is_none() {
            letter = rest.chars().next().filter(char::is_ascii);
            rest = rest.get(1..).unwrap_or_default();
        }
        text.push_str(&formatted(
            call,
            &flags,
            letter.ok_or(Stop::Unsupported)?,
            &without_secrecy(value),
        )?);
        check_length(text.len(), call.span)?;
    }
    Ok(Value::string(text + rest))
}

/// Converts the value as the letter wants, and leaves the layout to `String.new`.
fn formatted(call: &Call<'_, '_>, flags: &str, letter: char, value: &Value) -> Outcome<String> {
    let number = |ty: Type| {
        let is_numeric = matches!(view(value), View::Int(_) | View::Float(_) | View::String(_));
        let converted = ty.instance(value, &[]).ok().filter(|_| is_numeric);
        converted.ok_or_else(|| call.error(&format!("cannot format an argument with `%{letter}`")))
    };
    let (value, letter) = match (letter, view(value)) {
        ('s', _) => return padded(&ruby(value), flags),
        ('c', View::Int(code)) => {
            let char =
                u32::try_from(code).ok().and_then(char::from_u32).ok_or(Stop::Unsupported)?;
            return padded(&char.to_string(), flags);
        }
        ('d' | 'i' | 'u', View::Float(float)) => (super::numbers::whole(float.floor())?, 'd'),
        ('d' | 'i' | 'u', _) => (number(Type::Integer(Range::ALL))?, 'd'),
        ('x' | 'X' | 'o' | 'b' | 'B', _) => (number(Type::Integer(Range::ALL))?, letter),
        ('f' | 'e' | 'E' | 'g' | 'G', _) => (number(Type::Float(Range::ALL))?, letter),
        _ => return Err(Stop::Unsupported),
    };
    let text =
        Type::String(Range::ALL).instance(&value, &[Value::string(format!("%{flags}{letter}"))]);
    text.map(|text| ruby(&text)).map_err(|_| Stop::Unsupported)
}

fn padded(text: &str, flags: &str) -> Outcome<String> {
    const MAX_WIDTH: usize = 10_000;
    let numbers = flags.trim_start_matches(['-', '+', ' ', '#', '0']);
    let (width, precision) =
        numbers.split_once('.').map_or((numbers, None), |(width, it)| (width, Some(it)));
    let number = |digits: &str| {
        format!("0{digits}").parse().ok().filter(|it| *it <= MAX_WIDTH).ok_or(Stop::Unsupported)
    };
    let text: String = text.chars().take(precision.map_or(Ok(usize::MAX), number)?).collect();
    let width = number(width)?;
    Ok(if flags.contains('-') { format!("{text:<width$}") } else { format!("{text:>width$}") })
}
