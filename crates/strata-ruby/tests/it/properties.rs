//! Secrets and opaque values, planted in random calls of each method.

use std::collections::HashMap;
use std::sync::LazyLock;

use proptest::prelude::*;
use proptest::sample::{Index, select};
use strata_ruby::syntax::Form;

use crate::laws::run::{CANARY, Inputs, parse, run};
use crate::laws::shape::Shape;
use crate::tools::{self, assert_none};

/// Each leaves its result in `v`, its receiver in `r`, and the arguments of its block in `got`.
static CALLS: LazyLock<Option<Vec<String>>> =
    LazyLock::new(|| tools::calls(&["--planted", "--count", strata_testing::sample_or("1", "3")]));

/// Whether two results differ in what they show, beyond an answer or the choice of a branch.
fn differ(one: &Shape, other: &Shape) -> bool {
    match (one, other) {
        (Shape::Object(class, one), Shape::Object(other_class, other)) if class == other_class => {
            one.len() != other.len() || one.iter().zip(other).any(|(one, other)| differ(one, other))
        }
        (Shape::String(one), Shape::String(other)) => {
            let is_hidden = [one, other].iter().any(|it| **it == [Shape::Secret]);
            !is_hidden && shown(one) != shown(other)
        }
        (Shape::Raised(one), Shape::Raised(other)) => differ(one, other),
        _ => false,
    }
}

/// Some methods mark each line on its own, so the number of lines is not a secret.
fn shown(pieces: &[Shape]) -> String {
    let texts = pieces.iter().map(|it| if let Shape::Bytes(bytes) = it { bytes } else { "" });
    texts.flat_map(str::lines).collect()
}

#[test]
fn nothing_unmarked_depends_on_a_secret() {
    let Some(calls) = &*CALLS else { return };
    let mut failures = Vec::new();
    let mut marked = 0;
    for call in calls {
        let code = format!("{call}; [v, r, got[0], got[1], $~]");
        let Some(program) = parse(&code, Form::Ruby) else { continue };
        let [one, other] = [0, 1].map(|variant| run(&program, Inputs::Secret, variant));
        let printed = format!("{one:?}");
        marked += usize::from(printed.contains("Secret"));
        // These choose among the other pieces by whether a pattern matches in a secret one.
        let branches = call.contains("sub(") || call.contains("sub!(");
        if printed.contains(CANARY) || !branches && differ(&one, &other) {
            failures.push(format!("{call}\n  {printed}\n  {other:?}"));
        }
    }
    assert_none(&failures);
    assert!(marked > calls.len() / 3, "only {marked} of {} results have a secret", calls.len());
}

#[test]
fn opaque_results_agree_with_real_ones() {
    let Some(calls) = &*CALLS else { return };
    let mut failures = Vec::new();
    // Equal digests must mean equal output, also in different programs.
    let mut meanings = HashMap::new();
    for call in calls {
        let Some(program) = parse(&format!("{call}; [v, r, got]"), Form::Ruby) else { continue };
        for variant in [0, 1] {
            let partial = run(&program, Inputs::Opaque, variant);
            if matches!(partial, Shape::Stopped(_)) {
                continue;
            }
            let real = run(&program, Inputs::Revealed, variant);
            if !partial.allows(&real) {
                failures.push(format!("{call}\n  {partial:?}\n  {real:?}"));
                break;
            }
            let (Shape::Object(_, parts), Shape::Object(_, real)) = (partial, real) else {
                continue;
            };
            for (part, real) in parts.into_iter().zip(real) {
                let is_complete = !format!("{part:?}").contains("Stopped");
                let (meaning, first) = meanings.entry(part).or_insert_with(|| (real.clone(), call));
                if is_complete && *meaning != real {
                    failures.push(format!(
                        "{call}\n  {real:?}\n  has the digest of {first}\n  {meaning:?}"
                    ));
                }
            }
        }
    }
    assert_none(&failures);
    let digests = meanings.keys().filter(|it| matches!(it, Shape::Opaque(_))).count();
    assert!(
        digests > calls.len() / 10,
        "only {digests} results of {} calls are opaque",
        calls.len()
    );
}

#[test]
fn skipped_code_changes_no_known_value() {
    for code in [
        "s = Set[2]; s.merge([@count]); s.size",
        "s = Set[1]; s.delete?(1) if @count; s.size",
        "a = []; b = { @count => 2 }; [a, b, b, a].to_yaml",
        "Pathname(@string).join('a').is_a?(String)",
        "srand(1); rand if @count; rand(1000)",
    ] {
        crate::laws::check(code);
    }
}

#[test]
fn a_change_of_an_opaque_object_is_not_lost() {
    for code in [
        "s = Set[@count]; s.merge([@index]); s.to_a",
        "s = [@count].to_set; s.merge([@index]); s.to_a",
        "s = StringIO.new(@string); s.write(@part); s.string",
        "e = @string.each_char; e.next if @index > 0; e.peek",
    ] {
        let program = parse(code, Form::Ruby).unwrap();
        let [one, other] = [0, 1].map(|variant| run(&program, Inputs::Opaque, variant));
        assert!(one != other || matches!(one, Shape::Stopped(_)), "{code}");
    }
}

const WORDS: &[&str] = &[
    "@string",
    "@string",
    "@count",
    "@count",
    "@part",
    "#{@string}",
    "[@string]",
    "(@count ? 1 : 2)",
    "nil",
    "self",
    "-1",
    "9223372036854775807",
    "-9223372036854775808",
    "é",
    "break",
    "return",
    "*",
    "%><%",
    "",
];

/// Replaces one number or one quoted string.
fn mutated(code: &str, at: Index, word: &str) -> String {
    let starts: Vec<_> =
        code.match_indices(|it: char| it.is_ascii_digit() || it == '"' || it == '\'').collect();
    if starts.is_empty() {
        return format!("{word} {code}");
    }
    let &(start, first) = at.get(&starts);
    let rest = &code[start + 1..];
    let rest = match first {
        "\"" | "'" => rest.split_once(first).map_or(rest, |it| it.1),
        _ => rest.trim_start_matches(|it: char| it.is_ascii_digit()),
    };
    format!("{}{word}{rest}", &code[..start])
}

proptest! {
    #[test]
    fn the_laws_hold_for_changed_snippets(code in select(tools::snippets()), at: Index, word in select(WORDS)) {
        let code = mutated(&code, at, word);
        crate::laws::check(&code);
        crate::laws::check(&format!("a <%= ({code}) -%>\n<% if @count > 0 %>b<% end %>"));
    }
}
