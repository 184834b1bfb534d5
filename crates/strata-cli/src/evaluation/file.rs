//! Reads the files of `--scope`.

use std::path::Path;

use strata_codec::{Limits, yaml};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap, Span};
use strata_eval::{Compiler, DataError, of_data};
use strata_syntax::{Parsed, json, parse_body, schema};
use strata_value::{Map, Value};

use super::{begins_body, json_body, native_body, run};
use crate::input::{self, Notation};

/// Strings in JSON and YAML are literal. HCL expressions may call functions, but see no variables.
pub(super) fn variables(path: &Path, sources: &SourceMap) -> Result<Map, Diagnostics> {
    let file = input::source(path, sources)?;
    file.hide_values();
    let text = file.text().as_ref();
    let scope = super::functions_alone();
    let evaluate = &mut |expression: schema::Expression<'_>| {
        let mut compiler = Compiler::new(&file).without_templates();
        let root = compiler.add(expression);
        run(&compiler.finish(root), &scope)
    };
    let value = match Notation::of_path(path).unwrap_or_else(|| notation_of(text)) {
        Notation::Hcl => native_body(&Parsed::body(file.clone()), evaluate)?,
        Notation::Json => json_body(&Parsed::json(file.clone()), evaluate)?,
        Notation::Yaml => yaml(&file)?,
    };
    Ok(value.as_map().cloned().unwrap_or_default())
}

/// Detects the format when there is no file extension, as for standard input.
fn notation_of(text: &str) -> Notation {
    if text.trim_start().starts_with('{') && json::parse(text).errors().is_empty() {
        Notation::Json
    } else if begins_body(&parse_body(text)) {
        Notation::Hcl
    } else {
        Notation::Yaml
    }
}

/// Warnings are errors here, because they mean that data was lost or misread.
fn yaml(file: &SourceFile) -> Result<Value, Diagnostics> {
    let document = yaml::read(file, yaml::Profile::Core, &Limits::default())?.without_warnings()?;
    if document.documents > 1 {
        let message = format!("`{}` contains {} documents", file.name(), document.documents);
        return Err(Diagnostic::error("vars-documents", message)
            .hint("put each document in its own file, and pass each with `--scope`")
            .into());
    }
    let data = &document.value;
    if data.as_map().is_none() && !data.is_null() {
        return Err(no_variables(data, file).into());
    }
    of_data(data).map_err(|error| no_value(&error).into())
}

fn no_value(error: &DataError) -> Diagnostic {
    let location = error.origin.address().map_or(Span::NONE, Span::at);
    let found = Diagnostic::error("vars-data", error.problem.to_string()).at(location, "");
    let found = found.hint("quote the value, or remove it");
    if error.path.is_empty() { found } else { found.path(error.path.to_string()) }
}

fn no_variables(data: &Value, file: &SourceFile) -> Diagnostic {
    Diagnostic::error("vars-names", format!("`{}` is not a map of variables", file.name()))
        .at(file.span(0..0), format!("this is {}", data.kind_phrase()))
        .hint("write names and values, for example `port: 80`")
}
