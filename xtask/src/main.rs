//! `cargo xtask TASK`.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Parser, Subcommand};
use xtask::{compare, conformance};

/// Development tasks for Strata
#[derive(Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
struct Cli {
    #[command(subcommand)]
    task: Task,
}

#[derive(Subcommand)]
enum Task {
    /// Run the conformance suites and check the results against `conformance.toml`
    Conformance {
        /// Directory of suites (default: `conformance`, then `../shared/conformance`)
        dir: Option<PathBuf>,
        /// Run only this suite, for example `hiera5` or `hcl/bodies` (repeatable)
        #[arg(long = "suite", value_name = "NAME")]
        suites: Vec<String>,
        /// Check a corpus of real HCL files, such as `../shared/corpus/hcl`; other suites run only
        /// if named
        #[arg(long, value_name = "DIR")]
        corpus: Option<PathBuf>,
        /// Print the expected and actual result of each failing case
        #[arg(long)]
        failures: bool,
    },
    /// Compare Strata with hashicorp/hcl on random expressions (requires Go)
    Compare {
        /// Number of expressions
        #[arg(long, default_value_t = 100_000)]
        count: usize,
        /// Random seed
        #[arg(long, default_value_t = 1)]
        seed: u64,
        /// Maximum number of differences to print
        #[arg(long, default_value_t = 20)]
        show: usize,
    },
}

#[expect(clippy::print_stderr, reason = "a command-line program")]
fn main() -> ExitCode {
    let done = match Cli::parse().task {
        Task::Conformance { dir, suites, corpus, failures } => {
            run_conformance(&conformance::Options { dir, suites, corpus }, failures)
        }
        Task::Compare { count, seed, show } => run_compare(compare::Options { count, seed }, show),
    };
    match done {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(message) => {
            eprintln!("error: {message}");
            ExitCode::from(2)
        }
    }
}

#[expect(clippy::print_stdout, reason = "a command-line program")]
fn run_conformance(options: &conformance::Options, failures: bool) -> Result<bool, String> {
    let report = conformance::run(options)?;
    print!("{}", report.text(failures));
    Ok(report.is_good())
}

#[expect(clippy::print_stdout, reason = "a command-line program")]
fn run_compare(options: compare::Options, show: usize) -> Result<bool, String> {
    let outcome = compare::run(options)?;
    for difference in outcome.differences.iter().take(show) {
        println!("{}\n    {}", difference.source, difference.detail);
    }
    let (values, errors, known) = (outcome.values, outcome.errors, outcome.known);
    let differences = outcome.differences.len();
    println!("{values} values, {errors} errors, {known} known differences, {differences} others");
    Ok(differences == 0)
}
