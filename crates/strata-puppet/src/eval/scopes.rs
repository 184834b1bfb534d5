//! Scopes and their variables ("Scope" in Puppet's manual).
//!
//! A scope has two neighbours. Variables come from its *outer* scope: that of the parent class, or
//! else that of the node, or else the top scope. Resource defaults come from its *parent*, which is the
//! scope that declared it.

use std::mem;

use hashbrown::{HashMap, HashSet};
use strata_value::{Key, Value};

use super::resources::{Attribute, MAIN, ResourceId};
use crate::ast::{Definition, split_class};
use crate::{Variables, opaque};

pub(crate) type ScopeId = usize;

/// Resource defaults, each with its type.
pub(crate) type Defaults = Vec<(Key, Attribute)>;

pub(crate) const TOP: ScopeId = 0;

pub(crate) struct Scopes {
    pub all: Vec<Scope>,
    pub current: ScopeId,
    /// The scope of each class that has begun.
    pub of_classes: HashMap<Key, ScopeId>,
    /// The scope of the node definition, or else the top scope.
    pub of_node: ScopeId,
    /// The memory of the last instance. The next one finds it in the processor's cache.
    spare: (Vec<Binding>, HashMap<Key, u32>),
    /// The types for which any scope has a default.
    pub types_with_defaults: HashSet<Key>,
}

pub(crate) struct Scope {
    /// The parameters come first, in their order.
    pub variables: Vec<Binding>,
    positions: HashMap<Key, u32>,
    /// While their defaults are computed, the number of the parameters.
    pub unsettled_parameters: u32,
    pub local: Local,
    pub outer: Option<ScopeId>,
    pub parent: Option<ScopeId>,
    /// The nearest scope of a node, or the top scope.
    pub global: ScopeId,
    /// The class or the instance whose body this is.
    pub resource: ResourceId,
    /// The name of that class or defined type.
    pub source: Key,
    pub module: Option<Key>,
    pub defaults: Defaults,
    /// The position of the first variable that a `return` may skip, and the opaque value that decides.
    possible_return: Option<(usize, Value)>,
    /// If it runs under an opaque condition, the defaults that it has inherited at its start.
    pub inherited: Defaults,
}

/// The part of a scope that lambdas, functions and matches change for a while.
#[derive(Default)]
pub(crate) struct Local {
    pub variables: Vec<Binding>,
    /// Where the variables of the innermost lambda start.
    pub frame: Option<usize>,
    /// The groups of the last match, as an array.
    pub groups: Option<Value>,
}

pub(crate) struct Binding {
    pub name: Key,
    pub value: Value,
    /// It is false if an opaque branch may have left the variable unset.
    pub is_certain: bool,
    /// Whether this is a parameter that has no value yet.
    pub is_pending: bool,
}

impl Scopes {
    pub(super) fn new() -> Self {
        let mut top = Scope::new(MAIN, Key::new(""), None);
        for (name, value) in [("module_name", ""), ("title", "main"), ("name", "main")] {
            top.bind(Key::new(name), Value::string(value), true);
        }
        let spare = Default::default();
        Self {
            all: vec![top],
            current: TOP,
            of_classes: HashMap::new(),
            of_node: TOP,
            spare,
            types_with_defaults: HashSet::new(),
        }
    }

    #[inline]
    pub(crate) fn current(&self) -> &Scope {
        &self.all[self.current]
    }

    #[inline]
    pub(crate) fn current_mut(&mut self) -> &mut Scope {
        &mut self.all[self.current]
    }

    /// Adds the scope of a body. With `inherits`, the parent is the scope of the parent class.
    pub(super) fn add(&mut self, mut scope: Scope, parent: ScopeId, inherits: bool) -> ScopeId {
        scope.global = self.all[parent].global;
        scope.outer = Some(if inherits { parent } else { scope.global });
        scope.parent = Some(parent);
        self.all.push(scope);
        self.all.len() - 1
    }

    /// Starts the variables of an instance of a defined type.
    pub(super) fn begin_instance(&mut self, id: ScopeId) {
        let scope = &mut self.all[id];
        (scope.variables, scope.positions) = mem::take(&mut self.spare);
    }

