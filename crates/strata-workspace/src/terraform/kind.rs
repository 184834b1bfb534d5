//! The stacks of a Terraform repository as a site.
//!
//! Their variable files are the layers of a fleet. Their diffs hide guessed secrets from any audience.

use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics, count};
use strata_files::{Entries, path};
use strata_hiera::Facts;
use strata_site::About;
use strata_site::layered::{ABOUT_STACKS, Project, host_of_stack, stack_of_host};
use strata_terraform::stacks::{Listing, StackDefinition};

use super::module::{check, of_pair};
use super::site::{FoundStacks, StackSite};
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

#[expect(clippy::unnecessary_wraps, reason = "all kinds have this signature")]
fn find(search: &Search<'_>, mut tree: TreeOptions) -> Result<Option<TreeOptions>, Diagnostics> {
    let is_listed = !search.settings.stacks.is_empty();
    let has_code = |names: &[String]| names.iter().any(|name| Listing::is_code(name));
    for (steps, directory) in search.directories().into_iter().enumerate() {
        // The user may be among the variable files of a module. Other code above counts only beside another site.
        if steps > 0
            && search.earlier.is_empty()
            && !has_code(&search.listing.directory(&directory).files)
        {
            continue;
        }
        let walk = search.listing.walk(&directory);
        if is_listed || walk.directories.iter().any(|(_, names)| has_code(&names.files)) {
            let settings = if steps == 0 {
                search.settings.clone()
            } else {
                Settings::without_file(&directory)
            };
            let site = StackSite::new(settings, &walk.inner_sites, tree.cache.clone());
            tree.guess = (!is_listed).then(|| "Terraform stacks".to_owned());
            return Ok(Some(tree.with_site(site)));
        }
    }
    Ok(None)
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
        check(request)?;
        let comparison = site.review_stacks(request)?;
        let names = comparison.stacks.into_iter().map(|it| it.name).collect();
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
        check(request)?;
        Ok(of_pair(
            site.diff_between_stacks(names, &|address| request.wants(address))?,
            site.sources(),
        ))
    }

    fn project(&self) -> Option<&Project> {
        Some(&self.project)
    }

    fn own_hosts(&self, site: &Workspace) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let FoundStacks { stacks, note } =
            self.find(&site.version.files, &site.version.modules, site.sources())?;
        let hosts = stacks.iter().map(|it| host_of_stack(it, &self.repository)).collect();
        Ok((hosts, note.map(Diagnostics::from).unwrap_or_default()))
    }

    fn hint_for_hosts(&self, _: &Workspace) -> Result<String, Diagnostics> {
        Ok("Strata cannot read `terragrunt.stack.hcl`; list the root modules as `[[stack]]` in `strata.toml`".to_owned())
    }

    fn reads(&self, site: &Workspace, paths: &[PathBuf]) -> Vec<PathBuf> {
        let own = paths.iter().filter(|path| super::account::is_own_file(path)).cloned();
        own.chain(literals::named_in_modules(site, paths)).collect()
    }

    fn draft(&self, site: &Workspace) -> Result<Option<Draft>, Diagnostics> {
        let found = self.find(&site.version.files, &site.version.modules, site.sources())?.stacks;
        let stacks: Vec<_> =
            found.into_iter().map(|it| it.seen_from(&self.repository.scope)).collect();
        let description = format!("{} of Terraform", count(stacks.len(), "stack"));
        Ok((!stacks.is_empty()).then(|| Draft {
            description,
            tables: tables(&stacks),
            is_main: false,
        }))
    }

    fn hosts_around(
        &self,
        site: &Workspace,
        path: &Path,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        let identity = site.identity_in_site(path);
        let hosts = site.stacks_of(&self.repository, &identity)?;
        let is_directory =
            || site.files().list(&identity, Entries::Files).is_ok_and(|it| it.is_some());
        Ok(Some(if hosts.is_empty() && is_directory() {
            site.stacks_calling(&identity)?
        } else {
            hosts
        }))
    }

    fn findings_in(&self, site: &Workspace, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        if path.file_name().is_some_and(|name| Listing::is_code(&name.to_string_lossy())) {
            return Ok(site.only_in(path, site.findings_in_terraform(&self.repository, path)));
        }
        Ok(site.findings_in_layer(&*site.layers_around(path)?, path))
    }

    fn root_modules_of(&self, site: &Workspace, file: &Path) -> Vec<String> {
        let identity = site.identity_in_site(file);
        let hosts = site.stacks_of(&self.repository, &identity).unwrap_or_default();
        let stacks = hosts.iter().map(|host| stack_of_host(host, &self.repository));
        let mut all: Vec<_> = stacks.map(|it| self.repository.locate(&it.directory)).collect();
        all.sort_unstable();
        all.dedup();
        if all.is_empty() { vec![path::parent(&identity).to_owned()] } else { all }
    }

    fn first_modules(&self, site: &Workspace) -> Vec<String> {
        let listed = Listing::read(site.files(), &self.repository).map(|it| it.modules);
        listed.unwrap_or_default().iter().map(|it| self.repository.locate(it)).collect()
    }

    fn module_files(&self, site: &Workspace, directory: &str) -> Vec<String> {
        strata_terraform::module_files(site.files(), directory).unwrap_or_default()
    }
}

fn tables(stacks: &[StackDefinition]) -> String {
    let mut text = "
# A stack is a root module of Terraform or a unit of Terragrunt, with the options that you plan it with.
# The last of its `var-files` wins. Without a `workspace`, it stands for any."
        .to_owned();
    for StackDefinition { name, directory, var_files, vars, workspace, .. } in stacks {
        let mut lines =
            vec![format!("name = {}", quoted(name)), format!("directory = {}", quoted(directory))];
        for (setting, list) in [("var-files", var_files), ("vars", vars)] {
            if !list.is_empty() {
                let list: Vec<_> = list.iter().map(|it| quoted(it)).collect();
                lines.push(format!("{setting} = [{}]", list.join(", ")));
            }
        }
        lines.extend(workspace.iter().map(|it| format!("workspace = {}", quoted(it))));
        text.extend(["\n[[stack]]\n", &lines.join("\n"), "\n"]);
    }
    text
}
