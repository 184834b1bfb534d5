//! Keeps a diff from calling a changed key harmless only because it changes no typical host.
//!
//! A key without an effect on a host is *idle* there. But a typical host has one role and few levels, so real hosts
//! may well change. If any code can read the key, the host gets a *doubt* instead, which says that it may change.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_site::diff::DoubtSource;
use strata_site::diff::tally::Tally;
use strata_site::model::HostId;
use strata_value::Key;

use super::{TypicalComparison, quoted};
use crate::diff::catalogs::changed_keys::ChangedKeys;
use crate::diff::catalogs::changes::{SideLocation, add_last, host_may_change};
use crate::diff::catalogs::host::HostOutcome;
use crate::diff::catalogs::missing::MissingModules;

/// Some changed keys, each of which should take effect on at least one of the hosts.
struct ExpectedEffects<'k> {
    hosts: Vec<HostId>,
    keys: BTreeSet<&'k str>,
}

impl TypicalComparison<'_> {
    /// Adds a doubt for each changed key that code may read, but that takes no effect where expected.
    pub(super) fn doubt_idle_keys(
        &self,
        missing: &MissingModules,
        changed_keys: &ChangedKeys<'_>,
        outcomes: &mut BTreeMap<HostId, HostOutcome>,
        tally: &mut Tally,
    ) {
        let keys_by_host: BTreeMap<_, _> =
            outcomes.keys().map(|host| (*host, changed_keys.of(*host))).collect();
        for part in 0..self.fleets.new.parts.len() {
            let all_keys = keys_by_host.values().flatten().copied().collect();
            for ExpectedEffects { hosts, keys } in self.expected_effects(part, all_keys) {
                for key in keys {
                    if takes_effect(key, &hosts, outcomes) {
                        continue;
                    }
                    let Some(reader) = self.possible_reader(missing, part, key) else { continue };
                    let doubt =
                        format!("no typical host changes, but {reader} may use it on others");
                    let mut change = host_may_change(doubt, Some(key), SideLocation::NONE);
                    change.doubt_details.source = DoubtSource::UntypicalHosts;
                    for host in &hosts {
                        if let Some(HostOutcome::Compared(compared)) = outcomes.get_mut(host)
                            && compared.is_only_example()
                            && keys_by_host[host].contains(key)
                        {
                            Arc::make_mut(&mut compared.idle_keys).remove(key);
                            add_last(tally, vec![*host], change.clone());
                        }
                    }
                }
            }
        }
    }

    /// Lists where keys should take effect: on some host of the tree, and on some reader of each file that changes them.
    fn expected_effects<'k>(
        &self,
        part: usize,
        all_keys: BTreeSet<&'k str>,
    ) -> Vec<ExpectedEffects<'k>> {
        let all_hosts = self.fleets.new.parts[part].ids.to_vec();
        let mut expected = vec![ExpectedEffects { hosts: all_hosts, keys: all_keys }];
        for (path, name) in &self.files.data {
            let keys = self.files.changed_keys(path);
            expected.push(ExpectedEffects {
                hosts: self.readers_of_data(part, name),
                keys: keys.into_iter().filter_map(Key::as_str).collect(),
            });
        }
        expected
    }

    /// Keeps a key that code may read from being idle on a sample whose classes are unknown.
    pub(super) fn doubt_unknown_roles(
        &self,
        missing: &MissingModules,
        outcomes: &mut BTreeMap<HostId, HostOutcome>,
        tally: &mut Tally,
    ) {
        let mut has_reader_cache = BTreeMap::new();
        for (id, outcome) in outcomes {
            let host = &self.fleets.new.typical_hosts[*id as usize];
            let HostOutcome::Compared(compared) = outcome else { continue };
            if host.has_known_role(&compared.assumptions) {
                continue;
            }
            let sorted_keys: BTreeSet<_> = compared.idle_keys.iter().cloned().collect();
            for key in sorted_keys {
                let has_reader = *has_reader_cache
                    .entry((host.part, key.clone()))
                    .or_insert_with(|| self.possible_reader(missing, host.part, &key).is_some());
                if !has_reader {
                    continue;
                }
                Arc::make_mut(&mut compared.idle_keys).remove(&key);
                // Only a named sample gets a doubt. Any other overlaps with the samples of the roles, which show the effect.
                if host.is_named() {
                    add_doubt(tally, *id, &key, "the effect depends on the role, which is unknown");
                }
            }
        }
    }

    /// Keeps a key from being idle if a class that leads to it gets its parameters from an opaque value.
    pub(super) fn doubt_unsettled_definitions(
        &self,
        outcomes: &mut BTreeMap<HostId, HostOutcome>,
        tally: &mut Tally,
    ) {
        let mut users_by_key: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
        for (id, outcome) in outcomes {
            let HostOutcome::Compared(compared) = outcome else { continue };
            if compared.unsettled_definitions.is_empty() {
                continue;
            }
            let part = self.fleets.new.typical_hosts[*id as usize].part;
            let sorted_keys: BTreeSet<_> = compared.idle_keys.iter().cloned().collect();
            for key in sorted_keys {
                let users = users_by_key.entry((part, key.clone())).or_insert_with(|| {
                    let distances = self.uses(part).leading_to([key.as_str()].into_iter());
                    distances.into_keys().map(str::to_owned).collect()
                });
                let mut names = compared.unsettled_definitions.iter();
                if let Some(name) = names.find(|name| users.contains(**name)) {
                    let doubt = format!(
                        "the effect depends on the parameters of `{name}`, which are unknown"
                    );
                    Arc::make_mut(&mut compared.idle_keys).remove(&key);
                    add_doubt(tally, *id, &key, &doubt);
                }
            }
        }
    }

    /// Names some code that may read a key, for a message.
    fn possible_reader(&self, missing: &MissingModules, part: usize, key: &str) -> Option<String> {
        let code = &self.site(part).code;
        let missing_modules = &code.environment().layout().missing_modules;
        if let Some(user) = self.uses(part).of(key).next() {
            Some(quoted(&user.owner))
        } else if !code.lookups(key).is_empty() || code.may_hide(key) {
            Some("code".to_owned())
        } else if missing_modules.iter().any(|module| missing.may_read(module, key)) {
            Some("a missing module".to_owned())
        } else {
            None
        }
    }
}

/// Whether a key changes a resource on one of the hosts, or may.
fn takes_effect(key: &str, hosts: &[HostId], outcomes: &BTreeMap<HostId, HostOutcome>) -> bool {
    let mut compared = hosts.iter().filter_map(|host| outcomes.get(host)?.compared());
    compared.any(|compared| compared.effective_keys.contains(key))
}

fn add_doubt(tally: &mut Tally, host: HostId, key: &str, doubt: &str) {
    add_last(tally, vec![host], host_may_change(doubt.to_owned(), Some(key), SideLocation::NONE));
}
