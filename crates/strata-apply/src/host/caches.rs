//! What the resource types remember between turns, such as the answers of a package manager.
//!
//! The host holds these values without knowing their types, so that it does not depend on its users.

use std::any::Any;

/// At most one value of each type.
#[derive(Default)]
pub(crate) struct Caches(Vec<Box<dyn Cache>>);

trait Cache: Any {
    fn copy(&self) -> Box<dyn Cache>;
}

impl<T: Any + Clone> Cache for T {
    fn copy(&self) -> Box<dyn Cache> {
        Box::new(self.clone())
    }
}

impl Caches {
    /// Returns the value of a type, which starts as its default.
    pub(crate) fn get<T: Any + Clone + Default>(&mut self) -> &mut T {
        let known = self.0.iter().position(|cache| (&**cache as &dyn Any).is::<T>());
        let at = known.unwrap_or_else(|| {
            self.0.push(Box::new(T::default()));
            self.0.len() - 1
        });
        (&mut *self.0[at] as &mut dyn Any).downcast_mut().expect("its type was just checked")
    }
}

impl Clone for Caches {
    fn clone(&self) -> Self {
        Self(self.0.iter().map(|cache| (**cache).copy()).collect())
    }
}
