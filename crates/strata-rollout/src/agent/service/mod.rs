//! The agent as a systemd service that its own runs may restart or stop.
//!
//! `systemctl restart` waits until the unit's main process has ended, and a run waits for `systemctl`.
//! So the main process is a [`Supervisor`], and the agent is its child, which `KillMode=process` spares.
//! For example, the script of a package restarts the unit:
//!
//! 1. systemd signals the supervisor, which asks the agent to stop. The agent goes on with its run.
//! 2. The agent sees that a `systemctl` below it keeps waiting. It *steps aside*: it frees its port, locks
//!    the state directory, and has the supervisor exit.
//! 3. systemd starts a successor, which reads the store, says that it is ready, and waits for that lock.
//! 4. `systemctl` returns. The old agent finishes the run, and exits.
//! 5. The successor takes over the record of that run, and reports it. Repeating the run could restart it in turn.
//!
//! If no successor gets ready, the old agent *stands in*, so that the next release can repair the unit.
//!
//! `systemctl stop` lets a run finish, but returns early if that run is itself waiting for
//! `systemctl`. At a shutdown, only the current resource finishes. If the agent cannot fetch, and
//! `agent.env` has changed since its start, it restarts itself.

pub(super) mod environment;
mod spare;
mod supervisor;
mod systemd;

use std::fs::{File, TryLockError};
use std::io::{Read as _, Write as _};
use std::os::unix::net::UnixStream;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use std::{env, process, thread};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use strata_apply::Options;
use tokio::task::AbortHandle;

pub use supervisor::Supervisor;

use super::worker::Legacy;
use crate::fleet::is_late;
use crate::store::Wake;
use crate::{HostState, Result, to_json};

const HANDOVER: &str = "handover.json";
/// A `systemctl` that takes this long may be waiting for the agent.
const CLIENT_TIME: Duration = Duration::from_millis(500);
/// After `systemctl --no-block`, the signal can come later than the end of the run.
const SIGNAL_TIME: Duration = Duration::from_secs(2);
const POLL: Duration = Duration::from_millis(100);

pub(super) struct Service {
    /// `None` without a supervisor.
    socket: Option<UnixStream>,
    /// Whether the unit has fallen back on the spare program.
    pub is_spare: bool,
    options: Options,
    state: HostState,
    /// The task that has the port.
    monitor: Option<AbortHandle>,
    progress: Mutex<Progress>,
}

#[derive(Default)]
struct Progress {
    /// Whether a run of the current round has got the lock.
    is_applying: bool,
    last_action: Option<Instant>,
    stop_request: Option<Instant>,
    has_stepped_aside: bool,
    /// Keeps a successor waiting until this process ends.
    directory_lock: Option<File>,
}

/// An agent leaves this if its own run may have stopped it.
#[derive(Serialize, Deserialize)]
struct Handover {
    time: String,
    sources: Vec<Legacy>,
}

/// What the agent does after a round.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Duty {
    Serve,
    StandIn,
    End,
}

impl Service {
    /// Tells systemd that the agent is ready.
    pub(super) fn start(
        options: &Options,
        state: &HostState,
        monitor: Option<AbortHandle>,
        wake: Wake,
    ) -> Arc<Self> {
        let service = Arc::new(Self {
            socket: supervisor::socket_to_supervisor(),
            is_spare: spare::is_running(),
            options: options.clone(),
            state: state.clone(),
            monitor,
            progress: Mutex::default(),
        });
        if service.socket.is_some() {
            let service = Arc::clone(&service);
            thread::spawn(move || service.listen(&wake));
        }
        service.send(supervisor::READY);
        service
    }

    /// The error is a warning for the log.
    pub(super) fn keep_spare(&self) -> Result<(), String> {
        if self.socket.is_none() || self.options.root.is_some() {
            return Ok(());
        }
        let path = self.state.directory.path(spare::NAME).map_err(|it| crate::summary(&it))?;
        spare::keep(&path).map_err(|error| format!("cannot write `{}`: {error}", path.display()))
    }

    /// Restarts a successor that has started with files which were put back since.
    pub(super) fn renew_successor(&self) {
        if self.progress().has_stepped_aside {
            systemd::restart_own_unit(&[]);
        }
    }

    /// Asks systemd for a new agent, without waiting for it.
    pub(super) fn restart(&self) {
        if self.socket.is_some() {
            systemd::restart_own_unit(&["--no-block"]);
        }
    }

    /// Whether an agent has stepped aside, and could still stand in.
    pub(super) fn has_predecessor(state: &HostState) -> bool {
        directory_of(state).is_some_and(|it| is_held(&it))
    }

    pub(super) fn has_successor(&self) -> bool {
        self.progress().has_stepped_aside && systemd::is_active()
    }

    /// Returns `WatchdogSec`, if it is set.
    pub(super) fn watchdog_limit(&self) -> Option<Duration> {
        match self.socket {
            Some(_) => Some(Duration::from_micros(env::var("WATCHDOG_USEC").ok()?.parse().ok()?)),
            None => sd_notify::watchdog_enabled(),
        }
    }

