//! Name resolution during evaluation.

use std::sync::atomic::AtomicBool;

use strata_diagnostics::is_near_miss;
use strata_value::{Key, Map, Value};

use crate::{Function, Functions, TemplateTrace};

/// The variables and functions available to expressions.
///
/// Names in a scope shadow those in its parent. A scope with no table reports that variables or
/// functions are not allowed, while an empty table reports that the name is unknown.
#[derive(Clone, Debug, Default)]
pub struct Scope<'p> {
    parent: Option<&'p Scope<'p>>,
    variables: Option<Map>,
    functions: Option<&'p Functions>,
    /// Whether the parent's variables are hidden.
    isolated: bool,
    interrupt: Option<&'p AtomicBool>,
    keeps_marks: bool,
    trace: Option<&'p TemplateTrace>,
}

impl<'p> Scope<'p> {
    /// Creates a scope that allows neither variables nor functions.
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates a scope that inherits from this one.
    #[must_use]
    pub fn child(&'p self) -> Self {
        Self { parent: Some(self), ..Self::default() }
    }

    /// Creates a scope that inherits this one's functions, but sees only `variables`.
    #[must_use]
    pub fn isolated(&'p self, variables: Map) -> Self {
        let (parent, variables) = (Some(self), Some(variables));
        Self { parent, variables, isolated: true, ..Self::default() }
    }

    /// Sets this scope's variables.
    #[must_use]
    pub fn with_variables(mut self, variables: Map) -> Self {
        self.variables = Some(variables);
        self
    }

    /// Sets this scope's functions.
    #[must_use]
    pub fn with_functions(mut self, functions: &'p Functions) -> Self {
        self.functions = Some(functions);
        self
    }

    /// Stops evaluations with `hcl-interrupted` soon after `flag` is set.
    #[must_use]
    pub fn with_interrupt(mut self, flag: &'p AtomicBool) -> Self {
        self.interrupt = Some(flag);
        self
    }

    /// Propagates marks further than Go HCL does.
    ///
    /// An attribute selected by a marked key inherits the key's marks, since it reveals the key.
    /// Elements in `for` expressions and splats inherit their collection's marks, so no message
    /// shows an element of a secret list. The overall result is marked either way.
    #[must_use]
    pub fn keeping_marks(mut self) -> Self {
        self.keeps_marks = true;
        self
    }

    /// Records how templates make their strings, if there is a `trace`.
    #[must_use]
    pub fn with_trace(mut self, trace: Option<&'p TemplateTrace>) -> Self {
        self.trace = trace;
        self
    }

    pub(crate) fn trace(&self) -> Option<&TemplateTrace> {
        self.scopes().find_map(|scope| scope.trace)
    }

    pub(crate) fn keeps_marks(&self) -> bool {
        self.scopes().any(|scope| scope.keeps_marks)
    }

    pub(crate) fn interrupt(&self) -> Option<&AtomicBool> {
        self.scopes().find_map(|scope| scope.interrupt)
    }

    /// Looks up a variable, starting in this scope and moving outward.
    pub fn variable(&self, name: Key) -> Option<&Value> {
        self.visible().find_map(|scope| scope.variables.as_ref()?.get(name))
    }

    /// Looks up a function, starting in this scope and moving outward.
    pub fn function(&self, name: Key) -> Option<&Function> {
        self.scopes().find_map(|scope| scope.functions?.get(name))
    }

    /// Returns the [fallback](Functions::set_fallback) for a name that no table has.
    pub(crate) fn fallback_for(&self, name: Key) -> Option<&Function> {
        let fallback = self.scopes().find_map(|scope| scope.functions?.fallback.as_ref())?;
        let name = name.as_str()?;
        let is_type = matches!(name, "list" | "set" | "map" | "object" | "tuple" | "optional");
        let is_misspelled = self.function_names().iter().any(|known| is_near_miss(name, known));
        (!is_type && !is_misspelled).then_some(fallback)
    }

    /// Returns whether this scope or a visible ancestor has a variable table.
    pub fn allows_variables(&self) -> bool {
        self.visible().any(|scope| scope.variables.is_some())
    }

    /// Returns whether this scope or an ancestor has a function table.
    pub fn allows_functions(&self) -> bool {
        self.scopes().any(|scope| scope.functions.is_some())
    }

    /// Returns the sorted names of all visible variables.
    pub fn variable_names(&self) -> Vec<&'static str> {
        let maps = self.visible().filter_map(|scope| scope.variables.as_ref());
        let mut names: Vec<&str> = maps.flatten().filter_map(|e| e.key.as_str()).collect();
        names.sort_unstable();
        names.dedup();
        names
    }

    /// Returns the sorted names of all visible functions.
    pub fn function_names(&self) -> Vec<&'static str> {
        let tables = self.scopes().filter_map(|scope| scope.functions);
        let mut names: Vec<&str> = tables.flat_map(Functions::names).collect();
        names.sort_unstable();
        names.dedup();
        names
    }

    /// Iterates outward over the scopes whose variables are visible.
    fn visible(&self) -> impl Iterator<Item = &Scope<'p>> {
        let next = |scope: &&Scope<'p>| scope.parent.filter(|_| !scope.isolated);
        std::iter::successors(Some(self), next)
    }

    fn scopes(&self) -> impl Iterator<Item = &Scope<'p>> {
        std::iter::successors(Some(self), |scope| scope.parent)
    }
}
