//! The threads that compute responses, in the order of the requests.
//!
//! The allocator keeps memory for each thread, so the threads that wait for a response must not
//! compute it. A pool of rayon would not do: `parallel::map` does not spread work from its workers.

use std::io;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex};
use std::time::Instant;

use crate::problem::Problem;
use crate::{limits, lock};

type Job = Box<dyn FnOnce() + Send>;

/// The threads end when it is dropped.
pub(crate) struct Pool(Sender<Job>);

impl Pool {
    pub(crate) fn new() -> io::Result<Self> {
        let (sender, jobs) = channel::<Job>();
        let jobs = Arc::new(Mutex::new(jobs));
        for _ in 0..limits::COMPUTED {
            let jobs = Arc::clone(&jobs);
            crate::spawn(move || run_jobs(&jobs))?;
        }
        Ok(Self(sender))
    }

    /// Waits for the result. Work that has not begun after [`limits::WAITING_TIME`] is dropped.
    pub(crate) fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> Result<T, Problem> + Send + 'static,
    ) -> Result<T, Problem> {
        let (sender, receiver) = channel();
        let start = Instant::now();
        let job = move || {
            if start.elapsed() < limits::WAITING_TIME {
                // The caller is waiting, so this cannot fail.
                let _ = sender.send(Problem::catch(work));
            }
        };
        self.0.send(Box::new(job)).map_err(|_| Problem::busy())?;
        // A job that was dropped closes the channel.
        receiver.recv().map_err(|_| Problem::busy())?
    }
}

fn run_jobs(jobs: &Mutex<Receiver<Job>>) {
    loop {
        // The lock ends with this statement, so that other threads can take jobs while this one works.
        let Ok(job) = lock(jobs).recv() else { return };
        job();
    }
}
