//! Copies and joins strings with their pieces, and pads them.

use super::{counted, encoding, glance, keywords, operand, positional};
use crate::errors::{ARGUMENT_ERROR, RANGE_ERROR};
use crate::{Call, Encoding, MANY, Method, Result, Text, Type, Value, View, Vm, method};

pub(super) const CLASS_METHODS: &[Method] = &[
    method("new", 0..=MANY, new),
    method("try_convert", 1..=1, |vm, call| {
        Ok(super::is_string(vm, call.get(0))?.then_some(call.get(0)).into())
    }),
];

pub(super) const METHODS: &[Method] = &[
    method("to_s to_str", 0..=0, |_, call| Ok(call.this)),
    method("freeze", 0..=0, |vm, call| Ok(vm.freeze(call.this))),
    method("+@", 0..=0, |vm, call| {
        if vm.is_frozen(call.this) { vm.copy_string(call.this) } else { Ok(call.this) }
    }),
    method("-@", 0..=0, |vm, call| {
        Ok(if vm.is_frozen(call.this) { call.this } else { vm.freeze(vm.copy_string(call.this)?) })
    }),
    method("+", 1..=1, |vm, call| {
        let sum = vm.copy_string(call.this)?;
        vm.append(sum, call.get(0)).map(|()| sum)
    }),
    method("<<", 1..=1, |vm, call| push(vm, call.this, call.get(0))),
    method("concat", 0..=MANY, concat),
    method("prepend", 0..=MANY, prepend),
    method("replace initialize_copy", 1..=1, |vm, call| {
        vm.check_unfrozen(call.this)?;
        vm.replace_string(call.this, call.get(0)).map(|()| call.this)
    }),
    method("clear", 0..=0, |vm, call| {
        let empty = vm.reading(|| glance(vm, call.this)).0?.part(0..0);
        vm.set_text(call.this, empty).map(|()| call.this)
    }),
    method("*", 1..=1, repeat),
    method("ljust rjust center", 1..=2, justify),
];

fn new(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let [name, _] = keywords(vm, call, ["encoding", "capacity"])?;
    let string = match positional(vm, call, 0..=1)? {
        [original] => vm.copy_string(*original)?,
        _ => vm.string(Text::new(Vec::new(), Encoding::Binary).declared()),
    };
    if vm.is_nil(name)? { Ok(string) } else { encoding::force(vm, string, name) }
}

/// Appends a string, or the character with a code.
fn push(vm: &Vm<'_>, string: Value, mut more: Value) -> Result {
    if !more.is_opaque() && vm.type_of(more)? == Type::Integer {
        let text = vm.reading(|| glance(vm, string)).0?;
        more = vm.traced(|| {
            let View::Integer(code) = vm.view(more)? else {
                return Err(vm.error(&RANGE_ERROR, "bignum out of char range"));
            };
            let character = encoding::character(vm, &text, code)?;
            Ok(vm.string(
                character
                    .ok_or_else(|| vm.error_in_own_words(&RANGE_ERROR, "out of char range"))?,
            ))
        })?;
    }
    vm.append(string, more).map(|()| string)
}

fn concat(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.check_unfrozen(call.this)?;
    if let [more] = call.arguments {
        return push(vm, call.this, *more);
    }
    // The receiver may be among the arguments.
    let sum = vm.copy_string(call.this)?;
    for more in call.arguments {
        vm.spend(1)?;
        push(vm, sum, *more)?;
    }
    vm.replace_string(call.this, sum).map(|()| call.this)
}

fn prepend(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.check_unfrozen(call.this)?;
    let sum = vm.empty_like(call.this)?;
    for more in call.arguments.iter().chain([&call.this]) {
        vm.spend(1)?;
        vm.append(sum, *more)?;
    }
    vm.replace_string(call.this, sum).map(|()| call.this)
}

/// Doubles the product for each bit of the count.
fn repeat(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let count = vm.integer(call.get(0))?;
    if count < 0 {
        return Err(vm.error(&ARGUMENT_ERROR, "negative argument"));
    }
    let product = vm.empty_like(call.this)?;
    for bit in (0..count.cast_unsigned().bit_width()).rev() {
        vm.spend(1)?;
        vm.append_as_it_is(product, product)?;
        if (count >> bit) & 1 == 1 {
            vm.append_as_it_is(product, call.this)?;
        }
    }
    Ok(product)
}

/// The padding reveals the length, so this reads the string.
fn justify(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = counted(vm, call.this)?;
    let width = usize::try_from(vm.integer(call.get(0))?).unwrap_or(0);
    let filler = call.optional(1).map_or_else(|| Ok(" ".into()), |it| operand(vm, &text, it))?;
    let length = filler.length();
    if length == 0 {
        return Err(vm.error(&ARGUMENT_ERROR, "zero width padding"));
    }
    let missing = width.saturating_sub(text.length());
    vm.check_bytes((missing / length).saturating_mul(filler.size()).saturating_add(text.size()))?;
    let before = match call.word() {
        "ljust" => 0,
        "rjust" => missing,
        _ => missing / 2,
    };
    let padding = |count: usize| {
        let mut bytes = filler.bytes().repeat(count / length);
        bytes.extend(&filler.bytes()[..filler.offset_of(count % length)]);
        bytes
    };
    let bytes = [&padding(before), text.bytes(), &padding(missing - before)].concat();
    Ok(vm.string(if filler.is_ascii() || missing == 0 { text } else { filler }.with_bytes(bytes)))
}
