//! Brings bundles to many hosts, and learns what happened there.
//!
//! There are two ways. Both use the engine of [`strata_apply`], and leave the same [`Record`] of each run.
//!
//! * [`deploy`] pushes bundles over the user's `ssh`.
//! * [`release`] publishes them to a [`ReleaseStore`], where each host's [`agent`] finds its own. [`fleet`] reads
//!   what the agents report.
//!
//! All calls block. The crate needs Unix, and is empty on other systems.

#![cfg(unix)]

pub mod agent;
pub mod deploy;
mod doubts;
mod facts;
pub mod fleet;
pub mod groups;
mod record;
pub mod release;
mod reread;
mod state;
mod store;

use sha2::{Digest as _, Sha256};
use strata_diagnostics::{Diagnostics, Severity};
use strata_sources::workers;

pub use facts::{gather_facts, image_of};
pub use record::{Counts, Record, RecordedResource, Recorder, Release, Trigger};
pub use state::{HostState, Pause};
pub use store::ReleaseStore;
pub use strata_diagnostics::messages::ROLLOUT as PAGES;

/// Message codes; `docs/messages/rollout.md` explains each.
pub mod code {
    use strata_diagnostics::Code;

    /// The settings of the agent are not valid.
    pub const AGENT_CONFIG: Code = "agent-config";
    /// The agent lacks something that a run needs.
    pub const AGENT_INPUT: Code = "agent-input";
    /// A key cannot be read or used.
    pub const KEY: Code = "release-key";
    /// A bundle with secrets cannot be encrypted.
    pub const PLAINTEXT: Code = "release-plaintext";
    /// The record of a run cannot be written or read.
    pub const RECORD: Code = "run-record";
    /// What a store has is not a valid release.
    pub const REFUSED: Code = "release-refused";
    /// A store cannot be read or written.
    pub const STORE: Code = "store";
}

type Result<T, E = Diagnostics> = std::result::Result<T, E>;

/// Returns the SHA-256 in lowercase hexadecimal.
fn sha256(bytes: &[u8]) -> String {
    let digits = Sha256::digest(bytes).into_iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect()
}

/// Returns the first error in one line, for a record or a log.
fn summary(errors: &Diagnostics) -> String {
    let first = errors.iter().find(|it| it.severity == Severity::Error);
    first.map_or_default(|error| error.message.clone())
}

fn to_json(value: &impl serde::Serialize) -> Vec<u8> {
    let mut json = serde_json::to_vec(value).expect("all keys are strings");
    json.push(b'\n');
    json
}

/// Returns the time as in RFC 3339, in whole seconds.
fn now() -> String {
    format!("{:.0}", jiff::Timestamp::now())
}
