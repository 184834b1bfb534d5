//! Checks Strata against vectors recorded from the reference implementations.

mod ansible;
mod apply;
mod baseline;
mod cases;
pub mod catalog;
mod ccm;
mod fleets;
mod hcl;
mod hiera5;
mod manifest;
mod process;
mod puppet;
mod site;
mod terragrunt;

mod vectors;

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use baseline::Baseline;
pub(crate) use hcl::evaluate::all_functions;
pub(crate) use hcl::value::{MarkNames, Mismatch, Tolerance, compare_detailed, read_typed};
pub use process::use_program;

/// Options for [`run`].
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// The directory of suites. Defaults to `conformance`, and for a suite of [`THIRD_PARTY`] to
    /// `../shared/conformance` if that exists.
    pub dir: Option<PathBuf>,
    /// The suites to run. If empty, all available suites run, unless `corpus` is set.
    pub suites: Vec<String>,
    /// A directory of real HCL files with the reference's results.
    pub corpus: Option<PathBuf>,
    /// Directories of `cases` and scenarios of `manifest` not to run.
    pub left_out: &'static [&'static str],
}

/// The result of [`run`].
#[derive(Debug)]
pub struct Report {
    suites: Vec<Suite>,
    baseline: Baseline,
}

/// The result of a suite.
#[derive(Debug, Default)]
pub struct Suite {
    /// The suite's name, such as `hcl/bodies`.
    pub name: String,
    /// The number of cases.
    pub total: usize,
    /// The cases that failed.
    pub failures: Vec<Failure>,
    /// Extra information, such as skipped cases.
    pub note: Option<String>,
    /// See [`Options::left_out`].
    left_out: &'static [&'static str],
}

impl Suite {
    /// Lists the figure, and each failure with its details.
    pub fn text(&self) -> String {
        let mut out =
            format!("{} {}/{}\n", self.name, self.total - self.failures.len(), self.total);
        if let Some(note) = &self.note {
            let _ = writeln!(out, "  {note}");
        }
        for failure in &self.failures {
            let _ = writeln!(out, "  failed: {}\n{}", failure.case, indented(&failure.detail));
        }
        out
    }
}

/// A case that failed.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The case's name within its suite, such as `file/case/key`.
    pub case: String,
    /// The expected and actual results.
    pub detail: String,
}

type Runner = fn(&Path, &mut Suite) -> Result<(), String>;

/// Each name, up to a `:`, is also the path of the suite's vectors, without an extension.
const SUITES: &[(&str, Runner)] = &[
    ("hiera5", hiera5::run),
    ("ccm/expr", ccm::expr::run),
    ("bugs", cases::run),
    ("ccm/resolve", ccm::resolve::run_resolve),
    ("ccm/validate", ccm::resolve::run_validate),
    ("ccm/env_output", ccm::env_output::run),
    ("hcl/bodies", hcl::bodies::run),
    ("hcl/schema", hcl::schema::run),
    ("hcl/json", hcl::schema::run),
    ("hcl/format", hcl::format::run),
    ("hcl/edit", hcl::edit::run),
    ("hcl/expressions", hcl::evaluate::run_expressions),
    ("hcl/templates", hcl::evaluate::run_templates),
    ("hcl/functions", hcl::evaluate::run_expressions),
    ("hcl/static", hcl::static_analysis::run),
    ("hcl/types", hcl::types::run),
    ("hcl/dynamic", hcl::schema::run),
    ("hcl/specsuite", hcl::specsuite::run),
    ("terragrunt", terragrunt::run),
    ("ansible", ansible::run),
    ("ccm/templates", ccm::templates::run),
    ("ccm/gjson", ccm::gjson::run),
    ("ccm/manifest", ccm::manifest::run),
    ("ccm/jet", ccm::jet::run),
    ("ccm/file_facts", ccm::file_facts::run),
    ("ccm/url", ccm::url::run),
    ("ccm/cli", ccm::cli::run),
    ("manifest", manifest::run),
    ("puppet/signatures", puppet::code::run_signatures),
    ("puppet/templates", puppet::code::run_templates),
    ("puppet/types", puppet::types::run_verdicts),
    ("puppet/types:locations", puppet::types::run_locations),
    ("catalog", catalog::run),
    ("catalog:changes", catalog::changes::run),
    ("sites", fleets::run_cases),
    ("sites:generated", fleets::run_generated),
    ("sites:diff", fleets::run_diffs),
    ("cases", cases::run),
    ("apply", apply::run),
];

/// Suites of third-party files, which this repository does not include. `.ci/run compare` gets them.
pub const THIRD_PARTY: &[&str] = &["hcl/specsuite"];

