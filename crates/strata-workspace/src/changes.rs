//! Follows changes, and reads again only what they reach.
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
//! [`Workspace::apply`] first adds up what all changes reach, and then forgets that much. For example, a
//! saved `data/common.yaml` alone keeps the fleet and replaces one file in it. Together with a saved
//! `facts/web1.json`, it drops the fleet. The next question builds another, and reads only those two files.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostics, Report, SourceMap};
use strata_files::path::PathExt as _;
use strata_kind_puppet::Builder;
use strata_kind_puppet::samples::HOST_LIST;

use crate::hosts::{FactsFiles, is_stream};
use crate::repository::real;
use crate::version::Version;
use crate::{Settings, Workspace};

/// Old versions of files may take this much besides half the size of the current ones, in bytes.
const SPARE_BYTES: usize = 4 << 20;
/// Half of all addresses.
const MAX_DROPPED_BYTES: usize = 1 << 31;

/// Something that has happened to a site.
#[derive(Clone, Debug)]
pub enum Change {
    /// A data file or a file of code has this text, whatever the disk says. It need not exist there.
    Text(PathBuf, String),
    /// Such a file is gone, whatever the disk says.
    Removed(PathBuf),
    /// A path has changed on the disk, which counts again.
    Saved(PathBuf),
    /// The facts of any host may have changed.
    Hosts,
}

/// What some changes reach. Paths are [real](real).
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "changes can reach any of them together")]
struct Reach {
    settings: bool,
    /// Whether the list of hosts may differ.
    hosts: bool,
    /// Whether any facts file may differ, and not only those among the `files`.
    all_facts: bool,
    all_files: bool,
    /// The changed files.
    files: BTreeSet<PathBuf>,
    /// The paths by which the index reads those of them that are data files, and still exist.
    data_paths: Vec<String>,
    /// The builder that has read one of them again, as Puppet code or a template.
    edited_code: Option<Builder>,
    /// Whether one of the `files` is something else.
    has_other_file: bool,
}

impl Workspace {
    /// Takes note of changes. Fleets that were handed out earlier stay as they are.
    ///
    /// It fails if the site file is invalid now. The next call tries to read that again.
    pub fn apply(&mut self, changes: impl IntoIterator<Item = Change>) -> Result<(), Report> {
        let mut reach = Reach { settings: self.has_old_settings, ..Reach::default() };
        let mut overlay = (*self.overlay).clone();
        let mut paths = Vec::new();
        let mut is_typing = true;
        for change in changes {
            is_typing &= matches!(&change, Change::Text(path, _) if !lists_modules(path));
            match change {
                Change::Text(path, text) => paths.push(overlay.set(&path, Some(text.into_bytes()))),
                Change::Removed(path) => paths.push(overlay.set(&path, None)),
                Change::Saved(path) => {
                    overlay.unset(&path);
                    paths.push(path);
                }
                Change::Hosts => reach.all_facts = true,
            }
        }
        overlay.finish();
        self.overlay = Arc::new(overlay);
        if !is_typing {
            // `strata fetch` may have run.
            let mounts = self.modules().mounts(&*self.overlay);
            reach.all_files = mounts != self.mounts;
            self.mounts = mounts;
        }
        self.version.files = self.mounts.over(self.overlay.clone());
        for path in &paths {
            self.classify(path, &mut reach);
        }
        if reach.has_other_file || reach.all_files || reach.hosts || reach.all_facts {
            reach.settings |= self.guess_dialect() != self.options.tree.guessed_dialect;
        }
        if is_typing {
            self.drop_old_texts(&reach.files);
        }
        self.forget(&mut reach);
        if reach.settings {
            let sources = SourceMap::default();
            let result = self.read_settings(&sources);
            self.has_old_settings = result.is_err();
            result.map_err(|errors| Report::new(errors, &sources))?;
        }
        Ok(())
    }

    /// Lists the paths whose changes matter, as far as they are known before any file is read.
    pub fn inputs(&self) -> Vec<PathBuf> {
        let mut paths = vec![Settings::path_in(&self.settings.directory)];
        // If the tree is missing, reading it says so.
        paths.extend(self.home());
        paths.extend(self.kind().inputs());
        paths.extend(self.options.tree.environments());
        paths.extend(self.facts_path().ok().filter(|facts| !is_stream(facts)));
        paths.extend(self.options.classified.iter().chain(&self.options.scope).cloned());
        paths.extend(self.fetched_hosts_path());
        paths.extend(self.host_list_path());
        paths
    }

