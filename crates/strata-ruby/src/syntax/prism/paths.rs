//! Fills in [`Call::path`].
//!
//! A chain is lowered from the inside out. In `@a['b']['c']`, the first index gives `@a` the path `b`. The second adds `c` to
//! that, and to the path of the first. If `<< 1` follows, all paths of the chain are cleared again.

use strata_value::Key;

use crate::call::word;
use crate::changes_its_receiver;
use crate::syntax::{Block, Call, Kind};

/// A longer `dig` counts as reading everything. This bounds the work for a chain.
const MOST_KEYS: usize = 16;

/// Tells the receivers of a call what it does with them.
pub(super) fn note(call: &mut Call) {
    if let Some(keys) = literal_keys(call).map(|it| it.map(Key::new).collect::<Vec<_>>()) {
        update_receivers(call, |it| literal_keys(it).is_some(), |path| path.extend(&keys));
    } else if changes_in_place(call) {
        clear(call);
    }
}

/// Says that a call changes what its receivers have given.
pub(super) fn clear(call: &mut Call) {
    update_receivers(call, |_| true, Vec::clear);
}

fn update_receivers(
    mut call: &mut Call,
    goes_on: fn(&Call) -> bool,
    update: impl Fn(&mut Vec<Key>),
) {
    while let Some(receiver) = &mut call.receiver {
        match &mut receiver.kind {
            Kind::Call(inner) => call = inner,
            Kind::InstanceVariable { path, .. } => return update(path),
            _ => return,
        }
        update(&mut call.path);
        if !goes_on(call) {
            return;
        }
    }
}

fn literal_keys(call: &Call) -> Option<impl Iterator<Item = &str>> {
    let values = &call.arguments.values;
    if !matches!((word(call.name), values.len()), ("[]", 1) | ("dig", 1..=MOST_KEYS)) {
        return None;
    }
    let keys = values.iter().map_while(|it| match &it.kind {
        Kind::String { text, .. } => Some(text.as_str()),
        _ => None,
    });
    (keys.clone().count() == values.len()).then_some(keys)
}

/// This includes `each(&:strip!)`.
fn changes_in_place(call: &Call) -> bool {
    if let Some(Block::Passed(block)) = &call.arguments.block
        && matches!(block.kind, Kind::Symbol(name) if changes_its_receiver(word(name)))
    {
        return true;
    }
    changes_its_receiver(word(call.name))
}
