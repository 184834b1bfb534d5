//! Tells systemd that the agent still makes progress (`sd_notify(3)`).
//!
//! One resource can take an hour, which is too long for `WatchdogSec`. So before each step the agent says how
//! long that may take, and a thread keeps the watchdog quiet until then.

use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use super::service::Service;

pub(super) struct Watchdog {
    deadline: Arc<Mutex<Instant>>,
}

impl Watchdog {
    /// Without systemd, it does nothing.
    pub(super) fn start(service: Arc<Service>) -> Self {
        let deadline = Arc::new(Mutex::new(Instant::now()));
        if let Some(limit) = service.watchdog_limit() {
            let deadline = Arc::downgrade(&deadline);
            thread::spawn(move || {
                while let Some(deadline) = deadline.upgrade() {
                    if Instant::now() <= *deadline.lock().unwrap_or_else(PoisonError::into_inner) {
                        service.keep_alive();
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
