//! Compares the keys of two hosts in one fleet.
//!
//! One host is the old side, and the other the new side. They may be in different trees.

use strata_files::OldAndNew;
use strata_hiera::LookupKey;
use strata_site::AnyFleet as _;
use strata_site::diff::tally::Tally;
use strata_site::diff::{Diff, DiffPaths, Differences, Gap, GroupCollector, Ledger};
use strata_site::layers::diff::WantedKeys;
use strata_site::model::{HostId, host_name};

use super::one_key::{HostQuestion, KeyDifference, Omissions, compare_results};
use super::{MergeSource, broken_layers};
use crate::Fleet;
use crate::diff::inputs::HostInputs;
use crate::diff::{gaps, used_secrets};
use crate::fleet::Part;

/// The diff of two hosts lists its changes under a single host, which has this id.
const ONLY_HOST: HostId = 0;

impl Fleet {
    /// Compares two hosts. Without `is_wanted`, it compares all root keys and the catalogs.
    ///
    /// The result has one host, with the id 0 and the name of the new host.
    pub fn diff_hosts(
        &self,
        hosts: OldAndNew<HostId>,
        is_wanted: WantedKeys<'_>,
        paths: DiffPaths<'_>,
    ) -> Diff {
        let names = [host_name(&self.hosts()[hosts.new as usize])];
        let mut ledger = Ledger::of_hosts(&names);
        let found = if is_wanted.is_none() && self.has_catalogs() {
            self.compare_catalogs_of_hosts(hosts, &names, &mut ledger)
        } else {
            ledger.close_host(ONLY_HOST);
            let is_wanted = is_wanted.unwrap_or(&|_| true);
            self.diff_keys_of_hosts(hosts, is_wanted, paths, MergeSource::OfOptions)
        };
        ledger.settle(found)
    }

    /// Compares the wanted root keys of an old and a new host.
    pub(crate) fn diff_keys_of_hosts(
        &self,
        ids: OldAndNew<HostId>,
        is_wanted: &dyn Fn(&str) -> bool,
        paths: DiffPaths<'_>,
        merges: MergeSource,
    ) -> Differences {
        let keys = self.wanted_keys_of(ids, is_wanted);
        let (old_part, old_host) = self.place(ids.old);
        let (new_part, new_host) = self.place(ids.new);
        let sites = OldAndNew { old: &old_part.site, new: &new_part.site };
        let hosts = OldAndNew { old: old_host, new: new_host };
        let sources = sites.map(|site| &**site.sources());

        let mut tally = Tally::default();
        tally.add(&[ONLY_HOST], broken_layers::edits(sites, hosts, &keys), None);

        let mut found = Differences::default();
        for key in keys {
            let old = merges.ask(sites.old, key);
            let new = merges.ask(sites.new, key);
            // Skip the keys of a broken layer, which has got one edit for all of them above.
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
            omissions.add_to(&mut found, key);
        }

        let groups = GroupCollector::default();
        groups.add(tally);
        found.groups = groups.finish().groups;
        found.written_secrets = used_secrets::used_in_trees(OldAndNew::same(self), &found);
        found.host_kind = self.host_kind();
        found
    }

    /// Lists the wanted root keys that either host has, sorted and each once.
    fn wanted_keys_of(
        &self,
        hosts: OldAndNew<HostId>,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Vec<&LookupKey> {
        let mut keys: Vec<_> = hosts.into_iter().flat_map(|host| self.keys_of(host)).collect();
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
