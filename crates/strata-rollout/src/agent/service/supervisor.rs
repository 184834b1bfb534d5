//! The main process of the agent's unit. It only passes on messages, so it can end at any time.

use std::env;
use std::io::{self, Read as _, Write as _};
use std::os::fd::{AsFd as _, OwnedFd};
use std::os::unix::net::UnixStream;
use std::os::unix::process::parent_id;
use std::process::{self, Child, Command, ExitStatus};
use std::sync::Arc;

use sd_notify::NotifyState;

/// Has the supervisor's process id, because the agent's own children inherit it too.
const VARIABLE: &str = "STRATA_SUPERVISOR";

// The messages from the agent, on the socket that is its standard input. Any byte to it asks it to stop.
pub(super) const READY: u8 = b'r';
pub(super) const ALIVE: u8 = b'a';
pub(super) const LEAVE: u8 = b'l';

/// Runs the agent as a child, so that a run can outlast a restart of its own unit.
pub struct Supervisor {
    agent: Child,
    socket: Arc<UnixStream>,
}

impl Supervisor {
    /// If this is the main process of a systemd unit, starts the program again with the same arguments.
    pub fn start() -> io::Result<Option<Self>> {
        let own_id = process::id().to_string();
        let is_main = match env::var("SYSTEMD_EXEC_PID") {
            Ok(id) => id == own_id,
            // systemd sets that since version 248.
            Err(_) => env::var_os("INVOCATION_ID").is_some() && parent_id() == 1,
        };
        if !is_main || socket_to_supervisor().is_some() {
            return Ok(None);
        }
        let (socket, other_end) = UnixStream::pair()?;
        let agent = Command::new(env::current_exe()?)
            .args(env::args_os().skip(1))
            .env(VARIABLE, own_id)
            .env_remove("NOTIFY_SOCKET")
            .stdin(OwnedFd::from(other_end))
            .spawn()?;
        Ok(Some(Self { agent, socket: Arc::new(socket) }))
    }

    /// Returns a function that asks the agent to stop.
    pub fn stopper(&self) -> impl FnOnce() + Send + use<> {
        let socket = Arc::clone(&self.socket);
        // This only fails if it has stopped already.
        move || _ = (&*socket).write_all(b"s")
    }

    /// Waits until the agent has ended, or goes on alone. The process must then exit.
    pub fn wait(mut self) -> io::Result<ExitStatus> {
        let mut message = [0];
        while (&*self.socket).read_exact(&mut message).is_ok() {
            if message == [LEAVE] {
                return Ok(ExitStatus::default());
            }
            notify(message[0]);
        }
        self.agent.wait()
    }
}

pub(super) fn socket_to_supervisor() -> Option<UnixStream> {
    if env::var(VARIABLE).ok()? != parent_id().to_string() {
        return None;
    }
    Some(io::stdin().as_fd().try_clone_to_owned().ok()?.into())
}

/// Without systemd, it does nothing. If a message does not arrive, systemd says so itself.
pub(super) fn notify(message: u8) {
    let state = if message == READY { NotifyState::Ready } else { NotifyState::Watchdog };
    let _ = sd_notify::notify(&[state]);
}
