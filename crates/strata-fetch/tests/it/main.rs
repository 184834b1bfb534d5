//! The rules of fetching, against servers on loopback and real git.

#![cfg(all(unix, feature = "http"))]

mod hosts;
mod modules;
mod server;
mod vault;

/// Asserts that a fetch has failed for this reason.
#[track_caller]
fn fails<T>(result: strata_fetch::Result<T>, reason: &str) {
    let Err(error) = result else { panic!("expected `{reason}`") };
    assert!(error.message.contains(reason), "expected `{reason}`: {}", error.message);
}
