//! Finds the hosts to check.

use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_hiera::{Facts, Tree};

use super::Args;
use crate::hosts::fleet;

/// The errors of a directory that is empty or holds something other than facts.
const NOT_HOSTS: [&str; 2] = ["manifest-hosts", "facts-host"];

/// Returns the hosts and the messages about them. `home` is the directory of hiera.yaml.
pub(super) fn read(
    args: &Args,
    tree: &Tree,
    home: &Path,
    sources: &SourceMap,
) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
    let environment = tree.environment().filter(|_| args.tree.has_environments());
    let default = home.join("facts");
    let path = args.facts.as_ref().or_else(|| default.is_dir().then_some(&default));
    let (hosts, messages) =
        path.map(|path| fleet::read(path, environment, sources)).unwrap_or_default();
    let is_unrelated = args.facts.is_none()
        && hosts.is_empty()
        && messages.iter().all(|error| NOT_HOSTS.contains(&error.code));
    if messages.has_errors() && !is_unrelated {
        Err(messages)
    } else if hosts.is_empty() {
        Ok((hosts, no_facts(environment, &default).into()))
    } else {
        Ok((hosts, messages))
    }
}

fn no_facts(environment: Option<&str>, default: &Path) -> Diagnostic {
    let of = environment.map(|name| format!(" for `{name}`")).unwrap_or_default();
    let hint = format!(
        "save `facter --json` of all hosts as `{}/HOST.json`, or pass a PuppetDB export with `--facts`",
        default.display()
    );
    Diagnostic::info("site-no-facts", format!("no facts{of}, so checks per host are skipped"))
        .note("if a host is left out, the data that only it reads looks unused")
        .hint(hint)
}
