//! Measures CPU time and memory.

use std::fs;
use std::time::{Duration, Instant};

/// Measures this thread's CPU time, which machine load does not distort. Falls back to wall time.
#[derive(Clone, Copy, Debug)]
pub struct Stopwatch {
    wall: Instant,
    cpu: Option<Duration>,
}

impl Stopwatch {
    /// Starts measuring.
    pub fn start() -> Self {
        Self { wall: Instant::now(), cpu: cpu_time() }
    }

    /// Returns the time used since [`Stopwatch::start`].
    pub fn elapsed(self) -> Duration {
        match (cpu_time(), self.cpu) {
            (Some(now), Some(then)) => now.saturating_sub(then),
            _ => self.wall.elapsed(),
        }
    }
}

fn cpu_time() -> Option<Duration> {
    let text = fs::read_to_string("/proc/self/schedstat").ok()?;
    text.split(' ').next()?.parse().ok().map(Duration::from_nanos)
}

/// Returns the peak resident size in KiB, if the system reports it.
pub fn peak_memory() -> Option<u64> {
    status_field("VmHWM:")
}

/// Returns the current resident size in KiB, if the system reports it.
pub fn resident_memory() -> Option<u64> {
    status_field("VmRSS:")
}

fn status_field(name: &str) -> Option<u64> {
    let text = fs::read_to_string("/proc/self/status").ok()?;
    let line = text.lines().find(|line| line.starts_with(name))?;
    line.split_ascii_whitespace().nth(1)?.parse().ok()
}
