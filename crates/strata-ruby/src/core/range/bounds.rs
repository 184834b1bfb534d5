//! Answers that come from the bounds of a range, where possible without a loop.

use std::cmp::Ordering;

use dashu_int::IBig;

use super::{Range, is_number, receiver};
use crate::core::array::bisect;
use crate::core::comparable::{cited, partial_order};
use crate::core::enumerable::walk::leading;
use crate::core::enumerable::{amount, mapping, ordering, searching};
use crate::core::enumerator;
use crate::errors::{RANGE_ERROR, TYPE_ERROR};
use crate::{Call, MANY, Method, Result, Type, Value, View, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("===", 1..=1, |vm, call| Ok(receiver(vm, call)?.covers(vm, call.get(0))?.into())),
    method("cover?", 1..=1, cover),
    method("include? member?", 1..=1, include),
    method("first", 0..=1, first),
    method("last", 0..=MANY, last),
    method("min", 0..=1, min),
    method("max", 0..=1, max),
    method("minmax", 0..=0, |vm, call| match call.block {
        Some(_) => ordering::minmax(vm, call),
        None => Ok(vm.array([vm.send(call.this, "min", &[])?, vm.send(call.this, "max", &[])?])),
    }),
    method("size", 0..=0, size),
    method("count", 0..=1, count),
    method("bsearch", 0..=0, bsearch),
    method("to_a entries", 0..=0, |vm, call| {
        required(vm, receiver(vm, call)?.end, "cannot convert endless range to an array")?;
        mapping::to_a(vm, call)
    }),
];

impl Range {
    fn covers(&self, vm: &Vm<'_>, value: Value) -> Result<bool> {
        let value = cited(vm, value);
        let has_begun = vm.is_nil(self.start)?
            || partial_order(vm, self.start, value)?.is_some_and(Ordering::is_le);
        Ok(has_begun && self.reaches(vm, value)?)
    }

    /// Whether a value is not past the end.
    fn reaches(&self, vm: &Vm<'_>, value: Value) -> Result<bool> {
        let is_within = if self.excludes_end { Ordering::is_lt } else { Ordering::is_le };
        Ok(vm.is_nil(self.end)? || partial_order(vm, value, self.end)?.is_some_and(is_within))
    }

    fn is_empty(&self, vm: &Vm<'_>) -> Result<bool> {
        Ok(!vm.is_nil(self.start)? && !self.reaches(vm, self.start)?)
    }

    fn is_open(&self, vm: &Vm<'_>) -> Result<bool> {
        Ok(vm.is_nil(self.start)? || vm.is_nil(self.end)?)
    }
}

fn required(vm: &Vm<'_>, bound: Value, message: &str) -> Result {
    if vm.is_nil(bound)? { Err(vm.error(&RANGE_ERROR, message)) } else { Ok(bound) }
}

fn cover(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let outer = receiver(vm, call)?;
    let Some(inner) = vm.as_native::<Range>(call.get(0))? else {
        return Ok(outer.covers(vm, call.get(0))?.into());
    };
    let starts_within = if vm.is_nil(inner.start)? {
        vm.is_nil(outer.start)?
    } else {
        outer.covers(vm, inner.start)?
    };
    if !starts_within || inner.is_empty(vm)? {
        return Ok(false.into());
    }
    let ends = match (vm.is_nil(inner.end)?, vm.is_nil(outer.end)?) {
        (false, true) => Some(Ordering::Less),
        _ => partial_order(vm, inner.end, outer.end)?,
    };
    Ok(Value::from(match ends {
        Some(Ordering::Less) => true,
        Some(Ordering::Equal) => inner.excludes_end || !outer.excludes_end,
        // `1..3` covers `1...4`.
        Some(Ordering::Greater) if inner.excludes_end && !outer.excludes_end => {
            match vm.send(call.get(0), "max", &[]) {
                Err(crate::Stop::Raise(error)) if vm.is_a(error, &TYPE_ERROR)? => false,
                last => outer.reaches(vm, last?)?,
            }
        }
        _ => false,
    }))
}

