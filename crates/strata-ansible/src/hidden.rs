//! The files whose variables Strata cannot see, because they are encrypted or outside of the repository.
//!
//! Such a file may define any name, and replace any weaker value. Ansible's convention narrows that: if a plain file has
//! `password: "{{ vault_password }}"`, then the encrypted one beside it sets only names that start with `vault_`.

use std::collections::BTreeSet;

use strata_files::{Entries, path};
use strata_value::Key;

use crate::jinja::is_template;
use crate::layers::{Layers, Rank};
use crate::project::Project;
use crate::store::{Content, EXTENSIONS, extension};
use crate::values::Values;

const PREFIX: &str = "vault_";

/// The names that a file may set unseen, fewest first.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Hides {
    #[default]
    Nothing,
    VaultNames,
    Anything,
}

impl Hides {
    pub(crate) fn covers(self, name: &str) -> bool {
        self == Self::Anything || self == Self::VaultNames && name.starts_with(PREFIX)
    }
}

impl Layers {
    pub(crate) fn hidden_in(&self, encrypted_file: &str) -> Hides {
        if self.store.given.assumes_missing(encrypted_file) {
            return Hides::Nothing;
        }
        let directory = path::parent(encrypted_file);
        let follows_convention =
            self.conventions.get_or_make(directory, || self.follows_convention(directory));
        if follows_convention { Hides::VaultNames } else { Hides::Anything }
    }

    fn follows_convention(&self, directory: &str) -> bool {
        let names = self.store.files.list(directory, Entries::Files).ok().flatten();
        let mut referred = BTreeSet::new();
        let mut defined = BTreeSet::new();
        for name in names.iter().flatten().filter(|name| EXTENSIONS.contains(&extension(name))) {
            let Some(document) = self.store.document(&path::join(directory, name)) else {
                continue;
            };
            let Content::Plain(value) = &document.content else { continue };
            let Some(variables) = value.as_map() else { continue };
            defined.extend(variables.iter().filter_map(|entry| entry.key.as_str()));
            for (_, leaf) in value.leaves() {
                if let Some(text) =
                    leaf.as_str().filter(|it| it.contains(PREFIX) && is_template(it))
                {
                    referred.extend(self.templates.mentions(text).variables.iter().cloned());
                }
            }
        }
        // A role for HashiCorp's Vault has such names too.
        referred.iter().any(|name| name.starts_with(PREFIX) && !defined.contains(name.as_str()))
    }
}

impl Project {
    /// Names an unseen file that may replace a variable of a host, or one that it is computed from.
    pub fn file_that_may_replace<'v>(&self, values: &'v Values, key: Key) -> Option<&'v str> {
        let hiding = values.levels.iter().rposition(|level| level.layer.hides != Hides::Nothing);
        if hiding.is_none() && values.absent_files.is_empty() {
            return None;
        }
        let mut names = vec![key];
        let mut next = 0;
        while let Some(&name) = names.get(next) {
            next += 1;
            let winners = values.winners(name);
            for (position, level) in values.levels.iter().enumerate() {
                let Some(entry) = level.layer.values.entry(name) else { continue };
                if !winners.contains(&entry.key_origin) {
                    continue;
                }
                let text = name.as_str().unwrap_or_default();
                let mut above = values.levels[position + 1..].iter().map(|level| &level.layer);
                if let Some(layer) = above.rfind(|layer| layer.hides.covers(text)) {
                    return Some(&layer.file);
                } else if level.rank <= Rank::PlayFile && !values.absent_files.is_empty() {
                    return Some(&values.absent_files[0]);
                }
                for (input, _) in self.inputs_of(&entry.value) {
                    names.extend(Key::known(&input).filter(|input| !names.contains(input)));
                }
            }
        }
        None
    }
}
