//! Finds and defines methods.

use std::rc::Rc;
use std::sync::Arc;

use strata_value::Key;

use super::builtin::Index;
use super::{Definitions, Owner};
use crate::call::word;
use crate::eval::{Context, Visibility};
use crate::runtime::Id;
use crate::syntax::Code;
use crate::{Class, Method, Result, Ruby, Value};

/// Methods that other releases than that of the inventory have.
const OF_OTHER_RELEASES: &str = "append_as_bytes attached_object byteindex byteoffset byterindex bytesplice \
    ceildiv deconstruct deconstruct_keys dedup detailed_message fetch_values it linear_time? overlap? rfind timeout";

/// A method, and where it was defined.
#[derive(Clone)]
pub(crate) struct Found {
    pub(crate) body: Body,
    pub(crate) owner: Owner,
    /// That of the original, for an alias.
    pub(crate) name: Key,
    pub(crate) visibility: Visibility,
}

#[derive(Clone)]
pub(crate) enum Body {
    Builtin(&'static Method),
    /// Only real Ruby has it.
    Lacking,
    Written(Arc<Code>, Rc<Context>),
    /// From `define_method`.
    Block(Value),
    Reader(Key),
    Writer(Key),
}

impl Owner {
    fn index(self) -> Option<&'static Index> {
        match self {
            Self::Class(Class(Id::Builtin(builtin))) => Some(builtin.index(false)),
            Self::Singleton(Id::Builtin(builtin)) => Some(builtin.index(true)),
            _ => None,
        }
    }
}

impl Definitions {
    #[inline]
    fn method(&self, owner: Owner, name: Key) -> Option<Found> {
        if let Some(written) = self.methods.get(&(owner, name)) {
            return Some(written.clone());
        }
        let entry = owner.index()?.entries.get(&name)?;
        let body = entry.method.map_or(Body::Lacking, Body::Builtin);
        let visibility = if entry.is_private { Visibility::Private } else { Visibility::Public };
        Some(Found { body, owner, name, visibility })
    }
}

impl Ruby {
    pub(crate) fn find_method(&self, value: Value, name: Key) -> Result<Option<Found>> {
        let first = match value.id() {
            Some(id) if value.as_class().is_some() || self.has_singleton(value) => {
                Owner::Singleton(id)
            }
            _ => Owner::Class(self.class_of(value)?),
        };
        if let Some(found) = self.definitions.borrow().found.get(&(first, name)) {
            return Ok(found.clone());
        }
        let found =
            self.search_owners(value, |definitions, owner| definitions.method(owner, name))?;
        self.definitions.borrow_mut().found.insert((first, name), found.clone());
        Ok(found)
    }

    /// Finds the method that `super` calls.
    pub(crate) fn find_method_after(
        &self,
        value: Value,
        current: Owner,
        name: Key,
    ) -> Result<Option<Found>> {
        let mut is_past = false;
        self.search_owners(value, |definitions, owner| {
            let found = if is_past { definitions.method(owner, name) } else { None };
            is_past |= owner == current;
            found
        })
    }

    pub(crate) fn find_method_of(&self, owner: Owner, name: Key) -> Option<Found> {
        let definitions = self.definitions.borrow();
        definitions.search(owner, &mut |owner| definitions.method(owner, name))
    }

    /// Fails unless real Ruby is certain to lack a method that Strata has not found.
    pub(crate) fn confirm_missing(&self, value: Value, name: Key) -> Result<()> {
        let incomplete =
            self.search_owners(value, |_, owner| owner.index().filter(|it| !it.is_complete))?;
        let is_elsewhere = OF_OTHER_RELEASES.split(' ').any(|it| it == word(name));
        if incomplete.is_some() || is_elsewhere || self.may_be_defined(name) {
            return Err(self.unsupported(self.method_name(value, name)?));
        }
        Ok(())
    }

    /// Such as `` `String#crypt` `` or `` `File.open` ``.
    pub(crate) fn method_name(&self, value: Value, name: Key) -> Result<String> {
        Ok(match (value.as_class(), self.given_name(self.class_of(value)?)) {
            (Some(class), _) => format!("`{}.{name}`", self.class_name(class)),
            (None, Some(class)) => format!("`{class}#{name}`"),
            (None, None) => format!("`{name}`"),
        })
    }

    /// Whether code has given a value a method.
    pub(crate) fn has_written_method(&self, value: Value, name: &str) -> bool {
        let name = Key::new(name);
        let found = self.find_method(value, name).ok().flatten();
        found.is_some_and(|it| !matches!(it.body, Body::Builtin(_) | Body::Lacking))
    }

    /// Whether code has defined a method of this name anywhere.
    pub fn is_written_name(&self, name: Key) -> bool {
        self.definitions.borrow().method_names.contains(&name)
    }

    /// Whether Strata implements a public method of this name for the objects of any class.
    pub(crate) fn is_built_in_name(&self, name: Key) -> bool {
        let mut entries = self.builtins().filter_map(|it| it.index(false).entries.get(&name));
        entries.any(|it| it.method.is_some() && !it.is_private)
    }

    pub(crate) fn define(&self, owner: Owner, name: Key, method: Found) -> Result<()> {
        // Built-in methods call each other directly, so they would not notice.
        let replaces =
            owner.index().is_some_and(|it| it.is_complete && it.entries.contains_key(&name));
        let is_hook = matches!(
            word(name),
            "method_added"
                | "singleton_method_added"
                | "append_features"
                | "extend_object"
                | "const_missing"
        );
        if replaces || is_hook {
            return Err(self.unsupported(format!("redefining `{name}`")));
        }
        let mut definitions = self.definitions.borrow_mut();
        definitions.methods.insert((owner, name), method);
        definitions.method_names.insert(name);
        definitions.note_change(owner);
        Ok(())
    }

    /// Whether an object has methods of its own.
    pub(crate) fn has_singleton(&self, value: Value) -> bool {
        value.id().is_some_and(|id| self.definitions.borrow().singletons.contains(&id))
    }

    /// Returns the code of a method that `def` has given a value.
    pub fn code_of_method(&self, value: Value, name: Key) -> Option<Arc<Code>> {
        match self.find_method(value, name).ok()??.body {
            Body::Written(code, _) => Some(code),
            _ => None,
        }
    }
}
