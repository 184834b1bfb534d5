//! Makes a Terraform repository a kind of site: detects one, and answers the questions that all kinds answer.
//!
//! The hosts of the site are its stacks, and their variable files are the layers. Its diffs hide guessed secrets
//! from any audience.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, count};
use strata_files::{Entries, path};
use strata_hiera::Facts;
use strata_kind_terraform::{ABOUT as ABOUT_STACKS, host_of_stack, stack_of_host};
use strata_site::About;
use strata_site::layers::{LayeredFleet, Reading};
use strata_terraform::stacks::{Checkout, Listing, StackDefinition};

use super::CachedPackages;
use super::module::{refuse_data_only, site_diff_of};
use super::paths::is_terraform_or_terragrunt_file;
use super::site::{FoundStacks, StackSite, is_code};
use crate::compare::Wanted;
use crate::kinds::{Draft, Kind, Search, SiteKind, literals};
use crate::settings::quoted;
use crate::{DiffRequest, Settings, SiteDiff, TreeOptions, Workspace};

pub(crate) const KIND: Kind = Kind {
    about: ABOUT_STACKS,
    signs: "Terraform code",
    options: "",
    instead_of_options: "select stacks with `--node`; `strata.toml` has their variable files",
    is_guessed: true,
    find,
};

/// Looks for Terraform code in the start directory of the search, and then in the directories above it.
#[expect(clippy::unnecessary_wraps, reason = "all kinds have this signature")]
fn find(search: &Search<'_>, mut tree: TreeOptions) -> Result<Option<TreeOptions>, Diagnostics> {
    let is_listed = !search.settings.stacks.is_empty();
    for (steps_up, directory) in search.directories().into_iter().enumerate() {
        let is_start = steps_up == 0;
        // A directory above counts if it is a module, because the user may be among its variable files.
        // Other code above counts only beside another site.
        let is_beside_other_site = !search.earlier.is_empty();
        let is_candidate = is_start
            || is_beside_other_site
            || has_code(&search.listing.directory(&directory).files);
        if !is_candidate {
            continue;
        }
        let walk = search.listing.walk(&directory);
        if is_listed || walk.directories.iter().any(|(_, names)| has_code(&names.files)) {
            let settings =
                if is_start { search.settings.clone() } else { Settings::without_file(&directory) };
            let site = StackSite::new(settings, &walk.inner_sites, tree.cache.clone());
            tree.guess = if is_listed { None } else { Some("Terraform stacks".to_owned()) };
            return Ok(Some(tree.with_site(site)));
        }
    }
    Ok(None)
}

fn has_code(file_names: &[String]) -> bool {
    file_names.iter().any(|name| Listing::is_code(name))
}

