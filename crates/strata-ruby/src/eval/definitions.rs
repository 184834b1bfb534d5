//! `def`, `class` and `module`, and the constants that name them.

use std::rc::Rc;
use std::sync::Arc;

use strata_value::Key;

use super::{Context, Frame, Visibility};
use crate::call::word;
use crate::classes::{Body, Found, Owner};

use crate::syntax::{Code, Kind, Node};
use crate::{Class, OBJECT, Result, Value, Vm};

impl Vm<'_> {
    pub(super) fn def(
        &self,
        receiver: Option<&Node>,
        name: Key,
        code: &Arc<Code>,
        frame: &Rc<Frame>,
    ) -> Result {
        let context = &frame.context;
        let body = Body::Written(Arc::clone(code), Rc::clone(context));
        match receiver {
            Some(node) => self.add_method(
                self.singleton_of(self.eval(node, frame)?)?,
                name,
                body,
                Visibility::Public,
            ),
            None => self.add_method(context.definee, name, body, context.visibility.get()),
        }
    }

    /// Returns the name.
    pub(crate) fn add_method(
        &self,
        owner: Owner,
        name: Key,
        body: Body,
        visibility: Visibility,
    ) -> Result {
        if let (Visibility::ModuleFunction, Owner::Class(module)) = (visibility, owner) {
            self.add_method(Owner::Singleton(module.0), name, body.clone(), Visibility::Public)?;
        }
        let is_hook = matches!(
            word(name),
            "initialize"
                | "initialize_copy"
                | "initialize_clone"
                | "initialize_dup"
                | "respond_to_missing?"
        );
        let visibility = if is_hook { Visibility::Private } else { visibility };
        self.define(owner, name, Found { body, owner, name, visibility })?;
        Ok(name.into())
    }

    pub(crate) fn alias(&self, owner: Owner, new: Key, old: Key) -> Result<()> {
        let found = self.find_method_of(owner, old);
        self.define(
            owner,
            new,
            found.ok_or_else(|| self.unsupported("an alias of an unknown method"))?,
        )
    }

    pub(crate) fn singleton_of(&self, object: Value) -> Result<Owner> {
        match object.id() {
            Some(id) if !self.is_frozen(object) => Ok(Owner::Singleton(id)),
            _ => Err(self.unsupported("a method of one frozen object")),
        }
    }

    pub(super) fn class(
        &self,
        name: &Node,
        parent: Option<&Node>,
        code: &Code,
        frame: &Rc<Frame>,
    ) -> Result {
        let parent = parent.map(|it| self.to_class(self.eval(it, frame)?)).transpose()?;
        let class = self.open(name, Some(parent.unwrap_or((&OBJECT).into())), frame)?;
        if parent.is_some() && parent != self.parent(class) {
            return Err(self.unsupported("another superclass for a class"));
        }
        self.body(class, code, frame)
    }

    pub(super) fn module(&self, name: &Node, code: &Code, frame: &Rc<Frame>) -> Result {
        self.body(self.open(name, None, frame)?, code, frame)
    }

    /// Finds or makes a class or, without a parent, a module.
    fn open(&self, name: &Node, parent: Option<Class>, frame: &Rc<Frame>) -> Result<Class> {
        let Kind::Constant { parent: outer, name } = &name.kind else {
            return Err(self.unsupported("this name of a class"));
        };
        let namespace = self.namespace(outer.as_deref(), frame)?;
        if outer.is_some() {
            self.check_public(*name)?;
        }
        if let Some(value) = self.own_constant(namespace, *name)? {
            let class = value.as_class().filter(|it| self.is_module(*it) == parent.is_none());
            return class.ok_or_else(|| self.unsupported(format!("redefining `{name}`")));
        }
        self.check_new_class(namespace, *name)?;
        let class = self.new_class(parent)?;
        self.set_constant(namespace, *name, class.into());
        if let Some(parent) = parent {
            self.traced(|| self.send(parent.into(), "inherited", &[class.into()]))?;
        }
        Ok(class)
    }

    fn body(&self, class: Class, code: &Code, frame: &Frame) -> Result {
        let nesting = frame.context.nesting.iter().copied().chain([class]).collect();
        self.run_body(
            code,
            Context::new(
                Arc::clone(&frame.context.program),
                class.into(),
                nesting,
                Owner::Class(class),
            ),
        )
    }

    pub(super) fn singleton(&self, object: &Node, code: &Code, frame: &Rc<Frame>) -> Result {
        let owner = self.singleton_of(self.eval(object, frame)?)?;
        let this = crate::core::module::singleton_class(self, owner);
        let Context { program, nesting, .. } = &*frame.context;
        self.run_body(code, Context::new(Arc::clone(program), this, Rc::clone(nesting), owner))
    }

    fn run_body(&self, code: &Code, context: Context) -> Result {
        let frame = Frame::new(code, Rc::new(context), None, self.label());
        self.enter(&frame, || self.eval(&code.body, &frame))
    }

    /// Returns the class in which a constant is defined.
    pub(super) fn namespace(&self, parent: Option<&Node>, frame: &Rc<Frame>) -> Result<Class> {
        match parent {
            Some(node) => self.to_class(self.eval(node, frame)?),
            None if self.as_native::<Owner>(frame.context.this)?.is_some() => {
                Err(self.unsupported("a constant of one object"))
            }
            None => Ok(frame.context.nesting.last().copied().unwrap_or((&OBJECT).into())),
        }
    }

    /// Also returns the last class that it has searched.
    pub(super) fn find_constant(
        &self,
        parent: Option<&Node>,
        name: Key,
        frame: &Rc<Frame>,
    ) -> Result<(Class, Option<Value>)> {
        if parent.is_none() {
            return Ok(((&OBJECT).into(), self.constant_from(&frame.context.nesting, name)?));
        }
        let class = self.namespace(parent, frame)?;
        self.check_public(name)?;
        Ok((class, self.constant_in(class, name)?))
    }

    pub(super) fn read_constant(
        &self,
        parent: Option<&Node>,
        name: Key,
        frame: &Rc<Frame>,
    ) -> Result {
        let (class, value) = self.find_constant(parent, name, frame)?;
        value.ok_or_else(|| self.unknown_constant(class, name))
    }
}
