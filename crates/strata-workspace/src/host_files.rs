//! Accounts for the changed files that describe hosts. Both sides of a diff have those of the working tree.

use std::cell::OnceCell;
use std::path::{Path, PathBuf};

use strata_diagnostics::Diagnostics;
use strata_files::{Changes, Files};
use strata_site::diff::{Evidence, Gap, Ledger, is_document};
use strata_sources::{Revision, Version as GitVersion};

use crate::repository::real;
use crate::{Settings, Workspace};

/// Says where the hosts of a site come from. All paths are real ones.
#[derive(Clone, Default)]
pub(crate) struct HostFiles {
    facts: Option<PathBuf>,
    /// `strata-hosts.yaml`. The diff covers it only if each side has the hosts of its own list.
    pub list: Option<PathBuf>,
    /// Whether the hosts have facts, so that no list matters.
    has_real_hosts: bool,
    /// Whether the hosts of the working tree come from its list.
    pub has_listed_hosts: bool,
    /// The output of a node classifier, and the file of `--scope`.
    variables: Vec<PathBuf>,
    /// The environments that hosts use and the working tree lacks, each with its directory.
    missing_environments: Vec<(String, PathBuf)>,
    settings: Settings,
}

impl Workspace {
    pub(crate) fn host_files(&self) -> Result<HostFiles, Diagnostics> {
        let environments = self.options.tree.environments().map(real).unwrap_or_default();
        let missing = self.hosts()?.missing_environments.iter();
        let has_real_hosts = !self.hosts()?.all.is_empty();
        Ok(HostFiles {
            facts: Some(real(self.facts_path()?)),
            list: self.host_list_path().map(real),
            has_real_hosts,
            has_listed_hosts: !has_real_hosts && self.has_host_list(),
            variables: self
                .options
                .classified
                .iter()
                .chain(&self.options.scope)
                .map(real)
                .collect(),
            missing_environments: missing
                .map(|name| (name.clone(), environments.join(name)))
                .collect(),
            settings: self.settings.clone(),
        })
    }
}

impl HostFiles {
    /// `sides` are the old and the new files.
    pub(crate) fn account(
        &self,
        sides: [&dyn Files; 2],
        changes: &Changes,
        ledger: &mut Ledger<'_>,
    ) {
        // A fresh export of facts that was never added to git is not part of the change.
        let index = OnceCell::new();
        let is_export = |path: &str| {
            let open = || Revision::at(Path::new(&changes.root), GitVersion::Staged, &[]);
            changes.has_working_tree
                && !sides[0].exists(path)
                && index.get_or_init(open).as_ref().is_ok_and(|index| !index.exists(path))
        };
        let site_file = self.settings.file().map(real);
        for name in ledger.open_paths() {
            let path = Path::new(name);
            let is_in = |directory: &PathBuf| is_reached(path, directory, changes);
            if is_document(path) {
                continue;
            }
            let is_unused_list = self.has_real_hosts && self.list.as_deref() == Some(path);
            if is_unused_list || self.facts.as_ref().is_some_and(is_in) && is_export(name) {
                ledger.close_harmless(name);
            } else if self.facts.iter().chain(&self.list).chain(&self.variables).any(is_in) {
                ledger.leave_open(name, Gap::Facts);
            } else if site_file.as_deref() == Some(path) {
                self.account_for_site_file(name, sides, ledger);
            } else if let Some((environment, _)) =
                self.missing_environments.iter().find(|(_, directory)| path.starts_with(directory))
            {
                ledger.add_gap(Gap::Environment, environment);
            }
        }
    }

    /// Each side has the project that its own site file names. All other settings are those of the working tree.
    fn account_for_site_file(&self, path: &str, sides: [&dyn Files; 2], ledger: &mut Ledger<'_>) {
        let [Some(old), Some(new)] = sides.map(|files| self.settings.in_version(files)) else {
            // A new site file only describes the site that was there.
            return ledger.close_harmless(path);
        };
        if old.facts != new.facts || old.classified != new.classified {
            ledger.leave_open(path, Gap::Facts);
        } else if tree_of(&old) != tree_of(&new) {
            ledger.leave_open(path, Gap::Layout);
        } else if old.project == new.project {
            ledger.close_harmless(path);
        } else {
            ledger.close(path, Evidence::Compared);
        }
    }
}

/// Returns the settings that say which Hiera tree the hosts read, and how.
fn tree_of(site: &Settings) -> impl PartialEq {
    let files =
        [&site.config, &site.global_config, &site.environmentpath, &site.datadir, &site.manifest];
    (files, [&site.environment, &site.modulepath, &site.basemodulepath], site.dialect)
}

/// Whether a path is in a directory, is behind a link in it, or is a link to it.
pub(crate) fn is_reached(path: &Path, directory: &Path, changes: &Changes) -> bool {
    path.starts_with(directory)
        || changes.links.iter().any(|(link, target)| {
            Path::new(link).starts_with(directory) && path.starts_with(target)
                || Path::new(link) == path && Path::new(target) == directory
        })
}
