//! Puppet's functions that search with a regular expression.

use std::borrow::Cow;

use arcstr::ArcStr;
use strata_puppet_types::{Groups, Type};
use strata_ruby_text::matches::{self, Replacement};
use strata_value::{Key, Value};

use super::Flow::{Reads, Writes};
use super::{Builtin, Call, builtin};
use crate::eval::budget::{check_count, check_length};
use crate::eval::matching::groups_of;
use crate::eval::stop::{Outcome, Stop};
use crate::value::text::ruby;
use crate::value::{View, text_of};

pub(super) const ALL: &[Builtin] = &[
    builtin("match", 2..=2, Reads, |call| for_strings(call, first_match)),
    builtin("regsubst", 3..=5, Writes, |call| for_strings(call, regsubst)),
    builtin("split", 2..=2, Reads, split),
];

/// Applies a function to a string, or to each in an array.
fn for_strings(
    call: &mut Call<'_, '_>,
    apply: fn(&mut Call<'_, '_>, &str) -> Outcome<Value>,
) -> Outcome<Value> {
    let View::Array(list) = call.view(0) else { return apply(call, call.string(0)?) };
    let mut results = Vec::with_capacity(list.len());
    for element in list {
        let text =
            text_of(element).ok_or_else(|| call.error("expects only strings in its array"))?;
        results.push(apply(call, text)?);
    }
    Ok(Value::list(results))
}

/// Returns the regular expression in the second argument.
fn source(call: &mut Call<'_, '_>) -> Outcome<ArcStr> {
    match call.view(1) {
        View::String(source) | View::Regexp(source) => Ok(source.clone()),
        View::Type(text) => match &call.evaluator.type_named(text, call.span)?.ty {
            Type::Regexp(Some(source)) => Ok(source.clone()),
            Type::Pattern(patterns) if patterns.len() == 1 => Ok(patterns[0].source().clone()),
            _ => Err(Stop::Unsupported),
        },
        View::Array(_) => Err(Stop::Unsupported),
        _ => Err(call.wrong(1, "a regular expression")),
    }
}

pub(super) fn search(
    call: &mut Call<'_, '_>,
    source: &str,
    text: &str,
    from: usize,
) -> Outcome<Option<Groups>> {
    if !call.evaluator.can_search(source, call.span)? {
        return Err(Stop::Unsupported);
    }
    let found =
        call.evaluator.find_match(source, text, from, call.span)?.ok_or(Stop::Unsupported)?;
    if found.is_some() && !call.evaluator.pattern(source, call.span)?.has_exact_groups() {
        return Err(Stop::Unsupported);
    }
    Ok(found)
}

/// Lists matches from the left.
fn matches(
    call: &mut Call<'_, '_>,
    source: &str,
    text: &str,
    limit: usize,
) -> Outcome<Vec<Groups>> {
    let mut all = Vec::new();
    let mut from = 0;
    while all.len() < limit
        && from <= text.len()
        && let Some(groups) = search(call, source, text, from)?
    {
        from = matches::resume(text, &matches::whole(&groups));
        all.push(groups);
        check_count(all.len(), call.span)?;
    }
    Ok(all)
}

fn first_match(call: &mut Call<'_, '_>, text: &str) -> Outcome<Value> {
    let source = source(call)?;
    Ok(search(call, &source, text, 0)?.map_or(Value::NULL, |groups| groups_of(&groups, text)))
}

fn regsubst(call: &mut Call<'_, '_>, text: &str) -> Outcome<Value> {
    let flags = call.string_or(3, "")?;
    if call.has(4) && !matches!(call.string(4)?, "N" | "E" | "S" | "U") {
        return Err(call.error("does not know this encoding"));
    }
    let written = source(call)?;
    let mut source = Cow::Borrowed(written.as_str());
    let is_string = matches!(call.view(1), View::String(_));
    for flag in flags.chars() {
        match flag {
            'G' => {}
            'E' if is_string => source = ["(?x)", &source].concat().into(),
            'I' if is_string => source = ["(?i)", &source].concat().into(),
            'M' if is_string => source = ["(?m)", &source].concat().into(),
            _ => return Err(call.error("cannot take these flags")),
        }
    }
    let mut result = String::with_capacity(text.len());
    let mut done = 0;
    for groups in matches(call, &source, text, if flags.contains('G') { usize::MAX } else { 1 })? {
        let whole = matches::whole(&groups);
        result.push_str(&text[done..whole.start]);
        done = whole.end;
        if let View::Hash(map) = call.view(2) {
            result.extend(map.get(Key::new(&text[whole])).map(ruby));
        } else {
            let written = call.string(2)?;
            let names = call.evaluator.pattern(&source, call.span)?.names();
            let replacement = Replacement::new(written, names).ok_or(Stop::Unsupported)?;
            for (literal, range) in replacement.parts(&groups, text.len()) {
                result.extend([literal, &text[range]]);
                check_length(result.len(), call.span)?;
            }
        }
        check_length(result.len(), call.span)?;
    }
    Ok(Value::string(result + &text[done..]))
}

fn split(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let text = call.string(0)?;
    let source = source(call)?;
    let mut count = 0;
    let fields = matches::split(text, 0, |from| {
        check_count(count, call.span)?;
        count += 1;
        search(call, &source, text, from)
    })?;
    Ok(crate::value::array(fields.into_iter().map(|field| Value::string(&text[field]))))
}
