//! Signals that end a run: Ctrl-C, a closed terminal, a cancelled job.
//!
//! * A command that can stop between steps calls [`catch`] and polls the [`flag`]. It reports what
//!   it skipped and exits with status 1.
//! * Any other command that writes temporary files calls [`finish_files`]. The signal then takes
//!   effect once no thread holds [`temporary::writing`].
//!
//! A second signal ends the program at once, unless it is an [echo](ECHO) of the first.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::{flag as on_signal, low_level};
use strata_sources::temporary;

/// A signal this soon after the first is the same request. `timeout` signals its command, and then its whole group.
const ECHO: Duration = Duration::from_millis(500);

static INTERRUPTED: AtomicBool = AtomicBool::new(false);

/// Makes signals set the flag instead of ending the program.
pub(crate) fn catch() -> io::Result<()> {
    static NEXT_ENDS: AtomicBool = AtomicBool::new(false);
    system::signals().try_for_each(|signal| set_flag(signal, &NEXT_ENDS))?;
    after_signal(|_| {
        thread::sleep(ECHO);
        NEXT_ENDS.store(true, Ordering::Relaxed);
    })
}

/// Like [`catch`], and calls `wake` once the flag is set.
pub(crate) fn catch_and_wake(wake: impl FnOnce() + Send + 'static) -> io::Result<()> {
    catch()?;
    after_signal(|_| wake())
}

/// Like [`catch`], for Ctrl-C only. At the prompt, the line editor handles the key.
pub(crate) fn catch_key() -> io::Result<()> {
    set_flag(SIGINT, &INTERRUPTED)
}

/// Delays termination by a signal until no temporary file is left. Later calls do nothing.
pub(crate) fn finish_files() -> io::Result<()> {
    static CALLED: AtomicBool = AtomicBool::new(false);
    if CALLED.swap(true, Ordering::Relaxed) {
        return Ok(());
    }
    catch()?;
    after_signal(|signal| {
        let _no_files = temporary::finish();
        // This only fails for unknown signals.
        let _ = low_level::emulate_default_handler(signal);
    })
}

pub(crate) fn flag() -> &'static AtomicBool {
    &INTERRUPTED
}

/// Clears the flag and returns it.
pub(crate) fn new_flag() -> &'static AtomicBool {
    INTERRUPTED.store(false, Ordering::Relaxed);
    &INTERRUPTED
}

fn after_signal(act: impl FnOnce(i32) + Send + 'static) -> io::Result<()> {
    let wait = system::waiter()?;
    thread::Builder::new().spawn(move || wait().map(act))?;
    Ok(())
}

fn set_flag(signal: i32, ends: &'static AtomicBool) -> io::Result<()> {
    // The order matters, because both may be the same flag.
    on_signal::register_conditional_default(signal, ends)?;
    on_signal::register(signal, &INTERRUPTED)?;
    Ok(())
}

#[cfg(unix)]
mod system {
    use std::fs;

    use signal_hook::consts::{SIGHUP, SIGQUIT};
    use signal_hook::iterator::Signals;

    use super::{SIGINT, SIGTERM, io};

    pub(super) fn waiter() -> io::Result<impl FnOnce() -> Option<i32>> {
        let mut signals = Signals::new(signals())?;
        Ok(move || signals.forever().next())
    }

    pub(super) fn signals() -> impl Iterator<Item = i32> {
        let hangup = (!hangup_is_ignored()).then_some(SIGHUP);
        [SIGINT, SIGTERM, SIGQUIT].into_iter().chain(hangup)
    }

    /// Whether the program runs under `nohup` or similar.
    ///
    /// Only Linux reports this, as `SigIgn` in `/proc/self/status` (proc(5)).
    fn hangup_is_ignored() -> bool {
        let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
        let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
        let mask = ignored.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok());
        mask.is_some_and(|mask| mask >> (SIGHUP - 1) & 1 == 1)
    }
}

#[cfg(windows)]
mod system {
    use super::{Duration, INTERRUPTED, Ordering, SIGINT, SIGTERM, io, thread};

    /// `signal_hook` cannot wait for a signal on Windows.
    #[expect(clippy::unnecessary_wraps, reason = "the Unix version can fail")]
    pub(super) fn waiter() -> io::Result<impl FnOnce() -> Option<i32>> {
        Ok(|| {
            while !INTERRUPTED.load(Ordering::Relaxed) {
                thread::sleep(Duration::from_millis(50));
            }
            Some(SIGINT)
        })
    }

    pub(super) fn signals() -> impl Iterator<Item = i32> {
        [SIGINT, SIGTERM].into_iter()
    }
}
