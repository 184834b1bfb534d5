//! Errors say what is wrong, where, and what to do.

use strata_codec::yaml::{self, Profile};
use strata_codec::{Document, Limits, PAGES, hocon, json};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};

/// `line:column code: message; hint` of the first error.
fn shown(
    read: impl Fn(&strata_diagnostics::SourceFile) -> Result<Document, Diagnostics>,
    text: &str,
) -> String {
    let sources = SourceMap::default();
    let file = sources.add("f", text.into());
    let errors = read(&file).err().unwrap_or_else(|| panic!("no error: {text:?}"));
    show(errors.iter().next().expect("an error"), &sources)
}

fn show(error: &Diagnostic, sources: &SourceMap) -> String {
    let location =
        error.primary.as_ref().and_then(|l| sources.describe(l.span)).unwrap_or_default();
    let hint = error.hint.as_deref().unwrap_or_default();
    format!("{location} {}: {}; {hint}", error.code, error.message)
}

fn psych(text: &str) -> String {
    shown(|file| yaml::read(file, Profile::Psych, &Limits::default()), text)
}

/// Valid YAML that is still rejected. Syntax errors are in `syntax_errors.txt`.
#[test]
fn yaml_errors() {
    for (text, expected) in [
        ("a: 2001-12-14\n", "f:1:4 yaml-date: unquoted dates are not allowed; put it in quotes"),
        (
            "a: *nope\n",
            "f:1:4 yaml-alias: the alias refers to an undefined anchor; if it is a string, put it in quotes; otherwise define the anchor above it",
        ),
        (
            "a: &x {b: *x}\n",
            "f:1:11 yaml-alias: the alias is inside the value it refers to; replace the alias with a value: a value cannot contain itself",
        ),
        (
            "a: !ruby/object:Foo {}\n",
            "f:1:4 yaml-tag: the tag `!ruby/object:Foo` is not allowed in data; remove the tag, or put the value in quotes if it is a string",
        ),
        (
            "a: {:b: 1}\n",
            "f:1:5 yaml-syntax: an unquoted string in brackets cannot start with `:`; put it in quotes",
        ),
        (
            "a: \"\u{1}\"\n",
            "f:1:5 yaml-character: the character U+0001 is not allowed; write it as an escape in double quotes: \"\\x01\"",
        ),
        (
            "a: 0x_\n",
            "f:1:4 yaml-number: this looks like a number, but is not one; put it in quotes",
        ),
    ] {
        assert_eq!(psych(text), expected, "input: {text:?}");
    }
}

#[test]
fn duplicate_yaml_keys_report_both_locations() {
    for profile in [Profile::Core, Profile::Psych] {
        let sources = SourceMap::default();
        let file = sources.add("f", "k: 1\nh: {a: 1, a: 2}\nk: 3\n".into());
        let document = yaml::read(&file, profile, &Limits::default()).expect("only warnings");
        let shown: Vec<String> = document.warnings.iter().map(|w| show(w, &sources)).collect();
        assert_eq!(
            shown,
            [
                "f:2:11 yaml-duplicate-key: duplicate key `a`; remove one of them",
                "f:3:1 yaml-duplicate-key: duplicate key `k`; remove one of them",
            ]
        );
        let first: Vec<_> = document
            .warnings
            .iter()
            .flat_map(|w| &w.labels)
            .map(|l| sources.describe(l.span))
            .collect();
        assert_eq!(first, [Some("f:2:5".to_owned()), Some("f:1:1".to_owned())]);
    }
}

/// Content after the first value belongs to no document. Psych drops it; the other flavors reject
/// the file.
#[test]
fn text_after_the_data_is_not_lost() {
    for text in [
        "{a: 1}\nb: 2\n",
        "[a]\n- b\n",
        "'a' b\n",
        "\"a\"\nb: 2\n",
        "  a: 1\nb: 2\n",
        "--- {a: 1} # c\nb\n",
    ] {
        let sources = SourceMap::default();
        let file = sources.add("f", text.into());
        let location = |found: &Diagnostics| {
            let label = found.iter().next().and_then(|first| first.primary.clone());
            label.and_then(|label| sources.describe(label.span))
        };
        let document = yaml::read(&file, Profile::Psych, &Limits::default());
        let Ok(Document { warnings, .. }) = document else {
            // libyaml scans to the end of a quoted scalar.
            assert!(text.starts_with('\''), "{text}");
            continue;
        };
        for profile in [Profile::Core, Profile::Strict, Profile::Goccy] {
            let errors = yaml::read(&file, profile, &Limits::default()).expect_err(text);
            assert_eq!(location(&errors), location(&warnings), "{text}");
        }
    }
}

