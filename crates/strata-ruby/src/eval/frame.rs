//! What running code sees.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use smallvec::SmallVec;
use strata_value::Key;

use crate::classes::Owner;
use crate::stop::Target;
use crate::syntax::{Code, Jump, Local};
use crate::{Class, Program, Result, Ruby, Value};

/// What `def` makes after a bare `private` or `module_function`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Visibility {
    Public,
    Protected,
    Private,
    ModuleFunction,
}

/// What a method or a file shares with its blocks.
#[derive(Clone)]
pub(crate) struct Context {
    pub(crate) program: Arc<Program>,
    pub(crate) this: Value,
    /// The classes around the code, with the innermost last.
    pub(crate) nesting: Rc<[Class]>,
    /// Where `def` defines.
    pub(crate) definee: Owner,
    pub(crate) visibility: Cell<Visibility>,
    pub(crate) method: Option<(Owner, Key)>,
    pub(crate) block: Option<Value>,
    /// `$~`, or `None` if skipped code may have set it.
    pub(super) last_match: Cell<Option<Value>>,
}

impl Context {
    pub(super) const fn new(
        program: Arc<Program>,
        this: Value,
        nesting: Rc<[Class]>,
        definee: Owner,
    ) -> Self {
        Self {
            program,
            this,
            nesting,
            definee,
            visibility: Cell::new(Visibility::Public),
            method: None,
            block: None,
            last_match: Cell::new(Some(Value::NIL)),
        }
    }
}

/// One run of a [`Code`].
pub(crate) struct Frame {
    pub(super) slots: SmallVec<Cell<Value>, 4>,
    pub(crate) context: Rc<Context>,
    /// For a block, the frame around it.
    outer: Option<Rc<Self>>,
    /// The call that `return` ends.
    pub(super) home: Target,
}

impl Frame {
    pub(super) fn new(
        code: &Code,
        context: Rc<Context>,
        outer: Option<Rc<Self>>,
        home: Target,
    ) -> Rc<Self> {
        Rc::new(Self {
            slots: std::iter::repeat_n(Cell::new(Value::NIL), code.locals.len()).collect(),
            context,
            outer,
            home,
        })
    }

    #[inline]
    pub(super) fn local(&self, local: Local) -> &Cell<Value> {
        let mut frame = self;
        for _ in 0..local.depth {
            frame = frame.outer.as_deref().unwrap_or(frame);
        }
        &frame.slots[local.slot as usize]
    }

    /// Ends a method, a lambda or a file.
    pub(super) fn returned(&self, result: Result) -> Result {
        self.home.land(Target::Nearest(Jump::Return).land(result))
    }
}

impl Ruby {
    /// Makes a frame the current one. What its code reads does not count for the method that runs it.
    #[inline]
    pub(super) fn enter(&self, frame: &Rc<Frame>, run: impl FnOnce() -> Result) -> Result {
        self.spend(1 + frame.slots.len() / 2)?;
        let place = self.place();
        let outer = self.state.frame.replace(Some(Rc::clone(frame)));
        let result = self.reading(|| self.nested(run)).0;
        self.state.frame.replace(outer);
        self.place.set(place);
        result
    }

    /// Returns the context of the code that has called the running built-in method.
    pub(crate) fn caller(&self) -> Result<Rc<Context>> {
        match &*self.state.frame.borrow() {
            Some(frame) => Ok(Rc::clone(&frame.context)),
            None => Err(self.unsupported("a call from outside of Ruby")),
        }
    }

    /// Returns the caller's `$~`.
    pub(crate) fn last_match(&self) -> Result {
        self.caller()?
            .last_match
            .get()
            .ok_or_else(|| self.unsupported("`$~` after an opaque value"))
    }

    /// Sets the caller's `$~` to a `MatchData` or nil.
    pub(crate) fn set_last_match(&self, value: Value) {
        if let Some(frame) = &*self.state.frame.borrow() {
            frame.context.last_match.set(Some(self.derived(value)));
        }
    }
}
