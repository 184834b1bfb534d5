//! `strata fmt`: formats HCL files.

mod file;

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_site::parallel;

use crate::files::{self, Search};
use crate::input;
use crate::interrupt;
use crate::report::{Failure, Report, Status, usage};

use file::{Outcome, Shown, Wanted};

/// Format HCL files
///
/// Terraform's files get the result of `terraform fmt`, which also rewrites some labels, types and
/// strings. In other files, only white space changes. Directories are searched for HCL files,
/// skipping hidden files and those in `.gitignore`.
///
/// The options of `terraform fmt` also work with one dash. As there, `-diff` writes the files too.
///
/// A file with syntax errors is reported and left unchanged, and the exit status is 2. The same
/// goes for files in other languages, including HCL JSON.
///
/// Files are replaced atomically and keep their permissions and, where possible, their owner. An
/// edit saved during formatting is kept. Symbolic links are followed; other hard links keep the old
/// content. The size limit is 256 MiB.
#[derive(clap::Args, Debug)]
#[command(args_override_self = true)]
pub(crate) struct Args {
    /// Files and directories [default: the working directory]; `-` reads standard input and writes
    /// standard output
    #[arg(value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// Write nothing; list the files that would change, and exit with status 4 if there are any
    #[arg(long)]
    check: bool,
    /// Write nothing; show what would change
    #[arg(long)]
    diff: bool,
    /// Rewrite the files [default: true, unless `--diff` is given]
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    write: Option<bool>,
    /// List the files that change; with `--write=false --list=false`, print the formatted text
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    list: Option<bool>,
    /// Search subdirectories [default: true]
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    recursive: Option<bool>,
    /// Format standard input by the rules for this file name, for example `main.tf`
    #[arg(long, value_name = "NAME")]
    stdin_filename: Option<PathBuf>,
}

impl Args {
    fn writes(&self) -> bool {
        !self.check && self.write.unwrap_or(!self.diff)
    }

    fn shown(&self) -> Shown {
        match (self.diff, self.write, self.list) {
            (true, ..) => Shown::Difference,
            (_, Some(false), Some(false)) if !self.check => Shown::Content,
            _ => Shown::Nothing,
        }
    }
}

/// Standard input as an argument, and its name in messages.
const STANDARD_INPUT: (&str, &str) = ("-", "<stdin>");

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let mut run = Run { args, report, errors: Diagnostics::new(), status: Status::Success };
    if args.paths.iter().any(|path| path == Path::new(STANDARD_INPUT.0)) {
        return run.standard_input();
    }
    interrupt::finish_files()?;
    let here = [PathBuf::from(".")];
    let paths = if args.paths.is_empty() { &here[..] } else { &args.paths };
    let is_recursive = args.recursive != Some(false);
    let search = Search { is_wanted: &files::has_hcl_extension, is_recursive, code: "fmt-read" };
    let (paths, failures) = files::find(paths, search);
    let wanted = run.wanted();
    let outcomes = parallel::map(&paths, |path| file::format_path(path, wanted));
    run.print(&outcomes)?;
    for failure in failures {
        run.fail(failure, Status::Operational);
    }
    let sources = SourceMap::default();
    for outcome in outcomes {
        run.record(outcome, &sources);
    }
    Ok(run.end(&sources))
}

struct Run<'a> {
    args: &'a Args,
    report: &'a Report,
    errors: Diagnostics,
    status: Status,
}

impl Run<'_> {
    fn wanted(&self) -> Wanted {
        let color = self.report.global.colors(&io::stdout());
        Wanted { write: self.args.writes(), shown: self.args.shown(), color }
    }

    /// Echoes input that cannot be formatted, so that an editor loses nothing.
    fn standard_input(mut self) -> Result<Status, Failure> {
        if self.args.paths.len() > 1 {
            let message = "`-` cannot be combined with other paths";
            return Err(usage(message, "format standard input and files in two runs").into());
        }
        let name = STANDARD_INPUT.1;
        let sources = SourceMap::default();
        let bytes = match input::read(Path::new(STANDARD_INPUT.0)) {
            Ok(bytes) => bytes,
            Err(error) => {
                let status = Status::of_read(&error);
                let failure = error.diagnostic(name, "fmt-read", input::CHECK_PATH);
                self.fail(failure, status);
                return Ok(self.end(&sources));
            }
        };
        let path = self.args.stdin_filename.as_deref().unwrap_or(Path::new(""));
        let (layout, outcome) = file::format_bytes(name.to_owned(), path, &bytes, self.wanted());
        if !self.args.check && !self.args.diff {
            let text = layout.as_ref().map_or(&*bytes, String::as_bytes);
            io::stdout().lock().write_all(text)?;
        } else {
            self.print(std::slice::from_ref(&outcome))?;
        }
        self.record(outcome, &sources);
        Ok(self.end(&sources))
    }

    fn print(&self, outcomes: &[Outcome]) -> io::Result<()> {
        let is_quiet = self.args.diff || self.args.writes() && self.report.global.quiet;
        let lists = self.args.list.unwrap_or(!is_quiet);
        let mut out = io::BufWriter::new(io::stdout().lock());
        for outcome in outcomes {
            if lists && outcome.changes {
                writeln!(out, "{}", outcome.name)?;
            }
            out.write_all(outcome.shown.as_bytes())?;
        }
        out.flush()
    }

    fn record(&mut self, outcome: Outcome, sources: &SourceMap) {
        if self.report.global.verbose {
            let _ = writeln!(io::stderr().lock(), "read {}", outcome.name);
        }
        if outcome.changes && self.args.check {
            self.raise_status(Status::Found);
        }
        if let Some((failure, status)) = outcome.failure {
            self.fail(*failure, status);
        }
        if let Some(tree) = outcome.errors {
            let message = format!("`{}` has errors and is left unchanged", outcome.name);
            self.errors.push(Diagnostic::info("fmt-unclear", message));
            let file = sources.add(outcome.name, Arc::clone(tree.text()));
            if file.name() != STANDARD_INPUT.1 && !files::is_code(Path::new(file.name())) {
                file.hide_values();
            }
            self.errors.extend(input::syntax_errors(&tree, &file));
            self.raise_status(Status::Invalid);
        }
    }

    fn fail(&mut self, failure: Diagnostic, status: Status) {
        self.errors.push(failure);
        self.raise_status(status);
    }

    /// The worst outcome decides the exit status.
    fn raise_status(&mut self, status: Status) {
        let rank = |status| match status {
            Status::Success => 0,
            Status::Found | Status::NotFound => 1,
            Status::Invalid => 2,
            Status::Operational => 3,
        };
        if rank(status) > rank(self.status) {
            self.status = status;
        }
    }

    fn end(self, sources: &SourceMap) -> Status {
        self.report.show(&self.errors, sources);
        self.status
    }
}
