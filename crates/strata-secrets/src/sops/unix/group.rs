//! Runs a child in its own process group.

use std::io;
use std::os::unix::process::CommandExt as _;
use std::process::{Child, ChildStdin, ChildStdout, Command, ExitStatus, Stdio};

use rustix::io::Errno;
use rustix::process::{Pid, Signal, WaitId, WaitIdOptions, kill_process_group, waitid};

/// Kills its process group when its standard input closes, which happens when we exit. Ignores
/// signals sent to the group, as they are meant for the child.
const GUARD: &str = "trap '' HUP INT QUIT TERM TSTP TTIN TTOU; read -r nothing; kill -KILL 0";

/// A child in a new process group. Dropping this kills the group and reaps the child. If we die
/// first, a guard process kills the group.
pub(super) struct Group {
    child: Child,
    /// The group leader, a shell that runs [`GUARD`]. If there is no shell, the child leads the
    /// group unguarded.
    guard: Option<Child>,
    /// Once the leader is reaped, another process can reuse its id.
    reaped: bool,
}

pub(super) enum State {
    Running,
    /// Stopped by this signal.
    Stopped(i32),
    Ended,
}

impl Group {
    pub(super) fn start(command: &mut Command) -> io::Result<Self> {
        let guard = Command::new("/bin/sh")
            .args(["-c", GUARD])
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0)
            .spawn();
        let guard = guard.ok();
        let group = guard.as_ref().map_or(0, |guard| Pid::from_child(guard).as_raw_nonzero().get());
        match command.process_group(group).spawn() {
            Ok(child) => Ok(Self { child, guard, reaped: false }),
            Err(error) => {
                if let Some(mut guard) = guard {
                    guard.kill()?;
                    guard.wait()?;
                }
                Err(error)
            }
        }
    }

    pub(super) fn take_pipes(&mut self) -> io::Result<(ChildStdin, ChildStdout)> {
        let pipes = self.child.stdin.take().zip(self.child.stdout.take());
        pipes.ok_or_else(|| io::ErrorKind::BrokenPipe.into())
    }

    /// Does not reap the child. That keeps its id reserved, so killing the group cannot hit an
    /// unrelated process.
    pub(super) fn state(&self) -> io::Result<State> {
        let options = WaitIdOptions::EXITED
            | WaitIdOptions::STOPPED
            | WaitIdOptions::NOHANG
            | WaitIdOptions::NOWAIT;
        match waitid(WaitId::Pid(Pid::from_child(&self.child)), options) {
            Ok(None) | Err(Errno::INTR) => Ok(State::Running),
            Ok(Some(status)) => Ok(status.stopping_signal().map_or(State::Ended, State::Stopped)),
            Err(error) => Err(error.into()),
        }
    }

    /// Kills the rest of the group and returns the exit status. Call this after the child has
    /// exited.
    pub(super) fn end(mut self) -> io::Result<ExitStatus> {
        self.kill_and_reap()
    }

    pub(super) fn id(&self) -> Pid {
        Pid::from_child(self.guard.as_ref().unwrap_or(&self.child))
    }

    fn kill_and_reap(&mut self) -> io::Result<ExitStatus> {
        // Kill before reaping, while the id is still ours. The group may already be gone, and other
        // errors have no remedy.
        let _ = kill_process_group(self.id(), Signal::KILL);
        self.reaped = true;
        if let Some(guard) = &mut self.guard {
            guard.wait()?;
        }
        self.child.wait()
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        if !self.reaped {
            // A destructor cannot report errors.
            let _ = self.kill_and_reap();
        }
    }
}
