//! Answers about a configuration that need not load, for an editor.

use std::sync::Arc;

use strata_eval::{Functions, functions};

use crate::functions::{Assets, FileCache, hosts, per_host, shared};
use crate::module::{ModuleFiles, Source, is_configuration};
use crate::{GitSource, Inventory, Memory};

/// The arguments of a `control` block.
pub const CONTROL_ARGUMENTS: [&str; 2] = ["if", "unless"];

/// Whether a file with this name is part of the module in its directory.
pub fn is_module_file(name: &str) -> bool {
    !name.starts_with('.') && is_configuration(name)
}

/// Returns the repository that a `source` names, with the directory in it. `None` for a local or an invalid one.
pub fn repository_of(source: &str) -> Option<(GitSource, String)> {
    match Source::parse(source, ".").ok()? {
        Source::Git(repository, directory) => Some((repository, directory)),
        Source::Directory(_) | Source::Library(_) => None,
    }
}

/// Returns all functions of a configuration, for their descriptions. They see no file and no host.
pub fn all_functions() -> Functions {
    let cache = Arc::new(FileCache::new(ModuleFiles::new(Arc::new(Memory::default()))));
    let of_module = Arc::new(shared(&cache, "."));
    let of_host = per_host(&cache, ".", &of_module, &Assets::default(), None);
    let mut all = functions::terraform().clone();
    for table in [&*of_module, &of_host] {
        for name in table.names() {
            if let Some(function) = table.get(name.into()) {
                all.insert(name, function.clone());
            }
        }
    }
    all.insert(hosts::NAME, hosts::function(&Arc::new(Inventory::new(Vec::new())), None));
    all
}
