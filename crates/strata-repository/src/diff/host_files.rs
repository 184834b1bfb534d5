//! Tells the [`Ledger`] of a diff about the changed files that describe hosts: facts, classifications and the site file.
//!
//! Both sides of a diff usually have the hosts of the working tree, so a change to such a file is not compared, and
//! stays a gap. If each side has [its own hosts](crate::hosts::RevisionHosts), the files of facts are closed already.

use std::cell::OnceCell;
use std::path::{Path, PathBuf};

use strata_diagnostics::Diagnostics;
use strata_files::{Files as _, OldAndNew};
use strata_site::diff::{Evidence, Gap, Ledger, is_document};
use strata_sources::{Revision, Version as GitVersion};

use crate::settings::SettingsChange;
use crate::{OpenSite, Sides, real};

impl OpenSite {
    /// Closes each such file that is still open in the ledger, or gives it a gap.
    ///
    /// `list` is the file in which a team lists its hosts. It counts only for a site without facts.
    pub fn account_for_host_files(
        &self,
        sides: &Sides,
        list: Option<PathBuf>,
        ledger: &mut Ledger<'_>,
    ) -> Result<(), Diagnostics> {
        let hosts = self.hosts()?;
        let facts = real(self.facts_path()?);
        let list = list.map(real);
        let mut inputs = vec![facts.clone()];
        inputs.extend(list.clone());
        inputs.extend(self.options.classified.iter().chain(&self.options.scope).map(real));
        let site_file = self.settings.file().map(real);
        let environments = self.options.tree.environments().map_or_default(real);

        // A fresh export of facts that was never added to git is not part of the change.
        let index = OnceCell::new();
        let is_export = |path: &str| {
            let open = || Revision::at(Path::new(&sides.changes.root), GitVersion::Staged, &[]);
            sides.changes.has_working_tree
                && !sides.revisions.old.exists(path)
                && index.get_or_init(open).as_ref().is_ok_and(|index| !index.exists(path))
        };
        for name in ledger.open_paths() {
            let path = Path::new(name);
            if is_document(path) {
                continue;
            }
            let is_unused_list = !hosts.all.is_empty() && list.as_deref() == Some(path);
            if is_unused_list || sides.is_reached(path, &facts) && is_export(name) {
                ledger.close_harmless(name);
            } else if inputs.iter().any(|input| sides.is_reached(path, input)) {
                ledger.leave_open(name, Gap::FACTS);
            } else if site_file.as_deref() == Some(path) {
                sides.account_for_site_file(name, ledger);
            } else {
                let has_file =
                    |environment: &&String| path.starts_with(environments.join(environment));
                if let Some(environment) = hosts.missing_environments.iter().find(has_file) {
                    ledger.add_gap(Gap::ENVIRONMENT, environment);
                }
            }
        }
        Ok(())
    }
}

impl Sides {
    /// Whether `path` is in `directory`, is the target of a link in it, or is a link to it.
    pub fn is_reached(&self, path: &Path, directory: &Path) -> bool {
        path.starts_with(directory)
            || self.changes.links.iter().any(|(link, target)| {
                Path::new(link).starts_with(directory) && path.starts_with(target)
                    || Path::new(link) == path && Path::new(target) == directory
            })
    }

    fn account_for_site_file(&self, path: &str, ledger: &mut Ledger<'_>) {
        let OldAndNew { old: Some(old), new: Some(new) } = &self.settings else {
            // A new site file only describes the site that was there. One that is removed or invalid has no settings to compare.
            return ledger.close_harmless(path);
        };
        match old.change_to(new) {
            SettingsChange::None => ledger.close_harmless(path),
            SettingsChange::Compared => ledger.close(path, Evidence::Compared),
            SettingsChange::Layout => ledger.leave_open(path, Gap::LAYOUT),
            SettingsChange::Facts => ledger.leave_open(path, Gap::FACTS),
        }
    }
}
