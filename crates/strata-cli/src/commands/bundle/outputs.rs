//! Selects the value that `strata bundle output` prints.

use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};
use strata_manifest::Output;
use strata_value::{Map, Marks, Value};

use crate::output::{Format, as_answer};
use crate::report::Status;

/// Returns one output, or a map of all.
pub(super) fn select(
    outputs: &[Output],
    name: Option<&str>,
    reveal: bool,
    format: Format,
) -> Result<Value, (Diagnostics, Status)> {
    let shown = |output: &Output| {
        (reveal || !output.value.contains_marks()).then(|| output.value.unmark_deep().0)
    };
    let Some(name) = name else {
        if !reveal && format.is_bare() {
            let all: Map = outputs.iter().map(|it| (it.name, it.value.clone())).collect();
            return as_answer(&Value::object(all), Marks::NONE, format)
                .map_err(|errors| (errors, Status::Invalid));
        }
        let hidden = || Value::text("(sensitive)");
        let all = outputs.iter().map(|output| (output.name, shown(output).unwrap_or_else(hidden)));
        return Ok(Value::object(all.collect::<Map>()));
    };
    let output = outputs.iter().find(|output| output.name.as_str() == Some(name));
    let output = output.ok_or_else(|| (unknown(outputs, name).into(), Status::NotFound))?;
    // A script would take a placeholder for the password.
    shown(output).ok_or_else(|| {
        let error = Diagnostic::error("bundle-output", format!("the output `{name}` is sensitive"));
        (error.hint("pass `--reveal` to print it").into(), Status::Invalid)
    })
}

fn unknown(outputs: &[Output], name: &str) -> Diagnostic {
    let error = Diagnostic::error("bundle-output", format!("the bundle has no output `{name}`"));
    match did_you_mean(name, outputs.iter().filter_map(|output| output.name.as_str())) {
        Some(close) => error.hint(format!("did you mean `{close}`?")),
        None => error.hint("leave out the name to print all outputs"),
    }
}
