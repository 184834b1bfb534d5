//! `YAML`, which is Psych 4 with libyaml 0.2.5.

mod parsed;
mod read;
mod scalar;
mod write;

pub(super) use write::dump;

use super::{file, stream};
use crate::errors::{RUNTIME_ERROR, error};
use crate::{Builtin, Method, Type, method};

pub(super) static ALL: &[&Builtin] =
    &[&PSYCH, &ERROR, &SYNTAX_ERROR, &BAD_ALIAS, &DISALLOWED_CLASS];

pub(crate) static PSYCH: Builtin = Builtin::module("Psych").class_methods(&[METHODS]);
static ERROR: Builtin = error("Psych::Exception", &RUNTIME_ERROR);
static SYNTAX_ERROR: Builtin = error("Psych::SyntaxError", &ERROR);
static BAD_ALIAS: Builtin = error("Psych::BadAlias", &ERROR);
static DISALLOWED_CLASS: Builtin = error("Psych::DisallowedClass", &ERROR);

const METHODS: &[Method] = &[
    method("dump", 1..=3, |vm, call| match vm.type_of(call.get(1))? {
        Type::Hash => dump(vm, call.get(0), call.get(1)),
        Type::Nil => dump(vm, call.get(0), call.get(2)),
        _ => stream::write_to(vm, call.get(1), dump(vm, call.get(0), call.get(2))?),
    }),
    method("load safe_load unsafe_load", 1..=5, |vm, call| {
        read::load(vm, stream::text_of(vm, call.get(0))?, call)
    }),
    method("load_file safe_load_file unsafe_load_file", 1..=2, |vm, call| {
        read::load(vm, file::content(vm, call.get(0))?, call)
    }),
];
