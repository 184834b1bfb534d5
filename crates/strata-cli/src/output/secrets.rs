//! Takes the secrets out of a value that is about to be printed.
//!
//! Most formats get a placeholder. But a script takes `raw` and `env` as they are, and would use that as its password.

use strata_diagnostics::{Diagnostic, Diagnostics, one_line};
use strata_site::records::redacted_as;
use strata_value::{Entry, Map, Marks, Value};

use super::Format;
use super::brief::first_of;

const CODE: &str = "output-secret";
const HINT: &str = "add `--reveal` to print secrets";
const REDACTED: &str = "Sensitive [value redacted]";

/// Removes the `revealed` marks, and replaces values that have other marks with a placeholder.
pub(crate) fn redacted(value: &Value, revealed: Marks) -> Value {
    redacted_as(value, revealed, REDACTED)
}

/// Like [`redacted`], but `raw` fails on a secret, and `env` leaves out each root key that has one.
pub(crate) fn printable(
    value: &Value,
    revealed: Marks,
    format: Format,
    warnings: &mut Diagnostics,
) -> Result<Value, Diagnostics> {
    match format {
        Format::Raw if has_secret(value, revealed) => Err(refusal()),
        Format::Env => Variables::new(revealed, Nesting::RootKeys).of(value, CODE, warnings),
        _ => Ok(redacted(value, revealed)),
    }
}

/// Like [`printable`] for `env`, where each value of a nested map has its own variable.
pub(crate) fn printable_settings(
    value: &Value,
    revealed: Marks,
    warnings: &mut Diagnostics,
) -> Result<Value, Diagnostics> {
    Variables::new(revealed, Nesting::AllMaps).of(value, crate::layers::SECRET, warnings)
}

fn has_secret(value: &Value, revealed: Marks) -> bool {
    !value.all_marks().without(revealed).is_empty()
}

fn refusal() -> Diagnostics {
    Diagnostic::error(CODE, "the value is a secret, or contains one").hint(HINT).into()
}

/// Which keys get a variable.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Nesting {
    RootKeys,
    AllMaps,
}

/// Removes the keys whose variables would have a secret.
struct Variables {
    revealed: Marks,
    nesting: Nesting,
    /// The paths of the removed keys.
    left_out: Vec<String>,
}

impl Variables {
    const fn new(revealed: Marks, nesting: Nesting) -> Self {
        Self { revealed, nesting, left_out: Vec::new() }
    }

    fn of(
        mut self,
        value: &Value,
        code: &'static str,
        warnings: &mut Diagnostics,
    ) -> Result<Value, Diagnostics> {
        if !has_secret(value, self.revealed) {
            return Ok(redacted(value, self.revealed));
        }
        let value = value.reveal(self.revealed);
        let kept = self.without_secrets(value.as_map().ok_or_else(refusal)?, "");
        let message = format!("secrets are left out: {}", one_line(&first_of(&self.left_out)));
        warnings.push(Diagnostic::warning(code, message).hint(HINT));
        Ok(Value::map(kept))
    }

    /// The limit on the depth of values bounds the recursion.
    fn without_secrets(&mut self, map: &Map, above: &str) -> Map {
        let mut kept = Vec::new();
        for entry in map {
            if !has_secret(&entry.value, self.revealed) {
                kept.push(Entry { value: redacted(&entry.value, self.revealed), ..entry.clone() });
                continue;
            }
            let path = format!("{above}{}", entry.key);
            let value = entry.value.reveal(self.revealed);
            match value.as_map() {
                Some(inner) if self.nesting == Nesting::AllMaps => {
                    let inner = self.without_secrets(inner, &format!("{path}."));
                    // An empty map would get a variable of its own.
                    if !inner.is_empty() {
                        kept.push(Entry { value: Value::map(inner), ..entry.clone() });
                    }
                }
                _ => self.left_out.push(path),
            }
        }
        Map::new(kept)
    }
}
