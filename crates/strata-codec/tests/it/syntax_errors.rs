//! Common YAML errors: each message names the cause at the right location, and the help shows the
//! fix.

use strata_codec::Limits;
use strata_codec::yaml::{self, Profile};
use strata_diagnostics::{Diagnostics, SourceFile, SourceMap};

/// Cases separated by `====` lines. Each has an input, `line:column message` and the help.
const CASES: &str = include_str!("syntax_errors.txt");

fn diagnostics(file: &SourceFile, profile: Profile) -> Diagnostics {
    yaml::read(file, profile, &Limits::default())
        .map_or_else(|errors| errors, |document| document.warnings)
}

#[track_caller]
fn check(text: &str, expected: &str) {
    let sources = SourceMap::default();
    let file = sources.add("f", text.into());
    let found = diagnostics(&file, Profile::Psych);
    let first = found.iter().next().unwrap_or_else(|| panic!("no diagnostic for {text:?}"));
    let location = first.primary.as_ref().and_then(|label| sources.describe(label.span));
    let location =
        location.as_deref().and_then(|location| location.strip_prefix("f:")).unwrap_or_default();
    let hint = first.hint.as_deref().unwrap_or_default();
    assert_eq!(format!("{location} {}\n{hint}", first.message), expected, "input: {text:?}");
}

#[test]
fn each_error_names_its_cause() {
    let errors: Vec<_> = CASES.split("\n====\n").collect();
    assert!(errors.len() >= 60, "the table is incomplete");
    for case in errors {
        let (text, expected) =
            case.split_once("\n--\n").expect("an input and its expected diagnostic");
        check(&format!("{text}\n"), expected.trim_end());
    }
}

#[test]
fn invisible_characters_are_named() {
    let hint = "delete it, or replace it with a regular space";
    for (text, expected) in [
        ("a::b:\u{a0}443\nc: 1\n", "1:6 the invisible character U+00A0 is not a space"),
        ("c: 1\na::b:\u{a0}443\n", "2:6 the invisible character U+00A0 is not a space"),
        ("a:\n  b: 1\n \u{a0}c: 1\n", "3:2 the invisible character U+00A0 is not a space"),
        ("a:\n\u{a0}\u{a0}b: 1\n", "2:1 the invisible character U+00A0 is part of the key"),
        ("a:\n  -\u{a0}x\n  -\u{a0}y\n", "2:4 the invisible character U+00A0 is part of the value"),
        ("a:\n  b:\u{a0}1\n", "2:5 the invisible character U+00A0 is part of the value"),
        ("a: \u{a0}443\n", "1:4 the invisible character U+00A0 is part of the value"),
        ("a: 443\u{200b}\n", "1:7 the invisible character U+200B is part of the value"),
    ] {
        check(text, &format!("{expected}\n{hint}"));
    }
    let file =
        SourceMap::default().add("f", "a: '\u{a0}'\nb: |\n  \u{a0}x\nc: 1\u{a0}000\n".into());
    assert_eq!(diagnostics(&file, Profile::Psych), Diagnostics::new());
}

/// A file that may hold secrets is not quoted.
#[test]
fn no_message_quotes_a_private_file() {
    for case in CASES.split("\n====\n") {
        let (text, _) = case.split_once("\n--\n").expect("an input and its expected diagnostic");
        // Every word becomes a secret.
        let mut secret = String::new();
        for word in text.split_inclusive(|c: char| !c.is_ascii_alphanumeric()) {
            let letters = word.trim_end_matches(|c: char| !c.is_ascii_alphanumeric());
            let hidden = if letters.is_empty() { "" } else { "hunter2" };
            secret.push_str(hidden);
            secret.push_str(&word[letters.len()..]);
        }
        let file = SourceMap::default().add_private("f", secret.as_str().into());
        for profile in [Profile::Strict, Profile::Psych, Profile::Core, Profile::Goccy] {
            for diagnostic in &diagnostics(&file, profile) {
                assert!(
                    !format!("{diagnostic:?}").contains("hunter2"),
                    "{diagnostic:?} of {secret:?}"
                );
            }
        }
    }
}

#[test]
fn a_carriage_return_ends_a_comment() {
    let message = |text: &str| {
        let file = SourceMap::default().add("f", text.into());
        diagnostics(&file, Profile::Psych).into_iter().next().expect("an error").message
    };
    let text = " #\r---\r\"a\"|\n\"b\": ";
    assert_eq!(message(text), message(&text.replace('\r', "\n")));
}
