//! Compares the catalogs of one host before and after an upgrade, for `lint --upgrade`, and words the difference.

use std::fmt;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Diagnostics;
use strata_puppet::catalog::{Resource, differs};
use strata_puppet::{Catalog, Hazard};
use strata_value::Value;

use crate::catalog::HostCatalog;

/// What a cause, such as a missing legacy fact, does to one host. The worst comes first.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Effect {
    /// The host fails with this error. It is `None` if the message of the cause already has the error.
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
        let is_old = |error| old.possible_errors.iter().any(|old| old == error);
        let mut may_fail = !new.possible_errors.iter().all(is_old);
        for hazard in new.hazards.iter().filter(|hazard| !old.hazards.contains(hazard)) {
            match hazard {
                // The flag says whether the code with the error is certain to run.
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

/// Words the differences between two catalogs, such as `lose Package[a]` and `change File[/b]`.
fn changes(old: &Catalog, new: &Catalog) -> Vec<String> {
    const SHOWN: usize = 3;
    let old = listed_resources(old);
    let new = listed_resources(new);
    let old_names: HashSet<_> = old.iter().map(|(name, _)| name.as_str()).collect();
    let new_by_name: HashMap<_, _> = new.iter().cloned().collect();
    let attributes = |resource: &Resource| Value::map(resource.parameters.clone());
    let [mut lost, mut changed, mut doubtful] = [const { Vec::new() }; 3];
    for (name, resource) in &old {
        let names = match new_by_name.get(name) {
            Some(other) => match differs(&attributes(resource), &attributes(other)) {
                Some(false) => continue,
                Some(true) => &mut changed,
                None => &mut doubtful,
            },
            None if resource.condition.is_none() => &mut lost,
            None => &mut doubtful,
        };
        names.push(name.as_str());
    }
    let new_names = new.iter().map(|(name, _)| name.as_str());
    let gained = new_names.filter(|name| !old_names.contains(name)).collect();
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

/// Lists the resources with their names. A class or a defined type is left out if its contents are listed instead.
fn listed_resources(catalog: &Catalog) -> Vec<(String, &Resource)> {
    let declarers: HashSet<_> =
        catalog.resources.iter().filter_map(|resource| resource.declared_by).collect();
    let unseen: HashSet<_> = catalog.gaps.iter().map(|gap| gap.span).collect();
    let mut listed = Vec::new();
    for (at, resource) in catalog.resources.iter().enumerate() {
        let is_known_class = resource.ty == "Class" && !unseen.contains(&resource.span);
        if !declarers.contains(&at) && !is_known_class {
            listed.push((resource.reference(), resource));
        }
    }
    listed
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