fn include(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let range = receiver(vm, call)?;
    let value = call.get(0);
    if is_number(vm, range.start)? || is_number(vm, range.end)? {
        return Ok(range.covers(vm, value)?.into());
    }
    let is_text = vm.type_of(range.start)? == Type::String;
    if range.is_open(vm)?
        || vm.has_written_method(range.start, "to_int")
        || vm.has_written_method(value, "to_str")
    {
        return Err(vm.unsupported("`include?` for this kind of range"));
    }
    if is_text && vm.type_of(value)? != Type::String {
        return Ok(false.into());
    }
    // With bounds of one byte, even a reversed range has its end.
    let is_byte = |bound| vm.text(bound).map(|it| matches!(it.bytes(), [0..0x80]));
    if is_text
        && !range.excludes_end
        && is_byte(range.start)?
        && is_byte(range.end)?
        && vm.equal(cited(vm, value), range.end)?
    {
        return Ok(true.into());
    }
    searching::include(vm, call)
}

fn first(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let start =
        required(vm, receiver(vm, call)?.start, "cannot get the first element of beginless range")?;
    let Some(count) = call.optional(0) else { return Ok(start) };
    let count = amount(vm, count, "negative array size (or size too big)")?;
    super::stepping::check_iterable(vm, start)?;
    Ok(vm.array(leading(vm, call.this, count)?))
}

fn last(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let range = receiver(vm, call)?;
    let end = required(vm, range.end, "cannot get the last element of endless range")?;
    let Some(wanted) = call.optional(0) else { return Ok(end) };
    let Some((first, count)) = range.first_and_count(vm)? else {
        return vm.send(mapping::to_a(vm, call)?, "last", call.arguments);
    };
    // Ruby 3.1.2 has a bug for a range of one integer, and gives no element.
    if count == IBig::ONE && !range.excludes_end || call.arguments.len() > 1 {
        return Err(vm.unsupported("this form of `Range#last`"));
    }
    if count == IBig::ZERO {
        return Ok(vm.array([]));
    }
    let skipped = (count - amount(vm, wanted, "negative array size")?).max(IBig::ZERO);
    vm.send(super::new(vm, vm.big(first + skipped)?, end, range.excludes_end)?, "to_a", &[])
}

fn min(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let range = receiver(vm, call)?;
    required(vm, range.start, "cannot get the minimum of beginless range")?;
    if call.block.is_some() {
        required(
            vm,
            range.end,
            "cannot get the minimum of endless range with custom comparison method",
        )?;
        return ordering::extreme(vm, call);
    }
    if call.arguments.is_empty() && range.is_empty(vm)? { Ok(Value::NIL) } else { first(vm, call) }
}

fn max(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let range = receiver(vm, call)?;
    let Range { start, end, excludes_end } = range;
    required(vm, end, "cannot get the maximum of endless range")?;
    if call.block.is_some() || !call.arguments.is_empty() || excludes_end && !is_number(vm, end)? {
        required(
            vm,
            start,
            "cannot get the maximum of beginless range with custom comparison method",
        )?;
        return ordering::extreme(vm, call);
    }
    let has_fraction = vm.type_of(end)? != Type::Integer;
    if (Range { excludes_end: excludes_end && !has_fraction, ..range }).is_empty(vm)? {
        Ok(Value::NIL)
    } else if !excludes_end {
        Ok(end)
    } else if has_fraction {
        Err(vm.error(&TYPE_ERROR, "cannot exclude non Integer end value"))
    } else if vm.type_of(start)? == Type::Integer {
        vm.send(end, "pred", &[])
    } else {
        Err(vm.error(&TYPE_ERROR, "cannot exclude end value with non Integer begin value"))
    }
}

fn size(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let range = receiver(vm, call)?;
    if let Some((_, count)) = range.first_and_count(vm)? {
        return vm.big(count);
    }
    match (vm.type_of(range.start)?, vm.view(range.end)?) {
        (Type::Integer | Type::Float, View::Nil)
        | (Type::Nil, View::Integer(_))
        | (Type::Integer, View::Float(f64::INFINITY)) => Ok(f64::INFINITY.into()),
        (Type::Integer | Type::Float | Type::Nil, _) => {
            Err(vm.unsupported("`size` for this kind of range"))
        }
        _ => Ok(Value::NIL),
    }
}

fn count(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let range = receiver(vm, call)?;
    if call.arguments.is_empty() && call.block.is_none() {
        if range.is_open(vm)? {
            return Ok(f64::INFINITY.into());
        }
        if let Some((_, count)) = range.first_and_count(vm)? {
            return vm.big(count);
        }
    }
    searching::count(vm, call)
}

fn bsearch(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(numbers) = receiver(vm, call)?.integers(vm)? else {
        return Err(vm.unsupported("`bsearch` for this kind of range"));
    };
    let Some(block) = call.block else { return enumerator::without_size(vm, call) };
    Ok(bisect(vm, numbers, true, &|number| vm.call_block(block, &[number.into()]))?.into())
}
