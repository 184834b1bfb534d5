//! Picks the samples of a large site that a gate compiles: all that the change reaches, whatever that costs.
//!
//! A *gate* is a diff that must find every new error, so that it can stop a merge.
//!
//! A change *reaches* a sample if the names in its code or its data lead to a changed definition or key. A computed
//! name counts with its known start. If no name leads to some part of the change, it reaches all samples.

use std::collections::BTreeSet;

use strata_site::model::HostId;

use super::{FEW_SAMPLES, TypicalComparison};
use crate::Site;
use crate::diff::catalogs::changed_keys::ChangedKeys;
use crate::diff::is_manifest;

impl TypicalComparison<'_> {
    /// Selects the hosts that the change reaches.
    pub(super) fn reached_for_gate(
        &self,
        hosts: &[HostId],
        changed_keys: &ChangedKeys<'_>,
    ) -> Vec<HostId> {
        if hosts.len() <= FEW_SAMPLES || !self.has_only_named_files() {
            return hosts.to_vec();
        }
        let keys = self.all_changed_keys(hosts, changed_keys);
        let mut reached: BTreeSet<_> = self.distances().into_keys().collect();
        for part in 0..self.fleets.new.parts.len() {
            let mut names = self.changed_definitions(part);
            for &key in &keys {
                if self.uses(part).has_user(key) {
                    names.insert(key);
                } else {
                    reached.extend(self.possible_readers(key, hosts, changed_keys));
                }
            }
            reached.extend(self.hosts_leading_to(part, names.clone()).into_keys());
            reached.extend(self.hosts_with_classes_leading_to(part, names));
        }
        hosts.iter().copied().filter(|host| reached.contains(host)).collect()
    }

    /// Whether each changed file is data, or code to which the names in the manifests lead.
    fn has_only_named_files(&self) -> bool {
        let files = self.files;
        for code in &self.changed_code {
            // A template or a function in Ruby may be called by other Ruby, or by Hiera. So some manifest must name it.
            let may_have_unseen_user =
                !is_manifest(code.identity) && !code.identity.contains("/files/");
            let uses = self.uses(code.part);
            if may_have_unseen_user && !code.owners().all(|owner| uses.has_user(owner)) {
                return false;
            }
        }
        files.pending.len() == self.changed_code.len()
            && files.readers.is_some()
            && files.hierarchies.is_empty()
            && files.loaded.is_empty()
            && !files.may_name_foreign_file()
    }

    /// Lists the keys that differ in a file or for a host. A key with a token may differ only for a host.
    fn all_changed_keys<'k>(
        &self,
        hosts: &[HostId],
        changed_keys: &ChangedKeys<'k>,
    ) -> BTreeSet<&'k str> {
        let mut keys = BTreeSet::new();
        for path in self.files.data.keys() {
            for key in self.files.changed_keys(path) {
                keys.extend(key.as_str());
            }
        }
        for host in hosts {
            keys.extend(changed_keys.of(*host));
        }
        keys
    }

    /// Lists the hosts that may be reached through a key which no code names.
    fn possible_readers(
        &self,
        key: &str,
        hosts: &[HostId],
        changed_keys: &ChangedKeys<'_>,
    ) -> Vec<HostId> {
        let mut readers = hosts.to_vec();
        // Only a catalog tells which hosts get a key from a level in Ruby, so with such a level all hosts count.
        let has_level_in_ruby = self.fleets.new.sites().any(Site::has_level_in_ruby);
        if !has_level_in_ruby && key != "lookup_options" {
            readers.retain(|host| changed_keys.of(*host).contains(key));
        }
        readers
    }
}
