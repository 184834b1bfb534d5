//! Measures HCL throughput.
//!
//! `hcl parse FILE` and `hcl format FILE` print the median MB (10^6 bytes) per second of wall time.
//! `parse` also prints the first run's peak memory growth per source byte. `hcl hcl-edit FILE` parses
//! with that crate instead.
//!
//! `hcl evaluate FILE VARIABLES` evaluates the file's attributes with variables from a JSON object,
//! and prints expressions per second. `hcl once` also parses the file each time.
#![expect(clippy::print_stdout, reason = "benchmarks print their results")]
#![expect(clippy::cast_precision_loss, reason = "the counts are far below 2^52")]

use std::error::Error;
use std::sync::Arc;
use std::time::{Duration, Instant};
use std::{env, fs};

use strata_bench::{Expressions, peak_memory};
use strata_value::Value;

const MIN_ROUNDS: usize = 7;
/// The speed of a shared core changes from moment to moment, so a short sample is a matter of luck.
const MIN_TIME: Duration = Duration::from_secs(2);

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = env::args().skip(1).collect();
    match arguments.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["parse", file] => measure(&fs::read_to_string(file)?.into(), |text| {
            let tree = strata_syntax::parse_body(Arc::clone(text));
            assert!(tree.errors().is_empty(), "a valid file");
            tree.len()
        }),
        ["hcl-edit", file] => measure(&fs::read_to_string(file)?.into(), |text| {
            hcl_edit::parser::parse_body(text).expect("a valid file").len()
        }),
        ["format", file] => measure(&fs::read_to_string(file)?.into(), |text| {
            strata_edit::format::format(text).len()
        }),
        ["evaluate", file, variables] => {
            let variables = strata_bench::variables_of_json(&fs::read_to_string(variables)?);
            let expressions = Expressions::new(&fs::read_to_string(file)?, variables);
            rate(expressions.len(), || expressions.evaluate())
        }
        ["once", file, variables] => {
            let variables = strata_bench::variables_of_json(&fs::read_to_string(variables)?);
            let text = fs::read_to_string(file)?;
            let count = Expressions::new(&text, variables.clone()).len();
            rate(count, || Expressions::new(&text, variables.clone()).evaluate())
        }
        _ => Err("usage: hcl parse|format|hcl-edit FILE, hcl evaluate|once FILE VARIABLES".into()),
    }
}

/// Prints expressions evaluated per second.
fn rate(count: usize, evaluate: impl Fn() -> Vec<Value>) -> Result<(), Box<dyn Error>> {
    println!("expressions_per_s {:.0}", count as f64 / median_seconds(&evaluate(), &evaluate)?);
    Ok(())
}

fn measure(text: &Arc<str>, run: impl Fn(&Arc<str>) -> usize) -> Result<(), Box<dyn Error>> {
    let before = peak_memory();
    let first = run(text);
    if let (Some(before), Some(after)) = (before, peak_memory()) {
        println!("peak_per_byte {:.1}", (after - before) as f64 * 1024.0 / text.len() as f64);
    }
    println!("mb_per_s {:.1}", text.len() as f64 / 1e6 / median_seconds(&first, || run(text))?);
    Ok(())
}

fn median_seconds<T: PartialEq>(first: &T, run: impl Fn() -> T) -> Result<f64, Box<dyn Error>> {
    let (mut seconds, began) = (Vec::new(), Instant::now());
    while seconds.len() < MIN_ROUNDS || began.elapsed() < MIN_TIME {
        let start = Instant::now();
        let again = run();
        seconds.push(start.elapsed().as_secs_f64());
        if again != *first {
            return Err("the results differ between runs".into());
        }
    }
    seconds.sort_by(f64::total_cmp);
    Ok(seconds[seconds.len() / 2])
}
