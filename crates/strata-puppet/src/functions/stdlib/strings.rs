//! The functions of stdlib for strings and paths.

use std::net::IpAddr;

use base64ct::{Base64, Base64Url, Encoding as _};
use strata_ruby::escapes::{SAFE_IN_URI, percent_encode};
use strata_ruby::{paths, shellwords};
use strata_ruby_text::{Pattern, Selector, case};
use strata_value::Value;

use crate::eval::stop::{Outcome, Stop};
use crate::functions::Flow::{Reads, Writes};
use crate::functions::collections::distinct;
use crate::functions::strings::is_space;
use crate::functions::{Builtin, Call, MANY, builtin};
use crate::value::text::ruby;
use crate::value::{self, View, flattened, is_undef, key_value, text_of, view};

pub(super) const ALL: &[Builtin] = &[
    builtin("basename", 1..=2, Writes, basename).legacy(),
    builtin("dirname", 1..=1, Writes, dirname).legacy(),
    builtin("extname", 1..=1, Writes, |call| Ok(Value::string(paths::extname(call.string(0)?)))),
    builtin("start_with", 2..=2, Reads, |call| {
        has_affix(call, |text, affix| text.starts_with(affix))
    }),
    builtin("end_with", 2..=2, Reads, |call| has_affix(call, |text, affix| text.ends_with(affix))),
    builtin("squeeze", 1..=2, Writes, squeeze).legacy(),
    builtin("swapcase", 1..=MANY, Writes, |call| changed(call, case::swapcase)).legacy(),
    builtin("regexpescape", 1..=MANY, Writes, |call| changed(call, Pattern::escape)).legacy(),
    builtin("uriescape", 1..=MANY, Writes, |call| {
        call.evaluator.refuse_if_strict(|| {
            call.error("does not work in Puppet 8")
                .hint("encode the characters with `regsubst` instead")
        })?;
        changed(call, |text| percent_encode(text.as_bytes(), SAFE_IN_URI))
    })
    .legacy(),
    builtin("dos2unix", 1..=1, Writes, |call| {
        Ok(Value::string(call.string(0)?.replace("\r\n", "\n")))
    })
    .legacy(),
    builtin("unix2dos", 1..=1, Writes, unix2dos).legacy(),
    builtin("shell_escape", 1..=1, Writes, |call| {
        Ok(Value::string(shellwords::escape(&ruby(call.get(0)))))
    }),
    builtin("shell_join", 1..=1, Writes, shell_join).legacy(),
    builtin("shell_split", 1..=1, Reads, shell_split).legacy(),
    builtin("base64", 2..=3, Writes, base64).legacy(),
    builtin("join_keys_to_values", 2..=2, Reads, join_keys_to_values).legacy(),
    builtin("enclose_ipv6", 1..=1, Reads, enclose_ipv6).legacy(),
];

/// Changes a string, or the strings in an array. Other elements stay as they are.
fn changed(call: &Call<'_, '_>, change: fn(&str) -> String) -> Outcome<Value> {
    let apply = |value: &Value| match text_of(value) {
        Some(text) => Value::string(change(text)),
        None => value.clone(),
    };
    match call.view(0) {
        View::String(_) => Ok(apply(call.get(0))),
        View::Array(list) => Ok(value::array(list.iter().map(apply))),
        _ => Err(call.wrong(0, "a String or an Array")),
    }
}

fn basename(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let suffix = call.string_or(1, "")?;
    Ok(Value::string(paths::basename(call.string(0)?, suffix)))
}

fn dirname(call: &mut Call<'_, '_>) -> Outcome<Value> {
    match call.string(0)? {
        "" => Err(call.error("needs a path that is not empty")),
        path => Ok(Value::string(paths::dirname(path))),
    }
}

fn has_affix(call: &Call<'_, '_>, has: fn(&str, &str) -> bool) -> Outcome<Value> {
    let text = call.string(0)?;
    let affixes = flattened([call.get(1)]);
    let is_valid = |affix| text_of(affix).is_some_and(|it| !it.is_empty());
    if affixes.is_empty() || !affixes.iter().all(is_valid) {
        return Err(call.error("expects one or more strings that are not empty"));
    }
    Ok(Value::bool(affixes.iter().any(|affix| has(text, &ruby(affix)))))
}

fn squeeze(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let only = if call.has(1) {
        Some(Selector::new(call.string(1)?).ok_or(Stop::Unsupported)?)
    } else {
        None
    };
    let text = call.string(0).map_err(|_| Stop::Unsupported)?;
    Ok(Value::string(strata_ruby_text::squeeze(text, only.as_slice())))
}

fn unix2dos(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let line = |line: &str| {
        line.strip_suffix('\n')
            .map_or(line.to_owned(), |it| format!("{}\r\n", it.trim_end_matches('\r')))
    };
    Ok(Value::string(call.string(0)?.split_inclusive('\n').map(line).collect::<String>()))
}

fn shell_join(call: &mut Call<'_, '_>) -> Outcome<Value> {
    Ok(Value::string(
        call.array(0)?.iter().map(|it| shellwords::escape(&ruby(it))).collect::<Vec<_>>().join(" "),
    ))
}

fn shell_split(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let words = shellwords::split(&ruby(call.get(0)))
        .ok_or_else(|| call.error("finds an unclosed quote"))?;
    Ok(value::array(words.into_iter().map(Value::string)))
}

fn base64(call: &mut Call<'_, '_>) -> Outcome<Value> {
    const BYTES_PER_LINE: usize = 45;
    let text = call.string(1)?;
    let decoded = |bytes: Result<Vec<u8>, _>| {
        bytes.ok().and_then(|it| String::from_utf8(it).ok()).ok_or(Stop::Unsupported)
    };
    Ok(Value::string(match (call.string(0)?, call.string_or(2, "default")?) {
        ("encode", "default") => text
            .as_bytes()
            .chunks(BYTES_PER_LINE)
            .map(|it| Base64::encode_string(it) + "\n")
            .collect(),
        ("encode", "strict") => Base64::encode_string(text.as_bytes()),
        ("encode", "urlsafe") => Base64Url::encode_string(text.as_bytes()),
        ("decode", "default") => decoded(Base64::decode_vec(&text.replace(is_space, "")))?,
        ("decode", "strict") => decoded(Base64::decode_vec(text))?,
        ("decode", "urlsafe") => decoded(Base64Url::decode_vec(text))?,
        _ => return Err(call.error("does not know this action or this method")),
    }))
}

fn join_keys_to_values(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let separator = call.string(1)?;
    let mut lines = Vec::new();
    for entry in call.hash(0)? {
        let values = if let View::Array(list) = view(&entry.value) {
            &list[..]
        } else {
            std::slice::from_ref(&entry.value)
        };
        for value in values {
            let is_undef_as_text = !matches!(view(&entry.value), View::Array(_))
                && text_of(value).is_some_and(|it| it == "undef");
            let text = if is_undef_as_text { String::new() } else { ruby(value) };
            lines.push(Value::string([&ruby(&key_value(entry)), separator, &text].concat()));
        }
    }
    Ok(Value::list(lines))
}

fn enclose_ipv6(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let mut addresses = Vec::new();
    for text in flattened([call.get(0)]).iter().filter(|it| !is_undef(it)).map(ruby) {
        addresses.push(Value::string(match text.trim_matches(['[', ']']).parse() {
            Ok(IpAddr::V6(address)) => format!("[{address}]"),
            Ok(IpAddr::V4(_)) => text,
            Err(_) if text == "*" => text,
            Err(_) => return Err(Stop::Unsupported),
        }));
    }
    Ok(Value::list(distinct(addresses)))
}
