//! `Float`

use crate::Builtin;

pub(crate) static FLOAT: Builtin = Builtin::class("Float", &super::numeric::NUMERIC);
