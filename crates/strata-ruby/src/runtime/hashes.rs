//! Hashes, and the equality of their keys.

use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
use std::rc::Rc;

use arcstr::ArcStr;
use dashu_int::IBig;
use hashbrown::DefaultHashBuilder;
use indexmap::IndexMap;
use strata_value::Key;

use super::heap::Content;
use super::strings::BYTES_PER_STEP;
use super::{Id, Visit};
use crate::errors::RUNTIME_ERROR;
use crate::{Class, Result, Ruby, Text, Type, Value, View};

const MOVES_PER_STEP: usize = 8;

/// A value as `eql?` sees it. Comparing two needs no access to the run.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum HashKey {
    Nil,
    Bool(bool),
    Integer(i64),
    Big(Rc<IBig>),
    Float(u64),
    Symbol(Key),
    String(Text),
    Parts(Rc<(Class, Vec<HashKey>)>),
    Identity(Option<Id>),
}

/// The content of a hash.
#[derive(Clone, Default)]
pub struct Table {
    pub(crate) entries: IndexMap<HashKey, (Value, Value), DefaultHashBuilder>,
    pub(crate) default: Option<Value>,
    pub(crate) default_proc: Option<Value>,
}

/// The state of [`Ruby::with_absent_key`].
pub(super) struct AbsentKey {
    address: u32,
    others: Vec<Text>,
}

impl Table {
    /// Its keys and values, in order.
    pub fn pairs(&self) -> impl ExactSizeIterator<Item = (Value, Value)> {
        self.entries.values().copied()
    }

    /// Looks up a key, and ignores the default.
    pub fn get(&self, ruby: &Ruby, key: Value) -> Result<Option<Value>> {
        if let Some(absent) = &mut *ruby.absent_key.borrow_mut()
            && key.address() == Some(absent.address)
        {
            ruby.spend(self.entries.len())?;
            for other in self.entries.keys() {
                if let HashKey::String(text) = other {
                    absent.others.push(text.clone());
                }
            }
            return Ok(None);
        }
        Ok(self.entries.get(&ruby.hash_key(key)?).map(|pair| pair.1))
    }

    /// Takes the result of [`Ruby::new_key`]. An equal key stays where it is.
    pub(crate) fn insert(&mut self, (hashed, key): (HashKey, Value), value: Value) {
        self.entries.entry(hashed).or_insert((key, value)).1 = value;
    }
}

impl Ruby {
    /// Runs code for which no hash has `key`, an opaque string.
    ///
    /// Also returns the strings that the searched hashes have as keys. The run holds for any other string.
    /// The code must keep no state, because an obstacle in it [spoils](Self::spoil) nothing.
    pub fn with_absent_key<T>(&self, key: Value, run: impl FnOnce() -> T) -> (T, Vec<Text>) {
        let absent = key.address().map(|address| AbsentKey { address, others: Vec::new() });
        let outer = self.absent_key.replace(absent);
        let result = run();
        (result, self.absent_key.replace(outer).map_or_default(|absent| absent.others))
    }

    pub(crate) fn has_absent_key(&self) -> bool {
        self.absent_key.borrow().is_some()
    }

    /// Makes a hash. This reads the keys.
    pub fn hash(&self, pairs: impl IntoIterator<Item = (Value, Value)>) -> Result {
        let pairs = pairs.into_iter();
        let mut table = Table::default();
        table.entries.reserve(pairs.size_hint().0);
        for (key, value) in pairs {
            table.insert(self.new_key(key)?, value);
        }
        self.check_elements(table.entries.len())?;
        Ok(self.hash_of(table))
    }

    pub(crate) fn hash_of(&self, table: Table) -> Value {
        self.charge(2 + table.entries.len());
        self.allocate(Type::Hash, Content::Hash(Rc::new(table)))
    }

    /// Reads a hash, but not its keys and values. Any other value raises a `TypeError`.
    #[inline]
    pub fn table(&self, value: Value) -> Result<Rc<Table>> {
        match self.view(value)? {
            View::Hash(table) => Ok(table),
            _ => Err(self.no_conversion(value, "Hash", "to_hash")),
        }
    }

    /// Does `Hash#[]` without making an object for the key. Returns `None` if other code may decide the result.
    pub(crate) fn plain_entry(&self, hash: Value, key: &ArcStr) -> Option<Value> {
        let heap = self.heap.borrow();
        let Content::Hash(table) = &heap.slots[hash.address()? as usize].content else {
            return None;
        };
        if table.default_proc.is_some() || self.has_singleton(hash) {
            return None;
        }
        self.charge(1 + key.len() / BYTES_PER_STEP);
        let found = table.entries.get(&HashKey::String(key.clone().into())).map(|pair| pair.1);
        let read = self.join(hash.trace, self.written_trace(hash));
        Some(self.tainted(found.or(table.default).into(), read))
    }

