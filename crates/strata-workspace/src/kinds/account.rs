//! One account for the repository: a changed file is not read if no site reads it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_files::path::PathExt as _;
use strata_site::diff::{Diff, FileClass};

use super::{Listing, Sites};
use crate::{Repository, Settings, Workspace, real};

impl Sites {
    /// Leaves in the first diff the changed files that none has read, and clears them in the others.
    ///
    /// A guess earns no all-clear while data is among them. A site file is the user's word on what the inputs are.
    pub fn join_accounts<'d>(&self, mut diffs: impl Iterator<Item = &'d mut Diff>) {
        let Some(first) = diffs.next() else { return };
        let root = self.selected[0].repository().map(|it| it.root).unwrap_or_default();
        let (named, guessed): (Vec<_>, Vec<_>) =
            self.selected.iter().partition(|site| site.settings.file().is_some());
        let named: Vec<_> = named.iter().map(|site| real(site.settings.home())).collect();
        let is_doubted = |name: &str| {
            let path = root.join(name);
            let is_in_scope = self.scope.as_ref().is_some_and(|scope| path.starts_with(scope));
            let is_guessed =
                !guessed.is_empty() && !named.iter().any(|home| path.starts_with(home));
            let is_data = FileClass::of(name) == FileClass::Data;
            // A site that was deleted is not in the list, so nothing has compared it.
            let is_of_lost_site = is_data && crate::terraform::is_deleted_code(&path)
                || path.ends_with(Settings::FILE_NAME)
                    && !path.exists()
                    && !FileClass::is_among_samples(name);
            is_in_scope && (is_data && is_guessed || is_of_lost_site)
        };
        first.join_accounts(diffs.collect(), is_doubted);
    }

    /// Lists the highest directories below `top` that have data, and in which no site reads a file.
    pub fn unread_directories(&self, top: &Path) -> BTreeSet<String> {
        let real_top = real(top);
        let mut data = Vec::new();
        for (directory, names) in Listing::default().walk(&real_top).directories {
            let is_data = |path: &PathBuf| {
                FileClass::of(&path.strip_prefix(&real_top).unwrap_or(path).slashed())
                    == FileClass::Data
            };
            data.extend(names.files.iter().map(|name| directory.join(name)).filter(is_data));
        }
        let mut in_use = BTreeSet::from([real_top.clone()]);
        for site in &self.selected {
            for file in site.kind().reads(site, &data).into_iter().chain(site.files_of_hosts(&data))
            {
                in_use.extend(file.ancestors().map(Path::to_owned));
            }
        }
        let highest = |file: &PathBuf| {
            let directory =
                file.ancestors().skip(1).take_while(|it| !in_use.contains(*it)).last()?;
            Some(top.join(directory.strip_prefix(&real_top).ok()?).slashed().into_owned())
        };
        data.iter().filter_map(highest).collect()
    }
}

impl Workspace {
    /// Whether it is below an inner site file, and no file there is among those that a diff has not read.
    pub fn is_untouched_in(&self, diff: &Diff) -> bool {
        let (Some(label), Ok(repository)) =
            (&self.label, Repository::around(self.settings.home(), &self.settings))
        else {
            return false;
        };
        let home = real(label);
        !diff.not_read.iter().any(|name| repository.root.join(name).starts_with(&home))
    }

    fn files_of_hosts(&self, paths: &[PathBuf]) -> Vec<PathBuf> {
        let own: Vec<_> =
            self.facts_path().iter().chain(&self.options.classified).map(real).collect();
        paths.iter().filter(|path| own.iter().any(|it| path.starts_with(it))).cloned().collect()
    }
}
