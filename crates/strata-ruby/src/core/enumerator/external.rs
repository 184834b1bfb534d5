//! `next` and `peek`.
//!
//! Ruby suspends the iteration between two elements. Strata starts it again each time, and passes over the
//! elements that it has given out. That is the same only for a built-in method on plain data that stays as it is.

use std::cell::Cell;
use std::rc::Rc;

use super::Enumerator;
use crate::call::word;
use crate::core::enumerable::walk::{Element, call_each};
use crate::errors::STOP_ITERATION;
use crate::runtime::Digest;
use crate::{Call, Method, Result, Stop, Value, Vm, changes_its_receiver, method};

pub(super) const METHODS: &[Method] = &[
    method("next peek", 0..=0, |vm, call| {
        Ok(Element::of(vm, &vm.items(next_values(vm, call)?)?).value)
    }),
    method("next_values peek_values", 0..=0, next_values),
    method("rewind", 0..=0, rewind),
];

#[derive(Clone, Copy)]
pub(super) struct Progress {
    taken: usize,
    /// The digest of all inputs.
    source: u64,
}

/// Fails unless the iteration can be repeated.
fn source(vm: &Vm<'_>, enumerator: &Enumerator) -> Result<u64> {
    let name = word(enumerator.name);
    let inner = vm.as_native::<Enumerator>(enumerator.receiver)?;
    let is_plain = inner.is_some()
        || vm.type_of(enumerator.receiver)? != crate::Type::Object
        || vm.is_a(enumerator.receiver, &crate::core::range::RANGE)?;
    if !is_plain || changes_its_receiver(name) || vm.has_written_method(enumerator.receiver, name) {
        return Err(vm.unsupported("`next` for this enumerator"));
    }
    let mut digest = Digest::of(match inner {
        Some(inner) => vm.nested(|| source(vm, &inner))?,
        None => vm.digest(enumerator.receiver)?,
    });
    for argument in &enumerator.arguments {
        digest.add(vm.digest(*argument)?);
    }
    Ok(digest.finish())
}

fn rewind(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let enumerator = vm.native::<Enumerator>(call.this)?;
    if vm.responds_to(enumerator.receiver, "rewind")? {
        vm.send(enumerator.receiver, "rewind", &[])?;
    }
    set_progress(vm, call.this, None).map(|()| call.this)
}

fn set_progress(vm: &Vm<'_>, this: Value, progress: Option<Progress>) -> Result<()> {
    if vm.is_frozen(this) {
        return Err(vm.unsupported("a frozen enumerator"));
    }
    vm.set_native(this, Enumerator { progress, ..(*vm.native::<Enumerator>(this)?).clone() })
}

fn next_values(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let enumerator = vm.native::<Enumerator>(call.this)?;
    let source = vm.reading(|| source(vm, &enumerator)).0?;
    let mut progress = enumerator.progress.unwrap_or(Progress { taken: 0, source });
    if progress.source != source {
        return Err(vm.unsupported("`next` after a change of the collection"));
    }

    let end = vm.label();
    let seen = Rc::new(Cell::new(0));
    let counter = Rc::clone(&seen);
    let block = vm.native_proc(-1, move |vm, call| {
        if counter.replace(counter.get() + 1) < progress.taken {
            Ok(Value::NIL)
        } else {
            Err(end.leap(vm.array(call.arguments)))
        }
    });
    let result = end.land(call_each(vm, call.this, block))?;
    if seen.get() <= progress.taken {
        let stop = vm.error(&STOP_ITERATION, "iteration reached an end");
        if let Stop::Raise(error) = stop {
            vm.set_instance_variable(error, "result".into(), result)?;
        }
        return Err(stop);
    }
    progress.taken += usize::from(call.word().starts_with("next"));
    set_progress(vm, call.this, Some(progress)).map(|()| result)
}
