//! Lists the files in a repository that may be its `hiera.yaml`.

use std::collections::VecDeque;
use std::fs;
use std::path::{Path, PathBuf};

use strata_files::path::PathExt as _;
use strata_hiera::{Layer, Layout, Tree};
use strata_repository::{Listing, disk};

use super::is_environment;
use crate::repository::layout::trees_in;

/// The depth of the directories that are searched for `hiera.yaml`.
const MAX_DEPTH: usize = 6;
/// The directory entries that the search reads before it stops. This ends the search in a
/// directory that is not a repository, such as a home.
const MAX_ENTRIES: usize = 100_000;

/// Words in the paths of hierarchies that no real host reads.
const TEST_WORDS: [&str; 14] = [
    "spec",
    "rspec",
    "test",
    "tests",
    "testing",
    "fixtures",
    "vagrant",
    "kitchen",
    "docker",
    "example",
    "examples",
    "sandbox",
    "rake",
    "bootstrap",
];

pub(super) struct Candidate {
    /// A file, or a directory of environments.
    pub path: PathBuf,
    pub is_for_tests: bool,
    pub is_for_production: bool,
}

impl Candidate {
    pub(super) fn is_beside_code(&self) -> bool {
        self.path.is_dir()
            || self.path.ends_with("hiera.yaml") && self.path.parent().is_some_and(is_environment)
    }
}

/// The result of one search.
pub(super) struct Candidates {
    /// Sorted by depth and name, with the candidates for tests last.
    pub all: Vec<Candidate>,
    /// The limit that has kept the search from some directories.
    pub limit: Option<SearchLimit>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SearchLimit {
    Depth,
    Entries,
}

impl SearchLimit {
    pub(super) fn hint(self) -> String {
        let extent = match self {
            Self::Depth => format!("{MAX_DEPTH} directories deep"),
            Self::Entries => format!("the first {MAX_ENTRIES} directory entries"),
        };
        format!("Strata has searched only {extent} for `hiera.yaml`")
    }
}

/// Searches a repository breadth first. It skips directories with a site file, and the `hiera.yaml` of each module.
pub(super) fn below(top: &Path, listing: &Listing) -> Candidates {
    let mut all = Vec::new();
    let mut limit = None;
    let mut entries = 0;
    // The directories to visit, each with its depth, and whether it is inside a module.
    let mut pending = VecDeque::from([(PathBuf::new(), 0, false)]);
    while let Some((relative, depth, is_in_module)) = pending.pop_front() {
        let directory = top.join(&relative);
        let names = listing.directory(&directory);
        entries += names.files.len() + names.children.len();
        if entries > MAX_ENTRIES {
            limit = Some(SearchLimit::Entries);
            break;
        }
        if depth > 0 && names.has_site_file(&relative) {
            continue;
        }
        let has = |wanted: &str| names.has(wanted);
        let is_own_layer = depth > 0
            && ["manifests", "metadata.json", "hiera.yaml"].into_iter().any(has)
            && is_module(&directory);
        let is_in_module = is_in_module || is_own_layer;
        for name in names.files.iter().chain(&names.children) {
            let path = relative.join(name);
            let is_for_tests = has_test_word(&path);
            // Skip what cannot be the site, including the tests inside modules: third-party modules bring hierarchies for their tests.
            if name.starts_with('.')
                || name == "node_modules"
                || is_in_module && is_for_tests
                || is_in_ansible_role(&path)
            {
                continue;
            }
            let is_file = names.children.binary_search(name).is_err();
            let is_candidate = if is_file {
                is_named_like_config(&path) && !is_own_layer && has_hierarchy(&top.join(&path))
            } else if name == "environments" && !trees_in(&top.join(&path).slashed()).is_empty() {
                // A `hiera.yaml` beside `environments` is the global layer. That file is then the one candidate for both.
                !has("hiera.yaml")
            } else {
                if depth < MAX_DEPTH {
                    pending.push_back((path.clone(), depth + 1, is_in_module));
                } else {
                    limit = Some(SearchLimit::Depth);
                }
                false
            };
            if is_candidate {
                let is_for_production =
                    has_word(&path, &["production", "prod"]) && !has_word(&path, &["non", "pre"]);
                all.push(Candidate { path: top.join(path), is_for_tests, is_for_production });
            }
        }
    }
    all.sort_by_key(|candidate| candidate.is_for_tests);
    Candidates { all, limit }
}

pub(super) fn is_module(directory: &Path) -> bool {
    let has = |name| directory.join(name).exists();
    let parent = directory.parent().and_then(Path::file_name).unwrap_or_default().to_string_lossy();
    let is_among_modules = parent.contains("modules") || parent == "site" || parent == "dist";
    let has_only_data =
        || has("hiera.yaml") && (parent.contains("modules") || has("../../hiera.yaml"));
    !has("environment.conf")
        && (has("manifests/init.pp")
            || is_among_modules && (has("manifests") || has_only_data())
            || has("metadata.json") && !has("manifests/site.pp"))
}

/// Whether it is a directory of files that an Ansible role installs, such as `roles/puppet/templates`.
fn is_in_ansible_role(path: &Path) -> bool {
    let is_in_role = path.ancestors().nth(2).is_some_and(|above| above.ends_with("roles"));
    is_in_role && (path.ends_with("templates") || path.ends_with("files"))
}

pub(super) fn has_test_word(path: &Path) -> bool {
    has_word(path, &TEST_WORDS)
}

fn has_word(path: &Path, words: &[&str]) -> bool {
    let text = path.to_string_lossy().to_lowercase();
    text.split(|character: char| !character.is_ascii_alphanumeric())
        .any(|word| words.contains(&word))
}

/// Whether a path looks like a hierarchy, as `hiera.yaml`, `hiera_aws.yml` and `files/hiera/production.yaml` do.
fn is_named_like_config(path: &Path) -> bool {
    let is_yaml =
        path.extension().is_some_and(|extension| extension == "yaml" || extension == "yml");
    let is_in_files = path.parent().is_some_and(|parent| parent.ends_with("files/hiera"));
    is_yaml
        && (is_in_files
            || path.file_name().is_some_and(|name| name.to_string_lossy().contains("hiera")))
}

/// Whether a file is a valid hierarchy. One named `hiera.yaml` counts even if it is broken, so that the user sees its error.
fn has_hierarchy(path: &Path) -> bool {
    if path.ends_with("hiera.yaml") {
        return true;
    }
    let layout = Layout { global: Some(path.slashed().into_owned()), ..Layout::default() };
    fs::metadata(path).is_ok_and(|metadata| metadata.is_file() && metadata.len() < 1 << 20)
        && fs::read_to_string(path).is_ok_and(|text| text.contains("hierarchy:"))
        && Tree::from_layout(layout, disk()).levels(&Layer::Global).is_ok()
}
