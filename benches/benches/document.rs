//! Reads and resolves a CCM document, and compares the rates with CCM's recorded ones.
//!
//! The document is generated. Set `STRATA_BENCH_DOCUMENT=DIR` to use the `doc.yaml` and
//! `facts.json` from `benches/generators/gen_ccm_doc.py` instead. Rates are medians per CPU second,
//! and each round checks its last result. Run one case with
//! `cargo bench -p strata-bench --bench document -- NAME`.
//!
//! On that script's document, Choria CCM (July 2026) reads and resolves 43 documents per second, or
//! resolves 128 to 160 already parsed. CCM does not run here, so the ratios compare separate runs.
#![expect(clippy::print_stdout, reason = "benchmarks print their results")]

use std::hint::black_box;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use strata_bench::{Digest, SingleDocument, Stopwatch};
use strata_ccm::document::Document;
use strata_ccm::environment::{Environment, Scope};
use strata_diagnostics::SourceMap;
use strata_expr::compile;
use strata_value::{Map, Value};

/// CCM's rates, per CPU second.
const REFERENCE_READ_AND_RESOLVE: f64 = 43.0;
const REFERENCE_RESOLVE: f64 = 160.0;

/// The digest of the expected result, computed independently with `PyYAML` and a separate merge.
const OWN: u64 = 0xEEF1_7FE1_DD45_6F93;

const ROUNDS: usize = 7;
const ROUND: Duration = Duration::from_millis(300);

fn main() {
    let directory = std::env::var_os("STRATA_BENCH_DOCUMENT");
    let single = match &directory {
        Some(directory) => {
            SingleDocument::read_from(Path::new(directory)).expect("the files can be read")
        }
        None => SingleDocument::generate(),
    };
    let text: Arc<str> = single.text.into();
    let facts = single.facts;

    let document = read(&text);
    let found = digest(&resolve(&document, &facts));
    if directory.is_none() {
        assert_eq!(found, OWN, "unexpected digest 0x{found:016X}");
    }
    println!("{} bytes, digest 0x{found:016X}; per CPU second:", text.len());

    measure("read", None, found, || read(&text), |document| digest(&resolve(document, &facts)));
    let read_and_resolve = || resolve(&read(&text), &facts);
    let reference = Some(REFERENCE_READ_AND_RESOLVE);
    measure("read and resolve", reference, found, read_and_resolve, digest);
    let reference = Some(REFERENCE_RESOLVE);
    measure("resolve", reference, found, || resolve(&document, &facts), digest);
    for text in ["lookup('facts.site')", "lookup('facts.level04', 'x')", "Facts.site"] {
        expression(text, &facts);
    }
}

fn read(text: &Arc<str>) -> Document {
    let file = SourceMap::default().add("doc.yaml", Arc::clone(text));
    Document::read(&file, Document::DATA_KEY).expect("a valid document")
}

fn resolve(document: &Document, facts: &Map) -> Value {
    let environment = Environment::of_facts(facts.clone());
    document.resolve(&environment).expect("a valid document")
}

fn digest(value: &Value) -> u64 {
    let mut digest = Digest::default();
    digest.add(Some(value));
    digest.get()
}

/// Measures a precompiled expression.
fn expression(text: &str, facts: &Map) {
    let program = compile(text, Scope::Resolution.names()).expect("an expression");
    let environment = Environment::of_facts(facts.clone());
    let evaluate = || program.evaluate(black_box(&environment)).expect("a value");
    measure(text, None, digest(&evaluate()), evaluate, digest);
}

/// Prints an operation's rate next to CCM's.
fn measure<T>(
    what: &str,
    reference: Option<f64>,
    expected: u64,
    mut run: impl FnMut() -> T,
    digest: impl Fn(&T) -> u64,
) {
    let wanted = std::env::args().skip(1).find(|argument| !argument.starts_with('-'));
    if wanted.is_some_and(|wanted| wanted != what) {
        return;
    }
    let mut rates: Vec<f64> = (0..ROUNDS).map(|_| rate(&mut run, expected, &digest)).collect();
    rates.sort_by(f64::total_cmp);
    let rate = rates[ROUNDS / 2];
    match reference {
        Some(reference) => {
            let ratio = rate / reference;
            println!("{what:28} {rate:12.0}   reference {reference:5.0}   ratio {ratio:6.1}");
        }
        None => println!("{what:28} {rate:12.0}"),
    }
}

fn rate<T>(run: &mut impl FnMut() -> T, expected: u64, digest: &impl Fn(&T) -> u64) -> f64 {
    // Use growing batches, because reading the clock can cost as much as an evaluation.
    let (mut spent, mut count, mut batch) = (Duration::ZERO, 0, 1);
    while spent < ROUND {
        let start = Stopwatch::start();
        let mut last = run();
        for _ in 1..batch {
            last = black_box(run());
        }
        spent += start.elapsed();
        count += batch;
        batch *= 2;
        assert_eq!(digest(&last), expected, "the result differs from the first run");
    }
    f64::from(count) / spent.as_secs_f64()
}
