//! `nil`, `true` and `false`.

use super::object::{answer, is_same};
use crate::{Builtin, Method, OBJECT, Value, View, method};

pub(crate) static NIL: Builtin = Builtin::class("NilClass", &OBJECT).methods(&[
    LOGIC,
    &[
        method("nil?", 0..=0, |vm, call| Ok(answer(vm, call.this, true))),
        method("to_s", 0..=0, |vm, _| Ok(vm.freeze(vm.string("")))),
        method("inspect", 0..=0, |vm, _| Ok(vm.string("nil"))),
        method("to_a", 0..=0, |vm, _| Ok(vm.array([]))),
        method("to_h", 0..=0, |vm, _| vm.hash([])),
        method("to_i", 0..=0, |_, _| Ok(0_i64.into())),
        method("to_f", 0..=0, |_, _| Ok(0.0.into())),
        method("=~", 1..=1, |_, _| Ok(Value::NIL)),
    ],
]);
pub(crate) static TRUE: Builtin = Builtin::class("TrueClass", &OBJECT).methods(&[LOGIC, WORDS]);
pub(crate) static FALSE: Builtin = Builtin::class("FalseClass", &OBJECT).methods(&[LOGIC, WORDS]);

const WORDS: &[Method] = &[method("to_s inspect", 0..=0, |vm, call| {
    let is_true = matches!(vm.view(call.this)?, View::Bool(true));
    Ok(vm.freeze(vm.string(if is_true { "true" } else { "false" })))
})];

const LOGIC: &[Method] = &[
    method("===", 1..=1, |vm, call| Ok(is_same(vm, call.this, call.get(0))?.into())),
    method("&", 1..=1, |vm, call| Ok((vm.is_true(call.this)? && vm.is_true(call.get(0))?).into())),
    method("|", 1..=1, |vm, call| Ok((vm.is_true(call.this)? || vm.is_true(call.get(0))?).into())),
    method("^", 1..=1, |vm, call| Ok((vm.is_true(call.this)? != vm.is_true(call.get(0))?).into())),
];
