//! Holds ARCHITECTURE.md to what Cargo reports.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use serde_json::Value as Json;

const ARCHITECTURE: &str = include_str!("../../ARCHITECTURE.md");

/// From the bottom up.
const ROWS: [&str; 7] = ["ground", "language", "product", "I/O", "engine", "program", "compat"];

#[test]
fn the_crate_map_matches_cargo_metadata() {
    let metadata = cargo(&["metadata", "--no-deps", "--format-version", "1"]);
    let metadata: Json = serde_json::from_str(&metadata).unwrap();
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
fn dependency_counts_stay_within_budget() {
    for (package, budget) in [("strata-hiera", 45), ("strata-hcl", 35)] {
        let crates = dependency_tree(package);
        assert!(crates.len() <= budget, "{package} takes {} crates: {crates:?}", crates.len());
    }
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
    let output = Command::new(env!("CARGO")).args(arguments).arg("--color=never").output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}
