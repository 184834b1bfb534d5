//! The methods that every object has.

use strata_value::Key;

use super::kernel::{KERNEL, block_of, log};
use super::{enumerator, integer, module};
use crate::call::word;
use crate::classes::Body;
use crate::errors::NAME_ERROR;
use crate::eval::Visibility;
use crate::{Builtin, Call, MANY, Method, Result, Ruby, Type, Value, Version, Vm, library, method};

pub(super) static BASIC_OBJECT: Builtin = Builtin::module("BasicObject").open().methods(&[&[
    method("initialize", 0..=0, |_, _| Ok(Value::NIL)),
    method("equal?", 1..=1, is_identical),
    method("==", 1..=1, |vm, call| Ok(is_same(vm, call.this, call.get(0))?.into())),
    method("!", 0..=0, |vm, call| Ok(answer(vm, call.this, !vm.is_true(call.this)?))),
    method("!=", 1..=1, |vm, call| negated(vm, call, "==")),
    method("__send__", 1..=MANY, send),
    method("instance_eval", 0..=MANY, |vm, call| {
        if !call.arguments.is_empty() {
            return Err(vm.unsupported("`instance_eval` with a string"));
        }

        vm.instance_exec(call.this, block_of(vm, call)?, &[call.this])
    }),
    method("instance_exec", 0..=MANY, |vm, call| {
        vm.instance_exec(call.this, block_of(vm, call)?, call.arguments)
    }),
]]);

/// Ruby's `Object`.
pub static OBJECT: Builtin = Builtin::class("Object", &BASIC_OBJECT)
    .open()
    .includes(&[&KERNEL])
    .methods(&[library::OF_OBJECT, &[TRANSLATE]])
    .constants(&[
        ("Fixnum", old_integer),
        ("Bignum", old_integer),
        ("YAML", |_| Ok((&library::PSYCH).into())),
        ("STDERR", |ruby| Ok(log(ruby))),
        ("STDOUT", |ruby| Ok(log(ruby))),
        ("RUBY_VERSION", |ruby| {
            Ok(ruby.freeze(ruby.string(if ruby.options.version == Version::Ruby31 {
                "3.1.2"
            } else {
                "3.2.5"
            })))
        }),
    ]);

/// That of gettext, which a host may have loaded.
const TRANSLATE: Method = crate::hosted("_", 1..=1);

/// Ruby has these in `Kernel`.
pub(super) const METHODS: &[Method] = &[
    method("class", 0..=0, |vm, call| Ok(vm.class_of(call.this)?.into())),
    method("nil?", 0..=0, |vm, call| Ok(answer(vm, call.this, false))),
    method("is_a? kind_of?", 1..=1, |vm, call| {
        Ok(answer(vm, call.this, vm.is_a(call.this, vm.to_class(call.get(0))?)?))
    }),
    method("instance_of?", 1..=1, |vm, call| {
        Ok((vm.class_of(call.this)? == vm.to_class(call.get(0))?).into())
    }),
    method("respond_to?", 1..=2, |vm, call| {
        Ok(vm.has_method(call.this, vm.name(call.get(0))?, vm.is_true(call.get(1))?)?.into())
    }),
    method("eql?", 1..=1, |vm, call| Ok(is_same(vm, call.this, call.get(0))?.into())),
    method("===", 1..=1, |vm, call| Ok(vm.equal(call.this, call.get(0))?.into())),
    method("<=>", 1..=1, |vm, call| Ok(vm.equal(call.this, call.get(0))?.then_some(0_i64).into())),
    method("=~", 1..=1, |vm, _| before_3_2(vm, "`Object#=~`", Value::NIL)),
    method("!~", 1..=1, |vm, call| negated(vm, call, "=~")),
    method("itself", 0..=0, |_, call| Ok(call.this)),
    method("tap", 0..=0, |vm, call| {
        vm.call_block(block_of(vm, call)?, &[call.this]).map(|_| call.this)
    }),
    method("then yield_self", 0..=0, |vm, call| vm.call_block(block_of(vm, call)?, &[call.this])),
    method("freeze", 0..=0, |vm, call| Ok(vm.freeze(call.this))),
    method("frozen?", 0..=0, |vm, call| Ok(vm.is_frozen(call.this).into())),
    method("dup", 0..=0, |vm, call| dup(vm, call.this)),
    method("clone", 0..=MANY, clone),
    method("initialize_copy", 1..=1, initialize_copy),
    method("send public_send", 1..=MANY, send),
    method("method", 1..=1, super::procs::bound_method),
    method("to_enum enum_for", 0..=MANY, |vm, call| {
        if call.block.is_some() {
            return Err(vm.unsupported("`to_enum` with a block"));
        }
        let name = call.optional(0).map_or(Ok(Key::new("each")), |it| vm.name(it))?;
        enumerator::without_size(
            vm,
            &Call { name, arguments: call.arguments.get(1..).unwrap_or_default(), ..*call },
        )
    }),
    method("extend", 1..=MANY, |vm, call| {
        module::mix_in(vm, vm.singleton_of(call.this)?, call, "extended")
    }),
    method("define_singleton_method", 0..=MANY, |vm, call| {
        let owner = vm.singleton_of(call.this)?;
        vm.check_arity(call.arguments.len(), &(1..=2))?;
        let body = Body::Block(block_of(vm, call)?);
        vm.add_method(owner, vm.name(call.get(0))?, body, Visibility::Public)
    }),
    method("instance_variable_get", 1..=1, |vm, call| {
        Ok(vm.instance_variable(call.this, variable(vm, call)?, call.path)?.into())
    }),
    method("instance_variable_defined?", 1..=1, |vm, call| {
        let value = vm.instance_variable(call.this, variable(vm, call)?, &[])?;
        vm.type_of(value.into())?;
        Ok(value.is_some().into())
    }),
    method("instance_variable_set", 2..=2, |vm, call| {
        vm.set_instance_variable(call.this, variable(vm, call)?, call.get(1)).map(|()| call.get(1))
    }),
    method("instance_variables", 0..=0, |vm, call| {
        let names = vm.instance_variable_names(call.this)?;
        Ok(vm
            .array(names.iter().map(|name| Value::symbol(&format!("@{name}"))).collect::<Vec<_>>()))
    }),
];

