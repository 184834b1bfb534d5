//! `MatchData`

use std::ops::Range;
use std::rc::Rc;

use strata_ruby_text::{Groups, Pattern, matches};

use super::{names, subject};
use crate::core::string::{position, small_integer};
use crate::errors::INDEX_ERROR;
use crate::{Builtin, Call, MANY, Native, OBJECT, Result, Ruby, Text, Type, Value, Vm, method};

pub(crate) static MATCH_DATA: Builtin = Builtin::class("MatchData", &OBJECT).methods(&[&[
    method("[]", 1..=2, index),
    method("to_s", 0..=0, |vm, call| Ok(read(vm, call.this)?.string(vm, 0))),
    method("to_a", 0..=0, |vm, call| read(vm, call.this)?.strings(vm, 0)),
    method("captures", 0..=0, |vm, call| read(vm, call.this)?.strings(vm, 1)),
    method("values_at", 0..=MANY, values_at),
    method("names", 0..=0, |vm, call| Ok(vm.array(names(vm, read(vm, call.this)?.names())))),
    method("named_captures", 0..=0, |vm, call| {
        let found = read(vm, call.this)?;
        let captures = vm.items(found.strings(vm, 1)?)?;
        vm.hash(names(vm, found.names()).into_iter().zip(captures.iter().copied()))
    }),
    method("size length", 0..=0, |vm, call| Ok(read(vm, call.this)?.groups.len().into())),
    method("begin end offset match match_length", 1..=1, about_group),
    method("pre_match", 0..=0, |vm, call| {
        let found = read(vm, call.this)?;
        Ok(vm.string(found.text.part(0..found.whole().start)))
    }),
    method("post_match", 0..=0, |vm, call| {
        let found = read(vm, call.this)?;
        Ok(vm.string(found.text.part(found.whole().end..found.text.size())))
    }),
    method("string", 0..=0, |vm, call| Ok(vm.freeze(vm.string(read(vm, call.this)?.text.clone())))),
    method("regexp", 0..=0, |vm, call| read(vm, call.this)?.regexp(vm)),
    method("== eql?", 1..=1, |vm, call| {
        Ok((vm.is_a(call.get(0), &MATCH_DATA)?
            && vm.hash_key(call.this)? == vm.hash_key(call.get(0))?)
        .into())
    }),
    method("initialize_copy", 1..=1, |_, call| Ok(call.this)),
    method("inspect", 0..=0, inspect),
]]);

#[derive(Clone)]
pub(crate) struct Match {
    pub(super) text: Text,
    /// `None` after a search for a string.
    pub(super) regexp: Option<(Value, Pattern)>,
    pub(crate) groups: Groups,
}

impl Native for Match {
    fn parts(&self, ruby: &Ruby) -> Result<Option<Vec<Value>>> {
        let whole = self.whole();
        Ok(Some(vec![
            ruby.string(self.text.clone()),
            self.regexp(ruby)?,
            whole.start.into(),
            whole.end.into(),
        ]))
    }
}

impl Match {
    pub(crate) fn whole(&self) -> Range<usize> {
        matches::whole(&self.groups)
    }

    /// A negative number counts from the last group, but does not reach the whole match.
    pub(crate) fn group(&self, number: i64) -> Option<Range<usize>> {
        let at = position(number, self.groups.len()).filter(|at| *at > 0 || number == 0)?;
        self.groups.get(at)?.clone()
    }

    /// Reads the number or the name of a group.
    pub(crate) fn number(&self, ruby: &Ruby, value: Value) -> Result<i64> {
        if !matches!(ruby.type_of(value)?, Type::String | Type::Symbol) {
            return small_integer(ruby, value);
        }
        let name = subject(ruby, value)?;
        let name = ruby.valid(&name)?;
        match self.names().iter().zip(1..).find(|(it, _)| *it == name) {
            Some((_, number)) => Ok(number),
            None => Err(ruby.error_in_own_words(
                &INDEX_ERROR,
                format!("undefined group name reference: {name}"),
            )),
        }
    }

    pub(crate) fn string(&self, ruby: &Ruby, number: i64) -> Value {
        self.group(number).map(|it| ruby.string(self.text.part(it))).into()
    }

