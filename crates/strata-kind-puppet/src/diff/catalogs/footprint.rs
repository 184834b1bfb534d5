//! Tells from the new catalog of a sample that its old one is the same, which then needs no evaluation.
//!
//! An evaluation lists each key and each file that it reads or looks for. If none of them has changed, the
//! evaluation of the old side takes the same steps. The *footprint* of a change lists what it must not have read.
//! A change that can act in other ways has no footprint. For example, it may add a module or edit a `hiera.yaml`.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_files::OldAndNew;
use strata_site::model::HostId;
use strata_value::Key;

use super::coverage::has_directory;
use super::reach::reads_any_of;
use super::ruby_helpers::has_manifest_extension;
use crate::catalog::HostCatalog;
use crate::diff::names::ChangedFileNames;
use crate::diff::remainder;
use crate::diff::tree_changes::TreeChanges;
use crate::{Fleet, Site, module_directories};

/// The changed keys and files, apart from the code with changed lines.
#[derive(Default)]
pub(super) struct Footprint {
    /// The root keys that differ in any data file.
    keys: HashSet<Key>,
    /// The identities of the changed data files, if those keys matter only to the hosts that read one of them.
    data_files: Option<BTreeSet<String>>,
    /// The files that are neither data nor code, such as a test or the Puppetfile.
    other_files: ChangedFileNames,
    /// The identities of the manifests whose code has only moved to other lines. Messages can show that.
    reformatted: BTreeSet<String>,
}

/// A changed file of code, for which the caller checks that a catalog does not list it.
pub(super) struct CodePath<'c> {
    /// The path as git has it.
    pub identity: &'c str,
    /// The path as a catalog lists it.
    pub path: &'c str,
}

impl Footprint {
    /// Finds the footprint for typical hosts.
    pub(super) fn of(files: &TreeChanges<'_>, code: &[CodePath<'_>]) -> Option<Self> {
        if files.readers.is_none() || !files.loaded.is_empty() {
            return None;
        }
        let mut footprint = Self::default();
        let mut may_change_modules = false;
        for path in files.changes.changed.iter().map(String::as_str) {
            if files.is_linked(path) {
                return None;
            }
            if let Some(file) = code.iter().find(|file| file.identity == path) {
                let is_gone = !files.fleets.new.trees().all(|tree| tree.files().exists(path));
                if is_gone && !is_loaded_by_name(files, file) {
                    return None;
                }
                may_change_modules |= is_gone;
            } else if files.pending.contains_key(path) {
                return None;
            } else if files.reformatted.contains(path) {
                footprint.reformatted.insert(path.to_owned());
            } else if let Some(name) = files.data.get(path) {
                let keys = remainder::changed_keys(files, path, name);
                if keys.is_empty() || keys.contains(&Key::new("lookup_options")) {
                    return None;
                }
                footprint.keys.extend(keys);
            } else {
                footprint.other_files.add(files.name_of_other_file(path)?);
                may_change_modules = true;
            }
        }
        if may_change_modules {
            for (old, new) in files.fleets.old.parts.iter().zip(&files.fleets.new.parts) {
                let sites = OldAndNew { old: &old.site, new: &new.site };
                if !have_same_modules(sites) || secret_keys(sites.old) != secret_keys(sites.new) {
                    return None;
                }
            }
        }
        if footprint.acts_only_through_files(files) {
            footprint.data_files = Some(files.data.keys().copied().map(str::to_owned).collect());
        }
        Some(footprint)
    }

    /// Finds the footprint for samples without assumed facts.
    ///
    /// Their opaque values stand for data and code that they only may read, so neither may have changed.
    pub(super) fn of_plain_samples(files: &TreeChanges<'_>) -> Option<Self> {
        let is_only_of_other_files = files.data.is_empty() && files.reformatted.is_empty();
        if is_only_of_other_files { Self::of(files, &[]) } else { None }
    }

    /// Whether a host that reads none of the changed data files gets the same for each key.
    ///
    /// A level in Ruby may read any file, a glob no longer lists a deleted one, and any file can make a key a secret.
    fn acts_only_through_files(&self, files: &TreeChanges<'_>) -> bool {
        for (old, new) in files.fleets.old.parts.iter().zip(&files.fleets.new.parts) {
            let is_secret_alike = |key: &Key| {
                old.site.secrets().of_key_or_member(*key)
                    == new.site.secrets().of_key_or_member(*key)
            };
            if new.site.interpreted_levels().next().is_some()
                || !files.data.keys().all(|path| new.site.tree.files().exists(path))
                || !self.keys.iter().all(is_secret_alike)
            {
                return false;
            }
        }
        true
    }

    /// Whether the `new` catalog of a host may have read one of these keys or files.
    pub(super) fn may_be_read_by(
        &self,
        fleets: OldAndNew<&Fleet>,
        host: HostId,
        new: &HostCatalog,
    ) -> bool {
        if reads_any_of(new, &self.other_files) {
            return true;
        }
        if !self.reformatted.is_empty() {
            let files = fleets.new.tree(host).files();
            let mut manifests =
                new.catalog.files.iter().filter(|path| has_manifest_extension(path));
            if manifests.any(|path| self.reformatted.contains(&files.identity(path))) {
                return true;
            }
        }
        if self.keys.is_empty() {
            return false;
        }
        if new.has_failed_lookup {
            return true;
        }
        new.root_keys().any(|key| self.keys.contains(&Key::new(key)))
            && self.may_read_data_file(fleets, host, new)
    }

    fn may_read_data_file(
        &self,
        fleets: OldAndNew<&Fleet>,
        host: HostId,
        new: &HostCatalog,
    ) -> bool {
        let Some(changed) = &self.data_files else { return true };
        // An opaque value stands for the files that the index has for the host, even those that it only may read.
        for fleet in fleets {
            let (part, local) = fleet.place(host);
            let hierarchy = &part.site.hierarchy;
            for source in &hierarchy.sources_of[local as usize] {
                let file = hierarchy.source(*source).file;
                if file.is_some_and(|file| changed.contains(&hierarchy.identities[file])) {
                    return true;
                }
            }
        }
        // The variable of a class can choose a file that the index does not expect.
        let files = fleets.new.tree(host).files();
        new.data_paths.iter().any(|path| changed.contains(&files.identity(path)))
    }
}

