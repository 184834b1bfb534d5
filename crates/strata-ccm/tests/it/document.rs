//! Document rules and property tests.

use std::fmt::Write as _;

use proptest::prelude::*;
use strata_ccm::document::ViolationKind;
use strata_ccm::{Document, Environment};
use strata_diagnostics::SourceMap;
use strata_value::Map;

use crate::document_law::any_text_is_a_document;

#[test]
fn violations_and_unknown_directives_have_fields() {
    let text = "\
data:
  a: '' # @require
  b: x # @validate isInt(value)
  c: x # @validate isIP(value)
  d: x # @requires
";
    let file = SourceMap::default().add("site.yaml", text.into());
    let document = Document::read(&file, Document::DATA_KEY).unwrap();
    let data = document.resolve(&Environment::of_facts(Map::default())).unwrap();
    let rules = document.rules();
    let violations: Vec<_> =
        rules.violations(&data).iter().map(|v| (v.rule.key(), v.kind)).collect();
    assert_eq!(
        violations,
        [
            ("a", ViolationKind::Missing),
            ("b", ViolationKind::Rejected),
            ("c", ViolationKind::Error)
        ]
    );
    let unknown: Vec<_> = rules.unknown_directives().iter().map(|d| (&*d.key, &*d.text)).collect();
    assert_eq!(unknown, [("d", "@requires")]);
}

/// A YAML flow value that may contain expressions.
fn value() -> impl Strategy<Value = String> {
    let leaf = prop::sample::select(vec![
        "1",
        "2.0",
        "x",
        "~",
        "true",
        "\"\"",
        "[]",
        "{}",
        "\"{{ Facts }}\"",
        "\"${ lookup('facts.list') }\"",
        "\"a-${ lookup('facts.role') }\"",
        "\"{{ lookup('facts.none') }}\"",
        "\"{{ Facts.n + 1 }}\"",
        "\"{{ {a: 1, b: [2]} }}\"",
    ]);
    leaf.prop_map(str::to_owned).prop_recursive(3, 24, 4, |inner| {
        prop_oneof![
            prop::collection::vec(inner.clone(), 0..4).prop_map(|v| format!("[{}]", v.join(", "))),
            section(inner),
        ]
    })
}

fn section(value: impl Strategy<Value = String>) -> impl Strategy<Value = String> {
    let key = prop::sample::select(vec!["a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k"]);
    prop::collection::btree_map(key, value, 0..11)
        .prop_map(|map| map.into_iter().collect::<Vec<_>>())
        .prop_shuffle()
        .prop_map(|entries| {
            let entries: Vec<_> = entries.iter().map(|(k, v)| format!("{k}: {v}")).collect();
            format!("{{{}}}", entries.join(", "))
        })
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(strata_testing::cases(512)) })]

    #[test]
    fn layered_documents(
        data in section(value()),
        layers in prop::collection::vec(section(value()), 0..7),
        merge in prop::sample::select(vec!["deep", "deep", "deep", "first", "other"]),
    ) {
        let mut text = format!("hierarchy:\n  merge: {merge}\n  order:\n");
        for number in 0..layers.len() {
            let _ = writeln!(text, "    - \"layer{number}{{{{ lookup('facts.none', '') }}}}\"");
            let _ = writeln!(text, "    - \"{{{{ lookup('facts.site') }}}}{number}\"");
        }
        if layers.is_empty() {
            text.push_str("    []\n");
        }
        let _ = writeln!(text, "data: {data}\noverrides:");
        for (number, layer) in layers.iter().enumerate() {
            let _ = writeln!(text, "  a{number}: {layer}");
        }
        if layers.is_empty() {
            text.push_str("  {}\n");
        }
        any_text_is_a_document(&text);
    }

    #[test]
    fn documents_of_any_lines(lines in prop::collection::vec(
        prop::sample::select(vec![
            "hierarchy:", "  order: [a, '{{ Facts.site }}', \"${x\"]", "  merge: deep", "  merge: [1]",
            "data:", "  a: 1 # @require", "  # @validate isInt(value)", "  b: {c: [1, 2], d: ~}",
            "  e: '{{ Facts.n }}'", "  e: '{{ Facts.'", "overrides:", "  a: {a: 2}", "  a: [1]",
            "  a:", "    b: {c: [3]}", "{", "}", "---", "...", "",
        ]),
        0..14,
    )) {
        any_text_is_a_document(&lines.join("\n"));
    }
}
