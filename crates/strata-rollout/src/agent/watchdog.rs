//! Tells systemd that the agent is ready, and that it still makes progress (`sd_notify(3)`).
//!
//! One resource can take an hour, which is too long for `WatchdogSec`. So before each step the agent says how
//! long that may take, and a thread keeps the watchdog quiet until then.

use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use sd_notify::NotifyState;

pub(super) struct Watchdog {
    deadline: Arc<Mutex<Instant>>,
}

impl Watchdog {
    /// Without systemd, it does nothing. If a message does not arrive, systemd says so itself.
    pub(super) fn start() -> Self {
        let deadline = Arc::new(Mutex::new(Instant::now()));
        let _ = sd_notify::notify(&[NotifyState::Ready]);
        if let Some(limit) = sd_notify::watchdog_enabled() {
            let deadline = Arc::downgrade(&deadline);
            thread::spawn(move || {
                while let Some(deadline) = deadline.upgrade() {
                    if Instant::now() <= *deadline.lock().unwrap_or_else(PoisonError::into_inner) {
                        let _ = sd_notify::notify(&[NotifyState::Watchdog]);
                    }
                    thread::sleep(limit / 3);
                }
            });
        }
        Self { deadline }
    }

    pub(super) fn allow(&self, time: Duration) {
        *self.deadline.lock().unwrap_or_else(PoisonError::into_inner) = Instant::now() + time;
    }
}
