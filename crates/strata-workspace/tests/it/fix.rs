//! The fixes of `lint` change no value of any environment.

use std::cell::Cell;
use std::fs;
use std::path::Path;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::{Config, TestRunner};
use strata_diagnostics::SourceMap;
use strata_kind_settings::merge_settings;
use strata_repository::lint::LintOptions;
use strata_value::Map;
use strata_workspace::{Options, Workspace};

const FILES: [&str; 5] = ["base.yaml", "middle.yaml", "a.yaml", "b.yaml", "top.yaml"];

/// The environments share files at different heights. `link.yaml` leads to `middle.yaml`.
const ENVIRONMENTS: [(&str, &[&str]); 4] = [
    ("one", &["base.yaml", "middle.yaml", "a.yaml"]),
    ("two", &["base.yaml", "b.yaml", "top.yaml"]),
    ("three", &["base.yaml", "a.yaml", "top.yaml"]),
    ("four", &["base.yaml", "b.yaml", "link.yaml"]),
];

/// A file has one text from each list.
const ENTRIES: [&[&str]; 3] = [
    &["", "n: 1\n", "n: 1 # kept\n", "n: 2\n", "n:\n", "n: 2\nn: 1\n"],
    &[
        "",
        "m:\n  x: 1\n",
        "m:\n  x: 1\n  # kept\n  y: [1]\n",
        "m:\n  x: 2\n  y: [1]\n",
        "m: {x: 1, y: [1], z: 3}\n",
        "m: {}\n",
        "m: &m\n  x: 1\ncopy: *m\n",
        "m:\n  <<: {x: 2}\n  x: 1\n",
    ],
    &["", "t: |\n  text\n", "t: \"text\\n\"\n", "t:\n  u:\n    v: 1\n"],
];

fn file() -> impl Strategy<Value = String> {
    (ENTRIES.map(select), any::<bool>()).prop_map(|(entries, is_for_windows)| {
        let text = entries.concat();
        if is_for_windows { format!("\u{feff}{}", text.replace('\n', "\r\n")) } else { text }
    })
}

fn write_site(top: &Path, texts: &[String]) {
    for (name, text) in FILES.iter().zip(texts) {
        fs::write(top.join(name), text).expect("a file");
    }
    std::os::unix::fs::symlink("middle.yaml", top.join("link.yaml")).expect("a link");
    let tables = ENVIRONMENTS
        .map(|(name, files)| format!("[[settings]]\nname = {name:?}\nfiles = {files:?}\n"));
    fs::write(top.join("strata.toml"), tables.concat()).expect("a site file");
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).expect("a file").trim_start_matches('\u{feff}').to_owned()
}

/// Merges the files of each environment as `strata merge` does.
fn values(top: &Path) -> [Map; 4] {
    let sources = SourceMap::default();
    ENVIRONMENTS.map(|(_, names)| {
        let files: Vec<_> =
            names.iter().map(|name| sources.add(*name, read(&top.join(name)).into())).collect();
        merge_settings(&files, None).expect("valid settings").0
    })
}

fn comments(top: &Path) -> [usize; 5] {
    FILES.map(|name| read(&top.join(name)).matches("# kept").count())
}

/// Writes the fixes, and returns their number.
fn fix(top: &Path, environment: Option<&str>) -> usize {
    let mut options = Options::default();
    options.tree.environment = environment.map(str::to_owned);
    let workspace = Workspace::open(top, options).expect("a site");
    let options = LintOptions { fix: true, ..LintOptions::default() };
    let fixes = workspace.lint(&options).expect("a report").fixes;
    for file in &fixes.files {
        fs::write(&file.name, &file.new).expect("a file");
    }
    fixes.findings
}

#[test]
fn fixes_change_no_value_of_any_environment() {
    let mut runner = TestRunner::new(Config {
        cases: strata_testing::cases(1500),
        failure_persistence: None,
        ..Config::default()
    });
    let fixed = Cell::new(0);
    let sites = (vec(file(), FILES.len()), select(&[None, Some("one"), Some("two")][..]));
    let result = runner.run(&sites, |(texts, environment)| {
        let directory = tempfile::tempdir().expect("a directory");
        let top = directory.path();
        write_site(top, &texts);
        let before = (values(top), comments(top));
        fixed.set(fixed.get() + fix(top, environment));
        prop_assert_eq!(before, (values(top), comments(top)));
        prop_assert_eq!(fix(top, environment), 0);
        Ok(())
    });
    result.unwrap();
    assert!(fixed.get() > 20, "only {} fixes were tried", fixed.get());
}
