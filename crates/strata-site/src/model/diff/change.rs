//! [`Change`]: an edit, with all that a diff knows about it besides its values.
//!
//! Hosts share a change if their [edits](Edit) are equal. The other fields are merged over those hosts.

use std::collections::BTreeSet;

use strata_diagnostics::SourceMap;

use super::tally::Tally;
use super::{Edit, Kind, Refreshes};
use crate::model::{Assumption, Location, State};

/// One difference, and where both values are written.
#[derive(Clone, Debug)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Change {
    /// The difference.
    pub edit: Edit,
    /// Where the old value is written, for any of the hosts.
    pub old_locations: BTreeSet<Location>,
    /// Where the new value is written, for any of the hosts.
    pub new_locations: BTreeSet<Location>,
    /// Whether tokens such as `%{trusted.certname}` in the edit stand for each host's own value.
    pub is_per_host: bool,
    /// For a resource, the services and commands that the change refreshes.
    pub refreshes: Refreshes,
    /// For a text in a Puppet catalog, the templates that write the changed lines on the first host.
    pub templates: BTreeSet<String>,
    /// For Ansible, the plays and roles through which the change reaches any of its hosts.
    pub scopes: BTreeSet<String>,
    /// The cause of the edit's doubt, if a fetch would remove it.
    pub(crate) missing_input: Option<MissingInput>,
    /// How the change acts on a host by itself.
    pub(crate) effect: Effect,
    /// For samples, the assumptions that the change rests on. Other hosts that fit a sample may not have it.
    pub assumes: BTreeSet<Assumption>,
    /// Whether its doubt comes from a *blind spot*: a place in the code that may read or run anything.
    pub(crate) is_of_blind_spot: bool,
    /// Whether it is a doubt that only follows from another doubt.
    pub is_indirect: bool,
    /// Whether it is a new error of a typical host.
    pub(crate) may_break: bool,
    /// Whether that error breaks a host even if other samples had it before.
    pub(crate) is_regression: bool,
    /// Whether its resource is of a defined type whose own resources are known. Their changes say more.
    pub(crate) is_of_container: bool,
    /// Whether its resource leaves the catalog, where its only job was to remove something.
    pub(crate) was_absent: bool,
}

/// How the change of a resource acts on a host by itself. The weakest effect is first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Effect {
    /// It leaves the host as it is. If a class or its parameter has consequences, those are separate changes.
    Inert,
    /// It is a class parameter, which code that Strata has not seen may read.
    Possible,
    /// It changes the host.
    Direct,
}

/// The name of a module or a fact that Strata lacks, and that `strata fetch` can get.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MissingInput {
    Module(String),
    Fact(String),
}

impl MissingInput {
    /// Returns the command that fetches the input.
    pub(crate) const fn command(&self) -> &'static str {
        match self {
            Self::Module(_) => "strata fetch modules",
            Self::Fact(_) => "strata fetch hosts",
        }
    }
}

impl Change {
    /// Returns a change with a direct effect, and without locations.
    pub(crate) fn new(edit: Edit) -> Self {
        Self {
            edit,
            old_locations: BTreeSet::new(),
            new_locations: BTreeSet::new(),
            is_per_host: false,
            refreshes: Refreshes::default(),
            templates: BTreeSet::new(),
            scopes: BTreeSet::new(),
            missing_input: None,
            assumes: BTreeSet::new(),
            is_of_blind_spot: false,
            is_indirect: false,
            may_break: false,
            is_regression: false,
            is_of_container: false,
            was_absent: false,
            effect: Effect::Direct,
        }
    }

    /// Returns a change without values that may happen at `path`, which starts with the root key.
    pub fn doubtful(key: &str, path: &str, reason: &str, location: Option<Location>) -> Self {
        let whole = Edit::whole(key, Kind::Changed, State::Missing, State::Missing);
        let edit = Edit { path: path.to_owned(), doubt: Some(reason.to_owned()), ..whole };
        Self { new_locations: BTreeSet::from_iter(location), ..Self::new(edit) }
    }

    /// Turns the edits of one host into changes. `sources` locate the old and the new values.
    pub(crate) fn located(edits: Vec<Edit>, sources: [&SourceMap; 2]) -> Vec<Self> {
        let mut tally = Tally::default();
        tally.add(&[0], edits, Some(sources));
        tally.into_sorted().into_iter().map(|tallied| tallied.change).collect()
    }
}
