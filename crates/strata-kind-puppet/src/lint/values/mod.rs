//! Looks up a key for all hosts, for `missing-reference`, `merge-conflict` and `type-mismatch`.
//!
//! A *cohort* is the hosts that read the same values of the key, and a *chain* is a list of such values, highest first.
//! A [`Trial`] looks up one chain. It first leaves variables unknown, and fills in facts only if those could matter.
//!
//! A file is *certain* if the cohort surely reads it. Each uncertain file is tried alone with the certain ones.
//! Without facts, a host may read `roles/web.yaml` or `roles/db.yaml`, and surely reads `common.yaml`. That
//! makes three trials: web over common, db over common, and common alone.

mod failures;
mod merges;
mod references;
mod types;

use hashbrown::{HashMap, HashSet};
use strata_codec::span;
use strata_diagnostics::{Code, Diagnostic, Span};
use strata_hiera::index::{Outcome, Resolution, merge_strategy};
use strata_merge::Strategy;
use strata_puppet::{Excerpt, Lookup, Merge};
use strata_site::lint::{Rule, location};
use strata_site::model::HostId;
use strata_value::{Entry, Origin, Value};

use crate::Site;
use crate::keys::{Definition, IndexedKey, Link};
use crate::question::Cohort;

/// One lookup of the key, with a chain of values that this rule has chosen.
#[derive(Clone, Copy)]
struct Trial<'a> {
    site: &'a Site,
    key: &'a str,
    cohort: &'a Cohort<'a>,
    /// Not empty, and without unknown entries.
    chain: &'a [Link],
    strategy: &'a Strategy,
    required: Option<RequiredType<'a>>,
    /// Whether the chain is all that its hosts read. If not, a type mismatch that another file could solve is not reported.
    is_complete: bool,
}

/// The type of a class parameter, or that in a call.
#[derive(Clone, Copy)]
struct RequiredType<'a> {
    ty: &'a Excerpt,
    /// Whether it is of a parameter with a default. Puppet uses the default instead of a null, so a null is no mismatch.
    takes_null: bool,
}

/// Findings, each with the hosts that it is known to affect.
#[derive(Default)]
struct Findings {
    all: Vec<(Diagnostic, Vec<HostId>)>,
    positions: HashMap<(Code, Span, String), usize>,
}

pub(super) fn check(site: &Site, key: &IndexedKey, cohorts: &[Cohort<'_>]) -> Vec<Diagnostic> {
    let key = key.name.as_str();
    let required = type_of_parameter(site, key);
    let calls = calls_by_name(site, key);
    let mut findings = Findings::default();
    // The values whose type was checked, and those that lose to another in some chain.
    let mut checked = HashSet::new();
    let mut replaced = Vec::new();
    for cohort in cohorts {
        for (chain, is_complete) in chains(site, &cohort.chain) {
            let Some(strategy) = &cohort.strategy(Some(&chain)) else { continue };
            let trial = Trial { site, key, cohort, chain: &chain, strategy, required, is_complete };
            trial.run(&mut findings);
            // Try the chain again for each `lookup()` call, with the call's own merge and type instead of the parameter's.
            for (merge, required) in &calls {
                let strategy = merge.as_ref().unwrap_or(strategy);
                Trial { strategy, required: *required, ..trial }.run(&mut findings);
            }
            if matches!(strategy, Strategy::First) {
                checked.insert(chain[0].entry);
                replaced.extend(chain[1..].iter().map(|link| (cohort, *link)));
            }
        }
    }
    // A value that never wins should still fit its type, unless it is a module's placeholder.
    for (cohort, link) in replaced {
        if checked.insert(link.entry) && !site.hierarchy.level_of(link.source).layer().is_module() {
            let trial = Trial {
                site,
                key,
                cohort,
                chain: &[link],
                strategy: &Strategy::First,
                required,
                is_complete: false,
            };
            let (mut found, _) = trial.judge(None);
            found.retain(|finding| finding.code == Rule::TypeMismatch.code());
            findings.add(found, &[]);
        }
    }
    findings.finish(site)
}

/// Whether the values of a key are checked against any type.
pub(super) fn has_type(site: &Site, key: &str) -> bool {
    type_of_parameter(site, key).is_some()
        || site.code.calls.of(key).any(|(call, _)| type_of_call(site, call, key).is_some())
}

fn type_of_parameter<'s>(site: &'s Site, key: &str) -> Option<RequiredType<'s>> {
    let parameter = site.code.parameter(key)?;
    let required =
        RequiredType { ty: parameter.ty.as_ref()?, takes_null: parameter.default.is_some() };
    (!site.lacks_module_of(key)).then_some(required)
}

