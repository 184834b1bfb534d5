//! Makes and calls blocks.

use std::rc::Rc;
use std::sync::{Arc, LazyLock};

use strata_value::Key;

use super::{Context, Frame, Visibility};
use crate::classes::Owner;
use crate::core::procs::PROC;
use crate::errors::{ARGUMENT_ERROR, TYPE_ERROR};
use crate::stop::Target;
use crate::syntax::{Code, Jump};
use crate::{Call, Class, Native, Result, Ruby, Stop, Value, Vm};

static CALL: LazyLock<Key> = LazyLock::new(|| Key::new("call"));

type Function = dyn Fn(&Vm<'_>, &Call<'_>) -> Result;

#[derive(Clone)]
pub(crate) struct Proc {
    pub(crate) body: ProcBody,
    pub(crate) is_lambda: bool,
}

#[derive(Clone)]
pub(crate) enum ProcBody {
    /// `end` is the call that `break` ends.
    Written {
        code: Arc<Code>,
        frame: Rc<Frame>,
        end: Option<Target>,
    },
    Native {
        function: Rc<Function>,
        arity: i64,
    },
}

impl Native for Proc {}

impl Proc {
    /// As `Proc#arity` gives it.
    pub(crate) fn arity(&self) -> i64 {
        let parameters = match &self.body {
            ProcBody::Written { code, .. } => &code.parameters,
            ProcBody::Native { arity, .. } => return *arity,
        };
        let needs_keywords = parameters.keywords.iter().any(|it| it.1.is_none());
        let least = i64::from(*parameters.arity().start() as u32) + i64::from(needs_keywords);
        let has_optional =
            !parameters.optional.is_empty() || parameters.takes_keywords() && !needs_keywords;
        if parameters.rest.is_some() || self.is_lambda && has_optional { -least - 1 } else { least }
    }
}

impl Ruby {
    /// Makes a `Proc` that runs Rust. `arity` is only what `Proc#arity` says.
    pub fn native_proc(
        &self,
        arity: i64,
        function: impl Fn(&Vm<'_>, &Call<'_>) -> Result + 'static,
    ) -> Value {
        self.wrap(
            &PROC,
            Proc { body: ProcBody::Native { function: Rc::new(function), arity }, is_lambda: true },
        )
    }

    /// `&:name`
    pub(crate) fn symbol_proc(&self, name: Key) -> Value {
        self.native_proc(-2, move |vm, call| match call.arguments.split_first() {
            Some((this, arguments)) => {
                vm.dispatch(&Call { this: *this, name, arguments, ..*call }, false)
            }
            None => Err(vm.error(&ARGUMENT_ERROR, "no receiver given")),
        })
    }

    /// Ruby's `Proc#arity`.
    pub fn block_arity(&self, block: Value) -> Result<i64> {
        Ok(self.native::<Proc>(block)?.arity())
    }

    /// Makes a block or, without a call to end, a lambda.
    pub(super) fn closure(
        &self,
        code: &Arc<Code>,
        frame: &Rc<Frame>,
        end: Option<Target>,
    ) -> Value {
        let body = ProcBody::Written { code: Arc::clone(code), frame: Rc::clone(frame), end };
        self.wrap(&PROC, Proc { body, is_lambda: end.is_none() })
    }
}

impl Vm<'_> {
    /// Yields to a block.
    pub fn call_block(&self, block: Value, arguments: &[Value]) -> Result {
        self.call_proc(block, &Call::new(block, *CALL, arguments))
    }

    /// Like [`Self::call_block`], with the arguments, keywords and block of a call.
    pub(crate) fn call_proc(&self, block: Value, call: &Call<'_>) -> Result {
        self.run_proc(&*self.native(block)?, call, None)
    }

    /// Runs a block as `define_method` does: `self` is the receiver, and `return` ends the block.
    pub fn call_as_method(&self, block: Value, call: &Call<'_>) -> Result {
        let lambda = Proc { is_lambda: true, body: self.native::<Proc>(block)?.body.clone() };
        let result = self.run_proc(&lambda, call, Some((call.this, None)));
        if let Err(Stop::Opaque(_)) = result {
            self.spoil(call.this);
        }
        result
    }

    /// Ruby's `instance_exec`.
    pub fn instance_exec(&self, this: Value, block: Value, arguments: &[Value]) -> Result {
        let definee = Some(self.singleton_of(this)?);
        self.run_proc(
            &*self.native(block)?,
            &Call::new(this, *CALL, arguments),
            Some((this, definee)),
        )
    }

    /// Ruby's `class_eval` with a block.
    pub fn class_eval(&self, class: Class, block: Value) -> Result {
        let this = class.into();
        self.run_proc(
            &*self.native(block)?,
            &Call::new(this, *CALL, &[this]),
            Some((this, Some(Owner::Class(class)))),
        )
    }

    /// `rebound` has another `self`, and perhaps another place for `def`.
    fn run_proc(
        &self,
        block: &Proc,
        call: &Call<'_>,
        rebound: Option<(Value, Option<Owner>)>,
    ) -> Result {
        let (code, outer, end) = match &block.body {
            ProcBody::Written { code, frame, end } => (code, frame, end),
            ProcBody::Native { function, .. } => {
                return self
                    .passing(call, |call| self.nested(|| self.traced(|| function(self, call))));
            }
        };
        let mut context = Rc::clone(&outer.context);
        if let Some((this, definee)) = rebound {
            let definee = definee.unwrap_or(context.definee);
            let visibility = Visibility::Public.into();
            context =
                Rc::new(Context { this, definee, visibility, method: None, ..(*context).clone() });
        }
        let home = if block.is_lambda { self.label() } else { outer.home };
        let frame = Frame::new(code, context, Some(Rc::clone(outer)), home);
        let mut result = self.guarded(self.read_so_far(), || {
            self.passing(call, |call| self.run_code(code, &frame, call, block.is_lambda))
        });
        if let Err(Stop::Leap(leap)) = &mut result {
            leap.target = match (leap.target, end) {
                (Target::Nearest(Jump::Next), _) => return Ok(leap.value),
                (Target::Nearest(Jump::Break), Some(end)) if !block.is_lambda => *end,
                (Target::Nearest(_), _) => home,
                (other, _) => other,
            };
        }
        if block.is_lambda { home.land(result) } else { result }
    }

    /// Converts the value of `&value`.
    pub(super) fn to_block(&self, value: Value) -> Result<Option<Value>> {
        if self.is_nil(value)? {
            return Ok(None);
        }
        if !self.responds_to(value, "to_proc")? {
            let class = self.class_name(self.class_of(value)?);
            return Err(
                self.error(&TYPE_ERROR, format!("wrong argument type {class} (expected Proc)"))
            );
        }
        self.traced(|| self.send(value, "to_proc", &[])).map(Some)
    }
}
