//! Checks whether one type converts to another.

use crate::unify::Unified;
use crate::{ObjectType, Type};

/// Whether a conversion is guaranteed to succeed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Safety {
    /// It succeeds for every value of the type and loses nothing.
    Safe,
    /// It may fail or lose information, depending on the value.
    Unsafe,
}

/// Returns the safety of a conversion between two types, or `None` if there is no conversion.
///
/// Follows go-cty's `GetConversion` and `GetConversionUnsafe`, except that a type converts safely
/// to itself.
pub fn conversion(from: &Type, to: &Type) -> Option<Safety> {
    [Safety::Safe, Safety::Unsafe].into_iter().find(|safety| convertible(from, to, *safety))
}

/// Whether a conversion with at least this safety exists.
pub(crate) fn convertible(from: &Type, to: &Type, safety: Safety) -> bool {
    Search::new(safety).convertible(from, to)
}

/// A search for a conversion, with the required safety and the remaining budget.
pub(crate) struct Search {
    pub(crate) safety: Safety,
    guesses: u32,
}

impl Search {
    /// The number of mixed type sets to try before giving up.
    ///
    /// Without a limit, nested collections of such sets would double the work at each level.
    const MAX_GUESSES: u32 = 10_000;

    pub(crate) const fn new(safety: Safety) -> Self {
        Self { safety, guesses: Self::MAX_GUESSES }
    }

    /// Spends one attempt, or returns `None` if the budget is exhausted.
    pub(crate) fn guess(&mut self) -> Option<()> {
        self.guesses = self.guesses.checked_sub(1)?;
        Some(())
    }

    pub(crate) fn convertible(&mut self, from: &Type, to: &Type) -> bool {
        let may_lose = self.safety == Safety::Unsafe;
        match (from, to) {
            (_, Type::Dynamic) | (Type::Bool | Type::Number, Type::String) => true,
            // A dynamic type can only be checked once it is known.
            (Type::Dynamic, _) | (Type::String, Type::Bool | Type::Number) => may_lose,
            (Type::Object(from), Type::Object(to)) => self.object_to_object(from, to),
            (Type::Tuple(from), Type::Tuple(to)) => {
                from.len() == to.len() && self.all_convertible(from.iter().zip(&**to))
            }
            (Type::List(from) | Type::Set(from), Type::List(to))
            | (Type::Set(from), Type::Set(to))
            | (Type::Map(from), Type::Map(to)) => self.convertible(from, to),
            // Order and duplicates are lost.
            (Type::List(from), Type::Set(to)) => may_lose && self.convertible(from, to),
            (Type::Tuple(from), Type::List(to) | Type::Set(to)) => self.elements_to(from, to),
            (Type::Object(from), Type::Map(to)) => self.attributes_to(from, to),
            (Type::Map(from), Type::Object(to)) => may_lose && self.map_to_object(from, to),
            _ => from == to,
        }
    }

    fn all_convertible<'a>(&mut self, pairs: impl Iterator<Item = (&'a Type, &'a Type)>) -> bool {
        let mut pairs = pairs;
        pairs.all(|(from, to)| self.convertible(from, to))
    }

    /// Extra attributes are dropped; required ones must be present.
    fn object_to_object(&mut self, from: &ObjectType, to: &ObjectType) -> bool {
        to.iter().all(|(name, wanted)| match from.get(name) {
            Some(own) => self.convertible(&own.ty, &wanted.ty),
            None => wanted.optional,
        })
    }

    /// The elements need not convert to an optional attribute's type, since the map may lack that
    /// key.
    fn map_to_object(&mut self, element: &Type, to: &ObjectType) -> bool {
        to.iter().all(|(_, wanted)| wanted.optional || self.convertible(element, &wanted.ty))
    }

    fn elements_to(&mut self, from: &[Type], to: &Type) -> bool {
        if *to != Type::Dynamic {
            return self.all_convertible(from.iter().map(|element| (element, to)));
        }
        if from.is_empty() {
            return true;
        }
        match self.unify(from.iter()) {
            // Elements that only unify to `any` form a list only if all are still unknown.
            Some(Unified { ty: Type::Dynamic, .. }) => from.iter().all(|e| *e == Type::Dynamic),
            unified => unified.is_some(),
        }
    }

    fn attributes_to(&mut self, from: &ObjectType, to: &Type) -> bool {
        let types = from.iter().map(|(_, attribute)| &attribute.ty);
        if *to == Type::Dynamic {
            return from.is_empty() || self.unify(types).is_some();
        }
        self.all_convertible(types.map(|attribute| (attribute, to)))
    }
}
