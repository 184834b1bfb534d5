//! `Range`

mod bounds;
mod stepping;

use std::ops::RangeInclusive;

use dashu_int::IBig;
pub(super) use stepping::{SEQUENCE, is_sequence};

use super::array::{equal_collections, equal_lists, put};
use super::comparable::three_way;
use super::enumerable::ENUMERABLE;
use crate::errors::ARGUMENT_ERROR;
use crate::{Builtin, Call, Method, Native, OBJECT, Result, Ruby, Type, Value, View, Vm, method};

pub(crate) static RANGE: Builtin = Builtin::class("Range", &OBJECT)
    .includes(&[&ENUMERABLE])
    .methods(&[METHODS, bounds::METHODS, stepping::METHODS])
    .class_methods(&[&[method("new", 2..=3, |vm, call| {
        new(vm, call.get(0), call.get(1), vm.is_true(call.get(2))?)
    })]]);

const METHODS: &[Method] = &[
    method("begin", 0..=0, |vm, call| Ok(receiver(vm, call)?.start)),
    method("end", 0..=0, |vm, call| Ok(receiver(vm, call)?.end)),
    method("exclude_end?", 0..=0, |vm, call| Ok(receiver(vm, call)?.excludes_end.into())),
    method("initialize_copy", 1..=1, |_, call| Ok(call.this)),
    method("to_s inspect", 0..=0, text),
    method("== eql?", 1..=1, |vm, call| {
        equal_collections(vm, call, &|| {
            equal_lists(
                vm,
                call,
                &receiver(vm, call)?.values(),
                &vm.native::<Range>(call.get(0))?.values(),
            )
        })
    }),
];

type Positions = std::ops::Range<usize>;

#[derive(Clone, Copy)]
pub(crate) struct Range {
    pub(crate) start: Value,
    pub(crate) end: Value,
    pub(crate) excludes_end: bool,
}

impl Native for Range {
    fn parts(&self, _: &Ruby) -> Result<Option<Vec<Value>>> {
        Ok(Some(self.values().into()))
    }
}

impl Range {
    fn values(&self) -> [Value; 3] {
        [self.start, self.end, self.excludes_end.into()]
    }

    /// Returns the positions that it selects in a sequence, or `None` if it starts outside.
    pub(crate) fn within(&self, ruby: &Ruby, length: usize) -> Result<Option<Positions>> {
        Ok(match self.positions(ruby, length)? {
            Some(Positions { start, end }) if start <= length => Some(start..end.min(length)),
            _ => None,
        })
    }

    /// Like [`Self::within`], but they may be past the end.
    pub(super) fn positions(&self, ruby: &Ruby, length: usize) -> Result<Option<Positions>> {
        let position = |bound| ruby.integer(bound).map(|it| super::array::position(it, length));
        let start = if ruby.is_nil(self.start)? { Some(0) } else { position(self.start)? };
        let end = if ruby.is_nil(self.end)? {
            length
        } else {
            position(self.end)?.map_or(0, |it| it.saturating_add(usize::from(!self.excludes_end)))
        };
        Ok(start.map(|start| start..end.max(start)))
    }

    /// Returns its elements, if both bounds are small integers.
    pub(super) fn integers(&self, ruby: &Ruby) -> Result<Option<RangeInclusive<i64>>> {
        Ok(match (ruby.view(self.start)?, ruby.view(self.end)?) {
            (View::Integer(first), View::Integer(end)) => {
                end.checked_sub(self.excludes_end.into()).map(|last| first..=last)
            }
            _ => None,
        })
    }

    /// Returns `None` unless both bounds are integers.
    pub(super) fn first_and_count(&self, ruby: &Ruby) -> Result<Option<(IBig, IBig)>> {
        let (Some(first), Some(end)) = (whole(ruby, self.start)?, whole(ruby, self.end)?) else {
            return Ok(None);
        };
        let count = end - &first + u8::from(!self.excludes_end);
        Ok(Some((first, count.max(IBig::ZERO))))
    }
}

fn whole(ruby: &Ruby, value: Value) -> Result<Option<IBig>> {
    match super::numeric::Number::read(ruby, value)? {
        Some(number) if !number.is_float() => number.whole(ruby).map(Some),
        _ => Ok(None),
    }
}

pub(crate) fn new(vm: &Vm<'_>, start: Value, end: Value, excludes_end: bool) -> Result {
    if !vm.is_nil(start)? && !vm.is_nil(end)? && vm.is_nil(three_way(vm, start, end)?)? {
        return Err(vm.error(&ARGUMENT_ERROR, "bad value for range"));
    }
    Ok(vm.freeze(vm.wrap(&RANGE, Range { start, end, excludes_end })))
}

/// Reads a range, and takes the marks of both bounds, on which each of its elements depends.
fn receiver(ruby: &Ruby, call: &Call<'_>) -> Result<Range> {
    let range = *ruby.native::<Range>(call.this)?;
    ruby.note(ruby.join(range.start.trace, range.end.trace));
    Ok(range)
}

pub(super) fn is_number(ruby: &Ruby, value: Value) -> Result<bool> {
    Ok(matches!(ruby.type_of(value)?, Type::Integer | Type::Float))
}

fn text(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Range { start, end, excludes_end } = receiver(vm, call)?;
    let shows_nil = vm.is_nil(start)? && vm.is_nil(end)?;
    let show = |bound| {
        if call.word() == "inspect" && (shows_nil || !vm.is_nil(bound)?) {
            vm.inspect(bound)
        } else {
            vm.to_s(bound)
        }
    };
    let out = vm.copy_string(show(start)?)?;
    put(vm, out, if excludes_end { "..." } else { ".." })?;
    vm.append(out, show(end)?).map(|()| out)
}
