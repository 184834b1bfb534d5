//! [`Remainder`]: a part of a change that none of the compared hosts shows.
//!
//! For example, a change edits a branch of code for Ubuntu, and all samples run Debian. A *trial* then
//! compares one more made-up host, which runs Ubuntu. If no trial reaches the lines, the diff quotes them.

use super::{Change, Edit, Kind};
use crate::model::{HostId, State};

/// Some changes that belong to no host of a diff.
#[derive(Debug)]
pub struct Remainder {
    pub kind: RemainderKind,
    /// The host that shows the changes, or the changed code and the way to it. It may be empty.
    pub subject: String,
    /// For a text, the samples that read it, in ascending order.
    pub readers: Vec<HostId>,
    /// The changes of resources, of keys, or of the lines of files. For lines, the key is the path of the file.
    pub changes: Vec<Change>,
}

/// The kinds of [`Remainder`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RemainderKind {
    /// A trial shows the changes. The string says how its host differs, as in "on Ubuntu 24.04".
    Trial(String),
    /// No sample runs these lines.
    Unreached,
    /// The changes are shown as they are written, because their effect is unknown.
    Text,
    /// The change brings errors that no compared host has, such as a Puppetfile that is not valid Ruby.
    Error,
}

impl Remainder {
    /// Returns the start of its heading.
    pub fn title(&self) -> &str {
        match &self.kind {
            RemainderKind::Trial(title) => title,
            RemainderKind::Unreached => "not reached by any sample:",
            RemainderKind::Text => "as written",
            RemainderKind::Error => "new error in",
        }
    }

    pub const fn is_error(&self) -> bool {
        matches!(self.kind, RemainderKind::Error)
    }

    /// Whether it has a computed difference. The other kinds only quote lines whose effect is unknown.
    pub(super) const fn shows_difference(&self) -> bool {
        self.is_trial() || self.is_error()
    }

    pub const fn is_trial(&self) -> bool {
        matches!(self.kind, RemainderKind::Trial(_))
    }
}

impl Edit {
    /// Whether the edit says that something may change, but not how.
    pub fn is_vague(&self) -> bool {
        let has_values = has_telling_value(self, &self.old)
            || has_telling_value(self, &self.new)
            || self.has_lines();
        let is_doubtful_change = self.kind == Kind::Changed && self.doubt.is_some();
        is_doubtful_change && (!has_values || self.excerpt.is_vague())
    }
}

/// Whether one side of an edit has a value that tells the reader something. The hidden attribute of a resource does not.
fn has_telling_value(edit: &Edit, side: &State) -> bool {
    let Some(value) = side.value() else { return false };
    value.marks().is_empty() || !edit.is_of_resource
}
