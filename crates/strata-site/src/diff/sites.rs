//! Compares two fleets, key by key.

use std::collections::{BTreeMap, BTreeSet};

use strata_hiera::index::Section;
use strata_hiera::{Layer, LookupKey, Scope as _};

use super::compare::compare;
use super::tally::Tally;
use super::unchanged::Pair;
use super::{Diff, Edit, Groups, Kind, WHOLE_HOST, fold};
use crate::fleet::{Part, Question};
use crate::hierarchy::Failure;
use crate::{Fleet, HostId, Site, State, parallel};

impl Fleet {
    /// Compares each host with the host at the same position in `new`, for the wanted root keys.
    ///
    /// The fleets may differ in their trees, as two revisions do, or in the facts of their hosts.
    ///
    /// # Panics
    ///
    /// If the fleets differ in their number of hosts, or in which hosts share a tree.
    pub fn diff(&self, new: &Self, is_wanted: impl Fn(&str) -> bool) -> Diff {
        assert!(self.parts.iter().map(|it| &it.ids).eq(new.parts.iter().map(|it| &it.ids)));
        let parts = self.parts.iter().zip(&new.parts);
        let parts: Vec<_> =
            parts.map(|(old, new)| ([old, new], Pair::new([&old.site, &new.site]))).collect();
        let (old_keys, new_keys) = (self.keys(), new.keys());
        let keys = old_keys.union(&new_keys).filter(|key| is_wanted(key));
        let keys: Vec<_> = keys.map(|key| LookupKey::root_only(key)).collect();
        let (groups, names) = (Groups::default(), new.names());

        let mut broken = Tally::default();
        for (parts, _) in &parts {
            add_broken_layers(*parts, &keys, &mut broken);
        }
        groups.add(broken);

        let unknown = parallel::map(&keys, |key| {
            let (mut tally, mut variables, mut is_known) =
                (Tally::default(), BTreeSet::new(), true);
            for (parts, pair) in &parts {
                let [old, new] = parts.map(|part| Question::new(part, key, None));
                if !pair.is_unchanged(&old, &new) {
                    is_known &= add_changes(key.as_str(), &old, &new, &mut tally);
                    variables.extend(old.inputs.variables.union(&new.inputs.variables));
                }
            }
            let mut tally = fold::by_name(tally, &names);
            if !variables.is_empty() {
                tally = fold::by_variables(tally, &names, |host| new.strings(host, &variables));
            }
            groups.add(tally);
            (!is_known).then(|| key.as_str().to_owned())
        });
        groups.finish(names.len(), unknown.into_iter().flatten().collect())
    }

    /// Lists the data files that differ in `new`, but that no host reads on either side.
    pub fn unread_changes<'f>(&'f self, new: &'f Self) -> Vec<&'f str> {
        let mut files: BTreeMap<&str, ([Option<&str>; 2], bool)> = BTreeMap::new();
        for (side, fleet) in [self, new].into_iter().enumerate() {
            for file in fleet.parts.iter().flat_map(|part| &part.site.hierarchy.files) {
                let (texts, is_read) = files.entry(file.text.name()).or_default();
                texts[side] = Some(file.text.text());
                *is_read |= file.is_read;
            }
        }
        files.retain(|_, ([old, new], is_read)| old != new && !*is_read);
        files.into_keys().collect()
    }

    /// Returns those of a host's variables that are strings.
    fn strings<'n>(&self, host: HostId, names: &BTreeSet<&'n str>) -> Vec<fold::Variable<'n>> {
        let (part, local) = self.place(host);
        let string = |name| Some(part.site.hosts[local].lookup(name)?.as_str()?.to_owned());
        names.iter().filter_map(|name| Some((*name, string(name)?))).collect()
    }
}

/// Returns whether the key's value is known for all hosts.
fn add_changes(key: &str, old: &Question<'_>, new: &Question<'_>, tally: &mut Tally) -> bool {
    // A key that stops being `Sensitive` shows in the strings that refer to it.
    let is_secret = || {
        old.is_secret()
            || new.is_secret()
            || !old.converted_references().eq(new.converted_references())
    };
    let mut is_known = true;
    for cohort in new.part.site.hosts.by_sets(old.sets().chain(new.sets())) {
        if old.failure(cohort[0]).or(new.failure(cohort[0])).is_some() {
            continue;
        }
        for hosts in old.variants(&cohort).iter().flat_map(|hosts| new.variants(hosts)) {
            let states = [old.resolve(hosts[0]), new.resolve(hosts[0])];
            if states.contains(&State::Unknown) {
                is_known = false;
            } else if states[0] != states[1] {
                let edits = compare(key, states.each_ref(), is_secret());
                tally.add(&new.part.in_fleet(&hosts), edits, Some([old.sources(), new.sources()]));
            }
        }
    }
    is_known
}

/// Adds one edit for each host, or each module of a host, whose lookups all fail on some side.
fn add_broken_layers(parts: [&Part; 2], keys: &[LookupKey], tally: &mut Tally) {
    let sites = parts.map(|part| &part.site);
    let is_asked = |it: &&Failure| !it.layer.is_module() || keys.iter().any(|key| it.affects(key));
    let failures: Vec<_> = sites.into_iter().flat_map(broken_layers).filter(is_asked).collect();
    for hosts in sites[1].hosts.by_sets(failures.iter().map(|failure| &*failure.hosts)) {
        let own = failures.iter().filter(|failure| failure.has(hosts[0]));
        let mut modules: BTreeSet<_> = own.map(|failure| module(failure)).collect();
        if modules.contains(&None) {
            modules.retain(Option::is_none);
        }
        let edit = |module: Option<&str>| {
            let [old, new] = sites.map(|site| state_of_layer(site, module, hosts[0]));
            let kind = match (old.error(), new.error()) {
                (Some(old), Some(new)) if old.is_like(new) => Kind::StillFails,
                (_, Some(_)) => Kind::Fails,
                (_, None) => Kind::Recovers,
            };
            let key = module.map_or(WHOLE_HOST.to_owned(), |name| format!("{name}::*"));
            Edit::whole(&key, kind, old, new)
        };
        tally.add(&parts[1].in_fleet(&hosts), modules.into_iter().map(edit).collect(), None);
    }
}

fn broken_layers(site: &Site) -> impl Iterator<Item = &Failure> {
    site.hierarchy.failures.iter().filter(|failure| failure.section == Section::Main)
}

fn module(failure: &Failure) -> Option<&str> {
    if let Layer::Module(name) = &failure.layer { Some(name) } else { None }
}

fn state_of_layer(site: &Site, wanted: Option<&str>, host: HostId) -> State {
    let failure = broken_layers(site).find(|it| module(it) == wanted && it.has(host));
    failure.map_or(State::Missing, |failure| State::failed(&failure.errors, site.sources()))
}
