//! `--to-plan`: the commands that show a change with each kind's own program.

use std::collections::BTreeSet;
use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics, first_of};
use strata_repository::diff::PlanCommand;
use strata_repository::{Options, Settings, Usage};
use strata_site::diff::Gap;

use super::Review;
use crate::{KINDS, Sites};

impl Sites {
    /// Finds the sites of the chosen kind, or else of all that have commands.
    pub fn with_commands(settings: &Settings, options: &Options) -> Result<Self, Diagnostics> {
        let mut all: Option<Self> = None;
        let usages = KINDS.iter().map(|kind| kind.usage()).filter(|usage| usage.has_commands);
        for name in usages.map(Usage::kind_name) {
            if options.tree.kind.is_some_and(|chosen| chosen != name) {
                continue;
            }
            let mut of_kind = options.clone();
            of_kind.tree.kind = Some(name);
            match (Self::find(settings, &of_kind), &mut all) {
                // There is no such site, or the options are for another kind.
                (Err(errors), _)
                    if options.tree.kind.is_none()
                        && errors.iter().all(|error| error.code == "usage") => {}
                // The names that select hosts are those of one kind.
                (_, Some(_)) if options.selects() => {}
                (found, Some(all)) => all.selected.extend(found?.selected),
                (found, None) => all = Some(found?),
            }
        }
        let message = "`--to-plan` needs Terraform stacks or an Ansible project";
        let error =
            Diagnostic::error("usage", message).hint("run Strata at the top of the repository");
        all.ok_or_else(|| error.into())
    }
}

impl Review<'_> {
    /// Lists the commands of all sites. It fails if the list may lack one.
    pub fn commands(&self) -> Result<Vec<&PlanCommand>, Diagnostics> {
        let commands: Vec<_> = self.results().flat_map(|result| &result.plans.commands).collect();
        let lacking = self.diffs.iter().find(|(_, result)| !result.plans.unplanned.is_empty());
        let Some((site, first)) = lacking.or(self.diffs.first()) else { return Ok(commands) };
        let mut names: BTreeSet<_> =
            self.results().flat_map(|result| &result.plans.unplanned).cloned().collect();
        let mut hint = first.plans.hint_for_unplanned;
        // CI takes an empty list for "no changes", so that needs a diff without gaps.
        if names.is_empty() && commands.is_empty() {
            names = self.not_compared();
            hint = "`strata diff` says why it was not compared";
        }
        if names.is_empty() {
            return Ok(commands);
        }
        let message =
            format!("cannot name the {}s that {} may change", site.about().noun, first_of(&names));
        Err(Diagnostic::error("diff-not-compared", message).hint(hint).into())
    }

    fn not_compared(&self) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for result in self.results() {
            names.extend(result.diff.unread.likely_data.iter().cloned());
            for (gap, items) in &result.diff.gaps {
                if *gap == Gap::UNCALLED_MODULE {
                    // Strata has read all stacks to find that none calls the module.
                    names
                        .retain(|file| !items.iter().any(|item| Path::new(file).starts_with(item)));
                } else {
                    names.extend(items.iter().cloned());
                }
            }
            if result.diff.has_new_errors() {
                names.insert("a new error".to_owned());
            }
        }
        names
    }
}
