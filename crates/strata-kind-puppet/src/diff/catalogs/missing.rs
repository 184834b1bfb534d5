//! Decides how a module that is not installed may use the rest of the site.
//!
//! A release on the public Forge cannot know the site's own modules: `ntp` neither declares `profile::web` nor
//! reads its keys. A module from anywhere else may, as `role` does if it has a repository of its own.
//! A diff asks this before it calls a changed key or class harmless.

use std::collections::BTreeSet;

use strata_files::OldAndNew;
use strata_puppet::dependencies::Source;

use crate::code::puppetfile;
use crate::{Fleet, module_directories};

/// The origins of the modules of two fleets.
#[derive(Default)]
pub(super) struct MissingModules {
    /// The modules that a Puppetfile fetches from the public Forge.
    public: BTreeSet<String>,
    /// The installed modules that no Puppetfile fetches.
    own: BTreeSet<String>,
    /// Whether the repository may itself be one of the modules that get installed.
    pub may_include_repository: bool,
}

impl MissingModules {
    pub(super) fn of(fleets: OldAndNew<&Fleet>) -> Self {
        let mut all = Self::default();
        for tree in fleets.into_iter().flat_map(Fleet::trees) {
            let (_, listed) = puppetfile::read(tree);
            let mut installed = module_directories(tree);
            for module in &listed.modules {
                if module.source == Source::Local {
                    continue;
                }
                installed.remove(&module.name);
                if matches!(module.source, Source::Forge { forge: None, .. }) {
                    all.public.insert(module.name.clone());
                } else {
                    all.may_include_repository = true;
                }
            }
            all.own.extend(installed.into_keys());
            let environment = tree.layout().environment_directory(tree.files());
            // A repository with a `metadata.json` is a module itself.
            all.may_include_repository |= !listed.unread.is_empty()
                || tree.files().exists(&format!("{environment}/metadata.json"));
        }
        all
    }

    pub(super) fn is_public(&self, module: &str) -> bool {
        self.public.contains(module)
    }

    /// Whether a missing module may read a root key.
    pub(super) fn may_read(&self, module: &str, key: &str) -> bool {
        let Some((owner, _)) = key.split_once("::") else { return true };
        let is_key_of_site = self.own.contains(owner);
        !is_key_of_site || !self.is_public(module)
    }
}
