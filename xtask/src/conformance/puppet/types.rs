//! The `puppet/types` suites: whether a value fits a parameter's type, and where it does not.

use std::path::Path;
use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value as Json;
use strata_codec::{Limits, json};
use strata_diagnostics::SourceFile;
use strata_hiera::types::{Aliases, PathStep, Problem, Verdict};
use strata_value::Key;

use crate::conformance::{Suite, vectors};

pub(crate) fn run_verdicts(path: &Path, suite: &mut Suite) -> Result<(), String> {
    for case in &vectors::read(path)? {
        let agrees = |problems: &[Problem]| case["matches"] == problems.is_empty();
        vectors::check(suite, vectors::id(case)?, || check_case(case, agrees));
    }
    Ok(())
}

pub(crate) fn run_locations(path: &Path, suite: &mut Suite) -> Result<(), String> {
    for case in &vectors::read(path)? {
        let Some(message) = case["message"].as_str() else { continue };
        let recorded: Vec<Location> = message.lines().filter_map(Location::parse).collect();
        let agrees = |problems: &[Problem]| same_locations(problems, &recorded);
        vectors::check(suite, vectors::id(case)?, || check_case(case, agrees));
    }
    Ok(())
}

fn check_case(case: &Json, agrees: impl Fn(&[Problem]) -> bool) -> Result<(), String> {
    let Verdict { problems, is_unresolved: false, needs_content: false, .. } = verdict(case)?
    else {
        return Err(format!("undecided, recorded {case}"));
    };
    if agrees(&problems) {
        return Ok(());
    }
    let found: Vec<String> = problems.iter().map(|problem| problem.mismatch.to_string()).collect();
    Err(format!("{found:?}\nrecorded {case}"))
}

fn verdict(case: &Json) -> Result<Verdict, String> {
    let mut aliases = Aliases::default();
    for (name, text) in case["aliases"].as_object().ok_or("`aliases` is not an object")? {
        aliases.insert(name, text.as_str().ok_or("an alias is not a string")?);
    }
    let file = SourceFile::new("value", case["value"].to_string());
    let document = json::read(&file, json::Mode::Strict, &Limits::default())
        .map_err(|errors| format!("{errors:?}"))?;
    Ok(aliases.check(case["type"].as_str().ok_or("`type` is not a string")?, &document.value))
}

fn same_locations(problems: &[Problem], recorded: &[Location]) -> bool {
    let found = || problems.iter().map(|problem| problem.mismatch.path.as_slice());
    found().all(|path| recorded.iter().any(|location| location.allows(path)))
        && recorded.iter().all(|location| found().any(|path| location.is_reported_by(path)))
}

/// The location in one line of Puppet's message.
///
/// Puppet lists a mismatch for every alternative of a `Variant`. Strata reports the closest
/// alternative, or the `Variant` as a whole.
#[derive(Default)]
struct Location {
    path: Vec<PathStep>,
    /// The number of steps before each `Variant` on the path.
    variants: Vec<usize>,
}

impl Location {
    fn parse(line: &str) -> Option<Self> {
        static STEP: LazyLock<Regex> = LazyLock::new(|| {
            let step = r"^ (?:(index|variant) (\d+)|(entry|key of entry|unrecognized key) '(.*?)')";
            Regex::new(step).expect("it is valid")
        });
        let mut rest = line.strip_prefix("parameter 'value'")?;
        let mut location = Self::default();
        while let Some(captures) = STEP.captures(rest) {
            let (step, [kind, name]) = captures.extract();
            match kind {
                "variant" => location.variants.push(location.path.len()),
                "index" => location.path.push(PathStep::Index(name.parse().ok()?)),
                "entry" => location.path.push(PathStep::Entry(Key::new(name))),
                _ => location.path.push(PathStep::Key(Key::new(name))),
            }
            rest = &rest[step.len()..];
        }
        Some(location)
    }

    fn allows(&self, path: &[PathStep]) -> bool {
        path == self.path || self.variants.iter().any(|&steps| *path == self.path[..steps])
    }

    fn is_reported_by(&self, path: &[PathStep]) -> bool {
        match self.variants.first() {
            Some(&steps) => path.starts_with(&self.path[..steps]),
            None => path == self.path,
        }
    }
}
