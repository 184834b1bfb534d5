//! Assignments.

use std::rc::Rc;

use strata_value::Key;

use super::Frame;
use super::expressions::Values;
use crate::syntax::{self, Kind, Local, Node, Operator};
use crate::{Call, Result, Value, Vm};

/// A target such as `a[1]` or `a.b`, whose parts Ruby evaluates once, and before the value.
struct Accessor<'n> {
    call: &'n syntax::Call,
    receiver: Value,
    arguments: Values,
}

/// Whether the time at which a target is evaluated can show.
fn has_call(target: &Node) -> bool {
    target.descendants().any(|it| matches!(it.kind, Kind::Call(_) | Kind::Sequence(_)))
}

impl Vm<'_> {
    pub(super) fn eval_assign(&self, target: &Node, value: &Node, frame: &Rc<Frame>) -> Result {
        if let Kind::Call(call) = &target.kind {
            let Some(accessor) = self.accessor(call, frame)? else { return Ok(Value::NIL) };
            return self.store(accessor, self.eval(value, frame)?);
        }
        if let Kind::Targets(targets) = &target.kind {
            let accessors = self.accessors(targets, frame)?;
            let value = self.eval(value, frame)?;
            return self.destructure(targets, accessors, value, frame).map(|()| value);
        }
        self.assign(target, self.eval(value, frame)?, frame)
    }

    /// Returns the value.
    pub(super) fn assign(&self, target: &Node, value: Value, frame: &Rc<Frame>) -> Result {
        self.state.assignments.set(self.state.assignments.get() + 1);
        let context = &frame.context;
        match &target.kind {
            Kind::Nil => {}
            Kind::Local(local) => frame.local(*local).set(value),
            Kind::InstanceVariable { name, .. } => {
                self.set_instance_variable(context.this, *name, value)?;
            }
            Kind::ClassVariable(name) => self.set_class_variable(context, *name, value)?,
            Kind::Global(name) => self.set_global(*name, value)?,
            Kind::Constant { parent, name } => {
                self.set_constant(self.namespace(parent.as_deref(), frame)?, *name, value);
            }
            Kind::Call(call) => {
                if let Some(accessor) = self.accessor(call, frame)? {
                    self.store(accessor, value)?;
                }
            }
            Kind::Targets(targets) => self.nested(|| {
                self.destructure(targets, self.accessors(targets, frame)?, value, frame)
            })?,
            _ => return Err(self.unsupported("this assignment")),
        }
        Ok(value)
    }

    /// Evaluates the parts of all targets first. In `a, b[a] = …`, the index is the old `a`.
    fn accessors<'n>(
        &self,
        targets: &'n [Node],
        frame: &Rc<Frame>,
    ) -> Result<Vec<Option<Accessor<'n>>>> {
        let mut accessors = Vec::new();
        for target in targets {
            if let Kind::Call(call) = &target.kind {
                accessors.push(self.accessor(call, frame)?);
            } else if !matches!(target.kind, Kind::Local(_)) && has_call(target) {
                return Err(self.unsupported("a method call among nested targets"));
            }
        }
        Ok(accessors)
    }

    fn destructure(
        &self,
        targets: &[Node],
        accessors: Vec<Option<Accessor<'_>>>,
        value: Value,
        frame: &Rc<Frame>,
    ) -> Result<()> {
        let mut accessors = accessors.into_iter();
        let mut values = self.spread(value, "to_ary")?.into_iter();
        for (at, target) in targets.iter().enumerate() {
            match &target.kind {
                Kind::Splat(rest) => {
                    let count = values.len().saturating_sub(targets.len() - at - 1);
                    self.assign(
                        rest,
                        self.array(values.by_ref().take(count).collect::<Vec<_>>()),
                        frame,
                    )?
                }
                Kind::Call(_) => match accessors.next().flatten() {
                    Some(accessor) => self.store(accessor, values.next().into())?,
                    None => values.next().into(),
                },
                _ => self.assign(target, values.next().into(), frame)?,
            };
        }
        Ok(())
    }

    pub(super) fn update(
        &self,
        target: &Node,
        operator: Operator,
        operand: &Node,
        frame: &Rc<Frame>,
    ) -> Result {
        let mut accessor = None;
        let old = match (&target.kind, operator) {
            (Kind::Call(call), _) => {
                accessor = self.accessor(call, frame)?;
                let Some(it) = &accessor else { return Ok(Value::NIL) };
                self.dispatch(&Call::new(it.receiver, call.name, &it.arguments), call.is_on_self())?
            }
            (Kind::Constant { .. }, _) if has_call(target) => {
                return Err(self.unsupported("this assignment"));
            }
            (Kind::Constant { parent, name }, Operator::Or) => {
                self.find_constant(parent.as_deref(), *name, frame)?.1.into()
            }
            (Kind::ClassVariable(name), Operator::Or) => {
                self.class_variable(&frame.context, *name)?.into()
            }
            _ => self.eval(target, frame)?,
        };
        let new = match operator {
            Operator::And if !self.is_true(old)? => return Ok(old),
            Operator::Or if self.is_true(old)? => return Ok(old),
            Operator::And | Operator::Or => self.eval(operand, frame)?,
            Operator::Method(name) => {
                self.dispatch(&Call::new(old, name, &[self.eval(operand, frame)?]), false)?
            }
        };
        match accessor {
            Some(accessor) => self.store(accessor, new),
            None => self.assign(target, new, frame),
        }
    }

    /// Returns `None` if `&.` skips the assignment.
    fn accessor<'n>(
        &self,
        call: &'n syntax::Call,
        frame: &Rc<Frame>,
    ) -> Result<Option<Accessor<'n>>> {
        let Some(receiver) = self.receiver(call, frame)? else { return Ok(None) };
        Ok(Some(Accessor {
            call,
            receiver,
            arguments: self.eval_list(&call.arguments.values, frame)?,
        }))
    }

    fn store(&self, mut accessor: Accessor<'_>, value: Value) -> Result {
        accessor.arguments.push(value);
        let name = Key::new(&format!("{}=", accessor.call.name));
        self.dispatch(
            &Call::new(accessor.receiver, name, &accessor.arguments),
            accessor.call.is_on_self(),
        )?;
        Ok(value)
    }

    pub(super) fn match_into(&self, call: &Node, locals: &[Local], frame: &Rc<Frame>) -> Result {
        let result = self.eval(call, frame)?;
        self.type_of(result)?;
        self.state.assignments.set(self.state.assignments.get() + 1);
        for local in locals {
            frame.local(*local).set(self.of_last_match("[]", &[local.name.into()])?);
        }
        Ok(result)
    }
}
