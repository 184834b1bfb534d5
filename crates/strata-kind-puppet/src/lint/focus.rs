//! Narrows a run of lint to what can have a finding in one file, so that an editor gets its answer quickly.
//!
//! A rule still reads the whole site to reach its verdict. It only skips the files and keys whose
//! findings would be shown elsewhere. Take this file:
//!
//! ```yaml
//! url: "https://%{lookup('domain')}"
//! lookup_options: {'^users::': {merge: deep}}
//! ```
//!
//! It can get a finding about `url`, and about any `users::…` whose options are wrong. It cannot get
//! one about `domain`, or about a key that refers to `url`: those are shown where they are written.
//! The exception is a loop of references, which all its members report in one place.

use std::collections::BTreeSet;

use strata_diagnostics::Diagnostic;
use strata_site::lint::location;

use crate::Site;
use crate::code::CodeFile;
use crate::data_file::DataFile;
use crate::keys::{IndexedKey, Link};

/// The place whose findings are wanted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Focus<'a> {
    Site,
    /// The file of data or code with this name. Levels with different formats each have their own copy of it.
    File(&'a str),
}

impl Focus<'_> {
    fn has_name(self, name: &str) -> bool {
        self == Self::Site || self == Focus::File(name)
    }

    pub(super) fn has_file(self, file: &DataFile) -> bool {
        self.has_name(file.text.name())
    }

    /// Lists the files in focus that are the site's own code.
    pub(super) fn own_code(self, site: &Site) -> impl Iterator<Item = &CodeFile> {
        let files = site.code.files.iter().map(|file| &**file);
        files.filter(move |file| self.has_name(&file.place.path) && !file.place.is_external)
    }

    pub(super) fn has_finding(self, site: &Site, finding: &Diagnostic) -> bool {
        let Self::File(name) = self else { return true };
        let file = site.sources().file_at(location(finding).start);
        file.is_some_and(|file| file.name() == name)
    }

    /// Lists the files in focus, including those that no host reads.
    pub(super) fn files(self, site: &Site) -> impl Iterator<Item = &DataFile> {
        site.hierarchy.files.iter().filter(move |file| self.has_file(file))
    }

    /// Lists the files in focus that some host reads, or may read.
    pub(super) fn files_in_use(self, site: &Site) -> impl Iterator<Item = &DataFile> {
        site.hierarchy.files_in_use().filter(move |file| self.has_file(file))
    }

    /// Lists the keys whose lookups can give a finding in focus, in alphabetical order.
    pub(super) fn keys(self, site: &Site) -> Vec<&IndexedKey> {
        let keys = &site.keys;
        if self == Self::Site {
            return keys.all.iter().collect();
        }
        let mut positions = BTreeSet::new();
        let mut has_options = false;
        for file in self.files_in_use(site) {
            has_options |= !file.options.is_empty();
            for (at, _, entry) in file.entries() {
                let Some(&position) = keys.positions.get(&entry.key) else { continue };
                positions.insert(position);
                if file.tokens[at].keys.is_empty() {
                    continue;
                }
                let references = site.inputs(&keys.all[position]).references;
                let is_in_loop = references.contains(&entry.key);
                if is_in_loop {
                    positions.extend(references.iter().filter_map(|key| keys.positions.get(key)));
                }
            }
        }
        if has_options {
            for (position, key) in keys.all.iter().enumerate() {
                if key.options.iter().any(|link| self.has_link(site, *link)) {
                    positions.insert(position);
                }
            }
        }
        positions.into_iter().map(|position| &keys.all[position]).collect()
    }

    pub(super) fn has_link(self, site: &Site, link: Link) -> bool {
        link.entry.is_some_and(|(file, _)| self.has_file(&site.hierarchy.files[file]))
    }
}
