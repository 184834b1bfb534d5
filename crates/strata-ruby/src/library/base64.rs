//! `Base64`, on top of `pack` and `unpack`.

use super::options::{expect_string, options, unknown_option};
use crate::{Builtin, Call, Result, Value, Vm, method};

pub(super) static BASE64: Builtin = Builtin::module("Base64").functions(&[&[
    method("encode64", 1..=1, |vm, call| pack(vm, call.get(0), "m")),
    method("strict_encode64", 1..=1, |vm, call| pack(vm, call.get(0), "m0")),
    method("urlsafe_encode64", 1..=2, encode_for_url),
    method("decode64", 1..=1, |vm, call| unpack(vm, call.get(0), "m")),
    method("strict_decode64", 1..=1, |vm, call| unpack(vm, call.get(0), "m0")),
    method("urlsafe_decode64", 1..=1, decode_from_url),
]]);

pub(super) fn pack(vm: &Vm<'_>, bytes: Value, format: &str) -> Result {
    vm.send(vm.array([bytes]), "pack", &[vm.string(format)])
}

pub(super) fn unpack(vm: &Vm<'_>, text: Value, format: &str) -> Result {
    vm.send(text, "unpack1", &[vm.string(format)])
}

fn encode_for_url(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let pads = match options(vm, call.get(1))?[..] {
        [] if call.arguments.len() == 1 => true,
        [("padding", value)] if call.has_keywords => vm.is_true(value)?,
        _ => return Err(unknown_option(vm)),
    };
    let text = vm.str(pack(vm, call.get(0), "m0")?)?.replace('+', "-").replace('/', "_");
    Ok(vm.string(if pads { &text } else { text.trim_end_matches('=') }))
}

fn decode_from_url(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let mut text = vm.str(expect_string(vm, call.get(0))?)?.replace('-', "+").replace('_', "/");
    if !text.ends_with('=') {
        text.push_str(&"==="[..text.len().next_multiple_of(4) - text.len()]);
    }
    unpack(vm, vm.string(text), "m0")
}
