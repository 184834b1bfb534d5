//! Runs programs on the host, or in `chroot` for an image.
//!
//! Each program gets its own process group, so Ctrl-C does not reach it and a timeout ends its
//! children too. Programs that may change the host write to an unnamed file instead of a pipe. They
//! survive if Strata is killed, and a daemon that keeps the file open does not hold up the run.

use std::fs::File;
use std::io::{self, Seek as _, Write as _};
use std::os::unix::fs::FileExt as _;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{self, Child, ExitStatus, Stdio};
use std::sync::mpsc;
use std::time::Duration;
use std::{env, thread};

use rustix::process::{Pid, Signal, geteuid, kill_process_group};

use super::locate::{PATH, extended_path, own_program};
use super::{Command, Host, Output};
use crate::change::{Context as _, Problem, Result};

/// Only the end of a longer output is kept.
const MAX_OUTPUT_BYTES: u64 = 1 << 20;

impl Host {
    /// Runs a program that may change the host.
    pub(crate) fn run(&self, command: &Command) -> Result<Output> {
        let mut process = self.process(command).map_err(Problem::harmless)?;
        let mut run = || -> io::Result<_> {
            let log = tempfile::tempfile().or_else(|_| memory_file())?;
            rustix::fs::fcntl_setfl(&log, rustix::fs::OFlags::APPEND)?;
            let child = process.stdout(log.try_clone()?).stderr(log.try_clone()?).spawn()?;
            Ok((wait(child, command.timeout)?, tail(&log)?))
        };
        let (status, text) = run().or_cannot("run", Path::new(command.name()))?;
        command.finish(status, &text, &[])
    }

    /// Runs a program that only reports, and returns its whole output. There is no timeout.
    pub(crate) fn query(&self, command: &Command) -> Result<Output> {
        self.query_with(command, |mut process| process.output())
    }

    /// Like [`Self::query`], but `run` starts the process.
    pub(crate) fn query_with(
        &self,
        command: &Command,
        run: impl FnOnce(process::Command) -> io::Result<process::Output>,
    ) -> Result<Output> {
        let output = run(self.process(command)?).or_cannot("run", Path::new(command.name()))?;
        command.finish(Some(output.status), &output.stdout, &output.stderr)
    }

    fn process(&self, command: &Command) -> Result<process::Command> {
        let (program, directory) = (self.locate(command)?, command.working_directory());
        let mut process;
        if let Some(root) = &self.options.root {
            process = chroot(root, command)?;
            process.arg(program);
        } else {
            process = process::Command::new(program);
            process.arg0(command.program()).current_dir(directory);
        }
        if command.written.is_some() {
            let home = env::home_dir().filter(|_| !geteuid().is_root());
            process.env_clear().env("PATH", PATH).env("LANG", "C");
            process.env("HOME", home.unwrap_or_else(|| "/root".into()));
        } else {
            // Strata parses the output. dpkg needs `sbin`, which cron leaves out.
            process.env("LC_ALL", "C").env_remove("LANGUAGE").env("PATH", extended_path());
        }
        let input = command.input.as_deref().map_or(Ok(Stdio::null()), input);
        process.stdin(input.or_cannot("run", Path::new(command.name()))?).process_group(0);
        process.args(&command.words[1..]).envs(command.environment.iter().cloned());
        Ok(process)
    }
}

/// Calling `chroot(2)` in the child would take `unsafe` code, so this uses the program.
fn chroot(root: &Path, command: &Command) -> Result<process::Command> {
    let program = own_program("chroot")
        .ok_or_else(|| Problem::certain("`--root` needs the program `chroot`"))?;
    let mut process = process::Command::new(program);
    process.arg(root).env_remove("TMPDIR");
    let directory = command.working_directory();
    if directory != Path::new("/") {
        process.args(["/bin/sh", "-c", "cd \"$0\" && exec \"$@\""]).arg(directory);
    }
    Ok(process)
}

/// Returns `None` after killing the process group at the timeout.
fn wait(mut child: Child, timeout: Option<Duration>) -> io::Result<Option<ExitStatus>> {
    let Some(timeout) = timeout.filter(|timeout| !timeout.is_zero()) else {
        return child.wait().map(Some);
    };
    let group = Pid::from_child(&child);
    let (sender, ended) = mpsc::channel();
    thread::spawn(move || sender.send(child.wait()));
    match ended.recv_timeout(timeout) {
        Ok(status) => status.map(Some),
        Err(_) => match kill_process_group(group, Signal::KILL) {
            Ok(()) | Err(rustix::io::Errno::SRCH) => Ok(None),
            Err(error) => Err(error.into()),
        },
    }
}

fn tail(log: &File) -> io::Result<Vec<u8>> {
    let length = log.metadata()?.len();
    let start = length.saturating_sub(MAX_OUTPUT_BYTES);
    let mut bytes = vec![0; (length - start) as usize];
    log.read_exact_at(&mut bytes, start)?;
    Ok(bytes)
}

fn input(bytes: &[u8]) -> io::Result<Stdio> {
    let mut file = memory_file()?;
    file.write_all(bytes)?;
    file.rewind()?;
    Ok(file.into())
}

/// Keeps passwords off the disk, and works without `/tmp`.
fn memory_file() -> io::Result<File> {
    #[cfg(target_os = "linux")]
    return Ok(rustix::fs::memfd_create("strata", rustix::fs::MemfdFlags::CLOEXEC)?.into());
    #[cfg(not(target_os = "linux"))]
    tempfile::tempfile()
}
