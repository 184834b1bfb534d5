//! Argument accessors and size limits for functions.

use strata_value::{Kind, Value};

use crate::FunctionError;

/// The maximum size in bytes of a string that a function returns. A longer one is an error.
pub(super) const MAX_TEXT: usize = 64 << 20;

/// The maximum size in bytes of JSON, YAML or CSV input. It is lower because decoded values are
/// much larger than their source. Larger input is an error.
pub(super) const MAX_SOURCE: usize = 8 << 20;

/// The maximum number of elements from splitting a string or combining collections. More are an
/// error.
pub(super) const MAX_ELEMENTS: usize = 2_000_000;

pub(super) fn text(args: &[Value], at: usize) -> Result<&str, FunctionError> {
    let found = args.get(at).and_then(Value::as_str);
    found.ok_or_else(|| FunctionError::argument(at, "a string is required"))
}

/// As in go-cty, the error points at the whole call, so its message names the parameter.
pub(super) fn whole(args: &[Value], at: usize, name: &str) -> Result<i64, FunctionError> {
    args.get(at).and_then(whole_number).ok_or_else(|| {
        FunctionError::new(format!("`{name}` must be a whole number that fits in 64 bits"))
            .hint("round it with `floor` or `ceil`")
    })
}

pub(super) fn whole_number(value: &Value) -> Option<i64> {
    match value.kind() {
        Kind::Int(n) => Some(n),
        // Negative zero is the only small integer that is not an `Int`.
        Kind::Float(0.0) => Some(0),
        _ => None,
    }
}

/// Enforces [`MAX_TEXT`]. `None` means that computing the size overflowed.
pub(super) fn check_size(bytes: Option<usize>) -> Result<(), FunctionError> {
    match bytes {
        Some(bytes) if bytes <= MAX_TEXT => Ok(()),
        _ => {
            let most = MAX_TEXT >> 20;
            Err(FunctionError::new(format!("the result would be larger than {most} MiB")))
        }
    }
}

/// Returns a string argument to decode, enforcing [`MAX_SOURCE`].
pub(super) fn source(args: &[Value], at: usize) -> Result<&str, FunctionError> {
    let text = text(args, at)?;
    if text.len() > MAX_SOURCE {
        let most = MAX_SOURCE >> 20;
        return Err(FunctionError::argument(at, format!("the string is larger than {most} MiB")));
    }
    Ok(text)
}

/// Collects elements, enforcing [`MAX_ELEMENTS`].
pub(super) fn collected(
    elements: impl Iterator<Item = Value>,
) -> Result<Vec<Value>, FunctionError> {
    let elements: Vec<Value> = elements.take(MAX_ELEMENTS + 1).collect();
    if elements.len() > MAX_ELEMENTS {
        return Err(FunctionError::new(format!(
            "the result would have more than {MAX_ELEMENTS} elements"
        )));
    }
    Ok(elements)
}
