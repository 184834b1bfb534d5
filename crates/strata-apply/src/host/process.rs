//! Runs programs on the host, or in `chroot` for an image.
//!
//! Each program gets its own process group, so Ctrl-C does not reach it and a timeout ends its
//! children too. Programs that may change the host write to an unnamed file, not to Strata. They
//! survive if Strata is killed, and a daemon that keeps the file open does not hold up the run.
//!
//! If a command leaves a daemon attached to its output, the run takes one second longer, and a
//! `cat` stays with the daemon.

use std::fs::File;
use std::io::{self, Seek as _, Write as _};
use std::os::fd::OwnedFd;
use std::os::unix::fs::FileExt as _;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{self, Child, ExitStatus, Stdio};
use std::sync::mpsc;
use std::time::Duration;
use std::{env, thread};

use rustix::process::{Pid, Signal, geteuid, kill_process, kill_process_group};

use super::locate::{PATH, extended_path, own_program};
use super::{Host, Output};
use crate::problem::{Context as _, Problem, Result};
use crate::schema::command::{Command, Login};

/// Only the end of a longer output is kept.
const MAX_OUTPUT_BYTES: u64 = 1 << 20;

/// How long to wait for the end of the output, which a daemon may keep open.
const RELAY_TIME: Duration = Duration::from_secs(1);

impl Host {
    /// Runs a program that may change the host.
    pub(crate) fn run(&self, command: &Command) -> Result<Output> {
        let process = self.process(command).map_err(Problem::harmless)?;
        let (status, text) =
            self.capture(command, process).or_cannot("run", Path::new(command.name()))?;
        command.finish(status, &text, &[])
    }

    /// Runs a program that only reports, and returns its whole output. There is no timeout.
    pub(crate) fn query(&self, command: &Command) -> Result<Output> {
        self.query_with(command, |mut process| process.output())
    }

