//! The interface of a package manager, and the parts that all of them share.

use std::collections::{BTreeMap, BTreeSet};

use super::version;
use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::properties::one_of;

pub(super) type Names = BTreeSet<String>;
pub(super) type ByName<T> = BTreeMap<String, T>;

/// Only `perform` changes the host, and nothing updates the index.
pub(super) trait Manager {
    fn program(&self) -> &'static str;

    /// The directories that configure its repositories.
    fn configuration(&self) -> &'static [&'static str];

    /// Lists the installed packages among `names`, and perhaps others.
    fn installed(&self, host: &Host, names: &Names) -> Result<ByName<Installed>>;

    /// Lists the versions that `latest` stands for. It may leave out packages that are up to date.
    fn latest(&self, host: &Host, names: &Names) -> Result<ByName<String>>;

    /// Returns the version to ask for. `None` leaves the choice to the package manager.
    fn resolve(&self, host: &Host, name: &str, wanted: Option<&str>) -> Result<Option<String>>;

    /// Lists the effects of a request that follows the `planned` effects. It may repeat those.
    fn simulate(&self, host: &Host, request: &Request, planned: &[Effect]) -> Result<Vec<Effect>>;

    /// Carries out a request. `removes` says whether its simulation removed any package.
    fn perform(&self, host: &Host, request: &Request, removes: bool) -> Result<()>;
}

#[derive(Clone, Default)]
pub(super) struct Installed {
    /// Empty if the package is absent. rpm keeps several versions of a kernel.
    pub(super) versions: Vec<String>,
    /// Whether its installation or removal stopped halfway.
    pub(super) is_broken: bool,
    pub(super) is_held: bool,
}

pub(super) struct Request {
    pub(super) name: String,
    pub(super) goal: Goal,
    pub(super) installed: Installed,
}

#[derive(PartialEq)]
pub(super) enum Goal {
    Install(Option<String>),
    Upgrade(String),
    Remove,
}

/// The part of a transaction that concerns one package.
#[derive(Clone, PartialEq)]
pub(super) struct Effect {
    pub(super) verb: Verb,
    pub(super) name: String,
    /// The name with the architecture, if the package manager has such a spelling.
    pub(super) full_name: String,
    /// The new version, or the one that is removed.
    pub(super) version: String,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Verb {
    Install,
    Upgrade,
    Repair,
    Downgrade,
    Remove,
}

impl Goal {
    pub(super) fn version(&self) -> Option<&str> {
        match self {
            Self::Install(Some(version)) | Self::Upgrade(version) => Some(version),
            Self::Install(None) | Self::Remove => None,
        }
    }
}

impl Effect {
    pub(super) fn concerns(&self, name: &str) -> bool {
        self.name == name || self.full_name == name
    }

    pub(super) fn removes(&self) -> bool {
        self.verb == Verb::Remove
    }
}

/// Picks the first of the offered versions that matches. `update` is the command for the index.
pub(super) fn choose(name: &str, wanted: &str, offered: &[&str], update: &str) -> Result<String> {
    let found = offered.iter().find(|version| version::matches(wanted, version));
    found.map(|version| (*version).to_owned()).ok_or_else(|| {
        let others = one_of(offered.iter().copied().take(5));
        Problem::new(format!("the package index has no version `{wanted}` of `{name}`"))
            .help(format!("use {others}, or run `{update}` first"))
    })
}

pub(super) fn not_found(name: &str, update: &str) -> Problem {
    Problem::new(format!("the package index has no package `{name}`"))
        .help(format!("check the name, or run `{update}` first; Strata never updates the index"))
}

/// Names the planned removals, for a program that cannot simulate them together with installations.
pub(super) fn removals(planned: &[Effect]) -> Result<impl Iterator<Item = &String>> {
    if let Some(new) = planned.iter().find(|effect| !effect.removes()) {
        return Err(Problem::unknown(format!("will be removed unless `{}` needs it", new.name)));
    }
    Ok(planned.iter().map(|effect| &effect.full_name))
}

/// Cuts URLs down to their hosts. Repositories take tokens as the user, in the path or in the query.
pub(super) fn hide_credentials(mut problem: Problem) -> Problem {
    let shorten = |word: &str| {
        let Some((scheme, rest)) = word.split_once("://") else { return word.to_owned() };
        let authority = rest.split(['/', '?']).next().unwrap_or_default();
        // With an `@` further on, this may be the start of a password that contains `/`.
        let host = authority.rsplit('@').next().filter(|_| !rest[authority.len()..].contains('@'));
        format!("{scheme}://{}/…", host.unwrap_or_default())
    };
    for line in &mut problem.output {
        *line = line.split(' ').map(shorten).collect::<Vec<_>>().join(" ");
    }
    problem
}
