//! Describes a `.tfvars` file: the variables that it sets, and the hints in its path about its purpose.
//!
//! A file is *automatic* if Terraform loads it without `-var-file`, provided that it is in the root module.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_files::path;
use strata_files::path::file_name;

use super::outlook::Exits;
use super::{Checkout, Survey};
use crate::assigned_names;

/// Words in a path that say nothing about an environment.
pub(super) const GENERIC_WORDS: [&str; 22] = [
    "conf",
    "config",
    "configs",
    "configuration",
    "data",
    "env",
    "environment",
    "environments",
    "envs",
    "inputs",
    "projects",
    "secret",
    "secrets",
    "settings",
    "stages",
    "terraform",
    "tf",
    "tfvars",
    "values",
    "variables",
    "vars",
    "workspaces",
];

/// Words which say that a file is for several stacks.
pub(super) const COMMON_WORDS: [&str; 9] =
    ["all", "base", "common", "defaults", "general", "global", "globals", "main", "shared"];

/// Words which say that nobody plans with a file.
const UNUSED_WORDS: [&str; 7] =
    ["backend", "dist", "example", "examples", "sample", "template", "templates"];

/// Usual settings of backends. A file that sets one of them, and no variable of its module, is for
/// `-backend-config`.
const BACKEND_SETTINGS: [&str; 5] = ["bucket", "container_name", "key", "path", "prefix"];

/// A `.tfvars` or `.tfvars.json` file.
pub(super) struct TfvarsFile<'s> {
    /// The path from the top of the repository.
    pub path: &'s str,
    pub scan: Arc<TfvarsScan>,
}

/// What the text of a variable file shows.
#[derive(Debug)]
pub(crate) struct TfvarsScan {
    /// The names of the variables that the file sets.
    pub(super) variables: BTreeSet<String>,
    pub(super) exits: Exits,
}

impl TfvarsScan {
    fn read(checkout: &Checkout, path: &str) -> Arc<Self> {
        // Treat a file that cannot be read as empty. The stacks that use it report the error.
        let decoded = match checkout.files.read(&checkout.repository.locate(path), u64::MAX) {
            Ok(Some(bytes)) => strata_codec::decode(path, bytes.into_vec()).ok(),
            _ => None,
        };
        let text = decoded.as_deref().unwrap_or_default();
        let names = assigned_names(path, text).unwrap_or_else(|| apparent_names(text));
        Arc::new(Self { variables: names.into_iter().collect(), exits: Exits::of(text) })
    }
}

impl<'s> TfvarsFile<'s> {
    pub(super) fn read(checkout: &Checkout, path: &'s str) -> Self {
        let scans = &checkout.parsed.for_file(path).tfvars;
        Self { path, scan: scans.get_or_init(path.to_owned(), || TfvarsScan::read(checkout, path)) }
    }

    pub(super) fn directory(&self) -> &'s str {
        path::parent(self.path)
    }

    /// Returns the name of the file without `.tfvars` and `.json`.
    pub(super) fn stem(&self) -> &'s str {
        stem_of(self.path)
    }

    /// Whether Terraform loads the file automatically for the root module in a directory.
    pub(super) fn is_automatic_for(&self, root: &str) -> bool {
        is_automatic(self.path) && self.directory() == root
    }

    /// Whether people may pass the file with `-var-file`.
    pub(super) fn may_be_passed(&self, survey: &Survey<'_>) -> bool {
        let is_loaded = is_automatic(self.path) && survey.modules.contains_key(self.directory());
        if is_loaded || self.stem_has_any(&UNUSED_WORDS) {
            return false;
        }
        let mut directories = survey.repository.below_scope(self.directory()).split('/');
        !directories.any(|name| UNUSED_WORDS.contains(&name))
    }

    /// Whether the name says that the file is for several stacks, as `common.tfvars` does.
    pub(super) fn is_common(&self) -> bool {
        self.stem_has_any(&COMMON_WORDS)
    }

    pub(super) fn sets_backend_setting(&self) -> bool {
        self.scan.variables.iter().any(|name| BACKEND_SETTINGS.contains(&name.as_str()))
    }

    /// Whether the path has the name of a root module.
    ///
    /// For example, `vars/live.tfvars` names `envs/live`, and `live/network.tfvars` names `stacks/network`.
    pub(super) fn names_root(&self, root: &str) -> bool {
        let name = file_name(root);
        !GENERIC_WORDS.contains(&name) && self.words().any(|word| word == name)
    }

    /// Lists the names of the directories in the path.
    pub(super) fn directory_words(&self) -> impl Iterator<Item = &'s str> + use<'s> {
        self.directory().split('/').filter(|name| *name != ".")
    }

    /// Lists the names of the directories, and the parts of the stem between dots.
    pub(super) fn words(&self) -> impl Iterator<Item = &'s str> + use<'s> {
        self.directory_words().chain(self.stem().split('.').filter(|part| *part != "auto"))
    }

    fn stem_has_any(&self, words: &[&str]) -> bool {
        self.stem().split(['.', '-', '_']).any(|word| words.contains(&word))
    }
}

fn stem_of(path: &str) -> &str {
    let name = file_name(path);
    name.trim_end_matches(".json").trim_end_matches(".tfvars")
}

/// Whether a variable file is automatic: `terraform.tfvars` or `*.auto.tfvars`, perhaps with `.json`.
pub(super) fn is_automatic(path: &str) -> bool {
    let stem = stem_of(path);
    stem == "terraform" || stem.rsplit('.').next() == Some("auto")
}

/// Guesses the names that a file with a syntax error sets. It must stay with its stacks, so that they fail.
fn apparent_names(text: &str) -> Vec<String> {
    let mut names = Vec::new();
    for line in text.lines() {
        if let Some((name, _)) = line.split_once(['=', ':']) {
            names.push(name.trim_matches([' ', '\t', '"', '{']).to_owned());
        }
    }
    names
}