    /// Reads and changes a hash. `change` must not use the run.
    pub(crate) fn change_hash<T>(
        &self,
        hash: Value,
        change: impl FnOnce(&mut Table) -> T,
    ) -> Result<T> {
        let read = self.read_so_far();
        let before = self.table(hash)?.entries.len();
        let (result, length) = self.write(hash, read, |content| {
            let Content::Hash(table) = content else { return None };
            if Rc::strong_count(table) > 1 {
                self.charge(before);
            }
            Some((change(Rc::make_mut(table)), table.entries.len()))
        })?;
        self.spend(length.saturating_sub(before))?;
        self.check_elements(length)?;
        Ok(result)
    }

    /// Ruby's `Hash#[]=`. It writes only if that changes the hash.
    pub(crate) fn store(&self, hash: Value, key: Value, value: Value) -> Result<()> {
        self.check_unfrozen(hash)?;
        let key = self.new_key(key)?;
        let old = self.reading(|| self.table(hash)).0?.entries.get(&key.0).copied();
        match old {
            Some((_, old)) if old.is_identical(value) => Ok(()),
            None if self.is_visited(Visit::Iterate, hash) => {
                Err(self.error(&RUNTIME_ERROR, "can't add a new key into hash during iteration"))
            }
            _ => self.change_hash(hash, |table| table.insert(key, value)),
        }
    }

    /// Ruby's `Hash#delete`. It writes only if the hash has the key.
    pub(crate) fn remove(&self, hash: Value, key: Value) -> Result<Option<Value>> {
        self.check_unfrozen(hash)?;
        let key = self.hash_key(key)?;
        let table = self.comparing(|| self.table(hash))?;
        let Some(at) = table.entries.get_index_of(&key) else { return Ok(None) };
        self.spend((table.entries.len() - at) / MOVES_PER_STEP)?;
        drop(table);
        let removed = self.change_hash(hash, |table| table.entries.shift_remove_index(at))?;
        Ok(removed.map(|(_, pair)| pair.1))
    }

    /// Prepares a key for [`Table::insert`]. A hash keeps a frozen copy of a string.
    pub(crate) fn new_key(&self, key: Value) -> Result<(HashKey, Value)> {
        let hashed = self.hash_key(key)?;
        if matches!(hashed, HashKey::String(_)) && !self.is_frozen(key) {
            let copy = self.traced(|| Ok(self.string(self.text(key)?)))?;
            return Ok((hashed, self.freeze(copy)));
        }
        Ok((hashed, key))
    }

    /// Reads a value at all depths.
    pub(crate) fn hash_key(&self, value: Value) -> Result<HashKey> {
        self.comparing(|| self.nested(|| self.key_of(value)))
    }

    fn key_of(&self, value: Value) -> Result<HashKey> {
        let parts = |values: &[Value]| {
            let keys = self.visit(Visit::Hash, value, |is_again| {
                if is_again {
                    return Err(self.unsupported("a key that contains itself"));
                }
                values.iter().map(|it| self.hash_key(*it)).collect()
            })?;
            Ok(HashKey::Parts(Rc::new((self.class_of(value)?, keys))))
        };
        Ok(match self.view(value)? {
            View::Nil => HashKey::Nil,
            View::Bool(bool) => HashKey::Bool(bool),
            View::Integer(number) => HashKey::Integer(number),
            View::Big(number) => HashKey::Big(number),
            View::Float(number) if number.is_nan() => return Err(self.unsupported("NaN as a key")),
            // The sum turns -0.0 into 0.0, as Ruby's hashes do.
            View::Float(number) => HashKey::Float((number + 0.0).to_bits()),
            View::Symbol(name) => HashKey::Symbol(name),
            View::String(_) => HashKey::String(self.text(value)?),
            _ if self.has_written_method(value, "hash")
                || self.has_written_method(value, "eql?") =>
            {
                return Err(self.unsupported("a key with its own method `hash` or `eql?`"));
            }
            View::Array(items) => parts(&items)?,
            View::Hash(table) => {
                let mut pairs = Vec::new();
                for pair in table.pairs() {
                    pairs.push(parts(&<[Value; 2]>::from(pair))?);
                }
                // Equal hashes may differ in their order.
                pairs.sort_by_cached_key(|it| {
                    BuildHasherDefault::<DefaultHasher>::new().hash_one(it)
                });
                HashKey::Parts(Rc::new((self.class_of(value)?, pairs)))
            }
            View::Class(_) | View::Object(_) => match self.parts_of(value)? {
                Some(values) => parts(&values)?,
                None => HashKey::Identity(value.id()),
            },
        })
    }
}
