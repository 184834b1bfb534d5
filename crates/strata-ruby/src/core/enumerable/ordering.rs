//! Sorts, and finds extremes.

use std::cmp::Ordering;

use super::walk::{Flow, gather};
use crate::core::comparable::three_way;
use crate::core::enumerator;
use crate::errors::ARGUMENT_ERROR;
use crate::{Call, Method, Result, Type, Value, Vm, method};

pub(crate) const METHODS: &[Method] = &[
    method("sort", 0..=0, |vm, call| Ok(vm.array(sorted(vm, call)?))),
    method("min max", 0..=1, extreme),
    method("minmax", 0..=0, minmax),
    method("sort_by", 0..=0, |vm, call| {
        with_block(vm, call, |vm, call| Ok(vm.array(sorted(vm, call)?)))
    }),
    method("min_by max_by", 0..=1, |vm, call| with_block(vm, call, extreme)),
    method("minmax_by", 0..=0, |vm, call| with_block(vm, call, minmax)),
];

fn with_block(vm: &Vm<'_>, call: &Call<'_>, run: fn(&Vm<'_>, &Call<'_>) -> Result) -> Result {
    if call.block.is_some() { run(vm, call) } else { enumerator::of(vm, call) }
}

/// An element, and the value that it is compared by.
#[derive(Clone, Copy)]
struct Ranked {
    key: Value,
    value: Value,
}

/// How a call compares two elements.
struct Order<'a, 'h> {
    vm: &'a Vm<'h>,
    block: Option<Value>,
    is_descending: bool,
    /// Only a sort compares the same pairs as Ruby, which its error names.
    is_sort: bool,
}

/// Lists the elements of the receiver. The block of a method such as `min_by` gives keys, and any other compares.
fn rank<'a, 'h>(vm: &'a Vm<'h>, call: &Call<'_>) -> Result<(Vec<Ranked>, Order<'a, 'h>)> {
    let name = call.word();
    let (keys, block) = if name.contains("_by") { (call.block, None) } else { (None, call.block) };
    let list = gather(vm, call.this, move |vm, list, element| {
        let key = keys.map_or(Ok(element.value), |it| element.pass_whole(vm, it))?;
        list.push(Ranked { key, value: element.value });
        Ok(Flow::Next)
    })?;
    Ok((
        list,
        Order {
            vm,
            block,
            is_descending: name.starts_with("max"),
            is_sort: name.starts_with("sort"),
        },
    ))
}

impl Order<'_, '_> {
    fn compare(&self, one: Ranked, other: Ranked) -> Result<Ordering> {
        let vm = self.vm;
        let answer = match self.block {
            Some(block) => vm.call_block(block, &[one.key, other.key])?,
            None => three_way(vm, one.key, other.key)?,
        };
        if vm.is_nil(answer)? && !self.is_sort {
            let is_number = |it| matches!(vm.type_of(it), Ok(Type::Integer | Type::Float));
            if self.block.is_none() && is_number(one.key) && is_number(other.key) {
                return Err(vm.unsupported("an extreme of numbers with NaN"));
            }
            let one = vm.class_name(vm.class_of(one.key)?);
            let other = vm.class_name(vm.class_of(other.key)?);
            return Err(vm.error_in_own_words(
                &ARGUMENT_ERROR,
                format!("comparison of {other} with {one} failed"),
            ));
        }
        // An error shows the second key.
        let ordering = vm.ordering(answer, one.key, vm.derived(other.key))?;
        Ok(if self.is_descending { ordering.reverse() } else { ordering })
    }

    /// A merge sort, which is stable, stops at an error, and ends whatever a block answers.
    ///
    /// It sorts both halves, moves the left one to `spare`, and fills the list with the lesser of their first
    /// elements. So `3 1 2 5 4` becomes `1 3` and `2 4 5`, and then compares 1 with 2, 3 with 2, and 3 with 4.
    fn sort(&self, list: &mut [Ranked], spare: &mut Vec<Ranked>) -> Result<()> {
        if list.len() < 2 {
            return Ok(());
        }
        let mut right = list.len() / 2;
        self.sort(&mut list[..right], spare)?;
        self.sort(&mut list[right..], spare)?;
        spare.clear();
        spare.extend_from_slice(&list[..right]);
        let mut filled = 0;
        for &left in &*spare {
            while right < list.len() && self.compare(left, list[right])?.is_gt() {
                list[filled] = list[right];
                filled += 1;
                right += 1;
            }
            list[filled] = left;
            filled += 1;
        }
        Ok(())
    }

    /// Replaces `best` if the candidate is on that side of it.
    fn improve(&self, best: &mut Option<Ranked>, candidate: Ranked, side: Ordering) -> Result<()> {
        if best.map_or(Ok(side), |best| self.compare(candidate, best))? == side {
            *best = Some(candidate);
        }
        Ok(())
    }
}

pub(crate) fn sorted(vm: &Vm<'_>, call: &Call<'_>) -> Result<Vec<Value>> {
    let (mut list, order) = rank(vm, call)?;
    order.sort(&mut list, &mut Vec::new())?;
    Ok(list.iter().map(|it| it.value).collect())
}

pub(crate) fn extreme(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if !vm.is_nil(call.get(0))? {
        return extremes(vm, call, vm.integer(call.get(0))?);
    }
    let (list, order) = rank(vm, call)?;
    let mut best = None;
    for candidate in list {
        order.improve(&mut best, candidate, Ordering::Less)?;
    }
    Ok(best.map(|it| it.value).into())
}

fn extremes(vm: &Vm<'_>, call: &Call<'_>, count: i64) -> Result {
    let count = super::amount(vm, count.into(), &format!("negative size ({count})"))?;
    if count == 0 {
        return Ok(vm.array([]));
    }
    let (mut list, order) = rank(vm, call)?;
    order.sort(&mut list, &mut Vec::new())?;
    // Ruby selects in a way that is not stable. Its result is known only if the order leaves no choice.
    for (at, pair) in list.windows(2).enumerate() {
        let is_strict =
            order.compare(pair[0], pair[1])?.is_lt() && order.compare(pair[1], pair[0])?.is_gt();
        if is_strict && at + 1 >= count {
            break;
        }
        if !is_strict && vm.hash_key(pair[0].value)? != vm.hash_key(pair[1].value)? {
            return Err(vm.unsupported(format!("`{}` with a count and with ties", call.word())));
        }
    }
    Ok(vm.array(list.iter().take(count).map(|it| it.value).collect::<Vec<_>>()))
}

pub(crate) fn minmax(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let (list, order) = rank(vm, call)?;
    let mut least = None;
    let mut most = None;
    // Only the lesser of two neighbors can be the minimum.
    for pair in list.chunks(2) {
        let ordering =
            if let [one, other] = *pair { order.compare(one, other)? } else { Ordering::Equal };
        order.improve(&mut least, pair[usize::from(ordering.is_gt())], Ordering::Less)?;
        order.improve(&mut most, pair[usize::from(ordering.is_lt())], Ordering::Greater)?;
    }
    Ok(vm.array([least, most].map(|best| best.map(|it| it.value).into())))
}
