//! Helpers for all tests, and the one way for a test to say that it cannot run on this machine.

use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::{env, thread};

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
    // The standard harness names a thread after its test. `libtest-mimic` does not.
    let name = match thread::current().name() {
        None | Some("main") => std::panic::Location::caller().to_string(),
        Some(name) => name.to_owned(),
    };
    let mut skipped = SKIPPED.lock().unwrap_or_else(PoisonError::into_inner);
    skipped.entry(reason.to_owned()).or_default().push(name);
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

/// Returns whether a program is on `PATH`, and calls [`skip`] if not.
#[track_caller]
#[must_use]
pub fn has_program(name: &str) -> bool {
    let path = env::var_os("PATH").unwrap_or_default();
    let is_found = env::split_paths(&path).any(|directory| directory.join(name).is_file());
    require(is_found, &format!("`{name}` is not installed"))
}

/// Skips the rest of a test unless a program is on `PATH`. A second argument is the value to return then.
#[macro_export]
macro_rules! needs {
    ($program:expr $(, $result:expr)?) => {
        if !$crate::has_program($program) {
            return $($result)?;
        }
    };
}

/// Reads a file from the corpus of real HCL files in `$STRATA_CORPUS`. They belong to other people,
/// so the repository does not have them, and the tests that call this are `#[ignore]`d.
pub fn corpus_file(name: &str) -> String {
    let directory = env::var_os("STRATA_CORPUS").expect("`STRATA_CORPUS` names a directory");
    let path = PathBuf::from(directory).join(name);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Returns an address on which connections are refused for as long as the tests run.
///
/// A port that is merely free can go to the server of another test. This one stays taken, by the
/// accepted end of a connection whose listener is gone.
pub fn closed_address() -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address");
    std::mem::forget(TcpStream::connect(address).expect("a connection"));
    std::mem::forget(listener.accept().expect("its other end"));
    address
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
