//! `Enumerator`

use crate::{Builtin, Call, OBJECT, Result, Vm};

pub(crate) static ENUMERATOR: Builtin = Builtin::class("Enumerator", &OBJECT);

/// The result of a call that iterates, but has no block.
pub(crate) fn of(vm: &Vm<'_>, _call: &Call<'_>) -> Result {
    Err(vm.unsupported("an enumerator"))
}
