//! Runs the step of a group on a host, or the command that reboots it.

use std::io::{self, Read as _, Seek as _};
use std::os::unix::process::CommandExt as _;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process_group};

/// The time for one step of a group. After it, the step is killed and fails.
const TIMEOUT: Duration = Duration::from_secs(600);
const POLL: Duration = Duration::from_millis(20);
const SHOWN_BYTES: u64 = 500;

/// Returns why it has failed, with the end of its output.
pub(super) fn run(command: &str, host: &str) -> Result<(), String> {
    try_run(command, host, ExitStatus::success).unwrap_or_else(|error| Err(cannot_run(&error)))
}

/// The shutdown may end the command with a signal, for which a shell exits with more than 128.
pub(super) fn reboot(command: &str) -> Result<(), String> {
    let is_success = |status: &ExitStatus| status.code().is_none_or(|code| code == 0 || code > 128);
    try_run(command, "", is_success).unwrap_or_else(|error| Err(cannot_run(&error)))
}

fn cannot_run(error: &io::Error) -> String {
    format!("cannot run `sh`: {error}")
}

fn try_run(
    command: &str,
    host: &str,
    is_success: fn(&ExitStatus) -> bool,
) -> io::Result<Result<(), String>> {
    // A pipe would stay open in a daemon that the command starts.
    let mut output = tempfile::tempfile()?;
    let mut shell = Command::new("sh");
    shell.args(["-c", command]).env("STRATA_HOST", host).current_dir("/").process_group(0);
    shell.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output.try_clone()?);
    let ending = match wait(shell.spawn()?)? {
        Some(status) if is_success(&status) => return Ok(Ok(())),
        Some(status) => status.to_string(),
        None => format!("no end after {} seconds", TIMEOUT.as_secs()),
    };
    let length = output.stream_position()?;
    output.seek(io::SeekFrom::Start(length.saturating_sub(SHOWN_BYTES)))?;
    let mut bytes = Vec::new();
    output.take(SHOWN_BYTES).read_to_end(&mut bytes)?;
    Ok(Err(format!("{ending}\n{}", String::from_utf8_lossy(&bytes).trim())))
}

/// Returns `None` after the timeout.
fn wait(mut child: Child) -> io::Result<Option<ExitStatus>> {
    let start = Instant::now();
    while start.elapsed() < TIMEOUT {
        if let Some(status) = child.try_wait()? {
            return Ok(Some(status));
        }
        thread::sleep(POLL);
    }
    kill_process_group(Pid::from_child(&child), Signal::KILL)?;
    child.wait().map(|_| None)
}
