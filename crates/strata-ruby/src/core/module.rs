//! `Module` and `Class`.

use strata_value::Key;

use super::kernel::block_of;
use crate::call::word;
use crate::classes::{Body, Found, Nature, Owner};
use crate::eval::Visibility;
use crate::runtime::Id;
use crate::{Builtin, Call, Class, MANY, Method, Native, OBJECT, Result, Ruby, Value, Vm, method};

pub(crate) static MODULE: Builtin = Builtin::class("Module", &OBJECT)
    .methods(&[DEFINING, ASKING])
    .class_methods(&[&[method("new", 0..=0, |vm, call| anonymous(vm, None, call))]]);

pub(crate) static CLASS: Builtin = Builtin::class("Class", &MODULE)
    .methods(&[&[
        method("new", 0..=MANY, new),
        method("superclass", 0..=0, |vm, call| Ok(vm.parent(vm.to_class(call.this)?).into())),
        method("inherited", 1..=1, |_, _| Ok(Value::NIL)),
    ]])
    .class_methods(&[&[method("new", 0..=1, |vm, call| {
        let parent = call.optional(0).unwrap_or((&OBJECT).into());
        anonymous(vm, Some(vm.to_class(parent)?), call)
    })]]);

/// That of `self` within `class << self`.
static SINGLETON: Builtin =
    Builtin::class("singleton class", &super::object::BASIC_OBJECT).methods(&[DEFINING]);

impl Native for Owner {}

const DEFINING: &[Method] = &[
    method("include", 1..=MANY, |vm, call| mix_in(vm, owner(vm, call)?, call, "included")),
    method("included extended", 1..=1, |_, _| Ok(Value::NIL)),
    method("attr attr_reader attr_writer attr_accessor", 0..=MANY, attributes),
    method("protected", 0..=MANY, |vm, call| {
        set_visibility(vm, owner(vm, call)?, call, Visibility::Protected)
    }),
    method("public", 0..=MANY, |vm, call| {
        set_visibility(vm, owner(vm, call)?, call, Visibility::Public)
    }),
    method("private", 0..=MANY, |vm, call| {
        set_visibility(vm, owner(vm, call)?, call, Visibility::Private)
    }),
    method("module_function", 0..=MANY, |vm, call| {
        set_visibility(vm, owner(vm, call)?, call, Visibility::ModuleFunction)
    }),
    method("private_class_method", 1..=MANY, |vm, call| {
        set_visibility(vm, vm.singleton_of(call.this)?, call, Visibility::Private)
    }),
    method("private_constant", 0..=MANY, |vm, call| {
        for name in call.arguments {
            vm.make_private(vm.to_class(call.this)?, vm.name(*name)?)?;
        }
        Ok(call.this)
    }),
    method("define_method", 1..=2, |vm, call| {
        let block = call.optional(1).map_or_else(|| block_of(vm, call), Ok)?;
        vm.add_method(
            owner(vm, call)?,
            vm.name(call.get(0))?,
            Body::Block(block),
            Visibility::Public,
        )
    }),
    method("alias_method", 2..=2, |vm, call| {
        let name = vm.name(call.get(0))?;
        vm.alias(owner(vm, call)?, name, vm.name(call.get(1))?).map(|()| name.into())
    }),
];

const ASKING: &[Method] = &[
    method("name to_s inspect", 0..=0, name),
    method("==", 1..=1, |vm, call| Ok(super::object::is_same(vm, call.this, call.get(0))?.into())),
    method("===", 1..=1, |vm, call| Ok(vm.is_a(call.get(0), vm.to_class(call.this)?)?.into())),
    method("< <= > >=", 1..=1, compare),
    method("class_eval module_eval", 0..=3, |vm, call| {
        vm.class_eval(vm.to_class(call.this)?, block_of(vm, call)?)
    }),
    method("const_get const_defined?", 1..=2, constant),
    method("const_set", 2..=2, |vm, call| {
        vm.set_constant(vm.to_class(call.this)?, vm.name(call.get(0))?, call.get(1));
        Ok(call.get(1))
    }),
    method("method_defined?", 1..=1, |vm, call| {
        match vm.find_method_of(owner(vm, call)?, vm.name(call.get(0))?) {
            Some(found) => {
                Ok(matches!(found.visibility, Visibility::Public | Visibility::Protected).into())
            }
            None => Err(vm.unsupported("`method_defined?` for an unknown method")),
        }
    }),
];

pub(crate) fn singleton_class(ruby: &Ruby, owner: Owner) -> Value {
    ruby.wrap(&SINGLETON, owner)
}

