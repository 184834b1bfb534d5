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

use super::reach::reads_any_of;
use super::typical::ChangedCode;
use crate::catalog::HostCatalog;
use crate::diff::names::ChangedFileNames;
use crate::diff::tree_changes::TreeChanges;
use crate::diff::{has_directory, is_manifest, site_pairs};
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

impl Footprint {
    /// Finds the footprint for typical hosts. The caller itself checks whether a catalog reads the changed `code`.
    pub(super) fn of(files: &TreeChanges<'_>, code: &[ChangedCode<'_>]) -> Option<Self> {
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
            } else if files.data.contains_key(path) {
                let keys = files.changed_keys(path);
                if keys.is_empty() || keys.contains(&Key::new("lookup_options")) {
                    return None;
                }
                footprint.keys.extend(keys);
            } else {
                footprint.other_files.add(files.name_of_other_file(path)?);
                may_change_modules = true;
            }
        }
        if may_change_modules && !site_pairs(files.fleets).all(have_same_modules_and_secrets) {
            return None;
        }
        if footprint.acts_only_through_files(files) {
            footprint.data_files = Some(files.data.keys().copied().map(str::to_owned).collect());
        }
        Some(footprint)
    }

    /// Finds the footprint for samples without assumed facts.
    ///
    /// Such a sample has opaque values in place of the data and code that it only may read. So there is a footprint
    /// only if neither data nor code has changed.
    pub(super) fn of_plain_samples(files: &TreeChanges<'_>) -> Option<Self> {
        let is_only_of_other_files = files.data.is_empty() && files.reformatted.is_empty();
        if is_only_of_other_files { Self::of(files, &[]) } else { None }
    }

    /// Whether a host that reads none of the changed data files gets the same for each key.
    ///
    /// That fails in three cases. A level in Ruby may read any file. A glob no longer lists a deleted file, so its
    /// readers are unknown. And one file can make a key a secret for all hosts.
    fn acts_only_through_files(&self, files: &TreeChanges<'_>) -> bool {
        for OldAndNew { old, new } in site_pairs(files.fleets) {
            let is_secret_alike = |key: &Key| {
                old.secrets().of_key_or_member(*key) == new.secrets().of_key_or_member(*key)
            };
            if new.has_level_in_ruby()
                || !files.data.keys().all(|path| new.tree.files().exists(path))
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
            let mut manifests = new.catalog.files.iter().filter(|path| is_manifest(path));
            if manifests.any(|path| self.reformatted.contains(&files.identity(path))) {
                return true;
            }
        }
        if self.keys.is_empty() {
            return false;
        }
        // A catalog does not list the keys of a failed lookup, so it may have read any of them.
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
        // Check each file that the index has for the host, even one that it only may read, because an opaque value stands for those.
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
        // The variable of a class can choose a file that the index does not expect, so check the catalog's own list too.
        let files = fleets.new.tree(host).files();
        new.data_paths.iter().any(|path| changed.contains(&files.identity(path)))
    }
}

/// Whether Puppet finds a deleted file by its name, so that the new catalog of each former user still looks for it.
///
/// That does not hold for a type alias or a function in the file of a class, which Strata finds by a search.
fn is_loaded_by_name(files: &TreeChanges<'_>, file: &ChangedCode<'_>) -> bool {
    if has_directory(&file.path, "files") || has_directory(&file.path, "lib") {
        return false;
    }
    if !is_manifest(&file.path) {
        return has_directory(&file.path, "templates");
    }
    let Some(text) = files.texts(file.identity).old else { return false };
    let mut words = text.split(|character: char| !character.is_ascii_alphabetic());
    if words.any(|word| word == "function") {
        return false;
    }
    let old_code = files.fleets.old.sites().flat_map(|site| &site.code.files);
    let mut versions = old_code.filter(|code| code.place.path == file.path);
    versions.next().is_some_and(|code| code.errors.is_empty() && code.found.aliases.is_empty())
}

/// Whether both sides have the same modules, lack the same modules, and have the same secret keys.
fn have_same_modules_and_secrets(sites: OldAndNew<&Site>) -> bool {
    let OldAndNew { old, new } = sites.map(|site| site.code.environment().layout());
    old.module_path == new.module_path
        && old.own_module == new.own_module
        && old.missing_modules == new.missing_modules
        && old.may_lack_modules == new.may_lack_modules
        && old.stdlib_version == new.stdlib_version
        && old.is_strict == new.is_strict
        && old.reason_for_strictness == new.reason_for_strictness
        && module_directories(&sites.old.tree) == module_directories(&sites.new.tree)
        && secret_keys(sites.old) == secret_keys(sites.new)
}

/// Lists the keys that are secrets. A class can make one a secret even for the hosts that do not run it.
fn secret_keys(site: &Site) -> BTreeSet<&str> {
    let secret =
        site.keys.all.iter().filter(|key| site.secrets().of_key_or_member(key.name.root()));
    secret.map(|key| key.name.as_str()).collect()
}
