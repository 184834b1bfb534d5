//! `Array`

use crate::{Builtin, OBJECT};

pub(crate) static ARRAY: Builtin = Builtin::class("Array", &OBJECT);
