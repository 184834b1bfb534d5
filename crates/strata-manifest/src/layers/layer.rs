//! Checks a layer or vars file against the declared variables.

use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, Span, did_you_mean};
use strata_value::{Key, Map, Origin, Step, Value};

use super::data::{self, Data};
use super::usage::Usage;
use crate::Variables;
use crate::failure::noting_limit;
use crate::limits::MAX_MISMATCHES;
use crate::types::{Extent, Form, Problem};

/// The values in a file. Secrets are not marked yet, so this must never be printed.
#[derive(Default)]
pub(super) struct Content {
    /// Variable indices and their raw values.
    pub(super) values: Vec<(usize, Value)>,
    /// The same by name, with the locations of the names.
    pub(super) map: Map,
    /// The file, if it was kept.
    pub(super) source: Option<Arc<SourceFile>>,
    pub(super) usage: Usage,
    pub(super) is_secret: bool,
}

#[derive(Clone, Copy)]
pub(super) struct Rules<'a> {
    pub(super) variables: &'a Variables,
    /// Whether each variable's objects may be partial.
    pub(super) partial: &'a [bool],
    pub(super) is_secret: bool,
    /// `false` for the vars file, which is never merged.
    pub(super) is_layer: bool,
    /// Variables that another file makes secret. Errors must not name their members.
    pub(super) secret_elsewhere: &'a [usize],
}

impl Rules<'_> {
    /// Reads a file and reports every mismatch. Errors have locations only if the file is in a
    /// source map.
    pub(super) fn read(self, file: &SourceFile) -> Result<Content, Diagnostics> {
        let data = data::read(file)?;
        if !self.is_secret && self.is_encrypted(&data.map) {
            return Err(encrypted(file, self.is_layer).into());
        }
        self.content(data)
    }

    pub(super) fn content(self, data: Data) -> Result<Content, Diagnostics> {
        let mut values = Vec::with_capacity(data.map.len());
        let mut errors = Diagnostics::new();
        for entry in &data.map {
            match self.variables.position(entry.key) {
                Some(at) => {
                    self.check(at, &entry.value, &mut errors);
                    values.push((at, entry.value.clone()));
                }
                None => errors.push(unknown_variable(self.variables, entry.key, entry.key_origin)),
            }
        }
        if !errors.is_empty() {
            return Err(errors);
        }
        let Data { map, usage } = data;
        Ok(Content { values, map, source: None, usage, is_secret: self.is_secret })
    }

    /// Detects `sops` metadata under the key `sops`. A variable may have that name too, but the
    /// metadata always includes `lastmodified` (getsops/sops, stores/stores.go, `Metadata`).
    fn is_encrypted(self, map: &Map) -> bool {
        let name = Key::new("sops");
        map.get(name).and_then(Value::as_map).is_some_and(|metadata| {
            self.variables.position(name).is_none() || metadata.get("lastmodified".into()).is_some()
        })
    }

    fn check(self, at: usize, value: &Value, errors: &mut Diagnostics) {
        let variable = &self.variables[at];
        let extent = if self.partial[at] { Extent::Partial } else { Extent::Whole };
        let hidden = variable.sensitive || self.is_secret || self.secret_elsewhere.contains(&at);
        let name = variable.name.to_string();
        let mut found = Vec::new();
        for mismatch in variable.check(value, extent, Form::Data) {
            let mut error = mismatch.diagnostic("manifest-type", &name, Span::NONE, hidden);
            if !hidden
                && matches!(mismatch.problem, Problem::Kind(..))
                && let Some(conversion_hint) =
                    variable.ty.conversion_hint(value, mismatch.path.steps())
            {
                error = error.hint(conversion_hint);
            }
            let is_part = matches!(mismatch.problem, Problem::Missing(_))
                && mismatch.path.steps().iter().all(|step| matches!(step, Step::Key(_)));
            found.push(if is_part && self.is_layer && extent == Extent::Whole {
                error.note(format!(
                    "the layer replaces all of `{name}`; to merge it with the layers below, write `merge: {{{name}: deep}}` in the manifest"
                ))
            } else {
                error
            });
        }
        errors.extend(noting_limit(found, MAX_MISMATCHES));
    }
}

#[cold]
fn encrypted(file: &SourceFile, is_layer: bool) -> Diagnostic {
    Diagnostic::error("sops-encrypted", format!("`{}` is encrypted with `sops`", file.name()))
        .at(file.span(0..0), "")
        .hint(if is_layer {
            "add `decrypt: sops` to this layer in the manifest"
        } else {
            "only layers can be decrypted; add the file to the manifest with `decrypt: sops`"
        })
}

#[cold]
pub(super) fn unknown_variable(variables: &Variables, name: Key, at: Origin) -> Diagnostic {
    let names = variables.iter().filter_map(|variable| variable.name.as_str());
    let hint = match name.as_str().and_then(|name| did_you_mean(name, names)) {
        Some(close) => format!("did you mean `{close}`?"),
        None => "declare it in a `variable` block of the root module, or remove it".to_owned(),
    };
    Diagnostic::error("manifest-variable", format!("there is no variable `{name}`"))
        .at(span(at), "")
        .hint(hint)
}
