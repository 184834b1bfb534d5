//! Decides whether the argument is an expression, a template or a file.

use std::path::Path;
use std::sync::Arc;

use strata_codec::decode;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_eval::Scope;
use strata_syntax::Parsed;
use strata_value::Value;

use super::Args;
use crate::evaluation::{Text, begins_body, evaluate, json_body, native_body};
use crate::input::{self, Notation};

pub(super) struct Input {
    file: Arc<SourceFile>,
    text: Text,
    /// The format that the file extension implies.
    notation: Option<Notation>,
    /// The argument looks like a file name, but no such file exists.
    looks_like_file: bool,
}

impl Input {
    pub(super) fn of(args: &Args, sources: &SourceMap) -> Result<Self, Diagnostics> {
        let text = if args.template { Text::Template } else { Text::Expression };
        let given = args.input.as_deref().unwrap_or_default();
        let names_file = |notation| matches!(notation, Notation::Hcl | Notation::Json);
        let named = Notation::of_path(Path::new(given)).filter(|n| names_file(*n));
        // No expression starts like `/dev/fd/63` or `./main`.
        let is_path = given.starts_with(['/', '.']) && Path::new(given).exists();
        let is_file = given == "-" || is_path || named.is_some() && Path::new(given).is_file();
        let path = args.file.as_deref().or(is_file.then_some(Path::new(given)));
        let Some(path) = path else {
            let file = sources.add("<expression>", given.into());
            return Ok(Self { file, text, notation: None, looks_like_file: named.is_some() });
        };
        let name = input::name(path);
        let bytes = input::bytes(path).map_err(|error| *error)?;
        let file = sources.add(name.as_str(), decode(&name, bytes)?);
        file.hide_values_of_data();
        let notation = Notation::of_path(path).filter(|n| names_file(*n) && !args.template);
        Ok(Self { file, text, notation, looks_like_file: false })
    }

    pub(super) fn value(&self, scope: &Scope<'_>) -> Result<Value, Diagnostics> {
        self.evaluated(scope).map_err(|errors| {
            let mut explained = Diagnostics::new();
            explained.extend(errors.into_iter().map(|error| self.explained(error)));
            explained
        })
    }

    /// The start of the text decides between a body and an expression. The file extension breaks
    /// ties.
    fn evaluated(&self, scope: &Scope<'_>) -> Result<Value, Diagnostics> {
        let source = self.file.text();
        if self.notation == Some(Notation::Json) {
            return json_body(&Parsed::json(Arc::clone(&self.file)), true, scope);
        }
        let tree = self.text.parse(source);
        if self.text == Text::Expression && !tree.errors().is_empty() {
            let body = Parsed::body(Arc::clone(&self.file));
            if self.notation == Some(Notation::Hcl) || begins_body(&body) {
                return native_body(&body, scope);
            }
        }
        evaluate(&tree, &self.file, scope)
    }

    /// Adds advice about this command's options.
    fn explained(&self, error: Diagnostic) -> Diagnostic {
        let error = match self.missing_variable(&error) {
            Some(name) => error.hint(format!("set it with `--var '{name}=…'` or `--vars FILE`")),
            None => error,
        };
        if self.looks_like_file {
            return error.note(format!("there is no file `{}` either", self.file.text()));
        }
        error
    }

    /// Returns the name of an unknown variable, unless the error already has help.
    fn missing_variable<'s>(&'s self, error: &Diagnostic) -> Option<&'s str> {
        let span = error.primary.as_ref()?.span;
        let is_missing = error.code == "hcl-unknown-variable" && error.hint.is_none();
        let offset = |address: u32| address.checked_sub(self.file.base()).map(|at| at as usize);
        self.file.text().get(offset(span.start)?..offset(span.end)?).filter(|_| is_missing)
    }
}
