//! `strata eval`: evaluates an HCL expression, template or file.

mod expand;
mod explain;
mod input;
mod instances;
mod repeated;
mod unknown;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceMap};
use strata_eval::type_expression::type_string;
use strata_value::{Marks, Value};

use crate::evaluation::{Context, ModuleOptions, Place, Variables};
use crate::output::derivation::{self, Step};
use crate::output::{self, Format, exact_numbers};
use crate::report::{Failure, Report, Status};
use crate::terminal;

use input::Input;
use unknown::Unknown;

/// Evaluate an HCL expression, template or file
///
/// A file evaluates to an object, with blocks nested under their types and labels. Variables come
/// from `--scope` and `--var`. To list the functions, type `:functions` in `strata console`.
///
/// In a directory with a Terraform module, expressions also see its variables, locals, outputs, local
/// modules and files. A terminal shows a placeholder for a value that needs a provider; for a script, that is an error.
#[derive(clap::Args, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is an option")]
pub(crate) struct Args {
    /// An expression, or an HCL or HCL JSON file; `-` reads either from standard input
    #[arg(
        value_name = "EXPR|FILE|-",
        required_unless_present_any = ["file", "expand"],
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
    #[arg(long, conflicts_with_all = ["format", "reveal"], help_heading = "Result")]
    show_type: bool,
    /// Show where the value comes from: its locals and variables, and which setting of each variable won
    #[arg(long, conflicts_with = "show_type", help_heading = "Result")]
    explain: bool,
    /// Instead of an expression, print the arguments of every instance of every resource, by address; the only
    /// argument is then the module's directory
    #[arg(long, conflicts_with_all = ["show_type", "explain", "file", "template", "directory"], help_heading = "Result")]
    expand: bool,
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

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let sources = Arc::<SourceMap>::default();
    let mut messages = Diagnostics::new();
    let shown = args.result(&sources, &mut messages);
    report.show(&messages, &sources);
    report.list_read(&sources);
    let shown = shown.map_err(|errors| {
        report.show(&errors, &sources);
        status_of(&errors)
    })?;
    let text = match shown {
        Shown::Value(value) => {
            if !(messages.has_errors() && args.format().is_bare()) {
                output::print(&value, args.format(), report.global)?;
            }
            return Ok(status_of(&messages));
        }
        Shown::Type(text) => text + "\n",
        Shown::Steps(steps) => {
            derivation::text(&steps, report.global.verbose, report.global.colors(&io::stdout()))
        }
    };
    terminal::show_text(&text, report.global)?;
    Ok(Status::Success)
}

fn status_of(messages: &Diagnostics) -> Status {
    let mut errors = Diagnostics::new();
    errors.extend(messages.iter().filter(|message| message.severity == Severity::Error).cloned());
    if errors.is_empty() {
        Status::Success
    } else {
        Status::of_errors(&errors, &["io", unknown::PLACEHOLDER])
    }
}

enum Shown {
    Type(String),
    Value(Value),
    Steps(Vec<Step>),
}

impl Args {
    fn format(&self) -> Format {
        self.format.unwrap_or(Format::Json)
    }

    /// Whether a script takes the result for data.
    fn is_for_script(&self) -> bool {
        !self.explain && !self.show_type && output::is_for_script(self.format())
    }

    /// `messages` get the warnings, and the errors that leave a part of the result.
    fn result(
        &self,
        sources: &Arc<SourceMap>,
        messages: &mut Diagnostics,
    ) -> Result<Shown, Diagnostics> {
        if self.expand {
            let (instances, more) = expand::instances(self, sources)?;
            messages.extend(more);
            return self.shown(&instances);
        }
        let input = Input::of(self, sources)?;
        let place = self.directory.as_deref().map_or_else(|| input.place(), Place::Module);
        let mut context = Context::new(place, &self.variables, &self.module, sources)?;
        let mut unknown = Unknown::new(self);
        let shown = if self.explain {
            input.explanation(self.reveal, &mut context).map(|steps| match self.format {
                Some(_) => Shown::Value(derivation::records(&steps)),
                None => Shown::Steps(steps),
            })
        } else {
            let value = input.value(&mut context, &mut unknown);
            value.and_then(|value| self.shown(&unknown.rest_of(value)))
        };
        messages.extend(context.warnings);
        if shown.is_ok() {
            messages.extend(unknown.messages());
        }
        shown
    }

    fn shown(&self, value: &Value) -> Result<Shown, Diagnostics> {
        if self.show_type {
            return Ok(Shown::Type(type_string(&value.ty())));
        }
        if value.contains_unknown() {
            return Err(unknown(value).into());
        }
        let revealed =
            if self.reveal { Marks::SENSITIVE | strata_terraform::EPHEMERAL } else { Marks::NONE };
        Ok(Shown::Value(exact_numbers(&output::as_data(value, revealed, self.format())?)))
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
        .hint("print its type with `--show-type`")
}
