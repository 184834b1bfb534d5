//! Unknown values and their refinements.

use std::sync::{Arc, OnceLock};

use arcstr::ArcStr;

mod refine;

use crate::{Kind, Type, Value};

pub use refine::Refine;

/// A placeholder for a value that is not known yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Unknown {
    /// The type the value will have.
    pub ty: Type,
    /// Constraints on the final value.
    pub refinements: Refinements,
}

/// Constraints on an unknown value (HCL: `RefineUnknown`). The default has none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Refinements {
    /// The value is not null.
    pub not_null: bool,
    /// The string starts with this prefix.
    pub string_prefix: Option<ArcStr>,
    /// The lower bound of a number.
    pub number_min: Option<Bound>,
    /// The upper bound of a number.
    pub number_max: Option<Bound>,
    /// The minimum number of elements.
    pub length_min: Option<u64>,
    /// The maximum number of elements.
    pub length_max: Option<u64>,
}

/// One end of a range of numbers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Bound {
    /// The endpoint, which is always a known number.
    pub limit: Value,
    /// Whether the endpoint is part of the range.
    pub inclusive: bool,
}

impl Value {
    /// Creates an unknown value without refinements.
    pub fn unknown_of(ty: Type) -> Self {
        Self::unknown(Unknown { ty, refinements: Refinements::default() })
    }

    /// Creates an unknown value that is not null. A dynamic type cannot be refined and may still be
    /// null.
    pub fn unknown_not_null(ty: Type) -> Self {
        let not_null = ty != Type::Dynamic;
        Self::unknown(Unknown {
            ty,
            refinements: Refinements { not_null, ..Refinements::default() },
        })
    }

    /// Returns the unknown value of unknown type. It is shared, so this does not allocate.
    pub fn dynamic() -> Self {
        static DYNAMIC: OnceLock<Arc<Unknown>> = OnceLock::new();
        let unknown = || Unknown { ty: Type::Dynamic, refinements: Refinements::default() };
        Self::shared_unknown(Arc::clone(DYNAMIC.get_or_init(|| Arc::new(unknown()))))
    }

    /// Whether the value itself is known, ignoring marks. Its elements may still be unknown.
    pub fn is_known(&self) -> bool {
        !matches!(self.content(), Kind::Unknown(_))
    }

    /// Whether the value and all its contents are known. Takes constant time.
    pub fn is_wholly_known(&self) -> bool {
        !self.contains_unknown()
    }
}