#[test]
fn merged_keys_are_not_duplicates() {
    for profile in [Profile::Core, Profile::Psych] {
        let file = SourceMap::default()
            .add("f", "a: &a {x: 1}\nb: {<<: *a, x: 2}\nc: {x: 2, <<: *a}\n".into());
        let document = yaml::read(&file, profile, &Limits::default()).expect("YAML");
        assert!(document.warnings.is_empty(), "{:?}", document.warnings);
        let c = crate::support::dump(&document.value);
        let expected = if profile == Profile::Core { "s'c'={s'x'=i2 }" } else { "s'c'={s'x'=i1 }" };
        assert!(c.contains(expected), "{c}");
    }
}

#[test]
fn documents_are_counted() {
    for (text, count) in [
        ("", 0),
        ("# c\n", 0),
        ("---\n", 1),
        ("a: 1\n", 1),
        ("a: 1\n---\nb: 1\n", 2),
        ("---\n---\n---\n", 3),
        ("a: 1\n...\nb: 2\n", 2),
        ("a: 1\n...\n# c\n", 1),
        ("a: |\n  ---\n", 1),
    ] {
        let file = SourceMap::default().add("f", text.into());
        let document = yaml::read(&file, Profile::Psych, &Limits::default()).expect("YAML");
        assert_eq!(document.documents, count, "{text:?}");
    }
}

#[test]
fn json_errors() {
    let json =
        |text: &str| shown(|file| json::read(file, json::Mode::Strict, &Limits::default()), text);
    assert_eq!(
        json("{\"a\": [1 2]}"),
        "f:1:10 json-syntax: expected `,` or `]`; add `,` between the elements, or `]` where the list ends"
    );
    assert_eq!(
        json("{\"a\": yes}"),
        "f:1:7 json-syntax: expected a value, found `y`; put strings in double quotes; the only keywords are `true`, `false` and `null`"
    );
    assert_eq!(json("{\"a\": 1,}"), "f:1:8 json-syntax: trailing comma; remove it");
    assert_eq!(
        json(""),
        "f:1:1 json-syntax: expected a value, found the end of the input; write `{}` for an empty map"
    );
    assert_eq!(
        json("[\"a\nb\"]"),
        "f:1:4 json-syntax: line break or control character in a string; close the string, or use an escape such as `\\n`, `\\t` or `\\u0001`"
    );
}

#[test]
fn hocon_errors() {
    let hocon = |text: &str| shown(|file| hocon::read(file, &Limits::default()), text);
    assert_eq!(
        hocon("a = ${b.c}\n"),
        "f:1:5 hocon-substitution: `${b.c}` is undefined; define `b.c` in this file, or write `${?b.c}` if it may be missing"
    );
    assert_eq!(
        hocon("a = ${b}\nb = ${a}\n"),
        "f:2:5 hocon-substitution: `${a}` refers to itself; define `a` in this file, or write `${?a}` if it may be missing"
    );
    assert_eq!(
        hocon("a::b = 1\n"),
        "f:1:3 hocon-syntax: expected a value, found `:`; add a value; put strings with special characters in double quotes"
    );
    assert_eq!(
        hocon("a = [1\n"),
        "f:1:5 hocon-syntax: the list is never closed; add `]` where the list ends; it was opened on line 1"
    );
    assert_eq!(
        hocon("[1]\n"),
        "f:1:1 hocon-syntax: expected a key, found `[`; the top level must be a map: put the list under a key"
    );
}

fn example_codes(notation: &str, profile: yaml::Profile, text: &str) -> Vec<&'static str> {
    let sources = SourceMap::default();
    let file = sources.add("example", text.into());
    let limits = Limits::default();
    let found = match notation {
        "json" => json::read(&file, json::Mode::Strict, &limits),
        "hocon" => hocon::read(&file, &limits),
        _ => yaml::read(&file, profile, &limits),
    };
    let found: Diagnostics = found.map_or_else(|errors| errors, |document| document.warnings);
    found.iter().map(|diagnostic| diagnostic.code).collect()
}

#[test]
fn documented_examples_produce_their_codes() {
    // The program's tests run the examples that have a command.
    for page in PAGES.iter().filter(|page| !page.wrong.contains("$ strata ")) {
        let notation = page.code.split('-').next().unwrap_or_default();
        let profile = match page.code {
            "yaml-key" | "yaml-not-finite" | "yaml-documents" => yaml::Profile::Strict,
            _ => yaml::Profile::Psych,
        };
        assert!(example_codes(notation, profile, page.wrong).contains(&page.code), "{}", page.code);
        assert_eq!(example_codes(notation, profile, page.right), [""; 0], "{}", page.code);
    }
}