/// Returns the type that a call asks for, unless it reads only a part of the key, or computes its merge.
fn type_of_call<'s>(site: &Site, call: &'s Lookup, key: &str) -> Option<RequiredType<'s>> {
    let is_checked = call.key.as_literal() == Some(key)
        && !matches!(call.merge, Merge::Computed)
        && !site.lacks_module_of(key);
    is_checked.then_some(RequiredType { ty: call.ty.as_ref()?, takes_null: false })
}

/// Lists the distinct merges and types of the calls that name the key.
fn calls_by_name<'s>(
    site: &'s Site,
    key: &str,
) -> Vec<(Option<Strategy>, Option<RequiredType<'s>>)> {
    let mut seen = HashSet::new();
    let mut all = Vec::new();
    for (call, _) in site.code.lookups(key).into_iter().filter(|(_, is_exact)| *is_exact) {
        let merge = if let Merge::Literal(merge) = &call.merge { Some(merge) } else { None };
        let required = type_of_call(site, call, key);
        let is_new = (merge.is_some() || required.is_some())
            && seen.insert((merge, required.map(|parameter| &parameter.ty.text)));
        if is_new && let Ok(strategy) = merge.map(merge_strategy).transpose() {
            all.push((strategy, required));
        }
    }
    all
}

/// Lists the chains to try, each with whether it is complete.
fn chains(site: &Site, links: &[Link]) -> Vec<(Vec<Link>, bool)> {
    let (certain, uncertain): (Vec<Link>, Vec<Link>) =
        links.iter().partition(|link| site.is_certain(**link));
    // If a host reads at most one of the uncertain files, each chain is all that it gets.
    let are_alternatives = uncertain
        .windows(2)
        .all(|pair| site.hierarchy.are_exclusive(pair[0].source, pair[1].source));
    let mut chains = Vec::new();
    for link in uncertain.iter().filter(|link| link.entry.is_some()) {
        chains.push((link.added_to(&certain), are_alternatives));
    }
    if !certain.is_empty() {
        chains.push((certain, uncertain.is_empty()));
    }
    chains
}

