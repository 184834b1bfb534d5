//! Date and time functions.

mod pattern;
mod timestamp;

use strata_go::time::parse_duration;
use strata_value::Value;

use self::timestamp::Timestamp;
use super::argument::text;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "formatdate",
        "Formats a timestamp.",
        &[
            Parameter::new(
                "format",
                ParameterType::String,
                "A format such as `YYYY-MM-DD hh:mm:ss`, `EEE, D MMM YYYY`, `H:mm aa` or `ZZZZZ`. Put literal letters in single quotes.",
            ),
            Parameter::new(
                "time",
                ParameterType::String,
                "An RFC 3339 timestamp such as `2018-01-02T23:12:01Z`.",
            ),
        ],
        Body::Fixed(ParameterType::String, format_date),
    ),
    Builtin::new(
        "timeadd",
        "Adds a duration to a timestamp.",
        &[
            Parameter::new("timestamp", ParameterType::String, "The timestamp (RFC 3339)."),
            Parameter::new(
                "duration",
                ParameterType::String,
                "A duration such as `1h30m` or `-1.5h`. The units are `h`, `m`, `s`, `ms`, `us` and `ns`.",
            ),
        ],
        Body::Fixed(ParameterType::String, time_add),
    )
    .nullable(),
];

pub(super) const TERRAFORM: &[Builtin] = &[Builtin::new(
    "timecmp",
    "Returns -1, 0 or 1 if the first timestamp is before, equal to or after the second.",
    &[
        Parameter::new("timestamp_a", ParameterType::String, "The first timestamp (RFC 3339)."),
        Parameter::new("timestamp_b", ParameterType::String, "The second timestamp (RFC 3339)."),
    ],
    Body::Fixed(ParameterType::Number, time_compare),
)];

fn timestamp(args: &[Value], at: usize) -> Result<Timestamp, FunctionError> {
    let text = text(args, at)?;
    Timestamp::parse(text).map_err(|problem| {
        FunctionError::argument(at, format!("invalid timestamp: {problem}"))
            .detail(format!("the string is {text:?}"))
            .hint("use RFC 3339, for example `2018-01-02T23:12:01Z` or `2018-01-02T23:12:01+02:00`")
    })
}

fn format_date(args: &[Value]) -> Result<Value, FunctionError> {
    let time = timestamp(args, 1)?;
    pattern::write(text(args, 0)?, &time).map(|date| Value::text(&date))
}

fn time_add(args: &[Value]) -> Result<Value, FunctionError> {
    // As in go-cty, errors point at the whole call.
    let of_call = |error: FunctionError| FunctionError { argument: None, ..error };
    let time = timestamp(args, 0).map_err(of_call)?;
    let text = text(args, 1)?;
    let nanoseconds = parse_duration(text).map_err(|problem| {
        FunctionError::new(format!("invalid duration: {problem}"))
            .detail(format!("the string is {text:?}"))
            .hint("write numbers with units, such as `1h30m`, `-1.5h` or `500ms`")
    })?;
    Ok(Value::string(time.plus(nanoseconds).to_string()))
}

fn time_compare(args: &[Value]) -> Result<Value, FunctionError> {
    let order = timestamp(args, 0)?.moment().cmp(&timestamp(args, 1)?.moment());
    Ok(Value::count(order as i64))
}

#[cfg(test)]
mod tests;
