//! The functions of stdlib that read and write JSON and YAML.

use std::fmt::Write as _;

use strata_codec::yaml::{self, Flavor};
use strata_codec::{Limits, json};
use strata_diagnostics::SourceFile;
use strata_value::Value;

use crate::eval::stop::{Outcome, Stop};
use crate::functions::Effect::ParsesData;
use crate::functions::Flow::{Reads, Writes};
use crate::functions::iteration::without;
use crate::functions::{Builtin, Call, builtin};
use crate::value::text::ruby;
use crate::value::{self, View, is_undef, key_value, view};

pub(super) const ALL: &[Builtin] = &[
    builtin("parsejson", 1..=2, Reads, |call| parsed(call, parse)).with(ParsesData).legacy(),
    builtin("parseyaml", 1..=2, Reads, |call| parsed(call, parse_yaml)).with(ParsesData).legacy(),
    builtin("to_json", 1..=1, Writes, |call| written(call.get(0), None).map(Value::string)),
    builtin("to_json_pretty", 1..=3, Writes, to_json_pretty),
    builtin("to_yaml", 1..=2, Writes, super::yaml::to_yaml),
];

pub(super) fn parse(text: &str) -> Option<Value> {
    let file = SourceFile::without_place("", text.into());
    json::read(&file, json::Mode::Strict, &Limits::default()).ok().map(|document| document.value)
}

pub(super) fn parse_yaml(text: &str) -> Option<Value> {
    let file = SourceFile::without_place("", text.into());
    yaml::read(&file, Flavor::Psych, &Limits::default()).ok().map(|document| document.value)
}

/// The second argument is the result for an invalid text.
fn parsed(call: &mut Call<'_, '_>, parse: fn(&str) -> Option<Value>) -> Outcome<Value> {
    let text = call.string(0)?;
    call.spend(text.len())?;
    match parse(text) {
        Some(value) if !matches!(view(&value), View::Undef | View::Bool(false)) => Ok(value),
        None if call.has(1) => Ok(call.get(1).clone()),
        // Ruby's readers take a few things that Strata's refuse, and the reverse.
        _ => Err(Stop::Unsupported),
    }
}

fn to_json_pretty(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let data = match call.view(0) {
        _ if call.has(2) => return Err(Stop::Unsupported),
        View::Hash(map) if call.flag(1) => without(map, |entry| is_undef(&entry.value)),
        View::Array(list) if call.flag(1) => {
            value::array(list.iter().filter(|it| !is_undef(it)).cloned())
        }
        View::Hash(_) | View::Array(_) => call.get(0).clone(),
        _ => return Err(call.wrong(0, "a Hash or an Array")),
    };
    Ok(Value::string(written(&data, Some(0))? + "\n"))
}

/// Writes JSON as Ruby 3.1 does. With a `depth`, it is indented.
fn written(value: &Value, depth: Option<usize>) -> Outcome<String> {
    let inner = depth.map(|depth| depth + 1);
    let (brackets, members) = match view(value) {
        View::Undef => return Ok("null".to_owned()),
        View::Bool(_) | View::Int(_) | View::Float(_) => return Ok(ruby(value)),
        View::String(text) => return Ok(quoted(text)),
        View::Array(list) => {
            (['[', ']'], list.iter().map(|it| written(it, inner)).collect::<Outcome<Vec<_>>>()?)
        }
        View::Hash(map) => {
            let colon = if depth.is_some() { ": " } else { ":" };
            let member = |it: &strata_value::Entry| {
                Ok(quoted(&ruby(&key_value(it))) + colon + &written(&it.value, inner)?)
            };
            (['{', '}'], map.iter().map(member).collect::<Outcome<_>>()?)
        }
        _ => return Err(Stop::Unsupported),
    };
    let line =
        |depth: Option<usize>| depth.map(|it| format!("\n{}", "  ".repeat(it))).unwrap_or_default();
    let [open, close] = brackets;
    if members.is_empty() && open == '{' {
        return Ok(format!("{{{}}}", line(depth)));
    }
    if members.is_empty() && depth.is_some() {
        return Ok(format!("[\n{}]", line(depth)));
    }
    Ok(format!(
        "{open}{}{}{}{close}",
        line(inner),
        members.join(&format!(",{}", line(inner))),
        line(depth)
    ))
}

fn quoted(text: &str) -> String {
    let mut out = String::from('"');
    for char in text.chars() {
        match "\"\\\x08\x0c\n\r\t".find(char) {
            Some(at) => out.extend(['\\', char::from(b"\"\\bfnrt"[at])]),
            None if char < ' ' => drop(write!(out, "\\u{:04x}", u32::from(char))),
            None => out.push(char),
        }
    }
    out + "\""
}
