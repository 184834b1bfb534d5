//! Follows changes, and reads again only what they reach.
//!
//! [`OpenSite::follow`] first adds up what all changes reach. The site's kind may widen that, and drops what it has
//! parsed from there. Then the site forgets the hosts that may differ.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, Report, SourceMap};
use strata_files::Files;

use crate::hosts::{FactsFiles, is_stream};
use crate::{OpenSite, Options, Settings, SiteKind, real};

/// The sources may grow by half of their first size plus this many bytes. Beyond that, all files are read again.
const SPARE_BYTES: usize = 4 << 20;
/// Half of the 32-bit addresses. A dropped text keeps its addresses, so beyond this the site starts with new sources.
const MAX_DROPPED_BYTES: usize = 1 << 31;

/// Something that has happened to a site.
#[derive(Clone, Debug)]
pub enum Change {
    /// A data file or a file of code has this text, whatever the disk says. It need not exist there.
    Text(PathBuf, String),
    /// Such a file is gone, whatever the disk says.
    Removed(PathBuf),
    /// A path has changed on the disk. The disk's content replaces any unsaved text for it.
    Saved(PathBuf),
    /// The facts of any host may have changed.
    Hosts,
}

/// How a kind keeps what it has parsed. With the defaults, it keeps nothing.
pub trait Follower {
    /// Returns a copy of the site without what some changes reach. It may widen their `reach`.
    fn after(&self, _site: &OpenSite, _reach: &mut ChangeReach) -> Option<Arc<dyn SiteKind>> {
        None
    }

    /// Lists further paths whose changes matter.
    fn watched(&self, _site: &OpenSite) -> Vec<PathBuf> {
        Vec::new()
    }

    /// Returns the files and the sources of a kind that keeps its own.
    fn store(&self) -> Option<OwnStore<'_>> {
        None
    }
}

/// The result of [`Follower::store`].
pub struct OwnStore<'k> {
    /// The working tree, with the files that the kind adds, such as fetched modules.
    pub files: &'k dyn Files,
    /// The files that were read.
    pub sources: &'k Arc<SourceMap>,
}

/// What some changes reach.
#[derive(Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "changes can reach any of them together")]
pub struct ChangeReach {
    /// The [real] paths that have changed.
    pub files: BTreeSet<PathBuf>,
    /// Whether anything but an unsaved text has changed.
    pub disk: bool,
    /// Whether any path may now lead elsewhere, or the site file has changed. Nothing that was parsed stays.
    pub all_files: bool,
    /// Whether the list of hosts may differ.
    pub hosts: bool,
    /// Whether any facts file may differ, and not only those among the `files`.
    pub all_facts: bool,
}

/// Measures the old versions of files in the sources. They pile up, because a four-byte origin never reuses an address.
#[derive(Default)]
pub(crate) struct OldTexts {
    /// The size of the sources at the first change after they were created, which is the baseline for their growth.
    first_size: Option<usize>,
    /// The total length of the texts that were dropped from these sources.
    dropped_bytes: usize,
}

impl ChangeReach {
    pub(crate) fn everything() -> Self {
        Self { disk: true, all_files: true, all_facts: true, ..Self::default() }
    }
}

impl OpenSite {
    /// Takes note of changes. Fleets that were handed out earlier stay as they are.
    ///
    /// After a change of the site file, `find` must find the site again. If that fails, the next call tries again.
    pub fn follow(
        &mut self,
        changes: impl IntoIterator<Item = Change>,
        find: impl FnOnce(Settings, Options) -> Result<Self, Diagnostics>,
    ) -> Result<(), Report> {
        let mut reach = ChangeReach::default();
        for path in self.change_overlay(changes, &mut reach) {
            self.classify(&path, &mut reach);
        }
        if self.has_old_settings {
            reach = ChangeReach::everything();
        }
        if !reach.disk {
            self.old_texts.dropped_bytes += drop_old_texts(self.sources(), &reach.files);
        }
        reach.all_files |= self.old_texts.are_too_many(self.sources().size());
        self.forget(reach);
        if !self.has_old_settings {
            return Ok(());
        }

        let sources = SourceMap::default();
        let settings = Settings::load(self.settings.kinds, &self.settings.directory, &sources);
        let found = settings.and_then(|settings| find(settings.for_lint()?, self.given.clone()));
        let found = found.map_err(|errors| Report::new(errors, &sources))?;
        self.options = found.options;
        self.settings = found.settings;
        self.guess = found.guess;
        self.usage = found.usage;
        self.description = found.description;
        self.kind = found.kind;
        self.has_old_settings = false;
        self.forget(ChangeReach::everything());
        Ok(())
    }

