//! Lets the blocking calls of this crate use asynchronous clients.

use std::io;

use tokio::runtime::{Builder, Handle};

/// A thread that drives sockets and timers. Nothing starts one before it needs a server.
///
/// Dropping it ends all connections and tasks that were started through it.
pub(crate) struct Runtime {
    handle: Handle,
    /// Only [`Drop`] takes it.
    owner: Option<tokio::runtime::Runtime>,
}

impl Runtime {
    pub(crate) fn start() -> io::Result<Self> {
        let owner = Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
        Ok(Self { handle: owner.handle().clone(), owner: Some(owner) })
    }

    /// Runs a future on the calling thread.
    ///
    /// Tokio's own `block_on` panics if the caller is asynchronous code. Such a caller also has a
    /// budget of operations, which its blocked scheduler would never renew.
    pub(crate) fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        let _context = self.handle.enter();
        pollster::block_on(tokio::task::unconstrained(future))
    }
}

impl Drop for Runtime {
    /// Does not wait, because the system's resolver has no timeout.
    fn drop(&mut self) {
        if let Some(owner) = self.owner.take() {
            owner.shutdown_background();
        }
    }
}
