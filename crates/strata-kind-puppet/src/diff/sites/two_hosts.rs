//! Compares the keys of two hosts in one fleet.
//!
//! One host is the old side, and the other the new side. They may be in different trees.

use strata_files::OldAndNew;
use strata_hiera::LookupKey;
use strata_site::diff::tally::Tally;
use strata_site::diff::{Diff, DiffPaths, Differences, Gap, GroupCollector, Ledger};
use strata_site::model::{HostId, host_name};

use super::one_key::{HostQuestion, KeyDifference, Omissions, compare_results};
use super::{MergeSource, broken_layers};
use crate::Fleet;
use crate::diff::gaps;
use crate::diff::inputs::HostInputs;
use crate::fleet::Part;

/// The diff of two hosts lists its changes under a single host, which has this id.
const ONLY_HOST: HostId = 0;

impl Fleet {
    /// Makes the diff of the wanted root keys. Its only host has the name of the new one.
    pub(super) fn diff_values_of_hosts(
        &self,
        hosts: OldAndNew<HostId>,
        is_wanted: &dyn Fn(&str) -> bool,
        paths: DiffPaths<'_>,
        merges: MergeSource,
    ) -> Diff {
        let mut ledger = Ledger::of_hosts(&[host_name(&self.hosts()[hosts.new as usize])]);
        let found = self.diff_keys_of_hosts(hosts, is_wanted, paths, merges);
        ledger.close_host(ONLY_HOST);
        ledger.settle(found)
    }

    /// Compares the wanted root keys of an old and a new host.
    pub(crate) fn diff_keys_of_hosts(
        &self,
        OldAndNew { old: old_id, new: new_id }: OldAndNew<HostId>,
        is_wanted: &dyn Fn(&str) -> bool,
        paths: DiffPaths<'_>,
        merges: MergeSource,
    ) -> Differences {
        let keys = self.wanted_keys_of(OldAndNew { old: old_id, new: new_id }, is_wanted);
        let (old_part, old_host) = self.place(old_id);
        let (new_part, new_host) = self.place(new_id);
        let sites = OldAndNew { old: &old_part.site, new: &new_part.site };
        let hosts = OldAndNew { old: old_host, new: new_host };
        let sources = sites.map(|site| &**site.sources());

        let mut tally = Tally::default();
        tally.add(&[ONLY_HOST], broken_layers::edits(sites, hosts, &keys), None);

        let mut all_omissions = Vec::new();
        for key in keys {
            let old = merges.ask(sites.old, key);
            let new = merges.ask(sites.new, key);
            // A broken layer has one edit for all of its keys.
            if old.failure(hosts.old).is_some() || new.failure(hosts.new).is_some() {
                continue;
            }
            let asked = OldAndNew {
                old: HostQuestion { question: &old, host: hosts.old },
                new: HostQuestion { question: &new, host: hosts.new },
            };
            let mut omissions = omissions_of_inputs(asked, new_part);
            match compare_results(key.as_str(), asked, paths, || self.is_secret(key)) {
                KeyDifference::Edits(edits) => tally.add(&[ONLY_HOST], edits, Some(sources)),
                KeyDifference::Possible => omissions.possible.push(ONLY_HOST),
                KeyDifference::Unknown => omissions.is_unknown = true,
                KeyDifference::OfPrivateData => omissions.add_gap(Gap::PRIVATE_DATA, key.as_str()),
            }
            all_omissions.push((key, omissions));
        }

        let groups = GroupCollector::default();
        groups.add(tally);
        let mut found = groups.finish();
        for (key, omissions) in all_omissions {
            omissions.add_to(&mut found, key);
        }
        found.written_secrets =
            crate::diff::used_secrets::used_in_trees(OldAndNew { old: self, new: self }, &found);
        found.has_samples = self.has_samples();
        found.is_of_module = self.is_of_module();
        found
    }

    /// Lists the wanted root keys that either host has, sorted and each once.
    fn wanted_keys_of(
        &self,
        hosts: OldAndNew<HostId>,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Vec<&LookupKey> {
        let mut keys = Vec::new();
        for host in hosts {
            keys.extend(self.keys_of(host));
        }
        keys.retain(|key| is_wanted(key.as_str()));
        keys.sort_by_key(|key| key.as_str());
        keys.dedup_by_key(|key| key.root());
        keys
    }
}

/// Finds what may make a key differ between two hosts, besides the results of their lookups.
fn omissions_of_inputs(asked: OldAndNew<HostQuestion<'_>>, new_part: &Part) -> Omissions {
    let mut omissions = Omissions::default();
    let old = HostInputs::new(asked.old.question, asked.old.host);
    let new = HostInputs::new(asked.new.question, asked.new.host);
    if old.is_same(&new) {
        return omissions;
    }
    let question = asked.new.question;
    let key = question.keys[0].name.as_str();
    omissions.add_missing_modules(new_part, question);
    if old.is_merged_by_code() || new.is_merged_by_code() {
        omissions.add_gap(gaps::MERGE, key);
    }
    // A token that only one host reads has an unknown effect if code or a classifier may set its variable.
    let mut on_one_side = old.variables.symmetric_difference(&new.variables);
    if on_one_side.any(|name| question.site.hosts.may_get_later(name)) {
        omissions.add_gap(gaps::VARIABLE, key);
    }
    omissions
}
