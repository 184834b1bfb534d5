//! Compares two fleets, or two hosts of one, key by key.

use std::collections::{BTreeMap, BTreeSet};

use strata_files::Changes;
use strata_hiera::index::Section;
use strata_hiera::{Layer, LookupKey, Scope as _};
use strata_value::Value;

use super::inputs::HostInputs;
use super::tree_changes::TreeChanges;
use super::unchanged::{SitePair, is_same_order};
use super::{hiding, remainder};
use crate::kinds::puppet::fleet::Part;
use crate::kinds::puppet::hierarchy::Failure;
use crate::kinds::puppet::question::Question;
use crate::kinds::puppet::{Fleet, Site};
use crate::model::diff::compare::compare;
use crate::model::diff::tally::Tally;
use crate::model::diff::{Diff, Differences, Edit, Gap, Gaps, Groups, Ledger, WHOLE_HOST, fold};
use crate::model::{HostId, State, parallel};

/// The hosts of one tree, on both sides.
struct PartPair<'f> {
    old: &'f Part,
    new: &'f Part,
    sites: SitePair<'f>,
    merges: Merges,
}

/// Who decides how a key is merged.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Merges {
    OfOptions,
    /// The calls that read the key, and else the options.
    OfCode,
}

impl Merges {
    fn ask<'s>(self, site: &'s Site, key: &LookupKey) -> Question<'s> {
        let question = match self {
            Self::OfOptions => Question::new(site, key, None),
            Self::OfCode => Question::as_code_asks(site, key),
        };
        question.with_placeholders()
    }
}

/// What the comparison of one key left out.
#[derive(Default)]
struct Omissions {
    /// Whether the value is unknown for some host.
    is_unknown: bool,
    /// The samples for which it may differ unseen.
    possible: Vec<HostId>,
    gaps: Gaps,
}

impl Fleet {
    /// Compares each host with the host at the same position in `new`, for the wanted root keys.
    ///
    /// The fleets may differ in their trees, as two revisions do, or in the facts of their hosts.
    ///
    /// # Panics
    ///
    /// If the fleets differ in their number of hosts, or in which hosts share a tree.
    pub fn diff(&self, new: &Self, is_wanted: impl Fn(&str) -> bool) -> Diff {
        self.diff_in(new, Ledger::of_hosts(&new.names()), Some(&is_wanted))
    }

    /// Like [`Self::diff`], with a ledger in which the caller has accounted for what is not part of the trees.
    ///
    /// Without `is_wanted`, it compares all root keys and the [catalogs](Self::diff_catalogs).
    pub fn diff_in(
        &self,
        new: &Self,
        ledger: Ledger<'_>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Diff {
        self.compare(new, ledger, is_wanted, None)
    }

    /// If the hosts are typical ones, `samples` are the fleets that they stand for.
    pub(super) fn compare(
        &self,
        new: &Self,
        mut ledger: Ledger<'_>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
        samples: Option<[&Self; 2]>,
    ) -> Diff {
        if is_wanted.is_none() && (self.has_catalogs() || new.has_catalogs()) {
            let found = self.compare_catalogs(new, samples, &mut ledger);
            return ledger.settle(found).with_texts_filtered([self, new]);
        }
        let mut found = self.diff_keys(new, is_wanted.unwrap_or(&|_| true), Merges::OfOptions);
        if let Some(files) = TreeChanges::sort([self, new], &mut ledger) {
            files.close_without_catalogs(&mut ledger);
            if is_wanted.is_none() {
                remainder::add_texts(&files, &[], &|_| Vec::new(), &ledger, &mut found);
            }
        }
        for host in ledger.host_ids() {
            ledger.close_host(host);
        }
        ledger.settle(found).with_texts_filtered([self, new])
    }

