//! `JSON`, in version 2.6.

mod read;
mod write;

use read::Reader;
use write::{Format, generate};
pub(super) use write::{to_json, to_pson};

use super::{file, stream};
use crate::errors::{ARGUMENT_ERROR, STANDARD_ERROR, error};
use crate::{Builtin, Call, Method, Result, Stop, Type, Value, Vm, method};

pub(super) static ALL: &[&Builtin] =
    &[&JSON, &ERROR, &PARSER_ERROR, &NESTING_ERROR, &GENERATOR_ERROR];

static JSON: Builtin = Builtin::module("JSON").functions(&[FUNCTIONS]).class_methods(&[&[method(
    "[]",
    1..=2,
    parse_or_generate,
)]]);
static ERROR: Builtin = error("JSON::JSONError", &STANDARD_ERROR);
static PARSER_ERROR: Builtin = error("JSON::ParserError", &ERROR);
static NESTING_ERROR: Builtin = error("JSON::NestingError", &PARSER_ERROR);
static GENERATOR_ERROR: Builtin = error("JSON::GeneratorError", &ERROR);

const FUNCTIONS: &[Method] = &[
    method("generate unparse", 1..=2, |vm, call| {
        generate(vm, call.get(0), Format::compact().with(vm, call.get(1))?)
    }),
    method("pretty_generate pretty_unparse", 1..=2, |vm, call| {
        generate(vm, call.get(0), Format::pretty().with(vm, call.get(1))?)
    }),
    method("dump", 1..=3, dump),
    method("parse", 1..=2, |vm, call| Reader::strict().read(vm, call.get(0), call.get(1))),
    method("parse!", 1..=2, |vm, call| Reader::lenient().read(vm, call.get(0), call.get(1))),
    method("load_file", 1..=2, |vm, call| {
        Reader::strict().read(vm, file::content(vm, call.get(0))?, call.get(1))
    }),
    method("load restore", 1..=3, load),
];

/// The default of `max_nesting`.
const MAX_DEPTH: usize = 100;

/// Reads the option `max_nesting`.
fn max_depth(vm: &Vm<'_>, value: Value) -> Result<usize> {
    if !vm.is_true(value)? {
        return Ok(usize::MAX);
    }
    Ok(match vm.integer(value)? {
        0 => usize::MAX,
        depth => usize::try_from(depth).unwrap_or(0),
    })
}

fn too_deep(vm: &Vm<'_>, depth: usize) -> Stop {
    vm.error(&NESTING_ERROR, format!("nesting of {depth} is too deep"))
}

pub(super) fn parse_or_generate(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let name = if vm.responds_to(call.get(0), "to_str")? { "parse" } else { "generate" };
    vm.send((&JSON).into(), name, call.arguments)
}

fn dump(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let has_stream = vm.type_of(call.get(1))? == Type::Object;
    let limit = if has_stream || vm.is_nil(call.get(1))? { call.get(2) } else { call.get(1) };
    let text = match generate(vm, call.get(0), Format::lenient(max_depth(vm, limit)?)) {
        Err(Stop::Raise(error)) if vm.is_a(error, &NESTING_ERROR)? => {
            return Err(vm.error(&ARGUMENT_ERROR, "exceed depth limit"));
        }
        result => result?,
    };
    if has_stream { stream::write_to(vm, call.get(1), text) } else { Ok(text) }
}

fn load(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if call.arguments.len() > 1
        || !matches!(vm.type_of(call.get(0))?, Type::Nil | Type::String | Type::Object)
    {
        return Err(vm.unsupported("this form of `JSON.load`"));
    }
    let source = stream::text_of(vm, call.get(0))?;
    if vm.is_nil(source)? || vm.text(source)?.bytes().is_empty() {
        return Ok(Value::NIL);
    }
    if vm.str(source)?.contains("json_class") {
        return Err(vm.unsupported("JSON that names a class"));
    }
    Reader::lenient().read(vm, source, Value::NIL)
}
