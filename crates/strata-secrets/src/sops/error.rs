//! What can go wrong with `sops`.

use std::io;
use std::process::ExitStatus;
use std::time::Duration;

use strata_manifest::layers::{Cause, FileError};
use thiserror::Error;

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

/// Why a layer was not decrypted. Nothing that the program printed is in it.
#[derive(Debug, Error)]
#[non_exhaustive]
pub enum SopsError {
    /// There is no such program.
    #[error("there is no program `sops` in `PATH`")]
    Missing,
    /// The program is there and does not start.
    #[error("`sops` does not start: {0}")]
    NotStarted(io::Error),
    /// It ended with a status other than 0, or by a signal.
    #[error("{}", .0.code().and_then(why).map_or_else(|| format!("`sops` failed ({})", .0), |(why, _)| why.to_owned()))]
    Failed(ExitStatus),
    /// It did not print its whole output, or did not end, in time.
    #[error("`sops` was not done within {} seconds and was killed", .0.as_secs_f32())]
    Late(Duration),
    /// It printed more than this number of bytes.
    #[error("`sops` printed more than {0} bytes and was killed")]
    TooMuch(u64),
    /// It needs the terminal, and this program runs in the background.
    #[error("`sops` asks for a passphrase, and the terminal belongs to another program")]
    Background,
    /// It was killed since the user interrupted.
    #[error("`sops` was interrupted")]
    Interrupted,
    /// The pipes between it and us failed.
    #[error("cannot talk to `sops`: {0}")]
    Io(#[from] io::Error),
}

/// What an exit status means, and what to do. `sops` says more on standard error, which is not read.
fn why(code: i32) -> Option<(&'static str, &'static str)> {
    Some(match code {
        status::READING_CONFIG => {
            ("`sops` cannot read its configuration", "correct the file `.sops.yaml`")
        }
        status::NO_KEY => (
            "`sops` has no key that opens the layer",
            "run `sops decrypt` on the layer: it lists the keys that it has tried",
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
            ("this `sops` does not read standard input", "update `sops` to 3.10 or later")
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

    /// What to do.
    pub fn hint(&self) -> Option<&'static str> {
        match self {
            Self::Missing => Some("install it, or add its directory to `PATH`"),
            Self::NotStarted(_) => Some("check that the first `sops` in `PATH` may be executed"),
            Self::Failed(status) => match status.code().and_then(why) {
                Some((_, hint)) => Some(hint),
                None => Some("run `sops decrypt` on the layer to see why"),
            },
            Self::Late(_) => Some("run `sops decrypt` on the layer: it may wait for a key service"),
            Self::Background => Some("run the command in the foreground"),
            Self::TooMuch(_) => Some("split the layer"),
            Self::Interrupted | Self::Io(_) => None,
        }
    }
}

impl From<SopsError> for FileError {
    /// Always a failure of the operation, never of the configuration.
    fn from(error: SopsError) -> Self {
        Self {
            cause: Cause::Operation,
            too_large: matches!(error, SopsError::TooMuch(_)),
            message: error.to_string(),
            hint: error.hint().map(str::to_owned),
        }
    }
}
