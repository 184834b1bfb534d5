//! Finds the classes that hosts declare for sure. Conditional code is not followed.
//!
//! The walk starts at the main manifest and at the key `classes`. Say site.pp has `include "role::${role}"`.
//! The web servers then wait at `role::web`, and the others at their own roles. The next round follows the
//! body of each such class once, and its hosts move on to the classes that it declares.

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::HashMap;
use strata_diagnostics::Span;
use strata_hiera::index::{Outcome, merge_strategy};
use strata_hiera::{LookupKey, Scope as _};
use strata_merge::Strategy;
use strata_puppet::{Context, Lookup, Merge, Owner, Part, Pattern};
use strata_value::Value;

use super::nodes;
use crate::Site;
use crate::code::{CLASSES, CodeFile, class_names, looked_up_key};
use crate::data_file::span;
use crate::hosts::HostId;

/// Stands for the unknown hosts of a file or a node definition. It only lacks keys that no file has.
pub(super) const SOME_HOST: HostId = HostId::MAX;

/// A place that declares a class for some hosts.
pub(super) struct Cause {
    pub span: Span,
    pub is_in_data: bool,
    pub hosts: Vec<HostId>,
}

struct Walk<'s> {
    site: &'s Site,
    causes: HashMap<String, Vec<Cause>>,
    /// Hosts wait at a class, so that its body is usually followed once for all of them.
    pending: BTreeMap<String, Vec<HostId>>,
}

pub(super) fn classes(site: &Site) -> HashMap<String, Vec<Cause>> {
    let mut walk = Walk { site, causes: HashMap::new(), pending: BTreeMap::new() };
    walk.main_manifest();
    // If no code reads `classes`, a node classifier does, and by convention merges it.
    let is_read_by_code = site.code.calls.keys(CLASSES).next() == Some(CLASSES);
    if !is_read_by_code && !site.code.may_hide(CLASSES) {
        let key = LookupKey::root_only(CLASSES);
        let has_options = !site.key(key.root()).options.is_empty();
        let merge = if has_options { None } else { Some(&Strategy::Unique) };
        walk.include(&key, merge, &site.hosts.all);
    }
    walk.class_bodies();
    walk.causes
}

impl Walk<'_> {
    fn main_manifest(&mut self) {
        let site = self.site;
        let mut owners = Vec::new();
        let mut definitions = Vec::new();
        // A broken file may have a node definition that takes the hosts of another.
        let mut is_complete = true;
        for file in site.code.files.iter().filter(|file| file.place.is_main_manifest()) {
            self.body(file, Owner::Top, &site.hosts.all);
            owners.extend((0..file.found.nodes.len()).map(|at| (file, Owner::Node(at))));
            definitions.extend(&file.found.nodes);
            is_complete &= file.errors.is_empty();
        }
        for ((file, owner), hosts) in owners.into_iter().zip(nodes::hosts(site, &definitions)) {
            if is_complete && !hosts.is_empty() {
                self.body(file, owner, &hosts);
            } else if !site.hosts.have_facts() {
                self.body(file, owner, &[SOME_HOST]);
            }
        }
    }

    fn class_bodies(&mut self) {
        let mut seen: HashMap<String, Vec<bool>> = HashMap::new();
        let count = self.site.hosts.all.len();
        while !self.pending.is_empty() {
            for (name, mut hosts) in std::mem::take(&mut self.pending) {
                let Some(class) = self.site.code.class(&name) else { continue };
                // A host enters each class once, which also ends loops. The last flag is for `SOME_HOST`.
                let seen = seen.entry(name).or_insert_with(|| vec![false; count + 1]);
                hosts.retain(|host| !std::mem::replace(&mut seen[count.min(*host as usize)], true));
                if hosts.is_empty() {
                    continue;
                }
                hosts.sort_unstable();
                if let Some(parent) = &class.definition.inherits {
                    self.declare(parent, class.definition.span, false, &hosts);
                }
                self.body(class.file, class.owner, &hosts);
            }
        }
    }

    fn body(&mut self, file: &CodeFile, owner: Owner, hosts: &[HostId]) {
        let runs = |context: Context| context.owner == owner && !context.conditional;
        let known = hosts.strip_suffix(&[SOME_HOST]).unwrap_or(hosts);
        for declaration in file.found.declarations.iter().filter(|it| runs(it.context)) {
            let hosts = if declaration.class.as_literal().is_some() { hosts } else { known };
            for (class, hosts) in expand(self.site, &declaration.class, hosts) {
                self.declare(&class.to_lowercase(), declaration.span, false, &hosts);
            }
        }
        for call in file.found.lookups.iter().filter(|call| call.included.is_some_and(runs)) {
            for (key, hosts) in expand(self.site, &call.key, known) {
                self.call(call, &key, &hosts);
            }
        }
    }

    /// Declares nothing if the key or the merge is invalid or unknown.
    fn call(&mut self, call: &Lookup, key: &str, hosts: &[HostId]) -> Option<()> {
        let merge = match &call.merge {
            Merge::Unspecified => None,
            Merge::Literal(merge) => Some(merge_strategy(merge).ok()?),
            _ => return None,
        };
        self.include(&LookupKey::parse(key, self.site.tree.dialect()).ok()?, merge.as_ref(), hosts);
        Some(())
    }

    fn include(&mut self, key: &LookupKey, merge: Option<&Strategy>, hosts: &[HostId]) {
        for (value, hosts) in values(self.site, key, merge, hosts) {
            for (class, origin) in class_names(&value) {
                self.declare(&class, span(origin), true, &hosts);
            }
        }
    }

    fn declare(&mut self, class: &str, span: Span, is_in_data: bool, hosts: &[HostId]) {
        self.causes.entry_ref(class).or_default().push(Cause {
            span,
            is_in_data,
            hosts: hosts.into(),
        });
        self.pending.entry(class.to_owned()).or_default().extend(hosts);
    }
}

