//! Code that would not end, or would fill the memory. Small budgets keep these tests short.

use serde_json::json;

use crate::outcome::{outcome, outcome_within};
use crate::tools::assert_none;

/// `snippets` has one a line.
#[track_caller]
fn assert_stop(limit: &str, steps: u64, snippets: &str) {
    let mut failures = Vec::new();
    for code in snippets.lines().map(str::trim) {
        let outcome = outcome_within(&format!("{code}; :ended"), steps);
        if outcome != json!(["limit", limit]) {
            failures.push(format!("{code:.200}: {outcome}"));
        }
    }
    assert_none(&failures);
}

#[test]
fn endless_loops_stop() {
    assert_stop(
        "MAX_STEPS",
        20_000,
        "loop {}
        while true; end
        begin; end until false
        begin; raise 'again'; rescue; retry; end
        for n in 1..; end
        (10**30).times {}
        1.step {}
        1.0.step(2, 1e-300) {}
        1.upto(Float::NAN, &:itself)
        (1..).step(2) {}
        (1..).each_slice(2) {}
        (1..).all?
        (1..10**15).inject(:|)
        ('a'..).each {}
        'a'.upto('z' * 20) {}
        [1].cycle {}
        [1].cycle.include?(2)
        a = [1]; a.each { a << 1 }
        [*1..30].permutation {}
        [*1..60].combination(30) {}
        3.pow(7**20000, 11**10000)
        (3**40000).digits(2)",
    );
}

#[test]
fn deep_recursion_stops() {
    assert_stop(
        "MAX_NESTING",
        100_000,
        "def f = f; f
        f = -> { f.call }; f.call
        def f = [1].each_with_index.map { f }; f
        def f = 'a'.gsub(/a/) { f }; f
        def f(a = f) = a; f
        def method_missing(*) = other; other
        class A; def initialize = A.new; end; A.new
        class A; def to_s = \"#{self}\"; end; A.new.to_s
        Hash.new { |hash, key| hash[key + 1] }[0]
        send(*[:send] * 2100)
        f = :itself.to_proc; 2100.times { f >>= :itself.to_proc }; f.call(1)
        e = [1].each; 2100.times { e = e.with_index }; e.to_a",
    );
}

/// Operations that walk `a` and `b` at all depths.
const WALKS: [&str; 9] = [
    "a.inspect",
    "a == b",
    "a.eql?(b)",
    "a <=> b",
    "a.flatten",
    "a.join",
    "{a => 1}",
    "[a, b].uniq",
    "Set[a]",
];

fn walks_after(setup: &str) -> String {
    WALKS.map(|walk| format!("a, b = [1], [1]; {setup}; {walk}")).join("\n")
}

#[test]
fn deep_values_stop() {
    assert_stop("MAX_NESTING", 200_000, &walks_after("2100.times { a, b = [a], [b] }"));
}

#[test]
fn values_that_double_at_each_level_stop() {
    let setup = "60.times { a, b = [a, a], [b, b] }";
    assert_stop("MAX_STEPS", 20_000, &walks_after(setup));
    assert_stop("MAX_STEPS", 20_000, &format!("a = b = []; {setup}; a.to_json"));
}

/// Ruby notices the cycle in some of these, and so may Strata.
#[test]
fn values_that_contain_themselves_stop_or_agree_with_ruby() {
    let mut snippets = Vec::new();
    for setup in ["a, b = [], []; a << a; b << b", "a, b = {}, {}; a[1] = a; b[1] = b"] {
        for walk in WALKS.iter().chain(&["a.to_json", "a.to_yaml"]) {
            snippets.push(format!("{setup}; {walk}"));
        }
    }
    crate::comparison::compare(&snippets);
}

