//! `strata query`: finds attributes, blocks and keys in many files.

use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_edit::select::Selector;
use strata_site::parallel;
use strata_site::records::list;
use strata_value::Value;

use crate::files::{self, Condition, FileOptions, Trial};
use crate::input;
use crate::output::{self, Format};
use crate::report::{Failure, Report, Status, one_line};
use crate::terminal::{self, Lines};

/// Find attributes, blocks and keys in HCL, YAML and JSON files
///
/// The result is a JSON list with the file, line, column, path and value of each match. Nothing in
/// the files is evaluated: an expression is the string `${…}`.
///
/// A path has names between dots, for example `resource.aws_instance.*.ami`. `*` matches any name or
/// part of one, `**` any number of steps, and `[0]` an element or one of repeated blocks.
/// `containers[name=web]` chooses by content. Put a name with dots in double quotes.
///
/// A file with errors is reported, and the others are still searched. The exit status is then 2.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// What to find
    #[arg(value_name = "PATH")]
    path: Selector,
    /// Files and directories [default: the working directory]; `-` reads standard input
    #[arg(value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Keep the matches for which an HCL expression is true, for example `count > 1`. Its names are the
    /// attributes of the match, or null. `self` is the value, and `match` the whole record
    #[arg(long = "if", value_name = "CONDITION")]
    condition: Option<String>,
    #[command(flatten)]
    selection: FileOptions,
    /// Output format; `table` has a line for each match [default: json, pretty on a terminal]
    #[arg(long, value_enum)]
    format: Option<Format>,
}

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let sources = SourceMap::default();
    let condition = args.condition.as_deref().map(|it| Condition::new(it, &sources)).transpose();
    let condition = condition.map_err(|errors| report.errors(&errors, &sources))?;
    let here = [PathBuf::from(".")];
    let named = if args.files.is_empty() { &here } else { &args.files[..] };
    let (paths, failures) = args.selection.find(named);
    let mut templates = Vec::new();
    let (mut records, mut errors) = (Vec::new(), Diagnostics::new());
    errors.extend(failures);
    let results = parallel::map(&paths, |path| search(path, named, &args.path, &sources));
    for (path, result) in paths.iter().zip(results) {
        match result {
            Ok(Some(more)) => records.extend(more),
            Ok(None) => templates.push(input::name(path)),
            Err(more) => errors.extend(more),
        }
    }
    errors.extend(files::templates_note(&templates));
    report.list_read(&sources);
    if let Some(condition) = condition {
        let mut trial = Trial::default();
        records.retain(|record| condition.keeps(record, &mut trial));
        errors.extend(Trial::failure([&trial].into_iter()));
    }
    report.show(&errors, &sources);
    let status =
        if errors.has_errors() { Status::of_errors(&errors, &["io"]) } else { Status::Success };
    if args.format == Some(Format::Table) {
        return terminal::show(status, report.global, Lines::Verbatim, |out| {
            records.iter().try_for_each(|it| writeln!(out, "{}", line(it)))
        });
    }
    output::print(&list(records), args.format.unwrap_or(Format::Json), report.global)?;
    Ok(status)
}

/// Returns `None` for a template.
fn search(
    path: &Path,
    named: &[PathBuf],
    selector: &Selector,
    sources: &SourceMap,
) -> Result<Option<Vec<Value>>, Diagnostics> {
    let file = input::source(path, sources)?;
    let Some(outline) = files::outline(path, named, &file)? else { return Ok(None) };
    Ok(Some(outline.find(selector).into_iter().map(|it| files::describe(it, &file)).collect()))
}

/// Writes `FILE:LINE:COLUMN: PATH = VALUE`, which editors and `grep` understand.
fn line(record: &Value) -> String {
    let field = |name: &str| {
        let value = record.as_map().and_then(|it| it.get(name.into()));
        value
            .and_then(|it| it.as_str().map(str::to_owned).or_else(|| it.number_text()))
            .unwrap_or_default()
    };
    let (source, place) = (field("source"), ["file", "line", "column"].map(field).join(":"));
    let value = match source.split_once(['\r', '\n']) {
        _ if field("kind") == "block" => String::new(),
        Some((first, _)) => format!(" = {first} …"),
        None => format!(" = {source}"),
    };
    one_line(&format!("{place}: {}{value}", field("path")))
}
