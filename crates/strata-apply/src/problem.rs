//! Why a resource fails, or why a plan cannot tell.

use std::io;
use std::path::Path;

use strata_diagnostics::{Code, Diagnostic};

pub(crate) type Result<T, E = Problem> = std::result::Result<T, E>;

/// Why a resource cannot reach its state, or why a plan cannot tell.
#[derive(Clone, Debug)]
pub(crate) struct Problem {
    pub(crate) kind: ProblemKind,
    pub(crate) message: String,
    pub(crate) help: Option<String>,
    /// The last lines that a program printed.
    pub(crate) output: Vec<String>,
    /// Whether the step that failed left the host as it was. If so, no refresh is owed for it.
    pub(crate) is_harmless: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ProblemKind {
    /// The host is in the way. An earlier command, package or archive may still fix that.
    Host,
    /// No earlier resource can fix it.
    Certain,
    /// Only the run will tell.
    Unknown,
    /// A script has chosen to change nothing. That fails a resource, but not an undo.
    Declined,
}

impl Problem {
    pub(crate) fn new(message: impl Into<String>) -> Self {
        let (kind, message) = (ProblemKind::Host, message.into());
        Self { kind, message, help: None, output: Vec::new(), is_harmless: false }
    }

    pub(crate) fn certain(message: impl Into<String>) -> Self {
        Self { kind: ProblemKind::Certain, ..Self::new(message) }
    }

    pub(crate) fn unknown(message: impl Into<String>) -> Self {
        Self { kind: ProblemKind::Unknown, ..Self::new(message) }
    }

    /// Refuses a user other than root. The message is "only root can", followed by `action`.
    pub(crate) fn needs_root(action: &str) -> Self {
        Self::certain(format!("only root can {action}")).help("run Strata as root")
    }

    /// In a plan, an earlier resource may still remove the cause. Which one would be a guess.
    pub(crate) fn for_now(self) -> Self {
        Self::unknown(format!("for now: {}", self.message))
    }

    /// Puts `context` and a colon before the message.
    pub(crate) fn prefixed(self, context: &str) -> Self {
        Self { message: format!("{context}: {}", self.message), ..self }
    }

    pub(crate) fn help(self, help: impl Into<String>) -> Self {
        Self { help: Some(help.into()), ..self }
    }

    pub(crate) fn diagnostic(self, code: Code) -> Diagnostic {
        Diagnostic { hint: self.help, ..Diagnostic::error(code, self.message) }
    }

    pub(crate) fn harmless(self) -> Self {
        Self { is_harmless: true, ..self }
    }
}

/// Names the operation and the path of an I/O error.
pub(crate) trait Context<T> {
    fn or_cannot(self, verb: &str, path: &Path) -> Result<T>;
}

impl<T, E: Into<io::Error>> Context<T> for Result<T, E> {
    fn or_cannot(self, verb: &str, path: &Path) -> Result<T> {
        self.map_err(|error| {
            let error = error.into();
            let problem = Problem::new(format!("cannot {verb} `{}`: {error}", path.display()));
            let needs_root = error.kind() == io::ErrorKind::PermissionDenied
                && !rustix::process::geteuid().is_root();
            if needs_root { problem.help("run Strata as root") } else { problem }
        })
    }
}
