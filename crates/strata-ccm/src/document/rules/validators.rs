//! The functions available in `@validate` expressions.

use std::net::IpAddr;
use std::sync::OnceLock;

use strata_expr::{Environment, Names, Signature, Type};
use strata_go::strconv::parse_float;
use strata_value::{Key, Value};

use crate::duration::nanoseconds;

/// An `Err` fails the validation. Its message must not include the value.
struct Validator {
    names: [&'static str; 2],
    check: Check,
}

enum Check {
    One(fn(&str) -> Result<bool, String>),
    Two(fn(&str, &str) -> Result<bool, String>),
}

const VALIDATORS: &[Validator] = &[
    Validator { names: ["isIP", "is_ip"], check: Check::One(is_ip) },
    Validator { names: ["isIPv4", "is_ipv4"], check: Check::One(is_ipv4) },
    Validator { names: ["isIPv6", "is_ipv6"], check: Check::One(is_ipv6) },
    Validator { names: ["isInt", "is_int"], check: Check::One(is_int) },
    Validator { names: ["isFloat", "is_float"], check: Check::One(is_float) },
    Validator { names: ["isDuration", "is_duration"], check: Check::One(is_duration) },
    Validator { names: ["isRegex", "is_regex"], check: Check::Two(is_regex) },
    Validator { names: ["isShellSafe", "is_shellsafe"], check: Check::One(is_shell_safe) },
    Validator { names: ["isHostname", "is_hostname"], check: Check::One(is_hostname) },
    Validator { names: ["isFQDN", "is_fqdn"], check: Check::One(is_fqdn) },
];

pub(super) fn names() -> &'static Names {
    static NAMES: OnceLock<Names> = OnceLock::new();
    NAMES.get_or_init(|| {
        let values = Names::new().variable("value", Type::String).variable("Value", Type::String);
        VALIDATORS.iter().flat_map(signatures).fold(values, Names::function)
    })
}

fn signatures(validator: &Validator) -> impl Iterator<Item = Signature> {
    let parameters = match validator.check {
        Check::One(_) => 1,
        Check::Two(_) => 2,
    };
    validator.names.into_iter().map(move |name| Signature {
        name: name.to_owned(),
        parameters: vec![Type::String; parameters],
        required: parameters,
        variadic: false,
        result: Type::Bool,
    })
}

/// The environment of a validation, which defines `value` and `Value`.
pub(super) struct Checked {
    value: Value,
    names: [Key; 2],
}

impl Checked {
    pub(super) fn new(value: Value) -> Self {
        Self { value, names: [Key::new("value"), Key::new("Value")] }
    }
}

impl Environment for Checked {
    fn variable(&self, name: Key) -> Option<&Value> {
        self.names.contains(&name).then_some(&self.value)
    }

    fn call(&self, function: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
        let validator = VALIDATORS.iter().find(|v| v.names.contains(&function))?;
        let plain: Vec<Value> = arguments.iter().map(|a| a.reveal(a.marks())).collect();
        let result = match (&validator.check, plain.as_slice()) {
            (Check::One(check), [value]) => text(value).and_then(check),
            (Check::Two(check), [value, pattern]) => {
                text(value).and_then(|value| check(value, text(pattern)?))
            }
            _ => Err(format!("wrong number of arguments for `{function}`")),
        };
        Some(result.map(|result| {
            arguments.iter().fold(Value::bool(result), |result, argument| {
                let marks = result.marks() | argument.marks();
                result.marked(marks)
            })
        }))
    }
}

fn text(value: &Value) -> Result<&str, String> {
    value.as_str().ok_or_else(|| format!("expected a string, found {}", value.kind_phrase()))
}

/// The pattern is not anchored.
fn is_regex(value: &str, pattern: &str) -> Result<bool, String> {
    let translated = strata_go::regexp::translate(pattern).map_err(|error| error.to_string())?;
    match regex::Regex::new(&translated.pattern) {
        Ok(regex) => Ok(regex.is_match(value)),
        Err(_) => Err("the pattern is not a valid RE2 regular expression".to_owned()),
    }
}

