//! Block schemas and their literal arguments.

use std::sync::LazyLock;

use strata_diagnostics::Diagnostic;
use strata_eval::Scope;
use strata_eval::body::Attribute;
use strata_syntax::schema::Schema;
use strata_value::Value;

use crate::outline::CONTROL_ARGUMENTS;

pub(super) static FILE: LazyLock<Schema> = LazyLock::new(|| {
    Schema::new()
        .block("variable", ["name"])
        .block("locals", [""; 0])
        .block("output", ["name"])
        .block("resource", ["type", "name"])
        .block("module", ["name"])
});

pub(super) static VARIABLE: LazyLock<Schema> = LazyLock::new(|| {
    Schema::new()
        .required("type")
        .optional("default")
        .optional("nullable")
        .optional("sensitive")
        .optional("description")
        .block("validation", [""; 0])
});

pub(super) static VALIDATION: LazyLock<Schema> =
    LazyLock::new(|| Schema::new().required("condition").required("error_message"));

pub(super) static OUTPUT: LazyLock<Schema> = LazyLock::new(|| {
    Schema::new().required("value").optional("type").optional("sensitive").optional("description")
});

pub(super) static RESOURCE: LazyLock<Schema> = LazyLock::new(|| {
    Schema::new()
        .optional("for_each")
        .optional("count")
        .optional("depends_on")
        .block("control", [""; 0])
});

pub(super) static CONTROL: LazyLock<Schema> =
    LazyLock::new(|| CONTROL_ARGUMENTS.into_iter().fold(Schema::new(), Schema::optional));

pub(super) static CALL: LazyLock<Schema> = LazyLock::new(|| {
    Schema::new()
        .required("source")
        .optional("for_each")
        .optional("count")
        .optional("depends_on")
        .block("control", [""; 0])
});

/// Evaluates an argument without variables or functions.
pub(super) fn literal(argument: &Attribute<'_>, errors: &mut Vec<Diagnostic>) -> Option<Value> {
    argument.expression.evaluate(&Scope::new()).map_err(|found| errors.extend(found)).ok()
}

/// Reports an error and returns `false` if the argument is not a bool.
pub(super) fn literal_bool(argument: &Attribute<'_>, errors: &mut Vec<Diagnostic>) -> bool {
    let Some(value) = literal(argument, errors) else { return false };
    value.as_bool().unwrap_or_else(|| {
        errors.push(wrong_type(argument, "true or false"));
        false
    })
}

pub(super) fn literal_string(
    argument: &Attribute<'_>,
    errors: &mut Vec<Diagnostic>,
) -> Option<String> {
    let value = literal(argument, errors)?;
    let text = value.as_str().map(str::to_owned);
    if text.is_none() {
        errors.push(wrong_type(argument, "a quoted string"));
    }
    text
}

fn wrong_type(argument: &Attribute<'_>, wanted: &str) -> Diagnostic {
    Diagnostic::error("config-literal", format!("`{}` must be {wanted}", argument.name))
        .at(argument.expression.span(), "")
        .note("this argument is read before evaluation and is not converted")
}
