//! Hands the terminal to a child that prompts for a passphrase.
//!
//! A background process is stopped by SIGTTIN or SIGTTOU when it reads from the terminal or
//! disables echo (POSIX, "Terminal Access Control"). So there is no need to predict a prompt: when
//! the child stops, it gets the terminal and is resumed.

use std::fs::File;
use std::io;
use std::sync::{Mutex, MutexGuard, TryLockError};

use nix::sys::signal::{SigSet, SigmaskHow, Signal as Blocked};
use rustix::process::{Pid, Signal, getpgrp, kill_process_group};
use rustix::termios::{OptionalActions, Termios, tcgetattr, tcgetpgrp, tcsetattr, tcsetpgrp};

use super::group::{Group, State};
use crate::sops::SopsError;

/// Only one child prompts at a time. The others stay stopped.
static PROMPT_LOCK: Mutex<()> = Mutex::new(());

#[derive(Default)]
pub(super) struct Terminal {
    handover: Option<Handover>,
    /// Set once the child has tried to use the terminal.
    pub(super) prompted: bool,
}

impl Terminal {
    /// Hands over the terminal if the child stopped because it needs it.
    pub(super) fn serve(&mut self, group: &Group) -> Result<(), SopsError> {
        let State::Stopped(signal) = group.state()? else { return Ok(()) };
        if self.handover.is_some() {
            // Ctrl-Z stops only the child, and the shell would have no way to resume it.
            kill_process_group(group.id(), Signal::CONT).map_err(io::Error::from)?;
        } else if [Signal::TTIN.as_raw(), Signal::TTOU.as_raw()].contains(&signal) {
            self.prompted = true;
            self.handover = Handover::to(group.id())?;
        }
        Ok(())
    }
}

/// Keeps another group in the foreground until dropped.
struct Handover {
    terminal: File,
    owner: Pid,
    settings: Termios,
    _lock: MutexGuard<'static, ()>,
}

impl Handover {
    /// Returns `None` while another child is prompting.
    fn to(group: Pid) -> Result<Option<Self>, SopsError> {
        let lock = match PROMPT_LOCK.try_lock() {
            Ok(lock) => lock,
            Err(TryLockError::Poisoned(lock)) => lock.into_inner(),
            Err(TryLockError::WouldBlock) => return Ok(None),
        };
        let terminal = File::options().read(true).write(true).open("/dev/tty")?;
        let owner = getpgrp();
        if tcgetpgrp(&terminal).map_err(io::Error::from)? != owner {
            return Err(SopsError::Background);
        }
        let settings = tcgetattr(&terminal).map_err(io::Error::from)?;
        tcsetpgrp(&terminal, group).map_err(io::Error::from)?;
        let handover = Self { terminal, owner, settings, _lock: lock };
        kill_process_group(group, Signal::CONT).map_err(io::Error::from)?;
        Ok(Some(handover))
    }
}

impl Drop for Handover {
    fn drop(&mut self) {
        // A background process can take the terminal if it blocks SIGTTOU (tcsetpgrp(3)). A killed
        // child may have left echo disabled. Errors mean that the terminal is gone.
        let before = SigSet::from(Blocked::SIGTTOU).thread_swap_mask(SigmaskHow::SIG_BLOCK);
        let _ = tcsetpgrp(&self.terminal, self.owner);
        let _ = tcsetattr(&self.terminal, OptionalActions::Now, &self.settings);
        if let Ok(before) = before {
            let _ = before.thread_set_mask();
        }
    }
}
