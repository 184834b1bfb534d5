//! Distinguishes the Ruby that only the compiler runs from the Ruby that may run on a host.
//!
//! A catalog shows the whole effect of a function, but not of a fact, a type or a provider. Any
//! other file in `lib` is a *helper* if only functions load it.
//!
//! Suppose that `web/lib/puppet_x/ports.rb` changes. The search finds each file whose text may load
//! it, then each file that may load one of those, and so on. If it arrives at
//! `web/lib/facter/web.rb`, the changed file is not a helper.

use std::collections::BTreeSet;
use std::path::Path;

use strata_files::{OldAndNew, escape_glob};
use strata_puppet::limits::MAX_FILE_BYTES;

use crate::diff::is_manifest;
use crate::{Fleet, module_directories};

/// All Ruby files of modules on both sides, except for functions.
pub(super) struct RubyLibraries(BTreeSet<RubyFile>);

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct RubyFile {
    path: String,
    text: String,
}

/// The ways in which Ruby can name a file in `lib`.
struct LoadTarget<'p> {
    module: &'p str,
    path_in_lib: &'p str,
    stem: &'p str,
}

impl RubyLibraries {
    /// Returns `None` if some file cannot be read.
    pub(super) fn read(fleets: OldAndNew<&Fleet>) -> Option<Self> {
        let mut libraries = BTreeSet::new();
        for tree in fleets.into_iter().flat_map(Fleet::trees) {
            let files = tree.files();
            for module in module_directories(tree).values() {
                for path in files.glob(&format!("{}/lib/**/*.rb", escape_glob(module))).ok()? {
                    if is_compiled(&path) {
                        continue;
                    }
                    let bytes = files.read(&path, MAX_FILE_BYTES).ok()??.into_vec();
                    let text = String::from_utf8_lossy(&bytes).into_owned();
                    libraries.insert(RubyFile { path: files.display(&path), text });
                }
            }
        }
        Some(Self(libraries))
    }

    /// Whether a file in `lib` serves only functions: no fact, type or provider loads it, not even through other files.
    pub(super) fn is_helper(&self, path: &str) -> bool {
        let mut unvisited: Vec<_> = self.0.iter().collect();
        let mut pending = vec![path];
        while let Some(path) = pending.pop() {
            let rooted = format!("/{path}");
            let Some((module_path, path_in_lib)) = rooted.rsplit_once("/lib/") else {
                return false;
            };
            let is_plugin =
                path_in_lib.starts_with("puppet/") && !path_in_lib.starts_with("puppet/util/");
            if is_plugin || path_in_lib.starts_with("facter/") {
                return false;
            }
            let target = LoadTarget {
                module: module_path.rsplit('/').next().unwrap_or_default(),
                path_in_lib,
                stem: Path::new(path).file_stem().unwrap_or_default().to_str().unwrap_or_default(),
            };
            for loader in unvisited.extract_if(.., |file| file.may_load(&target)) {
                pending.push(&loader.path);
            }
        }
        true
    }
}

impl RubyFile {
    fn may_load(&self, target: &LoadTarget<'_>) -> bool {
        let is_in_same_module =
            format!("/{}", self.path).contains(&format!("/{}/lib/", target.module));
        if is_in_same_module {
            // Ruby in the same module may compute the path, or load a whole directory. So the file's stem or a glob is enough.
            return [target.stem, "Dir[", "Dir.glob"].iter().any(|hint| self.text.contains(hint));
        }
        self.text.contains(target.path_in_lib.trim_end_matches(".rb"))
    }
}

/// Whether a file of code runs only in the compiler. Facts, types and providers run on the host.
pub(super) fn is_compiled(path: &str) -> bool {
    let rooted = format!("/{path}");
    is_manifest(path)
        || Path::new(path).ends_with("environment.conf")
        || rooted.contains("/lib/puppet/functions/")
        || rooted.contains("/lib/puppet/parser/functions/")
}
