//! Recognizes keys whose inputs are the same in two sites, without looking them up.
//!
//! A key is unchanged if it and the keys in its tokens have the same values and options, in sources that
//! are searched in the same way, and if its variables are the same for every host.
//!
//! Sources are compared by their *signature* instead of their path: the layer, the kind of level and the
//! hosts that read them. So `port: 80` may move from `common.yaml` to `defaults.yaml` without a lookup,
//! but not to `roles/web.yaml`, which fewer hosts read.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_value::{Entry, Value};

use crate::kinds::puppet::Site;
use crate::kinds::puppet::keys::{IndexedKey, Link};
use crate::kinds::puppet::question::Question;
use crate::model::hosts::numbered;
use crate::model::parallel;

/// Two sites with the same number of hosts, old and new.
pub(super) struct SitePair<'s> {
    sites: [&'s Site; 2],
    /// For each source of each site, the number of its signature.
    signatures: [Vec<u32>; 2],
    /// The variables in data that differ for some host.
    changed_variables: HashSet<&'s str>,
}

impl<'s> SitePair<'s> {
    pub(super) fn new(sites: [&'s Site; 2]) -> Self {
        let mut signatures = Vec::new();
        for site in sites {
            for (id, source) in (0..).zip(site.hierarchy.sources.iter()) {
                let level = &site.hierarchy.levels[source.level];
                let kind = (level.section(), level.reader(), level.is_only(), source.slot.is_only);
                // All samples may read two files that no host reads together.
                let choice = site.is_open(id).then(|| site.hierarchy.choice_of(id));
                signatures.push((
                    level.layer(),
                    kind,
                    &source.hosts,
                    choice,
                    site.absent_places_above(id),
                ));
            }
        }
        // Both sides are numbered together, so that their numbers can be compared.
        let mut old = numbered(signatures.into_iter());
        let new = old.split_off(sites[0].hierarchy.sources.len());
        Self { sites, signatures: [old, new], changed_variables: changed_variables(sites) }
    }

    /// Whether every host gets the same result on both sides, unless the key's own layers are broken.
    pub(super) fn is_unchanged(&self, old: &Question<'_>, new: &Question<'_>) -> bool {
        if old.inputs.references != new.inputs.references || old.merge() != new.merge() {
            return false;
        }
        if refers_to_broken_layer(old) || refers_to_broken_layer(new) {
            return false;
        }
        if new.inputs.variables.iter().any(|name| self.changed_variables.contains(name)) {
            return false;
        }
        old.keys.iter().zip(&new.keys).all(|(old, new)| self.is_written_alike(old, new))
    }

    fn is_written_alike(&self, old: &IndexedKey, new: &IndexedKey) -> bool {
        let value = |site: &'s Site, link| Some(site.definition(link)?.entry);
        let options = |site: &'s Site, link| Some(site.options_entry(link)?.written());
        self.are_same(&old.values, &new.values, value)
            && self.are_same(&old.options, &new.options, options)
    }

    /// Compares two chains of links. `entry` follows one link, and gives `None` for unknown data.
    fn are_same(
        &self,
        old: &[Link],
        new: &[Link],
        entry: impl Fn(&'s Site, Link) -> Option<&'s Entry>,
    ) -> bool {
        if old.len() != new.len() {
            return false;
        }
        (0..old.len()).all(|at| {
            self.position(0, old, at) == self.position(1, new, at)
                && is_same_entry(entry(self.sites[0], old[at]), entry(self.sites[1], new[at]))
        })
    }

    /// Returns the signature of a link's source, and whether the link above it has the same level and
    /// the same source. That matters because values merge within a level first, and options within a file.
    fn position(&self, side: usize, links: &[Link], at: usize) -> (u32, bool, bool) {
        let hierarchy = &self.sites[side].hierarchy;
        let source = links[at].source;
        let above = links[at.saturating_sub(1)].source;
        let is_same_level = hierarchy.source(source).level == hierarchy.source(above).level;
        (self.signatures[side][source as usize], is_same_level, source == above)
    }
}

fn changed_variables([old, new]: [&Site; 2]) -> HashSet<&str> {
    let mut used = BTreeSet::new();
    for tokens in new.hierarchy.files_in_use().flat_map(|file| file.tokens.iter()) {
        used.extend(tokens.variables.iter().map(|variable| variable.name.as_str()));
    }
    let changed = parallel::map(&Vec::from_iter(used), |name| {
        let mut hosts = old.hosts.iter().zip(new.hosts.iter());
        let differs = hosts.any(|(old, new)| !old.agrees_with(new, name));
        differs.then_some(*name)
    });
    changed.into_iter().flatten().collect()
}

/// Whether a lookup may or may not reach a broken layer. Only running it can tell.
fn refers_to_broken_layer(question: &Question<'_>) -> bool {
    let own_key = &question.keys[0].name;
    question.failures.iter().any(|failure| !failure.breaks(own_key))
}

fn is_same_entry(old: Option<&Entry>, new: Option<&Entry>) -> bool {
    match (old, new) {
        (Some(old), Some(new)) => {
            old.key == new.key && old.value == new.value && is_same_order(&old.value, &new.value)
        }
        (None, None) => true,
        _ => false,
    }
}

/// Equal maps give different strings in a token if their keys are in another order.
pub(crate) fn is_same_order(a: &Value, b: &Value) -> bool {
    if let (Some(a), Some(b)) = (a.as_map(), b.as_map()) {
        a.iter().zip(b).all(|(a, b)| a.key == b.key && is_same_order(&a.value, &b.value))
    } else if let (Some(a), Some(b)) = (a.as_seq(), b.as_seq()) {
        a.iter().zip(b).all(|(a, b)| is_same_order(a, b))
    } else {
        true
    }
}
