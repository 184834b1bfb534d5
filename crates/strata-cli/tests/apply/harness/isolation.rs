//! Runs a test again in namespaces of its own, where this machine is read-only.
//!
//! The whole test moves, so it shares its loopback device and process ids with Strata. When it ends,
//! the kernel removes its mounts and processes (`pid_namespaces(7)`, "The namespace init process").

use std::cell::Cell;
use std::io::{self, Write as _};
use std::process::Command;
use std::{env, fs};

use super::{Run, has_program, is_root, require, test_name};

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
        let mut test = Command::new(ISOLATE);
        test.arg(env::current_exe().unwrap()).args(["--include-ignored", "--exact", &test_name()]);
        // A name that matches no test would succeed too.
        let run = Run::of(&mut test).exits(0).says(" 1 passed");
        io::stderr().write_all(run.stderr.as_bytes()).unwrap();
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
    is_root() && has_program("ip") && {
        let trial = Run::of(Command::new(ISOLATE).arg("true"));
        require(trial.status == 0, &format!("it needs namespaces: {}", trial.stderr.trim()))
    }
}
