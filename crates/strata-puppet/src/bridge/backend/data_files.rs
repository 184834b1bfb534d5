//! The helpers of Puppet with which backends read their files.

use strata_ruby::errors::error;
use strata_ruby::{Builtin, Call, OBJECT, Result, Stop, Type, Value, Vm, method};

use crate::bridge::errors::ERROR;
use crate::bridge::library::constant;

pub(in crate::bridge) static YAML: Builtin = Builtin::module("Puppet::Util::Yaml")
    .class_methods(&[&[method("safe_load", 1..=3, safe_load)]]);
pub(in crate::bridge) static YAML_ERROR: Builtin =
    error("Puppet::Util::Yaml::YamlLoadError", &ERROR);
pub(in crate::bridge) static LOOKUP: Builtin = Builtin::module("Puppet::Pops::Lookup");
pub(in crate::bridge) static CONFIG: Builtin =
    Builtin::class("Puppet::Pops::Lookup::HieraConfig", &OBJECT).class_methods(&[&[method(
        "symkeys_to_string",
        1..=1,
        |vm, call| with_string_keys(vm, call.get(0)),
    )]]);

fn safe_load(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let classes = call.optional(1).unwrap_or_else(|| vm.array([]));
    let options =
        [(Value::symbol("permitted_classes"), classes), (Value::symbol("aliases"), true.into())];
    let arguments = [call.get(0), vm.hash(options)?];
    let mut load = Call::new(constant(vm, "YAML")?, call.name, &arguments);
    load.has_keywords = true;
    match vm.call(&load) {
        Ok(data) if vm.is_nil(data)? => Ok(false.into()),
        Err(Stop::Raise(_)) => Err(vm.error_in_own_words(
            &YAML_ERROR,
            "the YAML is invalid, or has a class that is not permitted",
        )),
        result => result,
    }
}

fn with_string_keys(vm: &Vm<'_>, value: Value) -> Result {
    let inner = |it| vm.nested(|| with_string_keys(vm, it));
    match vm.type_of(value)? {
        Type::Array => {
            Ok(vm.array(vm.items(value)?.iter().copied().map(inner).collect::<Result<Vec<_>>>()?))
        }
        Type::Hash => {
            let mut pairs = Vec::new();
            for (key, value) in vm.table(value)?.pairs() {
                let key = if vm.type_of(key)? == Type::Symbol { vm.to_s(key)? } else { key };
                pairs.push((key, inner(value)?));
            }
            vm.hash(pairs)
        }
        _ => Ok(value),
    }
}
