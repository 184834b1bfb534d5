//! `cargo xtask TASK`.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Parser, Subcommand};
use xtask::dist::{self, Guidance, Target};
#[cfg(unix)]
use xtask::{compare, conformance, conformance::catalog};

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
    #[cfg(unix)]
    Conformance {
        /// Directory of suites (default: `conformance`)
        dir: Option<PathBuf>,
        /// Run only this suite, for example `hiera5` or `hcl/bodies` (repeatable)
        #[arg(long = "suite", value_name = "NAME")]
        suites: Vec<String>,
        /// Check a corpus of real HCL files; other suites run only if named
        #[arg(long, value_name = "DIR")]
        corpus: Option<PathBuf>,
        /// Print the expected and actual result of each failing case
        #[arg(long)]
        failures: bool,
    },
    /// Compare Strata with hashicorp/hcl on random expressions (requires Go)
    #[cfg(unix)]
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
    /// Compare the catalogs of a site with those of Puppet
    #[cfg(unix)]
    Catalogs {
        #[command(flatten)]
        options: catalog::site::Options,
        /// Run Puppet first, which runs the site's Ruby
        #[arg(long)]
        record: bool,
    },
    /// Compare Strata with Puppet on random programs (requires Puppet and stdlib from Debian)
    #[cfg(unix)]
    Programs {
        /// Number of programs
        #[arg(long, default_value_t = 1000)]
        count: u64,
        /// The first seed
        #[arg(long, default_value_t = 0)]
        seed: u64,
        /// Directory for the programs and Puppet's answers
        #[arg(long, value_name = "DIR", default_value = "target/programs")]
        out: PathBuf,
    },
    /// Build the program and its packages, with checksums and a bill of materials
    Dist {
        /// Build for this target (repeatable; default: this machine, with musl on Linux)
        #[arg(long = "target", value_name = "TRIPLE")]
        targets: Vec<Target>,
        /// Directory for the packages (default: `dist`)
        #[arg(long, value_name = "DIR")]
        out: Option<PathBuf>,
        /// Also pack the extension for VS Code with the program; this needs npm
        #[arg(long)]
        vscode: bool,
        /// Build twice, to optimize for what `benches/train.py` runs; Linux only
        #[arg(long)]
        train: bool,
        /// Optimize with the profile that `--train` wrote beside earlier packages
        #[arg(long, value_name = "FILE", conflicts_with = "train")]
        trained: Option<PathBuf>,
        /// Build nothing; write the formula, recipe and checksums for the packages that are there
        #[arg(long, conflicts_with_all = ["targets", "vscode", "train", "trained"])]
        index: bool,
    },
}

#[expect(clippy::print_stderr, reason = "a command-line program")]
fn main() -> ExitCode {
    let done = match Cli::parse().task {
        #[cfg(unix)]
        Task::Conformance { dir, suites, corpus, failures } => {
            run_conformance(&conformance::Options { dir, suites, corpus, left_out: &[] }, failures)
        }
        #[cfg(unix)]
        Task::Compare { count, seed, show } => run_compare(compare::Options { count, seed }, show),
        #[cfg(unix)]
        Task::Catalogs { options, record } => run_catalogs(&options, record),
        #[cfg(unix)]
        Task::Programs { count, seed, out } => {
            catalog::puppet::compare_programs(seed..seed + count, &out).map(|it| print_suite(&it))
        }
        Task::Dist { targets, out, vscode, train, trained, index } => {
            let guidance = match trained {
                Some(file) => Guidance::Profile(file),
                None if train => Guidance::Training,
                None => Guidance::None,
            };
            run_dist(targets, out, vscode, &guidance, index)
        }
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

#[cfg(unix)]
#[expect(clippy::print_stdout, reason = "a command-line program")]
fn run_conformance(options: &conformance::Options, failures: bool) -> Result<bool, String> {
    let report = conformance::run(options)?;
    print!("{}", report.text(failures));
    Ok(report.is_good())
}

#[cfg(unix)]
fn run_catalogs(options: &catalog::site::Options, records: bool) -> Result<bool, String> {
    if records {
        catalog::puppet::record_site(options)?;
    }
    Ok(print_suite(&catalog::site::compare(options)?.0))
}

/// Returns whether all cases pass.
#[cfg(unix)]
#[expect(clippy::print_stdout, reason = "a command-line program")]
fn print_suite(suite: &conformance::Suite) -> bool {
    print!("{}", suite.text());
    suite.failures.is_empty()
}

#[cfg(unix)]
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

#[expect(clippy::print_stdout, reason = "a command-line program")]
fn run_dist(
    mut targets: Vec<Target>,
    out: Option<PathBuf>,
    vscode: bool,
    guidance: &Guidance,
    index: bool,
) -> Result<bool, String> {
    if targets.is_empty() {
        targets.push(
            Target::native().ok_or("there are no packages for this machine; pass `--target`")?,
        );
    }
    let paths = if index { dist::index(out) } else { dist::run(&targets, out, vscode, guidance) };
    for path in paths.map_err(|error| error.to_string())? {
        println!("{}", path.display());
    }
    Ok(true)
}
