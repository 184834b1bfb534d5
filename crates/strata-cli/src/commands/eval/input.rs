//! Decides whether the argument is an expression, a template or a file.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_edit::convert::Dialect;
use strata_files::Disk;
use strata_files::path::PathExt as _;
use strata_syntax::json::ValueKind;
use strata_syntax::{Parsed, schema};
use strata_terraform::{Expression, Secrets};
use strata_value::{Key, Map, Value};

use super::instances::OptionalBlocks;
use super::repeated;
use super::unknown::Unknown;
use super::{Args, explain};
use crate::evaluation::{Context, Place, Text, begins_body, compile, json_body, native_body};
use crate::input::{self, Notation};
use crate::output::derivation::Step;
use crate::report::usage;

pub(super) struct Input {
    file: Arc<SourceFile>,
    text: Text,
    /// The format that the file extension implies.
    notation: Option<Notation>,
    /// The argument looks like a file name, but no such file exists.
    looks_like_file: bool,
    /// The directory of a file of attributes and blocks.
    directory: Option<PathBuf>,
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
            return Ok(Self {
                file,
                text,
                notation: None,
                looks_like_file: named.is_some(),
                directory: None,
            });
        };
        let file = input::source(path, sources)?;
        file.hide_values_of_data();
        let notation = Notation::of_path(path).filter(|n| names_file(*n) && !args.template);
        let directory = notation.and(path.parent()).map(|it| Path::new(".").join(it));
        Ok(Self { file, text, notation, looks_like_file: false, directory })
    }

    pub(super) fn place(&self) -> Place<'_> {
        match &self.directory {
            None => Place::Within(Path::new(".")),
            Some(directory) if self.is_terraform() => Place::Within(directory),
            Some(directory) => Place::Beside(directory),
        }
    }

    fn is_terraform(&self) -> bool {
        Dialect::of_file(self.file.name()) == Some(Dialect::Terraform)
    }

    pub(super) fn value(
        &self,
        context: &mut Context,
        unknown: &mut Unknown,
    ) -> Result<Value, Diagnostics> {
        self.evaluated(context, unknown).map_err(|errors| {
            // Many attributes can fail on the same local.
            let mut explained = Diagnostics::new();
            errors.into_iter().for_each(|error| explained.push_once(self.explained(error)));
            explained
        })
    }

    /// Returns the input with all that it is computed from.
    pub(super) fn explanation(
        &self,
        reveal: bool,
        context: &mut Context,
    ) -> Result<Vec<Step>, Diagnostics> {
        if self.directory.is_some() {
            let message = "`--explain` needs an expression, not a file";
            return Err(usage(message, "for example: strata eval --explain local.name"));
        }
        let expression = compile(&self.text.parse(self.file.text()), &self.file)?;
        explain::steps(self.file.text(), &expression, reveal, context)
    }

    /// The start of the text decides between a body and an expression. The file extension breaks
    /// ties.
    fn evaluated(
        &self,
        context: &mut Context,
        unknown: &mut Unknown,
    ) -> Result<Value, Diagnostics> {
        if self.notation != Some(Notation::Json) {
            let tree = self.text.parse(self.file.text());
            let is_broken = self.text == Text::Expression && !tree.errors().is_empty();
            let body = is_broken.then(|| Parsed::body(Arc::clone(&self.file)));
            let Some(body) =
                body.filter(|it| self.notation == Some(Notation::Hcl) || begins_body(it))
            else {
                return unknown.inspect(context, &compile(&tree, &self.file)?);
            };
            return Ok(self.with_secrets_marked(&self.body(&body, context, unknown)?));
        }
        let document = Parsed::json(Arc::clone(&self.file));
        let mut optional = OptionalBlocks::default();
        if self.is_terraform() && document.errors().is_empty() {
            optional = OptionalBlocks::find(&repeated::in_json(&document), &self.file, context);
        }
        let value =
            json_body(&document, &mut |it| self.attribute(it, &optional, context, unknown))?;
        Ok(self.with_secrets_marked(&value))
    }

    fn with_secrets_marked(&self, file: &Value) -> Value {
        let of_module =
            |directory: &Path| Secrets::of_module(&Disk::unconfined(), &directory.slashed());
        match (Dialect::of_file(self.file.name()), &self.directory) {
            (Some(Dialect::Terraform), Some(directory)) => of_module(directory).mark_blocks(file),
            // Such a file often lies below its module, or the module is the working directory.
            (Some(Dialect::Variables), Some(directory)) => {
                let near = directory.ancestors().filter(|it| !it.as_os_str().is_empty());
                let modules = near.chain([Path::new(".")]).map(of_module);
                modules.fold(file.clone(), |file, secrets| secrets.mark_assignments(&file))
            }
            _ => Secrets::default().mark_blocks(file),
        }
    }

    fn body(
        &self,
        body: &Parsed,
        context: &mut Context,
        unknown: &mut Unknown,
    ) -> Result<Value, Diagnostics> {
        let mut optional = OptionalBlocks::default();
        if self.is_terraform() && body.errors().is_empty() {
            optional = OptionalBlocks::find(&repeated::in_native(body), &self.file, context);
        }
        native_body(body, &mut |syntax| self.attribute(syntax, &optional, context, unknown))
    }

    /// In JSON, one value holds whole blocks. Around an optional one, this evaluates each part by itself.
    fn attribute(
        &self,
        syntax: schema::Expression<'_>,
        optional: &OptionalBlocks,
        context: &mut Context,
        unknown: &mut Unknown,
    ) -> Result<Value, Diagnostics> {
        if let schema::Expression::Json(value) = syntax
            && optional.overlap(&value.range())
        {
            let mut part =
                |it| self.attribute(schema::Expression::Json(it), optional, context, unknown);
            let has_literal_keys = value.properties().all(|it| !it.name().contains('{'));
            match value.kind() {
                ValueKind::Array => {
                    return value
                        .elements()
                        .map(part)
                        .collect::<Result<Vec<_>, _>>()
                        .map(Value::tuple);
                }
                ValueKind::Object if has_literal_keys => {
                    let entries =
                        value.properties().map(|it| Ok((Key::new(&it.name()), part(it.value())?)));
                    return entries.collect::<Result<Map, _>>().map(Value::object);
                }
                _ => {}
            }
        }
        let instances = optional.instances_at(syntax.range().start);
        unknown.evaluate_for(instances, context, &Expression::new(syntax, &self.file))
    }

    /// Adds advice about this command's options.
    fn explained(&self, error: Diagnostic) -> Diagnostic {
        let error = match self.missing_variable(&error) {
            Some(name) => error.hint(format!("set it with `--var '{name}=…'` or `--scope FILE`")),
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
