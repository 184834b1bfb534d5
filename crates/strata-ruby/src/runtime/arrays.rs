//! Arrays.

use std::ops::Deref;
use std::rc::Rc;

use super::heap::Content;
use crate::limits::MAX_ELEMENTS;
use crate::{Result, Ruby, Type, Value, View};

const MOVES_PER_STEP: usize = 32;

/// The elements of an array at one moment.
#[derive(Clone)]
#[expect(clippy::rc_buffer, reason = "it grows in place unless a view shares it")]
pub struct Items(Rc<Vec<Value>>);

impl Deref for Items {
    type Target = [Value];

    #[inline]
    fn deref(&self) -> &[Value] {
        &self.0
    }
}

impl Ruby {
    /// Makes an array. If it may be much longer than its inputs, call [`Self::check_elements`] before building it.
    pub fn array(&self, items: impl Into<Vec<Value>>) -> Value {
        let items = items.into();
        self.charge(items.len() / 2);
        self.allocate(Type::Array, Content::Array(Items(Rc::new(items))))
    }

    /// Fails if a collection of this size would pass the limit.
    pub fn check_elements(&self, count: usize) -> Result<()> {
        if count > MAX_ELEMENTS { Err(self.limit("MAX_ELEMENTS")) } else { Ok(()) }
    }

    /// Reads an array, but not its elements. Any other value raises a `TypeError`.
    #[inline]
    pub fn items(&self, value: Value) -> Result<Items> {
        match self.view(value)? {
            View::Array(items) => Ok(items),
            _ => Err(self.no_conversion(value, "Array", "to_ary")),
        }
    }

    /// Reads an array whose elements move into another. They get its origins, and the running method does not.
    pub(crate) fn moved_items(&self, array: Value) -> Result<Vec<Value>> {
        self.comparing(|| {
            let items = self.items(array)?;
            self.spend(items.len() / 2)?;
            Ok(items.iter().map(|it| self.derived(*it)).collect())
        })
    }

    /// Returns the present element at a position, for a loop that has read the array before.
    #[inline]
    pub(crate) fn item(&self, array: Value, at: usize) -> Result<Option<Value>> {
        self.spend(1)?;
        Ok(self.comparing(|| self.items(array))?.get(at).copied())
    }

    /// Replaces up to `count` elements, and fills a gap before them with nil. It writes only if that changes the array.
    pub(crate) fn splice(
        &self,
        array: Value,
        start: usize,
        count: usize,
        new: &[Value],
    ) -> Result<()> {
        self.check_unfrozen(array)?;
        self.check_elements(start)?;
        let items = self.reading(|| self.items(array)).0?;
        let length = items.len().max(start);
        let end = start.saturating_add(count).min(length);
        let moved = if end - start == new.len() { 0 } else { length - end };
        self.spend(new.len() / 2 + moved / MOVES_PER_STEP)?;
        if let Some(old) = items.get(start..end)
            && old.len() == new.len()
            && old.iter().zip(new).all(|(old, new)| old.is_identical(*new))
        {
            return Ok(());
        }
        drop(items);
        self.change_array(array, |items| {
            items.resize(length, Value::NIL);
            items.splice(start..end, new.iter().copied());
        })
    }

    /// Reads and changes an array. `change` must not use the run.
    pub(crate) fn change_array<T>(
        &self,
        array: Value,
        change: impl FnOnce(&mut Vec<Value>) -> T,
    ) -> Result<T> {
        let read = self.read_so_far();
        let before = self.items(array)?.len();
        let (result, length) = self.write(array, read, |content| {
            let Content::Array(Items(items)) = content else { return None };
            if Rc::strong_count(items) > 1 {
                self.charge(before / 2);
            }
            Some((change(Rc::make_mut(items)), items.len()))
        })?;
        self.spend(length.saturating_sub(before) / 2)?;
        self.check_elements(length)?;
        Ok(result)
    }
}
