//! The diff that people read. For samples, it is that of their typical hosts.
//!
//! An example can show a change, but cannot rule one out. So if the typical hosts stay as they are, the samples
//! themselves are compared, with all that they lack as opaque. Only that comparison can give an all-clear.

use std::collections::BTreeSet;

use super::sites::Merges;
use crate::kinds::puppet::Fleet;
use crate::model::Assumption;
use crate::model::diff::{Diff, Gap, Ledger};

impl Fleet {
    /// Like [`Self::diff_in`]. For samples, it shows typical hosts, and says what they [assume](super::Change::assumes).
    ///
    /// The fleets keep those hosts. So neither may have had a review or a [typical catalog](Self::typical_catalog) before.
    pub fn review(
        &self,
        new: &Self,
        ledger: Ledger<'_>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Diff {
        let Some(twins) = Self::typical_pair([self, new]) else {
            return self.diff_in(new, ledger, is_wanted);
        };
        let has_catalogs = is_wanted.is_none() && twins.iter().any(|it| it.has_catalogs());
        let merges = if has_catalogs { Merges::OfCode } else { Merges::OfOptions };
        let of_samples = self.diff_keys(new, is_wanted.unwrap_or(&|_| true), merges);
        let doubtful = of_samples.groups.iter().filter(|it| !it.is_certain()).map(|it| &it.hosts);
        let doubtful: BTreeSet<_> =
            doubtful.chain(of_samples.possible.values()).flatten().collect();
        let mut own_ledger = ledger.clone();
        let variables = new.variables();
        for &host in doubtful {
            let mut assumptions = twins[1].assumptions(host, variables.iter().copied());
            if assumptions.is_empty() {
                // The variable is in a token.
                assumptions.insert(Assumption::Machine("typical facts".to_owned()));
            }
            own_ledger.assume_for_keys(host, assumptions);
        }

        let mut typical = twins[0].compare(twins[1], own_ledger, is_wanted, Some([self, new]));
        typical.has_typical_hosts = true;
        let is_explained = [Gap::Unreached, Gap::Skipped, Gap::PrivateData]
            .iter()
            .any(|it| typical.gaps.contains_key(it));
        typical.possible = of_samples.possible;
        if !typical.is_empty() || is_explained {
            return typical;
        }
        let mut of_all_hosts = self.diff_in(new, ledger, is_wanted);
        of_all_hosts.drop_blind_spots(&new.names());
        if of_all_hosts.verdict() != super::Verdict::Clear {
            of_all_hosts.remainders = typical.remainders;
        }
        of_all_hosts
    }
}

impl Diff {
    /// Most samples may run any code, which says nothing about a change. One gap stands for all of them.
    fn drop_blind_spots(&mut self, names: &[&str]) {
        let mut hosts = BTreeSet::new();
        for group in &mut self.resources {
            if group.changes.extract_if(.., |it| it.is_of_blind_spot).count() > 0 {
                hosts.extend(group.hosts.iter().copied());
            }
        }
        if hosts.is_empty() {
            return;
        }
        self.resources.retain(|group| !group.changes.is_empty());
        self.gaps.insert(
            Gap::Untypical,
            hosts.iter().map(|it| names[*it as usize].to_owned()).collect(),
        );
        for host in self.resources.iter().chain(&self.groups).flat_map(|it| &it.hosts) {
            hosts.remove(host);
        }
        for host in hosts {
            self.certainty[host as usize] = None;
        }
    }
}
