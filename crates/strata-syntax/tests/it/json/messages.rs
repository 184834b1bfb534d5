//! Messages for invalid JSON.

use strata_diagnostics::{Format, SourceMap};
use strata_syntax::json::{parse, parse_bytes};

fn messages(text: &str) -> Vec<String> {
    let sources = SourceMap::default();
    let file = sources.add("a.json", text.into());
    let mut out = String::new();
    parse(text).diagnostics(&file).render(&sources, Format::Concise, false, &mut out);
    out.lines().map(ToOwned::to_owned).collect()
}

#[track_caller]
fn check(text: &str, expected: &[&str]) {
    assert_eq!(messages(text), expected, "{text}");
}

#[test]
fn a_missing_comma_is_reported_at_its_cause() {
    check(
        "{\"a\": 1\n\"b\": 2}",
        &["a.json:2:1: error[hcl-json-comma]: missing comma (help: add `,` before this item)"],
    );
}

#[test]
fn follow_on_errors_are_suppressed() {
    check(
        "{\"a\": [1}",
        &["a.json:1:9: error[hcl-json-mismatch]: expected `]` to close the array, found `}` \
             (help: add `]` before the brace)"],
    );
    check(
        "{\"a\": 'x'}",
        &["a.json:1:7: error[hcl-json-quote]: JSON does not allow single quotes (help: use \
             double quotes)"],
    );
}

#[test]
fn syntax_from_other_languages() {
    check(
        "{\"a\": True, \"b\": NaN, \"c\": yes}",
        &[
            "a.json:1:7: error[hcl-json-keyword]: this word is not a JSON value (help: write \
             `true`)",
            "a.json:1:18: error[hcl-json-keyword]: this word is not a JSON value (help: write \
             `null`)",
            "a.json:1:28: error[hcl-json-keyword]: this word is not a JSON value (help: if it is a \
             string, put it in double quotes)",
        ],
    );
    check(
        "{\"a\": 1 // one\n}",
        &["a.json:1:9: error[hcl-json-comment]: JSON does not allow comments (help: use a \
             property named `\"//\"` instead)"],
    );
    check(
        "{a: 1}",
        &["a.json:1:2: error[hcl-json-property-name]: a property name must be a double-quoted \
             string (help: put double quotes around the name)"],
    );
    check(
        "{\"a\" = 1}",
        &["a.json:1:6: error[hcl-json-colon]: expected `:`, found `=` (help: replace `=` with \
             `:`)"],
    );
    check(
        "{\"a\": [1, 2,]}",
        &["a.json:1:12: error[hcl-json-trailing-comma]: JSON does not allow a trailing comma \
             (help: remove the comma)"],
    );
}

#[test]
fn strings() {
    check(
        "{\"a\": \"C:\\Users\"}",
        &["a.json:1:10: error[hcl-json-escape]: invalid JSON escape sequence (help: write `\\\\` \
             for a backslash)"],
    );
    check(
        "{\"a\": \"b\n\"}",
        &["a.json:1:7: error[hcl-json-unclosed-string]: the string is not closed (help: close it \
             with `\"`, and escape newlines and tabs as `\\n` and `\\t`)"],
    );
}

#[test]
fn bytes_that_are_not_utf8() {
    let bytes = b"{\"caf\xe9\": \xff}";
    let sources = SourceMap::default();
    let document = parse_bytes(bytes);
    let file = sources.add("a.json", document.text().clone());
    let found: Vec<String> = document.diagnostics(&file).concise(&sources).collect();
    let [name, value, ..] = &found[..] else { panic!("{found:?}") };
    assert_eq!(
        name,
        "a.json:1:6: error[hcl-encoding]: invalid UTF-8 (help: save the file as UTF-8)"
    );
    assert_eq!(
        value,
        "a.json:1:10: error[hcl-encoding]: invalid UTF-8 (help: save the file as UTF-8)"
    );
    assert_eq!(found.len(), 2, "{found:?}");
    assert_eq!(parse_bytes("{\"é\": 1}".as_bytes()).errors(), []);
}
