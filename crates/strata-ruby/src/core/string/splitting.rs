//! Splits a string into fields or lines, which keep their pieces.

use std::ops::Range;

use strata_ruby_text::matches;
use strata_ruby_text::trim::{chomp, is_space};

use super::{find, keywords, operand, positional, small_integer, yield_or_list};
use crate::core::enumerator;
use crate::core::regexp::Matcher;
use crate::runtime::Source;
use crate::{Call, MANY, Method, Result, Ruby, Text, Type, Vm, method};

pub(super) const METHODS: &[Method] =
    &[method("split", 0..=2, split), method("lines each_line", 0..=MANY, lines)];

/// A cut within a secret reveals what the secret has there, so it reads it. Line breaks are exempt.
fn note_cut(ruby: &Ruby, source: &Source, separator: Range<usize>) {
    let trace = source.trace_of(ruby, &separator);
    if trace.is_secret() && !matches!(&source.text().bytes()[separator], b"\n" | b"\r\n") {
        ruby.note(trace);
    }
}

fn split(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let source = vm.source(call.this)?;
    let text = source.text();
    let limit = call.optional(1).map_or(Ok(0), |it| small_integer(vm, it))?;
    let separator = call.get(0);
    let splits_words = limit == 1
        || vm.is_nil(separator)?
        || vm.type_of(separator)? == Type::String && vm.text(separator)?.bytes() == b" ";
    let matcher = if splits_words { None } else { Some(Matcher::new(vm, separator, text)?) };
    // Ruby resumes elsewhere after `\G` and `\K`, and ignores the flags of `/ /x`.
    if let Some((pattern, flags)) = vm.as_regexp(separator)?
        && (pattern.contains(r"\G") || pattern.contains(r"\K") || pattern == " " && flags != 0)
    {
        return Err(vm.unsupported("`split` with this regular expression"));
    }
    let valid = vm.valid(text)?;
    // Whitespace at the start separates nothing.
    let indent = spaces(text, 0).filter(|it| splits_words && limit != 1 && it.start == 0);
    let skipped = usize::from(indent.is_some());
    let limit = if limit > 0 { limit + i64::from(indent.is_some()) } else { limit };
    let mut count = 0;
    let fields = matches::split(valid, limit, |from| {
        let found = match &matcher {
            Some(matcher) => matcher.groups(from, false)?,
            None => spaces(text, from).map(|it| vec![Some(it)]),
        };
        if let Some(groups) = &found {
            note_cut(vm, &source, matches::whole(groups));
            count += groups.len();
        }
        vm.spend(1)?;
        vm.check_elements(count).map(|()| found)
    })?;
    yield_or_list(vm, call, fields.into_iter().skip(skipped).map(|it| source.slice(vm, it)))
}

/// Finds the next run of whitespace.
fn spaces(text: &Text, from: usize) -> Option<Range<usize>> {
    let start = from + text.bytes()[from..].iter().position(|it| is_space(*it))?;
    Some(start..start + text.bytes()[start..].iter().take_while(|it| is_space(**it)).count())
}

fn lines(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if call.block.is_none() && call.word() == "each_line" {
        return enumerator::of(vm, call);
    }
    let source = vm.source(call.this)?;
    let text = source.text();
    let [chomps] = keywords(vm, call, ["chomp"])?;
    let chomps = vm.is_true(chomps)?;
    let mut separator = match *positional(vm, call, 0..=1)? {
        [given] if vm.is_nil(given)? => return yield_or_list(vm, call, [call.this].into_iter()),
        [given] => operand(vm, text, given)?,
        _ => "\n".into(),
    };
    let wants_paragraphs = separator.size() == 0;
    if wants_paragraphs {
        if chomps || text.bytes().contains(&b'\r') {
            return Err(vm.unsupported("these paragraphs"));
        }
        separator = "\n\n".into();
    }
    let mut lines = Vec::new();
    let mut start = 0;
    while let Some(found) = find(vm, text, &separator, start)? {
        let end = match separator.bytes() {
            _ if !chomps => found.end,
            b"\n" => start + chomp(&text.bytes()[start..found.end]).end,
            _ => found.start,
        };
        lines.push(start..end);
        vm.check_elements(lines.len())?;
        start = found.end;
        while wants_paragraphs && text.bytes().get(start) == Some(&b'\n') {
            start += 1;
        }
        note_cut(vm, &source, found);
    }
    if start < text.size() {
        lines.push(start..text.size());
    }
    yield_or_list(vm, call, lines.into_iter().map(|it| source.slice(vm, it)))
}