/// An answer about a value has its origins, although nothing has read it.
pub(super) fn answer(ruby: &Ruby, about: Value, answer: bool) -> Value {
    ruby.tainted(answer.into(), about.trace)
}

fn negated(vm: &Vm<'_>, call: &Call<'_>, name: &str) -> Result {
    let result = vm.send(call.this, name, call.arguments)?;
    Ok(answer(vm, result, !vm.is_true(result)?))
}

/// `equal?`
pub(crate) fn is_same(ruby: &Ruby, one: Value, other: Value) -> Result<bool> {
    ruby.note(ruby.join(one.trace, other.trace).only_origins());
    if ruby.type_of(one)? != ruby.type_of(other)? || one.id() != other.id() {
        return Ok(false);
    }
    Ok(one.id().is_some() || ruby.hash_key(one)? == ruby.hash_key(other)?)
}

fn is_identical(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let other = call.get(0);
    if call.this.address().is_some() && other.address().is_some() {
        vm.has_compared_objects.set(true);
    }
    if is_same(vm, call.this, other)? {
        return Ok(true.into());
    }
    // Ruby shares some frozen objects, such as literals.
    let are_frozen = [call.this, other].iter().all(|it| it.id().is_some() && vm.is_frozen(*it));
    if are_frozen && vm.hash_key(call.this)? == vm.hash_key(other)? {
        return Err(vm.unsupported("the identity of frozen objects"));
    }
    Ok(false.into())
}

fn initialize_copy(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if vm.is_frozen(call.this) || vm.class_of(call.this)? != vm.class_of(call.get(0))? {
        return Err(vm.unsupported("this call of `initialize_copy`"));
    }
    Ok(call.this)
}

fn old_integer(ruby: &Ruby) -> Result {
    before_3_2(ruby, "`Fixnum` or `Bignum`", (&integer::INTEGER).into())
}

/// For what Ruby 3.2 has removed. A server of the same age may run a `JRuby` that still has it, so this does not raise.
pub(crate) fn before_3_2(ruby: &Ruby, construct: &str, value: Value) -> Result {
    if ruby.options.version < Version::Ruby32 {
        return Ok(value);
    }
    Err(ruby.unsupported(format!("{construct}, which Ruby 3.2 has removed")))
}

fn send(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let inner = Call { name: vm.name(call.get(0))?, arguments: &call.arguments[1..], ..*call };
    vm.nested(|| vm.dispatch(&inner, call.word() != "public_send"))
}

pub(crate) fn dup(vm: &Vm<'_>, value: Value) -> Result {
    let copy = match vm.type_of(value)? {
        Type::String => vm.copy_string(value)?,
        Type::Array => vm.array(vm.items(value)?.to_vec()),
        Type::Hash => vm.hash_of((*vm.table(value)?).clone()),
        Type::Object | Type::Class => vm.copy_object(value)?,
        _ => return Ok(value),
    };
    vm.copy_instance_variables(value, copy);
    // A built-in object whose state has a collection copies that here.
    if vm.type_of(value)? == Type::Object {
        vm.send(copy, "initialize_copy", &[value])?;
    }
    Ok(copy)
}

pub(super) fn clone(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if !call.arguments.is_empty() || vm.has_singleton(call.this) {
        return Err(vm.unsupported("this form of `clone`"));
    }
    let copy = dup(vm, call.this)?;
    Ok(if vm.is_frozen(call.this) { vm.freeze(copy) } else { copy })
}

/// Reads an argument such as `:@port`.
fn variable(vm: &Vm<'_>, call: &Call<'_>) -> Result<Key> {
    let given = word(vm.name(call.get(0))?);
    let name = given.strip_prefix('@').unwrap_or_default();
    let is_word = name.chars().all(|it| it.is_ascii_alphanumeric() || it == '_' || !it.is_ascii());
    if !is_word || !name.starts_with(|it: char| !it.is_ascii_digit()) {
        return Err(
            vm.error(&NAME_ERROR, format!("`{given}' is not allowed as an instance variable name"))
        );
    }
    Ok(Key::new(name))
}
