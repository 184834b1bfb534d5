//! The explorer of a site, and its HTTP API: the library behind `strata serve`.
//!
//! A request passes through four steps:
//!
//! 1. `connection` reads it within the [`limits`], and [`Access`] decides whether to answer.
//! 2. `address` parses its path and query. The same type writes every link.
//! 3. A module in `views` asks the current `Snapshot`, which is immutable and holds no plaintext of an encrypted value.
//! 4. The view is written as HTML, below `/api` as JSON, or below `/csv` as a table.
//!
//! The views only present answers. Diffs, findings and explanations come from the calls that the commands make.
//!
//! When a file changes, the program calls [`Explorer::update`], which replaces the snapshots. Open
//! pages wait for that, and load themselves again.
//!
//! ```
//! use strata_server::{Access, Checkout, Explorer};
//! use strata_workspace::{Options, Workspace};
//!
//! # let site = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples/site");
//! let checkout = Checkout::of(&*Workspace::open(&site, Options::default())?)?;
//! let explorer = Explorer::new(checkout, Access::loopback())?;
//!
//! let response = explorer.respond(b"GET /api/hosts HTTP/1.1\r\nHost: localhost\r\n\r\n");
//! assert!(response.body().contains("web01"));
//! # Ok::<(), strata_hiera::Report>(())
//! ```

mod access;
mod address;
mod assets;
mod background;
mod checkout;
mod code;
mod comparison;
mod connection;
mod csv;
mod explorer;
mod findings;
mod hdm;
mod html;
pub mod limits;
mod live;
mod new_host;
mod peer;
mod pool;
mod problem;
mod request;
mod response;
mod sites;
mod slow;
mod snapshot;
mod socket;
mod views;
mod watched;

pub use access::Access;
pub use address::{Address, Route};
pub use checkout::Checkout;
pub use connection::listen;
pub use explorer::Explorer;
pub use peer::can_identify_clients;
pub use response::Response;

/// As much as a main thread has on Linux, which the nesting limits assume.
const STACK_BYTES: usize = 8 << 20;

fn spawn(work: impl FnOnce() + Send + 'static) -> std::io::Result<()> {
    std::thread::Builder::new().stack_size(STACK_BYTES).spawn(work).map(drop)
}

/// Locks a mutex. None of them guards state that a panic could leave half-written.
fn lock<T>(mutex: &std::sync::Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
}
