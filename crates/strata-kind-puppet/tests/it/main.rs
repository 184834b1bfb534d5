//! Sites as users write them, in memory.

mod allow;
mod calls;
mod catalog;
mod code;
mod dead;
mod documents;
mod fix;
mod keys;
mod large;
mod laws;
mod levels;
mod missing_value;
mod one_file;
mod reads;
mod secrets_in_findings;
mod sensitive;
mod shared_work;
mod strings;
mod surprise;
mod values;

use std::sync::Arc;

use strata_files::Memory;
use strata_hiera::{Dialect, Facts, Tree};
use strata_kind_puppet::Site;
use strata_kind_puppet::catalog::main_manifest;
use strata_site::lint::Settings;

const HIERA: &str = "
version: 5
hierarchy:
  - {name: Host, path: 'nodes/%{trusted.certname}.yaml'}
  - {name: Role, path: 'roles/%{facts.role}.yaml'}
  - {name: Common, path: common.yaml}
";

type Files<'a> = [(&'a str, &'a str)];

/// Opens a tree that has [`HIERA`] unless `files` has its own.
fn tree(files: &Files<'_>) -> Tree {
    let files: Memory = [("hiera.yaml", HIERA)].iter().chain(files).copied().collect();
    let tree = Tree::open_in("hiera.yaml", Arc::new(files)).unwrap();
    tree.with_dialect(Dialect::Puppet8).with_main_manifest(main_manifest)
}

/// Reads the files named `facts/HOST`.
fn hosts(files: &Files<'_>) -> Vec<Facts> {
    let hosts = files.iter().filter_map(|(path, text)| Some((path.strip_prefix("facts/")?, text)));
    hosts.map(|(name, text)| Facts::parse(text).unwrap().with_name(name)).collect()
}

fn site(files: &Files<'_>) -> Site {
    Site::new(tree(files), &hosts(files))
}

/// Lists the findings as `rule file:line`.
fn lint(files: &Files<'_>) -> Vec<String> {
    let site = site(files);
    let findings = site.lint(&Settings::default()).findings.into_iter().map(|finding| {
        let at = site.sources().locate(finding.primary.unwrap().span.start).unwrap();
        format!("{} {}:{}", finding.code.trim_start_matches("lint-"), at.file.name(), at.line)
    });
    findings.collect()
}
