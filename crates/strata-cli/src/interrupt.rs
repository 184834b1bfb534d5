//! Signals that end a run: Ctrl-C, a closed terminal, a cancelled job.
//!
//! * A command that can stop between steps calls [`catch`] and polls the [`flag`]. It reports what
//!   it skipped and exits with status 1.
//! * Any other command that writes temporary files calls [`finish_files`]. The signal then takes
//!   effect once no thread holds [`temporary::writing`].
//!
//! A second signal ends the program at once.

use std::fs;
use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use signal_hook::consts::{SIGHUP, SIGINT, SIGQUIT, SIGTERM};
use signal_hook::iterator::Signals;
use signal_hook::{flag as on_signal, low_level};
use strata_sources::temporary;

static INTERRUPTED: AtomicBool = AtomicBool::new(false);

/// Makes signals set the flag instead of ending the program.
pub(crate) fn catch() -> io::Result<()> {
    signals().try_for_each(set_flag)
}

/// Like [`catch`], for Ctrl-C only. At the prompt, the line editor handles the key.
pub(crate) fn catch_key() -> io::Result<()> {
    set_flag(SIGINT)
}

/// Delays termination by a signal until no temporary file is left. Later calls do nothing.
pub(crate) fn finish_files() -> io::Result<()> {
    static CALLED: AtomicBool = AtomicBool::new(false);
    if CALLED.swap(true, Ordering::Relaxed) {
        return Ok(());
    }
    catch()?;
    let mut signals = Signals::new(signals())?;
    thread::spawn(move || {
        if let Some(signal) = signals.forever().next() {
            let _no_files = temporary::finish();
            // This only fails for unknown signals.
            let _ = low_level::emulate_default_handler(signal);
        }
    });
    Ok(())
}

pub(crate) fn flag() -> &'static AtomicBool {
    &INTERRUPTED
}

/// Clears the flag and returns it.
pub(crate) fn new_flag() -> &'static AtomicBool {
    INTERRUPTED.store(false, Ordering::Relaxed);
    &INTERRUPTED
}

fn set_flag(signal: i32) -> io::Result<()> {
    // The order matters: the first signal must find the flag unset.
    on_signal::register_conditional_default(signal, &INTERRUPTED)?;
    on_signal::register(signal, &INTERRUPTED)?;
    Ok(())
}

fn signals() -> impl Iterator<Item = i32> {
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
