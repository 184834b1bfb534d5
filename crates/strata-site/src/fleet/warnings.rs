//! Warns of levels that are empty for all hosts, which usually means that facts or files are missing.

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, Diagnostics, Report};
use strata_hiera::{Kind, Scope as _, code};

use super::{Fleet, Part};
use crate::hierarchy::absent;
use crate::hosts::SET_VARIABLE;

impl Fleet {
    /// Warns of files without keys, and of levels that are empty because a variable or the `datadir` is missing.
    pub fn warnings(&self) -> Vec<Report> {
        self.parts.iter().map(|part| Report::new(part.warnings(), part.site.sources())).collect()
    }
}

impl Part {
    /// Modules are left out, because their authors are not the user.
    fn warnings(&self) -> Diagnostics {
        let mut warnings = Diagnostics::new();
        // Levels share variables and directories, and each gets one warning.
        let mut seen = BTreeSet::new();
        for level in self.levels().filter(|level| !level.layer().is_module()) {
            for used in &level.tokens().variables {
                if self.site.hosts.all_lack(&used.name) && seen.insert(used.name.clone()) {
                    let message = format!("no host defines `{}`", used.name);
                    let mut warning = Diagnostic::warning(code(Kind::UndefinedVariable), message);
                    let mut assignments =
                        self.site.hosts.iter().filter_map(|it| it.assignment(&used.name));
                    if let Some(reason) = assignments.find_map(|it| it.value.err()) {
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
        let files = self.site.hierarchy.files_in_use().filter(|file| !file.layer.is_module());
        warnings.extend(files.filter_map(|file| file.no_keys_warning().cloned()));
        warnings
    }
}
