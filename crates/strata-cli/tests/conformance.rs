//! Runs the conformance suites, one test each.
//!
//! They run from this crate because Cargo has already built the program for its tests.

use std::env;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use libtest_mimic::{Arguments, Failed, Trial};
use strata_testing::{needs, require};
use xtask::conformance::catalog::{puppet, site};
use xtask::conformance::{self, ON_REQUEST, Options, THIRD_PARTY};

/// Suites that start thousands of processes. `.ci/run compare` runs them with the optimized program.
const SLOW: &[&str] = &["sites:diff"];

fn main() -> ExitCode {
    conformance::use_program(env!("CARGO_BIN_EXE_strata").into());
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let trial = |name: &'static str| {
        let dir = root.join("conformance");
        let is_apart = [ON_REQUEST, THIRD_PARTY, SLOW].concat().contains(&name);
        Trial::test(name, move || reaches_its_figure(dir, name)).with_ignored_flag(is_apart)
    };
    let mut trials: Vec<Trial> = conformance::names().map(trial).collect();
    let real_site = root.join("tools/laws/real-modules");
    trials.push(Trial::test("examples/webstack", move || {
        let suite = conformance::run_example(&root.join("examples/webstack"))?;
        assert!(suite.total > 0 && suite.failures.is_empty(), "{:#?}", suite.failures);
        Ok(())
    }));
    trials.push(Trial::test("real modules against Puppet", move || real_modules(&real_site)));
    trials.push(Trial::test("random programs against Puppet", random_programs));
    let mut arguments = Arguments::from_args();
    // Unlike the built-in harness, this one does not read the variable.
    let threads = env::var("RUST_TEST_THREADS").ok().and_then(|count| count.parse().ok());
    arguments.test_threads = arguments.test_threads.or(threads);
    libtest_mimic::run(&arguments, trials).exit_code()
}

fn has_puppet() -> bool {
    let has_module = |name: &&str| Path::new("/usr/share/puppet/modules").join(name).is_dir();
    let is_complete = ["apache", "haproxy", "ssh", "stdlib", "systemd"].iter().all(has_module);
    require(is_complete, "the packages in tools/laws/real-modules/README.md are not installed")
}

fn real_modules(directory: &Path) -> Result<(), Failed> {
    if !has_puppet() {
        return Ok(());
    }
    let out = tempfile::tempdir()?;
    let options = site::Options {
        site: directory.display().to_string(),
        facts: directory.join("facts"),
        out: out.path().to_owned(),
        modulepath: None,
        hiera_config: None,
        environment: "production".to_owned(),
    };
    puppet::record_site(&options)?;
    let (suite, counts) = site::compare(&options)?;
    let has_all = counts.certain + counts.maybe == counts.resources;
    let is_certain = counts.certain * 100 >= counts.resources * 99;
    // A known content is compared byte for byte.
    let knows_contents = counts.contents > 0 && counts.opaque_contents == 0;
    assert!(
        suite.failures.is_empty() && counts.hosts >= 10 && has_all && is_certain && knows_contents,
        "{}",
        suite.text()
    );
    Ok(())
}

fn random_programs() -> Result<(), Failed> {
    if !has_puppet() {
        return Ok(());
    }
    let suite = puppet::compare_programs(0..60, tempfile::tempdir()?.path())?;
    assert!(suite.total == 60 && suite.failures.is_empty(), "{}", suite.text());
    Ok(())
}

fn reaches_its_figure(dir: PathBuf, name: &str) -> Result<(), Failed> {
    let programs: &[&str] = match name {
        "cases" => &["curl", "git", "jq", "openssl", "ps", "python3"],
        "catalog:changes" => &["git"],
        _ if name.starts_with("sites") => &["git", "python3"],
        _ => &[],
    };
    for program in programs {
        needs!(program, Ok(()));
    }
    let options = Options { dir: Some(dir), suites: vec![name.to_owned()], corpus: None };
    let report = conformance::run(&options)?;
    assert!(report.suites().iter().all(|suite| suite.total > 0), "the suite is empty");
    if report.is_good() { Ok(()) } else { Err(report.text(true).into()) }
}
