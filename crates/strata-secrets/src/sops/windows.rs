//! Runs a child with a thread for each pipe, because pipes cannot be polled on Windows.
//!
//! Nothing joins the threads: a grandchild that inherited a pipe could block them forever.

use std::io::{Read as _, Write as _};
use std::process::{Child, ChildStdout, Command};
use std::sync::mpsc;
use std::thread;

use zeroize::Zeroizing;

use super::{CHUNK, PAUSE, SopsError, TICK, Timer};
use crate::secret::SecretBuffer;

type Output = Result<Zeroizing<Vec<u8>>, SopsError>;

pub(super) fn run(command: &mut Command, input: &[u8], limit: u64, timer: &Timer<'_>) -> Output {
    let mut child = command.spawn().map_err(SopsError::not_started)?;
    let output = exchange(&mut child, input.to_vec(), limit, timer);
    // This fails only if the child has already exited.
    let _ = child.kill();
    output
}

fn exchange(child: &mut Child, input: Vec<u8>, limit: u64, timer: &Timer<'_>) -> Output {
    let mut stdin = child.stdin.take().expect("it is piped");
    let stdout = child.stdout.take().expect("it is piped");
    let (sender, receiver) = mpsc::channel();
    // The child does not have to read its input.
    thread::spawn(move || stdin.write_all(&input));
    thread::spawn(move || sender.send(read(stdout, limit)));
    let plain = loop {
        if let Ok(plain) = receiver.recv_timeout(TICK.min(timer.remaining(false)?)) {
            break plain?;
        }
    };
    loop {
        let remaining = timer.remaining(false)?;
        match child.try_wait()? {
            Some(status) if status.success() => return Ok(plain),
            Some(status) => return Err(SopsError::Failed(status)),
            None => thread::sleep(PAUSE.min(remaining)),
        }
    }
}

fn read(mut pipe: ChildStdout, limit: u64) -> Output {
    let (mut plain, mut chunk) = (SecretBuffer::default(), Zeroizing::new(vec![0; CHUNK]));
    while plain.len() <= limit {
        match pipe.read(&mut chunk)? {
            0 => return Ok(plain.into_bytes()),
            length => plain.extend(&chunk[..length]),
        }
    }
    Err(SopsError::TooMuch(limit))
}
