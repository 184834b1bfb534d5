//! Decrypts layers by running `sops`.
//!
//! Ciphertext and plaintext travel through pipes, never through files or arguments. On Unix, `sops`
//! runs in its own process group, which cannot outlive this process. It inherits the environment to
//! find its keys, and may prompt for a passphrase on the terminal. Its standard error is discarded
//! because it can reveal details of the keys.

mod error;
#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

use std::ffi::OsString;
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use zeroize::Zeroizing;

pub use error::SopsError;

#[cfg(unix)]
use unix::run;
#[cfg(windows)]
use windows::run;

/// The default timeout for one decryption: 30 seconds. After it, `sops` is killed and the
/// decryption fails.
pub const TIME_LIMIT: Duration = Duration::from_secs(30);

/// How long an interrupt may go unnoticed.
const TICK: Duration = Duration::from_millis(100);

/// The maximum polling interval for a child that has closed its output but not yet exited.
const PAUSE: Duration = Duration::from_millis(10);

const CHUNK: usize = 64 * 1024;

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
    /// Setting `interrupt` kills `sops`. On Unix, the timeout stops applying if `sops` prompts the
    /// user, and Ctrl-C at its prompt sets `interrupt`.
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
        run(&mut command, cipher, limit, &timer)
    }
}

struct Timer<'a> {
    start: Instant,
    limit: Duration,
    interrupt: &'a AtomicBool,
}

impl Timer<'_> {
    /// Fails on timeout or interrupt. The timeout stops applying once the child prompts the user.
    fn remaining(&self, has_prompted: bool) -> Result<Duration, SopsError> {
        if self.interrupt.load(Ordering::Relaxed) {
            return Err(SopsError::Interrupted);
        }
        if has_prompted {
            return Ok(Duration::MAX);
        }
        let remaining = self.limit.saturating_sub(self.start.elapsed());
        if remaining.is_zero() { Err(SopsError::Late(self.limit)) } else { Ok(remaining) }
    }
}
