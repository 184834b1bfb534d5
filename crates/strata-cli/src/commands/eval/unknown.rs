//! Decides what becomes of the values that only Terraform can know.

use std::collections::BTreeSet;

use strata_diagnostics::{Code, Diagnostic, Diagnostics};
use strata_terraform::{Cause, Expression};
use strata_value::{Map, Value};

use super::Args;
use super::instances::Instances;
use crate::evaluation::{Context, placeholder, replace_unknown, unset_placeholder};
use crate::output::brief::count;

pub(super) const PLACEHOLDER: Code = "eval-placeholder";

/// The errors that Terraform also reports for a block without instances.
const STATIC_ERRORS: [&str; 4] =
    ["module-undeclared", "module-cycle", "hcl-unknown-variable", "hcl-unknown-function"];

/// The output formats have no unknown value. A person gets a string that names its causes, and a script gets an error.
#[derive(Default)]
pub(super) struct Unknown {
    /// Whether only the type is printed, so that they can stay.
    pub(super) stays: bool,
    is_for_script: bool,
    replaced: usize,
    /// The attributes that fail in blocks that Terraform may leave out.
    skipped: usize,
    /// An error for each variable that lacks a value. In a whole file, it fails only its attributes.
    unset: Diagnostics,
    unset_names: BTreeSet<String>,
}

impl Unknown {
    pub(super) fn new(args: &Args) -> Self {
        Self { stays: args.show_type, is_for_script: args.is_for_script(), ..Self::default() }
    }

    /// Evaluates the user's expression. Unlike a file, it gives a script no part of an unknown result.
    pub(super) fn inspect(
        &mut self,
        context: &mut Context,
        expression: &Expression,
    ) -> Result<Value, Diagnostics> {
        let value = context.inspect(expression)?;
        let value = self.replaced(context, expression, &value);
        if !self.unset.is_empty() {
            return Err(std::mem::take(&mut self.unset));
        }
        let messages = self.messages();
        if messages.has_errors() { Err(messages) } else { Ok(value) }
    }

    fn replaced(&mut self, context: &Context, expression: &Expression, value: &Value) -> Value {
        if self.stays {
            return value.clone();
        }
        replace_unknown(value, &mut |path, unknown| match &context.causes(expression, path)[..] {
            [] => unknown.clone(),
            causes => self.placeholder(causes),
        })
    }

    pub(super) fn placeholder(&mut self, causes: &[Cause]) -> Value {
        let Some(text) = unset_placeholder(causes) else {
            self.replaced += 1;
            return self.stand_in(&placeholder(causes));
        };
        for cause in causes {
            if self.unset_names.insert(cause.address.clone()) {
                self.unset.push(unset(cause));
            }
        }
        self.stand_in(&text)
    }

    fn stand_in(&self, placeholder: &str) -> Value {
        if self.stays || self.is_for_script { Value::dynamic() } else { Value::string(placeholder) }
    }

    /// Leaves out what the errors of [`Self::messages`] are about.
    pub(super) fn rest_of(&self, value: Value) -> Value {
        if self.is_for_script && self.messages().has_errors() {
            known_part(&value).unwrap_or(value)
        } else {
            value
        }
    }

    /// Evaluates an attribute of a block. If the block may have no instance, a placeholder replaces a failure.
    pub(super) fn evaluate_for(
        &mut self,
        instances: Instances,
        context: &mut Context,
        expression: &Expression,
    ) -> Result<Value, Diagnostics> {
        let errors = match context.evaluate(expression) {
            Ok(value) => return Ok(self.replaced(context, expression, &value)),
            Err(errors) => errors,
        };
        let is_static = errors.iter().any(|error| STATIC_ERRORS.contains(&error.code));
        let placeholder = match instances {
            Instances::None if !is_static => "(no value: the block has no instances)",
            Instances::Unknown if !is_static => "(no value: it fails if the block has an instance)",
            _ => return Err(errors),
        };
        self.skipped += 1;
        Ok(self.stand_in(placeholder))
    }

    pub(super) fn messages(&self) -> Diagnostics {
        let mut messages = Diagnostics::new();
        // The rest of the result is printed, but the command fails.
        messages.extend(self.unset.iter().cloned());
        if self.replaced > 0 {
            let why = "Strata runs no provider and reads no state";
            messages.push(self.about(&count(self.replaced, "unknown value")).note(why));
        }
        if self.skipped > 0 {
            let why = "Terraform does not evaluate a block without instances";
            messages.push(self.about(&count(self.skipped, "failing attribute")).note(why));
        }
        messages
    }

    fn about(&self, parts: &str) -> Diagnostic {
        if self.is_for_script {
            Diagnostic::error(PLACEHOLDER, format!("the result has {parts}"))
                .hint("`--format table` shows a placeholder for each")
        } else {
            Diagnostic::warning(PLACEHOLDER, format!("the result has placeholders for {parts}"))
        }
    }
}

/// Drops the unknown members of maps. A list with an unknown element goes whole, because the others would move.
fn known_part(value: &Value) -> Option<Value> {
    if !value.contains_unknown() {
        return Some(value.clone());
    }
    let (inner, marks) = value.unmark();
    let part = if let Some(map) = inner.as_map() {
        let members = map.iter().filter_map(|entry| Some((entry.key, known_part(&entry.value)?)));
        Value::object(members.collect::<Map>())
    } else {
        Value::tuple(inner.as_seq()?.iter().map(known_part).collect::<Option<Vec<_>>>()?)
    };
    Some(part.marked(marks))
}

fn unset(cause: &Cause) -> Diagnostic {
    let name = cause.address.trim_start_matches("var.");
    Diagnostic::error("eval-unset", format!("`{}` has no value", cause.address))
        .at(cause.span, "")
        .hint(format!("set it with `-var {name}=…`, `-var-file=FILE` or `TF_VAR_{name}`"))
}