fn is_ip(text: &str) -> Result<bool, String> {
    text.parse::<IpAddr>().map(|_| true).map_err(|_| "not an IP address".to_owned())
}

/// Also accepts IPv4-mapped IPv6 addresses.
fn is_ipv4(text: &str) -> Result<bool, String> {
    match text.parse() {
        Ok(IpAddr::V4(_)) => Ok(true),
        Ok(IpAddr::V6(address)) if address.to_ipv4_mapped().is_some() => Ok(true),
        _ => Err("not an IPv4 address".to_owned()),
    }
}

/// Rejects IPv4-mapped addresses.
fn is_ipv6(text: &str) -> Result<bool, String> {
    match text.parse() {
        Ok(IpAddr::V6(address)) if address.to_ipv4_mapped().is_none() => Ok(true),
        _ => Err("not an IPv6 address".to_owned()),
    }
}

const MAX_NAME: usize = 253;
const MAX_LABEL: usize = 63;

/// Follows RFC 1123.
#[expect(clippy::unnecessary_wraps, reason = "all validators share one signature")]
fn is_hostname(text: &str) -> Result<bool, String> {
    Ok(text.len() <= MAX_NAME && text.split('.').all(is_label))
}

fn is_fqdn(text: &str) -> Result<bool, String> {
    Ok(text.contains('.') && is_hostname(text)?)
}

fn is_label(label: &str) -> bool {
    (1..=MAX_LABEL).contains(&label.len())
        && label.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-')
        && !label.starts_with('-')
        && !label.ends_with('-')
}

#[expect(clippy::unnecessary_wraps, reason = "all validators share one signature")]
fn is_int(text: &str) -> Result<bool, String> {
    Ok(text.parse::<i64>().is_ok())
}

#[expect(clippy::unnecessary_wraps, reason = "all validators share one signature")]
fn is_float(text: &str) -> Result<bool, String> {
    Ok(parse_float(text).is_some())
}

#[expect(clippy::unnecessary_wraps, reason = "all validators share one signature")]
fn is_duration(text: &str) -> Result<bool, String> {
    Ok(nanoseconds(text).is_some())
}

/// Rejects shell metacharacters. Surrounding whitespace is ignored.
fn is_shell_safe(text: &str) -> Result<bool, String> {
    let unsafe_character = text
        .trim()
        .chars()
        .find(|c| matches!(c, '`' | '$' | ';' | '|' | '&' | '>' | '<' | '(' | ')' | '\n'));
    match unsafe_character {
        None => Ok(true),
        Some('\n') => Err("may not contain a newline".to_owned()),
        Some(c) => Err(format!("may not contain `{c}`")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn floats_match_go() {
        for text in
            ["1.5", "-1", "1e5", "Inf", "-infinity", "NaN", "0x1p-2", "0x_1.8P3", "1_0", ".5"]
        {
            assert_eq!(is_float(text), Ok(true), "{text}");
        }
        for text in ["", "bob", "1_", "_1", "1__0", "1e400", "0x1", "1e", ".", "-nan", "+-1", " 1"]
        {
            assert_eq!(is_float(text), Ok(false), "{text}");
        }
    }

    #[test]
    fn integers_have_64_bits() {
        assert_eq!(is_int("+5"), Ok(true));
        assert_eq!(is_int("9223372036854775807"), Ok(true));
        for text in ["9223372036854775808", "0x10", "1_000", " 5", "", "1.0"] {
            assert_eq!(is_int(text), Ok(false), "{text}");
        }
    }

    #[test]
    fn durations_match_ccm() {
        for text in ["0", "1h", "1d12h", "1.5h", ".5d", "x5m", "5m junk", "1h 30m", "+5m", "100ms"]
        {
            assert_eq!(is_duration(text), Ok(true), "{text}");
        }
        for text in ["", "10", "bob", "1 h", "1x", "5µs", "1..5h", "1h 2x"] {
            assert_eq!(is_duration(text), Ok(false), "{text}");
        }
    }
}
