//! sops errors.

use std::process::ExitStatus;
use std::time::Duration;
use std::{fmt, io};

use strata_files::{Cause, FileError};

/// Exit statuses of `sops` (getsops/sops, cmd/sops/codes/codes.go).
mod status {
    pub(super) const READING_CONFIG: i32 = 5;
    pub(super) const DECRYPTING_MAC: i32 = 24;
    pub(super) const DECRYPTING_TREE: i32 = 25;
    pub(super) const MAC_MISMATCH: i32 = 51;
    pub(super) const MAC_NOT_FOUND: i32 = 52;
    /// Releases before 3.10 do not read standard input.
    pub(super) const NO_FILE: i32 = 100;
    pub(super) const NO_KEY: i32 = 128;
}

/// An error decrypting a layer. Never contains output from `sops`.
#[derive(Debug)]
pub enum SopsError {
    /// The program was not found.
    Missing,
    /// The program exists but failed to start.
    NotStarted(io::Error),
    /// It exited with a non-zero status or was killed by a signal.
    Failed(ExitStatus),
    /// It timed out and was killed.
    Late(Duration),
    /// It printed more than this number of bytes.
    TooMuch(u64),
    /// It needs the terminal, but this process is in the background.
    Background,
    /// The user interrupted it.
    Interrupted,
    /// Reading from it or writing to it failed.
    Io(io::Error),
}

/// Returns the message and help for an exit status. That is all we have, since standard error is
/// discarded.
fn describe_status(code: i32) -> Option<(&'static str, &'static str)> {
    Some(match code {
        status::READING_CONFIG => ("`sops` cannot read its configuration", "fix `.sops.yaml`"),
        status::NO_KEY => (
            "`sops` has no key that can decrypt the layer",
            "run `sops decrypt` on the layer to see which keys it tries",
        ),
        status::MAC_MISMATCH => (
            "the layer was changed without `sops`",
            "restore the layer, or accept the change with `sops edit --ignore-mac`",
        ),
        status::MAC_NOT_FOUND => ("the layer has no MAC", "restore the layer"),
        status::DECRYPTING_MAC | status::DECRYPTING_TREE => {
            ("the layer is damaged", "restore the layer")
        }
        status::NO_FILE => {
            ("this version of `sops` cannot read standard input", "update `sops` to 3.10 or later")
        }
        _ => return None,
    })
}

impl SopsError {
    pub(super) fn not_started(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::NotFound => Self::Missing,
            _ => Self::NotStarted(error),
        }
    }

    /// Suggests a fix.
    pub fn help(&self) -> Option<&'static str> {
        match self {
            Self::Missing => Some("install it, or add its directory to `PATH`"),
            Self::NotStarted(_) => Some("check that the first `sops` in `PATH` is executable"),
            Self::Failed(status) => match status.code().and_then(describe_status) {
                Some((_, help)) => Some(help),
                None => Some("run `sops decrypt` on the layer to see why"),
            },
            Self::Late(_) => {
                Some("run `sops decrypt` on the layer to see if it is waiting for a key service")
            }
            Self::Background => Some("run the command in the foreground"),
            Self::TooMuch(_) => Some("split the layer"),
            Self::Interrupted | Self::Io(_) => None,
        }
    }
}

impl fmt::Display for SopsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Missing => f.write_str("`sops` was not found in `PATH`"),
            Self::NotStarted(error) => write!(f, "cannot start `sops`: {error}"),
            Self::Failed(status) => match status.code().and_then(describe_status) {
                Some((message, _)) => f.write_str(message),
                None => write!(f, "`sops` failed ({status})"),
            },
            Self::Late(limit) => {
                write!(f, "`sops` timed out after {} seconds", limit.as_secs_f32())
            }
            Self::TooMuch(limit) => {
                write!(f, "`sops` printed more than {limit} bytes and was killed")
            }
            Self::Background => {
                f.write_str("`sops` cannot prompt for a passphrase in the background")
            }
            Self::Interrupted => f.write_str("`sops` was interrupted"),
            Self::Io(error) => write!(f, "cannot communicate with `sops`: {error}"),
        }
    }
}

impl std::error::Error for SopsError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::Io(error) => Some(error),
            _ => None,
        }
    }
}

impl From<io::Error> for SopsError {
    fn from(error: io::Error) -> Self {
        Self::Io(error)
    }
}

impl From<SopsError> for FileError {
    /// The cause is always [`Cause::Operation`].
    fn from(error: SopsError) -> Self {
        Self {
            cause: Cause::Operation,
            too_large: matches!(error, SopsError::TooMuch(_)),
            message: error.to_string(),
            hint: error.help().map(str::to_owned),
        }
    }
}
