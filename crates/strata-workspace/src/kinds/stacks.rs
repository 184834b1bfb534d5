//! The stacks of a Terraform repository. One module with its variables is a site with one stack.
//!
//! Their variable files are the layers of a project. Their diffs hide guessed secrets from any audience.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceMap, first_of};
use strata_hiera::Facts;
use strata_site::AnyFleet;
use strata_site::diff::Verdict;

use super::project::Project;
use super::{DiffRequest, SiteDiff, SiteKind};
use crate::lint::{LintOptions, Linted, LintedSite};
use crate::terraform::{Stack, StackComparison};
use crate::{Options, Settings, Workspace};

pub(super) struct Stacks;

impl SiteKind for Stacks {
    fn name(&self) -> &'static str {
        "stacks"
    }

    fn title(&self) -> &'static str {
        "the Terraform stacks"
    }

    fn noun(&self) -> &'static str {
        "stack"
    }

    fn claims(&self, site: &Workspace) -> bool {
        site.has_stacks()
    }

    fn fleet(
        &self,
        site: &Workspace,
        hosts: &Arc<[Facts]>,
    ) -> Result<Box<dyn AnyFleet>, Diagnostics> {
        Project.fleet(site, hosts)
    }

    fn lint(
        &self,
        site: &Workspace,
        options: &LintOptions,
    ) -> Result<Linted<LintedSite>, Diagnostics> {
        Project.lint(site, options)
    }

    fn open_beside(&self, first: &Workspace) -> Option<Workspace> {
        first.stacks_beside()
    }

    fn options_for_names(&self, first: &Workspace, names: &[String]) -> Option<Options> {
        let mut options = first.given.clone();
        options.tree.stacks = true;
        first.are_stacks_beside(names).then_some(options)
    }

    fn compare(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        check(request)?;
        let is_wanted = |address: &str| request.wants(address);
        if let Some(names) = request.between {
            return Ok(of_pair(site.diff_between_stacks(names, &is_wanted)?, site.sources()));
        }
        let comparison = site.diff_stacks(request.revisions, request.is_staged, &is_wanted)?;
        let names = comparison.stacks.into_iter().map(|it| it.name).collect();
        let notes = comparison.notes.into_iter().collect();
        Ok(SiteDiff { notes, ..SiteDiff::new(self.name(), comparison.diff, names) })
    }
}

impl Stack {
    /// Like [`Workspace::review`]. The names in `between` are those of variable files.
    pub fn review(
        &self,
        request: &DiffRequest<'_>,
        settings: &Settings,
    ) -> Result<SiteDiff, Diagnostics> {
        check(request)?;
        let is_wanted = |address: &str| request.wants(address);
        let comparison = match request.between {
            Some(files) => self.diff_between(files, &is_wanted, settings),
            None => self.diff_revisions(request.revisions, request.is_staged, &is_wanted, settings),
        }?;
        Ok(of_pair(comparison, &self.sources))
    }
}

fn check(request: &DiffRequest<'_>) -> Result<(), Diagnostics> {
    if request.is_data_only {
        let error =
            Diagnostic::error("usage", "`--data-only` does not apply to a Terraform module");
        return Err(error.hint("to compare only the variables, pass `--key 'var.*'`").into());
    }
    Ok(())
}

fn of_pair(comparison: StackComparison, sources: &SourceMap) -> SiteDiff {
    let StackComparison { diff, names, messages, changed_code, other_modules } = comparison;
    let mut notes = Vec::new();
    if diff.verdict() == Verdict::Clear && !changed_code.is_empty() {
        notes.push(no_effect(&changed_code));
    }
    if !other_modules.is_empty() {
        let message =
            format!("this covers one module, and not the changes in {}", first_of(&other_modules));
        notes.push(
            Diagnostic::info("diff-unread", message).hint("compare each with `--module DIR`"),
        );
    }
    let plain = SiteDiff::new(Stacks.name(), diff, vec![names[1].clone()]);
    SiteDiff { pair: Some(names), notes, warnings: vec![Report::new(messages, sources)], ..plain }
}

fn no_effect(files: &BTreeSet<String>) -> Diagnostic {
    let message = format!("the changes in {} have no effect with these variables", first_of(files));
    Diagnostic::info("diff-unread", message)
        .note("a block without instances, as with `count = 0`, has nothing to compare")
        .hint("to try other variables, pass `--var-file FILE`, or `--stacks` for all files")
}
