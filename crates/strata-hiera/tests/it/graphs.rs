//! Keys that refer to each other. A lookup always terminates, and fails only on a cycle.

use std::fmt::Write as _;

use proptest::prelude::*;
use strata_diagnostics::Diagnostics;
use strata_hiera::{Answer, Dialect, Host, Kind, Query, Report, code};

use super::laws::{DIALECTS, ask, scope};
use super::memory::tree_of;

const KEYS: usize = 8;

/// How a key refers to others.
#[derive(Clone, Copy, Debug)]
enum Form {
    Text,
    List,
    Mapping,
    Keys,
    Alias,
}

/// The keys that each key's value looks up.
type Graph = Vec<(Form, Vec<usize>)>;

fn graph() -> impl Strategy<Value = Graph> {
    let form =
        prop::sample::select(vec![Form::Text, Form::List, Form::Mapping, Form::Keys, Form::Alias]);
    prop::collection::vec((form, prop::collection::vec(0..KEYS, 0..3)), KEYS)
}

/// Writes a graph as a data file, appending `segment` to every reference.
fn data(graph: &Graph, segment: &str) -> String {
    let mut out = String::new();
    for (key, (form, others)) in graph.iter().enumerate() {
        let tokens = |name: &str| {
            others.iter().map(|o| format!("%{{{name}('k{o}{segment}')}}")).collect::<Vec<_>>()
        };
        let _ = match form {
            Form::Text => writeln!(out, "k{key}: \"a{}z\"", tokens("lookup").concat()),
            Form::List => writeln!(out, "k{key}: [x, [\"{}\"]]", tokens("hiera").join("\", \"")),
            Form::Mapping => writeln!(out, "k{key}: {{x: \"{}\"}}", tokens("lookup").concat()),
            Form::Keys => writeln!(out, "k{key}: {{\"x{}\": 1}}", tokens("lookup").concat()),
            Form::Alias => writeln!(out, "k{key}: [\"{}\"]", tokens("alias").join("\", \"")),
        };
    }
    out
}

/// Whether a cycle is reachable from `key`.
fn reaches_cycle(graph: &Graph, key: usize, path: &mut Vec<usize>) -> bool {
    if path.contains(&key) {
        return true;
    }
    path.push(key);
    let met = graph[key].1.iter().any(|other| reaches_cycle(graph, *other, path));
    path.pop();
    met
}

const CONFIG: &[u8] = b"version: 5\nhierarchy: [{name: n, path: c.yaml}]\n";

proptest! {
    #![proptest_config(ProptestConfig { cases: strata_testing::cases(300), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_lookup_fails_only_on_a_cycle(graph in graph()) {
        let data = data(&graph, "");
        let tree = tree_of(&[("/hiera.yaml", CONFIG), ("/data/c.yaml", data.as_bytes())]);
        let scope = scope();
        for dialect in DIALECTS {
            let host = Host::new(&tree, &scope, dialect);
            for key in 0..KEYS {
                let found = ask(&host, &format!("k{key}"), &tree);
                let looped = reaches_cycle(&graph, key, &mut Vec::new());
                match found {
                    Ok(answer) => {
                        prop_assert!(answer.is_some());
                        prop_assert!(!looped, "{dialect:?} k{key} of\n{data}");
                    }
                    Err(diagnostics) => {
                        prop_assert!(looped, "{dialect:?} k{key} of\n{data}{diagnostics:?}");
                        let first = diagnostics.iter().next().map(|f| f.code);
                        prop_assert_eq!(first, Some(code(Kind::Recursion)), "k{} of\n{}", key, data);
                    }
                }
            }
        }
    }

    #[test]
    fn keys_that_dig_into_each_other_terminate(graph in graph(), segment in prop::sample::select(vec![".x", ".0", ".1.0", ".nope"])) {
        let data = data(&graph, segment);
        let tree = tree_of(&[("/hiera.yaml", CONFIG), ("/data/c.yaml", data.as_bytes())]);
        let scope = scope();
        for dialect in DIALECTS {
            let host = Host::new(&tree, &scope, dialect);
            for key in 0..KEYS {
                drop(ask(&host, &format!("k{key}{segment}"), &tree));
            }
        }
    }
}

/// Tests chains at and beyond the limit.
#[test]
fn a_long_chain_fails_without_stack_overflow() {
    for (length, fits) in [(149, true), (150, false), (5_000, false)] {
        let mut data = String::new();
        for key in 0..length {
            let _ = writeln!(data, "k{key}: [[\"%{{alias('k{}')}}\"]]", key + 1);
        }
        for dialect in DIALECTS {
            let found = look_up(&data, dialect);
            assert_eq!(found.is_ok(), fits, "{dialect:?} {length}: {found:?}");
        }
    }
}

/// Each key looks up the next one ten times, so the number of paths grows exponentially.
#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_a_fan_of_lookups_is_bounded() {
    let mut data = String::new();
    for key in 0..9 {
        let alias = format!("\"%{{alias('k{}')}}\"", key + 1);
        let _ = writeln!(data, "k{key}: [{}]", vec![alias; 10].join(", "));
    }
    let diagnostics = look_up(&data, Dialect::Hiera).expect_err("a billion tokens");
    assert!(diagnostics.iter().any(|f| f.message.contains("tokens")), "{diagnostics:?}");
}

/// Looks up `k0` with a main thread's stack size. Test threads have less, and unoptimised code
/// needs more.
#[expect(clippy::disallowed_types, reason = "setting the stack size requires a new thread")]
fn look_up(data: &str, dialect: Dialect) -> Result<Option<Answer>, Diagnostics> {
    let data = data.to_owned();
    let lookup = move || {
        let files: [(&str, &[u8]); 2] =
            [("/hiera.yaml", CONFIG), ("/data/c.yaml", data.as_bytes())];
        let tree = tree_of(&files);
        let scope = scope();
        Host::new(&tree, &scope, dialect)
            .query(&["k0"], &Query::default())
            .map_err(Report::into_diagnostics)
    };
    let thread = std::thread::Builder::new().stack_size(8 << 20).spawn(lookup);
    thread.expect("a thread").join().expect("no panic")
}