    /// Drops them again. Unlike those of a class, no later code can read them.
    pub(super) fn end_instance(&mut self, id: ScopeId) {
        let Scope { variables, positions, .. } = &mut self.all[id];
        variables.clear();
        self.spare = (mem::take(variables), mem::take(positions));
    }

    /// Returns the module of the code that has declared the current body.
    pub(super) fn caller_module(&self) -> Option<Key> {
        self.all[self.current().parent?].module
    }

    /// Lists a scope and its outer ones.
    pub(crate) fn outwards(&self, start: ScopeId) -> impl Iterator<Item = &Scope> {
        std::iter::successors(Some(&self.all[start]), |scope| Some(&self.all[scope.outer?]))
    }

    /// Lists a scope and its parents.
    pub(super) fn upwards(&self, start: ScopeId) -> impl Iterator<Item = &Scope> {
        std::iter::successors(Some(&self.all[start]), |scope| Some(&self.all[scope.parent?]))
    }

    /// Lists the defaults that a scope sees, each with its type. The nearest ones come first.
    pub(crate) fn defaults(&self, start: ScopeId) -> impl Iterator<Item = &(Key, Attribute)> {
        self.upwards(start).flat_map(|scope| &scope.defaults)
    }

    /// Whether a scope is another one, or is declared by it, directly or not.
    pub(super) fn is_inside(&self, inner: ScopeId, outer: ScopeId) -> bool {
        std::iter::successors(Some(inner), |it| self.all[*it].parent).any(|it| it == outer)
    }

    pub(crate) fn nearest(&self, name: Key) -> Option<&Binding> {
        self.outwards(self.current).find_map(|scope| scope.find(name))
    }

    /// Returns the scope in which ERB finds `@name`. A template in a default sees none of the parameters.
    pub(crate) fn seen_by_template(&self, id: ScopeId, name: Key) -> ScopeId {
        let scope = &self.all[id];
        let is_hidden = scope.unsettled_parameters > 0
            && scope.positions.get(&name).is_some_and(|at| *at < scope.unsettled_parameters);
        if is_hidden { scope.outer.unwrap_or(TOP) } else { id }
    }

    /// Finds a variable of a class, or of one that it inherits from.
    pub(super) fn in_class(&self, scope: ScopeId, name: Key) -> Option<&Binding> {
        let global = &self.all[self.all[scope].global];
        let classes = self.outwards(scope).take_while(|scope| !std::ptr::eq(*scope, global));
        classes.into_iter().find_map(|scope| scope.own(name).or_else(|| scope.find(name)))
    }
}

impl Variables for Scopes {
    fn get(&self, name: &str, is_top: bool) -> Option<Value> {
        let binding = match split_class(name) {
            Some((class, name)) => {
                self.in_class(*self.of_classes.get(&Key::new(class))?, Key::new(name))
            }
            None if is_top => self.all[TOP].own(Key::new(name)),
            None => self.nearest(Key::new(name)),
        };
        binding.map(|binding| binding.value.clone())
    }

    fn caller(&self) -> (&str, &str) {
        let scope = self.current();
        let module = scope.module.and_then(Key::as_str).unwrap_or_default();
        (scope.source.as_str().unwrap_or_default(), module)
    }
}

impl Scope {
    pub(super) fn new(resource: ResourceId, source: Key, module: Option<Key>) -> Self {
        Self {
            variables: Vec::new(),
            positions: HashMap::new(),
            unsettled_parameters: 0,
            local: Local::default(),
            outer: None,
            parent: None,
            global: TOP,
            resource,
            source,
            module,
            defaults: Vec::new(),
            possible_return: None,
            inherited: Vec::new(),
        }
    }

    /// Starts the variables with the parameters, all of them pending.
    pub(super) fn add_parameters(&mut self, definition: &Definition) {
        self.positions.clone_from(&definition.positions);
        self.variables.reserve(self.positions.capacity());
        let pending =
            |name| Binding { name, value: Value::NULL, is_certain: true, is_pending: true };
        self.variables.extend(definition.code.parameters().iter().map(|it| pending(it.name)));
    }