fn owner(vm: &Vm<'_>, call: &Call<'_>) -> Result<Owner> {
    match call.this.as_class() {
        Some(class) => Ok(Owner::Class(class)),
        None => Ok(*vm.native(call.this)?),
    }
}

pub(crate) fn new(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let class = vm.to_class(call.this)?;
    if vm.nature(class) != Nature::Open {
        return Err(vm.unsupported(vm.method_name(call.this, call.name)?));
    }
    let object = vm.object(class);
    vm.call(&Call { this: object, name: Key::new("initialize"), ..*call })?;
    Ok(object)
}

fn name(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let class = vm.to_class(call.this)?;
    match vm.given_name(class) {
        None if call.word() == "name" => Ok(Value::NIL),
        Some(name) if !vm.has_temporary_name(class) => {
            let name = vm.string(name);
            Ok(if call.word() == "name" { vm.freeze(name) } else { name })
        }
        _ => Err(vm.unsupported("the name of an anonymous class")),
    }
}

fn anonymous(vm: &Vm<'_>, parent: Option<Class>, call: &Call<'_>) -> Result {
    let class = vm.new_class(parent)?;
    if let Some(parent) = parent {
        vm.send(parent.into(), "inherited", &[class.into()])?;
    }
    if let Some(block) = call.block {
        vm.class_eval(class, block)?;
    }
    Ok(class.into())
}

pub(super) fn mix_in(vm: &Vm<'_>, owner: Owner, call: &Call<'_>, hook: &str) -> Result {
    for argument in call.arguments.iter().rev() {
        let module = vm.to_class(*argument)?;
        if !vm.is_module(module) {
            return Err(
                vm.error(&crate::errors::TYPE_ERROR, "wrong argument type Class (expected Module)")
            );
        }
        vm.mix_in(owner, module)?;
        vm.send(*argument, hook, &[call.this])?;
    }
    Ok(call.this)
}

fn attributes(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let owner = owner(vm, call)?;
    let caller = vm.caller()?;
    let visibility =
        if caller.definee == owner { caller.visibility.get() } else { Visibility::Public };
    let mut defined = Vec::new();
    for argument in call.arguments {
        let name = vm.name(*argument)?;
        if call.word() != "attr_writer" {
            defined.push(vm.add_method(owner, name, Body::Reader(name), visibility)?);
        }
        if matches!(call.word(), "attr_writer" | "attr_accessor") {
            defined.push(vm.add_method(
                owner,
                Key::new(&format!("{name}=")),
                Body::Writer(name),
                visibility,
            )?);
        }
    }
    Ok(vm.array(defined))
}

fn set_visibility(vm: &Vm<'_>, owner: Owner, call: &Call<'_>, visibility: Visibility) -> Result {
    let names = match call.arguments {
        [] => {
            vm.caller()?.visibility.set(visibility);
            return Ok(Value::NIL);
        }
        [only] => *only,
        several => vm.array(several),
    };
    for name in vm.items(vm.as_array(names, "to_ary")?.unwrap_or_else(|| vm.array([names])))?.iter()
    {
        let name = vm.name(*name)?;
        let found = vm
            .find_method_of(owner, name)
            .ok_or_else(|| vm.unsupported("the visibility of an unknown method"))?;
        if visibility == Visibility::ModuleFunction {
            vm.add_method(owner, name, found.body, visibility)?;
        } else {
            vm.define(owner, name, Found { visibility, ..found })?;
        }
    }
    Ok(names)
}

fn compare(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let this = vm.to_class(call.this)?;
    let other = vm.to_class(call.get(0))?;
    Ok(if this == other {
        call.word().ends_with('=').into()
    } else if vm.ancestors(this).contains(&other) {
        call.word().starts_with('<').into()
    } else if vm.ancestors(other).contains(&this) {
        call.word().starts_with('>').into()
    } else {
        Value::NIL
    })
}

fn constant(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let only_asks = call.word() == "const_defined?";
    let inherits = call.optional(1).map_or(Ok(true), |it| vm.is_true(it))?;
    let mut value = call.this;
    for name in word(vm.name(call.get(0))?).split("::").map(Key::new) {
        let class = vm.to_class(value)?;
        vm.check_public(name)?;
        let found = if inherits {
            vm.constant_from(&[class], name)?
        } else {
            vm.own_constant(class, name)?
        };
        value = match found {
            Some(found) => found,
            None if only_asks && matches!(class.0, Id::Heap(_)) => {
                return vm.check_new_class((&OBJECT).into(), name).map(|()| false.into());
            }
            None => return Err(vm.unknown_constant(class, name)),
        };
    }
    Ok(if only_asks { true.into() } else { value })
}
