//! Counts with strings of ASCII characters.

use super::end_edit;
use crate::core::enumerator;
use crate::{Call, Method, Result, Ruby, Text, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("succ succ! next next!", 0..=0, |vm, call| {
        let text = ascii(vm, call.this)?;
        end_edit(vm, call, vm.string(successor(vm, &text)?), true)
    }),
    method("upto", 1..=2, up_to),
];

fn ascii(ruby: &Ruby, value: Value) -> Result<Text> {
    Some(ruby.text(value)?)
        .filter(Text::is_ascii)
        .ok_or_else(|| ruby.unsupported("counting beyond ASCII"))
}

/// Adds one to the last letter or digit: `az` becomes `ba`, and `zz` becomes `aaa`.
///
/// The carry crosses other characters only between two letters or two digits. So `1.9` becomes `2.0`,
/// but `a-9` becomes `a-10`. In a string without either, the last byte counts.
fn successor(ruby: &Ruby, text: &Text) -> Result<Text> {
    let mut bytes = text.bytes().to_vec();
    let mut wrapped: Option<usize> = None;
    for (at, byte) in text.bytes().iter().enumerate().rev() {
        if !byte.is_ascii_alphanumeric() {
            continue;
        }
        if wrapped
            .is_some_and(|it| it > at + 1 && bytes[it].is_ascii_digit() != byte.is_ascii_digit())
        {
            break;
        }
        bytes[at] = match byte {
            b'9' => b'0',
            b'z' => b'a',
            b'Z' => b'A',
            _ => byte + 1,
        };
        if bytes[at] > *byte {
            return Ok(text.with_bytes(bytes));
        }
        wrapped = Some(at);
    }
    match (wrapped, bytes.last_mut()) {
        (Some(at), _) => bytes.insert(at, if bytes[at] == b'0' { b'1' } else { bytes[at] }),
        (None, Some(0x7f)) => return Err(ruby.unsupported("counting beyond ASCII")),
        (None, Some(last)) => *last += 1,
        (None, None) => {}
    }
    Ok(text.with_bytes(bytes))
}

fn up_to(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let mut current = ascii(vm, call.this)?;
    let end = ascii(vm, call.get(0))?;
    let excludes_end = vm.is_true(call.get(1))?;
    if let ([first], [last]) = (current.bytes(), end.bytes()) {
        for byte in *first..last + u8::from(!excludes_end) {
            vm.call_block(block, &[vm.string(current.with_bytes([byte]))])?;
        }
        return Ok(call.this);
    }
    if let (Some(first), Some(last)) = (numeral(vm, &current)?, numeral(vm, &end)?) {
        let width = current.size();
        for number in (first..=last).filter(|it| !excludes_end || *it < last) {
            vm.call_block(block, &[vm.string(format!("{number:0width$}"))])?;
        }
        return Ok(call.this);
    }
    let order = current.bytes().cmp(end.bytes());
    let past_end = successor(vm, &end)?;
    while order.is_le() && current != past_end && !(excludes_end && current == end) {
        vm.call_block(block, &[vm.string(current.clone())])?;
        current = successor(vm, &current)?;
        if !(1..=end.size()).contains(&current.size()) {
            break;
        }
    }
    Ok(call.this)
}

/// Reads a string that has only digits.
fn numeral(ruby: &Ruby, text: &Text) -> Result<Option<u64>> {
    if !text.bytes().iter().all(u8::is_ascii_digit) {
        return Ok(None);
    }
    if text.size() > 18 {
        return Err(ruby.unsupported("counting with this many digits"));
    }
    Ok(ruby.valid(text)?.parse().ok())
}
