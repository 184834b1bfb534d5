//! The names of the facts that Strata gathers.

use std::sync::LazyLock;

use strata_value::{Key, Map, Value};

use crate::SshKeys;
use crate::families::{Family, record};

/// Returns a map with all names that the built-in families have on some host, at every depth.
///
/// Only the maps in it mean something. Any other value stands for a fact whose parts are not listed.
pub fn built_in_names() -> &'static Map {
    static NAMES: LazyLock<Map> = LazyLock::new(|| {
        let families = Family::ALL.map(|family| (Key::new(family.name()), family.all_names()));
        let ssh = record(SshKeys::KINDS.map(|kind| (kind, Value::NULL)));
        families.into_iter().chain([(Key::new("ssh"), ssh)]).collect()
    });
    &NAMES
}

/// Lists the built-in facts by family and member, such as `host.info`.
///
/// Any other member of a family, such as `network.zone`, comes from a facts file.
pub fn built_in_facts() -> Vec<String> {
    let mut names = Vec::new();
    for family in built_in_names() {
        for member in family.value.as_map().into_iter().flatten() {
            names.push(format!("{}.{}", family.key, member.key));
        }
    }
    names
}
