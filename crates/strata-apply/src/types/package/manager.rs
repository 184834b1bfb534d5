//! The interface of a package manager, and the parts that all of them share.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::version;
use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::properties::one_of;
use crate::schema::package::Origin;

pub(super) type Names = BTreeSet<String>;
pub(super) type ByName<T> = BTreeMap<String, T>;

pub(super) const UPDATE_HELP: &str =
    "to update the index first, declare a `repository` with `max_age`";

/// Only `perform`, `mark` and `update` change the host, and only `update` fetches the index.
pub(super) trait Manager {
    fn program(&self) -> &'static str;

    /// The directories that configure its repositories.
    fn configuration(&self) -> &'static [&'static str];

    /// Lists the installed packages among `names`, and perhaps others.
    fn installed(&self, host: &Host, names: &Names) -> Result<ByName<Installed>>;

    /// Lists the versions that `latest` stands for. It may leave out packages that are up to date.
    fn latest(&self, host: &Host, names: &Names, release: Option<&str>) -> Result<ByName<String>>;

    /// Returns the report of the program on the versions that it has of some packages.
    fn policy(&self, host: &Host, names: &Names, release: Option<&str>) -> Result<String>;

    /// Returns the version to ask for. `None` leaves the choice to the package manager.
    fn resolve(
        &self,
        host: &Host,
        policy: &str,
        name: &str,
        wanted: Option<&str>,
    ) -> Result<Option<String>>;

    /// Returns the name and the version of the package in a file.
    fn describe_file(&self, host: &Host, file: &Path) -> Result<(String, String)>;

    /// Lists the effects of a request that follows the `planned` effects. It may repeat those.
    fn simulate(&self, host: &Host, request: &Request, planned: &[Effect]) -> Result<Vec<Effect>>;

    /// Carries out a request. `removes` says whether its simulation removed any package.
    fn perform(&self, host: &Host, request: &Request, removes: bool) -> Result<()>;

    /// Changes the record of a package. Only apt has marks other than [`Mark::Manual`].
    fn mark(&self, host: &Host, name: &str, mark: Mark) -> Result<()>;

    /// Updates the index of all repositories, or `only` of the declared one with this name.
    fn update(&self, host: &Host, only: Option<&str>) -> Result<()>;

    /// Whether its default directory holds the index of any repository.
    fn has_index(&self, host: &Host) -> bool;
}

#[derive(Clone, Default, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "the package manager reports each by itself")]
pub(super) struct Installed {
    /// Empty if the package is absent. rpm keeps several versions of a kernel.
    pub(super) versions: Vec<String>,
    /// Whether its installation or removal stopped halfway.
    pub(super) is_broken: bool,
    /// Whether it is broken in a way that the recovery of dpkg repairs.
    pub(super) is_recoverable: bool,
    /// Whether dpkg stopped while it unpacked the files.
    pub(super) needs_unpacking: bool,
    pub(super) is_held: bool,
    /// Whether it counts as a mere dependency, which goes when nothing needs it.
    pub(super) is_automatic: bool,
    /// Whether dpkg keeps a record of it that only a purge removes.
    pub(super) can_be_purged: bool,
}

/// A change to the package manager's record of a package.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Mark {
    Manual,
    Hold,
    Release,
    Purge,
}

#[derive(Clone, PartialEq)]
pub(super) struct Request {
    pub(super) name: String,
    pub(super) goal: Goal,
    pub(super) installed: Installed,
    pub(super) origin: Origin,
    /// The goals of other packages that the same transaction must meet.
    pub(super) companions: ByName<Goal>,
    /// Whether the package manager may change held packages. Strata then guards them itself.
    pub(super) ignores_holds: bool,
}

#[derive(Clone, PartialEq)]
pub(super) enum Goal {
    Install(Option<String>),
    Upgrade(String),
    /// Only for a companion: it stays at this version.
    Keep(String),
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
    /// The file that it comes from, if no index has it.
    pub(super) file: Option<String>,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Verb {
    Install,
    Upgrade,
    Repair,
    Downgrade,
    Remove,
}

impl Request {
    /// Returns the file to install.
    pub(super) fn file(&self) -> Option<String> {
        self.origin.file.as_ref().map(|file| file.display().to_string())
    }
}

impl Goal {
    pub(super) fn version(&self) -> Option<&str> {
        match self {
            Self::Install(Some(version)) | Self::Upgrade(version) | Self::Keep(version) => {
                Some(version)
            }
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

/// Picks the first of the offered versions that matches.
pub(super) fn choose(name: &str, wanted: &str, offered: &[&str]) -> Result<String> {
    let found = offered.iter().find(|version| version::matches(wanted, version));
    found.map(|version| (*version).to_owned()).ok_or_else(|| {
        let others = one_of(offered.iter().copied().take(5));
        Problem::new(format!("the package index has no version `{wanted}` of `{name}`"))
            .help(format!("use {others}; {UPDATE_HELP}"))
    })
}

pub(super) fn not_found(name: &str) -> Problem {
    Problem::new(format!("the package index has no package `{name}`"))
        .help(format!("check the name; {UPDATE_HELP}"))
}

/// Whether a directory has an entry whose name contains `part`.
pub(super) fn has_entry(host: &Host, directory: &str, part: &str) -> bool {
    let directory = host.files.target(directory.as_ref());
    let entries = directory.and_then(|it| host.files.list(&it.path)).unwrap_or_default();
    let mut names = entries.iter().filter_map(|entry| entry.path.file_name());
    names.any(|name| name.to_string_lossy().contains(part))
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
