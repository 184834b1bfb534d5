//! Walks the tree.

mod assign;
mod blocks;
mod calls;
mod control;
mod defined;
mod definitions;
mod expressions;
mod frame;
mod isolation;
mod parameters;
mod protocols;
mod skip;
mod variables;

use std::cell::{Cell, RefCell, RefMut};
use std::ops::Deref;
use std::rc::Rc;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_value::Key;

pub(crate) use blocks::{Proc, ProcBody};
pub(crate) use frame::{Context, Frame, Visibility};
pub use isolation::Isolation;
pub use skip::changes_its_receiver;

use crate::classes::Owner;
use crate::runtime::Trace;
use crate::syntax::Kind;
use crate::{Class, Host, OBJECT, Program, Result, Ruby, Stop, Value};

/// A run together with its host, which can run code.
pub struct Vm<'a> {
    ruby: &'a Ruby,
    host: RefCell<&'a mut dyn Host>,
}

impl Deref for Vm<'_> {
    type Target = Ruby;

    fn deref(&self) -> &Ruby {
        self.ruby
    }
}

/// The part of a run that belongs to evaluation.
#[derive(Default)]
pub(crate) struct State {
    variables: RefCell<variables::Variables>,
    /// That of the code which has called the running built-in method.
    frame: RefCell<Option<Rc<Frame>>>,
    /// `$!`
    pub(crate) exception: Cell<Option<Value>>,
    /// The `Random` that `srand` has seeded, while its state is known.
    pub(crate) generator: Cell<Option<Value>>,
    /// The number of `rescue`s that would see an exception.
    rescues: Cell<u32>,
    assignments: Cell<u64>,
    /// The origins of the tests and loops that have led to the running code.
    guard: Cell<Trace>,
    /// The methods in files that an obstacle has stopped.
    perhaps_defined: RefCell<HashSet<Key>>,
}

impl Ruby {
    /// Lends the run a host.
    pub fn with<'a>(&'a self, host: &'a mut dyn Host) -> Vm<'a> {
        if self.is_idle() {
            self.release_pins();
            self.state.generator.set(None);
        }
        Vm { ruby: self, host: RefCell::new(host) }
    }

    /// Whether a `rescue` would see an exception.
    pub fn is_rescuing(&self) -> bool {
        self.state.rescues.get() > 0
    }

    pub(crate) fn note_perhaps_defined(&self, names: &[Key]) {
        self.state.perhaps_defined.borrow_mut().extend(names);
    }

    /// Whether code that has not run to its end may have defined a method.
    pub(crate) fn may_be_defined(&self, name: Key) -> bool {
        self.state.perhaps_defined.borrow().contains(&name)
    }
}

impl<'a> Vm<'a> {
    /// The host never gets this `Vm`, so nothing can borrow it twice.
    pub(crate) fn host(&self) -> RefMut<'_, &'a mut dyn Host> {
        self.host.borrow_mut()
    }

    /// Runs a file with `this` as `self`, as if it stood within these classes. `def` defines in the last of them.
    pub fn run(&self, program: &Arc<Program>, this: Value, nesting: &[Class]) -> Result {
        let definee = Owner::Class(nesting.last().copied().unwrap_or((&OBJECT).into()));
        let context = Context::new(Arc::clone(program), this, nesting.into(), definee);
        if nesting.is_empty() {
            context.visibility.set(Visibility::Private);
        }
        self.run_in(context)
    }

    /// Runs only the [helpers](Program::isolation) of a template, in the class of its `self`.
    pub fn define_helpers(&self, program: &Arc<Program>, this: Value, class: Class) -> Result<()> {
        let context =
            Context::new(Arc::clone(program), this, [class][..].into(), Owner::Class(class));
        let frame = Frame::new(&program.code, Rc::new(context), None, self.label());
        for helper in program.helpers() {
            self.enter(&frame, || self.eval(helper, &frame))?;
        }
        Ok(())
    }

    pub(crate) fn run_in(&self, context: Context) -> Result {
        let context = Rc::new(context);
        let code = &context.program.code;
        let frame = Frame::new(code, Rc::clone(&context), None, self.label());
        let result = frame.returned(self.enter(&frame, || self.eval(&code.body, &frame)));
        if let Err(Stop::Opaque(_)) = result {
            for node in code.body.descendants() {
                if let Kind::Def { name, .. } = node.kind {
                    self.note_perhaps_defined(&[name]);
                }
            }
            self.spoil(context.this);
        }
        result
    }
}
