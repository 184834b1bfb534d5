//! Python's `%` and `str.format`, with their common fields.

use strata_value::{Kind, Value};

use super::arguments::Arguments;
use super::{limits, python};

const MAX_WIDTH: usize = 1000;

pub(super) fn percent(pattern: &str, operand: &Value) -> Option<Value> {
    let mut values = match operand.kind() {
        Kind::Tuple(values) => values.iter(),
        _ => std::slice::from_ref(operand).iter(),
    };
    let mut out = String::new();
    let mut rest = pattern;
    while let Some((before, field)) = rest.split_once('%') {
        out.push_str(before);
        let end = field.find(|c| !matches!(c, '0'..='9' | '.' | '-'))?;
        rest = field.get(end + 1..)?;
        match &field[..=end] {
            "%" => out.push('%'),
            specification => out.push_str(&convert(specification, values.next()?)?),
        }
        limits::fits(1, out.len())?;
    }
    values.next().is_none().then(|| Value::string(out + rest))
}

/// Formats a value for a field such as `-5s` or `05.1f`.
fn convert(specification: &str, value: &Value) -> Option<String> {
    let (layout, conversion) =
        specification.split_at_checked(specification.len().checked_sub(1)?)?;
    let (width, precision) = match layout.split_once('.') {
        Some((width, precision)) => (width, Some(number(precision)?)),
        None => (layout, None),
    };
    let text = match (conversion, precision) {
        ("s", None) => python::text(value)?.into_owned(),
        ("d" | "i", None) => {
            python::integer(value).or_else(|| python::truncate(python::float(value)?))?.to_string()
        }
        ("x", None) => format!("{:x}", u64::try_from(value.as_int()?).ok()?),
        ("o", None) => format!("{:o}", u64::try_from(value.as_int()?).ok()?),
        ("f", _) => format!("{:.*}", precision.unwrap_or(6), python::float(value)?),
        _ => return None,
    };
    Some(match width.strip_prefix('-') {
        Some(width) => format!("{text:<0$}", number(width)?),
        None if width.starts_with('0') && conversion != "s" => zero_filled(&text, number(width)?),
        None => format!("{text:>0$}", number(width)?),
    })
}

fn number(digits: &str) -> Option<usize> {
    if digits.is_empty() {
        Some(0)
    } else {
        digits.parse().ok().filter(|number| *number <= MAX_WIDTH)
    }
}

pub(super) fn zero_filled(text: &str, width: usize) -> String {
    let (sign, digits) = text.split_at(usize::from(text.starts_with(['-', '+'])));
    format!("{sign}{}{digits}", "0".repeat(width.saturating_sub(text.chars().count())))
}

pub(super) fn braces(pattern: &str, arguments: &Arguments<'_, '_>) -> Option<Value> {
    let mut out = String::new();
    let mut rest = pattern;
    let mut unnumbered = 0;
    let mut has_numbered = false;
    while let Some(start) = rest.find(['{', '}']) {
        out.push_str(&rest[..start]);
        rest = &rest[start..];
        if rest.starts_with("{{") || rest.starts_with("}}") {
            out.push_str(&rest[..1]);
            rest = &rest[2..];
            continue;
        }
        let (field, after) = rest.strip_prefix('{')?.split_once('}')?;
        rest = after;
        let (name, specification) = field.split_once(':').unwrap_or((field, ""));
        let value = if name.is_empty() {
            unnumbered += 1;
            arguments.positional.get(unnumbered - 1)?
        } else if name.starts_with(|c: char| c.is_ascii_digit()) {
            has_numbered = true;
            arguments.positional.get(name.parse::<usize>().ok()?)?
        } else {
            &arguments.named.iter().find(|(other, _)| *other == name)?.1
        };
        // These fields mean the same as with `%`.
        let is_numeric = match value.kind() {
            Kind::Int(_) => specification.ends_with(['d', 'x', 'f']),
            Kind::Float(_) => specification.ends_with('f'),
            _ => false,
        };
        match specification {
            "" => out.push_str(&python::text(value)?),
            _ if is_numeric
                && !specification.contains(['-', '+'])
                && !specification.contains(".f") =>
            {
                out.push_str(&convert(specification, value)?);
            }
            _ => return None,
        }
        limits::fits(1, out.len())?;
    }
    (unnumbered == 0 || !has_numbered).then(|| Value::string(out + rest))
}
