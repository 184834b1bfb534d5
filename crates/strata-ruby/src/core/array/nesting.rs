//! Methods for arrays of arrays.

use crate::errors::{ARGUMENT_ERROR, INDEX_ERROR};
use crate::runtime::Visit;
use crate::{Call, Method, Result, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("flatten", 0..=1, |vm, call| flattened(vm, call.this, levels(vm, call)?)),
    method("flatten!", 0..=1, flatten_in_place),
    method("transpose", 0..=0, transpose),
    method("assoc", 1..=1, |vm, call| assoc(vm, call, 0)),
    method("rassoc", 1..=1, |vm, call| assoc(vm, call, 1)),
];

fn levels(vm: &Vm<'_>, call: &Call<'_>) -> Result<i64> {
    if vm.is_nil(call.get(0))? { Ok(-1) } else { vm.integer(call.get(0)) }
}

/// A negative number of levels stands for all.
pub(crate) fn flattened(vm: &Vm<'_>, array: Value, levels: i64) -> Result {
    let mut flat = Vec::new();
    flatten_into(vm, &mut flat, &vm.items(array)?, levels)?;
    Ok(vm.array(flat))
}

fn flatten_in_place(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.check_unfrozen(call.this)?;
    let mut flat = Vec::new();
    let was_nested = flatten_into(vm, &mut flat, &vm.items(call.this)?, levels(vm, call)?)?;
    if was_nested { super::changing::replace(vm, call.this, &flat) } else { Ok(Value::NIL) }
}

/// Returns whether it has opened an array. The marks of an inner array go only to its own elements.
fn flatten_into(vm: &Vm<'_>, flat: &mut Vec<Value>, items: &[Value], levels: i64) -> Result<bool> {
    vm.spend(items.len() / 2)?;
    let mut was_nested = false;
    for &item in items {
        if levels != 0
            && let Some(inner) = vm.as_array(item, "to_ary")?
        {
            was_nested = true;
            vm.visit(Visit::Flatten, inner, |is_again| {
                if is_again && levels < 0 {
                    return Err(vm.error(&ARGUMENT_ERROR, "tried to flatten recursive array"));
                }
                flatten_into(vm, flat, &vm.spread(inner, "to_ary")?, levels.saturating_sub(1))
            })?;
        } else {
            flat.push(item);
        }
    }
    vm.check_elements(flat.len())?;
    Ok(was_nested)
}

fn transpose(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let mut columns = Vec::new();
    for (at, row) in vm.items(call.this)?.iter().enumerate() {
        vm.spend(1)?;
        let row = vm.moved_items(*row)?;
        if at == 0 {
            columns.resize(row.len(), Vec::new());
        }
        if row.len() != columns.len() {
            return Err(vm.error(
                &INDEX_ERROR,
                format!("element size differs ({} should be {})", row.len(), columns.len()),
            ));
        }
        for (column, item) in columns.iter_mut().zip(row) {
            column.push(item);
        }
    }
    Ok(vm.array(columns.into_iter().map(|it| vm.array(it)).collect::<Vec<_>>()))
}

fn assoc(vm: &Vm<'_>, call: &Call<'_>, column: usize) -> Result {
    for &row in vm.items(call.this)?.iter() {
        vm.spend(1)?;
        // Only `assoc` converts its rows.
        if (column == 0 || vm.type_of(row)? == crate::Type::Array)
            && let Some(row) = vm.as_array(row, "to_ary")?
            && let Some(item) = vm.item(row, column)?
            && vm.equal(item, call.get(0))?
        {
            return Ok(row);
        }
    }
    Ok(Value::NIL)
}
