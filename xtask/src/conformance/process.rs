//! Builds `strata` and runs commands with a timeout.

use std::ffi::{OsStr, OsString};
use std::fs;
use std::io::Read;
use std::os::unix::process::{CommandExt as _, ExitStatusExt as _};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::OnceLock;
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use rayon::prelude::*;
use serde_json::Value as Json;

pub(super) struct Call<'a> {
    pub(super) program: &'a Path,
    pub(super) arguments: &'a [String],
    pub(super) directory: &'a Path,
    /// More variables than every test has.
    pub(super) environment: &'a [(OsString, OsString)],
    /// An octal umask, or `None` to inherit it.
    pub(super) umask: Option<&'a str>,
    /// The time in which `program` itself waits for a processor does not count. That of its
    /// children does, so a script needs a generous limit.
    pub(super) limit: Duration,
}

pub(super) struct Finished {
    pub(super) status: ExitStatus,
    pub(super) stdout: String,
    pub(super) stderr: String,
    pub(super) elapsed: Duration,
}

impl Finished {
    /// Describes the exit status or signal.
    pub(super) fn describe_status(&self) -> String {
        match (self.status.code(), self.status.signal()) {
            (Some(code), _) => format!("status {code}"),
            (None, Some(signal)) => format!("signal {signal}"),
            (None, None) => "no status".to_owned(),
        }
    }
}

