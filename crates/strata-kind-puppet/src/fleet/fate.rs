//! Counts for how many hosts a value of a file wins.
//!
//! The hosts of a cohort read the same values of a key, in the same order: their *chain*. A value's
//! position in the chain and the key's merge strategy decide for all of them. Take `port` in
//! `roles/web.yaml`, without a merge:
//!
//! ```text
//! cohort       chain                                          fate of the value
//! web1         nodes/web1.yaml, roles/web.yaml, common.yaml   shadowed by nodes/web1.yaml
//! web2..web9   roles/web.yaml, common.yaml                    wins
//! db1          common.yaml                                    not counted
//! ```
//!
//! No lookup runs. Its log of decisions would not be enough, because it has no entry for a value
//! without a rival, nor for one that the search never reaches. A property test compares the counts
//! with each host's explanation.

use strata_hiera::index::{Index as _, OptionsEntry, merge_strategy};
use strata_merge::Strategy;
use strata_site::Fate;
use strata_value::Key;

use super::File;
use crate::Site;
use crate::keys::Link;
use crate::question::Cohort;

impl File<'_> {
    /// Counts the hosts for which the file's value of a root key wins, is merged, or loses.
    pub fn fate(&self, key: &str) -> Fate {
        let mut fate = Fate::default();
        for &(part, file) in &self.copies {
            let site = &part.site;
            let key = site.key(Key::new(key));
            let inputs = site.inputs(&key);
            let failures = site.hierarchy.failures.iter();
            let failures: Vec<_> = failures.filter(|failure| failure.breaks(&key.name)).collect();
            let failing_hosts = failures.iter().map(|failure| &*failure.hosts);
            let is_in_file = |link: &Link| link.entry.is_some_and(|(id, _)| id == file);

            for cohort in site.cohorts(&key, &inputs, failing_hosts) {
                let Some(position) = cohort.chain.iter().position(is_in_file) else { continue };
                if failures.iter().any(|failure| failure.has(cohort.hosts[0])) {
                    fate.failed += cohort.hosts.len();
                } else {
                    add_cohort(&mut fate, site, &cohort, key.name.root(), position);
                }
            }
        }
        fate
    }
}

/// Counts a cohort's hosts for the value at `position` in its chain.
fn add_cohort(fate: &mut Fate, site: &Site, cohort: &Cohort<'_>, key: Key, position: usize) {
    let hosts = cohort.hosts.len();
    let top = cohort.chain[0];

    // A module's `default_hierarchy` counts only if no other level has the key. So only the
    // values in the same section as the top one compete.
    let section_of = |link: &Link| site.hierarchy.level_of(link.source).section();
    let section = section_of(&top);
    let rivals = cohort.chain.iter().filter(|link| section_of(link) == section).count();
    let competes = position < rivals;

    let view = site.view(cohort.hosts[0]);
    let options = view.options(key, section).ok();
    let of_code = site.code.merge_of(key).and_then(|(_, merge)| merge_strategy(merge).ok());
    let strategy = of_code.or_else(|| OptionsEntry::strategy(options?).ok());
    let takes_first = matches!(strategy, Some(Strategy::First));
    let merges = strategy.is_some() && !takes_first;

    if position == 0 && (rivals == 1 || takes_first) {
        fate.won += hosts;
    } else if competes && merges {
        fate.merged += hosts;
    } else if let Some(winner) = site.definition(top)
        && (takes_first || !competes)
    {
        *fate.shadowed.entry(crate::keys::location_of(winner)).or_default() += hosts;
    } else {
        // Either the strategy is unknown, or the top level cannot be read.
        fate.unknown += hosts;
    }
}
