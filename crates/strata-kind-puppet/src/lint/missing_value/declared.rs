//! Finds the classes that hosts declare for sure, without evaluating a catalog for each.
//!
//! The walk starts at the main manifest and at the key `classes`. Say site.pp has `include "role::${role}"`.
//! The web servers then wait at `role::web`, and the others at their own roles. The next round runs the
//! body of each such class alone, and its hosts move on to the classes that it declares.
//!
//! A body runs for one host, and the result holds for all hosts with the same values for the keys and variables that
//! it reads. It runs again for one of the other hosts, until none is left.

use std::collections::BTreeMap;

use hashbrown::HashMap;
use strata_codec::span;
use strata_diagnostics::Span;
use strata_puppet::Body;
use strata_site::model::HostId;
use strata_value::Value;

use super::answers::{Answers, Asked, Witness};
use crate::Site;
use crate::code::{CLASSES, class_names};

/// Stands for the unknown hosts of a file or a node definition. It only lacks keys that no file has.
pub(super) const SOME_HOST: HostId = HostId::MAX;

/// A place that declares a class for some hosts.
pub(crate) struct Cause {
    pub span: Span,
    pub is_in_data: bool,
    pub hosts: Vec<HostId>,
}

struct Walk<'s> {
    site: &'s Site,
    answers: Answers<'s>,
    causes: HashMap<String, Vec<Cause>>,
    /// Hosts wait at a class, so that its body usually runs once for all of them.
    pending: BTreeMap<String, Vec<HostId>>,
}

/// Returns each class that some host declares for sure, with the places that declare it.
pub(crate) fn classes(site: &Site) -> HashMap<String, Vec<Cause>> {
    let answers = Answers::new(site);
    let mut walk = Walk { site, answers, causes: HashMap::new(), pending: BTreeMap::new() };
    walk.main_manifest();
    // If no code reads `classes`, a node classifier does, and by convention merges it.
    let is_read_by_code = site.code.calls.spell_out(CLASSES);
    if !is_read_by_code && !site.code.may_hide(CLASSES) {
        walk.conventional_classes();
    }
    walk.class_bodies();
    walk.causes
}

impl Walk<'_> {
    fn main_manifest(&mut self) {
        let site = self.site;
        let environment = site.code.environment();
        let mut by_node: BTreeMap<_, Vec<HostId>> = BTreeMap::new();
        for (id, host) in (0..).zip(site.hosts.iter()) {
            by_node.entry(environment.node_of(host.certname().as_deref())).or_default().push(id);
        }
        if !site.hosts.have_facts() {
            for node in 0..environment.node_count() {
                by_node.entry(Some(node)).or_insert_with(|| vec![SOME_HOST]);
            }
        }
        for (node, hosts) in by_node {
            self.body(Body::Main(node), &hosts);
        }
    }

    fn conventional_classes(&mut self) {
        let has_options = !self.site.key(CLASSES.into()).options.is_empty();
        let merge = if has_options { None } else { Some(Value::string("unique")) };
        for (value, hosts) in self.answers.values(CLASSES, merge).groups.clone() {
            for (class, origin) in class_names(&value) {
                self.declare(&class, span(origin), true, &hosts);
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
                let seen = seen.entry_ref(&name).or_insert_with(|| vec![false; count + 1]);
                hosts.retain(|host| !std::mem::replace(&mut seen[count.min(*host as usize)], true));
                if hosts.is_empty() {
                    continue;
                }
                hosts.sort_unstable();
                if let Some(parent) = &class.inherits {
                    self.declare(parent, class.span, false, &hosts);
                }
                self.body(Body::Class(&name), &hosts);
            }
        }
    }

    /// Runs a body once for each group of `hosts` that gives it the same inputs. `hosts` are sorted.
    fn body(&mut self, body: Body<'_>, hosts: &[HostId]) {
        let known = hosts.strip_suffix(&[SOME_HOST]).unwrap_or(hosts);
        if known.len() < hosts.len() {
            self.run(body, Witness::of(SOME_HOST), &[]);
        }
        let mut lookups = Vec::new();
        let mut groups = vec![known.to_vec()];
        while let Some(hosts) = groups.pop().filter(|hosts| !hosts.is_empty()) {
            let asked = self.run(body, Witness::of(hosts[0]), &hosts);
            groups.extend(asked.other_groups);
            for lookup in asked.lookups {
                if !lookups.contains(&lookup) {
                    lookups.push(lookup);
                }
            }
        }
        // A file whose readers are unknown gives its value to some host, so run the body again with each such value.
        for (key, merge) in lookups {
            let values = self.answers.values(&key, merge);
            for (value, _) in values.groups.iter().filter(|(_, hosts)| *hosts == [SOME_HOST]) {
                self.run(body, Witness { host: SOME_HOST, assumed: Some((&key, value)) }, &[]);
            }
        }
    }

    /// Runs a body for a witness, and declares its classes for all of the `hosts` that are like it.
    fn run(&mut self, body: Body<'_>, witness: Witness<'_>, hosts: &[HostId]) -> Asked {
        let (declared, asked) = self.answers.run(body, witness, hosts);
        for class in declared {
            let file = class.origin.address().and_then(|at| self.site.sources().file_at(at));
            let is_in_data =
                file.is_some_and(|file| self.site.hierarchy.by_path.contains_key(file.name()));
            let place = if is_in_data { span(class.origin) } else { class.span };
            self.declare(&class.name, place, is_in_data, &asked.alike);
        }
        asked
    }

    fn declare(&mut self, class: &str, span: Span, is_in_data: bool, hosts: &[HostId]) {
        let cause = Cause { span, is_in_data, hosts: hosts.into() };
        self.causes.entry_ref(class).or_default().push(cause);
        self.pending.entry(class.to_owned()).or_default().extend(hosts);
    }
}