    /// Returns the value of the parameter at a position, unless it is pending.
    pub(super) fn parameter(&self, at: usize) -> Option<&Value> {
        let binding = &self.variables[at];
        if binding.is_pending { None } else { Some(&binding.value) }
    }

    pub(super) fn set_parameter(&mut self, at: usize, value: Value) {
        let binding = &mut self.variables[at];
        binding.value = value;
        binding.is_pending = false;
    }

    pub(crate) fn is_pending(&self, name: Key) -> bool {
        self.positions.get(&name).is_some_and(|at| self.variables[*at as usize].is_pending)
    }

    /// Finds a variable outside all lambdas.
    #[inline]
    pub(crate) fn own(&self, name: Key) -> Option<&Binding> {
        Some(&self.variables[*self.positions.get(&name)? as usize]).filter(|it| !it.is_pending)
    }

    #[inline]
    pub(super) fn find(&self, name: Key) -> Option<&Binding> {
        self.local.variables.iter().rfind(|it| it.name == name).or_else(|| self.own(name))
    }

    /// Finds the variable that an assignment would collide with.
    pub(crate) fn assigned(&mut self, name: Key) -> Option<&mut Binding> {
        match self.local.frame {
            Some(start) => self.local.variables[start..].iter_mut().rfind(|it| it.name == name),
            None => self.positions.get(&name).map(|at| &mut self.variables[*at as usize]),
        }
    }

    /// Sets a variable in the innermost lambda, or else in the scope itself.
    pub(crate) fn bind(&mut self, name: Key, value: Value, is_certain: bool) {
        let binding = Binding { name, value, is_certain, is_pending: false };
        if self.local.frame.is_some() {
            return self.local.variables.push(binding);
        }
        let at = *self.positions.entry(name).or_insert(self.variables.len() as u32);
        match self.variables.get_mut(at as usize) {
            Some(old) => *old = binding,
            None => self.variables.push(binding),
        }
    }

    /// `variables` is the number of those that were set before the test.
    pub(super) fn note_possible_return(&mut self, variables: usize, cause: &Value) {
        self.possible_return = Some(match self.possible_return.take() {
            Some((earlier, first)) => {
                (earlier.min(variables), opaque::derived("return", &[&first, cause]))
            }
            None => (variables, cause.clone()),
        });
    }

    /// Ends the body. For other code, a variable after a possible `return` may be unset.
    pub(super) fn close(&mut self) {
        let Some((first, cause)) = self.possible_return.take() else { return };
        for binding in self.variables.iter_mut().skip(first) {
            binding.value = opaque::derived("return", &[&cause, &binding.value]);
        }
    }

    /// Returns the point to which [`Self::undo`] goes back.
    pub(super) fn mark(&self) -> usize {
        if self.local.frame.is_some() { self.local.variables.len() } else { self.variables.len() }
    }

    /// Removes and returns the variables that were set since a mark.
    pub(super) fn undo(&mut self, mark: usize) -> Vec<(Key, Value)> {
        let is_local = self.local.frame.is_some();
        let variables = if is_local { &mut self.local.variables } else { &mut self.variables };
        let removed: Vec<_> = variables.drain(mark..).map(|it| (it.name, it.value)).collect();
        if !is_local {
            for (name, _) in &removed {
                self.positions.remove(name);
            }
        }
        removed
    }

    /// Starts the variables of a lambda. Returns what [`Self::close_frame`] restores.
    pub(super) fn open_frame(&mut self) -> (Option<usize>, Option<Value>) {
        let outer = self.local.frame.replace(self.local.variables.len());
        (outer, self.local.groups.clone())
    }

    pub(super) fn close_frame(&mut self, (outer, groups): (Option<usize>, Option<Value>)) {
        let start = mem::replace(&mut self.local.frame, outer);
        self.local.variables.truncate(start.unwrap_or(0));
        self.local.groups = groups;
    }
}
