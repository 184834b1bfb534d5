//! Numbers from strings. `to_i` and `to_f` take as much as they can, while `Integer` and `Float` need all of it.

use dashu_int::IBig;

use super::Number;
use crate::core::integer::check_bits;
use crate::errors::{ARGUMENT_ERROR, TYPE_ERROR};
use crate::{Call, Method, Result, Ruby, Stop, Type, Value, Vm, method};

/// Ruby cuts a longer float short.
const MAX_FLOAT_BYTES: usize = 59;

/// Those of `Kernel`.
pub(crate) const FUNCTIONS: &[Method] = &[
    method("Integer", 0..=crate::MANY, |vm, call| {
        convert(vm, call, 2, |given| to_integer(vm, given[0], given.get(1).copied().into()))
    }),
    method("Float", 0..=crate::MANY, |vm, call| {
        convert(vm, call, 1, |given| to_float(vm, given[0]))
    }),
];

pub(crate) const OF_STRING: &[Method] = &[
    method("to_i", 0..=1, |vm, call| {
        match call.optional(0).map_or(Ok(10), |it| vm.integer(it))? {
            0 => leading_integer(vm, call.this, Base::Default(10)),
            // Ruby may find the end of the string before it looks at the base.
            1 | 37.. if vm.text(call.this)?.bytes().trim_ascii().len() < 2 => {
                Err(vm.unsupported("an invalid radix"))
            }
            base => leading_integer(vm, call.this, Base::Fixed(radix(vm, base)?)),
        }
    }),
    method("hex", 0..=0, |vm, call| leading_integer(vm, call.this, Base::Fixed(16))),
    method("oct", 0..=0, |vm, call| leading_integer(vm, call.this, Base::Default(8))),
    method("to_f", 0..=0, |vm, call| {
        Ok(Scanner::new(vm.text(call.this)?.bytes()).float(vm)?.unwrap_or(0.0).into())
    }),
];

#[derive(Clone, Copy)]
enum Base {
    Fixed(u32),
    /// A prefix such as `0x` or `0` chooses another.
    Default(u32),
}

pub(crate) fn radix(ruby: &Ruby, base: i64) -> Result<u32> {
    match i32::try_from(base) {
        Ok(base @ 2..=36) => Ok(base.unsigned_abs()),
        Ok(_) => Err(ruby.error(&ARGUMENT_ERROR, format!("invalid radix {base}"))),
        Err(_) => Err(ruby.unsupported("a huge radix")),
    }
}

fn leading_integer(ruby: &Ruby, string: Value, base: Base) -> Result {
    ruby.big(Scanner::new(ruby.text(string)?.bytes()).integer(ruby, base)?.unwrap_or_default())
}

/// Handles `exception: false`.
fn convert(vm: &Vm<'_>, call: &Call<'_>, most: usize, run: impl Fn(&[Value]) -> Result) -> Result {
    let (positional, [raises]) = vm.keywords(call, ["exception"])?;
    vm.check_arity(positional.len(), &(1..=most))?;
    let raises = raises.unwrap_or(true.into());
    if vm.type_of(raises)? != Type::Bool {
        return Err(vm.error_in_own_words(&ARGUMENT_ERROR, "`exception` must be true or false"));
    }
    match run(positional) {
        Err(Stop::Raise(_)) if !vm.is_true(raises)? => Ok(Value::NIL),
        result => result,
    }
}

fn to_integer(vm: &Vm<'_>, value: Value, base: Value) -> Result {
    let base = match if vm.is_nil(base)? { Number::Small(0) } else { Number::of(vm, base)? } {
        Number::Small(0) => Base::Default(10),
        Number::Small(base @ 2..=36) => Base::Fixed(radix(vm, base)?),
        _ => return Err(vm.unsupported("an invalid radix")),
    };
    match (vm.type_of(value)?, base) {
        (Type::String, _) => vm.big(whole_string(vm, value, "Integer", |it| it.integer(vm, base))?),
        (Type::Object, _) => Err(vm.unsupported("`Integer` of an object")),
        (_, Base::Fixed(_)) => {
            Err(vm.error(&ARGUMENT_ERROR, "base specified for non string value"))
        }
        (Type::Integer | Type::Float, _) => vm.big(Number::of(vm, value)?.whole(vm)?),
        _ => Err(cannot_convert(vm, value, "Integer")?),
    }
}

pub(super) fn to_float(vm: &Vm<'_>, value: Value) -> Result {
    let scan = |scanner: &mut Scanner<'_>| {
        if !scanner.is_hexadecimal() {
            return scanner.float(vm);
        }
        let is_plain = scanner.rest[2..].iter().all(u8::is_ascii_hexdigit);
        match scanner.integer(vm, Base::Fixed(16))?.map(|it| it.to_f64().value()) {
            Some(number) if is_plain && (1.0..1e15).contains(&number.abs()) => Ok(Some(number)),
            _ => Err(vm.unsupported("a hexadecimal float")),
        }
    };
    match vm.type_of(value)? {
        Type::String => Ok(whole_string(vm, value, "Float", scan)?.into()),
        Type::Object => Err(vm.unsupported("`Float` of an object")),
        Type::Integer | Type::Float => Ok(Number::of(vm, value)?.float().into()),
        _ => Err(cannot_convert(vm, value, "Float")?),
    }
}

