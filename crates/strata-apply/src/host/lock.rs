//! The lock that keeps runs apart. The kernel releases it when the process ends (`flock(2)`).
//!
//! The file tells the next run what a killed one left behind. Its lines are the holder's process id,
//! the latest program that it started, and the paths of the latest resource that it changed.

use std::fs::{self, File, TryLockError};
use std::io::Read as _;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{process, thread};

use crate::Options;
use crate::problem::{Context as _, Problem, Result};

const POLL: Duration = Duration::from_millis(50);

/// How long to wait for the program of a killed run, on top of `--wait`. Nothing enforces its
/// timeout any more, so it must not block all later runs.
const ORPHAN_TIME: Duration = Duration::from_secs(3);

/// The first two lines are padded, so that each can be replaced by one write.
const LINE_BYTES: usize = 32;

pub(crate) struct Lock {
    file: File,
    /// The process id of a killed run's program that is still running.
    pub(crate) orphan: Option<String>,
    /// The paths next to which a killed run may have left a temporary file.
    pub(crate) unfinished: Vec<PathBuf>,
}

impl Lock {
    pub(crate) fn take(file: File, path: &Path, options: &Options) -> Result<Self> {
        let mut locked = Ok(());
        // The extra time lets the other run write its process id.
        let is_free = wait_until(options, 2 * POLL, || {
            locked = file.try_lock();
            !matches!(locked, Err(TryLockError::WouldBlock))
        });
        let mut bytes = Vec::new();
        (&file).read_to_end(&mut bytes).or_cannot("read", path)?;
        let text = String::from_utf8_lossy(&bytes);
        let mut lines = text.lines();
        let holder = lines.next().and_then(|pid| pid.trim().parse::<u32>().ok());
        if !is_free {
            let holder = holder.map_or_default(|pid| format!(" (process {pid})"));
            return Err(Problem::new(format!("another run{holder} holds `{}`", path.display()))
                .help("try again later, or wait with `--wait SECONDS`"));
        }
        locked.or_cannot("lock", path)?;
        write_line(&file, 0, &process::id().to_string());
        let program = lines.next().and_then(|line| line.trim().split_once(' '));
        let orphan = program.filter(|&(pid, start)| {
            !wait_until(options, ORPHAN_TIME, || start_time(pid).as_deref() != Some(start))
        });
        write_line(&file, 1, "");
        Ok(Self {
            file,
            orphan: orphan.map(|(pid, _)| pid.to_owned()),
            unfinished: lines.map(PathBuf::from).filter(|path| path.is_absolute()).collect(),
        })
    }

    pub(super) fn note_program(&self, pid: u32) {
        let start = start_time(&pid.to_string()).unwrap_or_default();
        write_line(&self.file, 1, &format!("{pid} {start}"));
    }

    /// The rest of a longer, earlier list may follow. That only widens the next run's search.
    pub(crate) fn note_paths(&self, paths: &[PathBuf]) {
        let lines: Vec<_> = paths.iter().map(|path| path.to_string_lossy() + "\n").collect();
        write_line(&self.file, 2, &lines.concat());
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        // Stale notes are harmless.
        let _ = self.file.set_len(0);
    }
}

fn write_line(file: &File, index: usize, text: &str) {
    let line = format!("{text:0$}\n", LINE_BYTES - 1);
    // The notes are hints. A full disk must not stop the run that would free it.
    let _ = file.write_all_at(line.as_bytes(), (index * LINE_BYTES) as u64);
}

fn wait_until(options: &Options, extra: Duration, mut is_done: impl FnMut() -> bool) -> bool {
    let start = Instant::now();
    while !is_done() {
        if start.elapsed() >= options.wait.saturating_add(extra) || options.is_interrupted() {
            return false;
        }
        thread::sleep(POLL);
    }
    true
}

/// Distinguishes a live process from a later one with its id (`proc_pid_stat(5)`, fields 3 and 22).
fn start_time(pid: &str) -> Option<String> {
    let stat = fs::read(format!("/proc/{pid}/stat")).ok()?;
    let stat = String::from_utf8_lossy(&stat);
    let mut fields = stat.rsplit_once(") ")?.1.split(' ');
    fields.next().filter(|state| *state != "Z")?;
    fields.nth(18).map(str::to_owned)
}