    /// Runs a user's command that only reports. Unlike [`Self::run`], it keeps standard error apart.
    pub(crate) fn ask(&self, command: &Command) -> Result<Output> {
        let mut process = self.process(command)?;
        let mut capture = || {
            let [text, errors] = [memory_file()?, memory_file()?];
            let child = process.stdout(text.try_clone()?).stderr(errors.try_clone()?).spawn()?;
            let status = wait_or_kill(child, command.timeout)?;
            io::Result::Ok((status, text.metadata()?.len(), tail(&text)?, tail(&errors)?))
        };
        let (status, length, text, errors) =
            capture().or_cannot("run", Path::new(command.name()))?;
        if length > MAX_OUTPUT_BYTES {
            return Err(
                Problem::certain("it prints more than 1 MiB").help("print a digest instead")
            );
        }
        command.finish(status, &text, &errors)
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

    fn capture(
        &self,
        command: &Command,
        mut process: process::Command,
    ) -> io::Result<(Option<ExitStatus>, Vec<u8>)> {
        let log = tempfile::tempfile().or_else(|_| memory_file())?;
        rustix::fs::fcntl_setfl(&log, rustix::fs::OFlags::APPEND)?;
        let mut relay = command.written.as_ref().and_then(|_| relay(&log));
        let output: OwnedFd = match relay.as_mut().and_then(|relay| relay.stdin.take()) {
            Some(pipe) => {
                // `>/dev/stderr` opens the pipe again, which only its owner may do.
                if let Some(login) = &command.login {
                    std::os::unix::fs::fchown(&pipe, Some(login.uid), None)?;
                }
                pipe.into()
            }
            None => log.try_clone()?.into(),
        };
        let child = process.stdout(output.try_clone()?).stderr(output).spawn()?;
        if let Some(lock) = &self.lock {
            lock.note_program(child.id());
        }
        // Closes Strata's ends of the pipe.
        drop(process);
        let status = wait_or_kill(child, command.timeout)?;
        if let Some(relay) = relay {
            wait(relay, RELAY_TIME)?;
        }
        Ok((status, tail(&log)?))
    }

    fn process(&self, command: &Command) -> Result<process::Command> {
        let mut process = self.launcher(command)?;
        if command.written.is_some() {
            let home = env::home_dir().filter(|_| !geteuid().is_root());
            process.env_clear().env("PATH", PATH).env("LANG", "C");
            process.env("HOME", home.unwrap_or_else(|| "/root".into()));
        } else {
            // Strata parses the output. dpkg needs `sbin`, which cron leaves out.
            process.env("LC_ALL", "C").env_remove("LANGUAGE").env("PATH", extended_path());
        }
        if self.is_image() {
            process.env_remove("TMPDIR");
        }
        if self.needs_script(command) {
            process.env("STRATA_CWD", command.working_directory());
        }
        let input = command.input.as_deref().map_or(Ok(Stdio::null()), input);
        process.stdin(input.or_cannot("run", Path::new(command.name()))?);
        process.args(&command.words[1..]);
        for (at, (name, value)) in command.environment.iter().enumerate() {
            if is_held_back(command, name) {
                process.env(format!("STRATA_{at}"), format!("{name}={value}"));
            } else {
                process.env(name, value);
            }
        }
        Ok(process)
    }

    /// Whether [`script`] has to finish the setup, after a change of root or user.
    fn needs_script(&self, command: &Command) -> bool {
        command.login.is_some() || self.is_image() && command.working_directory() != Path::new("/")
    }

    /// Calling `setsid(2)`, `chroot(2)` or `setgroups(2)` in the child would take `unsafe` code, so
    /// programs do it.
    fn launcher(&self, command: &Command) -> Result<process::Command> {
        let program = self.locate(command)?;
        // A background group that reads from its terminal is stopped. Without one, it gets an error.
        let setsid = File::open("/dev/tty").ok().and_then(|_| own_program("setsid"));
        let mut wrappers = Vec::from_iter(setsid.clone());
        if let Some(root) = &self.options.root {
            let missing = || Problem::certain("`--root` needs the program `chroot`");
            wrappers.push(own_program("chroot").ok_or_else(missing)?);
            if let Some(Login { uid, gid, groups, .. }) = &command.login {
                // With `+`, GNU `chroot` takes a number as an id and looks up no name.
                let groups: Vec<_> = groups.iter().map(|gid| format!("+{gid}")).collect();
                wrappers.push(format!("--userspec=+{uid}:+{gid}").into());
                wrappers.push(format!("--groups={}", groups.join(",")).into());
            }
            wrappers.push(root.clone());
        } else if let Some(Login { name, gid, .. }) = &command.login {
            wrappers.push(self.setpriv()?);
            wrappers.push(format!("--reuid={name}").into());
            wrappers.push(format!("--regid={gid}").into());
            // This asks the name service too.
            wrappers.extend(["--init-groups", "--"].map(Into::into));
        }
        if self.needs_script(command) {
            wrappers.extend(["/bin/sh", "-c", &script(command), "sh"].map(Into::into));
        }
        let mut process = process::Command::new(wrappers.first().unwrap_or(&program));
        match wrappers.split_first() {
            None => process.arg0(command.program()),
            // They search `PATH` too. The full path could show a sensitive `cwd` or `path`.
            Some((_, arguments)) => process.args(arguments).arg(command.program()),
        };
        if !self.is_image() {
            let is_early = !self.needs_script(command);
            process.current_dir(if is_early {
                command.working_directory()
            } else {
                Path::new("/")
            });
        }
        // `setsid` makes the group itself, and would fork if it already led one (`setsid(1)`).
        if setsid.is_none() {
            process.process_group(0);
        }
        Ok(process)
    }
}

/// Whether a variable reaches the command only through [`script`], under another name until then.
///
/// The programs before the change of user run as root, and must not load a library from an
/// `LD_LIBRARY_PATH` that the user can write to. A name that a shell cannot set means nothing to them.
fn is_held_back(command: &Command, name: &str) -> bool {
    command.login.is_some()
        && !name.starts_with(|c: char| c.is_ascii_digit())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}

/// Returns the shell script that enters the directory, sets the variables, and becomes the command.
///
/// Values come from the environment, because they may be secrets. If `cd` fails, the script ends by
/// a signal: an exit status would pass for the answer of a guard.
fn script(command: &Command) -> String {
    let mut lines = vec![r#"cd "$STRATA_CWD" || kill -9 $$; unset STRATA_CWD"#.to_owned()];
    for (at, (name, _)) in command.environment.iter().enumerate() {
        if is_held_back(command, name) {
            lines.push(format!(r#"export "$STRATA_{at}"; unset STRATA_{at}"#));
        }
    }
    lines.push(r#"exec "$@""#.to_owned());
    lines.join("; ")
}

/// Puts a pipe before the log if possible, because `>/dev/stderr` in a script truncates a file.
fn relay(log: &File) -> Option<Child> {
    let mut cat = process::Command::new("/bin/cat");
    cat.stdin(Stdio::piped()).stdout(log.try_clone().ok()?).stderr(Stdio::null());
    cat.env_clear().current_dir("/").process_group(0).spawn().ok()
}

/// Returns `None` after killing the process group at the timeout.
fn wait_or_kill(mut child: Child, timeout: Option<Duration>) -> io::Result<Option<ExitStatus>> {
    let Some(timeout) = timeout.filter(|timeout| !timeout.is_zero()) else {
        return child.wait().map(Some);
    };
    let pid = Pid::from_child(&child);
    if let Some(status) = wait(child, timeout)? {
        return Ok(Some(status));
    }
    // `setsid` may not have made the group yet.
    match kill_process_group(pid, Signal::KILL).or_else(|_| kill_process(pid, Signal::KILL)) {
        Ok(()) | Err(rustix::io::Errno::SRCH) => Ok(None),
        Err(error) => Err(error.into()),
    }
}

fn wait(mut child: Child, limit: Duration) -> io::Result<Option<ExitStatus>> {
    let (sender, ended) = mpsc::channel();
    thread::Builder::new().spawn(move || sender.send(child.wait()))?;
    ended.recv_timeout(limit).ok().transpose()
}

/// Returns the end of the output. If that is not all, a first line says how much is missing.
fn tail(log: &File) -> io::Result<Vec<u8>> {
    let length = log.metadata()?.len();
    let start = length.saturating_sub(MAX_OUTPUT_BYTES);
    let mut bytes = vec![0; (length - start) as usize];
    log.read_exact_at(&mut bytes, start)?;
    if start == 0 {
        return Ok(bytes);
    }
    let mut output = format!("(the first {start} bytes of the output are left out)\n").into_bytes();
    output.append(&mut bytes);
    Ok(output)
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_output_says_how_much_is_missing() {
        let log = tempfile::tempfile().unwrap();
        log.set_len(MAX_OUTPUT_BYTES).unwrap();
        assert_eq!(tail(&log).unwrap().len() as u64, MAX_OUTPUT_BYTES);
        log.set_len(MAX_OUTPUT_BYTES + 5).unwrap();
        assert!(
            tail(&log).unwrap().starts_with(b"(the first 5 bytes of the output are left out)\n")
        );
    }
}
