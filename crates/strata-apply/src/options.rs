//! The settings of a run.

use std::path::PathBuf;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

/// The settings of a [`Run`](crate::Run).
#[derive(Clone, Debug)]
pub struct Options {
    /// Whether the run changes the host.
    pub mode: Mode,
    /// An image or chroot to work on instead of the running system.
    pub root: Option<PathBuf>,
    /// Ids that select resources and their dependencies. `*` and `?` are wildcards. Empty selects all.
    pub only: Vec<String>,
    /// Which file contents events show.
    pub diffs: Diffs,
    /// The judge of the site. Diffs hide the lines in which it guesses a secret.
    pub secrets: Option<strata_guess::Secrets>,
    /// Whether a plan runs `onlyif` and `unless`. Applying always does.
    pub guards: bool,
    /// Whether a warning fails its resource.
    pub is_strict: bool,
    /// How long to wait for another run to release the lock.
    pub wait: Duration,
    /// Certificates, proxies and timeouts for downloads.
    pub fetch: strata_sources::Options,
    /// Once this is set, the run ends after the current resource.
    pub interrupt: Option<&'static AtomicBool>,
}

impl Options {
    /// Returns the defaults: all resources, on the running system, with diffs in plans only.
    pub fn new(mode: Mode) -> Self {
        Self {
            mode,
            root: None,
            only: Vec::new(),
            diffs: if mode == Mode::Plan { Diffs::Public } else { Diffs::None },
            secrets: None,
            guards: true,
            is_strict: false,
            wait: Duration::ZERO,
            fetch: strata_sources::Options::default(),
            interrupt: None,
        }
    }

    /// Whether [`Self::interrupt`] is set.
    pub fn is_interrupted(&self) -> bool {
        self.interrupt.is_some_and(|flag| flag.load(std::sync::atomic::Ordering::Relaxed))
    }
}

/// The purpose of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Report what would change.
    Plan,
    /// Change the host.
    Apply,
    /// Run the health checks only.
    Monitor,
}

/// Which file contents to show. Sensitive content is never shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Diffs {
    /// No diffs.
    None,
    /// Files that every user of the host can read, before and after the change.
    Public,
    /// All files.
    All,
}
