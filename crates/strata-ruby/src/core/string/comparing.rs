//! Compares strings.

use strata_ruby_text::case;
use strata_value::Key;

use super::glance;
use crate::core::object;
use crate::{Call, Method, Result, Ruby, Text, Type, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("== === eql?", 1..=1, equals),
    method("equal?", 1..=1, is_identical),
    method("<=>", 1..=1, compare),
    method("casecmp casecmp?", 1..=1, compare_without_case),
    method("empty?", 0..=0, |vm, call| Ok(vm.is_empty_string(call.this)?.into())),
];

/// An object that Ruby would convert is an obstacle.
pub(crate) fn is_string(ruby: &Ruby, value: Value) -> Result<bool> {
    let kind = ruby.type_of(value)?;
    if kind == Type::Object
        && (ruby.find_method(value, Key::new("to_str"))?.is_some()
            || ruby.has_written_method(value, "method_missing"))
    {
        return Err(ruby.unsupported("an implicit `to_str`"));
    }
    Ok(kind == Type::String)
}

fn equals(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if !is_string(vm, call.get(0))? {
        return Ok(object::answer(vm, call.this, false));
    }
    let other = vm.text(call.get(0))?;
    Ok(if other.size() == 0 {
        vm.is_empty_string(call.this)?
    } else {
        glance(vm, call.this)? == other
    }
    .into())
}

/// Ruby shares some frozen strings that are equal, and Strata does not.
fn is_identical(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let other = call.get(0);
    if call.this.address().is_some() && other.address().is_some() {
        vm.has_compared_objects.set(true);
    }
    let is_same = object::is_same(vm, call.this, other)?;
    if !is_same && vm.is_frozen(call.this) && vm.is_frozen(other) && vm.equal(call.this, other)? {
        return Err(vm.unsupported("the identity of frozen strings"));
    }
    Ok(is_same.into())
}

fn compare(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if !is_string(vm, call.get(0))? {
        if vm.has_written_method(call.get(0), "<=>") {
            return Err(vm.unsupported("a comparison of a string with this object"));
        }
        return Ok(Value::NIL);
    }
    let one = glance(vm, call.this)?;
    let other = vm.text(call.get(0))?;
    // Among equal bytes, a binary string comes first.
    let order = one.bytes().cmp(other.bytes()).then(other.is_narrow().cmp(&one.is_narrow()));
    Ok((order as i64).into())
}

fn compare_without_case(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if !is_string(vm, call.get(0))? {
        return Ok(Value::NIL);
    }
    let one = vm.text(call.this)?;
    let other = vm.text(call.get(0))?;
    if !one.goes_with(&other) {
        return Ok(Value::NIL);
    }
    if call.word() == "casecmp?" {
        return Ok((folded(vm, &one)? == folded(vm, &other)?).into());
    }
    Ok((one.bytes().to_ascii_lowercase().cmp(&other.bytes().to_ascii_lowercase()) as i64).into())
}

fn folded(ruby: &Ruby, text: &Text) -> Result<Vec<u8>> {
    if text.is_narrow() {
        return Ok(text.bytes().to_ascii_uppercase());
    }
    let text = super::letters::with_known_case(ruby, text)?;
    if text.contains('ı') {
        return Err(ruby.unsupported("the case of this letter"));
    }
    Ok(case::downcase(text).to_uppercase().into_bytes())
}
