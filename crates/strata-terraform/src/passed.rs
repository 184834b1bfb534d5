//! Passes the inputs of a unit to variables. Terragrunt puts a string into `TF_VAR_…` as it is, and all else as JSON.

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile, SourceMap, Span};
use strata_value::{Entry, Map, Value};

use crate::VariableFile;
use crate::functions::json_text;
use crate::inputs::of_text;
use crate::located::{located, span_in};
use crate::terragrunt::Handover;
use crate::traces::Traces;
use crate::variable::{Assigned, Variable};

/// Without a declaration, the value stays as it is.
pub(crate) fn passed(
    value: &Value,
    variable: Option<&Variable>,
    traces: &mut Traces,
) -> Result<Assigned, Diagnostics> {
    let span = strata_codec::span(value.origin());
    let (plain, marks) = value.unmark_deep();
    let takes_text = variable.is_some_and(Variable::takes_text);
    let passed = match (variable, plain.as_str()) {
        // Its text may stand for any type.
        _ if !plain.is_known() => Value::dynamic().marked(marks).at(value.origin()),
        _ if takes_text && plain.contains_unknown() => traces.joined(&[value]),
        (Some(variable), Some(text)) if !takes_text => {
            let parsed = of_text(variable, &SourceFile::new("", text));
            let parsed = parsed.map_err(|errors| at(errors, span))?.value;
            located(&parsed, &|_| span).marked(marks)
        }
        (_, None) if takes_text && !plain.is_null() => {
            json_text(&plain).marked(marks).at(value.origin())
        }
        _ => located(value, &|path| span_in(value, path, span)),
    };
    Ok(Assigned { value: passed, span })
}

/// Sorts the inputs by the files that their values are written in, the lowest first.
pub(crate) fn input_files(unit: &Handover, sources: &SourceMap) -> Vec<VariableFile> {
    let mut all: Vec<(Arc<SourceFile>, Vec<Entry>)> = Vec::new();
    for (own, layer) in &unit.layers {
        let start = all.len();
        for Entry { key, value, .. } in layer {
            let file = value.origin().address().and_then(|it| sources.file_at(it));
            let file = file.unwrap_or_else(|| Arc::clone(own));
            let entry = Entry { key: *key, key_origin: value.origin(), value: value.clone() };
            match all[start..].iter_mut().find(|(it, _)| it.name() == file.name()) {
                Some((_, entries)) => entries.push(entry),
                None => all.push((file, vec![entry])),
            }
        }
    }
    let kind = VariableFile::INPUTS;
    let file = |(source, entries)| VariableFile { source, kind, values: Map::new(entries) };
    all.into_iter().map(file).collect()
}

fn at(errors: Diagnostics, span: Span) -> Diagnostics {
    errors.into_iter().map(|it| it.at(span, "Terragrunt passes this string as code")).collect()
}
