//! `String#unpack`

use base64ct::{Base64, Encoding as _};

use super::{Directive, Field, Number, directives, place_of_digit};
use crate::core::string::{keywords, positional, yield_or_list};
use crate::errors::ARGUMENT_ERROR;
use crate::{Call, Encoding, Result, Ruby, Text, Value, Vm};

pub(super) fn unpack(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let [offset] = keywords(vm, call, ["offset"])?;
    let directives = directives(vm, positional(vm, call, 1..=1)?[0])?;
    let text = vm.text(call.this)?;
    vm.spend(text.size() / 4)?;
    let offset = if call.has_keywords { vm.integer(offset)? } else { 0 };
    let offset = usize::try_from(offset)
        .map_err(|_| vm.error(&ARGUMENT_ERROR, "offset can't be negative"))?;
    let mut rest = text
        .bytes()
        .get(offset..)
        .ok_or_else(|| vm.error(&ARGUMENT_ERROR, "offset outside of string"))?;
    let wants_one = call.word() == "unpack1";
    let mut items = Vec::new();
    for directive in &directives {
        let is_number = matches!(directive.field, Field::Number { .. });
        let repeats = is_number || directive.field == Field::CodePoint;
        // Only an array has nil for each number that is missing.
        let pads = is_number && directive.count.is_some() && !wants_one && call.block.is_none();
        for _ in 0..if repeats { directive.count.unwrap_or(usize::MAX) } else { 1 } {
            vm.spend(1)?;
            match read(vm, directive, &mut rest)? {
                Some(item) if wants_one => return Ok(item),
                None if !pads => break,
                item => items.push(item.into()),
            }
            vm.check_elements(items.len())?;
        }
    }
    let list = yield_or_list(vm, call, items.into_iter())?;
    Ok(if wants_one || call.block.is_some() { Value::NIL } else { list })
}

fn read(ruby: &Ruby, directive: &Directive, rest: &mut &[u8]) -> Result<Option<Value>> {
    let bytes = *rest;
    let binary = |bytes: Vec<u8>| ruby.string(Text::new(bytes, Encoding::Binary).declared());
    let (item, used) = match directive.field {
        Field::Number { size, .. } if bytes.len() < size => return Ok(None),
        Field::Number { kind, size, is_big_endian } => {
            (number(ruby, &bytes[..size], kind, is_big_endian)?, size)
        }
        Field::CodePoint => {
            let Some(chunk) = bytes[..bytes.len().min(4)].utf8_chunks().next() else {
                return Ok(None);
            };
            let first = chunk
                .valid()
                .chars()
                .next()
                .ok_or_else(|| ruby.unsupported("`unpack` of invalid UTF-8"))?;
            (i64::from(u32::from(first)).into(), first.len_utf8())
        }
        Field::Bytes(letter) => {
            let field = &bytes[..bytes.len().min(directive.count.unwrap_or(usize::MAX))];
            let end = match letter {
                'A' => field.iter().rposition(|it| !matches!(it, 0 | b' ')).map_or(0, |at| at + 1),
                'Z' => memchr::memchr(0, field).unwrap_or(field.len()),
                _ => field.len(),
            };
            let ends_at_null = letter == 'Z' && directive.count.is_none() && end < field.len();
            (binary(field[..end].to_vec()), if ends_at_null { end + 1 } else { field.len() })
        }
        Field::Digits { bits, is_high_first } => {
            let count = directive.count.unwrap_or(usize::MAX).min(bytes.len() * 8 / bits);
            ruby.check_bytes(count)?;
            let mut digits = String::with_capacity(count);
            for index in 0..count {
                let (at, shift) = place_of_digit(index, bits, is_high_first);
                digits.extend(char::from_digit(u32::from(bytes[at] >> shift) % (1 << bits), 16));
            }
            (ruby.string(digits), count.div_ceil(8 / bits))
        }
        Field::Base64 => (binary(base64(ruby, bytes, directive.count == Some(0))?), bytes.len()),
        Field::Null => {
            *rest = bytes
                .get(directive.count.unwrap_or(bytes.len())..)
                .ok_or_else(|| ruby.error(&ARGUMENT_ERROR, "x outside of string"))?;
            return Ok(None);
        }
    };
    *rest = &bytes[used..];
    Ok(Some(item))
}

fn number(ruby: &Ruby, bytes: &[u8], kind: Number, is_big_endian: bool) -> Result {
    let append = |bits: u64, byte: &u8| (bits << 8) | u64::from(*byte);
    let bits =
        if is_big_endian { bytes.iter().fold(0, append) } else { bytes.iter().rfold(0, append) };
    let unused = 64 - 8 * bytes.len();
    match kind {
        Number::Unsigned => ruby.big(bits.into()),
        Number::Signed => Ok(((bits << unused).cast_signed() >> unused).into()),
        Number::Float if bytes.len() == 4 => Ok(f64::from(f32::from_bits(bits as u32)).into()),
        Number::Float => Ok(f64::from_bits(bits).into()),
    }
}

fn base64(ruby: &Ruby, text: &[u8], is_strict: bool) -> Result<Vec<u8>> {
    if !is_strict {
        return Ok(strata_value::base64::decode_leniently(text));
    }
    let bytes = Base64::decode_vec(&String::from_utf8_lossy(text));
    bytes.map_err(|_| ruby.error(&ARGUMENT_ERROR, "invalid base64"))
}
