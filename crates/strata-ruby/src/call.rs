//! What a method gets.

use strata_value::Key;

use crate::Value;

/// One call of a method.
#[derive(Clone, Copy)]
pub struct Call<'a> {
    /// The receiver.
    pub this: Value,
    /// The method's name.
    pub name: Key,
    /// A built-in method gets as many as its arity allows.
    pub arguments: &'a [Value],
    /// Whether the last argument is a hash of keywords.
    pub has_keywords: bool,
    /// A `Proc`.
    pub block: Option<Value>,
    /// The caller only follows these keys into the result, so the hashes on the way may lack their other entries.
    pub path: &'a [Key],
}

impl<'a> Call<'a> {
    /// A call without keywords or a block.
    pub const fn new(this: Value, name: Key, arguments: &'a [Value]) -> Self {
        Self { this, name, arguments, has_keywords: false, block: None, path: &[] }
    }

    /// Returns an argument, or nil.
    pub fn get(&self, at: usize) -> Value {
        self.optional(at).unwrap_or(Value::NIL)
    }

    /// Returns an argument, if it is given.
    pub fn optional(&self, at: usize) -> Option<Value> {
        self.arguments.get(at).copied()
    }

    /// The method's name, as a string.
    pub fn word(&self) -> &'static str {
        word(self.name)
    }

    /// Separates the hash of keywords from the other arguments.
    pub(crate) fn split_keywords(&self) -> (&'a [Value], Option<Value>) {
        match self.arguments.split_last() {
            Some((last, others)) if self.has_keywords => (others, Some(*last)),
            _ => (self.arguments, None),
        }
    }
}

/// Returns the text of a name or a symbol.
pub(crate) fn word(name: Key) -> &'static str {
    name.as_str().unwrap_or_default()
}
