//! Unbounded work and memory use stop with an error.

use strata_eval::limits::{MAX_ERRORS, MAX_SPLATS};
use strata_eval::{Scope, functions};
use strata_value::{Key, Map, Value};

use crate::support::{code, evaluate, program, variables};

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_a_for_over_a_million_elements_has_a_million_elements() {
    let list =
        || variables([("list", Value::list((0..1_000_000).map(Value::int).collect::<Vec<_>>()))]);
    let doubled =
        evaluate("[for n in list : n * 2 if n % 2 == 0]", list()).expect("a valid expression");
    let doubled = doubled.as_seq().expect("a tuple");
    assert_eq!((doubled.len(), doubled[499_999].as_int()), (500_000, Some(1_999_996)));
    let object =
        evaluate("{for n in list : n => n if n < 1000}", list()).expect("a valid expression");
    assert_eq!(object.as_map().map(Map::len), Some(1000));
    let text = evaluate("\"%{ for n in list }x%{ endfor }\"", list()).expect("a valid expression");
    assert_eq!(text.as_str().map(str::len), Some(1_000_000));
}

#[test]
fn chains_of_any_length_are_evaluated_without_recursion() {
    let sum = format!("1{}", " + 1".repeat(200_000));
    assert_eq!(evaluate(&sum, Map::default()), Ok(Value::int(200_001)));
    let mut nested = Value::int(7);
    for _ in 0..200 {
        nested = Value::object(variables([("a", nested)]));
    }
    let path = format!("x{}", ".a".repeat(200));
    assert_eq!(evaluate(&path, variables([("x", nested)])), Ok(Value::int(7)));
    let unknown = format!("x{}", ".a".repeat(200_000));
    let value = evaluate(&unknown, variables([("x", Value::dynamic())]));
    assert_eq!(value, Ok(Value::dynamic()));
}

#[test]
fn the_step_limit_cannot_be_caught() {
    let list = Value::list((0..1000).map(Value::int).collect::<Vec<_>>());
    let text = "[for a in l : length([for b in l : length([for c in l : a])])]";
    let vars = variables([("l", list)]);
    assert_eq!(code(&format!("can(try({text}, 1)) ? 1 : 2"), vars), "hcl-limit");
}

#[test]
fn functions_cost_one_step_per_value() {
    let list = Value::list((0..1000).map(Value::int).collect::<Vec<_>>());
    let map = (0..1000).map(|n| (Key::new(&n.to_string()), list.clone())).collect::<Map>();
    let text = Value::string("x".repeat(100_000));
    let vars = variables([("l", list), ("m", Value::object(map)), ("s", text)]);
    let ends_within = |steps: u64, text: &str| {
        let scope = Scope::new().with_variables(vars.clone()).with_functions(functions::standard());
        match program(text).evaluate_within(&scope, steps) {
            Ok(_) => true,
            Err(errors) => {
                assert_eq!(errors[0].code, "hcl-limit", "{text}");
                false
            }
        }
    };
    for text in ["length(l)", "element(l, 5)", "lookup(m, \"5\", l)", "m[\"5\"][7]"] {
        assert!(ends_within(100, text), "{text}");
    }
    // Only top-level elements are charged.
    assert!(ends_within(10_000, "length(keys(m))") && !ends_within(900, "length(keys(m))"));
    for text in [
        "sort(l)",
        "contains(l, 5)",
        "l == l",
        "strlen(s)",
        "{(s) = 1, (s) = 2}",
        "[can(m[s]), can(m[s])]",
        "1e9999 % 7 + 1e9999 * 1e-9999",
        "true ? m : null",
    ] {
        assert!(!ends_within(900, text), "{text}");
    }
    assert!(!ends_within(900_000, "jsonencode(m)"));
}

#[test]
fn exponential_values_are_bounded() {
    let doubled =
        (0..40).fold("1".to_owned(), |inner, _| format!("[for x in [{inner}] : [x, x]][0]"));
    for text in [doubled.clone(), format!("jsonencode({doubled})")] {
        assert_eq!(code(&text, Map::default()), "hcl-limit");
    }
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_memory_is_bounded() {
    let list = Value::list((0..1000).map(Value::int).collect::<Vec<_>>());
    let long = Value::string("x".repeat(1_000_000));
    let vars = || variables([("l", list.clone()), ("s", long.clone())]);
    for text in [
        "[for a in l : [for b in l : [for c in l : c]]]",
        "[for a in l : [for b in l : range(1024)]]",
        "[for a in l : s]",
        "[for a in l : formatlist(\"%s\", [s])]",
    ] {
        assert_eq!(code(text, vars()), "hcl-limit", "{text}");
    }
    for text in [
        "setproduct(l, l, l)",
        "split(\"\", join(\"\", [s, s, s]))",
        "jsonencode([for a in l : s])",
    ] {
        assert_eq!(code(text, vars()), "hcl-function-failed", "{text}");
    }
}

#[test]
fn string_size_is_bounded() {
    let long = Value::string("x".repeat(1_000_000));
    let list = Value::list((0..1000).map(Value::int).collect::<Vec<_>>());
    let vars = || variables([("s", long.clone()), ("l", list.clone())]);
    assert_eq!(code("[for n in l : \"${s}${n}\"]", vars()), "hcl-limit");
    assert_eq!(code("join(\"\", [for n in l : s])", vars()), "hcl-function-failed");
}

#[test]
fn splat_nesting_is_bounded() {
    let splats = |count: usize| format!("x{}", "[*]".repeat(count));
    let vars = || variables([("x", Value::int(1))]);
    assert!(evaluate(&splats(MAX_SPLATS as usize), vars()).is_ok());
    assert_eq!(code(&splats(MAX_SPLATS as usize + 1), vars()), "hcl-limit");
    assert_eq!(code(&splats(10_000), vars()), "hcl-limit");
}

#[test]
fn template_recursion_is_bounded() {
    let vars = variables([("t", Value::string("${templatestring(t, { t = t })}"))]);
    assert_eq!(code("templatestring(t, { t = t })", vars), "hcl-limit");
}

#[test]
fn the_error_count_is_bounded() {
    let list = Value::list((0..10_000).map(Value::int).collect::<Vec<_>>());
    let errors = evaluate("[for n in l : n.x]", variables([("l", list)])).expect_err("all fail");
    assert_eq!(errors.len(), MAX_ERRORS);
}
