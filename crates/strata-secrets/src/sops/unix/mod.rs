//! Runs a child in its own process group, writes its input and reads its output.
//!
//! One thread polls non-blocking pipes. With a thread per pipe, a grandchild that inherited a pipe
//! could block that thread forever.

mod group;
mod terminal;

use std::io::{self, Read, Write};
use std::os::fd::{AsFd, BorrowedFd};
use std::os::unix::process::ExitStatusExt as _;
use std::process::{ChildStdin, Command};
use std::sync::atomic::Ordering;
use std::time::Duration;

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::fs::{OFlags, fcntl_getfl, fcntl_setfl};
use rustix::process::Signal;
use zeroize::Zeroizing;

use super::{CHUNK, PAUSE, SopsError, TICK, Timer};
use crate::secret::SecretBuffer;

use group::{Group, State};
use terminal::Terminal;

pub(super) fn run(
    command: &mut Command,
    input: &[u8],
    limit: u64,
    timer: &Timer<'_>,
) -> Result<Zeroizing<Vec<u8>>, SopsError> {
    let mut group = Group::start(command).map_err(SopsError::not_started)?;
    let plain = exchange(&mut group, input, limit, timer)?;
    let status = group.end()?;
    if status.signal() == Some(Signal::INT.as_raw()) {
        // Ctrl-C reaches only the foreground group, but the user means to stop the whole run.
        timer.interrupt.store(true, Ordering::Relaxed);
        return Err(SopsError::Interrupted);
    }
    if status.success() { Ok(plain) } else { Err(SopsError::Failed(status)) }
}

/// Returns the child's output after it has closed the pipe and exited. The child does not have to
/// read its input.
fn exchange(
    group: &mut Group,
    input: &[u8],
    limit: u64,
    timer: &Timer<'_>,
) -> Result<Zeroizing<Vec<u8>>, SopsError> {
    let (stdin, mut stdout) = group.take_pipes()?;
    set_nonblocking(stdin.as_fd())?;
    set_nonblocking(stdout.as_fd())?;
    let mut feed = Some(Feed { pipe: stdin, rest: input });
    let mut plain = SecretBuffer::default();
    let mut chunk = Zeroizing::new(vec![0; CHUNK]);
    let mut terminal = Terminal::default();
    loop {
        let remaining = timer.remaining(terminal.prompted)?;
        wait(stdout.as_fd(), feed.as_ref().map(|feed| feed.pipe.as_fd()), remaining)?;
        terminal.serve(group)?;
        feed = match feed {
            Some(feed) => feed.step()?,
            None => None,
        };
        match unless_blocked(stdout.read(&mut chunk))? {
            Some(0) => break,
            Some(len) => plain.extend(&chunk[..len]),
            None => {}
        }
        if plain.len() > limit {
            return Err(SopsError::TooMuch(limit));
        }
    }
    drop(feed);
    let mut pause = Duration::from_micros(100);
    while !matches!(group.state()?, State::Ended) {
        terminal.serve(group)?;
        std::thread::sleep(pause.min(timer.remaining(terminal.prompted)?));
        pause = PAUSE.min(pause * 2);
    }
    Ok(plain.into_bytes())
}

struct Feed<'a> {
    pipe: ChildStdin,
    rest: &'a [u8],
}

impl Feed<'_> {
    /// Writes as much as the pipe accepts. Closes it and returns `None` when the input or the
    /// reader is gone.
    fn step(mut self) -> io::Result<Option<Self>> {
        match unless_blocked(self.pipe.write(self.rest)) {
            Ok(written) => self.rest = &self.rest[written.unwrap_or(0)..],
            Err(error) if error.kind() == io::ErrorKind::BrokenPipe => return Ok(None),
            Err(error) => return Err(error),
        }
        Ok((!self.rest.is_empty()).then_some(self))
    }
}

fn set_nonblocking(pipe: BorrowedFd<'_>) -> io::Result<()> {
    Ok(fcntl_setfl(pipe, fcntl_getfl(pipe)? | OFlags::NONBLOCK)?)
}

/// Returns `None` if the operation should be retried.
fn unless_blocked(done: io::Result<usize>) -> io::Result<Option<usize>> {
    match done {
        Ok(len) => Ok(Some(len)),
        Err(e) if matches!(e.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::Interrupted) => {
            Ok(None)
        }
        Err(error) => Err(error),
    }
}

/// Waits at most one [`TICK`] for a pipe to become ready.
fn wait(
    output: BorrowedFd<'_>,
    input: Option<BorrowedFd<'_>>,
    remaining: Duration,
) -> io::Result<()> {
    let mut pipes = vec![PollFd::from_borrowed_fd(output, PollFlags::IN)];
    pipes.extend(input.map(|input| PollFd::from_borrowed_fd(input, PollFlags::OUT)));
    let tick = Timespec::try_from(remaining.min(TICK)).map_err(io::Error::other)?;
    match poll(&mut pipes, Some(&tick)) {
        Ok(_) | Err(rustix::io::Errno::INTR) => Ok(()),
        Err(error) => Err(error.into()),
    }
}