    fn classify(&self, given: &Path, reach: &mut Reach) {
        let path = real(given);
        let is_related =
            |input: &Path| path.starts_with(real(input)) || real(input).starts_with(&path);
        let facts = self.facts_path().unwrap_or_default();
        let is_link = given.is_symlink();
        reach.settings |= path.file_name() == Some(Settings::FILE_NAME.as_ref())
            || self.settings.file().is_some_and(is_related);
        let is_about_facts = is_related(&facts);
        // Hosts whose environment is missing are left out, so a new environment may bring some.
        let environments = self.options.tree.environments().map(real);
        reach.hosts |= is_about_facts || path.parent() == environments.as_deref();
        reach.hosts |=
            self.options.classified.iter().chain(&self.options.scope).any(|it| is_related(it));
        reach.hosts |= path.ends_with(HOST_LIST);
        reach.all_facts |= is_link || is_about_facts && path.is_dir();
        reach.all_facts |= self.fetched_hosts_path().is_some_and(|it| real(it) == path);
        if is_link || path.is_dir() || lists_modules(&path) {
            reach.all_files = true;
        } else if let Some(paths) = self.paths_of_data(&path) {
            reach.data_paths.extend(paths);
        } else if let Some(builder) = self.builder_after_edit(&path, reach) {
            reach.edited_code = Some(builder);
        } else {
            reach.has_other_file |= !path.starts_with(real(&facts));
        }
        reach.files.insert(path);
    }

    fn builder_after_edit(&self, path: &Path, reach: &Reach) -> Option<Builder> {
        if reach.edited_code.is_some() || reach.has_other_file || reach.all_files {
            return None;
        }
        let Version { files, builder, .. } = &self.version;
        builder.after_edit(&files.identity(&path.slashed()), files)
    }

    /// Returns the paths by which the indexes read a data file, if they all know it and it still exists.
    fn paths_of_data(&self, path: &Path) -> Option<Vec<String>> {
        // A level's pattern can match these too.
        let configs = [&self.options.tree.config, &self.options.tree.global_config];
        let is_config = path.ends_with("hiera.yaml")
            || path.ends_with("metadata.json")
            || configs.into_iter().flatten().any(|config| real(config) == path);
        if is_config {
            return None;
        }
        let files = &self.version.files;
        let identity = files.identity(&path.slashed());
        let of_fleet = self.fleet.get().map(|fleet| fleet.paths_of(&identity));
        let of_site = self.site.get().map(|(site, _)| site.paths_of(&identity));
        let mut paths = Vec::new();
        for of_index in of_fleet.into_iter().chain(of_site) {
            if of_index.is_empty() || !of_index.iter().all(|path| files.exists(path)) {
                return None;
            }
            paths.extend(of_index.into_iter().map(str::to_owned));
        }
        if paths.is_empty() { None } else { Some(paths) }
    }

    fn forget(&mut self, reach: &mut Reach) {
        let has_new_hosts = self.forget_hosts(reach);
        let mut fleet = self.fleet.take();
        let mut site = self.site.take();
        let mut older_fleet = self.fleet_of_old_hosts.take();
        self.layered.take();
        self.reaches.take();
        if reach.settings || reach.all_files || self.has_too_many_old_files() {
            self.version = Version::of(Arc::clone(&self.version.files));
            self.first_size = None;
            self.dropped_bytes = 0;
            return;
        }
        self.forget_parsed_files(reach);
        if reach.has_other_file {
            // It may be Puppet code, which the builder keeps.
            return self.forget_code(reach);
        }
        let Version { files, store, builder, .. } = &mut self.version;
        if let Some(edited) = reach.edited_code.take() {
            *builder = Arc::new(edited);
            older_fleet = None;
            fleet = fleet.and_then(|it| it.with_code_of(builder, store)).map(Arc::new);
            site = site.and_then(|(site, hosts)| {
                Some((site.with_code_of(builder, &Vec::from_iter(&hosts), store)?, hosts))
            });
            // The main manifest names samples, and may be why the hierarchy differs.
            if fleet.is_none() && self.hosts.get().is_some_and(|it| it.all.is_empty()) {
                self.hosts.take();
            }
            if reach.data_paths.is_empty() && !has_new_hosts {
                self.fleet = fleet.map(OnceLock::from).unwrap_or_default();
                self.site = site.map(OnceLock::from).unwrap_or_default();
                return;
            }
        }
        if has_new_hosts {
            if reach.data_paths.is_empty() {
                self.fleet_of_old_hosts = fleet.or(older_fleet);
            }
            return;
        }
        if let Some(fleet) = fleet {
            let fleet = fleet.with_files_read_again(&reach.data_paths, files, store);
            if !fleet.has_variables_from_data() {
                self.fleet = Arc::new(fleet).into();
            }
        }
        if let Some((site, hosts)) = site {
            let site = site.with_files_read_again(&reach.data_paths, files, store);
            if !site.has_variables_from_data() {
                self.site = (site, hosts).into();
            }
        }
    }

