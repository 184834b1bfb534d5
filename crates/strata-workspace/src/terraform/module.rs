//! Makes a site of one module, with the variables that Terraform would get.
//!
//! Such a site has no hosts, and can only be compared. `kind` does the same for a whole repository.

use std::collections::BTreeSet;
use std::panic::AssertUnwindSafe;
use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceMap, first_of};
use strata_kind_terraform::ABOUT as ABOUT_STACKS;
use strata_site::About;
use strata_site::diff::Verdict;

use super::{Stack, StackComparison};
use crate::compare::Wanted;
use crate::kinds::SiteKind;
use crate::{DiffRequest, Options, Settings, Sides, SiteDiff, TreeOptions, Workspace};

/// A stack is safe to use after a panic, because a comparison changes nothing in it.
impl SiteKind for AssertUnwindSafe<Stack> {
    fn about(&self) -> &'static About {
        ABOUT_STACKS
    }

    fn home(&self, _: &TreeOptions) -> Result<PathBuf, Diagnostics> {
        Ok(self.directory.clone())
    }

    fn compare_revisions(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        _: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        Stack { sources: site.sources().clone(), ..self.0.clone() }.review(request, &site.settings)
    }

    fn compare_hosts(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        _: [&str; 2],
        _: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        self.compare_revisions(site, request, None)
    }

    fn hint_for_hosts(&self, _: &Workspace) -> Result<String, Diagnostics> {
        Ok("one module can only be compared".to_owned())
    }
}

impl std::fmt::Debug for Stack {
    /// Leaves out the variables, which may be secrets.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Stack").field("directory", &self.directory).finish_non_exhaustive()
    }
}

impl Stack {
    /// Returns the stack as a site, for [`Workspace::review`]. That site has its own sources.
    pub fn into_site(self, settings: Settings) -> Workspace {
        let options = Options {
            tree: TreeOptions::default().with_site(AssertUnwindSafe(self)),
            ..Options::default()
        };
        Workspace::with_options(settings, Options::default(), options)
    }

    /// Like [`Workspace::review`]. The names in `between` are paths of variable files.
    pub fn review(
        &self,
        request: &DiffRequest<'_>,
        settings: &Settings,
    ) -> Result<SiteDiff, Diagnostics> {
        refuse_data_only(request)?;
        let is_wanted = |address: &str| request.wants(address);
        let comparison = if let Some(files) = request.between {
            self.compare_files(files, &is_wanted, request.paths, settings)?
        } else {
            let revisions = Sides::open(&self.directory, request.revisions, request.is_staged)?;
            self.compare_revisions(&revisions, &is_wanted, request.paths, settings)?
        };
        Ok(site_diff_of(comparison, &self.sources))
    }
}

pub(super) fn refuse_data_only(request: &DiffRequest<'_>) -> Result<(), Diagnostics> {
    if request.is_data_only {
        let error =
            Diagnostic::error("usage", "`--data-only` does not apply to a Terraform module");
        return Err(error.hint("to compare only the variables, pass `--key 'var.*'`").into());
    }
    Ok(())
}

/// Converts the comparison of one stack to the result that all kinds of site share, and adds its notes.
pub(super) fn site_diff_of(comparison: StackComparison, sources: &SourceMap) -> SiteDiff {
    let StackComparison { diff, names, messages, changed_code, other_modules } = comparison;
    let mut notes = Vec::new();
    if diff.verdict() == Verdict::Clear && !changed_code.is_empty() {
        let hint = "to try other variables, pass `--var-file FILE`, or `--stacks` for all files";
        notes.push(no_effect_note(&changed_code).hint(hint));
    }
    if !other_modules.is_empty() {
        let message =
            format!("this covers one module, and not the changes in {}", first_of(&other_modules));
        notes.push(
            Diagnostic::info("diff-unread", message).hint("compare each with `--module DIR`"),
        );
    }
    let [_, new_name] = &names;
    let plain = SiteDiff::new(ABOUT_STACKS, diff, vec![new_name.clone()]);
    SiteDiff { pair: Some(names), notes, warnings: vec![Report::new(messages, sources)], ..plain }
}

pub(super) fn no_effect_note(files: &BTreeSet<String>) -> Diagnostic {
    let message = format!("the changes in {} have no effect with these variables", first_of(files));
    Diagnostic::info("diff-unread", message)
        .note("a block without instances, as with `count = 0`, has nothing to compare")
}