/// Suites that only an outside directory has. This repository keeps such cases in `cases`.
pub const ONLY_OUTSIDE: &[&str] = &["bugs", "sites"];

/// Suites that generate their input. They run for this repository, and for a directory that has `sites`.
const GENERATED: &[&str] = &["sites:generated", "sites:diff"];

/// Suites that need root, and run only if they are named.
pub const ON_REQUEST: &[&str] = &["apply"];

/// Returns the names of all suites, in running order.
pub fn names() -> impl Iterator<Item = &'static str> {
    SUITES.iter().map(|(name, _)| *name)
}

/// Runs the steps in an example project's `EXPECTED.md`.
pub fn run_example(directory: &Path) -> Result<Suite, String> {
    let mut suite = Suite { name: directory.display().to_string(), ..Suite::default() };
    manifest::run_example(directory, &mut suite)?;
    Ok(suite)
}

/// Runs the selected suites. Failing cases appear in the report and are not an error.
pub fn run(options: &Options) -> Result<Report, String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let own_dir = root.join("conformance");
    let dir = options.dir.as_ref().unwrap_or(&own_dir);
    let is_own_dir = dir.canonicalize().ok() == own_dir.canonicalize().ok();
    if let Some(unknown) = options.suites.iter().find(|s| names().all(|name| name != *s)) {
        let names: Vec<&str> = names().collect();
        return Err(format!("unknown suite `{unknown}`; expected one of {}", names.join(", ")));
    }
    let mut suites = Vec::new();
    for &(name, runner) in SUITES {
        let all = options.suites.is_empty() && options.corpus.is_none();
        let wanted = all && !ON_REQUEST.contains(&name) || options.suites.iter().any(|s| s == name);
        let path = if is_own_dir && GENERATED.contains(&name) {
            Some(dir.clone())
        } else if options.dir.is_none() && THIRD_PARTY.contains(&name) {
            vectors_in(dir, name).or(vectors_in(&root.join("../shared/conformance"), name))
        } else {
            vectors_in(dir, name)
        };
        if wanted && let Some(path) = path {
            let mut suite =
                Suite { name: name.to_owned(), left_out: options.left_out, ..Suite::default() };
            strata_testing::as_test(name, || runner(&path, &mut suite))?;
            suites.push(suite);
        }
    }
    if let Some(corpus) = &options.corpus {
        suites.extend(hcl::corpus::run(corpus)?);
    }
    if suites.is_empty() {
        return Err(format!("no suites found in {}", dir.display()));
    }
    let baseline = Baseline::read(&root.join("conformance.toml"))?;
    Ok(Report { suites, baseline })
}

/// Returns the file or directory in `dir` that has the vectors of a suite.
fn vectors_in(dir: &Path, suite: &str) -> Option<PathBuf> {
    let stem = suite.split(':').next().unwrap_or(suite);
    [dir.join(format!("{stem}.jsonl")), dir.join(stem)].into_iter().find(|path| path.exists())
}

impl Report {
    /// Lists each suite and its unexpected failures. `failures` adds details and known differences.
    pub fn text(&self, failures: bool) -> String {
        let mut out = String::new();
        for suite in &self.suites {
            let passed = suite.total - suite.failures.len();
            let _ = writeln!(out, "{} {passed}/{}", suite.name, suite.total);
            if let Some(note) = suite.note.as_ref().filter(|_| failures) {
                let _ = writeln!(out, "  note: {note}");
            }
            let unexpected =
                |failure: &&Failure| self.baseline.reason(&suite.name, &failure.case).is_none();
            for failure in suite.failures.iter().filter(unexpected) {
                let _ = writeln!(out, "  failed: {}", failure.case);
                if failures {
                    let _ = writeln!(out, "{}", indented(&failure.detail));
                }
            }
            for failure in suite.failures.iter().filter(|f| failures && !unexpected(f)) {
                let reason = self.baseline.reason(&suite.name, &failure.case);
                let _ =
                    writeln!(out, "  differs: {} ({})", failure.case, reason.unwrap_or_default());
            }
            if let Some(below) = self.baseline.below(suite) {
                let _ = writeln!(out, "  {below}");
            }
        }
        out
    }

    /// Whether every suite meets its baseline.
    pub fn is_good(&self) -> bool {
        self.suites.iter().all(|suite| self.baseline.below(suite).is_none())
    }

    /// Returns the result of each suite.
    pub fn suites(&self) -> &[Suite] {
        &self.suites
    }
}

fn indented(text: &str) -> String {
    text.lines().map(|line| format!("    {line}")).collect::<Vec<_>>().join("\n")
}
