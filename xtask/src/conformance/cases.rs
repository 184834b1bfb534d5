//! The `cases` and `bugs` suites: end-to-end tests written as shell scripts.
//!
//! A case is a directory with a `run` script. The script runs in a temporary copy of the directory,
//! with `strata` first on `PATH`. Optional files next to it describe the expected result:
//!
//! | file | content |
//! | --- | --- |
//! | `stdout` | the exact standard output, ignoring trailing newlines |
//! | `stderr` | required substrings, one per line; a leading `!` forbids the substring |
//! | `status` | the exit status; defaults to 0 |
//! | `why.md` | the rule under test and its rationale |

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::process::{self, Call, Finished, variable};
use super::{Failure, Suite};
use crate::guard;

/// These files are not copied, so that a script cannot read its own expectations.
const EXPECTATIONS: [&str; 4] = ["stdout", "stderr", "status", "why.md"];

/// Runs every directory under `dir` that contains a `run` script.
pub(super) fn run(dir: &Path, suite: &mut Suite) -> Result<(), String> {
    let program = process::program()?;
    let mut cases = Vec::new();
    find(dir, &mut cases)?;
    cases.retain(|case| !suite.left_out.iter().any(|name| case.ends_with(name)));
    cases.sort();
    let results = process::in_parallel(&cases, |folder| check(folder, &program))?;
    for (folder, result) in cases.iter().zip(results) {
        suite.total += 1;
        if let Err(detail) = result {
            let name = folder.strip_prefix(dir).unwrap_or(folder);
            suite.failures.push(Failure { case: name.display().to_string(), detail });
        }
    }
    Ok(())
}

fn find(dir: &Path, cases: &mut Vec<PathBuf>) -> Result<(), String> {
    if dir.join("run").is_file() {
        cases.push(dir.to_owned());
        return Ok(());
    }
    for entry in listed(dir)? {
        if entry.is_dir() {
            find(&entry, cases)?;
        }
    }
    Ok(())
}

fn check(folder: &Path, program: &Path) -> Result<(), String> {
    let scratch = tempfile::tempdir().map_err(|e| e.to_string())?;
    let [case, home, bin] = ["case", "home", "bin"].map(|name| scratch.path().join(name));
    for made in [&case, &home, &bin] {
        fs::create_dir(made).map_err(|e| e.to_string())?;
    }
    symlink(guard::SCRIPT, bin.join("strata")).map_err(|e| e.to_string())?;
    for entry in listed(folder)? {
        if !EXPECTATIONS.iter().any(|name| entry.ends_with(name)) {
            copy(&entry, &case)?;
        }
    }
    let environment = [
        variable("GUARD_PROGRAM", program),
        variable("GUARD_SCRATCH", scratch.path()),
        variable("HOME", &home),
        variable("NO_COLOR", "1"),
        variable("PATH", strata_testing::search_path(&[&bin])),
    ];
    let call = Call {
        program: Path::new("/bin/sh"),
        arguments: &["-e".to_owned(), "./run".to_owned()],
        directory: &case,
        environment: &environment,
        umask: None,
        // The deadline of every test catches a hang.
        limit: Duration::MAX,
    };
    compare(&call.run()?, folder)
}

fn compare(finished: &Finished, folder: &Path) -> Result<(), String> {
    let mut mismatches = Vec::new();
    let status = expected(folder, "status")?.unwrap_or_else(|| "0".to_owned());
    if finished.status.code().map(|code| code.to_string()).as_deref() != Some(status.trim()) {
        mismatches.push(format!(
            "got {}, expected status {}",
            finished.describe_status(),
            status.trim()
        ));
    }
    if let Some(stdout) = expected(folder, "stdout")?
        && stdout.trim_end_matches('\n') != finished.stdout.trim_end_matches('\n')
    {
        mismatches
            .push(format!("expected on standard output:\n{stdout}\nfound:\n{}", finished.stdout));
    }
    for line in expected(folder, "stderr")?.unwrap_or_default().lines().filter(|l| !l.is_empty()) {
        match line.strip_prefix('!') {
            Some(text) if finished.stderr.contains(text) => {
                mismatches.push(format!("unexpected in standard error: {text}"));
            }
            None if !finished.stderr.contains(line) => {
                mismatches.push(format!("missing from standard error: {line}"));
            }
            _ => {}
        }
    }
    if mismatches.is_empty() {
        return Ok(());
    }
    Err(format!("{}\nstandard error:\n{}", mismatches.join("\n"), finished.stderr))
}

fn expected(folder: &Path, name: &str) -> Result<Option<String>, String> {
    let file = folder.join(name);
    let read = || fs::read_to_string(&file).map_err(|e| format!("{}: {e}", file.display()));
    file.is_file().then(read).transpose()
}

/// Recursively copies `from` into the directory `into`.
fn copy(from: &Path, into: &Path) -> Result<(), String> {
    let Some(name) = from.file_name() else { return Ok(()) };
    let to = into.join(name);
    if from.is_symlink() {
        let target = fs::read_link(from).map_err(|e| e.to_string())?;
        return symlink(target, &to).map_err(|e| e.to_string());
    }
    if from.is_dir() {
        fs::create_dir(&to).map_err(|e| e.to_string())?;
        return listed(from)?.iter().try_for_each(|entry| copy(entry, &to));
    }
    fs::copy(from, &to).map(drop).map_err(|e| format!("{}: {e}", from.display()))
}

fn listed(dir: &Path) -> Result<Vec<PathBuf>, String> {
    let failed = |e: std::io::Error| format!("{}: {e}", dir.display());
    let entries = fs::read_dir(dir).map_err(failed)?;
    entries.map(|entry| entry.map(|entry| entry.path()).map_err(failed)).collect()
}
