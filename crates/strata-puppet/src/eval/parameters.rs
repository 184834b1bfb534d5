//! Gives the parameters of a class or a defined type their values.
//!
//! A value in the declaration wins. For a class, Hiera comes next. The defaults are last, from left to
//! right, and each can use the parameters that have a value by then.

use std::sync::LazyLock;

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Evaluator;
use super::calls::missing;
use super::resource_types::METAPARAMETERS;
use super::resources::{NAMES, ResourceId};
use super::stop::{Outcome, Stop};
use crate::ast::{Definition, DefinitionKind};
use crate::{Question, opaque, value};

static MODULE_NAMES: LazyLock<[Key; 2]> =
    LazyLock::new(|| ["module_name", "caller_module_name"].map(Key::new));

impl Evaluator<'_> {
    /// The current scope is the new one of the resource.
    pub(super) fn bind_parameters(
        &mut self,
        id: ResourceId,
        definition: &Definition,
    ) -> Outcome<()> {
        let parameters = definition.code.parameters();
        let caller = self.scopes.current().parent.and_then(|parent| self.scopes.all[parent].module);
        let scope = self.scopes.current_mut();
        scope.reserve(parameters.len() + 8);
        for (name, module) in MODULE_NAMES.iter().zip([definition.module, caller]) {
            if let Some(module) = module {
                scope.bind(*name, module.to_value(), true);
            }
        }
        let attributes = &mut self.resources[id].attributes;
        attributes.reserve_exact(parameters.len().saturating_sub(attributes.len()));
        let is_class = definition.kind == DefinitionKind::Class;
        if is_class {
            self.log.classes.push(id);
            self.look_up_parameters(id, definition)?;
        }
        self.bind_given(id, definition);
        let given = self.resources[id].attributes.len();
        if is_class {
            self.scopes.of_classes.insert(definition.name, self.scopes.current);
        }

        let span = self.resources[id].span;
        for parameter in parameters.iter().filter(|parameter| parameter.default.is_some()) {
            let given = self.scopes.current().own(parameter.name).map(|it| &it.value);
            if given.is_some_and(|it| !value::is_undef(it) && !opaque::is_any(it)) {
                continue;
            }
            let is_new = given.is_none();
            if let Some(value) = self.or_default(parameter, given.cloned())? {
                if is_new && !value::is_undef(&value) {
                    self.resources[id].add_value(parameter.name, value.clone());
                } else if !value::is_undef(&value) {
                    self.resources[id].set_value(parameter.name, value.clone());
                }
                self.scopes.current_mut().bind(parameter.name, value, true);
            }
        }
        self.scopes.current_mut().pending.clear();

        self.check_names(id, definition, given)?;
        for parameter in parameters.iter().filter(|it| it.ty.is_some() || it.default.is_none()) {
            let value = self.scopes.current().own(parameter.name).map(|it| it.value.clone());
            let checked = match value {
                Some(value) => self.check_argument(parameter, &value, span),
                None => Err(missing(parameter, span)),
            };
            checked.map_err(|stop| self.about(id, stop))?;
        }
        Ok(())
    }

    fn look_up_parameters(&mut self, id: ResourceId, class: &Definition) -> Outcome<()> {
        let span = self.resources[id].span;
        let mut key = [class.name.as_str().unwrap_or_default(), "::"].concat();
        let prefix = key.len();
        for parameter in class.code.parameters() {
            let resource = &self.resources[id];
            let doubt = match resource.value(parameter.name) {
                // It may turn out to be undef.
                Some(given) if opaque::is_any(given) => Some(given.clone()),
                Some(_) => continue,
                None => resource.others.clone(),
            };
            key.truncate(prefix);
            key.push_str(parameter.name.as_str().unwrap_or_default());
            let question = Question { key: &key, merge: None, is_legacy: false };
            let found = match doubt {
                Some(cause) => self.look_up_unless(&cause, question, span)?,
                None => self.look_up(question, span)?,
            };
            let is_required = parameter.default.is_none();
            let found = found.or_else(|| is_required.then(|| self.host.unseen_value(&key))?);
            // A null in the data asks for the default, if there is one.
            if let Some(value) = found
                && (is_required || !value::is_undef(&value))
            {
                self.resources[id].set_value(parameter.name, value);
            }
        }
        Ok(())
    }

    /// Looks up a parameter that an opaque value may have set.
    fn look_up_unless(
        &mut self,
        cause: &Value,
        question: Question<'_>,
        span: Span,
    ) -> Outcome<Option<Value>> {
        let found = self.perhaps(cause, span, &mut |this| {
            Ok(this.look_up(question, span)?.unwrap_or(Value::NULL))
        })?;
        Ok((!value::is_undef(&found)).then(|| opaque::derived("default", &[cause, &found])))
    }

    /// Sets `$title`, `$name`, and a variable for each attribute.
    fn bind_given(&mut self, id: ResourceId, definition: &Definition) {
        let resource = &self.resources[id];
        let scope = self.scopes.current_mut();
        let title =
            if resource.is_class() { definition.name.to_value() } else { resource.title.clone() };
        scope.bind(NAMES.name, resource.value(NAMES.name).unwrap_or(&title).clone(), true);
        scope.bind(NAMES.title, title, true);
        for attribute in
            resource.attributes.iter().filter(|it| it.name != NAMES.name && it.name != NAMES.title)
        {
            scope.bind(attribute.name, value::reference::as_passed(&attribute.value), true);
        }
        for parameter in definition.code.parameters() {
            match &resource.others {
                Some(others) => {
                    let known = resource.value(parameter.name).cloned();
                    let is_written = resource
                        .attribute(parameter.name)
                        .is_some_and(|it| it.span != resource.span);
                    let value = match known {
                        Some(known) if is_written => known,
                        known => opaque::derived(
                            "[]",
                            &[others, &parameter.name.to_value(), &known.unwrap_or(Value::NULL)],
                        ),
                    };
                    scope.bind(parameter.name, value, true);
                }
                None if scope.own(parameter.name).is_none() => scope.pending.push(parameter.name),
                None => {}
            }
        }
    }

    /// Checks an instance whose body never runs.
    pub(super) fn check_unused(&mut self, id: ResourceId, definition: &Definition) -> Outcome<()> {
        self.check_names(id, definition, self.resources[id].attributes.len())?;
        let span = self.resources[id].span;
        for parameter in definition.code.parameters() {
            let resource = &self.resources[id];
            let checked = match resource.attribute(parameter.name).map(|it| it.value.clone()) {
                Some(value) if parameter.default.is_some() && value::is_undef(&value) => Ok(()),
                Some(value) => self.check_argument(parameter, &value, span),
                None if parameter.default.is_none() && resource.others.is_none() => {
                    Err(missing(parameter, span))
                }
                None => Ok(()),
            };
            checked.map_err(|stop| self.about(id, stop))?;
        }
        Ok(())
    }

    /// Checks the first `count` attributes. The others are defaults.
    fn check_names(&self, id: ResourceId, definition: &Definition, count: usize) -> Outcome<()> {
        let resource = &self.resources[id];
        let scope = self.scopes.current();
        let parameters = definition.code.parameters();
        // Usually each attribute is a parameter, and then they come in the same order.
        let mut rest = if scope.resource == id { parameters } else { &[] };
        for attribute in &resource.attributes[..count] {
            if let Some(at) = rest.iter().position(|it| it.name == attribute.name) {
                rest = &rest[at + 1..];
            } else if parameters.iter().all(|it| it.name != attribute.name)
                && !METAPARAMETERS.contains(&attribute.name)
            {
                let message =
                    format!("{} has no parameter `{}`", resource.shown(), attribute.shown_name());
                return Err(Stop::error(resource.span, message));
            }
        }
        Ok(())
    }

    fn about(&self, id: ResourceId, stop: Stop) -> Stop {
        stop.with(|error| error.note(format!("while declaring {}", self.resources[id].shown())))
    }
}
