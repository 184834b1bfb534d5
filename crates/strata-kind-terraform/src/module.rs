//! One module as a site, with the variables that Terraform would get. It has no hosts, and can only be compared.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceMap, first_of};
use strata_files::OldAndNew;
use strata_files::path::{self, PathExt as _};
use strata_lookup::Facts;
use strata_repository::{
    Description, DiffRequest, Editor, Follower, FoundSite, HostSource, Kind as _, OpenSite,
    Options, Settings, Sides, SiteDiff, SiteKind, TreeOptions,
};
use strata_site::diff::Verdict;

use crate::settings::StackSettings;
use crate::stack::{Stack, StackComparison};
use crate::stacks::StackSite;
use crate::{ABOUT, TerraformKind};

impl Stack {
    /// Returns the stack as a site, for a diff.
    pub fn into_site(self, settings: Settings) -> OpenSite {
        let sources = Arc::clone(&self.sources);
        let found = FoundSite::new(self, TreeOptions::default());
        let usage = TerraformKind.usage();
        OpenSite::new(usage, found, settings, Options::default(), Options::default())
            .with_sources(sources)
    }
}

impl SiteKind for Stack {
    fn description(&self) -> Description {
        Description::of(ABOUT)
    }

    fn home(&self) -> Result<PathBuf, Diagnostics> {
        Ok(self.directory.clone())
    }

    fn compare_revisions(
        &self,
        site: &OpenSite,
        sides: &Sides,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        refuse_data_only(request)?;
        Ok(self.compare_in(sides, request, &site.settings)?.into_diff(&self.sources))
    }

    /// Compares the module with two variable files. `names` are their paths.
    fn compare_between(
        &self,
        site: &OpenSite,
        names: OldAndNew<&str>,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        refuse_data_only(request)?;
        Ok(self.compare_files(names, request, &site.settings)?.into_diff(&self.sources))
    }
}

impl HostSource for Stack {
    fn read_hosts(
        &self,
        _: &OpenSite,
        _: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        Ok(Default::default())
    }

    fn hint_for_hosts(&self, _: &OpenSite) -> Result<String, Diagnostics> {
        Ok("one module can only be compared".to_owned())
    }
}

impl Editor for Stack {}

impl Follower for Stack {}

/// Whether the user is in a module, and the revisions have no stack but that, without variable files.
pub fn is_one_module(site: &OpenSite, request: &DiffRequest<'_>) -> bool {
    let Ok(stacks) = StackSite::of(site) else { return false };
    let here = path::join(".", &site.settings.directory.slashed());
    let is_unit = ["terragrunt.hcl", "terragrunt.stack.hcl"]
        .iter()
        .any(|name| site.files().exists(&path::join(&here, name)));
    if is_unit
        || !StackSettings::stacks_in(&site.settings).is_empty()
        || !strata_terraform::has_module(site.files(), &here)
    {
        return false;
    }
    match Sides::open(site, request) {
        Ok(sides) => sides.files().iter().all(|files| stacks.has_only_own_module(files)),
        Err(_) => stacks.has_only_own_module(&site.working_tree()),
    }
}

impl StackComparison {
    /// Converts it to the result that all kinds of site share, and adds its notes.
    pub(crate) fn into_diff(self, sources: &SourceMap) -> SiteDiff {
        let Self { diff, names, messages, changed_code, other_modules } = self;
        let mut notes = Vec::new();
        if diff.verdict() == Verdict::Clear && !changed_code.is_empty() {
            let hint =
                "to try other variables, pass `--var-file FILE`, or `--stacks` for all files";
            notes.push(no_effect_note(&changed_code).hint(hint));
        }
        if !other_modules.is_empty() {
            let message = format!(
                "this covers one module, and not the changes in {}",
                first_of(&other_modules)
            );
            notes.push(
                Diagnostic::info("diff-unread", message).hint("compare each with `--module DIR`"),
            );
        }
        let plain = SiteDiff::new(diff, vec![names.new.clone()]);
        SiteDiff {
            pair: Some(names),
            notes,
            warnings: vec![Report::new(messages, sources)],
            ..plain
        }
    }
}

pub(crate) fn no_effect_note(files: &BTreeSet<String>) -> Diagnostic {
    let message = format!("the changes in {} have no effect with these variables", first_of(files));
    Diagnostic::info("diff-unread", message)
        .note("a block without instances, as with `count = 0`, has nothing to compare")
}

pub(crate) fn refuse_data_only(request: &DiffRequest<'_>) -> Result<(), Diagnostics> {
    if request.is_data_only && !request.wants_plans {
        let error =
            Diagnostic::error("usage", "`--data-only` does not apply to a Terraform module");
        return Err(error.hint("to compare only the variables, pass `--key 'var.*'`").into());
    }
    Ok(())
}
