//! Comparison with Ruby's parsers.

use std::io::Write as _;
use std::process::{Command, Stdio};

use strata_diagnostics::Diagnostics;

/// Returns Ruby's result for each input, or `None` if Ruby is missing.
fn expected(format: &str, texts: &[String]) -> Option<Vec<String>> {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/it/dump.rb");
    let mut ruby = Command::new("ruby")
        .args(["-W0", script, format])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .ok()?;
    let mut stdin = ruby.stdin.take().expect("it is piped");
    let json = serde_json::to_vec(texts).expect("strings serialize as JSON");
    let writer = std::thread::spawn(move || stdin.write_all(&json));
    let output = ruby.wait_with_output().expect("Ruby exits");
    let written = writer.join().expect("no panic");
    if output.stdout.is_empty() || written.is_err() {
        return None; // Ruby without the library
    }
    Some(String::from_utf8(output.stdout).expect("UTF-8").lines().map(str::to_owned).collect())
}

/// Lists the inputs on which Ruby and `ours` disagree. Inputs in `stricter` must fail here and
/// succeed in Ruby.
pub(crate) fn differences(
    format: &str,
    texts: &[String],
    stricter: &[&str],
    ours: impl Fn(&str) -> Result<String, Diagnostics>,
) -> Vec<String> {
    let Some(expected) = expected(format, texts) else {
        strata_testing::skip(&format!("there is no Ruby with {format}"));
        return Vec::new();
    };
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
