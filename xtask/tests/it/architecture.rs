//! Holds ARCHITECTURE.md to what Cargo reports.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value as Json;

const ARCHITECTURE: &str = include_str!("../../../ARCHITECTURE.md");

/// From the bottom up.
const ROWS: [&str; 6] = ["ground", "language", "product", "I/O", "engine", "program"];

#[test]
fn the_crate_map_matches_cargo_metadata() {
    let metadata = metadata();
    let packages = metadata["packages"].as_array().unwrap().iter();
    let actual: BTreeMap<&str, BTreeSet<&str>> = packages
        .filter(|package| package["publish"].is_null())
        .map(|package| {
            let dependencies = package["dependencies"].as_array().unwrap().iter();
            let uses = dependencies.filter(|d| d["kind"] != "dev").filter_map(short_name);
            (short_name(package).unwrap(), uses.collect())
        })
        .collect();
    let map = crate_map();
    assert_eq!(map.keys().collect::<Vec<_>>(), actual.keys().collect::<Vec<_>>());
    for (name, entry) in map {
        assert_eq!(entry.uses, actual[name], "the dependencies of strata-{name}");
    }
}

#[test]
fn dependencies_point_down() {
    let map = crate_map();
    let height = |row| ROWS.iter().position(|known| *known == row).unwrap();
    for (name, entry) in &map {
        for used in &entry.uses {
            let is_allowed = match (entry.row, map[used].row) {
                ("product" | "I/O", "product") => false,
                (from, to) => height(to) <= height(from),
            };
            assert!(is_allowed, "strata-{name} must not use strata-{used}");
        }
    }
}

#[test]
fn hiera_needs_no_language() {
    let crates = dependency_tree("strata-hiera");
    for language in ["strata-syntax ", "strata-eval ", "strata-expr ", "strata-ccm "] {
        assert!(!crates.iter().any(|name| name.starts_with(language)), "{language}");
    }
}

#[test]
fn a_site_needs_no_kind_and_a_kind_no_other() {
    let engines = ["hiera", "puppet", "ruby", "terraform", "ansible", "ccm", "manifest", "kind-"];
    for name in dependency_tree("strata-repository") {
        let name = name.strip_prefix("strata-").unwrap_or_default();
        assert!(!engines.iter().any(|engine| name.starts_with(engine)), "all kinds need {name}");
    }
    for name in dependency_tree("strata-kind-puppet") {
        let is_of_other_kind =
            name.starts_with("strata-terraform ") || name.starts_with("strata-ansible ");
        assert!(!is_of_other_kind, "a program for Puppet builds {name}");
    }
    for (name, entry) in crate_map() {
        let uses_kind = entry.uses.iter().any(|used| used.starts_with("kind-"));
        assert!(!(name.starts_with("kind-") && uses_kind), "strata-{name} uses another kind");
    }
}

#[test]
fn dependency_counts_stay_within_budget() {
    for (package, budget) in [("strata-hiera", 45), ("strata-hcl", 35), ("strata-settings", 34)] {
        let crates = dependency_tree(package);
        assert!(crates.len() <= budget, "{package} takes {} crates: {crates:?}", crates.len());
    }
}

#[test]
fn the_tests_reuse_the_build_of_the_program() {
    let with_features = |edges: &str| -> BTreeSet<String> {
        let tree = cargo(&["tree", "--workspace", "--prefix=none", "--format={p} {f}", edges]);
        tree.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
    };
    let built_twice = &with_features("--edges=no-dev") - &with_features("--edges=normal,build,dev");
    let program = dependency_tree("strata-cli");
    for line in built_twice {
        let is_in_program = program.iter().any(|name| line.starts_with(&format!("{name} ")));
        assert!(
            !is_in_program,
            "tests turn on more features of {line}; add them to tools/features"
        );
    }
    assert!(!include_str!("../../../Cargo.toml").contains("[profile.test"));
}

#[test]
fn the_vectors_need_neither_the_server_nor_the_program() {
    for name in dependency_tree("xtask") {
        let above = ["strata-cli ", "strata-server ", "strata-workspace "];
        assert!(!above.iter().any(|it| name.starts_with(it)), "xtask builds {name}");
    }
}

