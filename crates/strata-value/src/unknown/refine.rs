//! Refinement of unknown values (go-cty: `RefinementBuilder`).

use std::cmp::Ordering;

use unicode_normalization::{UnicodeNormalization, is_nfc};
use unicode_segmentation::UnicodeSegmentation;

use crate::{Bound, Kind, OperationError, Refinements, Type, Unknown, Value, cmp_numbers};

impl Value {
    /// Starts refining the value. Call [`Refine::finish`] for the result.
    ///
    /// A known value is only checked against the refinements. An unknown value of unknown type
    /// cannot be refined and is returned unchanged.
    pub fn refine(&self) -> Refine {
        let refinements = match self.content() {
            Kind::Unknown(unknown) => unknown.refinements.clone(),
            _ => Refinements::default(),
        };
        let value = self.reveal(self.marks());
        Refine { whole: self.clone(), value, refinements, contradiction: false }
    }

    /// Refines an unknown value as not null.
    #[must_use]
    pub fn refine_not_null(&self) -> Self {
        match self.content() {
            Kind::Unknown(u) if !u.refinements.not_null => {
                // This fails only for null.
                self.refine().not_null().finish().unwrap_or_else(|_| self.clone())
            }
            _ => self.clone(),
        }
    }
}

/// A builder for refinements; see [`Value::refine`].
#[derive(Debug)]
#[must_use = "the refined value comes from `finish`"]
pub struct Refine {
    /// The value with its marks.
    whole: Value,
    /// The value without them.
    value: Value,
    refinements: Refinements,
    contradiction: bool,
}

impl Refine {
    /// Declares that the value is not null.
    pub fn not_null(mut self) -> Self {
        self.contradiction |= self.is_null();
        self.refinements.not_null = true;
        self
    }

    /// Declares a string prefix. Its last grapheme is dropped, because a following accent could
    /// change it.
    pub fn string_prefix(self, prefix: &str) -> Self {
        let safe = safe_prefix(prefix);
        self.normal_prefix(&safe)
    }

    /// Declares a string prefix that the following characters cannot change.
    pub fn full_string_prefix(self, prefix: &str) -> Self {
        let normal = normalized(prefix);
        self.normal_prefix(&normal)
    }

    fn normal_prefix(mut self, prefix: &str) -> Self {
        if !self.applies_to(|ty| *ty == Type::String) {
            return self;
        }
        let known = self.value.as_str().or(self.refinements.string_prefix.as_deref()).unwrap_or("");
        if !self.is_null() && !known.starts_with(prefix) && !prefix.starts_with(known) {
            self.contradiction = true;
        } else if prefix.len() > known.len() && !self.value.is_known() {
            self.refinements.string_prefix = Some(prefix.into());
        }
        self
    }

    /// Declares a lower bound. An unknown bound is ignored.
    pub fn number_min(mut self, min: Value, inclusive: bool) -> Self {
        if let Some(bound) = self.bound(min, inclusive) {
            let old = self.refinements.number_min.take();
            self.refinements.number_min = tighter(old, bound, Ordering::Greater);
            self.check_numbers();
        }
        self
    }

    /// Declares an upper bound. An unknown bound is ignored.
    pub fn number_max(mut self, max: Value, inclusive: bool) -> Self {
        if let Some(bound) = self.bound(max, inclusive) {
            let old = self.refinements.number_max.take();
            self.refinements.number_max = tighter(old, bound, Ordering::Less);
            self.check_numbers();
        }
        self
    }

    fn bound(&mut self, limit: Value, inclusive: bool) -> Option<Bound> {
        if !limit.is_known() || !self.applies_to(|ty| *ty == Type::Number) {
            return None;
        }
        self.contradiction |= limit.as_number().is_none();
        (!self.contradiction).then_some(Bound { limit, inclusive })
    }

    /// Checks that the range is not empty and contains the value, if that is known.
    fn check_numbers(&mut self) {
        let (min, max) = (&self.refinements.number_min, &self.refinements.number_max);
        if let (Some(min), Some(max)) = (min, max) {
            let order = cmp_numbers(&min.limit, &max.limit);
            // go-cty allows two equal exclusive bounds.
            let meet = order == Some(Ordering::Equal) && min.inclusive != max.inclusive;
            self.contradiction |= order == Some(Ordering::Greater) || meet;
        }
        let outside = |bound: &Option<Bound>, beyond: Ordering| {
            bound.as_ref().is_some_and(|bound| {
                let order = cmp_numbers(&self.value, &bound.limit);
                order == Some(beyond) || order == Some(Ordering::Equal) && !bound.inclusive
            })
        };
        let outside = outside(min, Ordering::Less) || outside(max, Ordering::Greater);
        self.contradiction |= outside;
    }

    /// Declares the minimum length of a list, set or map.
    pub fn length_min(mut self, min: u64) -> Self {
        if self.applies_to(|ty| ty.element().is_some()) {
            let old = self.refinements.length_min.unwrap_or(0);
            self.refinements.length_min = Some(min.max(old)).filter(|min| *min > 0);
            self.check_length();
        }
        self
    }