impl SiteKind for StackSite {
    fn about(&self) -> &'static About {
        ABOUT_STACKS
    }

    fn home(&self, _: &TreeOptions) -> Result<PathBuf, Diagnostics> {
        Ok(self.settings.home().to_owned())
    }

    fn compare_revisions(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        _: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        refuse_data_only(request)?;
        let comparison = site.review_stacks(request)?;
        let names = comparison.stacks.into_iter().map(|stack| stack.name).collect();
        let mut result = SiteDiff::new(ABOUT_STACKS, comparison.diff, names);
        result.label.clone_from(&site.label);
        result.notes.extend(site.unless_told(comparison.notes));
        Ok(result)
    }

    fn compare_hosts(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        names: [&str; 2],
        _: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        refuse_data_only(request)?;
        let comparison =
            site.compare_stacks(names, &|address| request.wants(address), request.paths)?;
        Ok(site_diff_of(comparison, site.sources()))
    }

    fn layers(
        &self,
        site: &Workspace,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        Ok(self.fleet_of(site, reading, hosts))
    }

    fn lint_layers(
        &self,
        fleet: &LayeredFleet,
        settings: &strata_site::lint::Settings,
    ) -> strata_site::lint::Report {
        strata_kind_terraform::lint(fleet, settings)
    }

    fn inputs(&self) -> Vec<PathBuf> {
        vec![PathBuf::from(&self.repository.top)]
    }

    fn own_hosts(&self, site: &Workspace) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let FoundStacks { stacks, note, .. } =
            self.find(&site.version.files, &site.version.modules, site.sources())?;
        // Beside working stacks, such a stack just fails.
        let errors = self.stacks_without_code(&[site.files()]);
        if !errors.is_empty() && errors.len() == stacks.len() {
            return Err(errors);
        }
        let hosts = stacks.iter().map(|stack| host_of_stack(stack, &self.repository)).collect();
        Ok((hosts, note.map(Diagnostics::from).unwrap_or_default()))
    }

    fn hint_for_hosts(&self, _: &Workspace) -> Result<String, Diagnostics> {
        Ok("list the root modules and units as `[[stack]]` in `strata.toml`".to_owned())
    }

    fn reads(&self, site: &Workspace, paths: &[PathBuf]) -> Vec<PathBuf> {
        let own = paths.iter().filter(|path| is_terraform_or_terragrunt_file(path)).cloned();
        own.chain(literals::named_in_modules(site, paths)).collect()
    }

    fn draft(&self, site: &Workspace) -> Result<Option<Draft>, Diagnostics> {
        let found = self.find(&site.version.files, &site.version.modules, site.sources())?.stacks;
        if found.is_empty() {
            return Ok(None);
        }
        let stacks: Vec<_> =
            found.into_iter().map(|stack| stack.seen_from(&self.repository.scope)).collect();
        let description = format!("{} of Terraform", count(stacks.len(), "stack"));
        Ok(Some(Draft { description, tables: stack_tables(&stacks), is_main: false }))
    }

    fn hosts_around(
        &self,
        site: &Workspace,
        path: &Path,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        let identity = site.identity_in_site(path);
        let hosts = site.stacks_of(&self.repository, &identity)?;
        if !hosts.is_empty() {
            return Ok(Some(hosts));
        }
        // A directory that is the root of no stack may be a module that stacks call.
        let is_directory = matches!(site.files().list(&identity, Entries::Files), Ok(Some(_)));
        Ok(Some(if is_directory { site.stacks_calling(&identity)? } else { hosts }))
    }

    fn findings_in(&self, site: &Workspace, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        if is_code(path) {
            return Ok(site.only_in(path, site.findings_in_terraform(&self.repository, path)));
        }
        Ok(site.findings_in_layer(&*site.layers_around(path)?, path))
    }

    fn root_modules_of(&self, site: &Workspace, file: &Path) -> Vec<String> {
        let identity = site.identity_in_site(file);
        let hosts = site.stacks_of(&self.repository, &identity).unwrap_or_default();
        if hosts.is_empty() {
            return vec![path::parent(&identity).to_owned()];
        }
        let mut roots = Vec::new();
        for host in &hosts {
            let stack = stack_of_host(host, &self.repository);
            roots.push(self.repository.locate(&stack.directory));
        }
        roots.sort_unstable();
        roots.dedup();
        roots
    }

    fn first_modules(&self, site: &Workspace) -> Vec<String> {
        let Ok(listing) = Listing::read(site.files(), &self.repository) else { return Vec::new() };
        listing.modules.iter().map(|directory| self.repository.locate(directory)).collect()
    }

    fn module_files(&self, site: &Workspace, directory: &str) -> Vec<String> {
        strata_terraform::module_files(site.files(), directory).unwrap_or_default()
    }
}

/// Writes a `[[stack]]` table for each stack, for the site file that `strata init` drafts.
fn stack_tables(stacks: &[StackDefinition]) -> String {
    let mut text = "
# A stack is a root module of Terraform or a unit of Terragrunt, with the options that you plan it with.
# The last of its `var-files` wins. Without a `workspace`, it stands for any."
        .to_owned();
    for StackDefinition { name, directory, var_files, vars, workspace, environment, .. } in stacks {
        let mut lines =
            vec![format!("name = {}", quoted(name)), format!("directory = {}", quoted(directory))];
        for (setting, list) in [("var-files", var_files), ("vars", vars)] {
            if !list.is_empty() {
                let list: Vec<_> = list.iter().map(|entry| quoted(entry)).collect();
                lines.push(format!("{setting} = [{}]", list.join(", ")));
            }
        }
        if let Some(workspace) = workspace {
            lines.push(format!("workspace = {}", quoted(workspace)));
        }
        if !environment.is_empty() {
            let mut entries = Vec::new();
            for (name, value) in environment {
                entries.push(format!("{} = {}", quoted(name), quoted(value)));
            }
            lines.push(format!("env = {{ {} }}", entries.join(", ")));
        }
        text.extend(["\n[[stack]]\n", &lines.join("\n"), "\n"]);
    }
    text
}

impl StackSite {
    /// Evaluates the variables of some stacks.
    pub(super) fn fleet_of(
        &self,
        site: &Workspace,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> LayeredFleet {
        // The modules that were parsed before have their files among the sources of the site.
        let is_working_tree = Arc::ptr_eq(&reading.sources, site.sources());
        let modules = if is_working_tree { &site.version.modules } else { &Arc::default() };
        let mut checkout =
            Checkout::new(&reading.files, &self.repository, modules, &reading.sources);
        checkout.fetched = CachedPackages::of(site.options.tree.cache.as_ref());
        strata_kind_terraform::fleet_of(checkout, reading, hosts)
    }
}
