//! The parts of a change that no host shows.

use super::{Change, Edit, Kind};
use crate::model::{HostId, State};

/// Some changes that belong to no host of a diff.
#[derive(Debug)]
#[non_exhaustive]
pub struct Remainder {
    /// Where they come from.
    pub kind: RemainderKind,
    /// The host, or the code with the way to it. It may be empty.
    pub subject: String,
    /// For a text, the samples that read it, in ascending order.
    pub readers: Vec<HostId>,
    /// Those of resources, of keys, or of the lines of files. The key of the last kind is the file's path.
    pub changes: Vec<Change>,
}

/// The kinds of [`Remainder`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RemainderKind {
    /// A further typical host shows them. This says how it differs, as in "on Ubuntu 24.04".
    Trial(String),
    /// No sample runs these lines.
    Unreached,
    /// Their effect is unknown.
    Text,
}

impl Remainder {
    /// The start of its heading.
    pub fn title(&self) -> &str {
        match &self.kind {
            RemainderKind::Trial(title) => title,
            RemainderKind::Unreached => "not reached by any sample:",
            RemainderKind::Text => "as written",
        }
    }

    pub(crate) const fn is_trial(&self) -> bool {
        matches!(self.kind, RemainderKind::Trial(_))
    }
}

impl Edit {
    /// Whether it says that something may change, but not how.
    pub(crate) fn is_vague(&self) -> bool {
        let is_shown = |state: &State| {
            state.value().is_some_and(|it| it.marks().is_empty() || !self.is_of_resource)
        };
        let has_values = is_shown(&self.old) || is_shown(&self.new) || self.has_lines();
        self.kind == Kind::Changed
            && self.doubt.is_some()
            && (!has_values || self.excerpt.is_vague())
    }
}
