//! HCL sets: deduplicated, in a fixed order, and marked as a whole.

use std::borrow::Cow;
use std::cmp::Ordering;

use super::equality::numbers_equal;
use super::set_key::sort_key;
use super::truth::Truth;
use crate::{Kind, Marks, OperationError, Seq, Type, Value};

impl Value {
    /// Builds an HCL set, keeping the first of any equal elements.
    ///
    /// Strings sort by code point, numbers by value, `false` before `true`, and collections as in
    /// go-cty. Unknown elements follow, then null. An element that is even
    /// partly unknown equals no other. Marks at any depth move to the set. Pass `element` if the
    /// type cannot be inferred from the elements.
    pub fn set_of(elements: Vec<Self>, element: Option<Type>) -> Self {
        let mut marks = Marks::NONE;
        let unmark = |element: Self| {
            let (element, own) = element.unmark_deep();
            marks |= own;
            element
        };
        let mut elements: Vec<Self> = if elements.iter().any(Self::contains_marks) {
            elements.into_iter().map(unmark).collect()
        } else {
            elements
        };
        sort(&mut elements);
        elements.dedup_by(|later, earlier| are_duplicates(earlier, later));
        Self::of_distinct(Seq::typed(elements, element)).marked(marks)
    }

    /// Builds a set that iterates in the given order. The elements must be distinct, unmarked and
    /// known.
    ///
    /// Set operations restore the order of [`Value::set_of`]. The order matters to `==` but not to
    /// [`Value::equals`].
    pub fn set_in_order(elements: impl Into<Seq>) -> Self {
        Self::of_distinct(elements.into())
    }

    /// Whether a set contains `element`. The result is unknown if an unknown element could match.
    pub fn has_element(&self, element: &Self) -> Result<Self, OperationError> {
        let (element, marks) = element.unmark_deep();
        Ok(has_element(self, &element)?.value(self.marks() | marks))
    }

    /// Returns the union of two sets of the same type.
    pub fn union(&self, other: &Self) -> Result<Self, OperationError> {
        self.combined(other, true, |a, b| a.iter().chain(b).cloned().collect())
    }

    /// Returns the intersection of two sets of the same type.
    pub fn intersection(&self, other: &Self) -> Result<Self, OperationError> {
        self.combined(other, false, |a, b| a.iter().filter(|e| has(b, e)).cloned().collect())
    }

    /// Returns the elements that are not in `other`, a set of the same type.
    pub fn without_elements(&self, other: &Self) -> Result<Self, OperationError> {
        self.combined(other, false, |a, b| a.iter().filter(|e| !has(b, e)).cloned().collect())
    }

    /// The result is unknown if unknown elements could change it.
    fn combined(
        &self,
        other: &Self,
        allow_unknown: bool,
        combine: fn(&[Self], &[Self]) -> Vec<Self>,
    ) -> Result<Self, OperationError> {
        let marks = self.marks() | other.marks();
        let (Some(a), Some(b)) = (set_or_unknown(self)?, set_or_unknown(other)?) else {
            return Ok(Self::unknown_not_null(self.ty()).marked(marks));
        };
        if !allow_unknown && (self.contains_unknown() || other.contains_unknown()) {
            return Ok(Self::unknown_not_null(self.ty()).marked(marks));
        }
        let element = a.element_type().or(b.element_type()).cloned();
        Ok(Self::set_of(combine(&in_order(a), &in_order(b)), element).marked(marks))
    }
}

/// Ignores marks. Returns `None` for an unknown value.
fn set_or_unknown(value: &Value) -> Result<Option<&Seq>, OperationError> {
    match value.content() {
        Kind::Set(seq) => Ok(Some(seq)),
        Kind::Unknown(u) if matches!(u.ty, Type::Set(_) | Type::Dynamic) => Ok(None),
        Kind::Null => Err(OperationError::Null),
        _ => Err(OperationError::NotASet),
    }
}

fn has_element(set: &Value, element: &Value) -> Result<Truth, OperationError> {
    let Some(seq) = set_or_unknown(set)? else { return Ok(Truth::Unknown) };
    let wanted = element.ty();
    let Type::Set(own) = set.ty() else { return Err(OperationError::NotASet) };
    if wanted != Type::Dynamic && *own != Type::Dynamic && wanted != *own {
        return Ok(Truth::False);
    }
    if !element.is_known() {
        return Ok(Truth::Unknown);
    }
    if *own != wanted {
        return Ok(Truth::False);
    }
    Ok(match has(&in_order(seq), element) {
        true => Truth::True,
        false if set.contains_unknown() => Truth::Unknown,
        false => Truth::False,
    })
}

/// Returns the elements in the order of [`Value::set_of`].
pub(super) fn in_order(set: &Seq) -> Cow<'_, [Value]> {
    if set.is_sorted_by(|a, b| cmp_elements(a, b).is_le()) {
        return Cow::Borrowed(set);
    }
    let mut elements = set.to_vec();
    sort(&mut elements);
    Cow::Owned(elements)
}

/// `set` must be in the order of [`Value::set_of`], and have elements of the same type as
/// `element`.
fn has(set: &[Value], element: &Value) -> bool {
    if element.contains_unknown() {
        return false;
    }
    let (mut at, end) = match set.binary_search_by(|e| cmp_elements(e, element)) {
        Ok(_) => return true,
        Err(at) => (at.saturating_sub(1), (at + 1).min(set.len())),
    };
    // Numbers that differ only in precision are adjacent.
    while at < end {
        if are_duplicates(&set[at], element) {
            return true;
        }
        at += 1;
    }
    false
}

fn cmp_elements(a: &Value, b: &Value) -> Ordering {
    rank(a).cmp(&rank(b)).then_with(|| sort_key(a).cmp(&sort_key(b))).then_with(|| a.total_cmp(b))
}

/// Sorts by [`cmp_elements`], but computes each key once.
fn sort(elements: &mut [Value]) {
    elements.sort_by(|a, b| rank(a).cmp(&rank(b)).then_with(|| a.total_cmp(b)));
    if elements.iter().any(|element| element.depth() > 0) {
        elements.sort_by_cached_key(|element| (rank(element), sort_key(element)));
    }
}

/// Known elements come first, then unknown ones, then null.
fn rank(value: &Value) -> u8 {
    match value.content() {
        Kind::Null => 2,
        Kind::Unknown(_) => 1,
        _ => 0,
    }
}

/// Whether two adjacent elements are duplicates. As in go-cty, `0` and `-0` are distinct, while
/// numbers of different precision that format the same are not.
pub(super) fn are_duplicates(a: &Value, b: &Value) -> bool {
    if a.contains_unknown() || b.contains_unknown() {
        return false;
    }
    a.total_cmp(b).is_eq() || is_nonzero_number(a) && numbers_equal(a, b)
}

fn is_nonzero_number(value: &Value) -> bool {
    match value.content() {
        Kind::Int(n) => n != 0,
        Kind::Float(n) => n != 0.0,
        Kind::Big(_) => true,
        _ => false,
    }
}
