//! The world, as Ruby sees it.

use std::sync::Arc;

use arcstr::ArcStr;
use strata_value::{Key, Origin};

use crate::syntax::{Code, Form, Node, ParseError, parse};
use crate::{Call, Data, Obstacle, Result, Ruby, Value};

/// Whoever runs the code. A method may run more Ruby with `ruby.with(self)`.
pub trait Host {
    /// Runs a [`hosted`](crate::hosted) method.
    fn call(&mut self, ruby: &Ruby, call: &Call<'_>) -> Result {
        Err(ruby.unsupported(format!("`{}`", call.word())))
    }

    /// Supplies `@name` each time that the code reads it without having assigned it. For `path`, see [`Call::path`].
    fn instance_variable(
        &mut self,
        _: &Ruby,
        _object: Value,
        _name: Key,
        _path: &[Key],
    ) -> Result<Option<Value>> {
        Ok(None)
    }

    /// Lists the names that [`Self::instance_variable`] supplies.
    fn instance_variables(&mut self, _: &Ruby, _object: Value) -> Result<Vec<Key>> {
        Ok(Vec::new())
    }

    /// Finds the file for `require`. The name is a path, or is relative to the directories that the code has added
    /// to `$LOAD_PATH`, or to the host's own. `None` says that the host has this library built in.
    fn require(
        &mut self,
        ruby: &Ruby,
        _name: &str,
        _load_path: &[String],
    ) -> Result<Option<Arc<Program>>> {
        Err(ruby.outside("`require`"))
    }

    /// Returns the content of a file as a string, or `None` if it is certain not to exist.
    fn read(&mut self, ruby: &Ruby, _path: &str) -> Result<Option<Value>> {
        Err(ruby.outside("reading a file"))
    }

    /// Returns the path for which a string with opaque pieces stands, if [`Self::read`] understands it.
    fn path_behind(&mut self, _: &Ruby, _string: Value) -> Result<Option<Value>> {
        Ok(None)
    }

    /// Whether the host may supply one collection where real Ruby would get two equal ones.
    fn shares_copies(&self) -> bool {
        false
    }

    /// Returns the value of `__FILE__`.
    fn file_name(&mut self, ruby: &Ruby, program: &Program) -> Result {
        Ok(ruby.string(program.path.clone()))
    }

    /// Returns an opaque value for a part of the code, so that the rest can go on. With `None`, the obstacle travels outwards.
    fn stand_in(&mut self, _: &Ruby, _: &Skipped<'_>) -> Option<Data> {
        None
    }
}

/// The host that offers nothing.
#[derive(Default)]
pub struct Alone;

impl Host for Alone {}

/// A computation that Strata cannot finish, and that changes no object.
pub struct Skipped<'a> {
    /// What has stopped it.
    pub obstacle: &'a Obstacle,
    /// Covers the operation and each variable that it reads. It is comparable only within one process.
    pub digest: u64,
    /// The expression, unless it is one method on plain data. The host must judge what this asks of it and of
    /// the outside, and whether it may raise. It may have run in part.
    pub code: Option<(&'a Program, &'a Node)>,
}

/// A parsed file.
pub struct Program {
    /// The value of `__FILE__`.
    pub path: ArcStr,
    /// Its source.
    pub text: ArcStr,
    /// Its tree.
    pub code: Arc<Code>,
    start: Origin,
    is_computed: bool,
}

impl Program {
    /// Parses a text whose first byte is at `start`.
    pub fn parse(
        path: ArcStr,
        text: ArcStr,
        form: Form,
        start: Origin,
    ) -> std::result::Result<Self, ParseError> {
        let code = parse(&text, form)?;
        Ok(Self { path, text, code, start, is_computed: false })
    }

    /// Says that the text is in no file, so that all of it has the place `start`.
    #[must_use]
    pub fn computed(self) -> Self {
        Self { is_computed: true, ..self }
    }

    /// Returns the place of a byte.
    #[inline]
    pub fn place(&self, offset: u32) -> Origin {
        match self.start.address() {
            Some(start) if !self.is_computed => Origin::at(start.saturating_add(offset)),
            _ => self.start,
        }
    }
}
