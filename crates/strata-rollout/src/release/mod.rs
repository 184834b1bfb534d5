//! Releases: a bundle for each host, named by one signed index.
//!
//! ```text
//! index ── signature        a key that the agents list
//!   ├─ part ── SHA-256      the hosts whose names fall into it
//!   │    ├─ web1 ── SHA-256 of its bundle, as stored: encrypted to the SSH key of web1
//!   │    └─ …
//!   └─ …
//! ```
//!
//! An agent reads the index, one part and one bundle. So the bytes that it needs grow only with the square root
//! of the fleet. A publisher writes bottom up, and the index last, so readers see the old release or the new one.

mod admission;
mod base;
mod index;
mod lockout;
mod ownership;
mod pending;
mod project;
mod prune;
mod seal;
mod signature;

use strata_diagnostics::{Diagnostic, Diagnostics, count};

pub use admission::{check_bundle, check_host, check_signers};
pub(crate) use index::{Entry, Index, Part};
pub use pending::{PendingRelease, PublishOptions, Published};
pub use prune::Pruned;
pub(crate) use seal::{fingerprint_of_identity, unseal};
pub use signature::{Signers, SigningKey};

use crate::code;

pub(crate) fn refusal(message: impl Into<String>, hint: &str) -> Diagnostics {
    Diagnostic::error(code::REFUSED, message).hint(hint).into()
}

/// Names the first hosts of a list, and counts the others.
fn some_of(hosts: &[&String]) -> String {
    const NAMED: usize = 3;
    let names: Vec<_> = hosts.iter().take(NAMED).map(|host| format!("`{host}`")).collect();
    match hosts.len() - names.len() {
        0 => names.join(", "),
        others => format!("{} and {}", names.join(", "), count(others, "other host")),
    }
}
