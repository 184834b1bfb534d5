//! Recognizes keys whose inputs are the same in two sites, without looking them up.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_value::{Entry, Value};

use crate::hosts::numbered;
use crate::keys::Link;
use crate::question::Question;
use crate::{Site, parallel};

/// Two sites with the same number of hosts, old and new.
pub(super) struct Pair<'s> {
    sites: [&'s Site; 2],
    /// For each source of a site, a number. Sources with equal numbers play the same part in a lookup.
    roles: [Vec<u32>; 2],
    /// The variables in data that differ for some host.
    changed_variables: HashSet<&'s str>,
}

impl<'s> Pair<'s> {
    pub(super) fn new(sites: [&'s Site; 2]) -> Self {
        let roles = sites.iter().flat_map(|site| {
            site.hierarchy.sources.iter().map(|source| {
                let level = &site.hierarchy.levels[source.level];
                let shape = (level.section(), level.reader(), level.is_only(), source.slot.is_only);
                (level.layer(), shape, &source.hosts)
            })
        });
        let mut old = numbered(roles);
        let new = old.split_off(sites[0].hierarchy.sources.len());

        let tokens = sites[1].hierarchy.files_in_use().flat_map(|file| file.tokens.iter());
        let used: BTreeSet<_> =
            tokens.flat_map(|it| &it.variables).map(|it| it.name.as_str()).collect();
        let changed = parallel::map(&Vec::from_iter(used), |name| {
            let mut hosts = sites[0].hosts.iter().zip(sites[1].hosts.iter());
            hosts.any(|(old, new)| !old.agrees_with(new, name)).then_some(*name)
        });
        Self {
            sites,
            roles: [old, new],
            changed_variables: changed.into_iter().flatten().collect(),
        }
    }

    /// Whether every host gets the same result on both sides, unless the key's own layers are broken.
    pub(super) fn is_unchanged(&self, old: &Question<'_>, new: &Question<'_>) -> bool {
        let is_value = |site: &'s Site, link| site.definition(link).map(|it| it.entry);
        let is_option = |site: &'s Site, link| {
            site.options_entry(link).map(strata_hiera::index::OptionsEntry::written)
        };
        let refers_to_broken =
            |it: &Question<'_>| it.failures.iter().any(|failure| !failure.breaks(&it.keys[0].name));
        old.inputs.references == new.inputs.references
            && !refers_to_broken(old)
            && !refers_to_broken(new)
            && !new.inputs.variables.iter().any(|name| self.changed_variables.contains(name))
            && old.keys.iter().zip(&new.keys).all(|(old, new)| {
                self.are_same(&old.values, &new.values, is_value)
                    && self.are_same(&old.options, &new.options, is_option)
            })
    }

    fn are_same(
        &self,
        old: &[Link],
        new: &[Link],
        entry: impl Fn(&'s Site, Link) -> Option<&'s Entry>,
    ) -> bool {
        // Values merge within a level first, and options within a file.
        let shape = |side: usize, links: &[Link], at: usize| {
            let (this, above) = (links[at].source, links[at.saturating_sub(1)].source);
            let level = |source| self.sites[side].hierarchy.source(source).level;
            (self.roles[side][this as usize], level(this) == level(above), this == above)
        };
        let is_same = |at: usize| {
            shape(0, old, at) == shape(1, new, at)
                && match (entry(self.sites[0], old[at]), entry(self.sites[1], new[at])) {
                    (Some(a), Some(b)) => {
                        a.key == b.key && a.value == b.value && is_same_order(&a.value, &b.value)
                    }
                    (a, b) => a.is_none() && b.is_none(),
                }
        };
        old.len() == new.len() && (0..old.len()).all(is_same)
    }
}

/// Equal maps give different strings in a token if their keys are in another order.
pub(crate) fn is_same_order(a: &Value, b: &Value) -> bool {
    if let Some((a, b)) = a.as_map().zip(b.as_map()) {
        return a.iter().zip(b).all(|(a, b)| a.key == b.key && is_same_order(&a.value, &b.value));
    }
    a.as_seq()
        .zip(b.as_seq())
        .is_none_or(|(a, b)| a.iter().zip(b).all(|(a, b)| is_same_order(a, b)))
}
