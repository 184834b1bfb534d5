//! Everything that the expressions of `eval` and `console` can see.

use std::path::Path;
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_eval::{Functions, Scope};
use strata_files::path::PathExt as _;
use strata_kind_terraform::no_module;
use strata_terraform::{Cause, Dependency, Expression, Host as _, Inputs, Module, has_module};
use strata_value::{Key, Map, Step, Value};

use super::system::System;
use super::{ModuleOptions, Variables};

/// Where expressions stand.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Place<'p> {
    /// In the module that the user named.
    Module(&'p Path),
    /// In a directory, and in its module if it has one.
    Within(&'p Path),
    /// In a directory, for a file of another program.
    Beside(&'p Path),
}

pub(crate) struct Context {
    /// The names from options and from assignments in the console.
    pub(crate) variables: Map,
    pub(crate) sources: Arc<SourceMap>,
    /// The warnings that have not been shown yet.
    pub(crate) warnings: Diagnostics,
    functions: Arc<Functions>,
    system: Arc<System>,
    /// The module's directory and inputs, until an expression needs it. A broken module must not stop
    /// `1 + 1`.
    unread: Option<(String, Inputs)>,
    module: Option<Module>,
}

/// Returns the functions of a [`Context`], for help and completion.
pub(crate) fn all_functions() -> &'static Functions {
    static TABLE: OnceLock<Arc<Functions>> = OnceLock::new();
    TABLE.get_or_init(|| {
        strata_terraform::functions(Arc::new(System::new(Vec::new())), ".", Arc::default())
    })
}

impl Context {
    pub(crate) fn new(
        place: Place<'_>,
        variables: &Variables,
        options: &ModuleOptions,
        sources: &Arc<SourceMap>,
    ) -> Result<Self, Diagnostics> {
        let (Place::Module(path) | Place::Within(path) | Place::Beside(path)) = place;
        let (system, directory) =
            (Arc::new(System::new(options.allowed(Some(path))?)), path.slashed());
        let mut inputs = Inputs::default();
        (inputs.given, inputs.options) = (variables.load(sources)?, options.inputs(sources)?);
        let is_required = matches!(place, Place::Module(_)) || !inputs.options.is_empty();
        let exists = !matches!(place, Place::Beside(_)) && has_module(system.files(), &directory);
        if is_required && !exists {
            return Err(no_module(&directory));
        }
        let mut context = Self {
            variables: inputs.given.clone(),
            sources: Arc::clone(sources),
            warnings: Diagnostics::new(),
            functions: strata_terraform::functions(system.clone(), &directory, Arc::clone(sources)),
            system,
            unread: exists.then(|| (directory.into_owned(), inputs)),
            module: None,
        };
        if is_required {
            context.load()?;
        }
        Ok(context)
    }

    /// Reads the module, if there is one. After a failure, the next call tries again.
    pub(crate) fn load(&mut self) -> Result<(), Diagnostics> {
        if let Some((directory, inputs)) = &self.unread {
            let module = Module::load(&*self.system, directory, inputs, &self.sources)?;
            self.warnings.extend(module.warnings().iter().cloned());
            self.system.allow(&module.directories());
            (self.unread, self.module) = (None, Some(module));
        }
        Ok(())
    }

    /// Returns the names that expressions can use, as far as the module has been read.
    pub(crate) fn names(&self) -> Map {
        let module = self.module.as_ref().map_or_default(Module::names);
        let own =
            self.variables.iter().filter(|it| it.key.as_str() != Some("var") || module.is_empty());
        module.iter().chain(own).map(|entry| (entry.key, entry.value.clone())).collect()
    }

    /// Defines the names that differ between the instances of Terraform's blocks as unknown.
    pub(crate) fn add_instance_names(&mut self, iterators: impl Iterator<Item: AsRef<str>>) {
        let iterators = iterators.map(|name| Key::new(name.as_ref()));
        let names = iterators
            .chain(["count", "each", "self"].map(Key::new))
            .map(|it| (it, Value::dynamic()));
        self.variables =
            names.chain(self.variables.iter().map(|it| (it.key, it.value.clone()))).collect();
    }

    pub(crate) fn evaluate(&mut self, expression: &Expression) -> Result<Value, Diagnostics> {
        self.ask(expression, Module::evaluate, Expression::evaluate)
    }

    /// Like [`Self::evaluate`], for a question of the user, which may be for the arguments of a resource.
    pub(crate) fn inspect(&mut self, expression: &Expression) -> Result<Value, Diagnostics> {
        self.ask(expression, Module::inspect, Expression::evaluate)
    }

    /// Lists the values of the module that an inspected expression uses.
    pub(crate) fn explain(
        &mut self,
        expression: &Expression,
    ) -> Result<Vec<Dependency>, Diagnostics> {
        self.ask(
            expression,
            |module, it, scope| Ok(module.explain(it, scope)),
            |_, _| Ok(Vec::new()),
        )
    }

    fn ask<T>(
        &mut self,
        expression: &Expression,
        in_module: fn(&mut Module, &Expression, &Scope<'_>) -> Result<T, Diagnostics>,
        alone: fn(&Expression, &Scope<'_>) -> Result<T, Diagnostics>,
    ) -> Result<T, Diagnostics> {
        let functions = Arc::clone(&self.functions);
        // Marks are kept, so that errors show no element of a sensitive collection.
        let scope = Scope::new().with_functions(&functions).keeping_marks();
        let scope = scope
            .with_variables(self.variables.clone())
            .with_interrupt(crate::interrupt::new_flag());
        if expression.needs_module(&scope) {
            self.load()?;
        }
        match &mut self.module {
            Some(module) => in_module(module, expression, &scope),
            None => alone(expression, &scope),
        }
    }

    /// Lists what the unknown value at `path` in the result of `expression` depends on.
    pub(crate) fn causes(&self, expression: &Expression, path: &[Step]) -> Vec<Cause> {
        let scope = Scope::new().with_variables(self.variables.clone());
        let mut causes = expression.causes(path, &scope);
        for cause in self.module.iter().flat_map(|module| module.causes(expression, path)) {
            if !causes.contains(&cause) {
                causes.push(cause);
            }
        }
        causes
    }
}
