//! Runs programs on the host, or in `chroot` for an image.
//!
//! Each program gets its own process group, so Ctrl-C does not reach it and a timeout ends its
//! children too. Programs that may change the host write to an unnamed file instead of a pipe. They
//! survive if Strata is killed, and a daemon that keeps the file open does not hold up the run.

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Seek as _, Write as _};
use std::os::unix::fs::FileExt as _;
use std::os::unix::process::{CommandExt as _, ExitStatusExt as _};
use std::path::{Path, PathBuf};
use std::process::{self, Child, ExitStatus, Stdio};
use std::sync::mpsc;
use std::time::Duration;
use std::{env, thread};

use rustix::process::{Pid, Signal, geteuid, kill_process_group};

use super::{FileKind, Files, Host};
use crate::change::{Context as _, Problem, Result};
use crate::properties::Properties;
use crate::secret::{HIDDEN, Text};

/// The search path of `ccm` (vector `exec/environment-inherited`).
const PATH: &str = "/usr/bin:/bin:/usr/sbin:/sbin:/usr/local/bin:/usr/local/sbin";

/// The number of lines shown after a failure.
const FAILURE_LINES: usize = 20;

/// Only the end of a longer output is kept.
const MAX_OUTPUT_BYTES: u64 = 1 << 20;

#[derive(Clone, Default)]
pub(crate) struct Command {
    /// The program and its arguments.
    pub(crate) words: Vec<String>,
    pub(crate) environment: Vec<(String, String)>,
    pub(crate) directory: Option<PathBuf>,
    /// Zero is no timeout, as in `ccm`.
    pub(crate) timeout: Option<Duration>,
    pub(crate) hides_output: bool,
    /// The command as the source has it. Strata's own commands have none, and inherit its environment.
    pub(crate) written: Option<Text>,
    input: Option<Vec<u8>>,
}

/// The result of a program that exited by itself.
pub(crate) struct Output {
    pub(crate) status: i32,
    /// Standard output. [`Host::run`] includes standard error.
    pub(crate) text: String,
    pub(crate) errors: String,
    name: String,
    is_hidden: bool,
}

impl Command {
    /// A program that Strata starts on its own account. Never pass it a secret as an argument.
    pub(crate) fn system(program: &str) -> Self {
        Self::default().args([program])
    }

    /// Splits a command line into words, or hands it to `/bin/sh`.
    pub(crate) fn parse(line: Text, is_shell: bool) -> Result<Self, &'static str> {
        let shell = || Self::default().args(["/bin/sh", "-c"]);
        let command = match (is_shell, line.is_secret) {
            (false, _) => Self::default().args(strata_ccm::words::split(line.reveal())?),
            (true, false) => shell().args([line.reveal()]),
            // Other users can read a process's arguments, but not its environment.
            (true, true) => shell()
                .args(["eval \"unset STRATA_SCRIPT; $STRATA_SCRIPT\""])
                .env("STRATA_SCRIPT", line.reveal()),
        };
        Ok(Self { hides_output: line.is_secret, written: Some(line), ..command })
    }

    pub(crate) fn read(p: &mut Properties<'_>, name: &'static str, is_shell: bool) -> Option<Self> {
        let invalid = |reason| format!("`{name}` is not a valid command: {reason}");
        Self::parse(p.text(name)?, is_shell)
            .map_err(|reason| p.invalid(name, invalid(reason), "quote its words as in a shell"))
            .ok()
    }

    pub(crate) fn args(mut self, arguments: impl IntoIterator<Item: Into<String>>) -> Self {
        self.words.extend(arguments.into_iter().map(Into::into));
        self
    }

    pub(crate) fn env(mut self, name: &str, value: &str) -> Self {
        self.environment.push((name.to_owned(), value.to_owned()));
        self
    }

    pub(crate) fn stdin(self, input: impl Into<Vec<u8>>) -> Self {
        Self { input: Some(input.into()), ..self }
    }

    pub(crate) fn is_secret(&self) -> bool {
        self.written.as_ref().is_some_and(|line| line.is_secret)
    }

    fn program(&self) -> &str {
        self.words.first().map_or("", String::as_str)
    }

    /// The program's name for messages.
    fn name(&self) -> &str {
        if self.is_secret() { HIDDEN } else { self.program() }
    }

    fn working_directory(&self) -> &Path {
        self.directory.as_deref().unwrap_or(Path::new("/"))
    }

    /// `status` is `None` after a timeout.
    fn finish(&self, status: Option<ExitStatus>, text: &[u8], errors: &[u8]) -> Result<Output> {
        let [text, errors] =
            [text, errors].map(|bytes| String::from_utf8_lossy(bytes).into_owned());
        let name = self.name().to_owned();
        let output = Output { status: 0, text, errors, name, is_hidden: self.hides_output };
        let Some(status) = status else {
            let timeout = self.timeout.unwrap_or_default();
            return Err(output.problem(&format!("timed out after {timeout:?}")));
        };
        let signal = status.signal().unwrap_or_default();
        match status.code() {
            Some(status) => Ok(Output { status, ..output }),
            None => Err(output.problem(&format!("was killed by signal {signal}"))),
        }
    }
}

