//! The names of the facts that Strata gathers.

use crate::SshKeys;
use crate::families::Family;

/// Lists the built-in facts by family and member, such as `host.info`.
///
/// Any other member of a family, such as `network.zone`, comes from a facts file.
pub fn built_in_facts() -> Vec<String> {
    let mut names = Vec::new();
    for family in Family::ALL {
        for member in family.empty().as_map().into_iter().flatten() {
            names.push(format!("{}.{}", family.name(), member.key));
        }
    }
    names.extend(SshKeys::KINDS.map(|kind| format!("ssh.{kind}")));
    names
}
