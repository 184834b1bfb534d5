//! Compares the keys of each host in two fleets, such as two revisions. It is the first step of such a diff.
//!
//! It first finds the *touched* keys, whose inputs differ in some tree. It then looks up each of them once
//! for each group of hosts that read the same files and have the same variables. Both steps run on all cores.

use std::collections::BTreeSet;

use strata_files::OldAndNew;
use strata_hiera::{LookupKey, Scope as _};
use strata_site::diff::tally::Tally;
use strata_site::diff::{DiffPaths, Differences, Gap, GroupCollector, fold};
use strata_site::model::{HostId, parallel};
use strata_value::Value;

use super::one_key::{HostQuestion, KeyDifference, Omissions, compare_results};
use super::{MergeSource, broken_layers};
use crate::diff::unchanged::SitePair;
use crate::diff::{catalogs, gaps, used_secrets};
use crate::fleet::Part;
use crate::question::Question;
use crate::{Fleet, Site};

/// The hosts of one tree, on both sides.
struct PartPair<'f> {
    old: &'f Part,
    new: &'f Part,
    sites: SitePair<'f>,
    paths: DiffPaths<'f>,
    merges: MergeSource,
}

impl Fleet {
    /// Compares the wanted root keys of each host with the host at the same position in `new`.
    pub(crate) fn diff_keys(
        &self,
        new: &Self,
        is_wanted: &dyn Fn(&str) -> bool,
        paths: DiffPaths<'_>,
        merges: MergeSource,
    ) -> Differences {
        let fleets = OldAndNew { old: self, new };
        let pairs = PartPair::all_of(fleets, paths, merges);
        let mut keys = Vec::new();
        for key in &self.keys() | &new.keys() {
            if is_wanted(key) {
                keys.push(LookupKey::root_only(key));
            }
        }
        let groups = GroupCollector::default();
        if merges == MergeSource::OfCode {
            read_code(fleets);
        }

        let mut broken = Tally::default();
        for pair in &pairs {
            pair.add_broken_layers(&keys, &mut broken);
        }
        groups.add(broken);

        let is_touched = |key| pairs.iter().any(|pair| pair.differing_questions(key).is_some());
        let touched = parallel::map(&keys, |key| is_touched(key).then_some(key));
        let touched: Vec<_> = touched.into_iter().flatten().collect();
        if !touched.is_empty() {
            // Comparing the touched keys needs the code, because it says which of them are secrets.
            read_code(fleets);
        }

        let names = new.certnames();
        let omissions = parallel::map(&touched, |key| {
            let (tally, omissions) = compare_key(key, &pairs, new, &names);
            groups.add(tally);
            omissions
        });
        let mut found = groups.finish();
        for (key, omissions) in touched.into_iter().zip(omissions) {
            omissions.add_to(&mut found, key);
        }

        // Changed options may apply to keys that only the private data has.
        let lacks_private_data = new.sites().any(Site::has_absent_data);
        if lacks_private_data && catalogs::has_other_options(fleets) {
            found.gaps.entry(Gap::PRIVATE_DATA).or_default().insert("lookup_options".to_owned());
        }
        found.written_secrets = used_secrets::moved_in_trees(fleets);
        let used = used_secrets::used_in_trees(fleets, &found);
        found.written_secrets.extend(&used);
        found.host_kind = new.host_kind();
        found
    }

    /// Looks up some variables for a host, and keeps the ones that are strings.
    fn string_variables<'n>(
        &self,
        host: HostId,
        names: &BTreeSet<&'n str>,
    ) -> Vec<fold::Variable<'n>> {
        let scope = self.scope_of(host);
        let mut strings = Vec::new();
        for name in names {
            let value = scope.lookup(name);
            if let Some(text) = value.as_ref().and_then(Value::as_str) {
                strings.push((*name, text.to_owned()));
            }
        }
        strings
    }
}

/// Reads the Puppet code on all cores. Otherwise the first worker to need it would make the others wait.
fn read_code(fleets: OldAndNew<&Fleet>) {
    for site in fleets.into_iter().flat_map(Fleet::sites) {
        site.code.read();
    }
}

