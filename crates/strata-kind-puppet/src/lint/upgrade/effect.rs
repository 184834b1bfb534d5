//! What one cause does to one host.

use std::fmt;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Diagnostics;
use strata_puppet::catalog::{Resource, differs};
use strata_puppet::{Catalog, Hazard};
use strata_value::Value;

use crate::catalog::HostCatalog;

/// The worst comes first.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Effect {
    /// With the error, unless the cause says it.
    Fails(Option<String>),
    MayFail,
    /// Such as `lose Package[a], and change File[/b]`.
    Changes(String),
    /// The host compiles until a module is upgraded too.
    Later,
    Nothing,
}

impl Effect {
    pub(super) fn between(old: &Catalog, new: &Result<HostCatalog, Diagnostics>) -> Self {
        let new = match new {
            Ok(new) => &new.catalog,
            Err(errors) => {
                return Self::Fails(errors.iter().next().map(|error| error.message.clone()));
            }
        };
        let mut may_fail = new
            .possible_errors
            .iter()
            .any(|error| !old.possible_errors.iter().any(|old| old == error));
        for hazard in new.hazards.iter().filter(|hazard| !old.hazards.contains(hazard)) {
            match hazard {
                Hazard::Strict(error, true) => return Self::Fails(Some(error.message.clone())),
                Hazard::Strict(..) => may_fail = true,
                _ => {}
            }
        }
        if let Some(error) = super::new_errors(old, new).next() {
            return Self::Fails(Some(error.message.clone()));
        }
        match changes(old, new) {
            _ if may_fail => Self::MayFail,
            phrases if phrases.is_empty() => Self::Nothing,
            phrases => Self::Changes(phrases.join(", and ")),
        }
    }
}

fn changes(old: &Catalog, new: &Catalog) -> Vec<String> {
    const SHOWN: usize = 3;
    let [old, new] = [old, new].map(applied);
    let [old_names, new_names] =
        [&old, &new].map(|all| all.iter().cloned().collect::<HashMap<_, _>>());
    let (mut lost, mut changed, mut doubtful) = <(Vec<_>, Vec<_>, Vec<_>)>::default();
    for (name, resource) in &old {
        let attributes = |resource: &Resource| Value::map(resource.parameters.clone());
        match new_names.get(name).map(|other| differs(&attributes(resource), &attributes(other))) {
            Some(Some(false)) => {}
            None if resource.condition.is_none() => lost.push(name.as_str()),
            Some(Some(true)) => changed.push(name.as_str()),
            _ => doubtful.push(name.as_str()),
        }
    }
    let gained = new
        .iter()
        .map(|named| named.0.as_str())
        .filter(|name| !old_names.contains_key(*name))
        .collect();
    let mut phrases = Vec::new();
    for (verb, names) in
        [("lose", lost), ("gain", gained), ("change", changed), ("perhaps change", doubtful)]
    {
        if !names.is_empty() {
            phrases.push(format!("{verb} {}", super::first_of(&names, SHOWN)));
        }
    }
    phrases
}

/// Leaves out the classes and instances whose contents speak for them.
fn applied(catalog: &Catalog) -> Vec<(String, &Resource)> {
    let declarers: HashSet<_> =
        catalog.resources.iter().filter_map(|resource| resource.declared_by).collect();
    let unseen: HashSet<_> = catalog.gaps.iter().map(|gap| gap.span).collect();
    let is_listed = |(at, it): &(usize, &Resource)| {
        !declarers.contains(at) && (it.ty != "Class" || unseen.contains(&it.span))
    };
    catalog
        .resources
        .iter()
        .enumerate()
        .filter(is_listed)
        .map(|(_, it)| (it.reference(), it))
        .collect()
}

impl fmt::Display for Effect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Fails(None) => f.write_str("would fail"),
            Self::Fails(Some(error)) => write!(f, "would fail: {error}"),
            Self::MayFail => f.write_str("may fail"),
            Self::Changes(phrases) => write!(f, "would {phrases}"),
            Self::Later => f.write_str("would fail with stdlib 9"),
            Self::Nothing => f.write_str("would not change"),
        }
    }
}
