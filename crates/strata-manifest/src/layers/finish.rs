//! The last step for a host: applies the vars file and defaults, and checks that values are
//! complete.

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};
use strata_value::{Key, Marks, Path, Step, Value};

use super::inputs::Fixed;
use super::layer::Content;
use super::prefix::{NothingToRemove, Prefix, Slot};
use super::schema::Layer;
use super::select::Selection;
use super::{Inputs, Resolved};
use crate::failure::noting_limit;
use crate::limits::MAX_MISMATCHES;
use crate::types::{Mismatch, json_path};
use crate::{Failure, Variable};

impl Inputs<'_> {
    pub(super) fn finish(
        &self,
        prefix: &Prefix,
        selection: &Selection,
    ) -> Result<Resolved, Failure> {
        let mut errors = Diagnostics::new();
        let values = self.names.map_values(|at, _| {
            let variable = &self.variables[at];
            let slot = prefix.slots[at].as_deref();
            match (&self.fixed[at], slot) {
                (Some(Fixed::Vars(value)), slot) => secret_if(value, slot),
                (_, Some(slot)) => match slot.complete(variable, self.manifest.deep[at]) {
                    Ok(value) => secret_if(value, Some(slot)),
                    Err(mismatches) => {
                        let incomplete = |m| self.incomplete(variable, at, slot, m, selection);
                        let found = mismatches.iter().map(incomplete).collect();
                        errors.extend(noting_limit(found, MAX_MISMATCHES));
                        Value::NULL
                    }
                },
                (Some(Fixed::Default(value)), None) => value.clone(),
                (None, None) => {
                    errors.push(unset(variable));
                    Value::NULL
                }
            }
        });
        if errors.is_empty() {
            Ok(Resolved { values })
        } else {
            Err(Failure::of_configuration(errors))
        }
    }

    /// Reports a member that no layer sets. It has no location in a layer, so the error points at
    /// the type.
    #[cold]
    fn incomplete(
        &self,
        variable: &Variable,
        at: usize,
        slot: &Slot,
        mismatch: &Mismatch,
        selection: &Selection,
    ) -> Diagnostic {
        let hidden = variable.sensitive || slot.is_secret;
        let name = variable.name.to_string();
        let location = if hidden { variable.span } else { mismatch.declared };
        let error = mismatch.diagnostic("manifest-incomplete", &name, location, hidden);
        if hidden {
            return error;
        }
        let supplied = |content: &Content| {
            let value = content.values.iter().find(|(of, _)| *of == at);
            value.is_some_and(|(_, value)| mismatch.path.get(value).is_some())
        };
        let from: Vec<&str> = selection
            .layers
            .iter()
            .filter(|(_, content)| supplied(content))
            .map(|(at, _)| self.manifest.layers[*at].template.text())
            .collect();
        error.note(format!("the other members come from `{}`", from.join("`, `")))
    }

    #[cold]
    pub(super) fn nothing_to_remove(
        &self,
        below: &Prefix,
        layer: &Layer,
        nothing: &NothingToRemove<'_>,
    ) -> Failure {
        let removal = nothing.removal;
        let variable = &self.variables[removal.variable];
        let slot = below.slots[removal.variable].as_deref();
        let hidden = variable.sensitive || slot.is_some_and(|slot| slot.is_secret);
        let layer = layer.template.text();
        let error = Diagnostic::error(
            "manifest-remove",
            format!("the layer `{layer}` removes a member that does not exist"),
        )
        .at(span(removal.origin), "")
        .note("removals apply to the lower layers, in order, before their own layer is merged");
        let name = variable.name.to_string();
        let fallback = "fix the path, or delete it from `remove`";
        let error = if hidden {
            error.path(json_path(&name, &Path::ROOT)).hint(fallback).hide_source()
        } else {
            let close = slot.and_then(|slot| close_member(&slot.data, &removal.path));
            let hint =
                close.map_or(fallback.to_owned(), |close| format!("did you mean `{close}`?"));
            let path = removal.path.iter().copied().map(Step::Key).collect();
            error.path(json_path(&name, &path)).hint(hint)
        };
        Failure::of_configuration(error)
    }
}

/// Marks the value if an encrypted layer set its variable.
fn secret_if(value: &Value, slot: Option<&Slot>) -> Value {
    let is_secret = slot.is_some_and(|slot| slot.is_secret);
    if is_secret { value.clone().marked(Marks::SENSITIVE) } else { value.clone() }
}

/// Suggests a replacement for the first name in `path` that does not exist.
fn close_member<'v>(value: &'v Value, path: &[Key]) -> Option<&'v str> {
    let mut value = value;
    for name in path {
        let map = value.as_map()?;
        let Some(next) = map.get(*name) else {
            return did_you_mean(name.as_str()?, map.iter().filter_map(|entry| entry.key.as_str()));
        };
        value = next;
    }
    None
}

#[cold]
fn unset(variable: &Variable) -> Diagnostic {
    Diagnostic::error("manifest-unset", format!("the variable `{}` has no value", variable.name))
        .at(variable.span, "declared here without a default")
        .hint("set it in a layer (`--data-hierarchy`) or with `--var-file`, or give it a `default`")
}
