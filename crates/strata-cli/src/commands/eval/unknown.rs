//! Decides what becomes of the values that only Terraform can know.

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_terraform::{Cause, Expression, Source};
use strata_value::Value;

use crate::evaluation::{Context, placeholder, replace_unknown};
use crate::output::brief::count;

/// The output formats have no unknown value, so a string that names its causes replaces it.
#[derive(Default)]
pub(super) struct Unknown {
    /// Whether only the type is printed, so that they can stay.
    pub(super) stays: bool,
    replaced: usize,
}

impl Unknown {
    /// Evaluates an expression. A variable without a value is an error, because the user can set it.
    pub(super) fn evaluate(
        &mut self,
        context: &mut Context,
        expression: &Expression,
    ) -> Result<Value, Diagnostics> {
        let value = context.evaluate(expression)?;
        if self.stays {
            return Ok(value);
        }
        let mut errors = Diagnostics::new();
        let value = replace_unknown(&value, &mut |path, unknown| {
            let causes = context.causes(expression, path);
            causes
                .iter()
                .filter(|it| it.source == Source::Variable)
                .for_each(|it| errors.push_once(unset(it)));
            if causes.is_empty() {
                return unknown.clone();
            }
            self.replaced += 1;
            Value::string(placeholder(&causes))
        });
        if errors.is_empty() { Ok(value) } else { Err(errors) }
    }

    pub(super) fn warning(&self) -> Option<Diagnostic> {
        let message =
            format!("the result has placeholders for {}", count(self.replaced, "unknown value"));
        let warning = Diagnostic::warning("eval-placeholder", message)
            .note("Strata runs no provider and reads no state");
        Some(warning).filter(|_| self.replaced > 0)
    }
}

fn unset(cause: &Cause) -> Diagnostic {
    let name = cause.address.trim_start_matches("var.");
    Diagnostic::error("eval-unset", format!("`{}` has no value", cause.address))
        .at(cause.span, "")
        .hint(format!("set it with `-var {name}=…`, `-var-file=FILE` or `TF_VAR_{name}`"))
}
