//! `allow` comments and settings.

use strata_site::lint::Rule;

use crate::documents::{COMMON, JSON, READ_TWICE, findings, lines, only};
use crate::{lint, site};

/// Counts a rule's findings and the unused comments. `@` stands for the comment.
fn count(rule: Rule, files: &crate::Files<'_>) -> (usize, usize) {
    let text = files[0].1.replace('@', &format!("strata: allow({})", rule.name()));
    let files = [&[(files[0].0, &*text)], &files[1..]].concat();
    (lines(rule, &files).len(), lines(Rule::UnusedAllow, &files).len())
}

#[test]
fn a_comment_covers_its_line_and_the_entry_there() {
    for (text, expected) in [
        ("a: no # @ it is Norway", (0, 0)),
        ("a: no # Norway # @", (0, 0)),
        ("#@\r\n# Norway\r\na: no\r\nb: no\r\n", (1, 0)),
        ("b: no\r# @\ra: no\r", (1, 0)),
        ("a: # @\n  b:\n  - no\n  - on\nc: no", (1, 0)),
        ("a:\n- no # @\n- no", (1, 0)),
        ("a: 1 # @\nb: no", (1, 1)),
        ("# @\n\na: no", (1, 1)),
        ("# a: no # @\nb: no", (1, 0)),
        ("a: |\n  # @\nb: [no, ' # @']", (1, 0)),
    ] {
        assert_eq!(count(Rule::YamlSurprise, &[(COMMON, text), READ_TWICE]), expected, "{text}");
    }
}

#[test]
fn comments_work_wherever_findings_are() {
    let host = ("facts/one", "role: web");
    let config = "version: 5\nhierarchy:\n- name: a\n  path: '%{zone}.yaml' # @\n";
    for (rule, files) in [
        (Rule::DuplicateKey, [(COMMON, "a: 1 # @\na: 2"), host]),
        (Rule::DuplicateKey, [(COMMON, "a: 1\na: 2 # @"), host]),
        (Rule::DuplicateKey, [("data/common.json", "{\"a\": 1, // @\n\"a\": 2}"), JSON]),
        (Rule::IgnoredData, [(COMMON, "a: 1\n--- # @\nb: 2"), host]),
        (Rule::UnreachableFile, [("data/old.yml", "# @\n---\na: 1"), host]),
        (Rule::UnreachableFile, [("data/roles/db.yaml", "---\n# @\n\na: 1"), host]),
        (Rule::UndefinedFact, [("hiera.yaml", config), host]),
        (Rule::MissingValue, [("manifests/site.pp", "class m ($a) {} include m # @"), host]),
    ] {
        assert_eq!(count(rule, &files), (0, 0), "{files:?}");
        assert_eq!(lines(rule, &files).len(), 1, "{files:?}");
    }
}

#[test]
fn mistyped_comments_are_reported() {
    let text = "# strata: allow(redundent)\n# strata: allow redundant\n# strata: allow()\n# strata allows this\n";
    let found = findings(Rule::UnusedAllow, &[(COMMON, text)]);
    assert_eq!(found.len(), 3);
    assert_eq!(found[0].hint.as_deref(), Some("did you mean `redundant`?"));
}

#[test]
fn a_comment_is_unused_only_if_its_rule_was_judged() {
    let data = (COMMON, "a: 1 # strata: allow(never-wins)");
    let with_facts = [data, ("facts/one", "role: web")];
    assert_eq!(lines(Rule::UnusedAllow, &with_facts), [1]);
    assert_eq!(findings(Rule::UnusedAllow, &with_facts), []);
    for text in [
        data.1,
        "a: 1\na: no # strata: allow(yaml-surprise)",
        "# strata: allow(syntax, unused-allow)\na: 1",
    ] {
        assert!(lines(Rule::UnusedAllow, &[(COMMON, text)]).is_empty(), "{text}");
    }
}

#[test]
fn allowing_a_warning_does_not_hide_an_error() {
    let data = (COMMON, "a: 1\na: :x # strata: allow(duplicate-key)");
    assert_eq!(lint(&[data]), ["yaml-surprise data/common.yaml:2"]);
}

#[test]
fn settings_match_keys_or_files() {
    let mut settings = only(&[Rule::YamlSurprise, Rule::UnreachableFile]);
    let glob = |text| globset::Glob::new(text).unwrap().compile_matcher();
    settings.allow = vec![(Rule::YamlSurprise, glob("a*")), (Rule::UnreachableFile, glob("*.yml"))];
    let found = site(&[(COMMON, "ab: no\nb: no"), ("data/x.yml", "a: 1")]).lint(&settings).findings;
    assert_eq!(found.iter().map(|it| it.path.as_deref()).collect::<Vec<_>>(), [Some("b")]);
}
