//! Reads the arguments of methods that Ruby has written in Ruby.

use crate::call::word;
use crate::errors::NO_METHOD_ERROR;
use crate::{Result, Ruby, Stop, Str, Type, Value, View};

/// Lists the entries of a hash with symbols as keys. Nil has none.
pub(super) fn options(ruby: &Ruby, hash: Value) -> Result<Vec<(&'static str, Value)>> {
    let table = match ruby.view(hash)? {
        View::Nil => return Ok(Vec::new()),
        View::Hash(table) => table,
        _ => return Err(unknown_option(ruby)),
    };
    ruby.spend(table.entries.len())?;
    let mut all = Vec::new();
    for (key, value) in table.pairs() {
        let View::Symbol(name) = ruby.view(key)? else { return Err(unknown_option(ruby)) };
        all.push((word(name), value));
    }
    Ok(all)
}

pub(super) fn unknown_option(ruby: &Ruby) -> Stop {
    ruby.unsupported("this option of a library")
}

/// Checks an argument on which Ruby calls methods of `String` without converting it first.
pub(super) fn expect_string(ruby: &Ruby, value: Value) -> Result {
    match ruby.type_of(value)? {
        Type::String => Ok(value),
        Type::Nil => Err(ruby.error_in_own_words(&NO_METHOD_ERROR, "expected a string, found nil")),
        _ => Err(ruby.unsupported("this kind of argument instead of a string")),
    }
}

/// Reads a string, and pays for taking it apart byte by byte.
pub(super) fn parsed_str(ruby: &Ruby, value: Value) -> Result<Str> {
    let text = ruby.str(value)?;
    ruby.spend(text.len() / 2)?;
    Ok(text)
}
