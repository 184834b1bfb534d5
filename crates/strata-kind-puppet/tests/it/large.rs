//! Many levels and many patterns, for which the index and the rules take shortcuts.

use std::fmt::Write as _;

use strata_hiera::LookupKey;
use strata_kind_puppet::{Outcome, Site};
use strata_site::lint::{Report, Rule};

use crate::documents::{COMMON, only};
use crate::{hosts, site, tree};

const LEVELS: usize = 60;

/// Lints a site whose levels all set one key, which is merged with `deep`.
fn lint_long_merge(value: impl Fn(usize) -> String) -> (Site, Report) {
    let mut config = "version: 5\nhierarchy:\n".to_owned();
    let mut files = Vec::new();
    for level in 0..LEVELS {
        writeln!(config, "- {{name: l{level}, path: {level}.yaml}}").unwrap();
        files.push((format!("data/{level}.yaml"), format!("m: {}\n", value(level))));
    }
    files[0].1 += "lookup_options: {m: {merge: deep}}";
    files.push(("hiera.yaml".to_owned(), config));
    let files: Vec<_> = files.iter().map(|(path, text)| (&**path, &**text)).collect();
    let site = site(&files);
    let report = site.lint(&only(&[Rule::Redundant, Rule::NeverWins]));
    (site, report)
}

fn has_limit_notice(report: &Report) -> bool {
    report.notices.iter().any(|notice| notice.code == "site-long-merge")
}

#[test]
fn a_long_merge_still_shows_its_few_dead_values() {
    let (site, report) = lint_long_merge(|level| match level {
        55 => "{k58: 1}".to_owned(),
        57 => "{k3: 2}".to_owned(),
        _ => format!("{{k{level}: 1}}"),
    });
    let mut found = Vec::new();
    for finding in &report.findings {
        let place = site.sources().describe(finding.primary.as_ref().unwrap().span).unwrap();
        found.push(format!("{} {place}", finding.code));
    }
    assert_eq!(found, ["lint-redundant data/55.yaml:1:1", "lint-never-wins data/57.yaml:1:1"]);
    assert!(!has_limit_notice(&report));
}

#[test]
fn a_long_merge_of_dead_values_says_that_it_is_cut_short() {
    let (_, report) = lint_long_merge(|_| "{k: 1}".to_owned());
    assert_eq!(report.findings.len(), 50);
    assert!(has_limit_notice(&report));
}

#[test]
fn the_index_applies_the_same_patterns_as_a_lookup() {
    let keys = ["a::b", "a::bb", "A::B", "x::a::b", "a::", "c"];
    for pattern in [
        "^a::b$",
        "^a::b?$",
        "^a::b{0}",
        "^a::b|c",
        "^(x::)?a::b",
        "^(?i)a::b",
        "^(?!a).*::b",
        "^.*::bb",
        "^a::[(]|^c",
        r"^\h::b",
    ] {
        let mut data = format!("lookup_options: {{'{pattern}': {{merge: unique}}}}\n");
        for key in keys {
            writeln!(data, "'{key}': 1").unwrap();
        }
        let files = [("facts/a", "role: web"), (COMMON, &*data)];
        let site = site(&files);
        let tree = tree(&files);
        let host = tree.host(hosts(&files).remove(0));
        for key in keys {
            let own = Outcome::Value(host.lookup(key).unwrap().unwrap());
            assert_eq!(site.answers(&LookupKey::root_only(key))[0].outcome, own, "{pattern} {key}");
        }
    }
}
