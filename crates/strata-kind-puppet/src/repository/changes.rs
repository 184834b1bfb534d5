//! Keeps what changes leave valid of a Hiera tree.
//!
//! | change | what is read again |
//! | --- | --- |
//! | the content of a data file | that file; the table of hosts and files stays |
//! | a facts file | that file; only its hosts move in the table |
//! | the content of one manifest or template | that file, and the indexes in which its part differs |
//! | any other file, several of code, or one that comes or goes | that file; the indexes are built again from the parsed files |
//! | a directory, a link or the Puppetfile | all files, because any path may now lead elsewhere |
//! | the site file, or what the dialect is guessed from | everything |
//!
//! For example, a saved `data/common.yaml` alone keeps the fleet and replaces one file in it. Together with a saved
//! `facts/web1.json`, it drops the fleet. The next question builds another, and reads only those two files.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use strata_files::path::PathExt as _;
use strata_repository::{ChangeReach, Follower, OpenSite, OwnStore, SiteKind, real};

use super::modules::Modules;
use super::{HieraSite, Index, Version};
use crate::Builder;
use crate::samples::HOST_LIST;

/// What the changed files are to a tree.
#[derive(Default)]
struct Edits {
    /// The paths by which the indexes read those that are data files, and still exist.
    data_paths: Vec<String>,
    /// The builder that has read one of them again, as Puppet code or a template.
    code: Option<Builder>,
    /// Whether one of them is something else.
    has_other_file: bool,
}

impl Follower for HieraSite {
    fn after(&self, site: &OpenSite, reach: &mut ChangeReach) -> Option<Arc<dyn SiteKind>> {
        let mut next = self.clone();
        if *reach != ChangeReach::default() {
            next.follow(site, reach);
        }
        Some(Arc::new(next))
    }

    fn watched(&self, site: &OpenSite) -> Vec<PathBuf> {
        let site = self.within(site);
        site.fetched_hosts_path().into_iter().chain(site.host_list_path()).collect()
    }

    fn store(&self) -> Option<OwnStore<'_>> {
        Some(OwnStore { files: &*self.version.files, sources: self.version.store.sources() })
    }
}

impl HieraSite {
    fn follow(&mut self, site: &OpenSite, reach: &mut ChangeReach) {
        self.mount_modules(site, reach);
        if !reach.files.is_empty() {
            reach.hosts |= reach.files.iter().any(|path| path.ends_with(HOST_LIST));
            let fetched = self.within(site).fetched_hosts_path();
            reach.all_facts |= fetched.is_some_and(|path| reach.files.contains(&real(path)));
        }
        let edits = if reach.all_files { Edits::default() } else { self.edits(site, &reach.files) };
        if edits.has_other_file || reach.all_files || reach.hosts || reach.all_facts {
            let guess = self.within(site).guess_dialect();
            reach.all_files |= guess != self.setup.guessed_dialect;
            self.setup.guessed_dialect = guess;
        }
        // Samples come from the names of files, so any file that comes or goes may change the hosts.
        let has_samples = site.known_hosts().is_some_and(|hosts| hosts.all.is_empty());
        reach.hosts |= has_samples && (edits.has_other_file || reach.all_files);

        if reach.all_files {
            self.version = Version::of(Arc::clone(&self.version.files));
            return self.drop_indexes();
        }
        self.forget_parsed_files(&reach.files, &edits);
        if edits.has_other_file {
            self.forget_code(&reach.files);
            return self.drop_indexes();
        }
        let has_new_hosts = site.has_new_hosts(reach);
        if let Some(builder) = edits.code {
            self.replace_code(builder);
            // If the edit has dropped the fleet, it may be one of the main manifest. That names samples, so the hosts may differ too.
            reach.hosts |= has_samples && self.fleet.get().is_none();
        }
        if has_new_hosts {
            let fleet = self.fleet.take().or_else(|| self.fleet_of_old_hosts.take());
            self.drop_indexes();
            self.fleet_of_old_hosts = fleet.filter(|_| edits.data_paths.is_empty());
        } else if !edits.data_paths.is_empty() {
            self.read_again(&edits.data_paths);
        }
    }

    fn mount_modules(&mut self, site: &OpenSite, reach: &mut ChangeReach) {
        let has_new_list = reach.files.iter().any(|path| lists_modules(path));
        if reach.disk || has_new_list {
            // `strata fetch` may have run, so look for the fetched modules again.
            let mounts = Modules::new(&self.setup).mounts(&*site.working_tree());
            reach.all_files |= has_new_list || mounts != self.mounts;
            self.mounts = mounts;
        }
        self.version.files = self.mounts.over(site.working_tree());
    }

