//! Gives each version of a site the modules that its Puppetfile asks for, from the cache.
//!
//! A fetched module appears where r10k would install it, so all paths and messages are those of an installed
//! one. A module that is really there wins. The exception is a diff that changes a module's source: the
//! installed files can then be right for one side at most.

mod mounted;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_fetch::Cache;
use strata_files::path::{PathExt as _, clean};
use strata_files::{Changes, DiffSide, Entries, Files, OldAndNew};
use strata_hiera::Tree;
use strata_puppet::dependencies::{Dependencies, Module, PUPPETFILE, Reference, Release, Source};
use strata_repository::{disk, real, settings};
use strata_sources::Revision;
use strata_value::{Key, json};

use super::{PuppetSite, TreeSetup, layout};
use crate::data_file::read_lossy;
pub(crate) use mounted::Mounts;

/// The fetched modules of a site. The default has none.
#[derive(Clone, Default)]
pub(crate) struct Modules {
    cache: Option<Cache>,
    /// The *home* of each environment: the directory that has its Puppetfile.
    homes: Vec<PathBuf>,
}

/// Where one side of a diff has a module.
enum Supply {
    Installed,
    Fetched(PathBuf),
    /// That side does not list the module.
    Absent,
}

impl PuppetSite<'_> {
    /// Lists the directories that may have a Puppetfile.
    pub fn module_homes(&self) -> Vec<PathBuf> {
        homes(self.setup)
    }
}

impl Modules {
    pub(crate) fn new(options: &TreeSetup) -> Self {
        match options.cache().filter(Cache::has_modules) {
            Some(cache) => Self { cache: Some(cache), homes: homes(options) },
            None => Self::default(),
        }
    }

    /// Adds the modules that are not installed.
    pub(crate) fn beside(&self, files: Arc<dyn Files>) -> Arc<dyn Files> {
        self.mounts(&*files).over(files)
    }

    /// Like [`Self::beside`], for the sides of a diff. It adds the files in which their modules differ to `changes`.
    ///
    /// A module whose entry in the Puppetfile has changed is compared only if both sides have their version of it.
    pub(crate) fn beside_both(
        &self,
        revisions: &OldAndNew<Arc<Revision>>,
        changes: &mut Changes,
    ) -> OldAndNew<Arc<dyn Files>> {
        let mut sides = revisions.as_ref().map(|revision| self.mounts(&**revision));
        let mut unresolved = BTreeSet::new();
        let mut resolved = Vec::new();
        for home in &self.homes {
            let lists = revisions.as_ref().map(|revision| dependencies(&**revision, home));
            let names: BTreeSet<_> = lists.iter().flat_map(Dependencies::names).collect();
            for name in names.into_iter().filter(|name| !is_same(&lists, name)) {
                let supplies = OldAndNew::from_fn(|side| {
                    self.supply(&revisions[side], home, &lists[side], name)
                });
                let listed = lists.iter().filter_map(|list| list.module(name));
                let places: BTreeSet<_> = listed.map(|module| place(home, module)).collect();
                // A module has left the Puppetfile, and its directory is untracked. The user may be moving it
                // into the repository, or r10k may have left it there.
                let is_untracked =
                    |place: &String| changes.unignored.contains(&revisions.new.identity(place));
                let is_in_doubt = lists.new.module(name).is_none()
                    && changes.has_working_tree
                    && places.iter().any(is_untracked);
                if is_in_doubt || supplies.iter().any(Option::is_none) {
                    // With the module on one side only, all that it declares would seem to come or go.
                    for side in DiffSide::BOTH {
                        for place in &places {
                            sides[side].unmount(place);
                        }
                    }
                    unresolved.insert(name.to_owned());
                    continue;
                }
                for side in DiffSide::BOTH {
                    let own = lists[side].module(name).map(|module| place(home, module));
                    for place in places.iter().filter(|place| !is_tracked(&revisions[side], place))
                    {
                        if own.as_ref() != Some(place) {
                            sides[side].hide(place);
                        } else if let Some(Supply::Fetched(directory)) = &supplies[side] {
                            sides[side].mount(place, directory);
                        }
                    }
                }
                resolved.push((name.to_owned(), places));
            }
        }
        let sides = OldAndNew::from_fn(|side| sides[side].over(revisions[side].clone()));
        for (name, places) in resolved {
            let is_compared = places.iter().all(|place| add_differences(&sides, place, 0, changes));
            if is_compared && !unresolved.contains(&name) {
                changes.modules.push(name);
            }
        }
        changes.changed.sort_unstable();
        changes.changed.dedup();
        sides
    }

