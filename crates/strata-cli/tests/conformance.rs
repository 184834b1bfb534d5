//! Runs the conformance suites, one test each.
//!
//! They run from this crate because Cargo has already built the program for its tests.

use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use libtest_mimic::{Arguments, Failed, Trial};
use xtask::conformance::{self, ON_REQUEST, Options, SHARED_ONLY};

fn main() -> ExitCode {
    conformance::use_program(env!("CARGO_BIN_EXE_strata").into());
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let skip_python = !std::env::var("CI").is_ok_and(|ci| ci == "true")
        && Command::new("python3").arg("--version").output().is_err();
    let trial = |name: &'static str| {
        let is_shared = SHARED_ONLY.contains(&name);
        let dir = root.join(if is_shared { "../shared/conformance" } else { "conformance" });
        let is_absent = is_shared && !dir.join(name).is_dir();
        let lacks_python = skip_python && name.starts_with("sites");
        Trial::test(name, move || reaches_its_figure(dir, name))
            .with_ignored_flag(is_absent || lacks_python || ON_REQUEST.contains(&name))
    };
    let mut trials: Vec<Trial> = conformance::names().map(trial).collect();
    trials.push(Trial::test("examples/webstack", move || {
        let suite = conformance::run_example(&root.join("examples/webstack"))?;
        assert!(suite.total > 0 && suite.failures.is_empty(), "{:#?}", suite.failures);
        Ok(())
    }));
    libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
}

fn reaches_its_figure(dir: PathBuf, name: &str) -> Result<(), Failed> {
    let options = Options { dir: Some(dir), suites: vec![name.to_owned()], corpus: None };
    let report = conformance::run(&options)?;
    assert!(report.suites().iter().all(|suite| suite.total > 0), "the suite is empty");
    if report.is_good() { Ok(()) } else { Err(report.text(true).into()) }
}
