//! Warns of levels that are empty for all hosts, which usually means that facts or files are missing.

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, Diagnostics, Report};
use strata_hiera::{Kind, Scope as _, UnknownFact, code};
use strata_site::model::hosts::{SET_VARIABLE, short_name};

use super::{Fleet, Part};
use crate::Site;
use crate::hierarchy::{absent, root_variable};

impl Fleet {
    /// Warns of files without keys, and of levels that are empty because a variable or the `datadir` is missing.
    pub fn warnings(&self) -> Vec<Report> {
        self.parts.iter().map(|part| Report::new(part.warnings(), part.site.sources())).collect()
    }

    /// Lists the variables of levels that no host has. For samples, they are those that neither Puppet nor the code sets.
    pub fn missing_variables(&self) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for part in &self.parts {
            let site = &part.site;
            let levels = part.levels().filter(|level| !level.layer().is_module());
            for used in levels.flat_map(|level| &level.tokens().variables) {
                let is_missing = if site.hosts.are_samples {
                    !is_built_in(&used.name) && !site.code.sets_variable(&used.name)
                } else {
                    site.hosts.all_lack(&used.name)
                };
                if is_missing {
                    names.insert(short_name(&used.name).to_owned());
                }
            }
        }
        names
    }
}

impl Site {
    /// Warns of each fact in a path or a token that `strata fetch` has not asked for.
    pub fn unfetched_facts(&self) -> Vec<Diagnostic> {
        // One fetch asks for the same facts of all hosts, so the first host stands for all.
        let Some(host) = self.hosts.iter().next() else { return Vec::new() };
        let unfetched = UnknownFact::not_fetched();
        let mut seen = BTreeSet::new();
        let mut warnings = Vec::new();
        for used in self.hierarchy.used_variables() {
            if seen.insert(short_name(&used.name)) && host.why_unreadable(&used.name) == unfetched {
                let message = format!("`{}` is unknown: {}", used.name, unfetched.reason());
                warnings.push(
                    Diagnostic::warning("fetch", message).at(used.span, "").hint(unfetched.help()),
                );
            }
        }
        warnings
    }
}

/// Whether a variable is a fact by its spelling, or one that Facter or Puppet gives every host.
fn is_built_in(variable: &str) -> bool {
    const NAMES: [&str; 14] = [
        "facts",
        "trusted",
        "server_facts",
        "environment",
        "clientcert",
        "fqdn",
        "hostname",
        "domain",
        "networking",
        "kernel",
        "virtual",
        "is_virtual",
        "os",
        "osfamily",
    ];
    let root = root_variable(variable);
    NAMES.contains(&root) || root.starts_with("operatingsystem") || root.starts_with("lsb")
}

impl Part {
    /// Returns the warnings of one tree. Modules are left out, because their authors are not the user.
    fn warnings(&self) -> Diagnostics {
        let hosts = &self.site.hosts;
        let mut warnings = Diagnostics::new();
        // Levels share variables and directories, and each gets one warning.
        let mut seen = BTreeSet::new();
        for level in self.levels().filter(|level| !level.layer().is_module()) {
            for used in &level.tokens().variables {
                if hosts.all_lack(&used.name) && seen.insert(used.name.clone()) {
                    let message = format!("no host defines `{}`", used.name);
                    let mut warning = Diagnostic::warning(code(Kind::UndefinedVariable), message);
                    let mut of_code = hosts.iter().filter_map(|host| host.assignment(&used.name));
                    if let Some(reason) = of_code.find_map(|assignment| assignment.value.err()) {
                        warning =
                            warning.note(format!("the main manifest may set it, but {reason}"));
                    }
                    warnings.push(warning.at(used.span, "expands to nothing").hint(SET_VARIABLE));
                }
            }
            for absent in absent(&self.site.tree, level) {
                if absent.position.is_none() && seen.insert(absent.path.clone()) {
                    let message = format!("there is no data at `{}`", absent.path);
                    let hint =
                        "check it out, or correct `datadir`; until then, its levels are empty";
                    let warning = Diagnostic::warning("hiera-datadir", message);
                    warnings.push(warning.at(absent.span, "").hint(hint));
                }
            }
        }
        warnings.extend(self.site.unfetched_facts());
        let files = self.site.hierarchy.files_in_use().filter(|file| !file.layer.is_module());
        warnings.extend(files.filter_map(|file| file.no_keys_warning().cloned()));
        warnings
    }
}