    /// Warns of each installed module that hides the release which the Puppetfile asks for.
    pub(crate) fn outdated(&self, options: &TreeSetup, files: &dyn Files) -> Diagnostics {
        let mut outdated = Vec::new();
        for home in if self.cache.is_some() { self.homes.clone() } else { homes(options) } {
            let text = text_of(files, &home.join(PUPPETFILE).slashed()).unwrap_or_default();
            for module in Dependencies::of_puppetfile(&text).modules {
                if let Some((installed, wanted)) = self.versions(files, &module, &home)
                    && installed != wanted
                {
                    let place = place(&home, &module);
                    outdated
                        .push(format!("`{place}` is {}, not {wanted}", installed.escape_debug()));
                }
            }
        }
        let Some((first, others)) = outdated.split_first() else { return Diagnostics::new() };
        let message = format!("an installed module differs from the Puppetfile: {first}");
        let mut warning = Diagnostic::warning("site-module-version", message);
        if !others.is_empty() {
            warning = warning.note(format!("so do {} more", others.len()));
        }
        let hint = "install it again, or remove it to use what `strata fetch modules` brings";
        warning.hint(hint).into()
    }

    /// Returns the installed release or commit of a module and the wanted one, if both are known.
    fn versions(
        &self,
        files: &dyn Files,
        module: &Module,
        home: &Path,
    ) -> Option<(String, String)> {
        const ABBREVIATED: usize = 7;
        let place = place(home, module);
        let Source::Git { reference, .. } = &module.source else {
            return Some((installed_version(files, &place)?, exact_version(module)?.to_owned()));
        };
        let commit = |text: &str| {
            let is_commit = text.len() >= 40 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
            is_commit.then(|| text[..ABBREVIATED].to_ascii_lowercase())
        };
        let installed = commit(&checked_out(files, &place)?)?;
        let pinned = if let Reference::Named(name) = reference { commit(name) } else { None };
        let fetched = || Some(self.cache.as_ref()?.module(&module.source, home)?.version);
        Some((installed, pinned.or_else(fetched)?))
    }

    /// Mounts each module that is fetched and not installed.
    pub(crate) fn mounts(&self, files: &dyn Files) -> Mounts {
        let mut mounted = Mounts::default();
        for home in &self.homes {
            for module in dependencies(files, home).modules {
                let place = place(home, &module);
                if !has_entries(files, &place)
                    && let Some(directory) = self.fetched(&module, home)
                {
                    mounted.mount(&place, &directory);
                }
            }
        }
        mounted
    }

    fn fetched(&self, module: &Module, home: &Path) -> Option<PathBuf> {
        Some(self.cache.as_ref()?.module(&module.source, home)?.directory)
    }

    /// Returns `None` if Strata does not have the files that a side asks for.
    fn supply(
        &self,
        revision: &Revision,
        home: &Path,
        list: &Dependencies,
        name: &str,
    ) -> Option<Supply> {
        let Some(module) = list.module(name) else {
            let may_be_listed = list.may_list_more() || list.names().any(|listed| listed == name);
            return (!may_be_listed).then_some(Supply::Absent);
        };
        let place = place(home, module);
        if module.source == Source::Local {
            return Some(Supply::Installed);
        }
        // r10k would replace the files that git has, so a deployment may have either.
        if is_tracked(revision, &place) {
            return None;
        }
        if let Some(directory) = self.fetched(module, home) {
            return Some(Supply::Fetched(directory));
        }
        (installed_version(revision, &place)? == exact_version(module)?)
            .then_some(Supply::Installed)
    }
}

/// Locates the modules that follow the control repository's branch, such as `Puppetfile:7 (ntp)`.
pub(crate) fn on_control_branch(tree: &Tree) -> Vec<String> {
    let home = PathBuf::from(tree.layout().environment_directory(tree.files()));
    let file = clean(&home.join(PUPPETFILE).slashed());
    let mut lines = Vec::new();
    for Module { source, line, name, .. } in dependencies(tree.files(), &home).modules {
        if matches!(source, Source::Git { reference: Reference::ControlBranch, .. }) {
            lines.push(format!("{file}:{line} ({name}, on each side's own branch)"));
        }
    }
    lines
}