#[test]
fn a_search_pays_for_what_it_reads_after_its_match() {
    assert_stop("MAX_STEPS", 300_000, "('a' * 8000).gsub(/a*b|a/, '')");
    assert_eq!(
        outcome_within("('a ' * 8000).gsub(/a*b|a/, '').size", 300_000),
        json!(["value", "8000"])
    );
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_a_plain_loop_of_searches_in_a_long_string_ends() {
    let code = r"s = 'ab   ' * 20_000; i = n = 0; (i += 2; n += 1) while i = s.index(/a\w+/, i); n";
    assert_eq!(outcome_within(code, 5_000_000), json!(["value", "20000"]));
}

#[test]
fn long_chains_are_dropped_without_recursion() {
    let code = "f = a = nil; 20_000.times { g = f; f = -> { g }; a = [a] }; 1";
    assert_eq!(outcome(code), json!(["value", "1"]));
}

#[test]
fn deep_syntax_stops() {
    let pairs = [
        ("[", "]"),
        ("(", ")"),
        ("!", ""),
        ("", ".a"),
        ("", " + 1"),
        ("a {", "}"),
        ("\"#{", "}\""),
    ];
    for (open, close) in pairs {
        assert_stop(
            "MAX_SYNTAX_DEPTH",
            1000,
            &format!("{}1{}", open.repeat(3000), close.repeat(3000)),
        );
    }
}

#[test]
fn huge_strings_stop() {
    assert_stop(
        "MAX_STRING_BYTES",
        5_000_000,
        "'a' * 10**12
        'a'.ljust(10**12)
        'a'.center(10**12, 'bc')
        s = 'a'; loop { s += s }
        s = 'a'; loop { s << s }
        s = 'a'; loop { s = \"#{s}#{s}\" }
        (['a' * 10**6] * 10**4).join
        ('a' * 10**4).gsub('a', 'b' * 10**6)
        Random.new(1).bytes(10**12)",
    );
}

#[test]
fn huge_collections_stop() {
    assert_stop(
        "MAX_ELEMENTS",
        5_000_000,
        "[1] * 10**12
        Array.new(10**12)
        [][10**12] = 1
        [].insert(10**12, 1)
        [].fill(1, 0, 10**12)
        [1].values_at(0..10**12)
        a = [1]; loop { a += a }
        a = [1]; loop { a.concat(a) }
        a = [1]; loop { a = [*a, *a] }",
    );
}

#[test]
fn huge_integers_stop() {
    assert_stop(
        "MAX_INTEGER_BITS",
        200_000,
        "9**9**9
        2**(2**64)
        1 << 10**12
        1 >> -10**30
        -1[0, 10**12]
        n = 3; loop { n *= n }
        ('9' * 10**5).to_i",
    );
}

#[test]
fn catastrophic_patterns_stop() {
    // Without look-around or back references, a match takes linear time.
    assert_eq!(outcome("('a' * 60 + '!') =~ /^(a+)+$/"), json!(["value", "nil"]));
    assert_stop(
        "MAX_STEPS",
        100_000,
        r"('a' * 60 + '!') =~ /^(a|aa)+\1$/
        ('a' * 60 + '!') =~ /^(a(?=.)|aa?)+$/",
    );
}

#[test]
fn code_cannot_catch_a_limit_or_an_obstacle() {
    let stops = [
        ("loop {}", "limit"),
        ("1 << 10**9", "limit"),
        ("'a' * 10**12", "limit"),
        ("(f = -> { f.() }).()", "limit"),
        ("Time.now", "opaque"),
        ("1.to_c", "opaque"),
    ];
    let guards = [
        "(STOP) rescue 1",
        "begin; STOP; rescue Exception; 1; end",
        "def f; STOP; ensure; return 1; end; f",
        "[1].each do STOP; ensure; break; end",
        "begin; STOP; ensure; raise 'other'; end",
        "catch(:out) do STOP; ensure; throw :out; end",
        "def f = (STOP); defined?(f.size)",
    ];
    for (stop, kind) in stops {
        for guard in guards {
            let code = guard.replace("STOP", stop);
            assert_eq!(outcome_within(&code, 20_000)[0], kind, "{code}");
        }
    }
}