/// Lists the strings that a pattern stands for. Hosts for which that is unknown are left out.
fn expand(site: &Site, pattern: &Pattern, hosts: &[HostId]) -> Vec<(String, Vec<HostId>)> {
    let mut groups = vec![(String::new(), hosts.to_vec())];
    for part in pattern.parts() {
        let mut extended = Vec::new();
        for (start, hosts) in groups {
            let values = match part {
                Part::Literal(text) => vec![(Value::text(text.as_str()), hosts)],
                Part::Variable(name) if hosts != [SOME_HOST] => variable(site, name, &hosts),
                _ => Vec::new(),
            };
            for (value, hosts) in values {
                if let Some(text) = value.as_str() {
                    extended.push((format!("{start}{text}"), hosts));
                }
            }
        }
        groups = extended;
    }
    groups
}

/// Lists the values of a variable in code, each with the hosts that are known to have it.
fn variable(site: &Site, name: &str, hosts: &[HostId]) -> Vec<(Value, Vec<HostId>)> {
    if let Some(key) = looked_up_key(name) {
        let key = LookupKey::parse(key, site.tree.dialect());
        return key.map(|key| values(site, &key, None, hosts)).unwrap_or_default();
    }
    if name.split('.').next().is_some_and(|root| site.code.sets_variable(root)) {
        return Vec::new();
    }
    let groups = site.hosts.by_variables(hosts, &BTreeSet::from([name])).into_iter();
    let known = groups.filter(|hosts| site.hosts[hosts[0]].knows(name));
    known.filter_map(|hosts| Some((site.hosts[hosts[0]].lookup(name)?, hosts))).collect()
}

/// Looks up a key for some hosts. A file with unknown readers gives a value to [`SOME_HOST`].
fn values(
    site: &Site,
    key: &LookupKey,
    merge: Option<&Strategy>,
    hosts: &[HostId],
) -> Vec<(Value, Vec<HostId>)> {
    if hosts == [SOME_HOST] {
        return Vec::new();
    }
    let indexed = site.key(key.root());
    let inputs = site.inputs(&indexed);
    let mut found = Vec::new();
    let mut tried = BTreeSet::new();
    let cohorts = site.cohorts(&indexed, &inputs, [hosts]);
    for cohort in cohorts.iter().filter(|cohort| hosts.binary_search(&cohort.hosts[0]).is_ok()) {
        let mut add = |host, chain: Option<&[_]>, hosts: &[HostId]| {
            let resolved =
                site.tree.resolve(key, merge, &site.hosts[host], &cohort.view(host, chain));
            if let Outcome::Value(value) = resolved.outcome {
                found.push((value, hosts.to_vec()));
            }
        };
        let (certain, others): (Vec<_>, Vec<_>) =
            cohort.chain.iter().partition(|it| site.is_certain(**it));
        // Other files can only add to a `unique` list.
        let is_enough = matches!(merge, Some(Strategy::Unique)) || !site.hosts.have_facts();
        let assumed = if is_enough { Some(&certain[..]) } else { None };
        for hosts in cohort.groups() {
            add(hosts[0], assumed, hosts);
        }
        for link in others.into_iter().filter(|link| tried.insert(*link)) {
            add(cohort.hosts[0], Some(&link.added_to(&certain)), &[SOME_HOST]);
        }
    }
    found
}
