//! Runs the conformance suites, one test each.
//!
//! They run from this crate because Cargo has already built the program for its tests.

#[path = "it/trials.rs"]
mod trials;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use libtest_mimic::{Failed, Trial};
use strata_testing::{is_long, needs, sample_or};
use xtask::conformance::catalog::{puppet, site};
use xtask::conformance::{self, ON_REQUEST, ONLY_OUTSIDE, Options, THIRD_PARTY};

use crate::trials::trial;

/// Suites that start thousands of processes. `.ci/run compare` runs them with the optimized program.
const SLOW: &[&str] = &["sites:diff"];

fn main() -> ExitCode {
    conformance::use_program(env!("CARGO_BIN_EXE_strata").into());
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let trial_of = |name: &'static str| {
        let dir = root.join("conformance");
        let is_apart = [ON_REQUEST, THIRD_PARTY, SLOW].concat().contains(&name);
        let check = move || reaches_its_figure(dir, name, extreme_cases(name));
        trial(name, check).with_ignored_flag(is_apart)
    };
    let own_suites = conformance::names().filter(|name| !ONLY_OUTSIDE.contains(name));
    let mut trials: Vec<Trial> = own_suites.map(trial_of).collect();
    for name in conformance::names().filter(|name| !extreme_cases(name).is_empty()) {
        let dir = root.join("conformance");
        let check = move || reaches_its_figure(dir, name, &[]);
        let title = format!("{name}::slow_with_its_extreme_cases");
        trials.push(trial(title, check).with_ignored_flag(true));
    }
    let real_site = root.join("tools/laws/real-modules");
    trials.push(trial("examples/webstack", move || {
        let suite = conformance::run_example(&root.join("examples/webstack"))?;
        assert!(suite.total > 0 && suite.failures.is_empty(), "{:#?}", suite.failures);
        Ok(())
    }));
    trials.push(trial("real modules against Puppet", move || real_modules(&real_site)));
    trials.push(trial("random programs against Puppet", random_programs));
    trials::run(trials)
}

fn real_modules(directory: &Path) -> Result<(), Failed> {
    needs!("puppet", "puppet-modules"; Ok(()));
    // A sample has one web server.
    let facts = tempfile::tempdir()?;
    for file in fs::read_dir(directory.join("facts"))? {
        let file = file?;
        let name = file.file_name().to_string_lossy().into_owned();
        if is_long() || name.starts_with("web1.") {
            fs::copy(file.path(), facts.path().join(name))?;
        }
    }
    let out = tempfile::tempdir()?;
    let options = site::Options {
        site: directory.display().to_string(),
        facts: facts.path().to_owned(),
        out: out.path().to_owned(),
        modulepath: None,
        hiera_config: None,
        environment: "production".to_owned(),
        puppet8: false,
    };
    puppet::record_site(&options)?;
    let (suite, counts) = site::compare(&options)?;
    let has_all = counts.certain + counts.maybe == counts.resources;
    let is_certain = counts.certain * 100 >= counts.resources * 99;
    // A known content is compared byte for byte.
    let knows_contents = counts.contents > 0 && counts.opaque_contents == 0;
    assert!(
        suite.failures.is_empty()
            && counts.hosts >= sample_or(1, 10)
            && has_all
            && is_certain
            && knows_contents,
        "{}",
        suite.text()
    );
    Ok(())
}

fn random_programs() -> Result<(), Failed> {
    needs!("puppet", "puppet-modules"; Ok(()));
    let count = sample_or(6, 60);
    let suite = puppet::compare_programs(0..count, tempfile::tempdir()?.path())?;
    assert!(suite.total as u64 == count && suite.failures.is_empty(), "{}", suite.text());
    Ok(())
}

/// Lists the cases of a suite that have a huge input, or wait for half a minute. `.ci/run long` runs them.
fn extreme_cases(suite: &str) -> &'static [&'static str] {
    match suite {
        "cases" => &[
            "files/16-limit-of-yaml-not-as-stated",
            "files/28-edit-saved-during-fmt",
            "ruby/03-erb-beside-a-large-value",
        ],
        "manifest" => &[
            "46-limits-read-size",
            "47-limits-expanded-nodes",
            "63-sops-hang",
            "64-sops-huge-output",
        ],
        _ => &[],
    }
}

fn reaches_its_figure(dir: PathBuf, name: &str, left_out: &'static [&str]) -> Result<(), Failed> {
    let programs: &[&str] = match name {
        "cases" => &["curl", "git", "jq", "openssl", "ps", "python3"],
        "catalog:changes" => &["git"],
        _ if name.starts_with("sites") => &["git", "python3"],
        _ => &[],
    };
    for program in programs {
        needs!(program; Ok(()));
    }
    let options = Options { dir: Some(dir), suites: vec![name.to_owned()], corpus: None, left_out };
    let report = conformance::run(&options)?;
    assert!(report.suites().iter().all(|suite| suite.total > 0), "the suite is empty");
    if report.is_good() { Ok(()) } else { Err(report.text(true).into()) }
}
