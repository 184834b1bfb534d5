//! Measures YAML throughput.
//!
//! `load FILE [VALUES]` prints the rate per CPU second with the Psych profile, and writes the content
//! to VALUES as JSON.
#![expect(clippy::print_stdout, reason = "benchmarks print their results")]
#![expect(clippy::cast_precision_loss, reason = "the counts are far below 2^52")]

use std::error::Error;
use std::time::Duration;
use std::{env, fs};

use strata_bench::Stopwatch;
use strata_codec::{Limits, yaml};
use strata_diagnostics::SourceMap;
use strata_value::json;

/// The stopwatch advances in ticks of the scheduler, and one load may take less than a tick.
const LEAST_TIME: Duration = Duration::from_secs(1);

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = env::args().skip(1).collect();
    match arguments.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        [file] => measure(file, None),
        [file, values] => measure(file, Some(values)),
        _ => Err("usage: load FILE [VALUES]".into()),
    }
}

fn measure(file: &str, values: Option<&str>) -> Result<(), Box<dyn Error>> {
    let text = fs::read_to_string(file)?;
    let sources = SourceMap::default();
    let source = sources.add(file, text.as_str().into());
    let read = || {
        yaml::read(&source, yaml::Profile::Psych, &Limits::default()).map_err(|f| format!("{f:?}"))
    };
    let first = read()?.value;
    let mut spent = Duration::ZERO;
    let mut bytes = 0;
    while spent < LEAST_TIME {
        let start = Stopwatch::start();
        let again = read()?;
        spent += start.elapsed();
        bytes += text.len();
        if again.value != first {
            return Err("the results differ between runs".into());
        }
    }
    println!("load_mb_per_s {:.1}", bytes as f64 / 1e6 / spent.as_secs_f64());
    if let Some(path) = values {
        fs::write(
            path,
            json::write(&first, &json::Options::default()).map_err(|f| f.to_string())?,
        )?;
    }
    Ok(())
}
