//! Property tests on random input.

use proptest::prelude::*;

use crate::evaluation_law::any_text_has_a_value_or_errors;

/// Fragments that often combine into valid expressions.
const PIECES: &[&str] = &[
    "a",
    "b",
    "c",
    "d",
    "e",
    "f",
    "g",
    "h",
    "d.a",
    "d.b",
    "c[0]",
    "e[2]",
    "[",
    "]",
    "{",
    "}",
    "(",
    ")",
    "for x in c : x",
    "for k, v in d : k => v",
    "if",
    "...",
    ",",
    ":",
    "?",
    "=",
    "==",
    "&&",
    "||",
    "!",
    "-",
    "+",
    "*",
    "/",
    "%",
    "<",
    "1",
    "0.1",
    "1e9",
    "\"",
    "${",
    "}",
    "%{ if true }",
    "%{ endif }",
    "null",
    "true",
    "[*]",
    ".*",
    ".a",
    "join(",
    "try(",
    "can(",
    "length(",
    "upper(",
    "format(\"%s\", ",
    "\n",
    " ",
    "jsonencode(",
    "convert(a, list(string))",
    "templatestring(b, {})",
    "<<E\n",
    "E\n",
    "keys(d)",
];

proptest! {
    #![proptest_config(ProptestConfig { cases: strata_testing::cases(512), ..ProptestConfig::default() })]

    #[test]
    fn random_fragments_evaluate_or_fail(pieces in prop::collection::vec(0..PIECES.len(), 0..24)) {
        let text: String = pieces.into_iter().map(|at| PIECES[at]).collect();
        any_text_has_a_value_or_errors(&text);
    }

    #[test]
    fn random_strings_evaluate_or_fail(text in "\\PC{0,40}") {
        any_text_has_a_value_or_errors(&text);
    }
}