/// Cargo compiles a library a second time for its unit tests, unless it has `test = false`.
/// With that setting or `doctest = false`, a new test would silently not run.
#[test]
fn exactly_the_libraries_with_tests_are_built_for_them() {
    let metadata = metadata();
    for package in metadata["packages"].as_array().unwrap() {
        for target in package["targets"].as_array().unwrap() {
            if target["kind"][0] != "lib" {
                continue;
            }
            let name = &target["name"];
            let sources = Path::new(target["src_path"].as_str().unwrap()).parent().unwrap();
            let sources = sources_in(sources);
            let has_tests = sources.iter().any(|(_, text)| text.contains("#[test]"));
            assert_eq!(target["test"], has_tests, "`test` of {name}");
            if sources.iter().any(|(_, text)| has_example(text)) {
                assert_eq!(target["doctest"], true, "`doctest` of {name}");
            }
        }
    }
}

/// A second judge would lack the names of the site file.
#[test]
fn only_the_site_file_makes_a_judge_of_secrets() {
    let crates = Path::new(env!("CARGO_MANIFEST_DIR")).join("../crates");
    let mut makers = BTreeSet::new();
    for entry in fs::read_dir(&crates).unwrap() {
        for (path, text) in sources_in(&entry.unwrap().path().join("src")) {
            let code = text.split("#[cfg(test)]").next().unwrap();
            let mut lines = code.lines().filter(|line| !line.trim_start().starts_with("//"));
            if lines.any(|line| line.contains("Secrets::of_site_file")) {
                makers.insert(path.parent().unwrap().to_owned());
            }
        }
    }
    assert_eq!(makers, BTreeSet::from([crates.join("strata-repository/src/settings")]));
}

/// Lists the files of Rust at or below a path, each with its text.
fn sources_in(path: &Path) -> Vec<(PathBuf, String)> {
    if path.extension().is_some_and(|it| it == "rs") {
        return vec![(path.to_owned(), fs::read_to_string(path).unwrap())];
    }
    fs::read_dir(path)
        .into_iter()
        .flatten()
        .flat_map(|entry| sources_in(&entry.unwrap().path()))
        .collect()
}

fn has_example(source: &str) -> bool {
    let fences = source.lines().filter_map(|line| {
        let line = line.trim_start();
        line.strip_prefix("/// ```").or_else(|| line.strip_prefix("//! ```"))
    });
    // Every second fence closes a block.
    fences.step_by(2).any(|kind| ["", "rust", "no_run", "compile_fail"].contains(&kind))
}

fn metadata() -> Json {
    serde_json::from_str(&cargo(&["metadata", "--no-deps", "--format-version", "1"])).unwrap()
}

struct Entry {
    row: &'static str,
    uses: BTreeSet<&'static str>,
}

fn crate_map() -> BTreeMap<&'static str, Entry> {
    let entry = |line: &'static str| {
        let cells: Vec<&str> = line.split('|').map(str::trim).collect();
        let ["", row, name, _, uses, ""] = cells[..] else { return None };
        let name = name.trim_matches('`').strip_prefix("strata-")?;
        Some((name, Entry { row, uses: uses.split_terminator(", ").collect() }))
    };
    ARCHITECTURE.lines().filter_map(entry).collect()
}

fn short_name(package: &Json) -> Option<&str> {
    package["name"].as_str()?.strip_prefix("strata-")
}

/// Returns every crate that building `package` compiles, itself and build dependencies included.
fn dependency_tree(package: &str) -> BTreeSet<String> {
    let tree = cargo(&["tree", "-p", package, "--edges", "normal,build", "--prefix", "none"]);
    tree.lines().map(|line| line.split(" (").next().unwrap().to_owned()).collect()
}

fn cargo(arguments: &[&str]) -> String {
    // Cargo needs the user's toolchain and downloads.
    let mut cargo = strata_testing::command(env!("CARGO"));
    cargo.envs(std::env::vars_os()).args(arguments).arg("--color=never");
    strata_testing::output_of(&mut cargo, "")
}
