//! Macros, `include` and `import`. Each runs in a [`Rendering`] of its own.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use strata_value::{Key, Map, Value};

use super::arguments::Arguments;
use super::page::Inputs;
use super::parse::{Expr, Macro, Target, Template};
use super::render::{Local, Output, Rendering};
use super::{Failure, Outcome, TemplateFile, special};
use crate::tagged;

/// A template that has defined macros, with the top-level names that they see.
#[derive(Clone)]
pub(super) struct Module {
    template: Arc<Template>,
    sees_variables: bool,
    names: Vec<(String, Value, Option<Rc<Inputs>>)>,
}

impl<'r> Rendering<'r> {
    /// Returns the value that stands for one of the template's macros.
    pub(super) fn define(&mut self, position: usize) -> Value {
        let modules = &mut self.evaluator.memory.borrow_mut().modules;
        let module = *self.module.get_or_insert_with(|| {
            let (template, sees_variables) = (Arc::clone(self.template), self.sees_variables);
            modules.push(Module { template, sees_variables, names: Vec::new() });
            modules.len() - 1
        });
        special::new(special::MACRO, format!("{module} {position}"))
    }

    /// Returns `None` if the callee is no macro.
    pub(super) fn call_macro(
        &mut self,
        callee: &Value,
        arguments: &Arguments<'_, '_>,
    ) -> Option<Outcome> {
        self.with_macro(callee, |inner, definition| {
            let mut printed = Vec::new();
            inner.take_arguments(definition, arguments, Rendering::evaluate)?;
            inner.run(&definition.body, &mut Output::Values(&mut printed))?;
            inner.join(printed)
        })
    }

    /// Gives `work` the definition of a macro, and the state in which its body starts.
    pub(super) fn with_macro<T>(
        &mut self,
        callee: &Value,
        work: impl for<'m> FnOnce(&mut Rendering<'m>, &'m Macro) -> T,
    ) -> Option<T> {
        let (module, position) = tagged::text_of(special::MACRO, callee)?.split_once(' ')?;
        self.publish_names();
        let module =
            self.evaluator.memory.borrow().modules.get(module.parse::<usize>().ok()?)?.clone();
        let definition = module.template.macros.get(position.parse::<usize>().ok()?)?;
        let mut inner = self.child(&module.template);
        inner.sees_variables = module.sees_variables;
        for (name, value, inputs) in &module.names {
            inner.locals.push(Local { name, value: value.clone(), inputs: inputs.clone() });
        }
        let result = work(&mut inner, definition);
        self.add_inputs(inner.trace);
        Some(result)
    }

    pub(super) fn take_arguments(
        &mut self,
        definition: &'r Macro,
        arguments: &Arguments<'_, '_>,
        evaluate: fn(&mut Self, &'r Expr) -> Outcome,
    ) -> Outcome<()> {
        let mut used = 0;
        for (position, (name, default)) in definition.parameters.iter().enumerate() {
            let named = arguments.named.iter().find(|(own, _)| own == name).map(|(_, value)| value);
            let given = arguments.positional.get(position).or(named);
            used += usize::from(given.is_some());
            let value = match (given, default) {
                (Some(value), _) => value.clone(),
                (None, Some(default)) => evaluate(self, default)?,
                (None, None) => special::new(special::UNDEFINED, name.as_str()),
            };
            self.locals.push(Local { name, value, inputs: None });
        }
        if used != arguments.positional.len() + arguments.named.len() {
            return Err(Failure::error("a macro gets an argument that it does not take"));
        }
        Ok(())
    }

    pub(super) fn include(
        &mut self,
        name: &'r Expr,
        is_optional: bool,
        out: &mut Output<'_>,
    ) -> Outcome<()> {
        let file = match self.open(name)? {
            Ok(file) => file,
            Err(_) if is_optional => return Ok(()),
            Err(missing) => return Err(missing),
        };
        let template = self.evaluator.templates.parsed(&file.text, self.syntax);
        let inputs = self.inputs();
        self.publish_names();
        let mut inner = self.child(&template);
        inner.locals.clone_from(&self.locals);
        out.under(inputs, |out| match out {
            Output::Values(_) => inner.run(inner.statements()?, out),
            Output::Page(page) => inner.write_file(&file, 0, page),
        })?;
        self.add_inputs(inner.trace);
        Ok(())
    }

    pub(super) fn import(
        &mut self,
        name: &'r Expr,
        targets: &'r [(Target, Option<String>)],
        has_context: bool,
    ) -> Outcome<()> {
        let file = self.open(name)??;
        let template = self.evaluator.templates.parsed(&file.text, self.syntax);
        self.publish_names();
        let mut inner = self.child(&template);
        inner.sees_variables &= has_context;
        if has_context {
            inner.locals.clone_from(&self.locals);
        }
        let inherited = inner.locals.len();
        inner.run(inner.statements()?, &mut Output::Values(&mut Vec::new()))?;
        inner.publish_names();
        let own = inner.locals[inherited..].iter().filter(|local| !local.name.starts_with('_'));
        let exports: Map = own.map(|local| (Key::new(local.name), local.value.clone())).collect();
        self.add_inputs(inner.trace);
        for (target, exported) in targets {
            let value = match exported {
                None => Value::map(exports.clone()),
                Some(name) => match exports.get(Key::new(name)) {
                    Some(value) => value.clone(),
                    None => special::new(special::UNDEFINED, name.as_str()),
                },
            };
            self.assign(target, value, self.inputs().as_ref())?;
        }
        Ok(())
    }

    /// The inner error says that there is no such file.
    fn open(&mut self, written: &'r Expr) -> Outcome<Outcome<TemplateFile>> {
        let name = self.evaluate(written)?;
        special::raise(&name)?;
        let name = name.as_str().ok_or_else(|| Failure::unsupported("include"))?;
        let found = self.evaluator.variables.include(name).map_err(Failure::Unknown)?;
        // A computed name is a value, which no message may quote.
        let shown = written.as_str().unwrap_or("…");
        Ok(found.ok_or_else(|| Failure::error(format!("the template `{shown}` does not exist"))))
    }

    /// Starts another template. What that does to a namespace is lost, so those become unknown.
    fn child<'c>(&mut self, template: &'c Arc<Template>) -> Rendering<'c>
    where
        'r: 'c,
    {
        if template.mutations.has_attributes {
            self.namespaces.clear();
        }
        Rendering {
            host: self.host,
            origin: self.origin,
            sees_variables: self.sees_variables,
            trace: self.trace.as_ref().map(|_| RefCell::new(self.new_inputs())),
            ..Rendering::new(self.evaluator, template, self.syntax)
        }
    }

    /// Lets the macros of this template see its top-level names, as they are now.
    pub(super) fn publish_names(&self) {
        let Some(module) = self.module else { return };
        let locals = &self.locals[..self.top_level.unwrap_or(self.locals.len())];
        let names =
            locals.iter().map(|it| (it.name.to_owned(), it.value.clone(), it.inputs.clone()));
        self.evaluator.memory.borrow_mut().modules[module].names = names.collect();
    }
}
