//! `strata query`: finds attributes, blocks and keys in many files.

mod condition;

use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostics, SourceFile, SourceMap};
use strata_edit::select::{Found, Selector};
use strata_site::parallel;
use strata_site::records::{list, number, record, writable};
use strata_value::Value;

use crate::global::Global;
use crate::output::{self, Format};
use crate::report::{Failure, Report, Status, one_line};
use crate::{files, input};
use condition::Condition;

/// Find attributes, blocks and keys in HCL and YAML files
///
/// The result is a JSON list with the file, line, column, path and value of each match. Nothing in
/// the files is evaluated: an expression is the string `${…}`.
///
/// A path has names between dots, for example `resource.aws_instance.*.ami`. `*` matches any name or
/// part of one, `**` any number of steps, and `[0]` an element or one of repeated blocks. Put a name
/// with dots in double quotes.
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
    #[arg(long = "where", value_name = "CONDITION")]
    condition: Option<String>,
    /// Output format; `table` has a line for each match [default: json, pretty on a terminal]
    #[arg(long, value_enum)]
    format: Option<Format>,
}

pub(crate) fn run(args: &Args, global: Global, report: &Report) -> Result<Status, Failure> {
    let sources = SourceMap::default();
    let condition =
        match args.condition.as_deref().map(|it| Condition::new(it, &sources)).transpose() {
            Ok(condition) => condition,
            Err(errors) => return Ok(report.errors(&errors, &sources)),
        };
    let here = [PathBuf::from(".")];
    let (paths, failures) =
        files::hcl_and_yaml(if args.files.is_empty() { &here } else { &args.files });
    let (mut records, mut errors) = (Vec::new(), Diagnostics::new());
    errors.extend(failures);
    for found in parallel::map(&paths, |path| search(path, &args.path, &sources)) {
        found.map_or_else(|more| errors.extend(more), |more| records.extend(more));
    }
    report.list_files(global.verbose, &sources);
    if let Some(condition) = condition {
        errors.extend(condition.retain(&mut records).err().into_iter().flatten());
    }
    report.show(&errors, &sources);
    let status =
        if errors.has_errors() { Status::of_errors(&errors, &["io"]) } else { Status::Success };
    if args.format == Some(Format::Table) {
        return output::print_result(status, |out| {
            records.iter().try_for_each(|it| writeln!(out, "{}", line(it)))
        });
    }
    output::print(&list(records), args.format.unwrap_or(Format::Json), global)?;
    Ok(status)
}

fn search(
    path: &Path,
    selector: &Selector,
    sources: &SourceMap,
) -> Result<Vec<Value>, Diagnostics> {
    let file = input::source(path, sources)?;
    let outline = files::outline(path, file.clone())?;
    Ok(outline.find(selector).into_iter().map(|found| describe(found, &file)).collect())
}

fn describe(found: Found<'_>, file: &SourceFile) -> Value {
    let [(line, column), (end_line, _)] =
        [found.range().start, found.range().end].map(|at| file.line_column(at as u32));
    let (name, labels) =
        found.names().split_first().map_or((None, &[][..]), |it| (Some(it.0), it.1));
    let kind = match name {
        _ if found.is_block() => "block",
        Some(_) => "attribute",
        None => "element",
    };
    record([
        ("file", Value::string(file.name())),
        ("line", number(line)),
        ("column", number(column)),
        ("end_line", number(end_line)),
        ("path", Value::string(found.path())),
        ("kind", Value::string(kind)),
        ("name", name.map_or(Value::NULL, Value::string)),
        ("labels", list(labels.iter().map(Value::string))),
        ("value", writable(&found.value())),
        ("source", Value::string(found.source())),
    ])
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