impl Output {
    /// Fails unless the status is 0.
    pub(crate) fn success(self) -> Result<Self> {
        if self.status == 0 { Ok(self) } else { Err(self.failure()) }
    }

    pub(crate) fn failure(&self) -> Problem {
        self.problem(&format!("exited with status {}", self.status))
    }

    /// Returns the lines that may be shown.
    pub(crate) fn lines(&self) -> Vec<String> {
        let lines = self.text.lines().chain(self.errors.lines());
        if self.is_hidden {
            return lines.take(1).map(|_| HIDDEN.to_owned()).collect();
        }
        lines.map(str::to_owned).collect()
    }

    fn problem(&self, ending: &str) -> Problem {
        let mut output = self.lines();
        output.drain(..output.len().saturating_sub(FAILURE_LINES));
        Problem { output, ..Problem::new(format!("`{}` {ending}", self.name)) }
    }
}

impl Host {
    /// Whether a program for [`Command::system`] is installed.
    pub(crate) fn has_program(&self, name: &str) -> bool {
        find(&self.files, name, &self.search_path(&Command::system(name)), Path::new("/")).is_some()
    }

    /// Finds a command's program. Fails if the command cannot start.
    pub(crate) fn locate(&self, command: &Command) -> Result<PathBuf> {
        if self.is_image() && !geteuid().is_root() {
            let problem = Problem::certain("only root can run programs in `--root`");
            return Err(problem.help("run Strata as root"));
        }
        let directory = self.files.target(command.working_directory())?;
        if !directory.is_directory() {
            return Err(directory.is_not("a directory").help("create it first, or change `cwd`"));
        }
        let found =
            find(&self.files, command.program(), &self.search_path(command), &directory.path);
        found.ok_or_else(|| {
            Problem::new(format!("cannot find an executable program `{}`", command.name())).help(
                match command.written {
                    Some(_) => "install it first, or give its full path",
                    None => "install it, or add its directory to `PATH`",
                },
            )
        })
    }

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

    fn search_path(&self, command: &Command) -> OsString {
        match command.environment.iter().rfind(|(name, _)| name == "PATH") {
            Some((_, path)) => path.into(),
            None if command.written.is_some() => PATH.into(),
            None if self.is_image() => extended_path(),
            None => env::var_os("PATH").unwrap_or_else(|| PATH.into()),
        }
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
    let program = find(&Files::new("/".into()), "chroot", &extended_path(), Path::new("/"));
    let program = program.ok_or_else(|| Problem::certain("`--root` needs the program `chroot`"))?;
    let mut process = process::Command::new(program);
    process.arg(root).env_remove("TMPDIR");
    let directory = command.working_directory();
    if directory != Path::new("/") {
        process.args(["/bin/sh", "-c", "cd \"$0\" && exec \"$@\""]).arg(directory);
    }
    Ok(process)
}

fn extended_path() -> OsString {
    let inherited = env::var_os("PATH").filter(|path| !path.is_empty());
    inherited.map_or_else(|| PATH.into(), |path| [path, PATH.into()].join(":".as_ref()))
}

fn find(files: &Files, program: &str, path: &OsString, directory: &Path) -> Option<PathBuf> {
    let is_program = |path: &PathBuf| {
        let metadata = files.target(path).ok().and_then(|entry| entry.metadata);
        metadata.is_some_and(|m| m.kind == FileKind::File && m.attributes.mode & 0o111 != 0)
    };
    if program.contains('/') {
        return Some(directory.join(program)).filter(is_program);
    }
    env::split_paths(path).map(|entry| directory.join(entry).join(program)).find(is_program)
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
