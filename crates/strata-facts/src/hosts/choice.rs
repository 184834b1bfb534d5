//! Selects one host by name.

use strata_diagnostics::{Diagnostic, ambiguous_name, did_you_mean, full_name};

use super::{Host, Hosts};
use crate::code;

/// The maximum number of hosts listed in an error.
const MAX_LISTED: usize = 3;

impl Hosts {
    /// Returns the host named `wanted`, or the only host if `wanted` is `None`.
    ///
    /// Facts without a host name match any name. `source` names the file in errors.
    pub fn one(mut self, wanted: Option<&str>, source: &str) -> Result<Host, Box<Diagnostic>> {
        let is_clear = !self.are_named || wanted.is_none() && self.all.len() == 1;
        let at = if is_clear {
            0
        } else {
            let name = |host| Host::name(host).unwrap_or_default();
            choose(&self.all.iter().map(name).collect::<Vec<_>>(), wanted, source)?
        };
        let host = self.all.swap_remove(at);
        let given = if is_clear { wanted.map(str::to_owned) } else { None };
        Ok(Host { name: given.or(host.name), ..host })
    }
}

/// Returns the index of `wanted` in `names`, or of the only name that it is short for. `source` names the file or directory in errors.
pub fn choose(
    names: &[&str],
    wanted: Option<&str>,
    source: &str,
) -> Result<usize, Box<Diagnostic>> {
    let full = wanted.and_then(|wanted| full_name(wanted, names.iter().copied()));
    let found = names.iter().position(|name| Some(*name) == full);
    found.ok_or_else(|| Box::new(no_host_chosen(names, wanted, source)))
}

#[cold]
fn no_host_chosen(names: &[&str], wanted: Option<&str>, source: &str) -> Diagnostic {
    let some: Vec<String> = names.iter().take(MAX_LISTED).map(|name| format!("`{name}`")).collect();
    let rest = match names.len() - some.len() {
        0 => String::new(),
        more => format!(" and {more} more"),
    };
    let there = format!("available hosts: {}{rest}", some.join(", "));
    let Some(wanted) = wanted else {
        let message = match names {
            [_] => format!("no host selected from `{source}`"),
            _ => format!("`{source}` has facts for several hosts, but none is selected"),
        };
        return Diagnostic::error(code::HOST, message)
            .note(there)
            .hint("select one with `--node NAME`");
    };
    if let Some(error) = ambiguous_name(code::HOST, wanted, names) {
        return error;
    }
    let message = format!("`{source}` has no facts for the host `{wanted}`");
    let error = Diagnostic::error(code::HOST, message);
    match did_you_mean(wanted, names.iter().copied()) {
        Some(close) => error.hint(format!("did you mean `{close}`?")),
        None => error.note(there).hint("select an available host, or add facts for this one"),
    }
}
