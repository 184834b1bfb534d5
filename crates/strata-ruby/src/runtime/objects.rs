//! Objects of all other classes.

use std::any::Any;
use std::rc::Rc;

use super::heap::Content;
use super::value::Repr;
use crate::core::{array, float, hash, integer, module, simple, string, symbol};
use crate::{Class, Result, Ruby, Type, Value};

/// The state of a built-in object, such as a range. It must not change, except through `Ruby::set_native`.
pub trait Native: Any {
    /// Lists the values that make up all of it, if objects with equal ones are `eql?`.
    fn parts(&self, _: &Ruby) -> Result<Option<Vec<Value>>> {
        Ok(None)
    }

    /// Supplies an instance variable in which Ruby keeps a part of this state.
    fn variable(&self, _: &Ruby, _name: &str) -> Option<Result> {
        None
    }
}

#[derive(Clone)]
pub(super) struct Object {
    pub(super) class: Class,
    native: Option<Rc<dyn Native>>,
}

impl Ruby {
    /// Makes an object without calling `initialize`.
    pub fn object(&self, class: impl Into<Class>) -> Value {
        self.allocate(Type::Object, Content::Object(Object { class: class.into(), native: None }))
    }

    /// Makes an object with a state.
    pub fn wrap(&self, class: impl Into<Class>, native: impl Native) -> Value {
        let object = Object { class: class.into(), native: Some(Rc::new(native)) };
        self.allocate(Type::Object, Content::Object(object))
    }

    /// Reads the state of an object. A value that has none of this type is not read.
    pub fn as_native<T: Native>(&self, value: Value) -> Result<Option<Rc<T>>> {
        self.type_of(value)?;
        let native = self.object_in(value).and_then(|it| it.native);
        let found = native.and_then(|it| (it as Rc<dyn Any>).downcast().ok());
        if found.is_some() {
            self.view(value)?;
        }
        Ok(found)
    }

    /// Like [`Self::as_native`], for a receiver.
    pub fn native<T: Native>(&self, value: Value) -> Result<Rc<T>> {
        self.as_native(value)?.ok_or_else(|| self.unsupported("this kind of object here"))
    }

    /// Replaces the state of an object.
    pub(crate) fn set_native(&self, value: Value, native: impl Native) -> Result<()> {
        self.write(value, self.read_so_far(), |content| {
            let Content::Object(object) = content else { return None };
            object.native = Some(Rc::new(native));
            Some(())
        })
    }

    /// Returns the class of a value without reading it.
    #[inline]
    pub fn class_of(&self, value: Value) -> Result<Class> {
        Ok(Class::from(match self.type_of(value)? {
            Type::Nil => &simple::NIL,
            Type::Bool if matches!(value.repr, Repr::Bool(true)) => &simple::TRUE,
            Type::Bool => &simple::FALSE,
            Type::Integer => &integer::INTEGER,
            Type::Float => &float::FLOAT,
            Type::Symbol => &symbol::SYMBOL,
            Type::String => &string::STRING,
            Type::Array => &array::ARRAY,
            Type::Hash => &hash::HASH,
            Type::Class | Type::Object => match self.object_in(value) {
                Some(object) => return Ok(object.class),
                None if value.as_class().is_some_and(|it| self.is_module(it)) => &module::MODULE,
                None => &module::CLASS,
            },
        }))
    }

    /// Copies an object, without its instance variables.
    pub(crate) fn copy_object(&self, value: Value) -> Result {
        self.view(value)?;
        let object = self.object_in(value).ok_or_else(|| self.unsupported("a copy of a class"))?;
        Ok(self.allocate(Type::Object, Content::Object(object)))
    }

    pub(super) fn parts_of(&self, value: Value) -> Result<Option<Vec<Value>>> {
        self.object_in(value).and_then(|it| it.native).map_or(Ok(None), |it| it.parts(self))
    }

    /// See [`Native::variable`].
    pub(crate) fn native_variable(&self, object: Value, name: &str) -> Option<Result> {
        let variable = self.object_in(object)?.native?.variable(self, name)?;
        Some(self.traced(|| self.view(object).and(variable)))
    }

    fn object_in(&self, value: Value) -> Option<Object> {
        match &self.heap.borrow().slots[value.address()? as usize].content {
            Content::Object(object) => Some(object.clone()),
            _ => None,
        }
    }
}
