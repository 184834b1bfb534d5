//! Tracks the total size of a host's inputs against the [limits](crate::limits).

use strata_diagnostics::Diagnostic;

use crate::limits::{MAX_NODES, MAX_READ, MAX_TEXT};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Usage {
    pub(super) read: u64,
    pub(super) nodes: u64,
    pub(super) text: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Exceeded {
    Read,
    Nodes,
    Text,
}

impl Usage {
    pub(super) fn and(self, other: Self) -> Self {
        Self {
            read: self.read.saturating_add(other.read),
            nodes: self.nodes.saturating_add(other.nodes),
            text: self.text.saturating_add(other.text),
        }
    }

    pub(super) fn check(self) -> Result<(), Exceeded> {
        if self.read > MAX_READ {
            Err(Exceeded::Read)
        } else if self.nodes > MAX_NODES {
            Err(Exceeded::Nodes)
        } else if self.text > MAX_TEXT {
            Err(Exceeded::Text)
        } else {
            Ok(())
        }
    }
}

impl Exceeded {
    /// `name` is the input that crossed the limit.
    #[cold]
    pub(super) fn diagnostic(self, name: &str) -> Diagnostic {
        let together = "the manifest, layers and vars file";
        let message = match self {
            Self::Read => format!(
                "`{name}` exceeds the read limit: {together} total more than 16 MiB ({MAX_READ} bytes)"
            ),
            Self::Nodes => format!(
                "`{name}` exceeds a limit: {together} expand to more than 1,000,000 nodes (values and keys)"
            ),
            Self::Text => format!(
                "`{name}` exceeds a limit: {together} expand to more than 16 MiB of strings and keys ({MAX_TEXT} bytes)"
            ),
        };
        Diagnostic::error("manifest-limit", message)
            .note("an alias counts in full each time it is used")
            .hint("split the configuration or use fewer aliases; this limit cannot be raised")
    }
}
