//! Real Ruby judges the outcomes. `tools/laws/ruby/compare.py` does the same for chosen files and methods.

use serde_json::json;

use crate::outcome::outcome;
use crate::tools::{self, assert_none};

/// Returns the snippets for which Strata has no answer.
pub(crate) fn compare(snippets: &[String]) -> Vec<String> {
    let mut claims = Vec::new();
    let mut opaque = Vec::new();
    for code in snippets {
        let ours = outcome(code);
        let list =
            if ours[0] == "opaque" || ours[0] == "limit" { &mut opaque } else { &mut claims };
        list.push(json!([code, ours]).to_string());
    }
    if let Some(verdicts) = tools::judge(&claims) {
        assert_eq!(verdicts.len(), claims.len());
        let wrong = claims.iter().zip(verdicts).filter(|(_, theirs)| theirs != "null");
        assert_none(
            &wrong.map(|(ours, theirs)| format!("{ours}\n  Ruby: {theirs}")).collect::<Vec<_>>(),
        );
    }
    opaque
}

#[test]
fn snippets_agree_with_ruby() {
    assert_none(&compare(&tools::snippets()));
}

#[test]
fn random_calls_agree_with_ruby() {
    let Some(calls) = tools::calls(&["--count", strata_testing::sample_or("1", "3")]) else {
        return;
    };
    let opaque = compare(&calls).len();
    assert!(opaque < calls.len() / 4, "{opaque} of {} calls are opaque", calls.len());
}

#[test]
fn the_judge_objects_to_wrong_outcomes() {
    let claims = [
        json!(["1 + 1", ["value", "3"]]),
        json!(["1 / 0", ["error", "TypeError", null]]),
        json!(["1 / 0", ["error", "ZeroDivisionError", "other words"]]),
        json!(["def valid; end", ["syntax", ""]]),
    ];
    let Some(verdicts) = tools::judge(&claims.map(|it| it.to_string())) else { return };
    assert_eq!(verdicts.iter().filter(|it| *it != "null").count(), 4);
}
