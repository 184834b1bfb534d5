//! Follows changes, and reads again only what they reach.
//!
//! | change | what is read again |
//! | --- | --- |
//! | the content of a data file | that file; the table of hosts and files stays |
//! | facts | the hosts; the index is built again from the parsed files |
//! | any other file, or one that comes or goes | that file and the Puppet code; likewise |
//! | a directory or a link | all files, because any path may now lead elsewhere |
//! | the site file | everything |

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostics, Report, SourceMap};
use strata_files::path::PathExt as _;

use crate::hosts::is_stream;
use crate::repository::real;
use crate::version::Version;
use crate::{Settings, Workspace};

/// Old versions of files may take this much besides the size of the current ones, in bytes.
const SPARE_BYTES: usize = 4 << 20;

/// Something that has happened to a site.
#[derive(Clone, Debug)]
#[non_exhaustive]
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
    hosts: bool,
    all_files: bool,
    /// The changed files.
    files: BTreeSet<PathBuf>,
    /// The paths by which the index reads those of them that are data files, and still exist.
    data_paths: Vec<String>,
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
        for change in changes {
            match change {
                Change::Text(path, text) => paths.push(overlay.set(&path, Some(text.into_bytes()))),
                Change::Removed(path) => paths.push(overlay.set(&path, None)),
                Change::Saved(path) => {
                    overlay.unset(&path);
                    paths.push(path);
                }
                Change::Hosts => reach.hosts = true,
            }
        }
        self.overlay = Arc::new(overlay);
        self.version.files = self.overlay.clone();
        for path in &paths {
            self.classify(path, &mut reach);
        }
        self.forget(&reach);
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
        paths.extend(self.options.tree.environments());
        paths.extend(self.facts_path().ok().filter(|facts| !is_stream(facts)));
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
        // Hosts whose environment is missing are left out, so a new environment may bring some.
        let base = self.options.tree.environments().map(real);
        reach.hosts |= is_related(&facts) || is_link || path.parent() == base.as_deref();
        if is_link || path.is_dir() {
            reach.all_files = true;
        } else if let Some(paths) = self.paths_of_data(&path) {
            reach.data_paths.extend(paths);
        } else {
            reach.has_other_file |= !path.starts_with(real(&facts));
        }
        reach.files.insert(path);
    }

    /// Returns the paths by which the indexes read a data file, if they all know it and it still exists.
    fn paths_of_data(&self, path: &Path) -> Option<Vec<String>> {
        let (identity, files) = (self.version.files.identity(&path.slashed()), &self.version.files);
        // A level's pattern can match these too.
        let is_config = ["hiera.yaml", "metadata.json"].iter().any(|name| path.ends_with(name))
            || [&self.options.tree.config, &self.options.tree.global_config]
                .into_iter()
                .flatten()
                .any(|config| real(config) == path);
        let of_fleet = self.fleet.get().map(|fleet| fleet.paths_of(&identity));
        let of_site = self.site.get().map(|site| site.paths_of(&identity));
        let known: Vec<_> = of_fleet.into_iter().chain(of_site).collect();
        let is_data = !is_config && !known.is_empty() && known.iter().all(|it| !it.is_empty());
        let paths = known.concat();
        (is_data && paths.iter().all(|it| files.exists(it)))
            .then(|| paths.into_iter().map(str::to_owned).collect())
    }

    fn forget(&mut self, reach: &Reach) {
        let is_pipe = self.options.facts.as_deref().is_some_and(is_stream);
        if (reach.hosts || reach.settings) && !is_pipe {
            self.hosts.take();
        }
        let (fleet, site) = (self.fleet.take(), self.site.take());
        // The sources keep every version of a file, so that an origin can stay four bytes.
        let bytes = self.sources().size();
        let is_full = bytes > 2 * *self.first_size.get_or_insert(bytes) + SPARE_BYTES;
        if reach.settings || reach.all_files || is_full {
            self.version = Version::of(self.overlay.clone());
            self.first_size = None;
            return;
        }
        let names: BTreeSet<_> = reach.files.iter().filter_map(|path| path.file_name()).collect();
        let has_changed = |path: &str| {
            // Resolving a path is slow, and only a link to a file can have another name.
            let may_be_same = reach.has_other_file
                || Path::new(path).file_name().is_some_and(|it| names.contains(it));
            reach.data_paths.iter().any(|it| it == path)
                || may_be_same && reach.files.contains(&real(path))
        };
        let store = Arc::new(self.version.store.without(has_changed));
        self.version.store = Arc::clone(&store);
        if reach.has_other_file {
            self.version.builder = Arc::default();
        } else if !reach.hosts {
            let (paths, files) = (&reach.data_paths, &self.version.files);
            let fleet = fleet.map(|it| Arc::new(it.with_files_read_again(paths, files, &store)));
            let site = site.map(|it| it.with_files_read_again(paths, files, &store));
            self.fleet = fleet.map_or_else(OnceLock::new, OnceLock::from);
            self.site = site.map_or_else(OnceLock::new, OnceLock::from);
        }
    }

    fn read_settings(&mut self, sources: &SourceMap) -> Result<(), Diagnostics> {
        let settings = Settings::load(&self.settings.directory, sources)?.for_lint()?;
        self.options = self.given.clone().in_site(&settings)?;
        self.settings = settings;
        Ok(())
    }
}
