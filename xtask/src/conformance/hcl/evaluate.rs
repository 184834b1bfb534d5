//! The `hcl/expressions`, `hcl/templates` and `hcl/functions` suites: evaluation in a scope.
//!
//! On success, the suites compare the type, value, marks and refinements. On failure, they compare
//! the line and column of the first error. For syntax errors, that means the earliest in the
//! source: Strata sorts them by location, while the reference lists scanner errors first.

use std::path::Path;
use std::sync::OnceLock;

use serde_json::Value as Json;
use strata_diagnostics::{Diagnostic, SourceFile, SourceMap};
use strata_eval::{Functions, Program, Scope, functions};
use strata_syntax::{Tree, parse_expression_bytes, parse_template_bytes};
use strata_value::{Key, Map, Value};

use super::location::{Location, Locator, first_location};
use super::value::{MarkNames, Tolerance, compare_typed, read_typed};
use crate::conformance::Suite;
use crate::conformance::vectors::{check, id, read, source};

pub(crate) fn run_expressions(path: &Path, suite: &mut Suite) -> Result<(), String> {
    run(path, suite, parse_expression_bytes)
}

pub(crate) fn run_templates(path: &Path, suite: &mut Suite) -> Result<(), String> {
    run(path, suite, parse_template_bytes)
}

fn run(path: &Path, suite: &mut Suite, parse: fn(&[u8]) -> Tree) -> Result<(), String> {
    for case in read(path)? {
        let source = source(&case, "src")?;
        let with_context = |e| format!("{}\n{e}", String::from_utf8_lossy(&source));
        check(suite, id(&case)?, || check_case(&case, &parse(&source)).map_err(with_context));
    }
    Ok(())
}

fn check_case(case: &Json, tree: &Tree) -> Result<(), String> {
    let mut marks = MarkNames::default();
    let result = evaluate(case, tree, &mut marks)?;
    match (result, case["errors"].as_array()) {
        (Ok(value), None) => {
            let approximate = case["approx"] == true;
            let tolerance = Tolerance { approximate, ..Tolerance::default() };
            compare_typed(&value, case, &mut marks, tolerance)
        }
        (Ok(value), Some(errors)) => Err(format!("got {value:?}, recorded {}", errors[0])),
        (Err(error), None) => Err(format!("{}, recorded {}", error.message, case["value"])),
        (Err(error), Some(errors)) if case["phase"] == "parse" => error.is_at(earliest(errors)),
        (Err(error), Some(errors)) => error.is_at(first_location(errors)),
    }
}

/// Returns the location of the earliest error in the source.
fn earliest(errors: &[Json]) -> Option<Location> {
    let starts = errors.iter().filter_map(|error| Location::read(&error["start"]));
    starts.min_by_key(|location| location.byte)
}

#[derive(Debug)]
struct FirstError {
    location: Option<Location>,
    message: String,
}

impl FirstError {
    fn is_at(&self, recorded: Option<Location>) -> Result<(), String> {
        let column =
            |location: Option<Location>| location.map(|location| (location.line, location.column));
        if column(self.location) == column(recorded) {
            return Ok(());
        }
        Err(format!("{} at {:?}, recorded {recorded:?}", self.message, self.location))
    }
}

fn evaluate(
    case: &Json,
    tree: &Tree,
    marks: &mut MarkNames,
) -> Result<Result<Value, FirstError>, String> {
    let file = SourceMap::default().add("", tree.text().clone());
    let mut locator = Locator::of_tree(tree, &case["start"]);
    if let Some(error) = tree.errors().first() {
        let location = Some(locator.location(error.start as usize));
        return Ok(Err(FirstError { location, message: format!("{:?}", error.kind) }));
    }
    let program = Program::of_tree(tree, &file);
    let mut run = |scope: &Scope<'_>| {
        program.evaluate(scope).map_err(|errors| first(&errors, &file, &mut locator))
    };
    if case["context"] == "none" {
        return Ok(run(&Scope::new()));
    }
    let mut scope = Scope::new();
    if case["functions"] != "none" {
        scope = scope.with_functions(all_functions());
    }
    if case["variables"] != "none" {
        scope = scope.with_variables(variables(&case["vars"], marks)?);
    }
    let children = case["scopes"].as_array().map_or(&[][..], Vec::as_slice);
    let children = children.iter().map(|vars| variables(vars, marks));
    let children: Vec<Map> = children.collect::<Result<_, _>>()?;
    Ok(within(&scope, &children, &mut run))
}

/// Nests one scope for each of `children` and calls `run` in the innermost.
fn within<T>(scope: &Scope<'_>, children: &[Map], run: &mut dyn FnMut(&Scope<'_>) -> T) -> T {
    match children {
        [] => run(scope),
        [first, rest @ ..] => within(&scope.child().with_variables(first.clone()), rest, run),
    }
}

fn variables(vars: &Json, marks: &mut MarkNames) -> Result<Map, String> {
    let vars = vars.as_object().into_iter().flatten();
    vars.map(|(name, typed)| Ok((Key::new(name), read_typed(typed, marks)?))).collect()
}

fn first(errors: &[Diagnostic], file: &SourceFile, locator: &mut Locator<'_>) -> FirstError {
    let Some(error) = errors.first() else {
        return FirstError { location: None, message: "no error".to_owned() };
    };
    let start = error.primary.as_ref().map(|label| (label.span.start - file.base()) as usize);
    let message = format!("{}: {} {:?}", error.code, error.message, error.notes);
    FirstError { location: start.map(|start| locator.location(start)), message }
}

/// The reference's functions, plus the namespaced aliases that the vectors use.
pub(crate) fn all_functions() -> &'static Functions {
    static TABLE: OnceLock<Functions> = OnceLock::new();
    TABLE.get_or_init(|| {
        let mut table = functions::reference().clone();
        for (name, alias) in [
            ("max", "core::num::max"),
            ("join", "core::text::join"),
            ("lower", "text::lower"),
            ("upper", "text::upper"),
        ] {
            if let Some(function) = table.get(Key::new(name)).cloned() {
                table.insert(alias, function);
            }
        }
        table
    })
}
