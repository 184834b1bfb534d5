//! Measures how long a site takes to follow one edit in memory, as an editor would make it.
//!
//! `cargo bench --bench edit` generates a small and a large site, whose hosts have 60 KB of facts.
//! Each edit changes the value of a key. The time covers the change, the key's rows for all hosts, and
//! the findings in the file. `EDITS` sets the number of edits for the test of memory.
#![expect(clippy::print_stdout, reason = "benchmarks print their results")]

use std::error::Error;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};
use std::{env, fs};

use strata_bench::resident_memory;
use strata_hiera::LookupKey;
use strata_workspace::{Change, Options, Workspace};

/// Options of `gen_site.py`.
const SIZES: [&str; 2] = [
    "--hosts 200 --keys 1000 --modules 20 --levels 12",
    "--hosts 10000 --keys 5000 --modules 60 --levels 12",
];
const ROUNDS: usize = 21;
const DEFAULT_EDITS: usize = 10_000;
const KEY: &str = "edited";

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() -> Result<()> {
    for options in SIZES {
        measure(&generate(options)?)?;
    }
    Ok(())
}

fn measure(site: &Path) -> Result<()> {
    let mut workspace = Workspace::open(site, Options::default())?;
    let node = first_file(&site.join("data/nodes"))?;
    let role = first_file(&site.join("data/roles"))?;
    let common = site.join("data/common.yaml");

    // The first edit opens the site.
    edit(&mut workspace, &role, 0)?;
    for (name, path) in [("node", &node), ("role", &role), ("common", &common)] {
        let mut times = Vec::new();
        for round in 0..ROUNDS {
            times.push(edit(&mut workspace, path, round)?);
        }
        times.sort_unstable();
        println!("edit_{name}_ms {:.1}", times[ROUNDS / 2].as_secs_f64() * 1e3);
    }

    let edits = env::var("EDITS").map_or(Ok(DEFAULT_EDITS), |count| count.parse())?;
    println!("resident_kib_before {}", resident_memory().unwrap_or_default());
    for round in 0..edits {
        edit(&mut workspace, &role, round)?;
    }
    println!("resident_kib_after_{edits}_edits {}", resident_memory().unwrap_or_default());
    Ok(())
}

/// Generates a site, and returns its directory.
fn generate(options: &str) -> Result<PathBuf> {
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join("edit");
    if directory.exists() {
        fs::remove_dir_all(&directory)?;
    }
    let site = directory.join("site");
    run_generator("../tools/generated-sites/gen_site.py", &directory, options)?;
    run_generator("generators/real_facts.py", &site.join("facts"), "")?;
    Ok(site)
}

fn run_generator(script: &str, directory: &Path, options: &str) -> Result<()> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(script);
    let mut python = Command::new("python3");
    if !python.arg(path).arg(directory).args(options.split_whitespace()).status()?.success() {
        return Err(format!("{script} failed").into());
    }
    Ok(())
}

fn first_file(directory: &Path) -> Result<PathBuf> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(directory)? {
        paths.push(entry?.path());
    }
    paths.into_iter().min().ok_or_else(|| format!("{} is empty", directory.display()).into())
}

/// Sets [`KEY`] in a file, and returns the wall time until the results are there.
fn edit(workspace: &mut Workspace, path: &Path, value: usize) -> Result<Duration> {
    let text = format!("{}{KEY}: {value}\n", fs::read_to_string(path)?);
    let start = Instant::now();
    workspace.apply([Change::Text(path.to_owned(), text)])?;
    let fleet = workspace.fleet().map_err(describe)?;
    let rows = fleet.rows(&LookupKey::root_only(KEY), None, None).map_err(describe)?;
    let findings = workspace.findings_in(path).map_err(describe)?;
    let elapsed = start.elapsed();

    // Nothing reads the key, so it must have a finding.
    if rows.is_empty() || !findings.iter().any(|finding| finding.path.as_deref() == Some(KEY)) {
        return Err("the results do not show the edit".into());
    }
    Ok(elapsed)
}

fn describe(errors: strata_diagnostics::Diagnostics) -> String {
    let messages: Vec<_> = errors.into_iter().map(|error| error.message).collect();
    messages.join("; ")
}
