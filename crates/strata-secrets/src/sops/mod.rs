//! Decrypts layers by running `sops`.
//!
//! Ciphertext and plaintext travel through pipes, never through files or arguments. `sops` runs in
//! its own process group, which cannot outlive this process. It inherits the environment to find
//! its keys, and may prompt for a passphrase on the terminal. Its standard error is discarded
//! because it can reveal details of the keys.

mod error;
mod exchange;
mod group;
mod terminal;

use std::ffi::OsString;
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use rustix::process::Signal;
use zeroize::Zeroizing;

pub use error::SopsError;

use exchange::{Timer, exchange};
use group::Group;

/// The default timeout for one decryption: 30 seconds.
pub const TIME_LIMIT: Duration = Duration::from_secs(30);

/// Runs the `sops` program.
#[derive(Clone, Debug)]
pub struct Sops {
    program: OsString,
    time_limit: Duration,
}

impl Default for Sops {
    /// Uses `sops` from `PATH`, with [`TIME_LIMIT`].
    fn default() -> Self {
        Self { program: "sops".into(), time_limit: TIME_LIMIT }
    }
}

impl Sops {
    /// Sets the program, as a path or a name to look up in `PATH`.
    #[must_use]
    pub fn with_program(mut self, program: impl Into<OsString>) -> Self {
        self.program = program.into();
        self
    }

    /// Sets the timeout.
    #[must_use]
    pub fn with_time_limit(mut self, limit: Duration) -> Self {
        self.time_limit = limit;
        self
    }

    /// Decrypts a layer to at most `limit` bytes of JSON, which is not validated. `cipher` is JSON
    /// if `json` is set, and YAML otherwise.
    ///
    /// The timeout stops applying if `sops` prompts the user. Setting `interrupt` kills `sops`, and
    /// Ctrl-C at its prompt sets `interrupt`.
    pub fn decrypt(
        &self,
        cipher: &[u8],
        json: bool,
        limit: u64,
        interrupt: &AtomicBool,
    ) -> Result<Zeroizing<Vec<u8>>, SopsError> {
        let timer = Timer { start: Instant::now(), limit: self.time_limit, interrupt };
        let mut command = Command::new(&self.program);
        command
            .args(["decrypt", "--input-type", if json { "json" } else { "yaml" }])
            .args(["--output-type", "json"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null());
        let mut group = Group::start(&mut command).map_err(SopsError::not_started)?;
        let plain = exchange(&mut group, cipher, limit, &timer)?;
        let status = group.end()?;
        if status.success() {
            return Ok(plain);
        }
        if status.signal() == Some(Signal::INT.as_raw()) {
            // Ctrl-C reaches only the foreground group, but the user means to stop the whole run.
            interrupt.store(true, Ordering::Relaxed);
            return Err(SopsError::Interrupted);
        }
        Err(SopsError::Failed(status))
    }
}
