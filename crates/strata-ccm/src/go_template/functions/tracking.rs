//! Passes [missing values](strata_expr::missing) through the functions.

use strata_expr::missing::{Missing, or_stand_in};
use strata_value::Value;

use super::{Call, Function, decimal, encoding, numbers, patterns, strings};
use crate::go_template::Result;

/// What a function does with its arguments.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Treatment {
    /// Tests them or moves them around, as `default` and `list` do.
    Carries,
    /// Compares or counts them.
    Measures,
    /// Writes them as JSON, which has a null.
    Serializes,
    /// Makes a string or a number of them.
    Converts,
}

/// Calls a function so that a result that is computed from a missing value is missing too.
pub(super) fn run(function: &Function, call: &Call<'_>) -> Result<Value> {
    let treatment = treatment(function.name);
    if treatment == Treatment::Carries || is_test_for_nil(call) {
        return (function.run)(call);
    }
    let stand_ins: Vec<Value> = call.arguments.iter().map(or_stand_in).collect();
    let inner = Call::new(call.name, &stand_ins, call.environment, call.state);
    let result = (function.run)(&inner)?.marked(inner.marks());
    for argument in call.arguments {
        let missing = match treatment {
            Treatment::Carries | Treatment::Measures => Missing::of(argument),
            Treatment::Serializes => Missing::within(&call.open_deep(argument)?),
            Treatment::Converts => Missing::in_text_of(&call.open_deep(argument)?),
        };
        if let Some(missing) = missing {
            return Ok(missing.pass_on(result));
        }
    }
    Ok(result)
}

fn is_test_for_nil(call: &Call<'_>) -> bool {
    let is_nil = |value: &Value| value.is_null() && Missing::of(value).is_none();
    matches!(call.name, "eq" | "ne") && call.arguments.iter().any(is_nil)
}

fn treatment(name: &str) -> Treatment {
    let converting =
        [decimal::TABLE, encoding::TABLE, numbers::TABLE, patterns::TABLE, strings::TABLE];
    match name {
        "eq" | "ne" | "lt" | "le" | "gt" | "ge" | "len" | "has" => Treatment::Measures,
        "toJson" | "toPrettyJson" | "toRawJson" => Treatment::Serializes,
        "print" | "println" | "printf" | "join" | "toStrings" | "sortAlpha" => Treatment::Converts,
        _ if converting.into_iter().flatten().any(|function| function.name == name) => {
            Treatment::Converts
        }
        _ => Treatment::Carries,
    }
}
