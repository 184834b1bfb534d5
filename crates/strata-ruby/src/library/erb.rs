//! `ERB`, for code that renders a template of its own.

use super::escapes::{UNRESERVED, encode, escape_html};
use super::options::{expect_string, options, unknown_option};
use crate::core::loading::{Binding, run_text};
use crate::syntax::Form;
use crate::{Builtin, Call, Native, OBJECT, Result, Value, Vm, method};

pub(super) static ERB: Builtin = Builtin::class("ERB", &OBJECT)
    .class_methods(&[&[method("new", 1..=5, new)]])
    .methods(&[&[method("result", 0..=1, result)]]);

pub(super) static UTIL: Builtin = Builtin::module("ERB::Util").functions(&[&[
    method("html_escape h", 1..=1, |vm, call| escape_html(vm, vm.to_s(call.get(0))?)),
    method("url_encode u", 1..=1, |vm, call| {
        Ok(vm.string(encode(vm, vm.to_s(call.get(0))?, UNRESERVED)?))
    }),
]]);

struct Template {
    source: Value,
    trims: bool,
}

impl Native for Template {}

fn new(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let (arguments, keywords) = call.split_keywords();
    let mut mode = arguments.get(2).copied();
    for (name, value) in options(vm, keywords.into())? {
        match name {
            "trim_mode" => mode = mode.or(Some(value)),
            _ => return Err(unknown_option(vm)),
        }
    }
    let trims = !vm.is_nil(mode.into())?;
    if arguments.len() > 3 || trims && !vm.equal(mode.into(), vm.string("-"))? {
        return Err(vm.unsupported("this form of `ERB.new`"));
    }
    let source = vm.copy_string(expect_string(vm, call.get(0))?)?;
    Ok(vm.wrap(&ERB, Template { source, trims }))
}

fn result(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let template = vm.native::<Template>(call.this)?;
    let binding = vm
        .as_native::<Binding>(call.get(0))?
        .ok_or_else(|| vm.unsupported("`ERB#result` without a binding"))?;
    run_text(vm, template.source, Form::Erb { trims: template.trims }, &binding.0)
}
