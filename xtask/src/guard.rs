//! Keeps the commands of test cases and examples from changing this machine.

use std::ffi::OsStr;
use std::path::Path;

/// The guard as a program, which shell scripts call as `strata`.
pub const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/guard.sh");

/// Fails if `strata`, started in `directory`, would work on a host outside `scratch`.
pub fn check(
    arguments: &[impl AsRef<OsStr>],
    directory: &Path,
    scratch: &Path,
) -> Result<(), String> {
    let output = strata_testing::command(SCRIPT)
        .args(arguments)
        .current_dir(directory)
        .env("GUARD_SCRATCH", scratch)
        .output()
        .map_err(|e| format!("{SCRIPT}: {e}"))?;
    if output.status.success() {
        Ok(())
    } else {
        Err(String::from_utf8_lossy(&output.stderr).into())
    }
}
