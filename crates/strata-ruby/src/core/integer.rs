//! `Integer`

use crate::Builtin;

pub(crate) static INTEGER: Builtin = Builtin::class("Integer", &super::numeric::NUMERIC);
