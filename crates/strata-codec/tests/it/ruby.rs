//! Comparison with Ruby's parsers.

use strata_diagnostics::Diagnostics;
use strata_testing::{needs, output_of};

/// Returns Ruby's result for each input.
fn expected(format: &str, texts: &[String]) -> Vec<String> {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/it/dump.rb");
    let json = serde_json::to_vec(texts).expect("strings serialize as JSON");
    let results = output_of(strata_testing::command("ruby").args(["-W0", script, format]), json);
    results.lines().map(str::to_owned).collect()
}

/// Lists the inputs on which Ruby and `ours` disagree. Inputs in `stricter` must fail here and
/// succeed in Ruby.
pub(crate) fn differences(
    format: &str,
    texts: &[String],
    stricter: &[&str],
    ours: impl Fn(&str) -> Result<String, Diagnostics>,
) -> Vec<String> {
    needs!("ruby"; Vec::new());
    if format == "hocon" {
        needs!("ruby-hocon"; Vec::new());
    }
    let expected = expected(format, texts);
    assert_eq!(expected.len(), texts.len(), "Ruby must return one result per input");
    let mut differences = Vec::new();
    for (text, expected) in texts.iter().zip(expected) {
        let ours = ours(text).unwrap_or_else(|_| "error".to_owned());
        let is_same = if stricter.contains(&text.as_str()) {
            ours == "error" && expected != "error"
        } else {
            ours == expected
        };
        if !is_same {
            differences.push(format!("{text:?}\n   ours {ours}\n   ruby {expected}"));
        }
    }
    differences
}

/// Splits a table at `=====` lines.
pub(crate) fn table(text: &str) -> Vec<String> {
    let unescape =
        |text: &str| text.replace("<TAB>", "\t").replace("<CR>", "\r").replace("<NOEOL>\n", "");
    text.split("\n=====\n").map(unescape).collect()
}
