//! The character at the start of a line, which says how its subject changes.

use crate::diff::Kind;

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Sign {
    Added,
    Removed,
    /// A value is replaced. In a text, it marks a line in which only a secret or opaque piece changes.
    Changed,
    /// The change is not certain.
    Doubtful,
    /// The change is an error.
    Failing,
    /// The line needs no sign. In a text, it marks an unchanged line.
    Blank,
    /// Some lines of a text are left out here.
    Gap,
    /// A remark about the line of a text above it, such as "no line break at the end".
    Remark,
    /// A changed line of a text has only moved, or repeats an earlier change.
    Repeated,
}

impl Sign {
    /// Returns the usual sign of a kind of change.
    pub(super) const fn of_kind(kind: Kind) -> Self {
        match kind {
            Kind::Added => Self::Added,
            Kind::Removed => Self::Removed,
            Kind::Fails | Kind::StillFails => Self::Failing,
            _ => Self::Changed,
        }
    }

    pub(super) const fn symbol(self) -> char {
        match self {
            Self::Added => '+',
            Self::Removed => '-',
            Self::Changed => '~',
            Self::Doubtful => '?',
            Self::Failing => '!',
            Self::Blank => ' ',
            Self::Gap => '…',
            Self::Remark => '\\',
            Self::Repeated => '=',
        }
    }
}
