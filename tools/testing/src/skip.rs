//! The one way for a test to say that it cannot run on this machine.

use std::collections::BTreeMap;
use std::env;
use std::io::{self, Write as _};
use std::sync::{Mutex, PoisonError};

use crate::process::test_name;

/// The number of names to show for one reason.
const SHOWN: usize = 3;

/// The names of the skipped tests, by reason.
static SKIPPED: Mutex<BTreeMap<String, Vec<String>>> = Mutex::new(BTreeMap::new());

/// Records that the current test is skipped, and why. The caller then returns.
///
/// The harness counts such a test as passed, so the reasons follow its summary line. If the variable
/// `CI` is `true`, this fails the test instead.
#[track_caller]
pub fn skip(reason: &str) {
    assert!(!env::var("CI").is_ok_and(|ci| ci == "true"), "cannot skip in CI: {reason}");
    let mut skipped = SKIPPED.lock().unwrap_or_else(PoisonError::into_inner);
    skipped.entry(reason.to_owned()).or_default().push(test_name());
}

/// Returns `condition`, and calls [`skip`] if it is false.
#[track_caller]
#[must_use]
pub fn require(condition: bool, reason: &str) -> bool {
    if !condition {
        skip(reason);
    }
    condition
}

#[dtor::dtor(unsafe)]
fn summarize() {
    let skipped = SKIPPED.lock().unwrap_or_else(PoisonError::into_inner);
    for (reason, names) in skipped.iter() {
        let mut shown = names[..names.len().min(SHOWN)].to_vec();
        shown.dedup();
        let more = if names.len() > SHOWN { ", …" } else { "" };
        // Nothing can be done if standard error is gone.
        let _ = writeln!(
            io::stderr(),
            "skipped: {} of these, because {reason} ({}{more})",
            names.len(),
            shown.join(", ")
        );
    }
}