    /// Declares the maximum length of a list, set or map.
    pub fn length_max(mut self, max: u64) -> Self {
        if self.applies_to(|ty| ty.element().is_some()) {
            let old = self.refinements.length_max.unwrap_or(u64::MAX);
            self.refinements.length_max = Some(max.min(old));
            self.check_length();
        }
        self
    }

    fn check_length(&mut self) {
        let min = self.refinements.length_min.unwrap_or(0);
        let max = self.refinements.length_max.unwrap_or(u64::MAX);
        self.contradiction |= min > max;
        if self.value.is_known() && !self.is_null() {
            let (least, greatest) = self.value.length_range();
            self.contradiction |= greatest.is_some_and(|len| len < min) || least > max;
        }
    }

    /// Returns the refined value.
    ///
    /// The result is known if only one possibility remains: a number with equal bounds, an empty
    /// collection, or a fixed-length list of unknowns. Fails with [`OperationError::Contradiction`]
    /// if none remains or a refinement does not apply to the type.
    pub fn finish(self) -> Result<Value, OperationError> {
        let Kind::Unknown(unknown) = self.value.content() else {
            return if self.contradiction {
                Err(OperationError::Contradiction)
            } else {
                Ok(self.whole)
            };
        };
        if unknown.ty == Type::Dynamic {
            return Ok(self.whole);
        }
        if self.contradiction {
            return Err(OperationError::Contradiction);
        }
        let ty = unknown.ty.clone();
        let value = only_value(&ty, &self.refinements)
            .unwrap_or_else(|| Value::unknown(Unknown { ty, refinements: self.refinements }));
        Ok(value.marked(self.whole.marks()).at(self.whole.origin()))
    }

    fn is_null(&self) -> bool {
        matches!(self.value.content(), Kind::Null)
    }

    /// Whether a type-specific refinement applies. Records a contradiction if the type is wrong.
    fn applies_to(&mut self, of_type: fn(&Type) -> bool) -> bool {
        let ty = self.value.ty();
        let applies_to = of_type(&ty);
        self.contradiction |= !applies_to && ty != Type::Dynamic;
        applies_to
    }
}

/// Returns the tighter bound, ignoring an infinite one. `further` is the direction of tightening.
fn tighter(old: Option<Bound>, new: Bound, further: Ordering) -> Option<Bound> {
    let nothing = match further {
        Ordering::Greater => f64::NEG_INFINITY,
        _ => f64::INFINITY,
    };
    if cmp_numbers(&new.limit, &Value::float(nothing)) == Some(Ordering::Equal) {
        return old;
    }
    let Some(old) = old else { return Some(new) };
    let order = cmp_numbers(&new.limit, &old.limit);
    let as_tight = old.inclusive || !new.inclusive;
    let narrows = order == Some(further) || order == Some(Ordering::Equal) && as_tight;
    Some(if narrows { new } else { old })
}

/// Returns the value if the refinements allow only one.
fn only_value(ty: &Type, known: &Refinements) -> Option<Value> {
    if !known.not_null {
        return None;
    }
    if let (Some(min), Some(max)) = (&known.number_min, &known.number_max)
        && min.inclusive
        && max.inclusive
        && cmp_numbers(&min.limit, &max.limit) == Some(Ordering::Equal)
    {
        return Some(min.limit.clone());
    }
    let element = ty.element()?;
    let length = known.length_max?;
    if length != known.length_min.unwrap_or(0) {
        return None;
    }
    let unknown = || Value::unknown_of((**element).clone());
    let seq = |elements| crate::Seq::of_type(elements, Some(element.clone()));
    match (ty, length) {
        (Type::List(_), 0..=MAX_UNKNOWN_ELEMENTS) => {
            Some(Value::list(seq((0..length).map(|_| unknown()).collect())))
        }
        (Type::Set(_), 0) => Some(Value::of_distinct(seq(Vec::new()))),
        (Type::Set(_), 1) => Some(Value::of_distinct(seq(vec![unknown()]))),
        (Type::Map(_), 0) => {
            Some(Value::map(crate::Map::default().with_element_type((**element).clone())))
        }
        _ => None,
    }
}

/// The longest unknown list to expand into a list of unknown elements. This keeps a huge length
/// from exhausting memory.
const MAX_UNKNOWN_ELEMENTS: u64 = 65_536;

fn normalized(text: &str) -> String {
    if is_nfc(text) { text.to_owned() } else { text.nfc().collect() }
}

/// Returns the normalized prefix that appended characters cannot change (go-cty:
/// `SafeKnownPrefix`).
///
/// The last grapheme cluster is dropped because it might grow. go-cty lists characters that are
/// safe to keep, but the vectors show that it drops those too.
fn safe_prefix(text: &str) -> String {
    let mut text = normalized(text);
    let last = text.graphemes(true).next_back().map_or(0, str::len);
    text.truncate(text.len() - last);
    text
}
