//! The `apply` suite: recorded runs of `ccm`, which its `replay.py` repeats in a Debian tree.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use regex::Regex;

use super::{Failure, Suite, process};

pub(super) fn run(dir: &Path, suite: &mut Suite) -> Result<(), String> {
    let repository = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let tree = env::var_os("STRATA_TREE").map_or(repository.join("target/trees/tree"), Into::into);
    if !tree.is_dir() || !nix::unistd::geteuid().is_root() {
        return Err("the `apply` suite needs root and the tree that `.ci/tree` builds".to_owned());
    }
    let mut vectors = fs::read_dir(dir)
        .and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect::<Result<Vec<_>, _>>())
        .map_err(|e| format!("{}: {e}", dir.display()))?;
    vectors.retain(|path| path.extension().is_some_and(|extension| extension == "jsonl"));
    let output = Command::new(repository.join(".ci/isolate"))
        .args(["python3", "-B"])
        .args([dir.join("replay.py"), "--tree".into(), tree, process::program()?])
        .args(vectors)
        .output()
        .map_err(|e| format!("cannot run .ci/isolate: {e}"))?;
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|s| String::from_utf8_lossy(s));
    read_report(&stdout, suite).ok_or_else(|| format!("replay.py failed:\n{stdout}{stderr}"))
}

/// Reads one line per difference, then the counts. Returns `None` unless they agree.
fn read_report(report: &str, suite: &mut Suite) -> Option<()> {
    let counts = Regex::new(r"^(\d+) of (\d+) as wanted, (\d+) left out$").expect("it is valid");
    let mut lines = report.lines();
    let (_, [passed, total, left_out]) = counts.captures(lines.next_back()?)?.extract();
    let mut details = BTreeMap::<_, String>::new();
    for line in lines {
        let (case, detail) = line.split_once(": ")?;
        let case = case.trim_end_matches(" (unlike ccm)");
        details.entry(case.to_owned()).or_default().extend([detail, "\n"]);
    }
    suite.total = total.parse().ok().filter(|total| *total > 0)?;
    suite.failures = details.into_iter().map(|(case, detail)| Failure { case, detail }).collect();
    suite.note = (left_out != "0")
        .then(|| format!("{left_out} more were not run: they need a program, such as `goss`"));
    (passed.parse::<usize>().ok()? + suite.failures.len() == suite.total).then_some(())
}
