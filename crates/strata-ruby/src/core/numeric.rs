//! `Numeric`

use crate::{Builtin, Method, OBJECT};

pub(crate) static NUMERIC: Builtin = Builtin::class("Numeric", &OBJECT);

pub(super) static ALL: &[&Builtin] =
    &[&super::numeric::NUMERIC, &super::integer::INTEGER, &super::float::FLOAT];

/// Those of `Kernel`.
pub(super) const FUNCTIONS: &[Method] = &[];
