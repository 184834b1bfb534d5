//! Formats data as environment variables.

use std::fmt::Write as _;

use strata_diagnostics::shell::single_quoted;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_expr::value::json;
use strata_value::{Kind, Value};

use super::OUTPUT;

/// How [`env()`] quotes names and values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quoting {
    /// No quoting, as in CCM. The output is ambiguous if a value contains a newline.
    None,
    /// Safe for shells and dotenv readers: names use only letters, digits and `_`, and values are
    /// single-quoted.
    Shell,
}

/// Formats a map as sorted `PREFIX_KEY=value` lines, and any other value as `PREFIX_VALUE=JSON`.
///
/// Strings are unchanged, floats have six decimal places, and other values are JSON. Fails on a
/// secret, or if [`Quoting::Shell`] gives two keys the same name.
pub fn env(data: &Value, prefix: &str, quoting: Quoting) -> Result<String, Diagnostics> {
    let Some(map) = data.as_map() else {
        return line(prefix, "VALUE", &written(data)?, quoting);
    };
    let mut lines = Vec::with_capacity(map.len());
    for entry in map {
        let key = entry.key.to_string().to_uppercase();
        let text = match entry.value.kind() {
            Kind::String(text) => text.to_string(),
            Kind::Float(n) if n.is_finite() => format!("{n:.6}"),
            Kind::Float(n) => strata_go::fmt::float(n),
            _ => written(&entry.value)?,
        };
        lines.push(line(prefix, &key, &text, quoting)?);
    }
    lines.sort();
    if quoting == Quoting::Shell {
        refuse_equal_names(&lines)?;
    }
    Ok(lines.concat())
}

/// `lines` must be sorted, so that duplicates are adjacent.
fn refuse_equal_names(lines: &[String]) -> Result<(), Diagnostics> {
    let name = |line: &String| line.split_once('=').map(|(name, _)| name.to_owned());
    match lines.windows(2).find(|pair| name(&pair[0]) == name(&pair[1])) {
        Some(pair) => {
            let name = name(&pair[0]).unwrap_or_default();
            Err(cannot(&format!("two keys map to `{name}`"), "rename one of the keys"))
        }
        None => Ok(()),
    }
}

fn line(prefix: &str, key: &str, text: &str, quoting: Quoting) -> Result<String, Diagnostics> {
    let mut out = String::new();
    match quoting {
        Quoting::None => {
            let _never_fails = writeln!(out, "{prefix}_{key}={text}");
        }
        Quoting::Shell => {
            if text.contains('\0') {
                let hint = "remove the value, or use another format";
                return Err(cannot("a value contains a NUL character", hint));
            }
            let name = variable(&if prefix.is_empty() {
                key.to_owned()
            } else {
                format!("{prefix}_{key}")
            });
            let _never_fails = writeln!(out, "{name}={}", single_quoted(text));
        }
    }
    Ok(out)
}

/// Converts `name` to a valid shell variable name.
fn variable(name: &str) -> String {
    let letter = |c: char| if c.is_ascii_alphanumeric() { c } else { '_' };
    let name: String = name.chars().map(letter).collect();
    if name.is_empty() || name.starts_with(|c: char| c.is_ascii_digit()) {
        format!("_{name}")
    } else {
        name
    }
}

fn written(value: &Value) -> Result<String, Diagnostics> {
    json(value, None).map_err(|reason| cannot(&reason, "choose another format with `--format`"))
}

fn cannot(reason: &str, hint: &str) -> Diagnostics {
    let message = format!("cannot write the data as environment variables: {reason}");
    Diagnostic::error(OUTPUT, message).hint(hint).into()
}

#[cfg(test)]
mod tests {
    use strata_value::json::parse;

    use super::*;

    #[track_caller]
    fn check(data: &str, quoting: Quoting, expected: &str) {
        let data = parse(data).expect("JSON");
        assert_eq!(env(&data, "APP", quoting).expect("variables"), expected);
    }

    #[test]
    fn shell_output_is_quoted() {
        check(
            r#"{"b-c":"it's $HOME","a":"x\ny"}"#,
            Quoting::Shell,
            "APP_A='x\ny'\nAPP_B_C='it'\\''s $HOME'\n",
        );
    }

    #[test]
    fn names_collide_only_with_shell_quoting() {
        let data = parse(r#"{"a-b":1,"a_b":2}"#).expect("JSON");
        assert!(env(&data, "APP", Quoting::Shell).is_err());
        check(r#"{"a-b":"1","a_b":"2"}"#, Quoting::None, "APP_A-B=1\nAPP_A_B=2\n");
    }
}