impl Call<'_> {
    /// Runs the command. Fails if it cannot start or times out.
    pub(super) fn run(&self) -> Result<Finished, String> {
        let started = Instant::now();
        let mut child = self.command().spawn().map_err(|e| format!("cannot start: {e}"))?;
        let stdout = drain(child.stdout.take());
        let stderr = drain(child.stderr.take());
        let Some(status) = self.wait(&mut child, started)? else {
            kill_group(&mut child);
            return Err(format!("timed out after {} s", self.limit.as_secs()));
        };
        let elapsed = started.elapsed();
        let (Some(stdout), Some(stderr)) = (received(&stdout), received(&stderr)) else {
            kill_group(&mut child);
            return Err(
                "the command exited, but a child process still holds its output open".to_owned()
            );
        };
        Ok(Finished { status, stdout, stderr, elapsed })
    }

    fn command(&self) -> Command {
        let mut command = match self.umask {
            None => strata_testing::command(self.program),
            // `Command` cannot set a umask.
            Some(umask) => {
                let mut shell = strata_testing::command("/bin/sh");
                shell.args(["-c", r#"umask "$0"; exec "$@""#, umask]).arg(self.program);
                shell
            }
        };
        command
            .args(self.arguments)
            .current_dir(self.directory)
            .envs(
                self.environment.iter().map(|(name, value)| (name.as_os_str(), value.as_os_str())),
            )
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .process_group(0);
        command
    }

    fn wait(&self, child: &mut Child, started: Instant) -> Result<Option<ExitStatus>, String> {
        let mut pause = Duration::from_micros(200);
        loop {
            if let Some(status) = child.try_wait().map_err(|e| e.to_string())? {
                return Ok(Some(status));
            }
            let elapsed = started.elapsed();
            if elapsed > self.limit && elapsed > self.limit + time_in_queue(child) {
                return Ok(None);
            }
            thread::sleep(pause);
            pause = (pause * 2).min(Duration::from_millis(20));
        }
    }
}

/// Returns the longest time that one of a process's threads has waited for a processor. Only Linux tells it.
///
/// Beside the other suites and a build, a case of seven seconds can take over a minute.
fn time_in_queue(child: &Child) -> Duration {
    let threads = fs::read_dir(format!("/proc/{}/task", child.id())).into_iter().flatten();
    let nanoseconds = threads.filter_map(|thread| {
        let figures = fs::read_to_string(thread.ok()?.path().join("schedstat")).ok()?;
        figures.split(' ').nth(1)?.parse().ok()
    });
    Duration::from_nanos(nanoseconds.max().unwrap_or_default())
}

/// Runs cases on more threads than there are cores, because many of them wait for a server or a timeout.
pub(super) fn in_parallel<C: Sync, R: Send>(
    cases: &[C],
    run: impl Fn(&C) -> R + Sync + Send,
) -> Result<Vec<R>, String> {
    let threads = 2 * thread::available_parallelism().map_or(1, usize::from);
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build();
    let pool = pool.map_err(|error| error.to_string())?;
    let name = thread::current().name().unwrap_or_default().to_owned();
    let run = |case| strata_testing::as_test(&name, || run(case));
    Ok(pool.install(|| cases.par_iter().with_max_len(1).map(run).collect()))
}

/// Reads a stream on another thread, so that the pipe never fills up.
fn drain(stream: Option<impl Read + Send + 'static>) -> Receiver<Vec<u8>> {
    let (send, receive) = mpsc::channel();
    if let Some(mut stream) = stream {
        thread::spawn(move || {
            let mut bytes = Vec::new();
            // Keep partial output after an error. The receiver may have timed out.
            let _ = stream.read_to_end(&mut bytes);
            let _ = send.send(bytes);
        });
    }
    receive
}

/// Returns a stream's contents, or `None` if it stays open.
fn received(stream: &Receiver<Vec<u8>>) -> Option<String> {
    let bytes = stream.recv_timeout(Duration::from_secs(5)).ok()?;
    Some(String::from_utf8_lossy(&bytes).into_owned())
}

fn kill_group(child: &mut Child) {
    if let Ok(id) = i32::try_from(child.id()) {
        // The group may have exited already.
        let _ = killpg(Pid::from_raw(id), Signal::SIGKILL);
    }
    let _ = child.wait();
}

pub(super) fn variable(name: impl AsRef<OsStr>, value: impl AsRef<OsStr>) -> (OsString, OsString) {
    (name.as_ref().to_owned(), value.as_ref().to_owned())
}

static PROGRAM: OnceLock<Result<PathBuf, String>> = OnceLock::new();

/// Makes the suites run this executable instead of building one. Call it before any suite runs.
pub fn use_program(path: PathBuf) {
    PROGRAM.get_or_init(|| Ok(path));
}

/// Returns the path of `strata`, building it with xtask's own profile if needed. Set
/// `STRATA_PROGRAM` to use an existing executable.
pub(super) fn program() -> Result<PathBuf, String> {
    if let Some(path) = std::env::var_os("STRATA_PROGRAM") {
        return Ok(path.into());
    }
    PROGRAM.get_or_init(build).clone()
}

fn build() -> Result<PathBuf, String> {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let mut command = Command::new(cargo);
    command
        .args(["build", "--quiet", "--workspace", "--bin", "strata"])
        .args(["--message-format", "json-render-diagnostics"])
        .current_dir(env!("CARGO_MANIFEST_DIR"));
    if !cfg!(debug_assertions) {
        command.arg("--release");
    }
    let output = command.output().map_err(|e| format!("cannot run cargo: {e}"))?;
    if !output.status.success() {
        return Err(format!("cannot build strata: {}", String::from_utf8_lossy(&output.stderr)));
    }
    let stdout = String::from_utf8_lossy(&output.stdout);
    let messages = stdout.lines().filter_map(|line| serde_json::from_str::<Json>(line).ok());
    messages
        .filter(|message| message["target"]["name"] == "strata")
        .find_map(|message| message["executable"].as_str().map(PathBuf::from))
        .ok_or_else(|| "cargo did not report the path of strata".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_that_waits_or_spins_times_out() {
        for script in ["/bin/sleep 600", "while :; do :; done"] {
            let call = Call {
                program: Path::new("/bin/sh"),
                arguments: &["-c".to_owned(), script.to_owned()],
                directory: Path::new("/"),
                environment: &[],
                umask: None,
                limit: Duration::from_secs(1),
            };
            assert_eq!(call.run().err().as_deref(), Some("timed out after 1 s"), "{script}");
        }
    }
}
