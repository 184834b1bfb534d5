//! The one way to iterate over any collection.
//!
//! Arrays, hashes and ranges of integers are walked directly. Any other value gets a call of `each` with a
//! block in Rust. Code may keep that block, so a step owns what it captures, and has its state as an argument.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::LazyLock;

use strata_value::Key;

use crate::core::hash::each_pair;
use crate::core::range::Range;
use crate::{Call, Result, Ruby, Type, Value, Vm};

pub(crate) static EACH: LazyLock<Key> = LazyLock::new(|| Key::new("each"));

/// Whether a walk goes on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Flow {
    Next,
    Done,
}

impl Flow {
    pub(crate) const fn until(is_done: bool) -> Self {
        if is_done { Self::Done } else { Self::Next }
    }
}

/// The values of one `yield`.
#[derive(Clone, Copy)]
pub(crate) struct Element {
    /// Nil for none, and an array for several.
    pub(crate) value: Value,
    count: usize,
}

impl Element {
    pub(crate) fn of(ruby: &Ruby, values: &[Value]) -> Self {
        let value =
            if values.len() > 1 { ruby.array(values) } else { values.first().copied().into() };
        Self { value, count: values.len() }
    }

    /// Yields the values as they came, as `map` does: after `yield 1, 2`, the block `{ |x| }` gets 1.
    pub(crate) fn pass(self, vm: &Vm<'_>, block: Value) -> Result {
        match self.count {
            0 => vm.call_block(block, &[]),
            1 => vm.call_block(block, &[self.value]),
            _ => vm.call_block(block, &vm.items(self.value)?),
        }
    }

    /// Yields them as one, as `select` does: the block `{ |x| }` gets `[1, 2]`.
    pub(crate) fn pass_whole(self, vm: &Vm<'_>, block: Value) -> Result {
        if self.count > 1 && vm.block_arity(block)? < 2 {
            return vm.call_block(block, &[self.value]);
        }
        self.pass(vm, block)
    }
}

/// What a walk goes over.
#[derive(Clone, Copy)]
pub(crate) struct Source {
    pub(super) collection: Value,
    /// That of the block which `each` gets. From 2 on, a hash yields its keys and values separately.
    pub(super) arity: i64,
}

impl From<Value> for Source {
    fn from(collection: Value) -> Self {
        Self { collection, arity: -1 }
    }
}

/// Runs `step` for each element until it is done, and returns the last state.
pub(crate) fn fold<S: 'static>(
    vm: &Vm<'_>,
    source: impl Into<Source>,
    mut state: S,
    step: impl Fn(&Vm<'_>, &mut S, Element) -> Result<Flow> + 'static,
) -> Result<S> {
    let source = source.into();
    if walk_directly(vm, source, &mut |value, count| {
        step(vm, &mut state, Element { value, count })
    })? {
        return Ok(state);
    }
    let misuse = |vm: &Vm<'_>| vm.unsupported("an `each` that keeps its block");
    let shared = Rc::new(Cell::new(Some(state)));
    let lent = Rc::downgrade(&shared);
    let step = move |vm: &Vm<'_>, element| {
        let shared = lent.upgrade().ok_or_else(|| misuse(vm))?;
        let mut state = shared.take().ok_or_else(|| misuse(vm))?;
        let flow = step(vm, &mut state, element);
        shared.set(Some(state));
        flow
    };
    walk_through_each(vm, source, Box::new(step))?;
    shared.take().ok_or_else(|| misuse(vm))
}

/// Like [`fold`], where the state is a list that starts empty.
pub(crate) fn gather<T: 'static>(
    vm: &Vm<'_>,
    source: impl Into<Source>,
    step: impl Fn(&Vm<'_>, &mut Vec<T>, Element) -> Result<Flow> + 'static,
) -> Result<Vec<T>> {
    fold(vm, source, Vec::new(), move |vm, list, element| {
        let flow = step(vm, list, element)?;
        vm.check_elements(list.len())?;
        Ok(flow)
    })
}

/// Lists all elements.
pub(crate) fn elements(vm: &Vm<'_>, collection: Value) -> Result<Vec<Value>> {
    leading(vm, collection, usize::MAX)
}

/// Lists up to `count` elements.
pub(crate) fn leading(vm: &Vm<'_>, collection: Value, count: usize) -> Result<Vec<Value>> {
    if vm.type_of(collection)? == Type::Array {
        let items = vm.items(collection)?;
        let count = count.min(items.len());
        vm.spend(count / 2)?;
        return Ok(items[..count].to_vec());
    }
    if count == 0 {
        return Ok(Vec::new());
    }
    gather(vm, collection, move |_, list, element| {
        list.push(element.value);
        Ok(Flow::until(list.len() == count))
    })
}

pub(crate) fn call_each(vm: &Vm<'_>, collection: Value, block: Value) -> Result {
    vm.call(&Call { block: Some(block), ..Call::new(collection, *EACH, &[]) })
}

/// For a method that would pass its arguments on to `each`.
pub(crate) fn refuse_arguments(vm: &Vm<'_>, call: &Call<'_>) -> Result<()> {
    if call.arguments.is_empty() {
        return Ok(());
    }
    Err(vm.unsupported(format!("`{}` with arguments", call.word())))
}

/// Returns false if the collection needs a call of `each`. `step` gets the fields of an [`Element`].
fn walk_directly(
    vm: &Vm<'_>,
    Source { collection, arity }: Source,
    step: &mut dyn FnMut(Value, usize) -> Result<Flow>,
) -> Result<bool> {
    match vm.type_of(collection)? {
        Type::Array | Type::Hash
            if vm.is_written_name(*EACH) && vm.has_written_method(collection, "each") =>
        {
            return Err(vm.unsupported("an array or a hash with its own `each`"));
        }
        Type::Array => {
            vm.view(collection)?;
            let mut at = 0;
            while let Some(item) = vm.item(collection, at)?
                && step(item, 1)? == Flow::Next
            {
                at += 1;
            }
        }
        Type::Hash => {
            let count = if arity > 1 { 2 } else { 1 };
            each_pair(vm, collection, &mut |key, value| step(vm.array([key, value]), count))?;
        }
        _ => {
            let Some(range) = vm.as_native::<Range>(collection)? else { return Ok(false) };
            let Some(numbers) = range.integers(vm)? else { return Ok(false) };
            for number in numbers {
                vm.spend(1)?;
                if step(number.into(), 1)? == Flow::Done {
                    break;
                }
            }
        }
    }
    Ok(true)
}

type Step = dyn Fn(&Vm<'_>, Element) -> Result<Flow>;

fn walk_through_each(
    vm: &Vm<'_>,
    Source { collection, arity }: Source,
    step: Box<Step>,
) -> Result<()> {
    vm.view(collection)?;
    let end = vm.label();
    // The steps run within another method, but what they read counts for this one.
    let read = Rc::new(Cell::new(vm.read_so_far()));
    let read_by_steps = Rc::clone(&read);
    let block = vm.native_proc(arity, move |vm, call| {
        vm.note(read_by_steps.get());
        let flow = step(vm, Element::of(vm, call.arguments));
        read_by_steps.set(vm.read_so_far());
        if flow? == Flow::Done { Err(end.leap(Value::NIL)) } else { Ok(Value::NIL) }
    });
    let result = end.land(call_each(vm, collection, block))?;
    // The number of elements depends on what `each` has read.
    vm.note(vm.join(read.get(), result.trace));
    Ok(())
}
