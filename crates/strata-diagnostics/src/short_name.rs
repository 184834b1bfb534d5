//! Completes the short name of a host.

use crate::{Code, Diagnostic};

/// Returns `name` if it is among the `names`, or else the only one that it is short for, or that it ends after a `:` or a `/`.
///
/// ```
/// use strata_diagnostics::full_name;
///
/// let names = ["web1.example.com", "db1.fra.example.com", "db1.ams.example.com"];
/// assert_eq!(full_name("web1", names), Some("web1.example.com"));
/// assert_eq!(full_name("db1", names), None);
/// assert_eq!(full_name("db1.fra", names), Some("db1.fra.example.com"));
/// assert_eq!(full_name("live", ["shop:live", "shop:test"]), Some("shop:live"));
/// ```
pub fn full_name<'n>(name: &str, names: impl IntoIterator<Item = &'n str>) -> Option<&'n str> {
    let mut found = None;
    let mut is_ambiguous = false;
    for candidate in names {
        if candidate == name {
            return Some(candidate);
        }
        if may_mean(name, candidate) {
            is_ambiguous |= found.is_some_and(|first| first != candidate);
            found = Some(candidate);
        }
    }
    if is_ambiguous { None } else { found }
}

/// Returns an error if `name` is short for several of the `names`.
pub fn ambiguous_name(code: Code, name: &str, names: &[&str]) -> Option<Diagnostic> {
    const MAX_LISTED: usize = 8;
    let matches: Vec<_> = names.iter().copied().filter(|full| may_mean(name, full)).collect();
    let (last, others) = matches.split_last().filter(|(_, others)| !others.is_empty())?;
    let error = Diagnostic::error(code, format!("`{name}` is short for several hosts"));
    let hint = match matches.len().saturating_sub(MAX_LISTED) {
        0 => format!("write `{}` or `{last}` in full", others.join("`, `")),
        more => {
            format!("write `{}` or one of {more} more in full", others[..MAX_LISTED].join("`, `"))
        }
    };
    Some(error.hint(hint))
}

fn may_mean(name: &str, full: &str) -> bool {
    is_short_for(name, full) || full.strip_suffix(name).is_some_and(|it| it.ends_with([':', '/']))
}

/// Whether `full` is `name` with a domain. The start of an IP address is not a name.
pub fn is_short_for(name: &str, full: &str) -> bool {
    full.strip_prefix(name).is_some_and(|domain| domain.starts_with('.'))
        && name.contains(char::is_alphabetic)
}
