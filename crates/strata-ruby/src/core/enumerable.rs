//! `Enumerable`

use crate::Builtin;

pub(crate) static ENUMERABLE: Builtin = Builtin::module("Enumerable");

pub(super) static ALL: &[&Builtin] = &[
    &super::array::ARRAY,
    &super::hash::HASH,
    &super::range::RANGE,
    &super::enumerable::ENUMERABLE,
    &super::enumerator::ENUMERATOR,
];
