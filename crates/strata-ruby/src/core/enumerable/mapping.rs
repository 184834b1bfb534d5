//! Makes a new value of each element.

use super::walk::{Flow, Source, elements, gather, leading, refuse_arguments};
use crate::core::enumerator;
use crate::errors::{ARGUMENT_ERROR, TYPE_ERROR};
use crate::{Call, MANY, Method, Result, Type, Value, Vm, method};

pub(crate) const METHODS: &[Method] = &[
    method("to_a entries", 0..=MANY, |vm, call| {
        refuse_arguments(vm, call)?;
        to_a(vm, call)
    }),
    method("map collect", 0..=0, map),
    method("flat_map collect_concat", 0..=0, flat_map),
    method("filter_map", 0..=0, filter_map),
    method("to_h", 0..=MANY, to_h),
    method("zip", 0..=MANY, zip),
];

pub(crate) fn to_a(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Ok(vm.array(elements(vm, call.this)?))
}

pub(crate) fn map(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let source = Source { collection: call.this, arity: vm.block_arity(block)? };
    let results = gather(vm, source, move |vm, results, element| {
        results.push(element.pass(vm, block)?);
        Ok(Flow::Next)
    })?;
    Ok(vm.array(results))
}

fn flat_map(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let results = gather(vm, call.this, move |vm, results, element| {
        results.extend(vm.spread(element.pass(vm, block)?, "to_ary")?);
        Ok(Flow::Next)
    })?;
    Ok(vm.array(results))
}

fn filter_map(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let results = gather(vm, call.this, move |vm, results, element| {
        let result = element.pass(vm, block)?;
        if vm.is_true(result)? {
            results.push(result);
        }
        Ok(Flow::Next)
    })?;
    Ok(vm.array(results))
}

pub(crate) fn to_h(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    refuse_arguments(vm, call)?;
    let block = call.block;
    let kind = vm.type_of(call.this)?;
    let arity = if kind == Type::Hash { 2 } else { -1 };
    let pairs = gather(vm, Source { collection: call.this, arity }, move |vm, pairs, element| {
        let pair = match block {
            None => element.value,
            Some(block) if kind == Type::Array && vm.block_arity(block)? > 1 => {
                vm.call_block(block, &vm.spread(element.value, "to_ary")?)?
            }
            Some(block) => element.pass(vm, block)?,
        };
        pairs.push(to_pair(vm, pair, (kind == Type::Array).then_some(pairs.len()))?);
        Ok(Flow::Next)
    })?;
    vm.hash(pairs)
}

/// Only the errors of an array name the position.
fn to_pair(vm: &Vm<'_>, pair: Value, position: Option<usize>) -> Result<(Value, Value)> {
    let at = || position.map_or_default(|it| format!(" at {it}"));
    let Some(array) = vm.as_array(pair, "to_ary")? else {
        let class = match vm.type_of(pair)? {
            Type::Nil | Type::Bool if position.is_none() => vm.shown(pair)?.into(),
            _ => vm.class_name(vm.class_of(pair)?),
        };
        return Err(
            vm.error(&TYPE_ERROR, format!("wrong element type {class}{} (expected array)", at()))
        );
    };
    let items = vm.moved_items(array)?;
    let [key, value] = items[..] else {
        let subject = if position.is_some() { "" } else { "element has " };
        let message =
            format!("{subject}wrong array length{} (expected 2, was {})", at(), items.len());
        return Err(vm.error(&ARGUMENT_ERROR, message));
    };
    Ok((vm.new_key(key)?.1, value))
}

fn zip(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let firsts = elements(vm, call.this)?;
    let mut columns = Vec::new();
    for &other in call.arguments {
        columns.push(match vm.as_array(other, "to_ary")? {
            Some(array) => array,
            None if firsts.is_empty() && vm.type_of(call.this)? == Type::Array => call.this,
            None if vm.has_written_method(other, "to_enum") => {
                return Err(vm.unsupported("a collection with its own `to_enum`"));
            }
            None if vm.responds_to(other, "each")? => {
                vm.traced(|| Ok(vm.array(leading(vm, other, firsts.len())?)))?
            }
            None => {
                let class = vm.class_name(vm.class_of(other)?);
                return Err(vm.error(
                    &TYPE_ERROR,
                    format!("wrong argument type {class} (must respond to :each)"),
                ));
            }
        });
    }
    let row_of = move |vm: &Vm<'_>, at: usize, first: Value| -> Result<Vec<Value>> {
        vm.spend(columns.len())?;
        let mut row = vec![first];
        for column in &columns {
            row.push(vm.traced(|| Ok(vm.items(*column)?.get(at).copied().into()))?);
        }
        Ok(row)
    };
    let block = call.block;
    let source = if vm.type_of(call.this)? == Type::Array { call.this } else { vm.array(firsts) };
    let rows = gather(vm, source, move |vm, rows, element| {
        let row = row_of(vm, rows.len(), element.value)?;
        rows.push(match block {
            Some(block) if vm.block_arity(block)? > 1 => vm.call_block(block, &row)?,
            Some(block) => vm.call_block(block, &[vm.array(row)])?,
            None => vm.array(row),
        });
        Ok(Flow::Next)
    })?;
    Ok(if block.is_some() { Value::NIL } else { vm.array(rows) })
}
