//! Renders `resources_jet_file`.

use std::sync::Arc;

use strata_codec::{Limits, span, yaml};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_value::Value;

use super::inputs::Inputs;
use super::{JET_FILE, resource_error};
use crate::document::slips;
use crate::environment::Environment;
use crate::jet::{Delimiters, Template};

/// Renders the file and parses the result as YAML. Also returns the rendered source, for locations.
pub(super) fn resources(
    path: &Value,
    inputs: &Inputs<'_>,
    environment: &Environment<'_>,
    warnings: &mut Diagnostics,
) -> Result<(Value, Arc<SourceFile>), Diagnostics> {
    let name = path.as_str().unwrap_or_default();
    let text = inputs.world.read_file(name).map_err(|reason| {
        Diagnostic::error(JET_FILE, format!("`resources_jet_file`: {reason}"))
            .at(span(path.origin()), "")
            .hint("the path is relative to the directory of the manifest")
    })?;
    if text.contains_marks() {
        let message = format!("cannot read resources from `{name}` because it is secret");
        return Err(resource_error(message, path.origin()).into());
    }
    let template = inputs.sources.add(name, text.as_str().unwrap_or_default().into());
    let rendered = Template::parse(&template, &Delimiters::default())
        .and_then(|template| template.render(environment))
        .map_err(|error| Diagnostics::from(*error))?;
    let Some(rendered) = rendered.as_str() else {
        let message =
            format!("cannot read resources from `{name}` because its output depends on a secret");
        return Err(resource_error(message, path.origin())
            .hint("refer to secrets inside fields, for example `${ Data.password }`")
            .into());
    };
    if rendered.trim().is_empty() {
        return Err(Diagnostic::error(JET_FILE, format!("`{name}` produced no output"))
            .at(span(path.origin()), "")
            .note("a `range` over an empty list prints nothing")
            .hint("make it produce at least one resource")
            .into());
    }
    let file = inputs.sources.add(format!("{name} (rendered)"), rendered.into());
    let mut document = yaml::read(&file, yaml::Profile::Goccy, &Limits::default())?;
    document.warnings.extend(slips::later_documents(&document, JET_FILE, &file));
    inputs.report(&document.warnings, warnings)?;
    Ok((document.value, file))
}
