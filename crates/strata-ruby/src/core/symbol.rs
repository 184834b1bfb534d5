//! `Symbol`

use crate::{Builtin, OBJECT};

pub(crate) static SYMBOL: Builtin = Builtin::class("Symbol", &OBJECT);
