//! Variables that outlive a call.
//!
//! Code that an obstacle has stopped might have assigned them. So they are *spoiled* then: until the next
//! assignment, reading one is an obstacle too.

use hashbrown::{DefaultHashBuilder, HashMap};
use indexmap::IndexMap;
use strata_value::Key;

use super::Context;
use crate::call::word;
use crate::errors::NAME_ERROR;
use crate::runtime::Id;
use crate::{Class, Result, Ruby, Value, Vm};

#[derive(Default)]
pub(super) struct Variables {
    of_objects: HashMap<Id, Store<Key>>,
    /// Global ones have no class.
    shared: Store<(Option<Class>, Key)>,
    hidden: HashMap<&'static str, Value>,
}

#[derive(Clone)]
struct Store<Name> {
    values: IndexMap<Name, Value, DefaultHashBuilder>,
    is_spoiled: bool,
}

impl<Name> Default for Store<Name> {
    fn default() -> Self {
        Self { values: IndexMap::default(), is_spoiled: false }
    }
}

impl<Name: Eq + std::hash::Hash> Store<Name> {
    fn get(&self, name: &Name, ruby: &Ruby) -> Result<Option<Value>> {
        match self.values.get(name) {
            None if self.is_spoiled => {
                Err(ruby.unsupported("a variable that opaque code may have set"))
            }
            found => Ok(found.copied()),
        }
    }

    fn spoil(&mut self) {
        self.values.clear();
        self.is_spoiled = true;
    }
}

impl Ruby {
    /// Forgets the variables of an object, and all global ones, after code that may or may not have run.
    pub fn spoil(&self, object: Value) {
        if self.has_absent_key() {
            return;
        }
        let mut variables = self.state.variables.borrow_mut();
        variables.shared.spoil();
        self.state.generator.set(None);
        if let Some(id) = object.id() {
            variables.of_objects.entry(id).or_default().spoil();
        }
    }

    /// Assigns `@name`.
    pub fn set_instance_variable(&self, object: Value, name: Key, value: Value) -> Result<()> {
        self.check_unfrozen(object)?;
        if self.native_variable(object, word(name)).is_some() {
            return Err(self.unsupported("a change of a variable of a built-in object"));
        }
        if let Some(id) = object.id() {
            self.state
                .variables
                .borrow_mut()
                .of_objects
                .entry(id)
                .or_default()
                .values
                .insert(name, value);
        }
        Ok(())
    }

    pub(crate) fn copy_instance_variables(&self, from: Value, to: Value) {
        let all = &mut self.state.variables.borrow_mut().of_objects;
        if let Some(store) = from.id().and_then(|id| all.get(&id)).cloned() {
            all.extend(to.id().map(|id| (id, store)));
        }
    }

    /// Returns an object that built-in code keeps for the whole run, such as the load path.
    pub(crate) fn kept(&self, name: &'static str, make: impl FnOnce() -> Value) -> Value {
        let known = self.state.variables.borrow().hidden.get(name).copied();
        let value = known.unwrap_or_else(make);
        self.state.variables.borrow_mut().hidden.insert(name, value);
        value
    }
}

impl Vm<'_> {
    pub(crate) fn instance_variable(
        &self,
        object: Value,
        name: Key,
        path: &[Key],
    ) -> Result<Option<Value>> {
        let Some(id) = object.id() else { return Ok(None) };
        if let Some(store) = self.state.variables.borrow().of_objects.get(&id)
            && let Some(value) = store.get(&name, self)?
        {
            return Ok(Some(self.tainted(value, object.trace)));
        }
        if let Some(value) = self.native_variable(object, word(name)) {
            return value.map(Some);
        }
        self.reading(|| self.host().instance_variable(self, object, name, path)).0
    }

    pub(crate) fn instance_variable_names(&self, object: Value) -> Result<Vec<Key>> {
        let mut names = self.host().instance_variables(self, object)?;
        let variables = self.state.variables.borrow();
        if let Some(store) = object.id().and_then(|id| variables.of_objects.get(&id)) {
            if store.is_spoiled {
                return Err(self.unsupported("a variable that opaque code may have set"));
            }
            self.spend(store.values.len() * (1 + names.len() / 16))?;
            let new: Vec<_> = store.values.keys().filter(|it| !names.contains(it)).collect();
            names.extend(new);
        }
        Ok(names)
    }

    /// The ancestor that has the variable, or else the class around the code.
    fn holder(&self, context: &Context, name: Key) -> Result<Option<Class>> {
        let Some(&class) = context.nesting.last() else {
            return Err(self.unsupported("a class variable outside of a class"));
        };
        let shared = &self.state.variables.borrow().shared.values;
        Ok(self
            .ancestors(class)
            .into_iter()
            .find(|it| shared.contains_key(&(Some(*it), name)))
            .or(Some(class)))
    }

    pub(super) fn class_variable(&self, context: &Context, name: Key) -> Result<Option<Value>> {
        self.state.variables.borrow().shared.get(&(self.holder(context, name)?, name), self)
    }

    pub(super) fn read_class_variable(&self, context: &Context, name: Key) -> Result {
        let missing =
            || self.error_in_own_words(&NAME_ERROR, format!("uninitialized class variable {name}"));
        self.class_variable(context, name)?.ok_or_else(missing)
    }

    pub(super) fn set_class_variable(
        &self,
        context: &Context,
        name: Key,
        value: Value,
    ) -> Result<()> {
        let holder = self.holder(context, name)?;
        self.state.variables.borrow_mut().shared.values.insert((holder, name), value);
        Ok(())
    }

    pub(super) fn global(&self, name: Key) -> Result {
        match word(name) {
            "$~" => self.last_match(),
            "$&" => self.of_last_match("to_s", &[]),
            "$`" => self.of_last_match("pre_match", &[]),
            "$'" => self.of_last_match("post_match", &[]),
            "$!" => Ok(self.state.exception.get().into()),
            "$/" => Ok(self.freeze(self.string("\n"))),
            "$," | "$;" => Ok(Value::NIL),
            "$:" | "$LOAD_PATH" => Ok(self.object(&crate::core::loading::LOAD_PATH)),
            "$stderr" | "$stdout" => Ok(crate::core::kernel::log(self)),
            _ => Ok(self.own_global(name)?.into()),
        }
    }

    pub(super) fn own_global(&self, name: Key) -> Result<Option<Value>> {
        self.check_own_global(name)?;
        self.state.variables.borrow().shared.get(&(None, name), self)
    }

    pub(super) fn set_global(&self, name: Key, value: Value) -> Result<()> {
        self.check_own_global(name)?;
        self.state.variables.borrow_mut().shared.values.insert((None, name), value);
        Ok(())
    }

    /// The names of Ruby and its libraries are in upper case or are signs, apart from the three streams.
    fn check_own_global(&self, name: Key) -> Result<()> {
        if word(name).as_bytes().get(1).is_some_and(u8::is_ascii_lowercase)
            && !word(name).starts_with("$std")
        {
            return Ok(());
        }
        Err(self.unsupported(format!("`{name}`")))
    }

    pub(super) fn of_last_match(&self, method: &str, arguments: &[Value]) -> Result {
        let found = self.last_match()?;
        if self.is_nil(found)? {
            Ok(Value::NIL)
        } else {
            self.traced(|| self.send(found, method, arguments))
        }
    }
}
