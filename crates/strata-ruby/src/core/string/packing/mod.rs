//! `Array#pack` and `String#unpack`, as on a little-endian system with 64 bits.

mod pack;
mod unpack;

pub(super) use pack::low_bits;

use crate::{MANY, Method, Result, Ruby, Value, method};

/// Those of `Array`.
pub(crate) const PACKING: &[Method] = &[method("pack", 0..=MANY, pack::pack)];

pub(super) const METHODS: &[Method] = &[method("unpack unpack1", 0..=MANY, unpack::unpack)];

struct Directive {
    field: Field,
    /// `None` for `*`.
    count: Option<usize>,
}

#[derive(Clone, Copy, PartialEq)]
enum Field {
    Number {
        kind: Number,
        size: usize,
        is_big_endian: bool,
    },
    /// With its letter: `a`, `A` or `Z`.
    Bytes(char),
    /// Binary or hexadecimal digits.
    Digits {
        bits: usize,
        is_high_first: bool,
    },
    CodePoint,
    Base64,
    Null,
}

#[derive(Clone, Copy, PartialEq)]
enum Number {
    Signed,
    Unsigned,
    Float,
}

fn directives(ruby: &Ruby, template: Value) -> Result<Vec<Directive>> {
    let template = ruby.str(template)?;
    ruby.spend(template.len())?;
    parse(&template).ok_or_else(|| ruby.unsupported("this directive of `pack` or `unpack`"))
}

fn parse(mut rest: &str) -> Option<Vec<Directive>> {
    let mut directives = Vec::new();
    loop {
        let mut chars = rest.trim_ascii_start().chars();
        let Some(letter) = chars.next() else { return Some(directives) };
        rest = chars.as_str();
        let field = field(letter, take(&mut rest, "_!<>"))?;
        let count = match take(&mut rest, "*0123456789") {
            "" => Some(1),
            "*" => None,
            digits => Some(digits.parse::<u32>().ok()? as usize),
        };
        directives.push(Directive { field, count });
    }
}

fn take<'t>(rest: &mut &'t str, allowed: &str) -> &'t str {
    let taken;
    (taken, *rest) = rest.split_at(rest.find(|c| !allowed.contains(c)).unwrap_or(rest.len()));
    taken
}

fn field(letter: char, modifiers: &str) -> Option<Field> {
    if !modifiers.is_empty() && !"sSiIlLqQjJ".contains(letter)
        || modifiers.matches(['<', '>']).count() > 1
    {
        return None;
    }
    let size = match letter {
        'a' | 'A' | 'Z' => return Some(Field::Bytes(letter)),
        'b' | 'B' => return Some(Field::Digits { bits: 1, is_high_first: letter == 'B' }),
        'h' | 'H' => return Some(Field::Digits { bits: 4, is_high_first: letter == 'H' }),
        'U' => return Some(Field::CodePoint),
        'm' => return Some(Field::Base64),
        'x' => return Some(Field::Null),
        'c' | 'C' => 1,
        's' | 'S' | 'n' | 'v' => 2,
        'l' | 'L' if modifiers.contains(['_', '!']) => 8,
        'i' | 'I' | 'l' | 'L' | 'N' | 'V' | 'f' | 'F' | 'e' | 'g' => 4,
        'q' | 'Q' | 'j' | 'J' | 'd' | 'D' | 'E' | 'G' => 8,
        _ => return None,
    };
    let kind = match letter {
        'c' | 's' | 'i' | 'l' | 'q' | 'j' => Number::Signed,
        'd'..='g' | 'D'..='G' => Number::Float,
        _ => Number::Unsigned,
    };
    Some(Field::Number {
        kind,
        size,
        is_big_endian: "nNgG".contains(letter) || modifiers.contains('>'),
    })
}

/// Returns the byte that holds a digit, and how far the digit is shifted in it.
const fn place_of_digit(index: usize, bits: usize, is_high_first: bool) -> (usize, usize) {
    let offset = index * bits % 8;
    (index * bits / 8, if is_high_first { 8 - bits - offset } else { offset })
}
