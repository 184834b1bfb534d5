//! The classes that Ruby has without `require`.

pub(crate) mod array;
pub(crate) mod comparable;
pub(crate) mod enumerable;
pub(crate) mod enumerator;
pub mod errors;
pub(crate) mod float;
pub(crate) mod hash;
pub(crate) mod integer;
pub(crate) mod kernel;
pub(crate) mod loading;
pub(crate) mod module;
pub(crate) mod numeric;
pub(crate) mod object;
pub(crate) mod procs;
pub(crate) mod random;
pub(crate) mod range;
pub(crate) mod regexp;
pub(crate) mod set;
pub(crate) mod simple;
pub(crate) mod string;
mod structs;
pub(crate) mod symbol;

use crate::Builtin;

pub(crate) static ALL: &[&[&Builtin]] = &[
    &[&object::BASIC_OBJECT, &object::OBJECT, &kernel::KERNEL, &module::MODULE, &module::CLASS],
    &[&simple::NIL, &simple::TRUE, &simple::FALSE, &procs::PROC, &comparable::COMPARABLE],
    errors::ALL,
    string::ALL,
    enumerable::ALL,
    numeric::ALL,
];
