//! The two sides of a comparison, by name.

use std::ops::{Index, IndexMut};

/// One value for each side of a comparison.
///
/// ```
/// use strata_files::{DiffSide, OldAndNew};
///
/// let lengths = OldAndNew { old: "80", new: "443" }.map(str::len);
/// assert_eq!(lengths.new, 3);
/// assert_eq!(lengths[DiffSide::New.other()], 2);
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct OldAndNew<T> {
    /// The value before the change.
    pub old: T,
    /// The value after it.
    pub new: T,
}

/// Names one side of a comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum DiffSide {
    /// Before the change.
    Old,
    /// After it.
    New,
}

impl DiffSide {
    /// The old side, and then the new one.
    pub const BOTH: [Self; 2] = [Self::Old, Self::New];

    /// Returns the opposite side.
    #[must_use]
    pub const fn other(self) -> Self {
        match self {
            Self::Old => Self::New,
            Self::New => Self::Old,
        }
    }
}

impl<T> OldAndNew<T> {
    /// Has one value on both sides.
    pub fn same(value: T) -> Self
    where
        T: Clone,
    {
        Self { old: value.clone(), new: value }
    }

    /// Calls `make` for the old side, and then for the new one.
    pub fn from_fn(mut make: impl FnMut(DiffSide) -> T) -> Self {
        Self { old: make(DiffSide::Old), new: make(DiffSide::New) }
    }

    /// Converts the old value, and then the new one.
    pub fn map<U>(self, mut convert: impl FnMut(T) -> U) -> OldAndNew<U> {
        OldAndNew { old: convert(self.old), new: convert(self.new) }
    }

    /// Borrows both values.
    pub const fn as_ref(&self) -> OldAndNew<&T> {
        OldAndNew { old: &self.old, new: &self.new }
    }

    /// Borrows both values mutably.
    pub const fn as_mut(&mut self) -> OldAndNew<&mut T> {
        OldAndNew { old: &mut self.old, new: &mut self.new }
    }

    /// Yields the old value, and then the new one.
    pub fn iter(&self) -> std::array::IntoIter<&T, 2> {
        self.as_ref().into_iter()
    }

    /// Returns `[old, new]`.
    pub fn into_array(self) -> [T; 2] {
        [self.old, self.new]
    }
}

impl<T> From<[T; 2]> for OldAndNew<T> {
    fn from([old, new]: [T; 2]) -> Self {
        Self { old, new }
    }
}

impl<T> Index<DiffSide> for OldAndNew<T> {
    type Output = T;

    fn index(&self, side: DiffSide) -> &T {
        match side {
            DiffSide::Old => &self.old,
            DiffSide::New => &self.new,
        }
    }
}

impl<T> IndexMut<DiffSide> for OldAndNew<T> {
    fn index_mut(&mut self, side: DiffSide) -> &mut T {
        match side {
            DiffSide::Old => &mut self.old,
            DiffSide::New => &mut self.new,
        }
    }
}

impl<T> IntoIterator for OldAndNew<T> {
    type Item = T;
    type IntoIter = std::array::IntoIter<T, 2>;

    fn into_iter(self) -> Self::IntoIter {
        self.into_array().into_iter()
    }
}

impl<'p, T> IntoIterator for &'p OldAndNew<T> {
    type Item = &'p T;
    type IntoIter = std::array::IntoIter<&'p T, 2>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}
