//! `String`

use crate::{Builtin, Method, OBJECT};

pub(crate) static STRING: Builtin = Builtin::class("String", &OBJECT);

pub(super) static ALL: &[&Builtin] =
    &[&super::string::STRING, &super::symbol::SYMBOL, &super::regexp::REGEXP];

/// Those of `Kernel`.
pub(super) const FUNCTIONS: &[Method] = &[];
