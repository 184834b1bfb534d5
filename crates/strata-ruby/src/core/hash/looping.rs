//! Iterates over a hash.

use std::rc::Rc;

use crate::core::enumerable::searching::ANY;
use crate::core::enumerable::walk::Flow;
use crate::core::enumerator;
use crate::eval::Proc;
use crate::runtime::Visit;
use crate::{Call, Method, Result, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    ANY,
    method("each each_pair", 0..=0, each),
    method("each_key", 0..=0, |vm, call| each_side(vm, call, 0)),
    method("each_value", 0..=0, |vm, call| each_side(vm, call, 1)),
];

/// Visits each key that the hash still has, with its present value. Meanwhile, the hash takes no new key.
pub(crate) fn each_pair(
    vm: &Vm<'_>,
    hash: Value,
    step: &mut dyn FnMut(Value, Value) -> Result<Flow>,
) -> Result<()> {
    let before = vm.table(hash)?;
    vm.visit(Visit::Iterate, hash, |_| {
        for (hashed, pair) in &before.entries {
            vm.spend(1)?;
            let now = vm.comparing(|| vm.table(hash))?;
            let pair = if Rc::ptr_eq(&now, &before) {
                Some(*pair)
            } else {
                // This pays for the lookup, which takes as long as the key is.
                if vm.hash_key(pair.0)? != *hashed {
                    return Err(vm.unsupported("a hash whose key has changed"));
                }
                now.entries.get(hashed).copied()
            };
            drop(now);
            if let Some((key, value)) = pair
                && step(key, value)? == Flow::Done
            {
                break;
            }
        }
        Ok(())
    })
}

fn each(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let code = vm.native::<Proc>(block)?;
    let takes_two = !code.is_lambda && code.arity() > 1;
    each_pair(vm, call.this, &mut |key, value| {
        if takes_two {
            vm.call_block(block, &[key, value])?;
        } else {
            vm.call_block(block, &[vm.array([key, value])])?;
        }
        Ok(Flow::Next)
    })?;
    Ok(call.this)
}

fn each_side(vm: &Vm<'_>, call: &Call<'_>, side: usize) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    each_pair(vm, call.this, &mut |key, value| {
        vm.call_block(block, &[[key, value][side]]).map(|_| Flow::Next)
    })?;
    Ok(call.this)
}
