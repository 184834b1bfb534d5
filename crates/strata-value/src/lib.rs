//! Strata's value model: data with marks and origins.
//!
//! A [`Value`] is 24 bytes and clones in constant time. It carries [`Marks`], such as "sensitive",
//! and the [`Origin`] where it was written. Equality ignores the origin. Inspect a value with
//! [`Value::kind`]; a marked value appears as [`Kind::Marked`] until you name its marks.

#[cfg(any(test, feature = "arbitrary"))]
pub mod arbitrary;
pub mod base64;
mod convert;
mod debug;
mod equality;
pub mod json;
mod key;
mod kind;
#[cfg(test)]
mod laws;
mod map;
mod map_index;
mod marks;
mod number;
pub mod opaque;
mod ops;
mod order;
mod origin;
mod path;
pub mod secret_content;
mod seq;
mod summary;
mod text_len;
mod trail;
mod types;
mod unify;
mod unknown;
mod unmark;
mod value;
mod walk;
pub mod written_path;

pub use convert::{ConvertError, ConvertProblem, Safety, conversion, convert};
pub use key::{Key, KeyName};
pub use kind::{Capsule, CapsuleData, Kind, Marked};
pub use map::{Duplicate, Entry, Map};
pub use marks::Marks;
pub use number::{
    BigNumber, COUNT_PRECISION, FLOAT_PRECISION, NUMBER_PRECISION, Number, cmp_numbers,
};
pub use ops::{ElementKey, Elements, OperationError};
pub use origin::Origin;
pub use path::{Path, Step};
pub use seq::Seq;
pub use trail::{SecretLine, SecretTrail};
pub use types::{Attribute, ObjectType, Type};
pub use unify::{Unified, unify};
pub use unknown::{Bound, Refine, Refinements, Unknown};
pub use value::Value;
pub use walk::Leaves;
