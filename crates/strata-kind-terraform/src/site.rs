//! A Terraform repository as a site.
//!
//! The hosts of the site are its stacks, and their variable files are the layers. Its diffs hide guessed secrets
//! from any audience.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, count};
use strata_files::OldAndNew;
use strata_lookup::Facts;
use strata_repository::{
    ChangeReach, Description, DiffRequest, Draft, Follower, HostSource, LayerChecks, OpenSite,
    Planner, Sides, SiteDiff, SiteKind, literals, real,
};
use strata_site::layers::{LayeredFleet, Reading};

use crate::diff::paths::is_terraform_or_terragrunt_file;
use crate::module::refuse_data_only;
use crate::settings::stack_tables;
use crate::stacks::{FoundStacks, StackSite};
use crate::{ABOUT, fleet, host_of_stack, stack_of_host};

impl SiteKind for StackSite {
    fn description(&self) -> Description {
        Description {
            inputs: vec![PathBuf::from(&self.repository.top)],
            checks: LayerChecks {
                is_own_code: is_terraform_or_terragrunt_file,
                ..LayerChecks::of(crate::lint)
            },
            ..Description::of(ABOUT)
        }
    }

    fn home(&self) -> Result<PathBuf, Diagnostics> {
        Ok(self.settings.home().to_owned())
    }

    fn compare_revisions(
        &self,
        site: &OpenSite,
        sides: &Sides,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        refuse_data_only(request)?;
        let mut result = self.compare(sides, &site.options.select, request, site.sources())?;
        result.notes.retain(|note| !site.has_told(note));
        Ok(result)
    }

    fn compare_between(
        &self,
        site: &OpenSite,
        names: OldAndNew<&str>,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        refuse_data_only(request)?;
        Ok(self.compare_stacks(site, names, request)?.into_diff(site.sources()))
    }

    fn layers(
        &self,
        site: &OpenSite,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        Ok(self.fleet_of(site, reading, hosts))
    }

    fn planner(&self) -> Option<Planner> {
        Some(|site, host| {
            let stacks = Self::of(site)?;
            stacks.resources_of(site, &stack_of_host(host, &stacks.repository))
        })
    }

    fn reads(&self, site: &OpenSite, paths: &[PathBuf]) -> Vec<PathBuf> {
        let own = paths.iter().filter(|path| is_terraform_or_terragrunt_file(path)).cloned();
        own.chain(literals::named_in_modules(site, paths)).collect()
    }

    fn draft(&self, site: &OpenSite) -> Result<Option<Draft>, Diagnostics> {
        let found = self.find(&site.working_tree(), &self.parsed, site.sources())?.stacks;
        if found.is_empty() {
            return Ok(None);
        }
        let stacks: Vec<_> =
            found.into_iter().map(|stack| stack.seen_from(&self.repository.scope)).collect();
        let description = format!("{} of Terraform", count(stacks.len(), "stack"));
        Ok(Some(Draft { description, tables: stack_tables(&stacks), is_main: false }))
    }
}

impl HostSource for StackSite {
    fn read_hosts(
        &self,
        site: &OpenSite,
        _: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let FoundStacks { stacks, note, .. } =
            self.find(&site.working_tree(), &self.parsed, site.sources())?;
        // A stack without code is an error of the site only if all stacks are like that. Otherwise, only that stack fails.
        let errors = self.stacks_without_code(&[site.files()]);
        if !errors.is_empty() && errors.len() == stacks.len() {
            return Err(errors);
        }
        let hosts = stacks.iter().map(|stack| host_of_stack(stack, &self.repository)).collect();
        Ok((hosts, note.map_or_default(Diagnostics::from)))
    }

    fn hint_for_hosts(&self, _: &OpenSite) -> Result<String, Diagnostics> {
        Ok("list the root modules and units as `[[stack]]` in `strata.toml`".to_owned())
    }
}

impl Follower for StackSite {
    fn after(&self, site: &OpenSite, reach: &mut ChangeReach) -> Option<Arc<dyn SiteKind>> {
        let mut next = Self { reaches: Arc::default(), ..self.clone() };
        if reach.all_files {
            next.parsed = Arc::default();
        } else if !reach.files.is_empty() {
            // A file can also vanish with its directory or with the target of its link, and is then not among `reach.files`.
            let has_changed =
                |path: &str| reach.files.contains(&real(path)) || !site.files().exists(path);
            let directories: BTreeSet<_> =
                reach.files.iter().filter_map(|file| file.parent()).collect();
            let others = self.parsed.without(|directory| directories.contains(&*real(directory)));
            next.parsed = Arc::new(
                others.without_files(|path| Path::new(path).is_symlink() && has_changed(path)),
            );
        }
        Some(Arc::new(next))
    }
}

impl StackSite {
    pub(crate) fn of(site: &OpenSite) -> Result<&Self, Diagnostics> {
        let error = || Diagnostic::error("usage", "the site is not a Terraform repository").into();
        site.of_kind().ok_or_else(error)
    }

    /// Evaluates the variables of some stacks.
    pub(super) fn fleet_of(
        &self,
        site: &OpenSite,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> LayeredFleet {
        // The cached modules point into the site's own source map, so a reading with another one must parse them again.
        let is_working_tree = Arc::ptr_eq(&reading.sources, site.sources());
        let modules = if is_working_tree { &self.parsed } else { &Arc::default() };
        fleet::fleet_of(self.checkout(&reading.files, modules, &reading.sources), reading, hosts)
    }
}
