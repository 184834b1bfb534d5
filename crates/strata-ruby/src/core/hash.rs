//! `Hash`

use crate::{Builtin, OBJECT};

pub(crate) static HASH: Builtin = Builtin::class("Hash", &OBJECT);
