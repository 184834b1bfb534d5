//! Property tests for changes by path.

mod aliases;
mod select_law;

use proptest::prelude::*;
use select_law::changes_are_exact_or_refused;

const HCL: &str = "# top\na = 1 # one\nb = { c = [1, { d = 2 }], \"e.f\" : 3, }\n\n// block\ng \"h\" i {\n  \
    j = <<-E\n    # text\n  E\n  k = [\n    1, # first\n    # alone\n    2\n  ]\n  l { m = 1 }\n  l {}\n  \
    n = {\n    o = f(1)\n  }\n}\n";
const YAML: &str = "---\n# top\na: 1 # one\nb: {c: [1, {d: 2}], 'e.f': 3}\n\ng: !tag\n  h: >-\n    x\n    # text\n  \
    # alone\n  i:\n  - 1\n  -\n  - j: 2\n    k:\n  - - l\n    - \"m\n      n\"\n  o:\n    p\nq: [\n  1,\n  2,\n ]\n";
const JSON: &str = "{\n\t\"a\": 1,\n\t\"b\": {\"c\": [1, {\"d\": null}], \"e.f\": {}},\n\t\"g\": [\n\t\t[],\n\t\t{\n\
    \t\t\t\"<<\": {\"h\": \"\\ud83d\\ude00\"}\n\t\t}\n\t]\n}\n";
const PIECES: &[&str] = &[
    "\n", "\r\n", " ", "\t", ",", "#", "-", "- ", ":", "? ", "é", "\u{feff}", "/**/", "&x ", "*x",
    "|+", "{}", "[]", "---\n", "\r",
];

#[test]
fn ordinary_forms_are_changed_and_not_refused() {
    for text in
        [HCL, YAML].into_iter().flat_map(|text| [text.to_owned(), text.replace('\n', "\r\n")])
    {
        // Blocks take no expression, and brackets in YAML take no value without brackets.
        let refused: Vec<usize> = (0..strata_testing::sample_or(15, 100))
            .map(|choice| changes_are_exact_or_refused(&text, choice))
            .collect();
        assert!(refused.iter().all(|count| *count <= 3), "{refused:?}");
    }
}

#[test]
fn no_change_of_json_is_refused() {
    for text in [JSON.to_owned(), JSON.replace('\n', "\r\n"), JSON.replace(['\n', '\t', ' '], "")] {
        for choice in 0..100 {
            assert_eq!(changes_are_exact_or_refused(&text, choice), 0, "{choice}: {text}");
        }
    }
}

#[test]
fn the_edges_of_a_file_are_not_taken_for_brackets() {
    for text in ["\u{feff}/**/ a = 1", "a = 1\n# é", "-? a: x", ":? ? :"] {
        for choice in 0..100 {
            changes_are_exact_or_refused(text, choice);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: strata_testing::cases(500), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn unusual_forms_are_changed_exactly_or_refused(
        text in prop::sample::select(&[HCL, YAML, JSON][..]),
        changes in prop::collection::vec((any::<prop::sample::Index>(), prop::sample::select(PIECES), 0_usize..3), 1..3),
        choice in 0_usize..100,
    ) {
        let mut chars: Vec<char> = text.chars().collect();
        for (at, piece, removed) in changes {
            let at = at.index(chars.len() + 1);
            chars.splice(at..(at + removed).min(chars.len()), piece.chars());
        }
        changes_are_exact_or_refused(&chars.into_iter().collect::<String>(), choice);
    }
}
