//! The `sites` suites: questions about generated sites, and about the cases of an outside directory.
//!
//! The scripts in `tools/generated-sites` judge the findings.

use std::fs;
use std::path::{self, Path};
use std::process::Command;

use super::{Suite, process, vectors};

/// Arguments of `gen_site.py`. Each site is checked clean, and with planted errors.
const GENERATED: &[&str] = &[
    "--seed 1 --hosts 60 --keys 300 --modules 12 --levels 8",
    "--seed 2 --hosts 4 --keys 60 --modules 3 --levels 3",
    "--seed 3 --hosts 25 --keys 150 --modules 6 --levels 6",
    "--seed 4 --hosts 100 --keys 400 --modules 15 --levels 12",
];

/// The values of `gen_site.py --change`.
const CHANGES: [&str; 6] =
    ["role-value", "move-key", "new-level", "rename-file", "fact-use", "merge-options"];

pub(super) fn run_cases(dir: &Path, suite: &mut Suite) -> Result<(), String> {
    let program = process::program()?;
    let mut cases = fs::read_dir(dir)
        .and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect::<Result<Vec<_>, _>>())
        .map_err(|e| format!("{}: {e}", dir.display()))?;
    cases.retain(|case| case.join("command").exists());
    cases.sort();
    // Python is slow to start, so only a failure needs a run for each case.
    if output(tool("run_cases.py").args(&cases).arg("--strata").arg(&program), 0).is_ok() {
        suite.total += cases.len();
        return Ok(());
    }
    for case in &cases {
        let name = case.file_name().unwrap_or_default().to_string_lossy();
        let mut script = tool("run_cases.py");
        script.arg(case).args(["--failures", "--strata"]).arg(&program);
        vectors::check(suite, &name, || output(&mut script, 0).map(drop));
    }
    Ok(())
}

/// Compares `strata diff` with one lookup process per host and side.
pub(super) fn run_diffs(_: &Path, suite: &mut Suite) -> Result<(), String> {
    let program = path::absolute(process::program()?).map_err(|e| e.to_string())?;
    for seed in 1..=3 {
        for change in CHANGES {
            let arguments = format!("{change} --hosts 200 --seed {seed}");
            let mut script = python("tools/check_diff.py");
            script.arg(&program).args(arguments.split(' '));
            vectors::check(suite, &arguments, || output(&mut script, 0).map(drop));
        }
    }
    Ok(())
}

pub(super) fn run_generated(_: &Path, suite: &mut Suite) -> Result<(), String> {
    let program = path::absolute(process::program()?).map_err(|e| e.to_string())?;
    for site in GENERATED {
        for (planted, status) in [(0, 0), (3, 4)] {
            let arguments = format!("{site} --plant {planted}");
            vectors::check(suite, &arguments, || check_generated(&program, &arguments, status));
        }
    }
    Ok(())
}

fn check_generated(program: &Path, arguments: &str, status: i32) -> Result<(), String> {
    let scratch = tempfile::tempdir().map_err(|e| e.to_string())?;
    let dir = scratch.path();
    output(tool("gen_site.py").arg(dir).args(arguments.split(' ')), 0)?;
    let mut lint = strata_testing::command(program);
    lint.args(["lint", "--format", "json"]).current_dir(dir.join("site"));
    fs::write(dir.join("found.json"), output(&mut lint, status)?).map_err(|e| e.to_string())?;
    output(tool("judge.py").args(["expected.jsonl", "found.json"]).current_dir(dir), 0).map(drop)
}

fn tool(name: &str) -> Command {
    python(&format!("tools/generated-sites/{name}"))
}

fn python(script: &str) -> Command {
    let mut command = strata_testing::command("python3");
    command.arg("-B").arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(script));
    command
}

/// Returns the standard output of a command that must exit with `status`.
fn output(command: &mut Command, status: i32) -> Result<Vec<u8>, String> {
    let output = command.output().map_err(|e| format!("cannot run {command:?}: {e}"))?;
    if output.status.code() == Some(status) {
        return Ok(output.stdout);
    }
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|s| String::from_utf8_lossy(s));
    Err(format!("{stdout}{stderr}{}, expected {status}", output.status))
}
