//! `Regexp`

use crate::{Builtin, OBJECT, Result, Ruby, Value};

pub(crate) static REGEXP: Builtin = Builtin::class("Regexp", &OBJECT);

pub(crate) fn literal(ruby: &Ruby, _source: Value, _flags: u8) -> Result {
    Err(ruby.unsupported("a regular expression"))
}

impl Ruby {
    /// Makes a regular expression without flags.
    pub fn regexp(&self, source: &str) -> Result {
        literal(self, self.string(source), 0)
    }

    /// Reads the source and the flags of a value, if it is a regular expression.
    pub fn as_regexp(&self, _value: Value) -> Result<Option<(arcstr::ArcStr, u8)>> {
        Ok(None)
    }
}
