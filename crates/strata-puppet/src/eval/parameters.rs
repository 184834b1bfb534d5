//! Gives the parameters of a class or a defined type their values.
//!
//! A value in the declaration wins. For a class, Hiera comes next. The defaults are last, from left to
//! right, and each can use the parameters that have a value by then.

use std::borrow::Cow;
use std::sync::LazyLock;

use smallvec::SmallVec;
use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Evaluator;
use super::calls::missing;
use super::resource_types::METAPARAMETERS;
use super::resources::{NAMES, Resource, ResourceId};
use super::stop::{Outcome, Stop};
use crate::ast::{Definition, DefinitionKind, Expr, Form, Parameter};
use crate::{Question, SECRET, opaque, value};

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
        let caller = self.scopes.caller_module();
        let scope = self.scopes.current_mut();
        scope.add_parameters(definition);
        for (name, module) in MODULE_NAMES.iter().zip([definition.module, caller]) {
            if let Some(module) = module {
                scope.bind(*name, module.to_value(), true);
            }
        }
        let is_class = definition.kind == DefinitionKind::Class;
        if is_class {
            self.log.classes.push(id);
            self.resources[id].attributes.reserve(parameters.len());
            self.look_up_parameters(id, definition)?;
        }
        self.bind_given(id, definition);
        let given = self.resources[id].attributes.len();
        if is_class {
            self.scopes.of_classes.insert(definition.name, self.scopes.current);
        }

        let mut unchecked = SmallVec::<_, 16>::new();
        self.scopes.current_mut().unsettled_parameters = parameters.len() as u32;
        for (at, parameter) in parameters.iter().enumerate() {
            let is_literal = self.bind_default(id, at, parameter)?;
            // The check of an alias also notes its files.
            let is_settled = is_literal && parameter.default_fits.get() == Some(&false);
            if !is_settled && (parameter.ty.is_some() || parameter.default.is_none()) {
                unchecked.push((at, is_literal));
            }
        }
        self.scopes.current_mut().unsettled_parameters = 0;
        self.check_names(id, definition, given)?;
        let span = self.resources[id].span;
        for (at, is_literal) in unchecked {
            if let Err(stop) = self.check_parameter(at, &parameters[at], is_literal, span) {
                let value = self.tolerate(self.about(id, stop))?;
                self.scopes.current_mut().set_parameter(at, value);
            }
        }
        Ok(())
    }

    /// Gives a parameter its default, if it needs one. Returns whether its value is now that literal.
    fn bind_default(&mut self, id: ResourceId, at: usize, parameter: &Parameter) -> Outcome<bool> {
        let Some(default) = &parameter.default else { return Ok(false) };
        let given = self.scopes.current().parameter(at);
        let is_new = given.is_none();
        let (mut value, is_literal) = match (given, &default.kind) {
            (Some(given), _) if !value::is_undef(given) && !opaque::is_any(given) => {
                return Ok(false);
            }
            (None, Form::Literal(value)) => {
                self.spend(1, default.span)?;
                (self.provenance.of_default(value.clone(), parameter.name, default.span), true)
            }
            _ => match self.or_default(parameter, given.cloned()) {
                Ok(value) => (value.unwrap_or(Value::NULL), false),
                Err(stop) => (self.tolerate(stop)?, false),
            },
        };
        self.bridge.changes.separate(&mut value);
        // No lookup has marked this value.
        if is_literal && is_secret_default(parameter, &value) {
            self.log.concealed.push(value.clone());
            value = value.marked(SECRET);
        }
        let value = as_guessed(self.host, parameter.name, value);
        if !value::is_undef(&value) {
            let store = if is_new { Resource::add_value } else { Resource::set_value };
            store(&mut self.resources[id], parameter.name, value.clone());
        }
        self.scopes.current_mut().set_parameter(at, value);
        Ok(is_literal)
    }

    /// A literal default is checked against a literal type only once, for all hosts.
    fn check_parameter(
        &mut self,
        at: usize,
        parameter: &Parameter,
        is_literal: bool,
        span: Span,
    ) -> Outcome<()> {
        let constant = match &parameter.ty {
            Some(Expr { kind: Form::Type(written), span }) if is_literal => {
                Some(self.written_type(written, *span)?).filter(|ty| matches!(ty, Cow::Borrowed(_)))
            }
            _ => None,
        };
        if constant.is_some() && parameter.default_fits.get().is_some() {
            return Ok(());
        }
        let value = self.scopes.current().parameter(at).cloned();
        self.check_argument(parameter, &value.ok_or_else(|| missing(parameter, span))?, span)?;
        if let Some(ty) = constant {
            parameter.default_fits.get_or_init(|| ty.has_names);
        }
        Ok(())
    }

    fn look_up_parameters(&mut self, id: ResourceId, class: &Definition) -> Outcome<()> {
        let span = self.resources[id].span;
        let parameters = class.code.parameters();
        let key_of =
            |parameter: &Parameter| Key::new(&format!("{}::{}", class.name, parameter.name));
        let keys = class.keys.get_or_init(|| parameters.iter().map(key_of).collect());
        let mut is_first = true;
        for (parameter, key) in parameters.iter().zip(keys) {
            let resource = &self.resources[id];
            let doubt = match resource.value(parameter.name) {
                // It may turn out to be undef.
                Some(given) if opaque::is_any(given) => Some(given.clone()),
                Some(_) => continue,
                None => resource.others.clone(),
            };
            let question = Question {
                sibling: (!is_first).then_some(*key),
                tokens: None,
                ..Question::plain(key.as_str().unwrap_or_default())
            };
            is_first = false;
            let found = match doubt {
                Some(cause) => self.look_up_unless(&cause, question, span)?,
                None => self.look_up(question, span)?,
            };
            let is_required = parameter.default.is_none();
            let found =
                found.or_else(|| is_required.then(|| self.host.unseen_value(question.key))?);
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
        let title = if resource.is_class() {
            definition.name.to_value()
        } else {
            resource.given_title.as_ref().unwrap_or(&resource.title).clone()
        };
        scope.bind(NAMES.name, resource.value(NAMES.name).unwrap_or(&title).clone(), true);
        scope.bind(NAMES.title, title, true);
        for attribute in
            resource.attributes.iter().filter(|it| it.name != NAMES.name && it.name != NAMES.title)
        {
            let value = value::reference::as_passed(&attribute.value);
            scope.bind(attribute.name, as_guessed(self.host, attribute.name, value), true);
        }
        let Some(others) = &resource.others else { return };
        for (at, parameter) in definition.code.parameters().iter().enumerate() {
            let is_written =
                resource.attribute(parameter.name).is_some_and(|it| it.span != resource.span);
            let value = match resource.value(parameter.name) {
                Some(known) if is_written => known.clone(),
                known => opaque::derived(
                    "[]",
                    &[others, &parameter.name.to_value(), known.unwrap_or(&value::UNDEF)],
                ),
            };
            scope.set_parameter(at, value);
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
        for attribute in &resource.attributes[..count] {
            if !definition.positions.contains_key(&attribute.name)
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

/// Marks the value of a parameter or a variable, if its name suggests a secret.
pub(super) fn as_guessed(host: &dyn crate::Host, name: Key, value: Value) -> Value {
    if host.is_guessed(name, &value) { value.marked(SECRET) } else { value }
}

/// Whether a parameter may be `Sensitive`, and its default is more than a word such as `UNSET`.
fn is_secret_default(parameter: &Parameter, default: &Value) -> bool {
    const MIN_BYTES: usize = 6;
    let Some(Expr { kind: Form::Type(written), .. }) = &parameter.ty else { return false };
    default.as_str().is_some_and(|text| text.len() >= MIN_BYTES)
        && written.text.contains("Sensitive")
}
