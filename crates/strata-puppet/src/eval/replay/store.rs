//! The recordings of one environment, and the bounds on what they may cost.

use std::hash::{BuildHasher as _, Hash as _, Hasher as _};
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, PoisonError, RwLock};

use hashbrown::{DefaultHashBuilder, HashMap};

use super::{Recording, Stretch};
use crate::eval::resources::Resource;

/// The recordings stop growing at about this size.
const MAX_BYTES: usize = 32 << 20;
const BYTES_PER_STRETCH: usize = 1024;
const BYTES_PER_VALUE: usize = 96;
const MAX_KEYS: usize = 1 << 17;

/// A body that reads the name of its host would otherwise get a recording for each host.
const MAX_ATTEMPTS: usize = 12;
/// A body that cannot be recorded on one host rarely can on another.
const ATTEMPTS_PER_FAILURE: usize = 4;

#[derive(Default)]
pub(crate) struct Recordings {
    hasher: DefaultHashBuilder,
    /// `None` for an instance that only one host has had.
    by_key: RwLock<HashMap<u64, Option<Arc<Variants>>>>,
    bytes: AtomicUsize,
    hosts: AtomicUsize,
    hosts_started_over: AtomicUsize,
}

/// The recordings with one key.
#[derive(Clone, Default)]
pub(super) struct Variants {
    pub recordings: Vec<Recording>,
    attempts: usize,
}

impl Recordings {
    /// Whether the next host may replay. After the first few, at most one host in 16 starts over.
    pub(super) fn admit_host(&self) -> bool {
        self.hosts_started_over.load(Relaxed) <= 4 + self.hosts.fetch_add(1, Relaxed) / 16
    }

    pub(super) fn note_start_over(&self) {
        self.hosts_started_over.fetch_add(1, Relaxed);
    }

    /// The key only finds candidates. Each recording has all that it must match.
    pub(super) fn key_of(&self, instance: &Resource) -> u64 {
        let compute = || {
            let mut hasher = self.hasher.build_hasher();
            (&instance.reference, instance.span.start).hash(&mut hasher);
            for attribute in instance.attributes.iter() {
                (&attribute.value, attribute.value.origin()).hash(&mut hasher);
            }
            hasher.finish()
        };
        match instance.attributes.shared() {
            Some(shared) => *shared.key.get_or_init(compute),
            None => compute(),
        }
    }

    /// Returns `None` for a new key. Many instances exist on only one host, and are not worth recording.
    pub(super) fn visit(&self, key: u64) -> Option<Arc<Variants>> {
        if let Some(known) = self.by_key.read().unwrap_or_else(PoisonError::into_inner).get(&key) {
            return Some(known.clone().unwrap_or_default());
        }
        let mut by_key = self.by_key.write().unwrap_or_else(PoisonError::into_inner);
        if by_key.len() < MAX_KEYS {
            by_key.entry(key).or_default();
        }
        None
    }

    pub(super) fn has_room(&self, variants: &Variants) -> bool {
        variants.attempts < MAX_ATTEMPTS && self.bytes.load(Relaxed) < MAX_BYTES
    }

    /// Takes the result of an attempt to record.
    pub(super) fn add(&self, key: u64, recording: Option<Recording>) {
        let Some(recording) = recording else {
            return self.change(key, |variants| variants.attempts += ATTEMPTS_PER_FAILURE);
        };
        self.bytes.fetch_add(recording.iter().map(bytes_of).sum(), Relaxed);
        self.change(key, |variants| {
            variants.attempts += 1;
            variants.recordings.push(recording);
        });
    }

    /// Keeps further hosts from starting over for the same body.
    pub(super) fn keep_only_undivided(&self, key: u64) {
        self.change(key, |variants| {
            variants.attempts = MAX_ATTEMPTS;
            variants.recordings.retain(|recording| recording.len() == 1);
        });
    }

    fn change(&self, key: u64, change: impl FnOnce(&mut Variants)) {
        let mut by_key = self.by_key.write().unwrap_or_else(PoisonError::into_inner);
        change(Arc::make_mut(by_key.entry(key).or_default().get_or_insert_default()));
    }
}

fn bytes_of(stretch: &Stretch) -> usize {
    let mut bytes = BYTES_PER_STRETCH + BYTES_PER_VALUE * stretch.inputs.len();
    for value in stretch.values_read().chain(stretch.effects.values()) {
        value.visit(&mut |_, part| bytes += BYTES_PER_VALUE + part.as_str().map_or(0, str::len));
    }
    bytes
}
