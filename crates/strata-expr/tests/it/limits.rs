//! Resource limits.

use strata_value::Map;

use crate::evaluate;

#[track_caller]
fn exceeds(text: &str, limit: &str) {
    let error = evaluate(text, &Map::default()).expect_err("an expression that is too expensive");
    assert!(error.message.contains(limit), "{error}");
}

#[test]
fn errors_name_the_exceeded_limit() {
    exceeds("1..2000000", "1000000 elements");
    exceeds("repeat('ab', 900000)", "1000000 bytes");
    exceeds("reduce(1..100, #acc + #acc, 'x')", "bytes of string data");
    exceeds("reduce(1..100, concat(#acc, #acc), [1])", "1000000 elements");
    exceeds(&"(".repeat(10_000), "100 levels");
    exceeds(&"-".repeat(10_000), "100 levels");
    exceeds(&"[".repeat(10_000), "100 levels");
    exceeds(&"1+".repeat(10_000), "200 levels");
    exceeds(&format!("[{}]", "1,".repeat(20_000)), "10000 nodes");
    exceeds(&format!("a{}", ".b".repeat(5_000)), "200 levels");
    exceeds(&format!("a{}", "?.b".repeat(5_000)), "200 levels");
    exceeds(&"let a = 1; ".repeat(5_000), "100 levels");
    exceeds(&"if (".repeat(5_000), "100 levels");
    exceeds(&"map([1], ".repeat(5_000), "100 levels");
}

#[test]
fn maximum_depth_fits_a_small_stack() {
    for (open, close) in
        [("(", ")"), ("[", "]"), ("-", ""), ("{a: ", "}"), ("map([1], ", ")"), ("abs(", ")")]
    {
        for depth in [60, 98, 99] {
            let text = format!("{}1{}", open.repeat(depth), close.repeat(depth));
            drop(evaluate(&text, &Map::default()));
        }
    }
    let sum = format!("1{}", "+ x".repeat(198));
    assert!(evaluate(&sum, &Map::default()).is_err());
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_errors_name_the_limit_that_a_loop_exceeds() {
    exceeds("count(1..3000, count(1..3000, # > 1) > 1)", "1000000 elements");
    exceeds("let a = 1..9000; count(a, count(a, # > 1) > 1)", "10000000 steps");
    exceeds("let a = 1..9000; count(a, sum(a) > 1)", "10000000 steps");
    exceeds(
        "let s = repeat('a', 900000); let m = {a: 1}; count(1..9000, s in m)",
        "10000000 steps",
    );
    exceeds("reduce(1..600, [#acc], 1)", "500 levels");
    exceeds("reduce(1..100, [#acc, #acc], 1)", "1000000 elements");
    exceeds("let a = 1..900; string(reduce(1..100, [#acc, #acc], 1)) == ''", "bytes");
    exceeds("toJSON(reduce(1..100, ({a: #acc, b: #acc}), 1)) == ''", "bytes of string data");
    exceeds(
        "let f = reduce(1..100, [#acc, #acc], 1); f == reduce(1..100, [#acc, #acc], 1)",
        "steps",
    );
    exceeds("flatten(reduce(1..100, [#acc, #acc], 1))", "1000000 elements");
}
