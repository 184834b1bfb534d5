//! Puppet's functions of strings.

use md5::Md5;
use sha1::Sha1;
use sha2::{Digest, Sha256};
use strata_ruby_text::{case, trim};
use strata_value::Value;

use super::Flow::Writes;
use super::{Builtin, Call, MANY, Maps, builtin, sprintf};
use crate::eval::stop::{Outcome, Stop};
use crate::value::{self, View, flattened, key_value, text_of, view};

pub(super) const ALL: &[Builtin] = &[
    builtin("downcase", 1..=1, Writes, |call| changed(call, case::downcase))
        .mapping(Maps::ArraysAndHashes),
    builtin("upcase", 1..=1, Writes, |call| changed(call, str::to_uppercase))
        .mapping(Maps::ArraysAndHashes),
    builtin("capitalize", 1..=1, Writes, |call| changed(call, case::capitalize)),
    builtin("camelcase", 1..=1, Writes, |call| {
        changed(call, |it| it.split('_').map(case::capitalize).collect())
    }),
    builtin("strip", 1..=1, Writes, |call| {
        changed(call, |it| it[trim::strip(it.as_bytes())].to_owned())
    }),
    builtin("lstrip", 1..=1, Writes, |call| {
        changed(call, |it| it[trim::lstrip(it.as_bytes())].to_owned())
    }),
    builtin("rstrip", 1..=1, Writes, |call| {
        changed(call, |it| it[trim::rstrip(it.as_bytes())].to_owned())
    }),
    builtin("chomp", 1..=1, Writes, |call| {
        changed(call, |it| it[trim::chomp(it.as_bytes())].to_owned())
    }),
    builtin("chop", 1..=1, Writes, |call| changed(call, |it| it[trim::chop(it)].to_owned())),
    builtin("sprintf", 1..=MANY, Writes, sprintf::sprintf),
    builtin("shellquote", 0..=MANY, Writes, shellquote),
    // This is the default of the setting `digest_algorithm`.
    builtin("digest", 1..=1, Writes, digest::<Sha256>),
    builtin("md5", 1..=1, Writes, digest::<Md5>),
    builtin("sha1", 1..=1, Writes, digest::<Sha1>),
    builtin("sha256", 1..=1, Writes, digest::<Sha256>),
];

/// Changes a string, or each string in a collection. Numbers stay as they are.
fn changed(call: &Call<'_, '_>, change: fn(&str) -> String) -> Outcome<Value> {
    fn apply(value: &Value, change: fn(&str) -> String) -> Option<Value> {
        Some(match view(value) {
            View::String(text) => Value::string(change(text)),
            View::Int(_) | View::Float(_) => value.clone(),
            View::Array(list) => {
                Value::list(list.iter().map(|it| apply(it, change)).collect::<Option<Vec<_>>>()?)
            }
            View::Hash(map) => {
                let pairs = map
                    .iter()
                    .map(|it| apply(&key_value(it), change).zip(apply(&it.value, change)));
                value::hash(pairs.collect::<Option<Vec<_>>>()?)
            }
            _ => return None,
        })
    }
    let is_nested = match call.view(0) {
        View::Array(list) => {
            list.iter().any(|it| matches!(view(it), View::Array(_) | View::Hash(_)))
        }
        View::Hash(map) => !map.is_empty(),
        _ => false,
    };
    if is_nested && !matches!(call.name, "downcase" | "upcase") {
        return Err(call.error("expects a String, or a flat Array of them"));
    }
    apply(call.get(0), change).ok_or_else(|| call.wrong(0, "a String, or a collection of them"))
}

/// Ruby's whitespace.
pub(super) fn is_space(char: char) -> bool {
    u8::try_from(char).is_ok_and(trim::is_blank)
}

fn shellquote(call: &mut Call<'_, '_>) -> Outcome<Value> {
    const DANGEROUS: [char; 5] = ['!', '"', '`', '$', '\\'];
    let is_safe = |char: char| char.is_ascii_alphanumeric() || "@%_+=:,./-".contains(char);
    let mut words = Vec::new();
    for word in flattened(call.arguments) {
        let word = text_of(&word).ok_or(Stop::Unsupported)?;
        words.push(if !word.is_empty() && word.chars().all(is_safe) {
            word.to_string()
        } else if word.contains(DANGEROUS) && !word.contains('\'') {
            format!("'{word}'")
        } else {
            format!("\"{}\"", escaped(word, |char| DANGEROUS.contains(&char)))
        });
    }
    Ok(Value::string(words.join(" ")))
}

/// Puts a backslash before some characters.
pub(super) fn escaped(text: &str, is_special: impl Fn(char) -> bool) -> String {
    let mut escaped = String::with_capacity(text.len());
    for char in text.chars() {
        if is_special(char) {
            escaped.push('\\');
        }
        escaped.push(char);
    }
    escaped
}

fn digest<D: Digest>(call: &mut Call<'_, '_>) -> Outcome<Value> {
    Ok(Value::string(hex::encode(D::digest(call.string(0)?))))
}