pub(super) fn cannot_convert(ruby: &Ruby, value: Value, wanted: &str) -> Result<Stop> {
    if ["to_f", "to_i", "to_int"].iter().any(|it| ruby.has_written_method(value, it)) {
        return Err(ruby.unsupported("a custom conversion to a number"));
    }
    let given = ruby.kind_name(value)?;
    Ok(ruby.error(&TYPE_ERROR, format!("can't convert {given} into {wanted}")))
}

fn whole_string<T>(
    vm: &Vm<'_>,
    string: Value,
    function: &str,
    scan: impl FnOnce(&mut Scanner<'_>) -> Result<Option<T>>,
) -> Result<T> {
    let text = vm.text(string)?;
    let mut scanner = Scanner::new(text.bytes());
    if let Some(number) = scan(&mut scanner)?
        && after_space(scanner.rest).is_empty()
    {
        return Ok(number);
    }
    let message = format!("invalid value for {function}(): {}", vm.shown(string)?);
    // `Float` quotes the bytes without their encoding, and a null byte has its own message.
    if text.bytes().iter().all(|it| matches!(it, b' '..=b'~' | b'\t' | b'\n')) {
        return Err(vm.error(&ARGUMENT_ERROR, message));
    }
    Err(vm.error_in_own_words(&ARGUMENT_ERROR, message))
}

fn after_space(mut bytes: &[u8]) -> &[u8] {
    while let [b' ' | b'\t'..=b'\r', rest @ ..] = bytes {
        bytes = rest;
    }
    bytes
}

struct Scanner<'a> {
    rest: &'a [u8],
    /// The number so far, as Rust reads it.
    taken: String,
}

impl<'a> Scanner<'a> {
    /// Starts after the sign.
    fn new(bytes: &'a [u8]) -> Self {
        let mut scanner = Self { rest: after_space(bytes), taken: String::new() };
        if let [b'+' | b'-', ..] = scanner.rest {
            scanner.take(1);
        }
        scanner
    }

    fn take(&mut self, count: usize) {
        self.taken.extend(self.rest[..count].iter().map(|it| char::from(*it)));
        self.rest = &self.rest[count..];
    }

    const fn is_hexadecimal(&self) -> bool {
        matches!(self.rest, [b'0', b'x' | b'X', ..])
    }

    /// Takes digits with single underscores between them, and counts them.
    fn digits(&mut self, radix: u32) -> usize {
        let mut count = 0;
        loop {
            match self.rest {
                [b'_', next, ..] if count > 0 && char::from(*next).is_digit(radix) => {
                    self.rest = &self.rest[1..];
                }
                [next, ..] if char::from(*next).is_digit(radix) => {}
                _ => return count,
            }
            self.take(1);
            count += 1;
        }
    }

    fn integer(&mut self, ruby: &Ruby, base: Base) -> Result<Option<IBig>> {
        let prefix = match self.rest {
            [b'0', b'b' | b'B', ..] => Some(2),
            [b'0', b'o' | b'O', ..] => Some(8),
            [b'0', b'd' | b'D', ..] => Some(10),
            _ => self.is_hexadecimal().then_some(16),
        };
        let radix = match base {
            Base::Default(_) if self.rest.starts_with(b"0") => prefix.unwrap_or(8),
            Base::Default(radix) | Base::Fixed(radix) => radix,
        };
        if prefix == Some(radix) {
            self.rest = &self.rest[2..];
        }
        check_bits(ruby, self.digits(radix) * radix.ilog2() as usize)?;
        Ok(IBig::from_str_radix(&self.taken, radix).ok())
    }

    fn float(&mut self, ruby: &Ruby) -> Result<Option<f64>> {
        if self.is_hexadecimal() && !self.taken.is_empty() {
            return Err(ruby.unsupported("a hexadecimal float"));
        }
        self.digits(10);
        if let [b'.', b'0'..=b'9', ..] = self.rest {
            self.take(1);
            self.digits(10);
        }
        match self.rest {
            [b'e' | b'E', b'0'..=b'9', ..] => self.take(1),
            [b'e' | b'E', b'+' | b'-', b'0'..=b'9', ..] => self.take(2),
            _ => {}
        }
        self.digits(10);
        if self.taken.len() > MAX_FLOAT_BYTES {
            return Err(ruby.unsupported("a float with so many digits"));
        }
        Ok(self.taken.parse().ok())
    }
}
