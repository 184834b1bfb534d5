//! `Array#pack`

use base64ct::{Base64, Encoding as _};
use dashu_int::IBig;

use super::{Directive, Field, Number, directives, place_of_digit};
use crate::core::string::{keywords, positional};
use crate::errors::ARGUMENT_ERROR;
use crate::{Call, Encoding, Result, Ruby, Text, Value, View, Vm};

pub(super) fn pack(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    keywords(vm, call, [])?;
    let directives = directives(vm, positional(vm, call, 1..=1)?[0])?;
    let items = vm.items(call.this)?;
    let mut rest = items.iter();
    let mut out = Vec::new();
    for directive in &directives {
        let wanted = match directive.field {
            Field::Number { .. } | Field::CodePoint => directive.count.unwrap_or(rest.len()),
            Field::Null => {
                fill(vm, &mut out, directive.count.unwrap_or(0), 0)?;
                0
            }
            _ => 1,
        };
        for _ in 0..wanted {
            vm.spend(1)?;
            let item = rest.next().ok_or_else(|| vm.error(&ARGUMENT_ERROR, "too few arguments"))?;
            write(vm, directive, *item, &mut out)?;
            vm.check_bytes(out.len())?;
        }
    }
    // The first directive that can write more than ASCII decides the encoding.
    Ok(vm.string(match directives.iter().map(|it| it.field).find(|it| *it != Field::Base64) {
        None | Some(Field::CodePoint) => Text::new(out, Encoding::Utf8),
        Some(_) => Text::new(out, Encoding::Binary).declared(),
    }))
}

/// Reads the last 64 bits of an integer.
pub(crate) fn low_bits(ruby: &Ruby, value: Value) -> Result<u64> {
    match ruby.view(value)? {
        View::Big(number) => Ok(u64::try_from(&*number & IBig::from(u64::MAX)).unwrap_or_default()),
        View::Nil => Err(ruby.no_conversion(value, "Integer", "to_int")),
        _ => Ok(ruby.integer(value)?.cast_unsigned()),
    }
}

fn write(ruby: &Ruby, directive: &Directive, item: Value, out: &mut Vec<u8>) -> Result<()> {
    let unsupported = || ruby.unsupported("this value in `pack`");
    let text = || if ruby.is_nil(item)? { Ok(Text::from("")) } else { ruby.text(item) };
    let start = out.len();
    match directive.field {
        Field::Number { kind, size, is_big_endian } => {
            let bits = if kind == Number::Float {
                float_bits(&ruby.view(item)?, size).ok_or_else(unsupported)?
            } else {
                low_bits(ruby, item)?
            };
            out.extend(&bits.to_le_bytes()[..size]);
            if is_big_endian {
                out[start..].reverse();
            }
        }
        Field::CodePoint => {
            let View::Integer(code) = ruby.view(item)? else { return Err(unsupported()) };
            let character =
                u32::try_from(code).ok().and_then(char::from_u32).ok_or_else(unsupported)?;
            out.extend(character.encode_utf8(&mut [0; 4]).bytes());
        }
        Field::Bytes(letter) => {
            let text = text()?;
            let width = directive.count.unwrap_or(text.size() + usize::from(letter == 'Z'));
            out.extend(text.bytes().iter().take(width));
            fill(
                ruby,
                out,
                width.saturating_sub(text.size()),
                if letter == 'A' { b' ' } else { 0 },
            )?;
        }
        Field::Digits { bits, is_high_first } => {
            let text = text()?;
            let digits = text
                .bytes()
                .get(..directive.count.unwrap_or(text.size()))
                .ok_or_else(unsupported)?;
            fill(ruby, out, digits.len().div_ceil(8 / bits), 0)?;
            for (index, digit) in digits.iter().enumerate() {
                let digit = char::from(*digit).to_digit(1 << bits).ok_or_else(unsupported)?;
                let (at, shift) = place_of_digit(index, bits, is_high_first);
                out[start + at] |= (digit as u8) << shift;
            }
        }
        Field::Base64 => {
            let (line, ending) = match directive.count {
                Some(0) => (usize::MAX, ""),
                None | Some(1 | 2) => (45, "\n"),
                Some(count) => (count / 3 * 3, "\n"),
            };
            for chunk in ruby.text(item)?.bytes().chunks(line) {
                ruby.spend(1)?;
                out.extend(Base64::encode_string(chunk).bytes().chain(ending.bytes()));
            }
        }
        Field::Null => {}
    }
    Ok(())
}

fn float_bits(view: &View, size: usize) -> Option<u64> {
    let number = match *view {
        View::Float(number) if !number.is_nan() => number,
        View::Integer(number) => i32::try_from(number).ok()?.into(),
        _ => return None,
    };
    Some(if size == 4 { (number as f32).to_bits().into() } else { number.to_bits() })
}

fn fill(ruby: &Ruby, out: &mut Vec<u8>, count: usize, byte: u8) -> Result<()> {
    ruby.check_bytes(out.len().saturating_add(count))?;
    ruby.spend(count / 32)?;
    out.resize(out.len() + count, byte);
    Ok(())
}