impl Trial<'_> {
    fn run(&self, findings: &mut Findings) {
        // The chain is real if the cohort surely reads exactly these files. Only then can a finding name its hosts.
        let is_real = self.chain == self.cohort.chain
            && self.chain.iter().all(|link| self.site.is_certain(*link));
        let mut add =
            |found, hosts: &[HostId]| findings.add(found, if is_real { hosts } else { &[] });
        let (found, is_decided) = self.judge(None);
        // Findings made without facts hold for every host, except in a merge: a token may expand to a knockout that removes one.
        let holds = found.is_empty() || matches!(self.strategy, Strategy::First);
        if (is_decided && holds) || !self.cohort.depends_on_facts() {
            add(found, &self.cohort.hosts);
            return;
        }
        for hosts in self.cohort.groups() {
            let (found, _) = self.judge(Some(hosts[0]));
            add(found, hosts);
        }
    }

    /// Looks up the chain with the facts of `host`. With `None`, all variables stay unknown.
    /// Returns the findings, and whether the lookup is *decided*: no value of an unknown variable could add a finding.
    fn judge(&self, host: Option<HostId>) -> (Vec<Diagnostic>, bool) {
        let Resolution { outcome, references, trail, is_partial, decisions, .. } =
            self.cohort.resolve(self.chain, Some(self.strategy), host);
        let lacks_reference = references.iter().any(|reference| reference.found_at.is_none());
        let mut found = Vec::new();
        let mut is_decided = false;
        match outcome {
            Outcome::Missing | Outcome::Unknown => {}
            Outcome::Failed(errors) => {
                is_decided = true;
                for error in errors {
                    if let Some(finding) = self.in_loop(&trail) {
                        found.push(finding);
                    } else if lacks_reference {
                        // The failure may only be a consequence of a missing key.
                    } else if let Some(finding) = self.failed(error, &trail, host) {
                        found.push(finding.path(self.key));
                    }
                }
            }
            Outcome::Value(value) => {
                (found, is_decided) = self.mismatches(&value, lacks_reference);
                if !lacks_reference {
                    for (path, decision) in &decisions {
                        found.extend(self.dropped(path, *decision));
                    }
                }
            }
        }
        found.extend(references.iter().filter_map(|reference| self.missing(reference)));
        if !self.is_read_together() {
            found.retain(|finding| finding.code != Rule::MergeConflict.code());
        }
        for finding in &mut found {
            finding.path.get_or_insert_with(|| self.key.into());
        }
        // A lookup is partial if a token's key had an unknown result. With facts, that key may turn out to be missing or to fail.
        (found, is_decided && !is_partial)
    }

    /// Whether some host surely reads all files of the chain. An uncertain file is there for some host, but perhaps not for one with
    /// this cohort's certain files. So those must all be *fixed*: read by every host, whatever its facts are.
    fn is_read_together(&self) -> bool {
        let certain = || self.chain.iter().filter(|link| self.site.is_certain(**link));
        certain().count() == self.chain.len()
            || certain().all(|link| self.site.hierarchy.is_fixed(link.source))
    }

    fn definitions(&self) -> impl Iterator<Item = Definition<'_>> {
        self.chain.iter().filter_map(|link| self.site.definition(*link))
    }

    /// The location of the highest value's key.
    fn top(&self) -> Span {
        self.definitions().next().map_or(Span::NONE, |top| span(top.entry.key_origin))
    }

    /// Finds a part of the key's own values by its origin. Returns it with the location to report,
    /// which for a collection is its key.
    fn written(&self, origin: Origin) -> Option<(Span, &Value)> {
        self.definitions().find_map(|definition| in_entry(definition.entry, origin))
    }

    /// Finds a part of a value that the key aliases. Returns it with the location of the token.
    fn aliased(&self, origin: Origin) -> Option<(Span, &Value)> {
        for token in self.tokens() {
            for link in &self.site.key(token.name.root()).values {
                if let Some(definition) = self.site.definition(*link)
                    && let Some((_, part)) = in_entry(definition.entry, origin)
                {
                    return Some((token.span, part));
                }
            }
        }
        None
    }

    fn part(&self, origin: Origin) -> Option<(Span, &Value)> {
        self.written(origin).or_else(|| self.aliased(origin))
    }

    /// The location in the key's own values that is responsible for a part of the result.
    fn locate(&self, origin: Origin) -> Span {
        self.part(origin).map_or(self.top(), |(at, _)| at)
    }
}

/// Searches an entry for the part with an origin. A collection is reported at its key.
fn in_entry(entry: &Entry, origin: Origin) -> Option<(Span, &Value)> {
    let is_collection = entry.value.as_map().is_some() || entry.value.as_seq().is_some();
    if entry.key_origin == origin || (is_collection && entry.value.origin() == origin) {
        return Some((span(entry.key_origin), &entry.value));
    }
    in_value(&entry.value, origin)
}

fn in_value(value: &Value, origin: Origin) -> Option<(Span, &Value)> {
    if value.origin() == origin {
        return Some((span(origin), value));
    }
    if let Some(map) = value.as_map() {
        return map.iter().find_map(|entry| in_entry(entry, origin));
    }
    value.as_seq()?.iter().find_map(|element| in_value(element, origin))
}

impl Findings {
    fn add(&mut self, findings: Vec<Diagnostic>, hosts: &[HostId]) {
        for finding in findings {
            let identity = (finding.code, location(&finding), finding.message.clone());
            let at = *self.positions.entry(identity).or_insert_with(|| {
                self.all.push((finding, Vec::new()));
                self.all.len() - 1
            });
            self.all[at].1.extend(hosts);
        }
    }

    fn finish(self, site: &Site) -> Vec<Diagnostic> {
        let mut findings = Vec::new();
        for (mut finding, mut hosts) in self.all {
            hosts.sort_unstable();
            hosts.dedup();
            finding.notes.extend(site.hosts.affected(&hosts));
            findings.push(finding);
        }
        findings
    }
}
