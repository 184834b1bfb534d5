//! Compares two fleets, or two hosts of one, key by key.

use std::collections::{BTreeMap, BTreeSet};

use strata_files::Changes;
use strata_hiera::index::Section;
use strata_hiera::{Layer, LookupKey, Scope as _};

use super::compare::compare;
use super::ledger::Ledger;
use super::tally::Tally;
use super::unchanged::Pair;
use super::{Diff, Edit, Gap, Groups, Kind, WHOLE_HOST, fold};
use crate::fleet::Part;
use crate::hierarchy::Failure;
use crate::question::Question;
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

        // Any key that differs needs the code, to tell if it is a secret.
        for part in self.parts.iter().chain(&new.parts) {
            part.site.code.read();
        }
        let results = parallel::map(&keys, |key| {
            let mut gaps = Vec::new();
            let (mut tally, mut variables, mut is_known) =
                (Tally::default(), BTreeSet::new(), true);
            for (parts, pair) in &parts {
                let [old, new] = parts.map(|part| Question::new(&part.site, key, None));
                if !pair.is_unchanged(&old, &new) {
                    is_known &= add_changes(key.as_str(), [&old, &new], parts[1], &mut tally);
                    variables.extend(old.inputs.variables.union(&new.inputs.variables));
                    gaps.extend(
                        parts[1].missing_modules_of(&new).map(|name| (Gap::Module, name.clone())),
                    );
                    if old.is_merged_by_code() || new.is_merged_by_code() {
                        gaps.push((Gap::Merge, key.as_str().to_owned()));
                    }
                    let mut differing =
                        old.inputs.variables.symmetric_difference(&new.inputs.variables);
                    if differing.any(|name| new.site.hosts.may_get_later(name)) {
                        gaps.push((Gap::Variable, key.as_str().to_owned()));
                    }
                }
            }
            let mut tally = fold::by_name(tally, &names);
            if !variables.is_empty() {
                tally = fold::by_variables(tally, &names, |host| new.strings(host, &variables));
            }
            groups.add(tally);
            (is_known, gaps)
        });
        let mut diff = groups.finish(names.len(), BTreeSet::new());
        for (key, (is_known, gaps)) in keys.iter().zip(results) {
            if !is_known {
                diff.unknown.insert(key.as_str().to_owned());
            }
            for (gap, item) in gaps {
                diff.gaps.entry(gap).or_default().insert(item);
            }
        }
        diff
    }

    /// Like [`Self::diff`], for two revisions. It also accounts for each file that differs.
    pub fn diff_revisions(
        &self,
        new: &Self,
        changes: &Changes,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Diff {
        let mut diff = self.diff(new, is_wanted);
        let mut ledger = Ledger::new(changes);
        for (old, new) in self.parts.iter().zip(&new.parts) {
            ledger.add([old, new]);
        }
        diff.unread = ledger.unread();
        for (gap, items) in ledger.gaps {
            diff.gaps.entry(gap).or_default().extend(items);
        }
        diff
    }

    /// Compares two hosts, for the wanted root keys. The result has one host, whose id is 0.
    pub fn diff_hosts(&self, hosts: [HostId; 2], is_wanted: impl Fn(&str) -> bool) -> Diff {
        let mut keys: Vec<_> = hosts.iter().flat_map(|host| self.keys_of(*host)).collect();
        keys.retain(|key| is_wanted(key.as_str()));
        keys.sort_by_key(|key| key.as_str());
        keys.dedup_by_key(|key| key.root());
        let places = hosts.map(|host| self.place(host));
        let sides = places.map(|(part, host)| (&part.site, host));
        let mut tally = Tally::default();
        tally.add(&[0], broken_edits(sides, |it| keys.iter().any(|key| it.affects(key))), None);

        let results = keys.iter().map(|key| {
            let [old, new] =
                places.map(|(part, host)| (Question::new(&part.site, key, None), host));
            if old.0.failure(old.1).or(new.0.failure(new.1)).is_some() {
                return Some(Vec::new());
            }
            edits(key.as_str(), [(&old.0, old.1), (&new.0, new.1)], || self.is_secret(key))
        });
        let mut unknown = BTreeSet::new();
        for (key, edits) in keys.iter().zip(results) {
            match edits {
                Some(edits) => tally.add(&[0], edits, Some(sides.map(|(it, _)| &**it.sources()))),
                None => drop(unknown.insert(key.as_str().to_owned())),
            }
        }
        let groups = Groups::default();
        groups.add(tally);
        groups.finish(1, unknown)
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
fn add_changes(key: &str, [old, new]: [&Question<'_>; 2], part: &Part, tally: &mut Tally) -> bool {
    let mut is_known = true;
    for cohort in new.site.hosts.by_sets(old.sets().chain(new.sets())) {
        if old.failure(cohort[0]).or(new.failure(cohort[0])).is_some() {
            continue;
        }
        for hosts in old.variants(&cohort).iter().flat_map(|hosts| new.variants(hosts)) {
            match edits(key, [(old, hosts[0]), (new, hosts[0])], || false) {
                Some(edits) if edits.is_empty() => {}
                Some(edits) => {
                    let sources = Some([old.sources(), new.sources()]);
                    tally.add(&part.in_fleet(&hosts), edits, sources);
                }
                None => is_known = false,
            }
        }
    }
    is_known
}

/// Compares the results of one host on each side. Returns `None` if one is unknown.
fn edits(
    key: &str,
    sides: [(&Question<'_>, HostId); 2],
    is_secret_elsewhere: impl Fn() -> bool,
) -> Option<Vec<Edit>> {
    let Some(states) = Question::differing_states(sides, is_secret_elsewhere) else {
        return Some(Vec::new());
    };
    (!states.contains(&State::Unknown)).then(|| compare(key, states.each_ref()))
}

fn add_broken_layers(parts: [&Part; 2], keys: &[LookupKey], tally: &mut Tally) {
    let sites = parts.map(|part| &part.site);
    let failures = sites.into_iter().flat_map(broken_layers);
    for hosts in sites[1].hosts.by_sets(failures.map(|failure| &*failure.hosts)) {
        let is_asked = |failure: &Failure| keys.iter().any(|key| failure.affects(key));
        let edits = broken_edits(sites.map(|site| (site, hosts[0])), is_asked);
        tally.add(&parts[1].in_fleet(&hosts), edits, None);
    }
}

/// Returns one edit for the host, or for each of its modules, if all lookups fail on some side.
fn broken_edits(sides: [(&Site, HostId); 2], is_asked: impl Fn(&Failure) -> bool) -> Vec<Edit> {
    let own = sides.iter().flat_map(|(site, host)| broken_layers(site).filter(|it| it.has(*host)));
    let asked = own.filter(|failure| !failure.layer.is_module() || is_asked(failure));
    let mut modules: BTreeSet<_> = asked.map(module).collect();
    if modules.contains(&None) {
        modules.retain(Option::is_none);
    }
    let edit = |module: Option<&str>| {
        let [old, new] = sides.map(|(site, host)| state_of_layer(site, module, host));
        let kind = match (old.error(), new.error()) {
            (Some(old), Some(new)) if old.is_like(new) => Kind::StillFails,
            (_, Some(_)) => Kind::Fails,
            (_, None) => Kind::Recovers,
        };
        let key = module.map_or(WHOLE_HOST.to_owned(), |name| format!("{name}::*"));
        Edit::whole(&key, kind, old, new)
    };
    modules.into_iter().map(edit).collect()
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
