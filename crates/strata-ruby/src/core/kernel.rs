//! The functions that code calls without a receiver.

use super::{errors, loading, numeric, object, procs, random, string};
use crate::errors::{STOP_ITERATION, TYPE_ERROR};
use crate::stop::Target;
use crate::{
    Builtin, Call, MANY, Method, Native, OBJECT, Result, Ruby, Stop, Type, Value, View, Vm,
    library, method,
};

pub(super) static KERNEL: Builtin =
    Builtin::module("Kernel").methods(&[object::METHODS]).functions(&[
        FUNCTIONS,
        PRINTING,
        loading::FUNCTIONS,
        procs::FUNCTIONS,
        numeric::FUNCTIONS,
        random::FUNCTIONS,
        string::FUNCTIONS,
        library::FUNCTIONS,
    ]);

const FUNCTIONS: &[Method] = &[
    method("raise fail", 0..=4, errors::raise),
    method("block_given?", 0..=0, |vm, _| Ok(vm.caller()?.block.is_some().into())),
    method("__method__", 0..=0, |vm, _| {
        let (_, name) =
            vm.caller()?.method.ok_or_else(|| vm.unsupported("`__method__` outside of a `def`"))?;
        Ok(name.into())
    }),
    method("loop", 0..=0, repeat),
    method("catch", 0..=1, |vm, call| {
        let tag = call.optional(0).unwrap_or_else(|| vm.object(&OBJECT));
        vm.catch(tag, || vm.call_block(block_of(vm, call)?, &[tag]))
    }),
    method("throw", 1..=2, |vm, call| vm.throw(call.get(0), call.get(1))),
    method("String", 1..=1, |vm, call| {
        if vm.has_written_method(call.get(0), "to_str") {
            return Err(vm.unsupported("an implicit `to_str`"));
        }
        vm.type_of(call.get(0))?;
        vm.to_s(call.get(0))
    }),
    method("Array", 1..=1, |vm, call| {
        for conversion in ["to_ary", "to_a"] {
            if let Some(array) = vm.as_array(call.get(0), conversion)? {
                return Ok(array);
            }
        }
        Ok(vm.array([call.get(0)]))
    }),
    method("Hash", 1..=1, |vm, call| match vm.view(call.get(0))? {
        View::Hash(_) => Ok(call.get(0)),
        View::Nil => vm.hash([]),
        View::Array(items) if items.is_empty() => vm.hash([]),
        View::Object(_) => Err(vm.unsupported("`Hash` of an object")),
        _ => Err(vm.error_in_own_words(&TYPE_ERROR, "can't convert this into Hash")),
    }),
    method(
        "` system exec spawn fork open gets sleep test exit exit! abort",
        0..=MANY,
        |vm, call| {
            Err(vm.outside(if call.word() == "`" {
                "a command".to_owned()
            } else {
                format!("`{}`", call.word())
            }))
        },
    ),
];

/// Their output goes to a log, and is not part of any result.
const PRINTING: &[Method] = &[method("puts print warn", 0..=MANY, |vm, call| {
    for argument in call.arguments {
        if !argument.is_opaque() && vm.type_of(*argument)? == Type::Object {
            vm.to_s(*argument)?;
        }
    }
    Ok(Value::NIL)
})];

pub(crate) static IO: Builtin = Builtin::class("IO", &OBJECT)
    .includes(&[&super::enumerable::ENUMERABLE])
    .methods(&[PRINTING])
    .class_methods(&[library::file::OF_IO]);

/// `$stderr`
pub(crate) fn log(ruby: &Ruby) -> Value {
    ruby.kept("log", || ruby.object(&IO))
}

/// For a method that Strata has only with a block.
pub(crate) fn block_of(ruby: &Ruby, call: &Call<'_>) -> Result {
    call.block.ok_or_else(|| ruby.unsupported(format!("`{}` without a block", call.word())))
}

fn repeat(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let block = block_of(vm, call)?;
    loop {
        match vm.call_block(block, &[]) {
            Ok(_) => {}
            Err(Stop::Raise(error)) if vm.is_a(error, &STOP_ITERATION)? => {
                return Ok(vm.instance_variable(error, "result".into(), &[])?.into());
            }
            Err(stop) => return Err(stop),
        }
    }
}

/// A running `catch`.
struct Catch {
    tag: Value,
    end: Target,
}

impl Native for Catch {}

impl Ruby {
    fn catches(&self) -> Value {
        self.kept("catches", || self.array([]))
    }

    /// Ruby's `catch`.
    pub fn catch(&self, tag: Value, run: impl FnOnce() -> Result) -> Result {
        let end = self.label();
        let entry = self.wrap(&OBJECT, Catch { tag, end });
        self.reading(|| self.change_array(self.catches(), |all| all.push(entry))).0?;
        let result = end.land(run());
        self.reading(|| self.change_array(self.catches(), Vec::pop)).0?;
        result
    }

    /// Ruby's `throw`, which never returns a value.
    pub fn throw(&self, tag: Value, value: Value) -> Result {
        for entry in self.items(self.catches())?.iter().rev() {
            let catch = self.native::<Catch>(*entry)?;
            if object::is_same(self, catch.tag, tag)? {
                return Err(catch.end.leap(value));
            }
        }
        // The host may catch it.
        Err(self.unsupported("`throw` without a `catch`"))
    }
}