    /// Makes an array of the groups from one on.
    pub(crate) fn strings(&self, ruby: &Ruby, first: usize) -> Result {
        let mut strings = Vec::with_capacity(self.groups.len());
        for number in (0..).take(self.groups.len()).skip(first) {
            ruby.spend(1)?;
            strings.push(self.string(ruby, number));
        }
        Ok(ruby.array(strings))
    }

    fn pattern(&self) -> Option<&Pattern> {
        self.regexp.as_ref().map(|(_, pattern)| pattern)
    }

    fn names(&self) -> &[String] {
        self.pattern().map_or(&[], Pattern::names)
    }

    fn regexp(&self, ruby: &Ruby) -> Result {
        match self.regexp {
            Some((regexp, _)) => Ok(regexp),
            None => ruby.regexp(&Pattern::escape(&ruby.valid(&self.text)?[self.whole()])),
        }
    }
}

pub(super) fn check_groups(ruby: &Ruby, pattern: Option<&Pattern>) -> Result<()> {
    if pattern.is_none_or(Pattern::has_exact_groups) {
        return Ok(());
    }
    Err(ruby.unsupported("the groups of a regular expression that repeats an empty match"))
}

fn read(ruby: &Ruby, data: Value) -> Result<Rc<Match>> {
    let found = ruby.native::<Match>(data)?;
    check_groups(ruby, found.pattern()).map(|()| found)
}

/// `Regexp.last_match`
pub(super) fn last_match(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let data = vm.last_match()?;
    if call.arguments.is_empty() || vm.is_nil(data)? {
        Ok(data)
    } else {
        one_group(vm, data, call.get(0))
    }
}

fn one_group(ruby: &Ruby, data: Value, key: Value) -> Result {
    let found = read(ruby, data)?;
    Ok(found.string(ruby, found.number(ruby, key)?))
}

fn index(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let has_count = !vm.is_nil(call.get(1))?;
    if !has_count && matches!(vm.type_of(call.get(0))?, Type::Integer | Type::String | Type::Symbol)
    {
        return one_group(vm, call.this, call.get(0));
    }
    // Ruby 3.1 pads the result with nil, and later releases do not.
    if has_count && vm.integer(call.get(0))? < 0 {
        return Err(vm.unsupported("a slice of a match from its end"));
    }
    vm.send(read(vm, call.this)?.strings(vm, 0)?, "[]", &call.arguments[..=usize::from(has_count)])
}

fn values_at(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let mut values = Vec::new();
    for key in call.arguments {
        vm.spend(1)?;
        if matches!(vm.type_of(*key)?, Type::Integer | Type::String | Type::Symbol) {
            values.push(one_group(vm, call.this, *key)?);
        } else {
            let all = read(vm, call.this)?.strings(vm, 0)?;
            values.extend_from_slice(&vm.items(vm.send(all, "values_at", &[*key])?)?);
        }
        vm.check_elements(values.len())?;
    }
    Ok(vm.array(values))
}

fn about_group(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let found = read(vm, call.this)?;
    let number = found.number(vm, call.get(0))?;
    if !usize::try_from(number).is_ok_and(|at| at < found.groups.len()) {
        return Err(vm.error(&INDEX_ERROR, format!("index {number} out of matches")));
    }
    vm.spend(found.text.price_of_counting())?;
    let bounds =
        found.group(number).map(|it| (found.text.index_of(it.start), found.text.index_of(it.end)));
    let (start, end) = bounds.unzip();
    Ok(match call.word() {
        "begin" => start.into(),
        "end" => end.into(),
        "offset" => vm.array([start.into(), end.into()]),
        "match_length" => bounds.map(|(start, end)| end - start).into(),
        _ => found.string(vm, number),
    })
}

fn inspect(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let found = read(vm, call.this)?;
    if found.regexp.is_none() {
        return Err(vm.unsupported("`inspect` of the match of a string"));
    }
    let mut out = format!("#<MatchData {}", vm.shown(found.string(vm, 0))?);
    for (at, group) in vm.items(found.strings(vm, 1)?)?.iter().enumerate() {
        let label = found.names().get(at).cloned().unwrap_or_else(|| (at + 1).to_string());
        out.extend([" ", &label, ":", &vm.shown(*group)?]);
        vm.check_bytes(out.len())?;
    }
    Ok(vm.string(out + ">"))
}
