//! Finds and counts elements.

use super::walk::{Element, Flow, fold};
use crate::core::comparable::cited;
use crate::core::enumerator;
use crate::{Call, MANY, Method, Result, Value, Vm, method};

pub(crate) const METHODS: &[Method] = &[
    ANY,
    method("all?", 0..=1, |vm, call| Ok((count_answers(vm, call, false, 1)? == 0).into())),
    method("none?", 0..=1, |vm, call| Ok((count_answers(vm, call, true, 1)? == 0).into())),
    method("one?", 0..=1, |vm, call| Ok((count_answers(vm, call, true, 2)? == 1).into())),
    method("include? member?", 1..=1, include),
    method("count", 0..=1, count),
    method("find detect", 0..=1, find),
    method("find_index", 0..=MANY, |vm, call| {
        one_or_none(vm, call).and_then(|()| find_index(vm, call))
    }),
];

pub(crate) const ANY: Method =
    method("any?", 0..=1, |vm, call| Ok((count_answers(vm, call, true, 1)? == 1).into()));

/// Ruby's error names only the form with an argument.
fn one_or_none(vm: &Vm<'_>, call: &Call<'_>) -> Result<()> {
    vm.check_arity(call.arguments.len().max(1), &(1..=1))
}

/// What a call asks of each element.
#[derive(Clone, Copy)]
pub(crate) enum Test {
    Equals(Value),
    Fits(Value),
    Block(Value),
    IsTrue,
    Always,
}

impl Test {
    /// An argument wins over a block.
    pub(crate) fn of(
        vm: &Vm<'_>,
        call: &Call<'_>,
        with_argument: fn(Value) -> Self,
    ) -> Option<Self> {
        match call.optional(0) {
            Some(argument) => Some(with_argument(cited(vm, argument))),
            None => call.block.map(Self::Block),
        }
    }

    pub(crate) fn holds(self, vm: &Vm<'_>, element: Element) -> Result<bool> {
        match self {
            Self::Equals(value) => vm.equal(element.value, value),
            Self::Fits(pattern) => vm.fits(pattern, element.value),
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
    Test::of(vm, call, Test::Fits).unwrap_or(Test::IsTrue).count(vm, call.this, answer, most)
}

pub(crate) fn include(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Ok((Test::Equals(cited(vm, call.get(0))).count(vm, call.this, true, 1)? == 1).into())
}

pub(crate) fn count(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let test = Test::of(vm, call, Test::Equals).unwrap_or(Test::Always);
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
    let Some(test) = Test::of(vm, call, Test::Equals) else {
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
