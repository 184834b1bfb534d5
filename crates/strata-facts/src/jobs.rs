//! Runs work that may hang on its own thread, and abandons the thread on timeout.

use std::collections::BTreeSet;
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Instant;

/// The names of the running jobs.
///
/// A thread blocked in the kernel cannot be killed, so a job is never restarted while it still
/// runs. A dead mount then costs one thread, however often facts are gathered.
#[derive(Clone, Debug, Default)]
pub(crate) struct Jobs(Arc<Mutex<BTreeSet<String>>>);

pub(crate) struct Job<T>(Result<Receiver<T>, JobError>);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum JobError {
    TimedOut,
    /// Not started, because an earlier job with the same name is still running.
    StillRunning,
    /// The job panicked, or its thread could not be spawned.
    Failed(String),
}

impl Jobs {
    /// Starts a job unless one with the same name is running.
    pub(crate) fn start<T: Send + 'static>(
        &self,
        name: &str,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Job<T> {
        if !self.names().insert(name.to_owned()) {
            return Job(Err(JobError::StillRunning));
        }
        let running = Running { jobs: self.clone(), name: name.to_owned() };
        let (sender, receiver) = channel();
        let spawned = thread::Builder::new().name(format!("facts {name}").replace('\0', "")).spawn(
            move || {
                let result = work();
                drop(running);
                // The receiver is gone after a timeout.
                let _ = sender.send(result);
            },
        );
        Job(match spawned {
            Ok(_) => Ok(receiver),
            Err(reason) => Err(JobError::Failed(format!("cannot start a thread: {reason}"))),
        })
    }

    fn names(&self) -> MutexGuard<'_, BTreeSet<String>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<T> Job<T> {
    pub(crate) fn wait_until(self, deadline: Instant) -> Result<T, JobError> {
        let left = deadline.saturating_duration_since(Instant::now());
        self.0?.recv_timeout(left).map_err(|error| match error {
            RecvTimeoutError::Timeout => JobError::TimedOut,
            RecvTimeoutError::Disconnected => JobError::Failed("the thread panicked".to_owned()),
        })
    }
}

/// Releases a job's name when the job ends, even by panic.
struct Running {
    jobs: Jobs,
    name: String,
}

impl Drop for Running {
    fn drop(&mut self) {
        self.jobs.names().remove(&self.name);
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn soon() -> Instant {
        Instant::now() + Duration::from_millis(20)
    }

    #[test]
    fn a_hung_job_restarts_only_after_it_ends() {
        let jobs = Jobs::default();
        let (release, hold) = channel::<()>();
        let job = jobs.start("mount", move || hold.recv());
        assert_eq!(job.wait_until(soon()).expect_err("it hangs"), JobError::TimedOut);
        let again = jobs.start("mount", || 1);
        assert_eq!(again.wait_until(soon()), Err(JobError::StillRunning));
        drop(release);
        let ended = Instant::now() + Duration::from_secs(10);
        while jobs.names().contains("mount") && Instant::now() < ended {
            thread::yield_now();
        }
        assert_eq!(jobs.start("mount", || 2).wait_until(ended), Ok(2));
    }

    #[test]
    fn a_panic_is_reported_and_frees_the_name() {
        let jobs = Jobs::default();
        let late = || Instant::now() + Duration::from_secs(10);
        let job = jobs.start("bad", || -> i32 { std::panic::resume_unwind(Box::new("no")) });
        assert!(matches!(job.wait_until(late()), Err(JobError::Failed(_))));
        assert_eq!(jobs.start("bad", || 3).wait_until(late()), Ok(3));
    }
}
