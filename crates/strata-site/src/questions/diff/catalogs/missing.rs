//! What a module that is not installed may do with the rest of the site.
//!
//! A release on the public Forge cannot know the site's own modules: `ntp` neither declares `profile::web` nor
//! reads its keys. A module from anywhere else may, as `role` does if it has a repository of its own.

use std::collections::BTreeSet;

use strata_puppet::dependencies::Source;

use crate::kinds::puppet::Fleet;
use crate::kinds::puppet::code::{module_directories, puppetfile};

/// Where the modules of two fleets come from.
#[derive(Default)]
pub(super) struct MissingModules {
    public: BTreeSet<String>,
    /// The installed modules that no Puppetfile fetches.
    own: BTreeSet<String>,
    /// Whether the repository may itself be one of the modules that get installed.
    pub may_include_repository: bool,
}

impl MissingModules {
    pub(super) fn of(fleets: [&Fleet; 2]) -> Self {
        let mut all = Self::default();
        for tree in fleets.into_iter().flat_map(Fleet::trees) {
            let (_, listed) = puppetfile::read(tree);
            let mut installed = module_directories(tree);
            for module in listed.modules.iter().filter(|it| it.source != Source::Local) {
                installed.remove(&module.name);
                if is_public(&module.source) {
                    all.public.insert(module.name.clone());
                } else {
                    all.may_include_repository = true;
                }
            }
            all.own.extend(installed.into_keys());
            let home = tree.layout().environment_directory(tree.files());
            all.may_include_repository |=
                !listed.unread.is_empty() || tree.files().exists(&format!("{home}/metadata.json"));
        }
        all
    }

    pub(super) fn is_public(&self, module: &str) -> bool {
        self.public.contains(module)
    }

    /// Whether a missing module may read a root key.
    pub(super) fn may_read(&self, module: &str, key: &str) -> bool {
        let is_of_site = key.split_once("::").is_some_and(|(owner, _)| self.own.contains(owner));
        !(is_of_site && self.is_public(module))
    }
}

fn is_public(source: &Source) -> bool {
    matches!(source, Source::Forge { forge: None, .. })
}