/// Whether each host that has used a deleted file still looks for it.
///
/// That does not hold for an alias or a function in the file of a class, which Strata finds by a search.
fn is_loaded_by_name(files: &TreeChanges<'_>, file: &CodePath<'_>) -> bool {
    if has_directory(file.path, "files") || has_directory(file.path, "lib") {
        return false;
    }
    if !has_manifest_extension(file.path) {
        return has_directory(file.path, "templates");
    }
    let Some(text) = files.texts(file.identity).old else { return false };
    let mut words = text.split(|character: char| !character.is_ascii_alphabetic());
    if words.any(|word| word == "function") {
        return false;
    }
    let old_code = files.fleets.old.parts.iter().flat_map(|part| &part.site.code.files);
    let mut versions = old_code.filter(|code| code.place.path == file.path);
    versions.next().is_some_and(|code| code.errors.is_empty() && code.found.aliases.is_empty())
}

/// Whether both sides have the same modules, and lack the same.
fn have_same_modules(sites: OldAndNew<&Site>) -> bool {
    let OldAndNew { old, new } = sites.map(|site| site.code.environment().layout());
    old.module_path == new.module_path
        && old.own_module == new.own_module
        && old.missing_modules == new.missing_modules
        && old.may_lack_modules == new.may_lack_modules
        && old.stdlib_version == new.stdlib_version
        && old.is_strict == new.is_strict
        && old.reason_for_strictness == new.reason_for_strictness
        && module_directories(&sites.old.tree) == module_directories(&sites.new.tree)
}

/// Lists the keys that are secrets. A class can make one a secret even for the hosts that do not run it.
fn secret_keys(site: &Site) -> BTreeSet<&str> {
    let mut keys = BTreeSet::new();
    for key in &site.keys.all {
        if site.secrets().of_key_or_member(key.name.root()) {
            keys.insert(key.name.as_str());
        }
    }
    keys
}
