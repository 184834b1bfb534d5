//! Evaluates variables, validations, local values and outputs.

use strata_diagnostics::Diagnostic;
use strata_eval::secrets;
use strata_value::{Key, Map, Marks, Value};

use super::dependencies::{Dependencies, ReferencedHandles};
use super::instance::Slot;
use super::run::{Blocked, Run};
use super::secrets::as_sensitive;
use crate::declaration::Argument;
use crate::types::Form;
use crate::{Output, Variable};

impl<'r> Run<'r> {
    pub(super) fn root_variables(&mut self, values: &Map) {
        for (at, variable) in self.module(0).variables.iter().enumerate() {
            let declared = &variable.declared;
            if let Some(value) = values.get(declared.name) {
                let slot = named_slot(declared.name, value.clone(), Dependencies::NONE);
                self.instances[0].variables[at] = slot;
            } else {
                let message = format!("the variable `{}` has no value", declared.name);
                self.errors.push(
                    Diagnostic::error("config-variable-missing", message)
                        .at(declared.span, "it has no default")
                        .hint("set the variable, or give it a default"),
                );
                self.instances[0].is_invalid = true;
            }
        }
    }

    /// Sets a called module's variable from its argument or its default.
    pub(super) fn argument(&mut self, instance: usize, at: usize) -> Result<Slot, Blocked> {
        let variable = &self.module(instance).variables[at].declared;
        let Some((parent, argument)) = self.given(instance, variable) else {
            let default = variable.default.as_ref().ok_or(Blocked)?.complete.clone();
            return Ok(named_slot(variable.name, variable.marked(default), Dependencies::NONE));
        };
        let each = self.instances[instance].each.clone();
        let (each, from) = each.map_or((None, Dependencies::NONE), |(e, c)| (Some(e), c));
        let value = self.value(parent, &argument.uses, each.as_ref(), &argument.expression)?;
        if variable.sensitive {
            self.concealed.add(&value);
        }
        let span = argument.expression.span;
        let dependencies = self.dependencies(parent, &argument.uses, &from)?;
        let handles = ReferencedHandles { run: self, dependencies: &dependencies };
        let value = variable.complete_argument(&value, Form::Hcl(&handles)).map_err(|found| {
            let (name, code) = (variable.name.to_string(), "config-module-argument");
            self.report_mismatches(&found, code, &name, span, variable.sensitive)
        })?;
        Ok(named_slot(variable.name, value, dependencies))
    }

    /// Finds the calling instance and its argument for `variable`.
    fn given(&self, instance: usize, variable: &Variable) -> Option<(usize, &'r Argument)> {
        let of = &self.instances[instance];
        let parent = of.parent?;
        let (_, call) = self.configuration.tree.paths[of.path].parent?;
        Some((parent, self.module(parent).calls[call].argument(variable.name)?))
    }

    /// Runs a validation. A module with an invalid variable is not evaluated any further.
    pub(super) fn validation(&mut self, instance: usize, at: usize, nth: usize) {
        let declared = &self.module(instance).variables[at];
        let validation = &declared.validations[nth];
        let Slot::Known(value, _) = &self.instances[instance].variables[at] else { return };
        let (origin, hidden) = (value.origin(), value.contains_marks());
        let condition = self.value(instance, &validation.uses, None, &validation.condition);
        let Ok(condition) = condition else {
            self.instances[instance].is_invalid = true;
            return;
        };
        let condition = condition.reveal(condition.marks());
        if !condition.is_known() {
            self.has_undecided_validation = true;
            return;
        }
        let span = validation.condition.span;
        let error = match condition.as_bool() {
            Some(true) => return,
            Some(false) => self.validation_error(instance, at, nth),
            None => Some(
                Diagnostic::error("config-validation", "the condition must be true or false")
                    .at(span, format!("this is {}", condition.kind_phrase())),
            ),
        };
        self.instances[instance].is_invalid = true;
        let Some(error) = error else { return };
        let span = match self.given(instance, &declared.declared) {
            Some((_, argument)) => argument.expression.span,
            None => strata_codec::span(origin),
        };
        let error = error.label(span, "the value");
        self.errors.push(if hidden { error.hide_source() } else { error });
    }

    fn validation_error(&mut self, instance: usize, at: usize, nth: usize) -> Option<Diagnostic> {
        let declared = &self.module(instance).variables[at];
        let validation = &declared.validations[nth];
        let message = self.value(instance, &validation.uses, None, &validation.message).ok()?;
        let name = declared.declared.name;
        let error = match message.as_str() {
            Some(text) => {
                let text = text.trim().trim_end_matches('.');
                Diagnostic::error("config-invalid", format!("`{name}` is invalid: {text}"))
            }
            None if message.contains_marks() => {
                Diagnostic::error("config-invalid", format!("`{name}` is invalid"))
                    .note("the error message is hidden because it contains a sensitive value")
            }
            None => {
                let wrong = "the error message must be a string";
                return Some(
                    Diagnostic::error("config-validation", wrong).at(validation.message.span, ""),
                );
            }
        };
        Some(error.at(validation.condition.span, "this condition is false"))
    }

    pub(super) fn local(&mut self, instance: usize, at: usize) -> Result<Slot, Blocked> {
        let local = &self.module(instance).locals[at];
        let value = self.value(instance, &local.uses, None, &local.value)?;
        let dependencies = self.dependencies(instance, &local.uses, &Dependencies::NONE)?;
        Ok(named_slot(local.name, value, dependencies))
    }

    pub(super) fn output(&mut self, instance: usize, at: usize) -> Result<Slot, Blocked> {
        let output = &self.module(instance).outputs[at];
        let expression = output.value.as_ref().ok_or(Blocked)?;
        let mut value = self.value(instance, &output.uses, None, expression)?;
        let dependencies = self.dependencies(instance, &output.uses, &Dependencies::NONE)?;
        if let Some(ty) = output.ty.as_ref().filter(|_| !value.reveal(value.marks()).is_null()) {
            let handles = ReferencedHandles { run: self, dependencies: &dependencies };
            value = ty.complete(&value, Form::Hcl(&handles)).map_err(|found| {
                let (name, span) = (output.name.to_string(), expression.span);
                self.report_mismatches(&found, "config-output", &name, span, output.sensitive)
            })?;
        }
        if output.sensitive {
            self.concealed.add(&value);
            value = value.marked(Marks::SENSITIVE);
        }
        Ok(Slot::Known(value, dependencies))
    }

    pub(super) fn outputs(&mut self) -> Vec<Output> {
        let mut outputs = Vec::new();
        for (declared, slot) in self.module(0).outputs.iter().zip(&self.instances[0].outputs) {
            let Slot::Known(value, _) = slot else { continue };
            if self.trail.record(&declared.name.to_string(), value) {
                self.guessed.insert(format!("output.{}", declared.name));
            }
            outputs.push(Output { name: declared.name, value: as_sensitive(value) });
        }
        outputs
    }
}

/// Settles a variable or a local, whose name may suggest a secret.
fn named_slot(name: Key, value: Value, dependencies: Dependencies) -> Slot {
    secrets::visit(name.as_str().unwrap_or_default(), &value);
    Slot::Known(value, dependencies)
}
