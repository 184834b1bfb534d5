//! When to run, and when to try again. Chance keeps a fleet from asking its store all at once.

use std::time::{Duration, Instant};

use super::config::MIN_INTERVAL;

const FIRST_RETRY: Duration = Duration::from_secs(1);
const LAST_RETRY: Duration = Duration::from_secs(60);

/// Something that is due at an interval.
pub(super) struct Timer {
    pub due: Instant,
    interval: Duration,
}

impl Timer {
    /// It is first due at a random time within one interval, but not right away.
    pub(super) fn with_offset(interval: Duration) -> Self {
        Self { due: Instant::now() + between(MIN_INTERVAL.min(interval), interval), interval }
    }

    /// Returns whether it is due, and then moves it on. Times that a long run has covered are left out.
    pub(super) fn take(&mut self) -> bool {
        let now = Instant::now();
        let is_due = self.due <= now;
        if is_due {
            let next = self.due + self.interval;
            self.due = if next > now { next } else { now + self.interval };
        }
        is_due
    }
}

/// Something that has failed, and is tried again after a pause that doubles.
#[derive(Default)]
pub(super) struct Retry {
    /// `None` after a success.
    pub due: Option<Instant>,
    pause: Duration,
}

impl Retry {
    pub(super) fn note(&mut self, has_succeeded: bool) {
        if has_succeeded {
            *self = Self::default();
            return;
        }
        self.pause = (self.pause * 2).clamp(FIRST_RETRY, LAST_RETRY);
        self.due = Some(Instant::now() + between(self.pause / 2, self.pause));
    }

    pub(super) fn is_due(&self) -> bool {
        self.due.is_some_and(|due| due <= Instant::now())
    }
}

fn between(least: Duration, most: Duration) -> Duration {
    least + most.saturating_sub(least).mul_f64(fastrand::f64())
}
