//! Compares two revisions of a project, and names what that leaves out.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::Changes;
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_site::AnyFleet;
use strata_site::diff::{ChangedFiles, Diff, Gap};
use strata_site::layered::{LayeredFleet, Project};
use strata_sources::Version as GitVersion;

use super::{paths, reading};
use crate::repository::real;
use crate::{Comparison, Settings, Sides};

/// What a comparison of two revisions of a project needs.
#[derive(Clone)]
pub(crate) struct Revisions {
    pub project: Project,
    pub settings: Settings,
    /// The real path of the facts.
    pub facts: PathBuf,
}

impl Revisions {
    /// Without `is_wanted`, it compares all keys and the catalogs.
    pub(crate) fn compare(
        &self,
        root: &Path,
        versions: &[GitVersion; 2],
        hosts: &Arc<[Facts]>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Result<Comparison<dyn AnyFleet>, Diagnostics> {
        let sides = Sides::of_versions(root, versions)?;
        let [old, new] = sides.files().map(|files| {
            // The change may be that the site file names another manifest.
            let project = self.settings.project_in(&*files).unwrap_or_else(|| self.project.clone());
            Arc::new(LayeredFleet::new(&project, &reading(&files, &Arc::default()), hosts))
        });
        let ledger = Ledger::new(self, [&old, &new], &sides.changes);
        let mut diff = old.diff(&new, ledger.changed_files(), is_wanted);
        ledger.add_to(&mut diff);
        sides.check()?;
        Ok(Comparison { diff, fleets: [old, new], pair: None })
    }
}

/// Accounts for the files of two revisions.
struct Ledger<'l> {
    site: &'l Revisions,
    fleets: [&'l LayeredFleet; 2],
    changes: &'l Changes,
    /// The changed files that are not layers or facts.
    others: Vec<&'l Path>,
}

impl<'l> Ledger<'l> {
    fn new(site: &'l Revisions, fleets: [&'l LayeredFleet; 2], changes: &'l Changes) -> Self {
        // Resolving a path is slow, so only the files with a changed name are.
        let names: BTreeSet<_> =
            changes.changed.iter().map(|path| Path::new(path).file_name()).collect();
        let files = fleets.iter().flat_map(|fleet| fleet.files());
        let layers: BTreeSet<_> =
            files.filter(|it| names.contains(&Path::new(it).file_name())).map(real).collect();
        let mut others: Vec<_> = changes.changed.iter().map(Path::new).collect();
        others.retain(|path| !layers.contains(*path) && !path.starts_with(&site.facts));
        Self { site, fleets, changes, others }
    }

    fn changed_files(&self) -> ChangedFiles {
        let directories: Vec<_> = paths(&self.site.project).iter().map(real).collect();
        let manifest = real(self.site.project.file());
        let mut files = ChangedFiles::default();
        for path in &self.others {
            files.has_other_than_layers = true;
            if is_code(path) || *path == manifest || path.ends_with(Settings::FILE_NAME) {
                files.has_code = true;
            } else if directories.iter().any(|it| path.starts_with(it)) {
                files.has_other_than_code = true;
            }
        }
        files
    }

    fn add_to(&self, diff: &mut Diff) {
        let Changes { root, changed, untracked, absent, has_working_tree, .. } = self.changes;
        let name = |path: &Path| path.strip_prefix(root).unwrap_or(path).slashed().into_owned();
        let mut add = |gap, path: &Path| diff.gaps.entry(gap).or_default().insert(name(path));

        // A fresh export in the working tree is not part of the change.
        for path in changed
            .iter()
            .map(Path::new)
            .filter(|it| it.starts_with(&self.site.facts) && !has_working_tree)
        {
            add(Gap::Facts, path);
        }
        let directories: Vec<_> = paths(&self.site.project).iter().map(real).collect();
        let is_related = |path: &&Path| {
            directories.iter().any(|it| it.starts_with(path) || path.starts_with(it))
        };
        for submodule in absent.iter().map(Path::new).filter(is_related) {
            add(Gap::Submodule, submodule);
        }
        for directory in directories.iter().filter(|it| !it.starts_with(root)) {
            add(Gap::Untracked, directory);
        }
        let untracked: Vec<_> = untracked.iter().map(Path::new).filter(is_related).collect();
        if *has_working_tree && !untracked.is_empty() {
            for file in self.fleets[1].source_map().names().iter().map(real) {
                if let Some(around) = untracked.iter().find(|it| file.starts_with(it)) {
                    add(Gap::Untracked, around);
                }
            }
        }
        if self.fleets.iter().any(|fleet| fleet.has_ccm_resources()) {
            // Its resources can name any file, also outside its own directory.
            for path in self.others.iter().filter(|it| !self.is_incidental(it)) {
                add(Gap::CcmResources, path);
            }
        }
        diff.unread = self.unread();
    }

    /// Whether a file is the site file, or has a name such as `README.md` or `.github` at the top of the repository.
    fn is_incidental(&self, path: &Path) -> bool {
        let inside = path.strip_prefix(&self.changes.root).unwrap_or(path).slashed();
        inside.starts_with("README")
            || inside.starts_with(".git")
            || path.ends_with(Settings::FILE_NAME)
    }

    /// Lists the changed data files that no host reads on either side.
    fn unread(&self) -> BTreeSet<String> {
        let is_read = |name: &str| {
            self.fleets
                .iter()
                .any(|fleet| fleet.file(name).is_some_and(|file| !file.readers().is_empty()))
        };
        let is_changed = |name: &str| {
            let mut changed = self.changes.changed.iter().map(Path::new);
            changed
                .any(|path| path.file_name() == Path::new(name).file_name() && path == real(name))
        };
        let unread = self.fleets.iter().flat_map(|fleet| fleet.unread_files());
        unread.filter(|name| is_changed(name) && !is_read(name)).map(str::to_owned).collect()
    }
}

fn is_code(path: &Path) -> bool {
    let name = path.to_string_lossy();
    [".hcl", ".hcl.json"].iter().any(|end| name.ends_with(end))
}
