//! `strata eval`: evaluates an HCL expression, template or file.

mod input;
mod instances;
mod repeated;
mod unknown;

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_eval::type_expression::type_string;
use strata_value::{Marks, Value};

use crate::evaluation::{Context, ModuleOptions, Place, Variables};
use crate::global::Global;
use crate::output::{self, Format, exact_numbers, redacted};
use crate::report::{Failure, Report, Status};

use input::Input;
use unknown::Unknown;

/// Evaluate an HCL expression, template or file
///
/// A file evaluates to an object, with blocks nested under their types and labels. Variables come
/// from `--vars` and `--var`. To list the functions, type `:functions` in `strata console`.
///
/// In a directory with a Terraform module, expressions also see its variables, locals and files. A
/// value that needs a provider is printed as a placeholder, with a warning.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// An expression, or an HCL or HCL JSON file; `-` reads either from standard input
    #[arg(
        value_name = "EXPR|FILE|-",
        required_unless_present = "file",
        allow_hyphen_values = true,
        value_parser = expression
    )]
    input: Option<String>,
    /// The directory of a Terraform module [default: that of the file, or the working directory]
    #[arg(value_name = "DIR", value_parser = directory)]
    directory: Option<PathBuf>,
    /// The rest of an unquoted expression that the shell split into words
    #[arg(hide = true, value_parser = cut_off)]
    rest: Vec<String>,
    /// Read the expression, or attributes and blocks, from a file
    #[arg(long, value_name = "FILE", conflicts_with = "input")]
    file: Option<PathBuf>,
    /// Treat the input as a template, for example `port ${port}`
    #[arg(long)]
    template: bool,
    #[command(flatten)]
    variables: Variables,
    #[command(flatten)]
    module: ModuleOptions,
    /// Print the type instead of the value
    #[arg(long = "type", conflicts_with_all = ["format", "reveal"], help_heading = "Result")]
    show_type: bool,
    /// Output format [default: json, pretty on a terminal]
    #[arg(long, value_enum, help_heading = "Result")]
    format: Option<Format>,
    /// Show sensitive values
    #[arg(long, help_heading = "Result")]
    reveal: bool,
}

/// `-offset` is an expression, but `--name` is a mistyped option.
fn expression(text: &str) -> Result<String, String> {
    match text.strip_prefix("--") {
        Some(rest) if rest.starts_with(|c: char| c.is_ascii_alphabetic()) => {
            Err("unknown option".to_owned())
        }
        _ => Ok(text.to_owned()),
    }
}

fn directory(text: &str) -> Result<PathBuf, String> {
    match Path::new(text) {
        path if path.is_dir() => Ok(path.to_owned()),
        _ => Err(
            "not a directory; if it belongs to the expression, quote all of it, as in 'port + 1'"
                .to_owned(),
        ),
    }
}

fn cut_off(_: &str) -> Result<String, String> {
    Err("expected one expression; quote all of it, for example 'port + 1'".to_owned())
}

pub(crate) fn run(args: &Args, global: Global, report: &Report) -> Result<Status, Failure> {
    let (sources, mut unknown) = (Arc::<SourceMap>::default(), Unknown::default());
    unknown.stays = args.show_type;
    let value = Input::of(args, &sources).and_then(|input| {
        let place = args.directory.as_deref().map_or_else(|| input.place(), Place::Module);
        let mut context = Context::new(place, &args.variables, &args.module, &sources)?;
        let value = input.value(&mut context, &mut unknown);
        if value.is_ok() {
            context.warnings.extend(unknown.warnings());
        }
        report.show(&context.warnings, &sources);
        value
    });
    report.list_files(global.verbose, &sources);
    let shown = value.and_then(|value| args.shown(&value));
    match shown {
        Ok(Shown::Type(text)) => {
            let mut out = io::stdout().lock();
            writeln!(out, "{text}")?;
            out.flush()?;
        }
        Ok(Shown::Value(value)) => {
            output::print(&value, args.format.unwrap_or(Format::Json), global)?;
        }
        Err(errors) => {
            report.show(&errors, &sources);
            return Ok(Status::of_errors(&errors, &["io"]));
        }
    }
    Ok(Status::Success)
}

enum Shown {
    Type(String),
    Value(Value),
}

impl Args {
    fn shown(&self, value: &Value) -> Result<Shown, Diagnostics> {
        if self.show_type {
            return Ok(Shown::Type(type_string(&value.ty())));
        }
        if value.contains_unknown() {
            return Err(unknown(value).into());
        }
        let revealed =
            if self.reveal { Marks::SENSITIVE | strata_terraform::EPHEMERAL } else { Marks::NONE };
        Ok(Shown::Value(exact_numbers(&redacted(value, revealed))))
    }
}

fn unknown(value: &Value) -> Diagnostic {
    let mut paths = Vec::new();
    for (path, leaf) in value.leaves() {
        if leaf.contains_unknown() {
            paths.push(if path.is_empty() { "it".to_owned() } else { format!("`{path}`") });
        }
    }
    Diagnostic::error("eval-unknown", "cannot print a value that is not known yet")
        .note(format!("{} is not known", paths.join(", ")))
        .hint("print its type with `--type`")
}
