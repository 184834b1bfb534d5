//! [`Change`]: an edit, with all that a diff knows about it besides its values.
//!
//! Hosts share a change if their [edits](Edit) are equal. The other fields are merged over those hosts.

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_files::OldAndNew;

use super::compare::compare_blocks;
use super::tally::Tally;
use super::{DiffPaths, DoubtDetails, Edit, Kind, Refreshes, ResourceFate, Risk, WHOLE_HOST};
use crate::model::{Assumption, Location, State};
use crate::secrets::content;

/// One difference, and where both values are written.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Change {
    pub edit: Edit,
    /// If the edit [has a doubt](Edit::doubt), where that comes from and how serious it is.
    pub doubt_details: DoubtDetails,
    /// For samples, the assumptions that the change rests on. Other hosts that fit a sample may not have it.
    pub assumes: BTreeSet<Assumption>,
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
    /// For Ansible, whether its task has a condition that only a run can decide. The edit itself is certain.
    pub is_conditional: bool,
    /// How the change acts on a host by itself.
    pub effect: Effect,
    /// Whether its resource is of a defined type, and the diff also has the resources inside that type.
    pub is_of_container: bool,
    /// Whether its resource leaves the catalog, and had `ensure => absent` or the like.
    pub was_absent: bool,
}

/// How the change of a resource acts on a host by itself. The weakest effect is first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effect {
    /// It leaves the host as it is. If a class or its parameter has consequences, those are separate changes.
    Inert,
    /// It is a class parameter, which code that Strata has not seen may read.
    Possible,
    /// It changes the host.
    Direct,
}

impl Change {
    /// Whether its hosts start failing for certain.
    pub fn fails(&self) -> bool {
        self.edit.kind == Kind::Fails && self.edit.doubt.is_none()
    }

    /// Whether it is a new error of a typical host.
    pub fn may_break(&self) -> bool {
        self.doubt_details.risk == Risk::MayBreak
    }

    /// Whether it is a new error, but not a certain one.
    pub fn is_possible_failure(&self) -> bool {
        self.doubt_details.risk != Risk::None || self.edit.kind == Kind::Fails && !self.fails()
    }

    /// Returns a change with a direct effect, and without locations.
    pub fn new(edit: Edit) -> Self {
        Self {
            edit,
            doubt_details: DoubtDetails::default(),
            assumes: BTreeSet::new(),
            old_locations: BTreeSet::new(),
            new_locations: BTreeSet::new(),
            is_per_host: false,
            refreshes: Refreshes::default(),
            templates: BTreeSet::new(),
            scopes: BTreeSet::new(),
            is_conditional: false,
            is_of_container: false,
            was_absent: false,
            effect: Effect::Direct,
        }
    }

    /// Returns a change without values that may happen at `path`, which starts with the root key.
    pub fn doubtful(key: &str, path: &str, reason: &str, location: Option<Location>) -> Self {
        let whole = edit_without_values(key, Kind::Changed);
        let edit = Edit { path: path.to_owned(), doubt: Some(reason.to_owned()), ..whole };
        Self { new_locations: BTreeSet::from_iter(location), ..Self::new(edit) }
    }

    /// Turns the edits of one host into changes. `sources` locate the old and the new values.
    pub fn located(edits: Vec<Edit>, sources: OldAndNew<&SourceMap>) -> Vec<Self> {
        let mut tally = Tally::default();
        tally.add(&[0], edits, Some(sources));
        tally.into_sorted().into_iter().map(|tallied| tallied.change).collect()
    }

    /// Compares the arguments of a block, like [`Self::between`]. A nested block shows what changes inside it.
    pub fn between_blocks(key: &str, states: OldAndNew<&State>, sources: &SourceMap) -> Vec<Self> {
        if states.old == states.new {
            return Vec::new();
        }
        let marked = states.map(|state| state.map(content::mark));
        Self::located(compare_blocks(key, marked.as_ref()), OldAndNew::same(sources))
    }

    /// Compares a value only at some paths. Returns `None` if the paths select the whole value.
    pub fn between_paths(
        key: &str,
        paths: DiffPaths<'_>,
        OldAndNew { old, new }: OldAndNew<&State>,
        sources: &SourceMap,
    ) -> Option<Vec<Self>> {
        paths.inside(key)?;
        Some(Self::located(Edit::between_at(key, paths, old, new), OldAndNew::same(sources)))
    }

    /// Returns the change of a whole host, such as [`Kind::Added`] for a new one.
    pub fn of_host(kind: Kind, old: State, new: State) -> Self {
        Self::new(Edit::whole(WHOLE_HOST, kind, old, new))
    }

    /// Returns the move of a resource to the address `to`.
    pub fn of_move(from: &str, to: &str, location: Option<Location>) -> Self {
        let whole = edit_without_values(to, Kind::Changed);
        let edit = Edit { fate: Some(ResourceFate::MovedFrom(from.to_owned())), ..whole };
        Self { new_locations: location.into_iter().collect(), ..Self::new(edit) }
    }
}

/// Returns an edit of a whole resource or host that shows no values.
pub fn edit_without_values(key: &str, kind: Kind) -> Edit {
    Edit::whole(key, kind, State::Missing, State::Missing)
}

/// Returns a change which says that a host starts failing.
pub fn host_fails(error: Diagnostic, sources: &SourceMap) -> Change {
    let failed = State::failed(&error.into(), sources);
    let edit = Edit::whole(WHOLE_HOST, Kind::Fails, State::Missing, failed);
    Change::new(Edit { is_of_resource: true, ..edit })
}
