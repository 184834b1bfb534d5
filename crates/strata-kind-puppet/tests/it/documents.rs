//! `duplicate-key` and `ignored-data`.

use strata_diagnostics::Diagnostic;
use strata_site::lint::{Rule, Settings};

use crate::{Files, lint, site};

pub(crate) const COMMON: &str = "data/common.yaml";
pub(crate) const JSON: (&str, &str) =
    ("hiera.yaml", "{version: 5, hierarchy: [{name: a, path: common.json, data_hash: json_data}]}");
pub(crate) const READ_TWICE: (&str, &str) = (
    "hiera.yaml",
    "
version: 5
hierarchy:
  - {name: Secrets, path: common.yaml, lookup_key: eyaml_lookup_key}
  - {name: Common, path: common.yaml}
",
);

pub(crate) fn only(rules: &[Rule]) -> Settings {
    let mut settings = Settings::default();
    settings.ignore.extend(Rule::ALL.iter().filter(|rule| !rules.contains(rule)));
    settings
}

pub(crate) fn findings(rule: Rule, files: &Files<'_>) -> Vec<Diagnostic> {
    site(files).lint(&only(&[rule])).findings
}

pub(crate) fn lines(rule: Rule, files: &Files<'_>) -> Vec<usize> {
    let found = lint(files).into_iter().filter(|finding| finding.starts_with(rule.name()));
    found.map(|finding| finding.rsplit(':').next().unwrap().parse().unwrap()).collect()
}

#[test]
fn duplicates_name_both_places_and_their_root() {
    let yaml = (COMMON, "a:\n- x: 1\n  x: 2\nb: 1\n'b': &b {x: 1}\nc: {<<: *b, x: 2}\n");
    let json = ("data/common.json", r#"{"a": [{"x": "\ud83d\ude00\/", "x": 2}], "b":1,"b":2}"#);
    for files in [&[yaml][..], &[yaml, READ_TWICE], &[json, JSON]] {
        let found = findings(Rule::DuplicateKey, files);
        let found: Vec<_> = found.iter().map(|it| (it.path.as_deref(), it.labels.len())).collect();
        assert_eq!(found, [(Some("a"), 1), (Some("b"), 1)]);
    }
}

#[test]
fn only_skipped_data_is_ignored() {
    for (text, expected) in [
        ("---\na: 1\n---\nb: 2\n", &[3][..]),
        ("---\r\n# title\r\n---\r\nb: 2\r\n", &[3]),
        ("a: 1\n...\nb: 2\n", &[3]),
        ("  a: 1\nb: 2\n", &[2]),
        ("a: 1\n--- # end\n\n# b: 2\n...\n", &[]),
        ("a: |\n  ---\n  b: 2\n", &[]),
    ] {
        assert_eq!(lines(Rule::IgnoredData, &[(COMMON, text)]), expected, "{text}");
    }
}

#[test]
fn the_configuration_is_checked_too() {
    let found = lint(&[("hiera.yaml", "version: 5\nversion: 5\n---\nhierarchy: []\n")]);
    assert_eq!(found, ["duplicate-key hiera.yaml:2", "ignored-data hiera.yaml:3"]);
}

#[test]
fn ciphertext_needs_a_level_that_decrypts() {
    let data = (COMMON, "a:\n- >\n  ENC[PKCS7,YW\n  Jj]\nb: use ENC[...] # ENC[PKCS7,YWJj]\n");
    assert_eq!(lines(Rule::IgnoredData, &[data]), [2]);
    assert_eq!(lines(Rule::IgnoredData, &[data, READ_TWICE]), [] as [usize; 0]);
}
