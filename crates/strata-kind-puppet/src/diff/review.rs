//! Makes the diff that people read. For samples, it compares their typical hosts.
//!
//! A *sample* stands for all hosts that fit a few known facts. Its *typical host* is one example of them, with
//! usual values for the other facts.
//!
//! An example can show a change, but cannot rule one out. So if the typical hosts stay as they are, the samples
//! themselves are compared, with all that they lack as opaque. Only that comparison can give an all-clear.

use std::collections::BTreeSet;

use strata_files::OldAndNew;
use strata_site::diff::{Diff, Differences, DoubtSource, Gap, Ledger, Verdict};
use strata_site::layers::diff::WantedKeys;
use strata_site::model::{Assumption, HostId};

use super::sites::MergeSource;
use crate::Fleet;

/// The gaps that already tell the reader why the typical hosts show no change.
const EXPLAINING_GAPS: [Gap; 3] = [Gap::UNREACHED, Gap::SKIPPED, Gap::PRIVATE_DATA];

impl Fleet {
    /// Compares two revisions. For samples, it shows typical hosts, and says what they [assume](strata_site::diff::Change::assumes).
    ///
    /// Each fleet makes its typical hosts only once. So neither fleet may have had a review or a
    /// [typical catalog](Self::typical_catalog) before.
    pub fn review(&self, new: &Self, ledger: Ledger<'_>, is_wanted: WantedKeys<'_>) -> Diff {
        let samples = OldAndNew { old: self, new };
        let Some(typical) = Self::typical_pair(samples) else {
            return self.compare(new, ledger, is_wanted, None);
        };
        let compares_catalogs =
            is_wanted.is_none() && (typical.old.has_catalogs() || typical.new.has_catalogs());
        let merges = if compares_catalogs { MergeSource::OfCode } else { MergeSource::OfOptions };
        let sample_keys =
            self.diff_keys(new, is_wanted.unwrap_or(&|_| true), ledger.value_paths, merges);

        // Where a sample cannot tell how its keys change, the result rests on the typical facts.
        let mut typical_ledger = ledger.clone();
        let variables = new.variables();
        for host in doubtful_hosts(&sample_keys) {
            let mut assumptions = typical.new.assumptions(host, variables.iter().copied());
            if assumptions.is_empty() {
                // The variable that the sample lacks is in a token.
                assumptions.insert(Assumption::Machine("typical facts".to_owned()));
            }
            typical_ledger.assume_for_keys(host, assumptions);
        }

        let mut typical_diff =
            typical.old.compare(typical.new, typical_ledger, is_wanted, Some(samples));
        typical_diff.has_typical_hosts = true;
        typical_diff.possible = sample_keys.possible;
        let is_explained = EXPLAINING_GAPS.iter().any(|gap| typical_diff.gaps.contains_key(gap));
        if !typical_diff.is_empty() || is_explained {
            return typical_diff;
        }

        let mut sample_diff = self.compare(new, ledger, is_wanted, None);
        drop_blind_spots(&mut sample_diff, &new.names());
        if sample_diff.verdict() != Verdict::Clear {
            sample_diff.remainders = typical_diff.remainders;
        }
        sample_diff
    }
}

/// Lists the samples that have an uncertain change, or a key that may differ unseen.
fn doubtful_hosts(found: &Differences) -> BTreeSet<HostId> {
    let mut hosts = BTreeSet::new();
    for group in &found.groups {
        if !group.is_certain() {
            hosts.extend(&group.hosts);
        }
    }
    hosts.extend(found.possible.values().flatten());
    hosts
}

/// Replaces the changes that only say "this sample may run the changed code" with one gap.
///
/// Most samples may run any code, so such a *blind spot* says nothing about a change.
fn drop_blind_spots(diff: &mut Diff, names: &[&str]) {
    let mut blind_hosts = BTreeSet::new();
    for group in &mut diff.resources {
        let count_before = group.changes.len();
        group.changes.retain(|change| change.doubt_details.source != DoubtSource::BlindSpot);
        if group.changes.len() < count_before {
            blind_hosts.extend(group.hosts.iter().copied());
        }
    }
    if blind_hosts.is_empty() {
        return;
    }
    diff.resources.retain(|group| !group.changes.is_empty());
    let blind_names = blind_hosts.iter().map(|host| names[*host as usize].to_owned());
    diff.gaps.insert(Gap::UNTYPICAL, blind_names.collect());

    // A host with no other change no longer counts as affected.
    for group in diff.resources.iter().chain(&diff.groups) {
        for host in &group.hosts {
            blind_hosts.remove(host);
        }
    }
    for host in blind_hosts {
        diff.certainty[host as usize] = None;
    }
}