    fn edits(&self, site: &OpenSite, changed: &BTreeSet<PathBuf>) -> Edits {
        let Version { files, builder, .. } = &self.version;
        let facts = real(site.facts_path().unwrap_or_default());
        let mut edits = Edits::default();
        for path in changed {
            if let Some(paths) = self.paths_of_data(path) {
                edits.data_paths.extend(paths);
            } else if edits.code.is_none()
                && !edits.has_other_file
                && let Some(edited) = builder.after_edit(&files.identity(&path.slashed()), files)
            {
                edits.code = Some(edited);
            } else {
                edits.has_other_file |= !path.starts_with(&facts);
            }
        }
        edits
    }

    /// Returns the paths by which the indexes read a data file, if they all know it and it still exists.
    fn paths_of_data(&self, path: &Path) -> Option<Vec<String>> {
        // A level's pattern can match a file of settings too. An edit of one changes more than data, so it never counts as data.
        let configs = [&self.setup.config, &self.setup.global_config];
        let is_config = path.ends_with("hiera.yaml")
            || path.ends_with("metadata.json")
            || configs.into_iter().flatten().any(|config| real(config) == path);
        if is_config {
            return None;
        }
        let files = &self.version.files;
        let identity = files.identity(&path.slashed());
        let of_fleet = self.fleet.get().map(|fleet| fleet.paths_of(&identity));
        let of_site = self.index.get().map(|index| index.site.paths_of(&identity));
        let mut paths = Vec::new();
        for of_index in of_fleet.into_iter().chain(of_site) {
            if of_index.is_empty() || !of_index.iter().all(|path| files.exists(path)) {
                return None;
            }
            paths.extend(of_index.into_iter().map(str::to_owned));
        }
        if paths.is_empty() { None } else { Some(paths) }
    }

    fn drop_indexes(&mut self) {
        self.fleet.take();
        self.index.take();
        self.fleet_of_old_hosts = None;
    }

    fn forget_parsed_files(&mut self, changed: &BTreeSet<PathBuf>, edits: &Edits) {
        let names: BTreeSet<_> = changed.iter().filter_map(|path| path.file_name()).collect();
        let has_changed = |path: &str| {
            if edits.data_paths.iter().any(|data_path| data_path == path) {
                return true;
            }
            // Resolving a path is slow, and only a link to a file can have another name.
            let has_same_name =
                Path::new(path).file_name().is_some_and(|name| names.contains(name));
            (has_same_name || edits.has_other_file) && changed.contains(&real(path))
        };
        self.version.store = Arc::new(self.version.store.without(has_changed));
    }

    fn forget_code(&mut self, changed: &BTreeSet<PathBuf>) {
        let Version { files, builder, .. } = &self.version;
        // A file also goes with its directory, or with the target of its link.
        let rest =
            builder.without(|path: &str| changed.contains(&real(path)) || !files.exists(path));
        self.version.builder = Arc::new(rest);
    }

    /// Gives the indexes the edited code, or drops those that it changes too much.
    fn replace_code(&mut self, edited: Builder) {
        self.version.builder = Arc::new(edited);
        self.fleet_of_old_hosts = None;
        let Version { store, builder, .. } = &self.version;
        if let Some(fleet) = self.fleet.take()
            && let Some(fleet) = fleet.with_code_of(builder, store)
        {
            self.fleet = OnceLock::from(Arc::new(fleet));
        }
        if let Some(index) = self.index.take()
            && let Some(site) =
                index.site.with_code_of(builder, &Vec::from_iter(&*index.hosts), store)
        {
            self.index = OnceLock::from(Arc::new(Index { site, hosts: Arc::clone(&index.hosts) }));
        }
    }

    /// Replaces some data files in the indexes. One whose hierarchy depends on data is dropped.
    fn read_again(&mut self, paths: &[String]) {
        let Version { files, store, .. } = &self.version;
        self.fleet_of_old_hosts = None;
        if let Some(fleet) = self.fleet.take() {
            let fleet = fleet.with_files_read_again(paths, files, store);
            if !fleet.has_variables_from_data() {
                self.fleet = OnceLock::from(Arc::new(fleet));
            }
        }
        if let Some(index) = self.index.take() {
            let site = index.site.with_files_read_again(paths, files, store);
            if !site.has_variables_from_data() {
                self.index =
                    OnceLock::from(Arc::new(Index { site, hosts: Arc::clone(&index.hosts) }));
            }
        }
    }
}

fn lists_modules(path: &Path) -> bool {
    strata_puppet::dependencies::FILES.iter().any(|name| path.ends_with(name))
}
