//! Compares the formatter with Go HCL, on vectors and real files.

use serde_json::Value;
use strata_edit::format::{edits, format};
use strata_testing::corpus_file;

use super::{format_vectors, json_lines};

#[test]
fn vectors_match_go_hcl() {
    let mut failures = Vec::new();
    for case in format_vectors() {
        // Base64 inputs are not UTF-8, so they cannot be formatted.
        let (Some(text), Some(expected)) = (case["in"].as_str(), case["out"].as_str()) else {
            continue;
        };
        let got = format(text);
        if got != expected {
            failures.push(format!("{}: {text:?} gave {got:?}, not {expected:?}", case["id"]));
        }
        assert_eq!(format(expected), expected, "{}: a second run", case["id"]);
        assert_eq!(edits(text, 0).is_empty(), text == expected, "{}: the edits", case["id"]);
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
#[ignore = "needs other people's files; see `.ci/run corpus`"]
fn real_files_match_go_hcl() {
    let mut failures = Vec::new();
    let mut count = 0;
    let files = json_lines(&corpus_file("structure.jsonl"));
    for file in files.iter().filter(|file| file["syntax"] == "native") {
        let name = file["file"].as_str().expect("a name");
        let text = corpus_file(name);
        count += 1;
        let expected = with_changed_lines(&text, &file["format_changed_lines"]);
        let got = format(&text);
        if got != expected {
            failures.push(name);
        }
        assert_eq!(format(&got), got, "{name}: a second run");
    }
    assert!(failures.is_empty(), "{} of {count}:\n{}", failures.len(), failures.join("\n"));
    assert!(count > 100, "only {count} files were found");
}

/// Applies a list of `[line, text]` replacements.
fn with_changed_lines(text: &str, changed: &Value) -> String {
    let mut lines: Vec<&str> = text.strip_prefix('\u{feff}').unwrap_or(text).split('\n').collect();
    for change in changed.as_array().expect("a list") {
        let line = change[0].as_u64().expect("a line");
        lines[usize::try_from(line).expect("a line") - 1] = change[1].as_str().expect("a string");
    }
    lines.join("\n")
}
