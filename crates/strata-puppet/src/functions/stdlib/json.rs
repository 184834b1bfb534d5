//! The functions of stdlib that read and write JSON and YAML.

use strata_codec::yaml::{self, Flavor};
use strata_codec::{Limits, json};
use strata_diagnostics::SourceFile;
use strata_value::{Marks, Origin, Value};

use crate::bridge::writers::RubyWriter;
use crate::eval::stop::{Outcome, Stop};
use crate::functions::Effect::ParsesData;
use crate::functions::Flow::{Own, Reads};
use crate::functions::iteration::without;
use crate::functions::{Builtin, Call, builtin};
use crate::opaque;
use crate::value::{self, View, is_undef, marks_in, view};

pub(super) const ALL: &[Builtin] = &[
    builtin("parsejson", 1..=2, Reads, |call| parsed(call, parse)).with(ParsesData).legacy(),
    builtin("parseyaml", 1..=2, Reads, |call| parsed(call, parse_yaml)).with(ParsesData).legacy(),
    builtin("to_json", 1..=1, Own, |call| written(call, &JSON, call.get(0), &[])),
    builtin("to_json_pretty", 1..=3, Own, to_json_pretty),
    builtin("to_yaml", 1..=2, Own, to_yaml),
];

const JSON: RubyWriter = RubyWriter { module: "JSON", method: "generate", end: "" };
const PRETTY_JSON: RubyWriter = RubyWriter { module: "JSON", method: "pretty_generate", end: "\n" };
const YAML: RubyWriter = RubyWriter { module: "YAML", method: "dump", end: "" };

pub(super) fn parse(text: &str) -> Option<Value> {
    let file = SourceFile::without_place("", text.into());
    json::read(&file, json::Mode::Strict, &Limits::default()).ok().map(|document| document.value)
}

fn parse_yaml(text: &str) -> Option<Value> {
    let file = SourceFile::without_place("", text.into());
    yaml::read(&file, Flavor::Psych, &Limits::default()).ok().map(|document| document.value)
}

/// The second argument is the result for an invalid text.
fn parsed(call: &mut Call<'_, '_>, parse: fn(&str) -> Option<Value>) -> Outcome<Value> {
    let text = match call.string(0) {
        Err(Stop::Error(_)) if call.has(1) => return Err(Stop::Unsupported),
        other => other?,
    };
    call.spend(text.len())?;
    match parse(text) {
        Some(value) if !matches!(view(&value), View::Undef | View::Bool(false)) => Ok(value),
        None if call.has(1) => Ok(call.get(1).clone()),
        // Ruby's readers take a few things that Strata's refuse, and the reverse.
        _ => Err(Stop::Unsupported),
    }
}

fn to_json_pretty(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let mut options = options(call, 2)?;
    for (name, value) in &mut options {
        match (*name, view(value)) {
            ("max_nesting", View::Int(-1)) => *value = Value::bool(false),
            ("max_nesting", View::Int(0..) | View::Undef)
            | ("allow_nan", View::Bool(_) | View::Undef)
            | (
                "indent" | "space" | "space_before" | "object_nl" | "array_nl",
                View::String(_) | View::Undef,
            ) => {}
            _ => return Err(call.wrong(2, "options for JSON")),
        }
    }
    let given = call.get(0);
    let data = match view(given) {
        View::Opaque => return Err(Stop::Unsupported),
        // An opaque element may be undef.
        _ if call.flag(1) && opaque::is_in(given) => return Err(Stop::Unsupported),
        View::Hash(map) if call.flag(1) => without(map, |entry| is_undef(&entry.value)),
        View::Array(list) if call.flag(1) => {
            value::array(list.iter().filter(|it| !is_undef(it)).cloned())
        }
        View::Hash(_) | View::Array(_) => given.clone(),
        _ => return Err(call.wrong(0, "a Hash or an Array")),
    };
    written(call, &PRETTY_JSON, &data.marked(given.marks()).at(given.origin()), &options)
}

fn to_yaml(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let options = options(call, 1)?;
    written(call, &YAML, call.get(0), &options)
}

/// Only the data may have marks.
fn options(call: &Call<'_, '_>, at: usize) -> Outcome<Vec<(&'static str, Value)>> {
    if call.arguments[1..].iter().any(Value::contains_marks) {
        return Err(Stop::Unsupported);
    }
    let mut options = Vec::new();
    if call.has(at) {
        for entry in call.hash(at)? {
            options.push((entry.key.as_str().ok_or(Stop::Unsupported)?, entry.value.clone()));
        }
    }
    Ok(options)
}

fn written(
    call: &mut Call<'_, '_>,
    writer: &RubyWriter,
    data: &Value,
    options: &[(&str, Value)],
) -> Outcome<Value> {
    let mut cause = None;
    // Releases of stdlib differ in whether they unwrap a `Sensitive`.
    if !marks_in(data).contains(Marks::SENSITIVE) {
        match call.evaluator.write_in_ruby(writer, data, options, call.span)? {
            Ok(text) => return Ok(text),
            Err(unfinished) => cause = Some(unfinished.cause),
        }
    }
    let inputs: Vec<_> = cause.iter().chain(call.arguments).collect();
    Ok(opaque::derived_string(call.name, &inputs).at(Origin::NONE))
}
