//! The role classes of a site: those in a module or a directory named `role` or `roles`.

use std::collections::BTreeMap;

use strata_files::escape_glob;
use strata_hiera::Tree;
use strata_puppet::Environment;
use strata_puppet::loading::module_of;

use crate::module_directories;

const DIRECTORIES: [&str; 2] = ["role", "roles"];

#[derive(Clone)]
pub(super) struct Role {
    /// Such as `role::app::db`.
    pub class: String,
    /// Such as `app::db`.
    pub name: String,
    /// The first node definition that declares it, as it is written.
    pub node: Option<String>,
}

pub(crate) fn is_role(class: &str) -> bool {
    class.rsplit("::").skip(1).any(|segment| DIRECTORIES.contains(&segment))
}

pub(super) fn of_tree(tree: &Tree, code: &Environment) -> Vec<Role> {
    // The node definition that names each class. Go backwards, so that the first one wins.
    let mut nodes = BTreeMap::new();
    for passage in code.main_passages().into_iter().rev() {
        if let Some(node) = passage.owner.strip_prefix("node ") {
            nodes.extend(passage.names.iter().map(|name| (name.clone(), node.to_owned())));
        }
    }
    let mut roles = Vec::new();
    for (namespace, directory) in places(tree) {
        let pattern = format!("{}/**/*.pp", escape_glob(&directory));
        for path in tree.files().glob(&pattern).unwrap_or_default() {
            let Some(below) = path.strip_prefix(&directory) else { continue };
            let name = below.trim_start_matches('/').trim_end_matches(".pp").replace('/', "::");
            if name != "init" && name != "params" {
                let class = format!("{namespace}::{name}");
                roles.push(Role { node: nodes.get(&class).cloned(), class, name });
            }
        }
    }
    roles
}

/// Lists each namespace of roles with its directory.
fn places(tree: &Tree) -> Vec<(String, String)> {
    let modules = module_directories(tree);
    let mut places = Vec::new();
    for name in DIRECTORIES {
        if let Some(directory) = modules.get(name) {
            places.push((name.to_owned(), format!("{directory}/manifests")));
        }
    }
    if !places.is_empty() {
        return places;
    }
    for (module, directory) in modules {
        for name in DIRECTORIES {
            let inner = format!("{directory}/manifests/{name}");
            // In a library, such a directory is about the roles of a database or the like.
            let is_own = || {
                module.contains("role")
                    || !tree.files().exists(&format!("{directory}/metadata.json"))
            };
            if tree.files().exists(&inner) && is_own() {
                places.push((format!("{module}::{name}"), inner));
            }
        }
    }
    // Prefer modules with `role` in their name: beside `roles_profiles::roles`, the classes in `firewall::roles` are not for hosts.
    let is_for_roles = |(namespace, _): &(String, String)| module_of(namespace).contains("role");
    if places.iter().any(is_for_roles) {
        places.retain(is_for_roles);
    }
    places
}

impl Role {
    /// Whether a text such as `app/db`, `app-db` or `role::app::db` names it.
    pub(super) fn is_named(&self, text: &str) -> bool {
        is_same_name(&self.name, text) || is_same_name(&self.class, text)
    }
}

/// Compares two names without their case and their punctuation.
pub(super) fn is_same_name(one: &str, other: &str) -> bool {
    fn letters(text: &str) -> impl Iterator<Item = u8> {
        text.bytes().filter(u8::is_ascii_alphanumeric).map(|byte| byte.to_ascii_lowercase())
    }
    letters(one).eq(letters(other))
}

/// Whether a variable is for the role, as `::role` and `trusted.extensions.pp_role` are.
pub(super) fn is_variable(name: &str) -> bool {
    name.ends_with("role")
}
