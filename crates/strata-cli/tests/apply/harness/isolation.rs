//! Runs a test again in namespaces of its own, where this machine is read-only.
//!
//! The whole test moves, so it shares its loopback device and process ids with Strata. When it ends,
//! the kernel removes its mounts and processes (`pid_namespaces(7)`, "The namespace init process").

use std::cell::Cell;
use std::sync::LazyLock;
use std::{env, fs};

use strata_testing::has;

use super::{Run, is_root, require};

const ISOLATE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../.ci/isolate");

/// Set by that script: the namespaces that it left.
const OUTSIDE: &str = "STRATA_OUTSIDE";

thread_local!(static HAS_RUN: Cell<bool> = const { Cell::new(false) });

/// Returns true inside. Outside, runs or skips the current test and returns false.
pub(super) fn enter() -> bool {
    if env::var_os(OUTSIDE).is_some() {
        verify();
        return true;
    }
    if !HAS_RUN.replace(true) && is_possible() {
        strata_testing::rerun(strata_testing::command(ISOLATE).arg(env::current_exe().unwrap()));
    }
    false
}

/// Panics unless this process has left the machine's namespaces.
pub(super) fn verify() {
    let outside = env::var(OUTSIDE).expect("the test is not isolated");
    for kind in ["ipc", "mnt", "net", "pid", "uts"] {
        let own = fs::read_link(format!("/proc/self/ns/{kind}")).unwrap();
        let has_left = outside.contains(kind) && !outside.contains(own.to_str().unwrap());
        assert!(has_left, "the test is not isolated: it shares {}", own.display());
    }
}

fn is_possible() -> bool {
    static TRIAL: LazyLock<Run> =
        LazyLock::new(|| Run::of(strata_testing::command(ISOLATE).arg("true")));
    is_root()
        && has(&["ip"])
        && require(TRIAL.status == 0, &format!("it needs namespaces: {}", TRIAL.stderr.trim()))
}
