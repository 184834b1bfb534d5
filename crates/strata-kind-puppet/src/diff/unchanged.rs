//! Recognizes keys whose inputs are the same in two sites, without looking them up.
//!
//! A key is unchanged if it and the keys in its tokens have the same values and options, in sources that
//! are searched in the same way, and if its variables are the same for every host.
//!
//! A *source* is a data file as one level reads it, and a *link* points to an entry of a source.
//! Sources are compared by their *signature* instead of their path: the layer, the kind of level and the
//! hosts that read them. So `port: 80` may move from `common.yaml` to `defaults.yaml` without a lookup,
//! but not to `roles/web.yaml`, which fewer hosts read.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_files::{DiffSide, OldAndNew};
use strata_site::model::hosts::numbered;
use strata_site::model::parallel;
use strata_value::{Entry, Key, Value};

use crate::Site;
use crate::hierarchy::variable_names;
use crate::keys::{IndexedKey, Link};
use crate::question::Question;

/// Two sites with the same number of hosts.
pub(super) struct SitePair<'s> {
    sites: OldAndNew<&'s Site>,
    /// One number for each source of each site. Sources with equal signatures have equal numbers.
    signatures: OldAndNew<Vec<u32>>,
    /// The variables in data that differ for some host.
    changed_variables: HashSet<&'s str>,
}

/// Where a link is in the search for a key.
#[derive(PartialEq)]
struct SearchPosition {
    signature: u32,
    /// Whether the link above has the same level. Values merge within a level first.
    shares_level: bool,
    /// Whether the link above has the same source. Options merge within a file first.
    shares_source: bool,
}

impl<'s> SitePair<'s> {
    pub(super) fn new(sites: OldAndNew<&'s Site>) -> Self {
        Self {
            sites,
            signatures: number_signatures(sites),
            changed_variables: changed_variables(sites),
        }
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

    /// Whether a key has the same values and the same options on both sides.
    fn is_written_alike(&self, old: &IndexedKey, new: &IndexedKey) -> bool {
        self.have_same_entries(&old.values, &new.values, value_entry)
            && self.have_same_entries(&old.options, &new.options, options_entry)
    }

    /// Compares two chains of links. `follow` returns the entry of a link, or `None` for unknown data.
    fn have_same_entries(
        &self,
        old: &[Link],
        new: &[Link],
        follow: impl Fn(&'s Site, Link) -> Option<&'s Entry>,
    ) -> bool {
        if old.len() != new.len() {
            return false;
        }
        for at in 0..old.len() {
            if self.position(DiffSide::Old, old, at) != self.position(DiffSide::New, new, at) {
                return false;
            }
            if !is_same_entry(follow(self.sites.old, old[at]), follow(self.sites.new, new[at])) {
                return false;
            }
        }
        true
    }

    fn position(&self, side: DiffSide, links: &[Link], at: usize) -> SearchPosition {
        let hierarchy = &self.sites[side].hierarchy;
        let source = links[at].source;
        // The first link is compared with itself.
        let above = links[at.saturating_sub(1)].source;
        SearchPosition {
            signature: self.signatures[side][source as usize],
            shares_level: hierarchy.source(source).level == hierarchy.source(above).level,
            shares_source: source == above,
        }
    }
}

fn value_entry(site: &Site, link: Link) -> Option<&Entry> {
    Some(site.definition(link)?.entry)
}

pub(super) fn options_entry(site: &Site, link: Link) -> Option<&Entry> {
    Some(site.options_entry(link)?.written())
}

/// Gives each source of each site the number of its signature.
fn number_signatures(sites: OldAndNew<&Site>) -> OldAndNew<Vec<u32>> {
    let mut signatures = Vec::new();
    for site in sites {
        for (id, source) in (0..).zip(site.hierarchy.sources.iter()) {
            let level = &site.hierarchy.levels[source.level];
            let kind = (level.section(), level.reader(), level.is_only(), source.slot.is_only);
            // The same samples may read two files that no host reads together. So also compare the condition that selects the file.
            let choice = if site.is_open(id) { Some(site.hierarchy.choice_of(id)) } else { None };
            let absent_above = site.absent_places_above(id);
            signatures.push((level.layer(), kind, &source.hosts, choice, absent_above));
        }
    }
    // Both sides are numbered together, so that their numbers can be compared.
    let mut old = numbered(signatures.into_iter());
    let new = old.split_off(sites.old.hierarchy.sources.len());
    OldAndNew { old, new }
}

/// Lists the variables that the new data uses in tokens, and that differ for some host.
fn changed_variables(sites: OldAndNew<&Site>) -> HashSet<&str> {
    let mut used = BTreeSet::new();
    for file in sites.new.hierarchy.files_in_use() {
        used.extend(file.tokens.iter().flat_map(variable_names));
    }
    let changed = parallel::map(&Vec::from_iter(used), |name| {
        differs_for_some_host(sites, name).then_some(*name)
    });
    changed.into_iter().flatten().collect()
}

fn differs_for_some_host(sites: OldAndNew<&Site>, variable: &str) -> bool {
    let root = variable.trim_start_matches("::").split('.').next().unwrap_or_default();
    let code = sites.map(|site| site.code.environment());
    // The value of a variable that the main manifest sets takes long to compute for each of many samples.
    // If both manifests set it alike, a sample with the same facts needs no such check.
    let is_set_alike = sites.new.hosts.are_samples
        && code.new.may_set(Key::new(root))
        && code.new.sets_alike(code.old, Key::new(root));
    for (old, new) in sites.old.hosts.iter().zip(sites.new.hosts.iter()) {
        let is_same = is_set_alike && old.has_facts_of(new);
        if !is_same && !old.agrees_with(new, variable) {
            return true;
        }
    }
    false
}

/// Whether a token refers to a key of a broken layer. Only running the lookup tells if it gets that far.
fn refers_to_broken_layer(question: &Question<'_>) -> bool {
    let asked_key = &question.keys[0].name;
    question.failures.iter().any(|failure| !failure.breaks(asked_key))
}

fn is_same_entry(old: Option<&Entry>, new: Option<&Entry>) -> bool {
    match (old, new) {
        (Some(old), Some(new)) => old.key == new.key && is_identical(&old.value, &new.value),
        (None, None) => true,
        _ => false,
    }
}

/// Whether two values are equal, and have the keys of their maps in the same order.
pub(super) fn is_identical(a: &Value, b: &Value) -> bool {
    a == b && is_same_order(a, b)
}

/// Whether all maps in two equal values have their keys in the same order.
///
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
