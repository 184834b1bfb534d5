//! One account for the repository: a changed file is not read if no site reads it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_files::path::PathExt as _;
use strata_repository::{
    DiffRequest, Listing, Repository, Select, Settings, Sides, SiteDiff, real,
};
use strata_site::diff::FileClass;

use crate::diff::Review;
use crate::likeness::ReadData;
use crate::{Options, Sites, Workspace};

impl Sites {
    /// Leaves in one diff the changed files that no site reads, and clears them in the others. Returns those files.
    ///
    /// That diff is the one of the review with the worst news. A file that could be a layer rules out its all-clear,
    /// until a site file ignores it. `others` are the diffs that are not shown, and `request` has their revisions.
    pub(crate) fn join_accounts(
        &self,
        review: &mut Review<'_>,
        others: &[SiteDiff],
        request: &DiffRequest<'_>,
    ) -> BTreeSet<String> {
        let mut lists: Vec<_> = others.iter().map(|it| it.diff.unread.by_strata.clone()).collect();
        for (_, shown) in &mut review.diffs {
            lists.push(std::mem::take(&mut shown.diff.unread.by_strata));
        }
        let mut not_read = lists.into_iter().reduce(|one, next| &one & &next).unwrap_or_default();
        let root = self.selected[0].repository().map_or_default(|found| found.root);
        self.settings.remove_ignored(&mut not_read, &root);
        for site in &self.selected {
            site.settings.remove_ignored(&mut not_read, &root);
        }

        // Comparing the hosts that the user has left out takes time, so do it only for the status.
        let has_data =
            |names: &BTreeSet<String>| names.iter().any(|name| self.is_data(name, &root));
        let mut data = BTreeSet::new();
        if has_data(&not_read) {
            let mut read = ReadData::default();
            review.diffs.iter().map(|(_, it)| it).chain(others).for_each(|it| read.add(it));
            review.failures.iter().for_each(|(site, _)| read.add_unopened(site));
            for site in self.without_selection() {
                site.settings.remove_ignored(&mut not_read, &root);
                if has_data(&not_read) {
                    site.remove_own_files(&mut not_read, &root, request, &mut read);
                }
            }
            let sides = Sides::open(&self.selected[0], request).ok();
            for name in not_read.iter().filter(|name| self.is_data(name, &root)) {
                if sides.as_ref().is_none_or(|sides| read.resembles(name, sides)) {
                    data.insert(name.clone());
                }
            }
        }
        if let Some((_, worst)) = review.diffs.iter_mut().min_by_key(|(_, it)| it.diff.rank()) {
            worst.diff.unread.likely_data = data;
            worst.diff.unread.by_strata.clone_from(&not_read);
        }
        not_read
    }

    /// Whether a changed file is data in the scope of the command. `name` starts at `root`.
    fn is_data(&self, name: &str, root: &Path) -> bool {
        let path = root.join(name);
        // A site that was deleted is not in the list, so nothing has compared it.
        let is_lost_site_file = path.ends_with(Settings::FILE_NAME)
            && !path.exists()
            && !FileClass::is_among_samples(name);
        path.starts_with(&self.scope)
            && (FileClass::of(name) == FileClass::Data || is_lost_site_file)
    }

    /// Opens all sites with all their hosts, if the options have left out any.
    fn without_selection(&self) -> Vec<Workspace> {
        let Some(given) = &self.narrowing else { return Vec::new() };
        let mut whole = Options { select: Select::default(), like: None, ..given.clone() };
        whole.tree.kind = None;
        whole.tree.environment = None;
        let mut searches = Vec::new();
        if whole.names_one_site() {
            // A search with such an option ends at that site.
            let mut for_others = Options::default();
            for_others.tree.cache.clone_from(&given.tree.cache);
            searches.push(for_others);
        }
        searches.push(whole);
        let found = searches.iter().filter_map(|options| Self::find(&self.settings, options).ok());
        found.flat_map(|sites| sites.selected).collect()
    }

    /// Lists the data below `top` that no site reads, by its paths from there.
    ///
    /// A directory in which no site reads any file stands for all of them, as `k8s/`.
    pub(crate) fn unread_data(&self, top: &Path) -> BTreeSet<String> {
        let top = real(top);
        let from_top = |path: &Path| path.strip_prefix(&top).unwrap_or(path).slashed().into_owned();
        let mut data = Vec::new();
        for (directory, names) in Listing::default().walk(&top).directories {
            let paths = names.files.iter().map(|name| directory.join(name));
            data.extend(paths.filter(|path| FileClass::of(&from_top(path)) == FileClass::Data));
        }
        let mut in_use = BTreeSet::from([top.clone()]);
        for site in &self.selected {
            for file in site.kind().reads(site, &data).into_iter().chain(site.files_of_hosts(&data))
            {
                in_use.extend(file.ancestors().map(Path::to_owned));
            }
        }
        let mut unread = BTreeSet::new();
        for file in &data {
            match file.ancestors().take_while(|path| !in_use.contains(*path)).last() {
                Some(highest) if highest == file => unread.insert(from_top(file)),
                Some(highest) => unread.insert(from_top(highest) + "/"),
                None => continue,
            };
        }
        unread
    }
}

impl Workspace {
    /// Whether it is below an inner site file, and no file there is among those that a diff has not read.
    pub(crate) fn is_untouched_by(&self, not_read: &BTreeSet<String>) -> bool {
        let (Some(label), Ok(repository)) =
            (&self.label, Repository::around(self.settings.home(), &self.settings))
        else {
            return false;
        };
        let home = real(label);
        !not_read.iter().any(|name| repository.root.join(name).starts_with(&home))
    }

    /// Removes the changed files that this site reads in either revision. Their `names` start at `root`.
    ///
    /// It also adds what the site reads to `read`.
    fn remove_own_files(
        &self,
        names: &mut BTreeSet<String>,
        root: &Path,
        request: &DiffRequest<'_>,
        read: &mut ReadData,
    ) {
        let for_files = DiffRequest {
            revisions: request.revisions,
            is_staged: request.is_staged,
            opened: request.opened,
            keys: Some(&|_| false),
            ..DiffRequest::new(request.audience)
        };
        if let Ok(result) = self.diff(&for_files) {
            read.add(&result);
            return names.retain(|name| result.diff.unread.by_strata.contains(name));
        }
        // The errors concern hosts that the user has not asked about.
        let paths: Vec<_> = names.iter().map(|name| root.join(name)).collect();
        let own = self.kind().reads(self, &paths);
        let home = self.label.as_ref().map(real);
        names.retain(|name| {
            let path = root.join(name);
            !own.contains(&path) && !home.as_ref().is_some_and(|home| path.starts_with(home))
        });
    }

    fn files_of_hosts(&self, paths: &[PathBuf]) -> Vec<PathBuf> {
        let own: Vec<_> =
            self.facts_path().iter().chain(&self.options.classified).map(real).collect();
        paths
            .iter()
            .filter(|path| own.iter().any(|input| path.starts_with(input)))
            .cloned()
            .collect()
    }
}
