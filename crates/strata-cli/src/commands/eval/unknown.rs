//! Decides what becomes of the values that only Terraform can know.

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_terraform::{Cause, Expression};
use strata_value::Value;

use super::instances::Instances;
use crate::evaluation::{Context, placeholder, replace_unknown, unset_placeholder};
use crate::output::brief::count;

/// The errors that Terraform also reports for a block without instances.
const STATIC_ERRORS: [&str; 4] =
    ["module-undeclared", "module-cycle", "hcl-unknown-variable", "hcl-unknown-function"];

/// The output formats have no unknown value, so a string that names its causes replaces it.
#[derive(Default)]
pub(super) struct Unknown {
    /// Whether only the type is printed, so that they can stay.
    pub(super) stays: bool,
    replaced: usize,
    /// The attributes that fail in blocks that Terraform may leave out.
    skipped: usize,
    /// An error for each variable that lacks a value. In a whole file, it fails only its attributes.
    unset: Diagnostics,
    unset_names: BTreeSet<String>,
}

impl Unknown {
    /// Evaluates the user's expression. A variable without a value is an error if nothing else is in the way.
    pub(super) fn inspect(
        &mut self,
        context: &mut Context,
        expression: &Expression,
    ) -> Result<Value, Diagnostics> {
        let value = context.inspect(expression)?;
        let value = self.replaced(context, expression, &value);
        if self.unset.is_empty() { Ok(value) } else { Err(std::mem::take(&mut self.unset)) }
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
            return Value::string(placeholder(causes));
        };
        for cause in causes {
            if self.unset_names.insert(cause.address.clone()) {
                self.unset.push(unset(cause));
            }
        }
        Value::string(text)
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
        Ok(if self.stays { Value::dynamic() } else { Value::string(placeholder) })
    }

    pub(super) fn warnings(&self) -> Diagnostics {
        let mut warnings = Diagnostics::new();
        // The rest of the result is printed, but the command fails.
        warnings.extend(self.unset.iter().cloned());
        for (number, what, why) in [
            (self.replaced, "unknown value", "Strata runs no provider and reads no state"),
            (
                self.skipped,
                "failing attribute",
                "Terraform does not evaluate a block without instances",
            ),
        ] {
            if number > 0 {
                let message = format!("the result has placeholders for {}", count(number, what));
                warnings.push(Diagnostic::warning("eval-placeholder", message).note(why));
            }
        }
        warnings
    }
}

fn unset(cause: &Cause) -> Diagnostic {
    let name = cause.address.trim_start_matches("var.");
    Diagnostic::error("eval-unset", format!("`{}` has no value", cause.address))
        .at(cause.span, "")
        .hint(format!("set it with `-var {name}=…`, `-var-file=FILE` or `TF_VAR_{name}`"))
}
