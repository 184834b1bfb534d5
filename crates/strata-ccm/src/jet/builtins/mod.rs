//! The table of built-in and environment-supplied functions.

mod escape;
mod pure;

use strata_value::{Key, Value};

use super::error::Result;
use super::limits::Budget;

pub(crate) use escape::Writer;

#[derive(Clone)]
pub(super) enum Function {
    Pure(&'static Pure),
    Special(Special),
    Supplied(&'static Supplied),
    Writer(Writer),
    /// A method without arguments, such as a caught error's `Error`, with its precomputed result.
    Method(Key, Value),
}

/// A function that depends only on its arguments, which are checked before `run` is called.
pub(super) struct Pure {
    pub(super) name: &'static str,
    pub(super) parameters: &'static [Parameter],
    pub(super) run: fn(&[Value], &mut Budget) -> Result<Value>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Parameter {
    Text,
    /// A number, truncated to an integer.
    Integer,
    Any,
}

/// An environment function that takes `texts` strings and, optionally, a default.
pub(super) struct Supplied {
    pub(super) name: &'static str,
    pub(super) texts: usize,
    pub(super) default: bool,
}

/// Functions that evaluate their own arguments.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Special {
    IsSet,
    Len,
    List,
    Map,
    Ints,
    IncludeIfExists,
    Exec,
    Dump,
}

impl Special {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::IsSet => "isset",
            Self::Len => "len",
            Self::List => "slice",
            Self::Map => "map",
            Self::Ints => "ints",
            Self::IncludeIfExists => "includeIfExists",
            Self::Exec => "exec",
            Self::Dump => "dump",
        }
    }
}

const SPECIAL: [(&str, Special); 9] = [
    ("isset", Special::IsSet),
    ("len", Special::Len),
    ("slice", Special::List),
    ("array", Special::List),
    ("map", Special::Map),
    ("ints", Special::Ints),
    ("includeIfExists", Special::IncludeIfExists),
    ("exec", Special::Exec),
    ("dump", Special::Dump),
];

static SUPPLIED: [Supplied; 6] = [
    Supplied { name: "lookup", texts: 1, default: true },
    Supplied { name: "readFile", texts: 1, default: false },
    Supplied { name: "file", texts: 1, default: false },
    Supplied { name: "template", texts: 1, default: false },
    Supplied { name: "kvGet", texts: 2, default: false },
    Supplied { name: "registrations", texts: 4, default: false },
];

/// Only the templates of a scaffold have these.
pub(super) static SCAFFOLD: [Supplied; 2] = [
    Supplied { name: "render", texts: 1, default: true },
    Supplied { name: "write", texts: 2, default: false },
];

pub(super) fn named(name: &str) -> Option<Function> {
    if let Some(pure) = pure::PURE.iter().find(|pure| pure.name == name) {
        return Some(Function::Pure(pure));
    }
    if let Some(supplied) = SUPPLIED.iter().find(|supplied| supplied.name == name) {
        return Some(Function::Supplied(supplied));
    }
    if let Some((_, special)) = SPECIAL.iter().find(|(own, _)| *own == name) {
        return Some(Function::Special(*special));
    }
    Writer::ALL.into_iter().find(|writer| writer.name() == name).map(Function::Writer)
}

pub(super) fn names() -> impl Iterator<Item = &'static str> {
    let special = SPECIAL.iter().map(|(name, _)| *name);
    let pure = pure::PURE.iter().map(|pure| pure.name);
    let supplied = SUPPLIED.iter().map(|supplied| supplied.name);
    special.chain(pure).chain(supplied).chain(Writer::ALL.into_iter().map(Writer::name))
}
