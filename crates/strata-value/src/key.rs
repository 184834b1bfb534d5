//! Interned keys.
//!
//! Comparing keys by a four-byte id is what makes lookups and merges fast. The price is that keys
//! are never freed: a long-running program keeps every distinct key it has read or been asked for.
//! String values are shared but not interned.

use std::cell::Cell;
use std::cmp::Ordering;
use std::fmt;
use std::hash::BuildHasher;
use std::sync::{OnceLock, PoisonError, RwLock};

use arcstr::ArcStr;
use hashbrown::{DefaultHashBuilder, HashTable};

use crate::Value;

/// An interned map key: four bytes, compared by id.
///
/// Almost all keys are strings, but YAML and Ruby allow any value ([`KeyName`]). Keys live until
/// the process exits, and there can be at most 2³¹ of them. Ids depend on reading order and are
/// never shown. A key made from a marked value keeps its marks and hides its content.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Key(u32);

/// The content of a [`Key`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyName {
    /// A string.
    Text(&'static str),
    /// Any other value: a number, a boolean, null or a collection.
    Other(&'static Value),
}

impl Key {
    /// Interns a string.
    pub fn new(text: &str) -> Self {
        intern(
            0,
            table().hasher.hash_one(text),
            |name| matches!(name, KeyName::Text(t) if t == text),
            || {
                let text = ArcStr::from(text);
                // Its clones then need no counting.
                text.leak();
                Stored::Text(text)
            },
        )
    }

    /// Returns the key if it is already interned. Otherwise no map can contain it.
    pub fn known(text: &str) -> Option<Self> {
        let table = table();
        let ids = table.ids.read().unwrap_or_else(PoisonError::into_inner);
        let same = |id: &u32| matches!(name_of(*id), KeyName::Text(t) if t == text);
        ids.find(table.hasher.hash_one(text), same).map(|id| Self(*id))
    }

    /// Interns a string in NFC, the form in which HCL compares names. See [`Value::text`].
    pub fn text(text: &str) -> Self {
        if text.is_ascii() { Self::new(text) } else { Self::of(&Value::text(text)) }
    }

    /// Interns a value. An unmarked string gives the same key as [`Key::new`].
    pub fn of(value: &Value) -> Self {
        if let Some(text) = value.as_str() {
            return Self::new(text);
        }
        intern(
            NON_STRING,
            table().hasher.hash_one(value),
            |name| matches!(name, KeyName::Other(v) if v == value),
            || Stored::Other(Box::new(value.clone())),
        )
    }

    /// Returns the content of the key.
    #[inline]
    pub fn name(self) -> KeyName {
        name_of(self.0)
    }

    /// Whether the key is a string. This needs no table lookup.
    pub const fn is_text(self) -> bool {
        self.0 & NON_STRING == 0
    }

    /// Returns the content of a string key.
    #[inline]
    pub fn as_str(self) -> Option<&'static str> {
        match self.name() {
            KeyName::Text(text) => Some(text),
            KeyName::Other(_) => None,
        }
    }

    /// Converts the key to a value.
    #[inline]
    pub fn to_value(self) -> Value {
        match stored(self.0) {
            Stored::Text(text) => Value::string(text.clone()),
            Stored::Other(value) => Value::clone(value),
        }
    }

    /// Compares keys by content. Strings come first, by code point; other keys follow in the order
    /// of [`Value::total_cmp`].
    pub fn cmp_text(self, other: Self) -> Ordering {
        if self == other {
            return Ordering::Equal;
        }
        match (self.name(), other.name()) {
            (KeyName::Text(a), KeyName::Text(b)) => a.cmp(b),
            (KeyName::Text(_), KeyName::Other(_)) => Ordering::Less,
            (KeyName::Other(_), KeyName::Text(_)) => Ordering::Greater,
            (KeyName::Other(a), KeyName::Other(b)) => a.total_cmp(b),
        }
    }

    /// The first key to be interned, which may not exist yet.
    pub(crate) const FIRST: Self = Self(0);

    pub(crate) const fn id(self) -> u32 {
        self.0
    }
}

impl From<&str> for Key {
    fn from(text: &str) -> Self {
        Self::new(text)
    }
}