fn homes(options: &TreeSetup) -> Vec<PathBuf> {
    if let Some(base) = options.environments() {
        let names = layout::environments(options).unwrap_or_default();
        let is_wanted =
            |name: &&String| options.environment.as_ref().is_none_or(|chosen| chosen == *name);
        return names.iter().filter(is_wanted).map(|name| base.join(name)).collect();
    }
    match layout::open(options, None, disk()) {
        Ok(tree) => {
            let own = PathBuf::from(tree.layout().environment_directory(tree.files()));
            vec![with_puppetfile(&own).unwrap_or(own)]
        }
        Err(_) => vec![options.directory.clone()],
    }
}

/// Finds the nearest directory with a Puppetfile, from an environment up to the top of its repository.
fn with_puppetfile(environment: &Path) -> Option<PathBuf> {
    let top = real(settings::find(environment, ".git")?);
    let found = settings::find(environment, PUPPETFILE)
        .filter(|directory| real(directory).starts_with(top))?;
    Some(clean(&found.slashed()).into())
}

/// An unreadable file lists nothing here. Reading the code reports it.
fn dependencies(files: &dyn Files, home: &Path) -> Dependencies {
    let read = |name: &str| text_of(files, &home.join(name).slashed());
    Dependencies::find(read).unwrap_or_default()
}

fn text_of(files: &dyn Files, path: &str) -> Option<String> {
    read_lossy(files, path, u64::MAX)
}

/// Returns the directory in which r10k installs a module.
fn place(home: &Path, module: &Module) -> String {
    clean(&home.join(&module.directory).join(&module.name).slashed())
}

fn is_same(OldAndNew { old, new }: &OldAndNew<Dependencies>, name: &str) -> bool {
    old.module(name).zip(new.module(name)).is_some_and(|(old, new)| old.is_same(new))
}

/// Whether a directory has anything in it. Its existence is not enough: a git submodule is empty until it is checked out.
fn has_entries(files: &dyn Files, directory: &str) -> bool {
    !matches!(files.list(directory, Entries::All).map(Option::unwrap_or_default).as_deref(), Ok([]))
}

fn is_tracked(revision: &Revision, place: &str) -> bool {
    has_entries(revision, place) && !revision.is_untracked(place)
}

fn exact_version(module: &Module) -> Option<&str> {
    match &module.source {
        Source::Forge { release: Release::Exact(version), .. } => Some(version),
        _ => None,
    }
}

/// Reads the commit of a clone. r10k leaves its `HEAD` detached, but a user's own is on a branch.
fn checked_out(files: &dyn Files, place: &str) -> Option<String> {
    let read =
        |name: &str| Some(text_of(files, &format!("{place}/.git/{name}"))?.trim().to_owned());
    let head = read("HEAD")?;
    let Some(branch) = head.strip_prefix("ref: ") else { return Some(head) };
    if let Some(commit) = read(branch) {
        return Some(commit);
    }
    let packed = read("packed-refs")?;
    packed.lines().find_map(|line| line.strip_suffix(branch)?.strip_suffix(' ')).map(str::to_owned)
}

fn installed_version(files: &dyn Files, place: &str) -> Option<String> {
    let text = text_of(files, &format!("{place}/metadata.json"))?;
    let metadata = json::parse(&text).ok()?;
    Some(metadata.as_map()?.get(Key::new("version"))?.as_str()?.to_owned())
}

/// Adds the files at or below a path that differ. Returns whether it could read them all.
fn add_differences(
    sides: &OldAndNew<Arc<dyn Files>>,
    path: &str,
    depth: usize,
    changes: &mut Changes,
) -> bool {
    const MAX_DEPTH: usize = 32;
    // On each side, the path is a directory with names, a file with bytes, or missing.
    let read = |files: &Arc<dyn Files>| match files.list(path, Entries::All).ok()? {
        Some(names) => Some((names, None)),
        None => Some((Vec::new(), files.read(path, u64::MAX).ok()?)),
    };
    let Some((old_names, old_bytes)) = read(&sides.old) else { return false };
    let Some((new_names, new_bytes)) = read(&sides.new) else { return false };
    if old_bytes.as_deref() != new_bytes.as_deref() {
        let owner = if new_bytes.is_some() { &sides.new } else { &sides.old };
        changes.changed.push(owner.identity(path));
    }
    let mut names: BTreeSet<_> = old_names.into_iter().chain(new_names).collect();
    // No host gets anything from the tests of a module, whose fixtures often link back to it.
    names.retain(|name| depth > 0 || !["spec", ".git"].contains(&name.as_str()));
    names.iter().all(|name| {
        depth < MAX_DEPTH && add_differences(sides, &format!("{path}/{name}"), depth + 1, changes)
    })
}
