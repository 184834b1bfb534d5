//! Finds and counts elements.

use super::walk::{Element, Flow, fold};
use crate::core::comparable::cited;
use crate::core::enumerator;
use crate::core::regexp::REGEXP;
use crate::core::set::SET;
use crate::{Call, Method, Result, Type, Value, Vm, method};

pub(crate) const METHODS: &[Method] = &[
    ANY,
    method("all?", 0..=1, |vm, call| Ok((count_answers(vm, call, false, 1)? == 0).into())),
    method("none?", 0..=1, |vm, call| Ok((count_answers(vm, call, true, 1)? == 0).into())),
    method("one?", 0..=1, |vm, call| Ok((count_answers(vm, call, true, 2)? == 1).into())),
    method("include? member?", 1..=1, include),
    method("count", 0..=1, count),
    method("find detect", 0..=1, find),
    method("find_index", 0..=1, find_index),
];

pub(crate) const ANY: Method =
    method("any?", 0..=1, |vm, call| Ok((count_answers(vm, call, true, 1)? == 1).into()));

/// What a call asks of each element.
#[derive(Clone, Copy)]
pub(crate) enum Test {
    Equals(Value),
    Fits(Value),
    /// A regular expression that leaves `$~` as it is.
    Matches(Value),
    Block(Value),
    IsTrue,
    Always,
}

impl Test {
    /// An argument wins over a block.
    pub(crate) fn of(vm: &Vm<'_>, call: &Call<'_>) -> Option<Self> {
        match call.optional(0) {
            Some(argument) => Some(Self::Equals(cited(vm, argument))),
            None => call.block.map(Self::Block),
        }
    }

    /// Takes the argument as a pattern. `Set#each` is written in Ruby, so a match sets its `$~` and not the caller's.
    pub(super) fn pattern(vm: &Vm<'_>, call: &Call<'_>, sets_match: bool) -> Result<Self> {
        let pattern = cited(vm, call.get(0));
        let is_quiet = vm.is_a(pattern, &REGEXP)? && (!sets_match || vm.is_a(call.this, &SET)?);
        Ok(if is_quiet { Self::Matches(pattern) } else { Self::Fits(pattern) })
    }

    pub(crate) fn holds(self, vm: &Vm<'_>, element: Element) -> Result<bool> {
        match self {
            Self::Equals(value) => vm.equal(element.value, value),
            Self::Matches(pattern) if vm.type_of(element.value)? != Type::Object => {
                let is_text = matches!(vm.type_of(element.value)?, Type::String | Type::Symbol);
                Ok(is_text && vm.is_true(vm.send(pattern, "match?", &[element.value])?)?)
            }
            Self::Fits(pattern) | Self::Matches(pattern) => vm.fits(pattern, element.value),
            Self::Block(block) => vm.is_true(element.pass(vm, block)?),
            Self::IsTrue => vm.is_true(element.value),
            Self::Always => Ok(true),
        }
    }

    /// Counts the elements with this answer, up to `most`.
    fn count(self, vm: &Vm<'_>, collection: Value, answer: bool, most: usize) -> Result<usize> {
        fold(vm, collection, 0, move |vm, count, element| {
            *count += usize::from(self.holds(vm, element)? == answer);
            Ok(Flow::until(*count == most))
        })
    }
}

fn count_answers(vm: &Vm<'_>, call: &Call<'_>, answer: bool, most: usize) -> Result<usize> {
    let test = match call.arguments {
        [] => call.block.map_or(Test::IsTrue, Test::Block),
        _ => Test::pattern(vm, call, true)?,
    };
    test.count(vm, call.this, answer, most)
}

pub(crate) fn include(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Ok((Test::Equals(cited(vm, call.get(0))).count(vm, call.this, true, 1)? == 1).into())
}

pub(crate) fn count(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let test = Test::of(vm, call).unwrap_or(Test::Always);
    Ok(test.count(vm, call.this, true, usize::MAX)?.into())
}

fn find(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::without_size(vm, call) };
    let found = fold(vm, call.this, None, move |vm, found, element| {
        *found = vm.is_true(element.pass_whole(vm, block)?)?.then_some(element.value);
        Ok(Flow::until(found.is_some()))
    })?;
    if found.is_none() && !vm.is_nil(call.get(0))? {
        return vm.send(call.get(0), "call", &[]);
    }
    Ok(found.into())
}

pub(crate) fn find_index(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(test) = Test::of(vm, call) else {
        return enumerator::without_size(vm, call);
    };
    let (tried, is_found) =
        fold(vm, call.this, (0_usize, false), move |vm, (tried, is_found), element| {
            *tried += 1;
            *is_found = test.holds(vm, element)?;
            Ok(Flow::until(*is_found))
        })?;
    Ok(is_found.then(|| tried - 1).into())
}
