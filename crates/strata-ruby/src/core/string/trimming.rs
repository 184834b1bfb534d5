//! Removes the ends of a string. The rest keeps its pieces.

use std::ops::Range;

use strata_ruby_text::trim;

use super::{begin_edit, end_edit, operand};
use crate::{Call, Method, Result, Ruby, Text, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("strip strip! lstrip lstrip! rstrip rstrip! chop chop!", 0..=0, trimmed),
    method("chomp chomp!", 0..=1, trimmed),
    method("delete_prefix delete_prefix! delete_suffix delete_suffix!", 1..=1, trimmed),
];

fn trimmed(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let name = begin_edit(vm, call)?;
    let source = vm.source(call.this)?;
    let text = source.text();
    let bytes = text.bytes();
    let kept = match (name, call.optional(0)) {
        ("chomp", Some(_)) if bytes.is_empty() && name != call.word() => 0..0,
        ("chomp", Some(separator)) => chomp(vm, text, separator)?,
        ("chomp", None) => trim::chomp(bytes),
        ("delete_prefix", Some(prefix)) => {
            let rest = bytes.strip_prefix(operand(vm, text, prefix)?.bytes()).unwrap_or(bytes);
            bytes.len() - rest.len()..bytes.len()
        }
        (_, Some(suffix)) => without_suffix(bytes, operand(vm, text, suffix)?.bytes()),
        ("chop", _) => trim::chop(vm.valid(text)?),
        _ if text.is_broken() => return Err(vm.unsupported("`strip` of invalid UTF-8")),
        ("lstrip", _) => trim::lstrip(bytes),
        ("rstrip", _) => trim::rstrip(bytes),
        _ => trim::strip(bytes),
    };
    let has_changed = kept.len() < bytes.len();
    end_edit(vm, call, source.slice(vm, kept), has_changed)
}

fn chomp(ruby: &Ruby, text: &Text, separator: Value) -> Result<Range<usize>> {
    let mut bytes = text.bytes();
    if ruby.is_nil(separator)? {
        return Ok(0..bytes.len());
    }
    Ok(match operand(ruby, text, separator)?.bytes() {
        b"\n" => trim::chomp(bytes),
        b"" => {
            while bytes.ends_with(b"\n") {
                bytes = &bytes[trim::chomp(bytes)];
            }
            0..bytes.len()
        }
        suffix => without_suffix(bytes, suffix),
    })
}

fn without_suffix(bytes: &[u8], suffix: &[u8]) -> Range<usize> {
    0..bytes.strip_suffix(suffix).unwrap_or(bytes).len()
}
