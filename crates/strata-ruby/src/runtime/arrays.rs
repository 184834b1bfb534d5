//! Arrays.

use std::ops::Deref;
use std::rc::Rc;

use super::heap::Content;
use crate::limits::MAX_ELEMENTS;
use crate::{Result, Ruby, Type, Value, View};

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
