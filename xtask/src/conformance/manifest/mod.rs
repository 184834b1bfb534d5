//! The `manifest` suite: runs the program on layered manifest scenarios.
//!
//! `conformance/manifest/README.md` specifies every key. Each step is one case, named `file/step`.

mod actions;
mod expect;
mod read;
mod scenario;
mod step;
mod tree;

use std::fs;
use std::path::{Path, PathBuf};

use scenario::{Outcome, Scenario};

use super::{Suite, process};

/// Runs the scenarios in `dir/cases` and the examples in `dir/examples` in parallel.
pub(super) fn run(dir: &Path, suite: &mut Suite) -> Result<(), String> {
    let mut scenarios = scenarios(dir)?;
    scenarios.retain(|scenario| !suite.left_out.contains(&scenario.name()));
    run_all(&scenarios, &process::program()?, suite)
}

/// Runs the steps of an `EXPECTED.md` in a copy of its directory.
pub(super) fn run_example(dir: &Path, suite: &mut Suite) -> Result<(), String> {
    run_all(&[Scenario::of_example(dir)?], &process::program()?, suite)
}

fn scenarios(dir: &Path) -> Result<Vec<Scenario>, String> {
    let mut scenarios = Vec::new();
    for path in entries(&dir.join("cases"))? {
        if path.extension().is_some_and(|extension| extension == "yaml") {
            scenarios.push(Scenario::of_file(&path)?);
        }
    }
    let examples = dir.join("examples");
    if examples.exists() {
        for path in entries(&examples)? {
            scenarios.push(Scenario::of_example(&path)?);
        }
    }
    Ok(scenarios)
}

fn entries(dir: &Path) -> Result<Vec<PathBuf>, String> {
    let failed = |e: std::io::Error| format!("{}: {e}", dir.display());
    let listed = fs::read_dir(dir).map_err(failed)?;
    let mut paths: Vec<PathBuf> =
        listed.map(|entry| entry.map(|e| e.path())).collect::<Result<_, _>>().map_err(failed)?;
    paths.sort();
    Ok(paths)
}

fn run_all(scenarios: &[Scenario], program: &Path, suite: &mut Suite) -> Result<(), String> {
    let outcomes = process::in_parallel(scenarios, |it| it.run(program))?;
    let mut done: Vec<_> = scenarios.iter().zip(outcomes).collect();
    done.sort_by(|(a, _), (b, _)| a.name().cmp(b.name()));
    let mut skipped = Vec::new();
    for (scenario, outcome) in done {
        let Outcome { total, failures, skipped: left_out } =
            outcome.map_err(|message| format!("{}: {message}", scenario.name()))?;
        suite.total += total;
        suite.failures.extend(failures);
        skipped.extend(left_out);
    }
    if !skipped.is_empty() {
        suite.note = Some(format!("{} skipped: {}", skipped.len(), skipped.join("; ")));
    }
    Ok(())
}