    /// Returns whether the hosts may differ now.
    fn forget_hosts(&mut self, reach: &Reach) -> bool {
        // Any file may make a stack or an environment.
        let reaches_all = reach.all_facts || reach.settings || !self.about().has_facts;
        // A pipe cannot be read again, so its hosts stay.
        let is_pipe = self.options.facts.as_deref().is_some_and(is_stream);
        // Any file that comes or goes may name a sample.
        let has_samples = self.hosts.get().is_some_and(|it| it.all.is_empty());
        let reaches_samples = has_samples && (reach.has_other_file || reach.all_files);
        if is_pipe || !(reaches_all || reach.hosts || reaches_samples) {
            return false;
        }
        self.hosts.take();
        if reaches_all {
            self.facts_files = FactsFiles::default();
        } else {
            self.facts_files.forget(&reach.files);
        }
        true
    }

    /// Frees the earlier versions of files that are being typed, once no index has them.
    fn drop_old_texts(&mut self, changed: &BTreeSet<PathBuf>) {
        let names: Vec<_> = changed.iter().filter_map(|it| it.file_name()?.to_str()).collect();
        let is_old =
            |name: &str| names.iter().any(|it| name.ends_with(it)) && changed.contains(&real(name));
        self.dropped_bytes += self.sources().drop_unused(is_old);
    }

    /// The sources keep the other versions of files. No address is used twice, so that an origin can stay four bytes.
    fn has_too_many_old_files(&mut self) -> bool {
        if self.dropped_bytes > MAX_DROPPED_BYTES {
            return true;
        }
        let bytes = self.sources().size();
        // The first change may come before the site has been read.
        if bytes < SPARE_BYTES / 4 {
            return false;
        }
        let first_size = *self.first_size.get_or_insert(bytes);
        bytes > first_size + first_size / 2 + SPARE_BYTES
    }

    fn forget_parsed_files(&mut self, reach: &Reach) {
        let names: BTreeSet<_> = reach.files.iter().filter_map(|path| path.file_name()).collect();
        let has_changed = |path: &str| {
            if reach.data_paths.iter().any(|it| it == path) {
                return true;
            }
            // Resolving a path is slow, and only a link to a file can have another name.
            let has_same_name = Path::new(path).file_name().is_some_and(|it| names.contains(it));
            (has_same_name || reach.has_other_file) && reach.files.contains(&real(path))
        };
        self.version.store = Arc::new(self.version.store.without(has_changed));
    }

    fn forget_code(&mut self, reach: &Reach) {
        let Version { files, builder, modules, .. } = &self.version;
        // A file also goes with its directory, or with the target of its link.
        let has_changed = |path: &str| reach.files.contains(&real(path)) || !files.exists(path);
        let directories: BTreeSet<_> = reach.files.iter().filter_map(|it| it.parent()).collect();
        let modules = modules
            .without(|directory| directories.contains(&*real(directory)))
            .without_files(|path| Path::new(path).is_symlink() && has_changed(path));
        self.version.builder = Arc::new(builder.without(has_changed));
        self.version.modules = Arc::new(modules);
    }

    fn read_settings(&mut self, sources: &SourceMap) -> Result<(), Diagnostics> {
        let settings = Settings::load(&self.settings.directory, sources)?.for_lint()?;
        let found = Self::with_settings(settings, self.given.clone())?;
        self.options = found.options;
        self.settings = found.settings;
        self.mounts = self.modules().mounts(&*self.overlay);
        self.version.files = self.mounts.over(self.overlay.clone());
        self.options.tree.guessed_dialect = self.guess_dialect();
        Ok(())
    }
}

fn lists_modules(path: &Path) -> bool {
    strata_puppet::dependencies::FILES.iter().any(|name| path.ends_with(name))
}
