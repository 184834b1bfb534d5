//! The `hcl/specsuite` suite: the reference's own specification tests.
//!
//! A test consists of expectations (`.t`), a decoding spec (`.hcldec`), and input in native syntax
//! (`.hcl`), JSON (`.hcl.json`) or both. Each input counts as one case. Strata itself parses all of
//! these files. They are third-party material, so this repository has no copy.
//!
//! Syntax errors must start at the expected locations, and the first one must match. Their ends are
//! not compared, and error recovery may report more (`hcl-structure.md`).

mod expected;
mod file;

use std::fs;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Severity, SourceMap};
use strata_eval::decode::SpecFile;
use strata_eval::functions;
use strata_value::{Type, Value};

use crate::conformance::Suite;
use crate::conformance::vectors::check;
use expected::{Expected, Outcome, SourceRange};
use file::File;

pub(crate) fn run(path: &Path, suite: &mut Suite) -> Result<(), String> {
    let mut tests = Vec::new();
    collect(path, &mut tests)?;
    tests.sort();
    for test in tests {
        for extension in ["hcl", "hcl.json"] {
            let input = test.with_extension(extension);
            if input.is_file() {
                let name = input.strip_prefix(path).unwrap_or(&input).display().to_string();
                check(suite, &name, || check_input(&test, &input));
            }
        }
    }
    Ok(())
}

/// Collects `.t` files recursively.
fn collect(directory: &Path, tests: &mut Vec<PathBuf>) -> Result<(), String> {
    let at = |e: std::io::Error| format!("{}: {e}", directory.display());
    for entry in fs::read_dir(directory).map_err(at)? {
        let path = entry.map_err(at)?.path();
        if path.is_dir() {
            collect(&path, tests)?;
        } else if path.extension().is_some_and(|extension| extension == "t") {
            tests.push(path);
        }
    }
    Ok(())
}

fn check_input(test: &Path, input: &Path) -> Result<(), String> {
    let sources = SourceMap::default();
    let describe_errors = |errors: Vec<Diagnostic>| describe(&errors, &sources);
    let test = File::read_valid(test, &sources)?;
    let expected = Expected::read(&test.body()).map_err(describe_errors)?;
    let spec = File::read_valid(&test.path.with_extension("hcldec"), &sources)?;
    let spec = SpecFile::read(&spec.body(), functions::standard()).map_err(describe_errors)?;
    let input = File::read(input, &sources)?;
    let mut locator = input.locator();
    let mut source_range = |span| match sources.resolve(span) {
        Some((_, range)) => locator.range(&range),
        None => SourceRange::Null,
    };
    let (mut value, mut errors) = (Value::NULL, input.errors());
    if errors.is_empty() {
        (value, errors) = spec.spec.decode(&input.body(), &spec.scope());
        if let Some(wanted) = &expected.references {
            let found = spec.spec.variables(&input.body()).into_iter();
            let found = found.map(|found| (found.traversal.to_string(), source_range(found.span)));
            same("references", &found.collect(), wanted)?;
        }
    }
    match &expected.outcome {
        Outcome::Diagnostics(wanted) => {
            let span = |error: &Diagnostic| error.primary.as_ref().map(|label| label.span);
            let found =
                errors.iter().map(|e| (e.severity, source_range(span(e).unwrap_or_default())));
            let found: Vec<_> = found.collect();
            if input.errors().is_empty() {
                return same("errors", &found, wanted);
            }
            let starts = |all: &[(Severity, SourceRange)]| -> Vec<(Severity, SourceRange)> {
                all.iter()
                    .map(|(severity, source_range)| (*severity, source_range[2].clone()))
                    .collect()
            };
            let (found, wanted) = (starts(&found), starts(wanted));
            let known: Vec<_> = found.iter().filter(|f| wanted.contains(f)).cloned().collect();
            same("syntax errors", &known, &wanted)?;
            same("first syntax error", &found.first(), &wanted.first())
        }
        Outcome::Value(..) if !errors.is_empty() => Err(describe_errors(errors)),
        Outcome::Value(result, ty) => same_value(&value, result.as_ref(), ty),
    }
}

fn same_value(value: &Value, wanted: Option<&Value>, ty: &Type) -> Result<(), String> {
    if !value.ty().conforms_to(ty) {
        return Err(format!("got type {:?}, expected {ty:?}", value.ty()));
    }
    match wanted {
        Some(wanted) if value != wanted => Err(format!("{value:?}, expected {wanted:?}")),
        _ => Ok(()),
    }
}

fn same<T: PartialEq + std::fmt::Debug>(what: &str, found: &T, wanted: &T) -> Result<(), String> {
    if found == wanted { Ok(()) } else { Err(format!("{what} {found:?}, expected {wanted:?}")) }
}

fn describe(errors: &[Diagnostic], sources: &SourceMap) -> String {
    let location =
        |error: &Diagnostic| error.primary.as_ref().and_then(|p| sources.describe(p.span));
    let lines =
        errors.iter().map(|e| format!("{}: {}", location(e).unwrap_or_default(), e.message));
    lines.collect::<Vec<_>>().join("\n")
}
