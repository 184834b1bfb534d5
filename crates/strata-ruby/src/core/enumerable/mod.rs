//! `Enumerable`. Each method is written once, over [`walk::fold`], and the classes that override it list it again.

pub(super) mod filtering;
pub(super) mod grouping;
pub(super) mod looping;
pub(super) mod mapping;
pub(super) mod ordering;
pub(super) mod reducing;
pub(super) mod searching;
pub(super) mod walk;

use super::{array, enumerator, hash, range, set, structs};
use crate::errors::ARGUMENT_ERROR;
use crate::{Builtin, Result, Ruby, Value};

pub(crate) static ENUMERABLE: Builtin = Builtin::module("Enumerable").methods(&[
    filtering::METHODS,
    grouping::METHODS,
    looping::METHODS,
    mapping::METHODS,
    ordering::METHODS,
    reducing::METHODS,
    searching::METHODS,
    &[set::TO_SET],
]);

pub(super) static ALL: &[&Builtin] = &[
    &array::ARRAY,
    &hash::HASH,
    &range::RANGE,
    &ENUMERABLE,
    &enumerator::ENUMERATOR,
    &enumerator::CHAIN,
    &enumerator::YIELDER,
    &range::SEQUENCE,
    &set::SET,
    &structs::STRUCT,
];

/// Reads a number of elements. A negative one raises with this message.
pub(super) fn amount(ruby: &Ruby, value: Value, message: &str) -> Result<usize> {
    usize::try_from(ruby.integer(value)?).map_err(|_| ruby.error(&ARGUMENT_ERROR, message))
}