    /// Lists the paths whose changes matter, as far as they are known before any file is read.
    pub fn inputs(&self) -> Vec<PathBuf> {
        let mut paths = vec![Settings::path_in(&self.settings.directory)];
        // If the site is missing, reading it says so.
        paths.extend(self.home());
        paths.extend_from_slice(&self.description.inputs);
        paths.extend(self.options.tree.environments());
        paths.extend(self.facts_path().ok().filter(|facts| !is_stream(facts)));
        paths.extend(self.options.classified.iter().chain(&self.options.scope).cloned());
        paths.extend(self.kind.watched(self));
        paths
    }

    /// Applies the changes to the unsaved texts, and returns the paths that have changed.
    fn change_overlay(
        &mut self,
        changes: impl IntoIterator<Item = Change>,
        reach: &mut ChangeReach,
    ) -> Vec<PathBuf> {
        let overlay = Arc::make_mut(&mut self.overlay);
        let mut paths = Vec::new();
        for change in changes {
            reach.disk |= !matches!(change, Change::Text(..));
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
        paths
    }

    /// Adds to `reach` what a change of one path may affect. A link or a directory may stand for any number of files.
    fn classify(&mut self, given: &Path, reach: &mut ChangeReach) {
        let path = real(given);
        let is_related =
            |input: &Path| path.starts_with(real(input)) || real(input).starts_with(&path);
        self.has_old_settings |=
            path.ends_with(Settings::FILE_NAME) || self.settings.file().is_some_and(is_related);
        let is_about_facts = is_related(&self.facts_path().unwrap_or_default());
        // Hosts whose environment is missing are left out, so a new environment may bring some.
        let environments = self.options.tree.environments().map(real);
        reach.hosts |= is_about_facts || path.parent() == environments.as_deref();
        let mut variables = self.options.classified.iter().chain(&self.options.scope);
        reach.hosts |= variables.any(|file| is_related(file));
        let is_link = given.is_symlink();
        reach.all_facts |= is_link || is_about_facts && path.is_dir();
        reach.all_files |= is_link || path.is_dir();
        reach.files.insert(path);
    }

    fn forget(&mut self, mut reach: ChangeReach) {
        self.renew_kind(&mut reach);
        self.layered.take();
        if reach.all_files {
            self.sources = Arc::default();
            self.old_texts = OldTexts::default();
        }
        if !self.has_new_hosts(&reach) {
            return;
        }
        self.hosts.take();
        if reach.all_facts {
            self.facts_files = FactsFiles::default();
        } else {
            self.facts_files.forget(&reach.files);
        }
    }

    pub(crate) fn renew_kind(&mut self, reach: &mut ChangeReach) {
        if let Some(renewed) = self.kind.after(self, reach) {
            self.kind = renewed;
        }
    }
}

/// Frees the earlier versions of files that are being typed, once no index has them. Returns their length.
fn drop_old_texts(sources: &SourceMap, changed: &BTreeSet<PathBuf>) -> usize {
    let names: Vec<_> = changed.iter().filter_map(|path| path.file_name()?.to_str()).collect();
    sources.drop_unused(|name: &str| {
        names.iter().any(|end| name.ends_with(end)) && changed.contains(&real(name))
    })
}

impl OldTexts {
    /// Whether the sources, which now have `bytes`, have grown so much that the site should start with new ones.
    fn are_too_many(&mut self, bytes: usize) -> bool {
        if self.dropped_bytes > MAX_DROPPED_BYTES {
            return true;
        }
        // The first change may come before the site has been read. So small a size must not become the baseline.
        if bytes < SPARE_BYTES / 4 {
            return false;
        }
        let first_size = *self.first_size.get_or_insert(bytes);
        bytes > first_size + first_size / 2 + SPARE_BYTES
    }
}
