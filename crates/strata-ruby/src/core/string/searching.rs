//! Looks for a string or a pattern in a string.

use std::ops::Range;

use memchr::memmem;

use super::{check_unchanged, counted, glance, operand, position};
use crate::core::regexp::{self, Matcher, Regexp};
use crate::errors::TYPE_ERROR;
use crate::{Call, MANY, Method, Result, Ruby, Text, Type, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("include?", 1..=1, |vm, call| {
        let text = glance(vm, call.this)?;
        Ok(find(vm, &text, &operand(vm, &text, call.get(0))?, 0)?.is_some().into())
    }),
    method("start_with? end_with?", 0..=MANY, has_affix),
    method("index rindex", 1..=2, index),
    method("partition rpartition", 1..=1, partition),
    method("=~", 1..=1, |vm, call| match vm.type_of(call.get(0))? {
        Type::String => {
            Err(vm.error_in_own_words(&TYPE_ERROR, "`=~` needs a Regexp, not a String"))
        }
        _ => vm.send(call.get(0), "=~", &[call.this]),
    }),
    method("match match?", 0..=MANY, match_pattern),
    method("scan", 1..=1, scan),
];

pub(crate) fn find(
    ruby: &Ruby,
    text: &Text,
    needle: &Text,
    from: usize,
) -> Result<Option<Range<usize>>> {
    let rest = &text.bytes()[from..];
    let found = memmem::find(rest, needle.bytes());
    ruby.spend(1 + (found.unwrap_or(rest.len()) + needle.size()) / 32)?;
    Ok(found.map(|at| from + at..from + at + needle.size()))
}

/// Finds the first match that starts at or after an offset or, for `rindex` and `rpartition`, the last at or before it.
fn locate(
    vm: &Vm<'_>,
    call: &Call<'_>,
    text: &Text,
    offset: usize,
) -> Result<Option<Range<usize>>> {
    let is_backward = call.word().starts_with('r');
    if vm.as_native::<Regexp>(call.get(0))?.is_some() {
        let matcher = Matcher::new(vm, call.get(0), text)?;
        let found = if is_backward { matcher.last(offset)? } else { matcher.first(offset)? };
        return Ok(found.map(|it| it.whole()));
    }
    let needle = operand(vm, text, call.get(0))?;
    if !is_backward {
        return find(vm, text, &needle, offset);
    }
    let head = &text.bytes()[..text.size().min(offset + needle.size())];
    vm.spend(head.len() / 32)?;
    Ok(memmem::rfind(head, needle.bytes()).map(|at| at..at + needle.size()))
}

fn has_affix(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = glance(vm, call.this)?;
    for affix in call.arguments {
        vm.spend(1)?;
        let fits = if call.word() == "end_with?" {
            text.bytes().ends_with(operand(vm, &text, *affix)?.bytes())
        } else if vm.as_native::<Regexp>(*affix)?.is_some() {
            Matcher::new(vm, *affix, &text)?.last(0)?.is_some()
        } else {
            text.bytes().starts_with(operand(vm, &text, *affix)?.bytes())
        };
        if fits {
            return Ok(true.into());
        }
    }
    Ok(false.into())
}

fn index(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = counted(vm, call.this)?;
    let is_backward = call.word() == "rindex";
    let index =
        call.optional(1).map_or(Ok(if is_backward { i64::MAX } else { 0 }), |it| vm.integer(it))?;
    let offset = match position(index, text.length()) {
        Some(at) => text.offset_of(at),
        None if is_backward && index > 0 => text.size(),
        None => {
            if vm.as_native::<Regexp>(call.get(0))?.is_some() {
                vm.set_last_match(Value::NIL);
            } else if index > 0 {
                operand(vm, &text, call.get(0))?;
            }
            return Ok(Value::NIL);
        }
    };
    Ok(locate(vm, call, &text, offset)?.map(|it| text.index_of(it.start)).into())
}

fn partition(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let source = vm.source(call.this)?;
    let size = source.text().size();
    let is_regexp = regexp::check_pattern(vm, call.get(0))?.is_some();
    if is_regexp {
        vm.note(source.trace());
    }
    let (start, end) = if call.word() == "partition" { (0, size) } else { (size, 0) };
    let found = locate(vm, call, source.text(), start)?.unwrap_or(end..end);
    let separator = if is_regexp || found.is_empty() {
        source.slice(vm, found.clone())
    } else {
        vm.tainted(vm.copy_string(call.get(0))?, source.trace_of(vm, &found))
    };
    Ok(vm.array([source.slice(vm, 0..found.start), separator, source.slice(vm, found.end..size)]))
}

fn match_pattern(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    // `match` checks its pattern before it counts the other arguments.
    if call.arguments.is_empty() || call.word() == "match?" {
        vm.check_arity(call.arguments.len(), &(1..=2))?;
    }
    let this = match regexp::check_pattern(vm, call.get(0))? {
        Some(_) => call.get(0),
        None => regexp::literal(vm, call.get(0), 0)?,
    };
    vm.call(&Call { this, arguments: &[&[call.this], &call.arguments[1..]].concat(), ..*call })
}

fn scan(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = vm.text(call.this)?;
    let matcher = Matcher::new(vm, call.get(0), &text)?;
    let mut items = Vec::new();
    let mut last = None;
    while let Some(found) = matcher.after(last.as_ref())? {
        let item =
            if found.groups.len() == 1 { found.string(vm, 0) } else { found.strings(vm, 1)? };
        if let Some(block) = call.block {
            matcher.publish(Some(&found));
            vm.call_block(block, &[item])?;
        } else {
            items.push(item);
            vm.check_elements(items.len())?;
        }
        last = Some(found);
    }
    check_unchanged(vm, call.this, &text)?;
    matcher.publish(last.as_ref());
    Ok(if call.block.is_some() { call.this } else { vm.array(items) })
}
