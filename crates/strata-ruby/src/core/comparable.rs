//! `Comparable`

use crate::Builtin;

pub(crate) static COMPARABLE: Builtin = Builtin::module("Comparable");