    pub(super) fn keep_alive(&self) {
        self.send(supervisor::ALIVE);
    }

    /// Waits for an agent that has stepped aside. Returns the runs that count as this one's first.
    pub(super) fn take_over(&self) -> Result<Vec<Legacy>> {
        if self.socket.is_none() {
            return Ok(Vec::new());
        }
        let Some(directory) = directory_of(&self.state) else { return Ok(Vec::new()) };
        while is_held(&directory) {
            if self.options.is_interrupted() {
                return Ok(Vec::new());
            }
            thread::sleep(POLL);
        }
        let handover = self.state.read_json::<Handover>(HANDOVER);
        self.state.directory.remove(HANDOVER)?;
        let recent = handover?.filter(|it| !is_late(&it.time, 0, Timestamp::now()));
        Ok(recent.map_or_default(|it| it.sources))
    }

    /// Leaves word for [`Self::take_over`].
    pub(super) fn hand_over(&self, sources: Vec<Legacy>) -> Result<()> {
        let Progress { stop_request, last_action, .. } = *self.progress();
        match stop_request.zip(last_action) {
            Some((stop, action)) if stop < action + SIGNAL_TIME => self
                .state
                .directory
                .write(HANDOVER, &to_json(&Handover { time: crate::now(), sources })),
            _ => Ok(()),
        }
    }

    /// From now on, a request to stop waits for the end of the round.
    pub(super) fn begin_applying(&self) {
        self.progress().is_applying = true;
    }

    /// Notes the end of a run that has acted on the host.
    pub(super) fn note_action(&self) {
        self.progress().last_action = Some(Instant::now());
    }

    pub(super) fn end_round(&self) -> Duty {
        // After `systemctl --no-block`, nothing has waited for the successor, which may not start.
        if self.has_just_acted() && !self.progress().has_stepped_aside && systemd::is_restarting() {
            self.progress().stop_request.get_or_insert_with(Instant::now);
            self.step_aside();
            while systemd::is_restarting() {
                thread::sleep(POLL);
            }
        }
        let has_applied = std::mem::take(&mut self.progress().is_applying);
        let Progress { stop_request, has_stepped_aside, .. } = *self.progress();
        if self.options.is_interrupted() {
            return Duty::End;
        }
        if !has_stepped_aside {
            return if stop_request.is_some() { Duty::End } else { Duty::Serve };
        }
        if has_applied && let Some(unit) = systemd::ailing_unit() {
            // The run may have repaired what the successor has failed on.
            systemd::start(&unit);
        }
        if systemd::ailing_unit().is_some() { Duty::StandIn } else { Duty::End }
    }

    fn has_just_acted(&self) -> bool {
        let Progress { is_applying, last_action, .. } = *self.progress();
        self.socket.is_some()
            && is_applying
            && last_action.is_some_and(|it| it.elapsed() < SIGNAL_TIME)
    }

    fn listen(&self, wake: &Wake) {
        let Some(mut socket) = self.socket.as_ref() else { return };
        thread::scope(|scope| {
            while socket.read_exact(&mut [0]).is_ok() {
                scope.spawn(|| self.stop(wake));
            }
            if !self.progress().has_stepped_aside {
                // The watchdog or a person has killed the supervisor, and meant the agent.
                process::exit(1);
            }
        });
    }

    fn stop(&self, wake: &Wake) {
        let is_applying = self.progress().is_applying;
        // A shutdown would kill what outlives the unit, such as a package manager.
        if is_applying && systemd::is_shutting_down() {
            return self.interrupt();
        }
        let mut progress = self.progress();
        progress.stop_request = Some(Instant::now());
        if !progress.is_applying {
            // This also ends the wait for the lock, whose holder may be waiting for this stop.
            self.interrupt();
        }
        drop(progress);
        wake();
        loop {
            let earlier = systemd::clients();
            thread::sleep(CLIENT_TIME);
            if systemd::clients().iter().any(|client| earlier.contains(client)) {
                return self.step_aside();
            }
        }
    }

    fn step_aside(&self) {
        if let Some(monitor) = &self.monitor {
            monitor.abort();
            while !monitor.is_finished() {
                thread::sleep(POLL);
            }
        }
        let mut progress = self.progress();
        // Without it, the lock of the runs still keeps the two agents apart.
        progress.directory_lock = directory_of(&self.state).filter(|it| it.lock_shared().is_ok());
        progress.has_stepped_aside = true;
        self.send(supervisor::LEAVE);
    }

    fn interrupt(&self) {
        if let Some(flag) = self.options.interrupt {
            flag.store(true, Ordering::Relaxed);
        }
    }

    fn send(&self, message: u8) {
        match self.socket.as_ref() {
            // `listen` deals with a supervisor that is gone.
            Some(mut socket) => _ = socket.write_all(&[message]),
            None => supervisor::notify(message),
        }
    }

    fn progress(&self) -> MutexGuard<'_, Progress> {
        self.progress.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn directory_of(state: &HostState) -> Option<File> {
    File::open(state.directory.path("").ok()?).ok()
}

fn is_held(directory: &File) -> bool {
    matches!(directory.try_lock(), Err(TryLockError::WouldBlock))
}