    pub(super) fn diff_keys(
        &self,
        new: &Self,
        is_wanted: &dyn Fn(&str) -> bool,
        merges: Merges,
    ) -> Differences {
        assert!(self.parts.iter().map(|it| &it.ids).eq(new.parts.iter().map(|it| &it.ids)));
        let mut pairs = Vec::new();
        for (old, new) in self.parts.iter().zip(&new.parts) {
            pairs.push(PartPair { old, new, sites: SitePair::new([&old.site, &new.site]), merges });
        }
        let all_keys = &self.keys() | &new.keys();
        let wanted = all_keys.into_iter().filter(|key| is_wanted(key));
        let keys: Vec<_> = wanted.map(LookupKey::root_only).collect();
        let groups = Groups::default();
        // Read the code on all cores, before the workers wait for it.
        let read_code = || {
            self.parts.iter().chain(&new.parts).for_each(|part| {
                part.site.code.read();
            });
        };
        if merges == Merges::OfCode {
            read_code();
        }

        let mut broken = Tally::default();
        for pair in &pairs {
            pair.add_broken_layers(&keys, &mut broken);
        }
        groups.add(broken);

        let touched = parallel::map(&keys, |key| {
            let is_touched = pairs.iter().any(|pair| pair.differing_questions(key).is_some());
            is_touched.then_some(key)
        });
        let touched: Vec<_> = touched.into_iter().flatten().collect();
        if !touched.is_empty() {
            // The code says which keys are secrets.
            read_code();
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
        if new.parts.iter().any(|it| it.site.has_absent_data())
            && super::catalogs::has_other_options([self, new])
        {
            found.gaps.entry(Gap::PrivateData).or_default().insert("lookup_options".to_owned());
        }
        found.moved_secrets = hiding::moved_in_trees([self, new]);
        found.has_samples = new.has_samples();
        found.is_of_module = new.is_of_module();
        found
    }

    /// Like [`Self::diff`], for two revisions. It also accounts for each file that differs.
    pub fn diff_revisions(
        &self,
        new: &Self,
        changes: &Changes,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Diff {
        self.diff_in(new, Ledger::of_changes(changes, &new.names()), Some(&is_wanted))
    }

    /// Compares two hosts, for the wanted root keys. The result has one host, whose id is 0.
    pub fn diff_hosts(&self, hosts: [HostId; 2], is_wanted: impl Fn(&str) -> bool) -> Diff {
        self.diff_values_of_hosts(hosts, &is_wanted, Merges::OfOptions)
    }

    /// Like [`Self::diff_hosts`], with each key merged as the code that reads it does.
    pub fn diff_hosts_as_code_merges(
        &self,
        hosts: [HostId; 2],
        is_wanted: impl Fn(&str) -> bool,
    ) -> Diff {
        self.diff_values_of_hosts(hosts, &is_wanted, Merges::OfCode)
    }

    fn diff_values_of_hosts(
        &self,
        hosts: [HostId; 2],
        is_wanted: &dyn Fn(&str) -> bool,
        merges: Merges,
    ) -> Diff {
        let mut ledger =
            Ledger::of_hosts(&[crate::model::host_name(&self.hosts()[hosts[1] as usize])]);
        let found = self.diff_keys_of_hosts(hosts, is_wanted, merges);
        ledger.close_host(0);
        ledger.settle(found)
    }

    pub(super) fn diff_keys_of_hosts(
        &self,
        hosts: [HostId; 2],
        is_wanted: &dyn Fn(&str) -> bool,
        merges: Merges,
    ) -> Differences {
        let mut keys: Vec<_> = hosts.iter().flat_map(|host| self.keys_of(*host)).collect();
        keys.retain(|key| is_wanted(key.as_str()));
        keys.sort_by_key(|key| key.as_str());
        keys.dedup_by_key(|key| key.root());
        let places = hosts.map(|host| self.place(host));
        let sides = places.map(|(part, host)| (&part.site, host));
        let sources = sides.map(|(site, _)| &**site.sources());

        let mut tally = Tally::default();
        let is_asked = |failure: &Failure| keys.iter().any(|key| failure.affects(key));
        tally.add(&[0], broken_edits(sides, is_asked), None);

        let mut all_omissions = Vec::new();
        for key in keys {
            let [(old_part, old_host), (new_part, new_host)] = places;
            let old = merges.ask(&old_part.site, key);
            let new = merges.ask(&new_part.site, key);
            // The edits of the broken layers stand for their keys.
            if old.failure(old_host).is_some() || new.failure(new_host).is_some() {
                continue;
            }
            let asked = [(&old, old_host), (&new, new_host)];
            let mut omissions = Omissions::of_hosts(asked, new_part);
            match edits(key.as_str(), asked, || self.is_secret(key)) {
                Difference::Edits(edits) => tally.add(&[0], edits, Some(sources)),
                Difference::Possible => omissions.possible.push(0),
                Difference::Unknown => omissions.is_unknown = true,
                Difference::OfPrivateData => omissions.add_gap(Gap::PrivateData, key.as_str()),
            }
            all_omissions.push((key, omissions));
        }

        let groups = Groups::default();
        groups.add(tally);
        let mut found = groups.finish();
        for (key, omissions) in all_omissions {
            omissions.add_to(&mut found, key);
        }
        found.has_samples = self.has_samples();
        found.is_of_module = self.is_of_module();
        found
    }

    /// Lists the data files that differ in `new`, but that no host reads on either side.
    pub fn unread_changes<'f>(&'f self, new: &'f Self) -> Vec<&'f str> {
        // For each file, its text on both sides, and whether some host reads it.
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
        let mut strings = Vec::new();
        for name in names {
            let value = part.site.hosts[local].lookup(name);
            if let Some(text) = value.as_ref().and_then(Value::as_str) {
                strings.push((*name, text.to_owned()));
            }
        }
        strings
    }
}

/// Compares one key for all hosts. `new_fleet` has the variables that may stand for parts of the edits.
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
        let Some([old, new]) = pair.differing_questions(key) else { continue };
        pair.add_changes(key, [&old, &new], &mut tally, &mut omissions);
        variables.extend(old.inputs.variables.union(&new.inputs.variables));

        omissions.add_missing_modules(pair.new, &new);
        if old.is_merged_by_code() || new.is_merged_by_code() {
            omissions.add_gap(Gap::Merge, key.as_str());
        }
        let mut on_one_side = old.inputs.variables.symmetric_difference(&new.inputs.variables);
        if on_one_side.any(|name| new.site.hosts.may_get_later(name)) {
            omissions.add_gap(Gap::Variable, key.as_str());
        }
    }
    tally = fold::by_name(tally, names);
    if !variables.is_empty() {
        tally = fold::by_variables(tally, names, |host| new_fleet.strings(host, &variables));
    }
    (tally, omissions)
}