/// Compares one key for all hosts.
///
/// It then folds the edits that differ only by the name of a host, or by one of its variables in `new_fleet`.
fn compare_key(
    key: &LookupKey,
    pairs: &[PartPair<'_>],
    new_fleet: &Fleet,
    names: &[&str],
) -> (Tally, Omissions) {
    let mut tally = Tally::default();
    let mut omissions = Omissions::default();
    let mut variables = BTreeSet::new();
    for pair in pairs {
        let Some(questions) = pair.differing_questions(key) else { continue };
        pair.add_changes(key, &questions, &mut tally, &mut omissions);
        let OldAndNew { old, new } = questions;
        variables.extend(old.inputs.variables.union(&new.inputs.variables));

        omissions.add_missing_modules(pair.new, &new);
        if old.is_merged_by_code() || new.is_merged_by_code() {
            omissions.add_gap(gaps::MERGE, key.as_str());
        }
        // A token that comes or goes has an unknown effect if code or a classifier may set its variable.
        let mut on_one_side = old.inputs.variables.symmetric_difference(&new.inputs.variables);
        if on_one_side.any(|name| new.site.hosts.may_get_later(name)) {
            omissions.add_gap(gaps::VARIABLE, key.as_str());
        }
    }
    tally = fold::by_name(tally, names);
    if !variables.is_empty() {
        tally =
            fold::by_variables(tally, names, |host| new_fleet.string_variables(host, &variables));
    }
    (tally, omissions)
}

impl<'f> PartPair<'f> {
    /// Pairs the parts of two fleets, which must divide their hosts in the same way.
    fn all_of(
        fleets: OldAndNew<&'f Fleet>,
        paths: DiffPaths<'f>,
        merges: MergeSource,
    ) -> Vec<Self> {
        let old_hosts = fleets.old.parts.iter().map(|part| &part.ids);
        let new_hosts = fleets.new.parts.iter().map(|part| &part.ids);
        assert!(old_hosts.eq(new_hosts));
        let mut pairs = Vec::new();
        for (old, new) in fleets.old.parts.iter().zip(&fleets.new.parts) {
            let sites = SitePair::new(OldAndNew { old: &old.site, new: &new.site });
            pairs.push(Self { old, new, sites, paths, merges });
        }
        pairs
    }

    /// Asks both sides for a key. Returns `None` if its inputs are the same, so that no host can differ.
    fn differing_questions(&self, key: &LookupKey) -> Option<OldAndNew<Question<'f>>> {
        let old = self.merges.ask(&self.old.site, key);
        let new = self.merges.ask(&self.new.site, key);
        if self.sites.is_unchanged(&old, &new) { None } else { Some(OldAndNew { old, new }) }
    }

    /// Looks up a key once for each group of hosts that agree on both sides.
    fn add_changes(
        &self,
        key: &LookupKey,
        questions: &OldAndNew<Question<'_>>,
        tally: &mut Tally,
        omissions: &mut Omissions,
    ) {
        let OldAndNew { old, new } = questions;
        let old_variables = old.variables();
        let new_variables = new.variables();
        for same_files in new.site.hosts.by_sets(old.sets().chain(new.sets())) {
            // Skip the hosts of a broken layer, which get one edit for all of its keys from `add_broken_layers`.
            let first_host = same_files[0];
            if old.failure(first_host).is_some() || new.failure(first_host).is_some() {
                continue;
            }
            // The two sides may have different facts for a host, so split by each of them.
            for same_old_facts in old.site.hosts.by_variables(&same_files, &old_variables) {
                for hosts in new.site.hosts.by_variables(&same_old_facts, &new_variables) {
                    self.add_group(key, questions, &hosts, tally, omissions);
                }
            }
        }
    }

    /// Compares a key for the first of some hosts that all get the same results, and records it for all.
    fn add_group(
        &self,
        key: &LookupKey,
        questions: &OldAndNew<Question<'_>>,
        hosts: &[HostId],
        tally: &mut Tally,
        omissions: &mut Omissions,
    ) {
        let host = hosts[0];
        let asked = questions.as_ref().map(|question| HostQuestion { question, host });
        let is_secret_elsewhere = || false;
        match compare_results(key.as_str(), asked, self.paths, is_secret_elsewhere) {
            KeyDifference::Edits(edits) if edits.is_empty() => {}
            KeyDifference::Edits(edits) => {
                let sources = questions.as_ref().map(Question::sources);
                tally.add(&self.new.in_fleet(hosts), edits, Some(sources));
            }
            KeyDifference::Possible => omissions.possible.extend(self.new.in_fleet(hosts)),
            KeyDifference::Unknown => omissions.is_unknown = true,
            KeyDifference::OfPrivateData => omissions.add_gap(Gap::PRIVATE_DATA, key.as_str()),
        }
    }

    /// Adds the edits of the broken layers, once for each group of hosts that they break alike.
    fn add_broken_layers(&self, keys: &[LookupKey], tally: &mut Tally) {
        let sites = OldAndNew { old: &self.old.site, new: &self.new.site };
        let failures = sites.into_iter().flat_map(broken_layers::failures);
        for hosts in self.new.site.hosts.by_sets(failures.map(|failure| &*failure.hosts)) {
            let host = hosts[0];
            let edits = broken_layers::edits(sites, OldAndNew::same(host), keys);
            tally.add(&self.new.in_fleet(&hosts), edits, None);
        }
    }
}
