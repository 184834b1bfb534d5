//! Runs the Markdown files in `tests/cases` and the examples in the manual. Adding a case takes no
//! Rust.
//!
//! A `##` heading starts a case and names it. All cases in a document share the files above the
//! first heading. Within a case:
//!
//! * A fenced block whose info string ends in a file name (` ```yaml data/common.yaml `, or the
//!   name alone) is written to that file in an empty directory.
//! * A ` ```console ` block holds commands to run in that directory and their expected output:
//!
//! ```console
//! $ strata lookup port --facts facts.json
//! 8080
//! [stderr]
//! warning: …
//! [exit 2]
//! ```
//!
//! Each command is followed by its standard output, then `[stderr]` and any standard error, then
//! the exit status unless it is 0. A trailing `\` continues a command on the next line. Words can
//! be quoted as in a shell, and `NAME=value` before `strata` sets an environment variable. The
//! directory's path appears as `[DIR]`. Everything else is prose. `plan` and `apply` need a
//! `--root` inside the directory.
//!
//! A ` ```shell ` block is the same, but `sh` runs each command, so it can use pipes and other programs.
//! `commit` there commits all files to a scratch repository.
//!
//! `STRATA_UPDATE=1 cargo test -p strata-cli --test it` rewrites the expected output; a filter selects
//! files by name, or the `manual`. Review the diff before you commit it. `STRATA_PROGRAM` names another build to run the cases with.

mod console;
mod document;
#[cfg(target_os = "linux")]
mod guard;
mod manual;
mod pages;
mod piped;
#[cfg(unix)]
mod screen;
#[cfg(target_os = "linux")]
mod secrets;
mod servers;
#[cfg(unix)]
mod shells;
#[cfg(unix)]
mod terminal;
mod trials;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use libtest_mimic::{Arguments, Failed, Trial};
use similar::TextDiff;
use strata_testing::needs;

use document::{Case, Document};

use crate::trials::trial;

fn main() -> ExitCode {
    let cases = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cases");
    let mut paths = Vec::new();
    collect(&cases, &mut paths);
    paths.sort();
    assert!(!paths.is_empty(), "no cases in {}", cases.display());
    if std::env::var_os("STRATA_UPDATE").is_some_and(|value| value == "1") {
        let filter = Arguments::from_args().filter.unwrap_or_default();
        paths.retain(|path| {
            path.file_name().unwrap_or_default().to_string_lossy().contains(&filter)
        });
        for path in &paths {
            update(path);
        }
        if "manual".contains(&filter) {
            manual::update().expect("the manual can be updated");
        }
        return ExitCode::SUCCESS;
    }
    // The longest test starts first, so that it does not run alone at the end.
    let mut trials = pages::trials();
    trials.extend(paths.iter().flat_map(|path| trials_of(&cases, path)));
    trials.extend(manual::trials());
    trials.extend(piped::trials());
    #[cfg(unix)]
    trials.extend(terminal::trials());
    #[cfg(unix)]
    trials.extend(screen::trials());
    #[cfg(target_os = "linux")]
    trials.extend(secrets::trials());
    #[cfg(target_os = "linux")]
    trials.extend(guard::trials());
    #[cfg(unix)]
    trials.extend(shells::trials());
    trials.extend(servers::trials());
    trials::run(trials)
}

fn collect(directory: &Path, paths: &mut Vec<PathBuf>) {
    let entries =
        fs::read_dir(directory).unwrap_or_else(|e| panic!("{}: {e}", directory.display()));
    for entry in entries {
        let path = entry.expect("a directory entry").path();
        if path.is_dir() {
            collect(&path, paths);
        } else if path.extension().is_some_and(|extension| extension == "md") {
            paths.push(path);
        }
    }
}

/// Returns one test per case, or a single failing test if the document is malformed.
fn trials_of(cases: &Path, path: &Path) -> Vec<Trial> {
    let name = path.strip_prefix(cases).unwrap_or(path).with_extension("");
    let name = name.display();
    match Document::read(path) {
        Ok(document) => document
            .cases
            .into_iter()
            .map(|case| trial(format!("{name}: {}", case.name), move || check(&case)))
            .collect(),
        Err(message) => vec![trial(format!("{name}"), move || Err(Failed::from(message)))],
    }
}

fn check(case: &Case) -> Result<(), Failed> {
    if case.consoles.iter().any(|it| it.text.contains("$ commit") || it.text.contains("; commit")) {
        needs!("git"; Ok(()));
    }
    let site = console::Site::new(&case.files)?;
    for console in &case.consoles {
        let got = site.run_block(&console.text, console.is_shell)?;
        if got != console.text {
            return Err(difference(&console.text, &got).into());
        }
    }
    Ok(())
}

fn difference(expected: &str, got: &str) -> String {
    let lines = TextDiff::from_lines(expected, got);
    format!("{}", lines.unified_diff().context_radius(4).header("expected", "got"))
}

/// Replaces the expected output in a document with the actual output.
#[expect(clippy::print_stderr, reason = "reports progress to the author of the cases")]
fn update(path: &Path) {
    let document = Document::read(path).unwrap_or_else(|message| panic!("{message}"));
    let text = fs::read_to_string(path).expect("the document was just read");
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let mut changed = 0;
    // Work backwards, so that earlier line numbers stay valid.
    for case in document.cases.iter().rev() {
        let site = console::Site::new(&case.files);
        let fresh: Result<Vec<String>, String> = site.and_then(|site| {
            case.consoles
                .iter()
                .map(|console| site.run_block(&console.text, console.is_shell))
                .collect()
        });
        let fresh = fresh.unwrap_or_else(|e| panic!("{}: {}: {e}", path.display(), case.name));
        for (console, fresh) in case.consoles.iter().zip(&fresh).rev() {
            changed += usize::from(console.text != *fresh);
            lines.splice(console.lines.clone(), fresh.lines().map(str::to_owned));
        }
    }
    if changed > 0 {
        fs::write(path, lines.join("\n") + "\n").expect("the document can be written");
        eprintln!("{}: {changed} rewritten", path.display());
    }
}