impl fmt::Debug for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.name() {
            KeyName::Text(text) => fmt::Debug::fmt(text, f),
            KeyName::Other(value) => fmt::Debug::fmt(value, f),
        }
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.name() {
            KeyName::Text(text) => f.write_str(text),
            KeyName::Other(value) => fmt::Debug::fmt(value, f),
        }
    }
}

/// The names by id. Reading one needs no lock, because the chunks never move. Each is twice as large as
/// the previous one.
static CHUNKS: [OnceLock<Box<[OnceLock<Stored>]>>; 31 - FIRST_CHUNK_BITS] =
    [const { OnceLock::new() }; 31 - FIRST_CHUNK_BITS];

/// The ids by name. Only a new key takes the write lock.
struct Table {
    hasher: DefaultHashBuilder,
    ids: RwLock<HashTable<u32>>,
}

enum Stored {
    Text(ArcStr),
    Other(Box<Value>),
}

const FIRST_CHUNK_BITS: usize = 10;

/// Set in the id of a non-string key.
const NON_STRING: u32 = 1 << 31;

const RECENT_KEYS: usize = 4096;

thread_local! {
    /// Keys by hash. Even a read lock makes threads wait for each other's cache line.
    static RECENT: [Cell<Option<Key>>; RECENT_KEYS] = const { [const { Cell::new(None) }; RECENT_KEYS] };
}

fn table() -> &'static Table {
    static TABLE: OnceLock<Table> = OnceLock::new();
    TABLE.get_or_init(|| Table { hasher: DefaultHashBuilder::default(), ids: RwLock::default() })
}

/// Returns the chunk and the index within it.
#[inline]
fn slot_of(id: u32) -> (usize, usize) {
    let shifted = (id & !NON_STRING) as usize + (1 << FIRST_CHUNK_BITS);
    let chunk = shifted.ilog2() as usize - FIRST_CHUNK_BITS;
    (chunk, shifted - (1 << (FIRST_CHUNK_BITS + chunk)))
}

#[inline]
fn name_of(id: u32) -> KeyName {
    match stored(id) {
        Stored::Text(text) => KeyName::Text(text),
        Stored::Other(value) => KeyName::Other(value),
    }
}

#[inline]
fn stored(id: u32) -> &'static Stored {
    let (chunk, at) = slot_of(id);
    CHUNKS[chunk]
        .get()
        .and_then(|names| names[at].get())
        .expect("a key exists only after its name was stored")
}

fn intern(
    kind: u32,
    hash: u64,
    same: impl Fn(KeyName) -> bool,
    make: impl FnOnce() -> Stored,
) -> Key {
    RECENT.with(|recent| {
        let slot = &recent[hash as usize % RECENT_KEYS];
        let known = slot.get().filter(|key| same(key.name()));
        let key = known.unwrap_or_else(|| intern_shared(kind, hash, &same, make));
        slot.set(Some(key));
        key
    })
}

#[inline(never)]
fn intern_shared(
    kind: u32,
    hash: u64,
    same: impl Fn(KeyName) -> bool,
    make: impl FnOnce() -> Stored,
) -> Key {
    let table = table();
    let find = |ids: &HashTable<u32>| ids.find(hash, |&id| same(name_of(id))).copied();
    if let Some(id) = find(&table.ids.read().unwrap_or_else(PoisonError::into_inner)) {
        return Key(id);
    }
    let mut ids = table.ids.write().unwrap_or_else(PoisonError::into_inner);
    if let Some(id) = find(&ids) {
        return Key(id);
    }
    let number = u32::try_from(ids.len()).ok().filter(|n| n & NON_STRING == 0);
    let id = number.expect("memory runs out long before 2^31 keys") | kind;
    let (chunk, at) = slot_of(id);
    let names = CHUNKS[chunk]
        .get_or_init(|| (0..1 << (FIRST_CHUNK_BITS + chunk)).map(|_| OnceLock::new()).collect());
    names[at].get_or_init(make);
    ids.insert_unique(hash, id, |&id| match name_of(id) {
        KeyName::Text(text) => table.hasher.hash_one(text),
        KeyName::Other(value) => table.hasher.hash_one(value),
    });
    Key(id)
}
