//! `defined?`

use std::rc::Rc;

use super::Frame;
use crate::runtime::Id;
use crate::syntax::{Call, Kind, Node};
use crate::{Class, Result, Stop, Vm};

impl Vm<'_> {
    pub(super) fn defined(&self, node: &Node, frame: &Rc<Frame>) -> Result<Option<&'static str>> {
        match self.nested(|| self.describe(node, frame)) {
            Ok((description, is_defined)) => Ok(is_defined.then_some(description)),
            Err(Stop::Raise(_)) => Ok(None),
            Err(stop) => Err(stop),
        }
    }

    fn describe(&self, node: &Node, frame: &Rc<Frame>) -> Result<(&'static str, bool)> {
        let context = &frame.context;
        Ok(match &node.kind {
            Kind::Nil => ("nil", true),
            Kind::Bool(bool) => (if *bool { "true" } else { "false" }, true),
            Kind::This => ("self", true),
            Kind::Local(_) => ("local-variable", true),
            Kind::Assign { target, .. } if matches!(target.kind, Kind::Call(_)) => {
                return Err(self.unsupported("this `defined?`"));
            }
            Kind::Update { target, .. }
                if matches!(target.kind, Kind::Constant { parent: Some(_), .. }) =>
            {
                return Err(self.unsupported("this `defined?`"));
            }
            Kind::Assign { .. } | Kind::Update { .. } => ("assignment", true),
            Kind::InstanceVariable { name, path } => {
                let value = self.instance_variable(context.this, *name, path)?;
                // An opaque value may stand for a variable that does not exist.
                self.type_of(value.into())?;
                ("instance-variable", value.is_some())
            }
            Kind::ClassVariable(name) => {
                ("class variable", self.class_variable(context, *name)?.is_some())
            }
            Kind::Global(name) => ("global-variable", self.own_global(*name)?.is_some()),
            Kind::Group(_) => ("global-variable", !self.is_nil(self.eval(node, frame)?)?),
            Kind::Constant { parent, name } => {
                match self.find_constant(parent.as_deref(), *name, frame)? {
                    (class @ Class(Id::Builtin(_)), None) => {
                        return Err(self.unknown_constant(class, *name));
                    }
                    (_, value) => ("constant", value.is_some()),
                }
            }
            Kind::Call(call) => ("method", self.is_callable(call, frame)?),
            Kind::MatchInto { .. } => ("method", true),
            Kind::Yield(_) => ("yield", context.block.is_some()),
            Kind::Array(_) => ("expression", self.are_defined(node.children(), frame)?),
            Kind::Super(_) | Kind::Begin(_) | Kind::Sequence(_) | Kind::Unsupported { .. } => {
                return Err(self.unsupported("this `defined?`"));
            }
            _ => ("expression", true),
        })
    }

    fn are_defined<'n>(
        &self,
        nodes: impl IntoIterator<Item = &'n Node>,
        frame: &Rc<Frame>,
    ) -> Result<bool> {
        for node in nodes {
            if self.defined(node, frame)?.is_none() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn is_callable(&self, call: &Call, frame: &Rc<Frame>) -> Result<bool> {
        if call.arguments.block.is_some() {
            return Err(self.unsupported("this `defined?`"));
        }
        if !self.are_defined(call.receiver.iter().chain(&call.arguments.values), frame)? {
            return Ok(false);
        }
        let receiver = self.receiver(call, frame)?.into();
        let is_allowed =
            self.find_method(receiver, call.name)?.map_or(Ok(false), |it| self.may_call(&it))?;
        Ok(is_allowed || self.has_method(receiver, call.name, call.receiver.is_none())?)
    }
}
