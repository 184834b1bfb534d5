//! The format `env`: assignments that a POSIX shell can `eval`.
//!
//! A name is its key in upper case, with `_` for anything but letters and digits. A value is in single quotes, and a
//! collection is JSON.

use std::collections::HashMap;
use std::fmt::Write as _;

use strata_diagnostics::shell::single_quoted;
use strata_diagnostics::{Diagnostic, Diagnostics, Span, one_line};
use strata_value::{Entry, Map, Value};

use super::cannot;
use super::text::raw;

/// Assigning to these changes how the shell works, or fails (bash(1), "Shell Variables", and ld.so(8)).
/// Some of them evaluate their value, so that quotes do not keep a `$(…)` in it from running.
const SPECIAL_NAMES: [&str; 25] = [
    "BASHPID",
    "BASH_ENV",
    "CDPATH",
    "EUID",
    "GROUPS",
    "HISTCMD",
    "HOME",
    "IFS",
    "LD_LIBRARY_PATH",
    "LD_PRELOAD",
    "LINENO",
    "MAILCHECK",
    "OPTIND",
    "PATH",
    "PPID",
    "PROMPT_COMMAND",
    "PS0",
    "PS1",
    "PS2",
    "PS4",
    "RANDOM",
    "SECONDS",
    "SHELLOPTS",
    "SRANDOM",
    "UID",
];

struct Variable<'v> {
    name: String,
    /// The keys that lead to it, with dots between them.
    path: String,
    entry: &'v Entry,
}

/// Writes a variable for each key at the top.
pub(super) fn of_root_keys(value: &Value) -> Result<String, Diagnostics> {
    let all = as_map(value)?.iter().map(|entry| Variable::new("", entry.key.to_string(), entry));
    write(&all.collect::<Vec<_>>())
}

/// Writes a variable for each value at any depth that is not a map with keys.
pub(crate) fn assignments(
    value: &Value,
    prefix: &str,
    warnings: &mut Diagnostics,
) -> Result<String, Diagnostics> {
    let mut all = Vec::new();
    flatten(as_map(value)?, prefix, "", &mut all);
    for variable in all.iter().filter(|it| SPECIAL_NAMES.contains(&it.name.as_str())) {
        let message = format!(
            "`{}` becomes `{}`, which the shell itself uses",
            one_line(&variable.path),
            variable.name
        );
        let may_run = raw(&variable.entry.value)?.contains(['$', '`']);
        let new = if may_run { Diagnostic::error } else { Diagnostic::warning };
        let found =
            new("output-format", message).at(variable.span(), "").hint("add `--env-prefix APP_`");
        if may_run {
            return Err(found.note("the shell may run a command in its value").into());
        }
        warnings.push(found);
    }
    write(&all)
}

/// The limit on the depth of values bounds the recursion.
fn flatten<'v>(map: &'v Map, prefix: &str, above: &str, all: &mut Vec<Variable<'v>>) {
    for entry in map {
        let path = format!("{above}{}", entry.key);
        match entry.value.as_map().filter(|inner| !inner.is_empty()) {
            Some(inner) => flatten(inner, prefix, &format!("{path}."), all),
            None => all.push(Variable::new(prefix, path, entry)),
        }
    }
}

fn write(all: &[Variable<'_>]) -> Result<String, Diagnostics> {
    let mut by_name = HashMap::new();
    let mut out = String::new();
    for variable @ Variable { name, path, entry } in all {
        if let Some(other) = by_name.insert(name, variable) {
            let keys = [&other.path, path].map(|it| one_line(it));
            return Err(variable
                .error(&format!("two keys become `{name}`: `{}` and `{}`", keys[0], keys[1])));
        }
        let text = raw(&entry.value)?;
        if name.is_empty() {
            return Err(variable.error("a key is empty"));
        } else if text.contains('\0') {
            return Err(variable.error(&format!("the value of `{name}` has a zero byte")));
        }
        let _ = writeln!(out, "{name}={}", single_quoted(&text));
    }
    Ok(out)
}

fn as_map(value: &Value) -> Result<&Map, Diagnostics> {
    let not_a_map = || cannot("variables", format!("it is {}, not a map", value.kind_phrase()));
    Ok(value.as_map().ok_or_else(not_a_map)?)
}

impl<'v> Variable<'v> {
    fn new(prefix: &str, path: String, entry: &'v Entry) -> Self {
        let letter = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_uppercase() } else { '_' };
        let mut name: String = prefix.chars().chain(path.chars()).map(letter).collect();
        if name.starts_with(|c: char| c.is_ascii_digit()) {
            name.insert(0, '_');
        }
        Self { name, path, entry }
    }

    fn span(&self) -> Span {
        self.entry.key_origin.address().map_or(Span::NONE, Span::at)
    }

    fn error(&self, why: &str) -> Diagnostics {
        cannot("variables", why).at(self.span(), "").into()
    }
}
