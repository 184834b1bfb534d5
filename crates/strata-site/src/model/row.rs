//! [`Row`]: one distinct result of a lookup for many hosts.

use std::collections::BTreeSet;

use strata_value::{Marks, Value};

use super::{HostId, Location, State};

/// One result of a lookup, with the hosts that get it.
#[derive(Clone, Debug)]
pub struct Row {
    /// The hosts, in ascending order.
    pub hosts: Vec<HostId>,
    pub state: State,
    /// Where the value is written, for any of the hosts.
    pub locations: BTreeSet<Location>,
    /// The [subjects](super::Doubt::subjects) of the doubts about it.
    pub depends_on: BTreeSet<String>,
    /// Whether a doubt [makes it unknown](super::Doubt::makes_unknown).
    pub is_unknown: bool,
}

impl Row {
    /// Returns a row without locations or doubts.
    pub const fn new(hosts: Vec<HostId>, state: State) -> Self {
        Self {
            hosts,
            state,
            locations: BTreeSet::new(),
            depends_on: BTreeSet::new(),
            is_unknown: false,
        }
    }

    /// Replaces its value with a secret that has no content.
    pub fn hide(&mut self) {
        if let State::Value(value) = &mut self.state {
            *value = Value::NULL.marked(Marks::SENSITIVE);
        }
    }
}
