//! Takes a string apart into characters and bytes.

use unicode_segmentation::UnicodeSegmentation as _;

use super::{counted, end_edit, glance, position, yield_or_list};
use crate::errors::{ARGUMENT_ERROR, INDEX_ERROR};
use crate::{Call, Method, Result, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("length size", 0..=0, |vm, call| Ok(counted(vm, call.this)?.length().into())),
    method("bytesize", 0..=0, |vm, call| Ok(glance(vm, call.this)?.size().into())),
    method("chars each_char", 0..=0, |vm, call| {
        let text = glance(vm, call.this)?;
        yield_or_list(vm, call, text.characters().map(|it| vm.string(text.part(it))))
    }),
    method("bytes each_byte", 0..=0, bytes),
    method("codepoints each_codepoint", 0..=0, |vm, call| {
        if glance(vm, call.this)?.is_narrow() {
            return bytes(vm, call);
        }
        yield_or_list(vm, call, vm.str(call.this)?.chars().map(code))
    }),
    method("grapheme_clusters each_grapheme_cluster", 0..=0, |vm, call| {
        let text = vm.text(call.this)?;
        let clusters = super::encoding::in_known_unicode(vm, &text)?.graphemes(true);
        yield_or_list(vm, call, clusters.map(|it| vm.string(text.with_bytes(it))))
    }),
    method("chr", 0..=0, |vm, call| {
        let text = glance(vm, call.this)?;
        Ok(vm.string(text.part(0..text.offset_of(1))))
    }),
    method("ord", 0..=0, ord),
    method("getbyte", 1..=1, |vm, call| {
        let text = glance(vm, call.this)?;
        let byte =
            position(vm.integer(call.get(0))?, text.size()).and_then(|at| text.bytes().get(at));
        Ok(byte.copied().map(code).into())
    }),
    method("setbyte", 2..=2, set_byte),
    method("sum", 0..=1, sum),
    method("reverse reverse!", 0..=0, reverse),
];

fn code(unit: impl Into<u32>) -> Value {
    i64::from(unit.into()).into()
}

fn bytes(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = vm.text(call.this)?;
    let result = yield_or_list(vm, call, text.bytes().iter().copied().map(code))?;
    super::check_unchanged(vm, call.this, &text).map(|()| result)
}

fn ord(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = glance(vm, call.this)?;
    match &text.bytes()[..text.offset_of(1)] {
        [] => Err(vm.error(&ARGUMENT_ERROR, "empty string")),
        [byte] if text.is_narrow() => Ok(code(*byte)),
        bytes => match str::from_utf8(bytes) {
            Ok(first) => Ok(first.chars().next().map(code).into()),
            Err(_) => Err(vm.error(&ARGUMENT_ERROR, "invalid byte sequence in UTF-8")),
        },
    }
}

fn set_byte(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = glance(vm, call.this)?;
    let index = vm.integer(call.get(0))?;
    let mut bytes = text.bytes().to_vec();
    let byte = position(index, text.size()).and_then(|at| bytes.get_mut(at));
    let byte =
        byte.ok_or_else(|| vm.error(&INDEX_ERROR, format!("index {index} out of string")))?;
    *byte = super::packing::low_bits(vm, call.get(1))? as u8;
    vm.set_text(call.this, text.with_bytes(bytes)).map(|()| call.get(1))
}

fn sum(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let bits = call.optional(0).map_or(Ok(16), |it| super::small_integer(vm, it))?;
    let sum: i64 = vm.text(call.this)?.bytes().iter().copied().map(i64::from).sum();
    Ok(if (1..63).contains(&bits) { sum % (1 << bits) } else { sum }.into())
}

fn reverse(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = vm.text(call.this)?;
    let mut bytes = text.bytes().to_vec();
    if !text.is_narrow() {
        vm.spend(text.size() / 8)?;
        for character in text.characters() {
            bytes[character].reverse();
        }
    }
    bytes.reverse();
    end_edit(vm, call, vm.string(text.with_bytes(bytes)), true)
}