impl<'f> PartPair<'f> {
    /// Asks both sides for a key. Returns `None` if its inputs are the same, so that no host can differ.
    fn differing_questions(&self, key: &LookupKey) -> Option<[Question<'f>; 2]> {
        let old = self.merges.ask(&self.old.site, key);
        let new = self.merges.ask(&self.new.site, key);
        if self.sites.is_unchanged(&old, &new) { None } else { Some([old, new]) }
    }

    /// Looks up a key once for each group of hosts that agree on both sides.
    fn add_changes(
        &self,
        key: &LookupKey,
        [old, new]: [&Question<'_>; 2],
        tally: &mut Tally,
        omissions: &mut Omissions,
    ) {
        let old_variables = old.variables();
        let new_variables = new.variables();
        let sources = Some([old.sources(), new.sources()]);
        for cohort in new.site.hosts.by_sets(old.sets().chain(new.sets())) {
            // The edits of the broken layers stand for their keys.
            if old.failure(cohort[0]).is_some() || new.failure(cohort[0]).is_some() {
                continue;
            }
            // The two sides may have different facts for a host.
            for old_group in old.site.hosts.by_variables(&cohort, &old_variables) {
                for hosts in new.site.hosts.by_variables(&old_group, &new_variables) {
                    match edits(key.as_str(), [(old, hosts[0]), (new, hosts[0])], || false) {
                        Difference::Edits(edits) if edits.is_empty() => {}
                        Difference::Edits(edits) => {
                            tally.add(&self.new.in_fleet(&hosts), edits, sources);
                        }
                        Difference::Possible => {
                            omissions.possible.extend(self.new.in_fleet(&hosts));
                        }
                        Difference::Unknown => omissions.is_unknown = true,
                        Difference::OfPrivateData => {
                            omissions.add_gap(Gap::PrivateData, key.as_str());
                        }
                    }
                }
            }
        }
    }

    fn add_broken_layers(&self, keys: &[LookupKey], tally: &mut Tally) {
        let sites = [&self.old.site, &self.new.site];
        let failures = sites.into_iter().flat_map(broken_layers);
        let is_asked = |failure: &Failure| keys.iter().any(|key| failure.affects(key));
        for hosts in self.new.site.hosts.by_sets(failures.map(|failure| &*failure.hosts)) {
            let edits = broken_edits(sites.map(|site| (site, hosts[0])), is_asked);
            tally.add(&self.new.in_fleet(&hosts), edits, None);
        }
    }
}

impl Omissions {
    /// Finds what may make a key differ between two hosts, besides the results of their lookups.
    fn of_hosts(asked: [(&Question<'_>, HostId); 2], new_part: &Part) -> Self {
        let mut omissions = Self::default();
        let [old, new] = asked.map(|(question, host)| HostInputs::new(question, host));
        if old.is_same(&new) {
            return omissions;
        }
        let (question, _) = asked[1];
        let key = question.keys[0].name.as_str();
        omissions.add_missing_modules(new_part, question);
        if old.is_merged_by_code() || new.is_merged_by_code() {
            omissions.add_gap(Gap::Merge, key);
        }
        let mut on_one_side = old.variables.symmetric_difference(&new.variables);
        if on_one_side.any(|name| question.site.hosts.may_get_later(name)) {
            omissions.add_gap(Gap::Variable, key);
        }
        omissions
    }

    fn add_missing_modules(&mut self, part: &Part, question: &Question<'_>) {
        for module in part.missing_modules_of(question) {
            self.add_gap(Gap::Module, module);
        }
    }

    fn add_gap(&mut self, gap: Gap, item: &str) {
        self.gaps.entry(gap).or_default().insert(item.to_owned());
    }

    fn add_to(mut self, found: &mut Differences, key: &LookupKey) {
        if !self.possible.is_empty() {
            self.possible.sort_unstable();
            found.possible.insert(key.as_str().to_owned(), self.possible);
        }
        if self.is_unknown {
            found.unknown.insert(key.as_str().to_owned());
        }
        for (gap, items) in self.gaps {
            found.gaps.entry(gap).or_default().extend(items);
        }
    }
}

/// How the results of one key differ for one host.
enum Difference {
    Edits(Vec<Edit>),
    /// A sample gets the same, but a host that fits it may not.
    Possible,
    Unknown,
    /// It is the same here, but private data enters it in another way.
    OfPrivateData,
}

/// Compares the results of one host on each side.
fn edits(
    key: &str,
    sides: [(&Question<'_>, HostId); 2],
    is_secret_elsewhere: impl Fn() -> bool,
) -> Difference {
    let mut edits = match Question::differing_states(sides, is_secret_elsewhere) {
        Some(states) if states.contains(&State::Unknown) => return Difference::Unknown,
        Some(states) => compare(key, states.each_ref()),
        None => Vec::new(),
    };
    if sides.iter().any(|(question, host)| question.is_in_doubt(*host)) {
        let [old, new] = sides.map(|(question, host)| question.inputs_of(host));
        if edits.is_empty() && (old != new || !is_same_order(&old, &new)) {
            return Difference::Possible;
        }
        for edit in &mut edits {
            edit.doubt = Some("it depends on variables that the sample does not have".to_owned());
        }
    }
    if edits.is_empty() && sides[1].0.site.has_absent_data() {
        let [old, new] = sides.map(|(question, host)| question.private_inputs(host));
        if old != new {
            return Difference::OfPrivateData;
        }
    }
    Difference::Edits(edits)
}

/// Returns one edit for the host, or for each of its modules, if all lookups fail on some side.
fn broken_edits(sides: [(&Site, HostId); 2], is_asked: impl Fn(&Failure) -> bool) -> Vec<Edit> {
    // `None` stands for the global and the environment layer, which all keys are searched in.
    let mut modules = BTreeSet::new();
    for (site, host) in sides {
        for failure in broken_layers(site).filter(|failure| failure.has(host)) {
            if !failure.layer.is_module() || is_asked(failure) {
                modules.insert(module(failure));
            }
        }
    }
    if modules.contains(&None) {
        modules.retain(Option::is_none);
    }

    let mut edits = Vec::new();
    for module in modules {
        let [old, new] = sides.map(|(site, host)| state_of_layer(site, module, host));
        let key = module.map_or(WHOLE_HOST.to_owned(), |name| format!("{name}::*"));
        edits.push(Edit::of_failure(&key, old, new));
    }
    edits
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
