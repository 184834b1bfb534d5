//! Completes the short name of a host.

use crate::{Code, Diagnostic};

/// Returns `name` if it is among the `names`, or else the only one that it is short for.
///
/// ```
/// use strata_diagnostics::full_name;
///
/// let names = ["web1.example.com", "db1.fra.example.com", "db1.ams.example.com"];
/// assert_eq!(full_name("web1", names), Some("web1.example.com"));
/// assert_eq!(full_name("db1", names), None);
/// assert_eq!(full_name("db1.fra", names), Some("db1.fra.example.com"));
/// ```
pub fn full_name<'n>(name: &str, names: impl IntoIterator<Item = &'n str>) -> Option<&'n str> {
    let mut found = None;
    let mut is_ambiguous = false;
    for candidate in names {
        if candidate == name {
            return Some(candidate);
        }
        if is_short_for(name, candidate) {
            is_ambiguous |= found.is_some_and(|first| first != candidate);
            found = Some(candidate);
        }
    }
    if is_ambiguous { None } else { found }
}

/// Returns an error if `name` is short for several of the `names`.
pub fn ambiguous_name(code: Code, name: &str, names: &[&str]) -> Option<Diagnostic> {
    let mut in_full = names.iter().filter(|full| is_short_for(name, full));
    let (one, other) = in_full.next().zip(in_full.next())?;
    let error = Diagnostic::error(code, format!("`{name}` is short for several hosts"));
    Some(error.hint(format!("write `{one}` or `{other}` in full")))
}

/// Whether `full` is `name` with a domain. The start of an IP address is not a name.
pub fn is_short_for(name: &str, full: &str) -> bool {
    full.strip_prefix(name).is_some_and(|domain| domain.starts_with('.'))
        && name.contains(char::is_alphabetic)
}
