//! The digest of plain data, for the identity of what code would have computed from it.
//!
//! An opaque result may be one of its inputs: after `x = unknown ? a : b`, a change of `a` may change `x`.
//! So each input is *pinned*, and changing it is an obstacle until the outermost call ends. A pin also keeps
//! the digest, so that a large hash which many templates share is walked once.

use std::cell::{Cell, RefCell};
use std::hash::{BuildHasher as _, DefaultHasher, Hash, Hasher as _, RandomState};
use std::sync::LazyLock;

use hashbrown::HashMap;

use super::{Id, Trace};
use crate::{Class, Result, Ruby, Type, Value, View};

/// It is random, so the author of a commit cannot search for a change that keeps a digest.
static KEY: LazyLock<RandomState> = LazyLock::new(RandomState::new);

/// A method with a harmless name changes their objects, such as `Set#merge`. So skipped code must not use or make one.
const STATEFUL: [&str; 3] = ["Random", "Set", "StringIO"];

#[derive(Default)]
pub(super) struct Pins {
    digests: RefCell<HashMap<u32, (u64, Trace)>>,
    are_in_use: Cell<bool>,
}

pub(crate) struct Digest(DefaultHasher);

impl Digest {
    pub(crate) fn of(first: impl Hash) -> Self {
        let mut digest = Self(KEY.build_hasher());
        digest.add(first);
        digest
    }

    pub(crate) fn add(&mut self, part: impl Hash) {
        part.hash(&mut self.0);
    }

    pub(crate) fn finish(&self) -> u64 {
        self.0.finish()
    }
}

impl Ruby {
    /// Reads and pins a value at all depths. Anything that has code of its own is an obstacle.
    pub(crate) fn digest(&self, value: Value) -> Result<u64> {
        let Some(address) = value.address() else { return self.new_digest(value) };
        self.pins.are_in_use.set(true);
        self.note(value.trace);
        if let Some((digest, trace)) = self.pins.digests.borrow().get(&address) {
            self.note(*trace);
            return Ok(*digest);
        }
        let (digest, trace) = self.reading(|| self.nested(|| self.new_digest(value)));
        let digest = digest?;
        self.note(trace);
        self.pins.digests.borrow_mut().insert(address, (digest, trace));
        Ok(digest)
    }

    pub(crate) fn opaque_identity(&self, data: &crate::Data) -> crate::Data {
        self.options.identity.map_or_else(|| data.clone(), |identity| identity(data))
    }

    fn new_digest(&self, value: Value) -> Result<u64> {
        let mut digest = Digest::of(value.is_opaque());
        if value.is_opaque() || self.type_of(value)? == Type::String {
            let rope = self.rope(value)?;
            self.note(self.written_trace(value));
            digest.add(&rope.text);
            for strand in &rope.strands {
                self.note(strand.trace);
                if let Some(data) = &strand.opaque {
                    digest.add((strand.end, self.opaque_identity(data)));
                }
            }
            return Ok(digest.finish());
        }
        let refusal = || self.unsupported("an object beside an opaque value");
        let parts = match self.view(value)? {
            View::Array(items) => items.to_vec(),
            View::Hash(table) if table.default_proc.is_none() => {
                table.pairs().flat_map(<[Value; 2]>::from).chain(table.default).collect()
            }
            // Skipped code may call `merge`, which changes a set.
            View::Object(class) if class == Class::from(&crate::core::set::SET) => {
                return Err(refusal());
            }
            View::Object(class) | View::Class(class)
                if STATEFUL.contains(&&*self.class_name(class)) =>
            {
                return Err(refusal());
            }
            View::Object(Class(Id::Builtin(_))) => self.parts_of(value)?.ok_or_else(refusal)?,
            View::Hash(_) | View::Object(_) | View::Class(Class(Id::Heap(_))) => {
                return Err(refusal());
            }
            _ => {
                digest.add(self.hash_key(value)?);
                Vec::new()
            }
        };
        digest.add(self.class_of(value)?);
        for part in parts {
            digest.add(self.digest(part)?);
        }
        Ok(digest.finish())
    }

    /// Prepares the change of an object.
    pub(super) fn unpin(&self, address: u32) -> Result<()> {
        let mut digests = self.pins.digests.borrow_mut();
        if digests.contains_key(&address) {
            if self.pins.are_in_use.get() {
                return Err(self.unsupported("a change of the input of an opaque value"));
            }
            // The digests of all that contains it are outdated too.
            digests.clear();
        }
        Ok(())
    }

    pub(crate) fn release_pins(&self) {
        self.pins.are_in_use.set(false);
    }
}
