//! Messages on standard error, and the exit status.

use std::cell::Cell;
use std::io::{self, Write as _};
use std::process::ExitCode;

pub(crate) use strata_diagnostics::one_line;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, Format, Look, Severity, SourceMap, Work};
use strata_repository::input::ReadError;
use strata_workspace::Workspace;

use crate::global::{Global, MessageFormat};
use crate::progress::Progress;
use crate::terminal;

/// Shows the messages of a command, and carries the options that every command takes.
pub(crate) struct Report {
    pub(crate) global: Global,
    format: Format,
    color: bool,
    has_denied_warning: Cell<bool>,
    progress: Progress,
    /// Whether the next message needs a blank line before it.
    begun: Cell<bool>,
}

/// Why a command ended early.
pub(crate) enum Failure {
    /// An error in the arguments, which has no source location.
    Usage(Diagnostics),
    Input(io::Error),
    Output(io::Error),
    /// The errors have been shown, so only the exit status is left.
    Shown(Status),
}

impl From<Diagnostics> for Failure {
    fn from(diagnostics: Diagnostics) -> Self {
        Self::Usage(diagnostics)
    }
}

impl From<Status> for Failure {
    fn from(status: Status) -> Self {
        Self::Shown(status)
    }
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        Self::Output(error)
    }
}

/// Returns an error in the command line, with the help for it.
pub(crate) fn usage(message: impl Into<String>, hint: impl Into<String>) -> Diagnostics {
    Diagnostic::error("usage", message).hint(hint).into()
}

impl Report {
    pub(crate) fn new(global: Global) -> Self {
        let format = match global.message_format {
            MessageFormat::Full => Format::Terminal,
            MessageFormat::Concise => Format::Concise,
            MessageFormat::Json => Format::Json,
        };
        Self {
            global,
            format,
            color: global.colors(&io::stderr()),
            has_denied_warning: Cell::new(false),
            progress: Progress::new(global),
            begun: Cell::new(false),
        }
    }

    /// Fails if `--strict` has met a warning. A command calls this before its first change.
    pub(crate) fn may_go_on(&self) -> Result<(), Failure> {
        if self.has_denied_warning.get() { Err(Failure::Shown(Status::Invalid)) } else { Ok(()) }
    }

    /// Counts a warning that the command prints as a part of its result.
    pub(crate) fn count_warning(&self) {
        if self.global.strict {
            self.has_denied_warning.set(true);
        }
    }

    /// Returns the exit status of a command that has ended.
    pub(crate) fn conclude(&self, result: Result<Status, Failure>) -> Status {
        let status = result.unwrap_or_else(|failure| self.failure(failure));
        if self.has_denied_warning.get() { Status::Invalid } else { status }
    }

    /// With `--strict`, shows warnings as errors. With `--quiet`, shows errors only.
    pub(crate) fn show(&self, diagnostics: &Diagnostics, sources: &SourceMap) {
        let mut shown = Diagnostics::new();
        for mut diagnostic in diagnostics.iter().cloned() {
            if self.global.strict && diagnostic.severity == Severity::Warning {
                diagnostic.severity = Severity::Error;
                self.count_warning();
            }
            if !self.global.quiet || diagnostic.severity == Severity::Error {
                shown.push(diagnostic);
            }
        }
        if shown.is_empty() {
            return;
        }
        let apart = self.begun.replace(true) && self.format == Format::Terminal;
        let mut text = String::from(if apart { "\n" } else { "" });
        match terminal::message_columns() {
            Some(columns) if self.format == Format::Terminal => {
                text += &self.fitted(shown, sources, columns);
            }
            _ => shown.render(sources, self.format, self.color, &mut text),
        }
        // Nothing can be done if standard error is gone.
        let _ = io::stderr().lock().write_all(text.as_bytes());
    }

    /// Like [`Self::show`], for messages that point to no file.
    pub(crate) fn show_plain(&self, messages: impl Into<Diagnostics>) {
        self.show(&messages.into(), &SourceMap::default());
    }

    /// Shows messages of one line each, without any style. `needs_gap` asks for a blank line above them.
    pub(crate) fn show_lines(&self, lines: &[String], needs_gap: bool) {
        if lines.is_empty() {
            return;
        }
        self.begun.set(true);
        let mut text = format!("{}{}\n", if needs_gap { "\n" } else { "" }, lines.join("\n"));
        if let Some(columns) = terminal::message_columns() {
            text = terminal::wrapped(&text, columns);
        }
        // Nothing can be done if standard error is gone.
        let _ = io::stderr().lock().write_all(text.as_bytes());
    }

    fn fitted(&self, mut messages: Diagnostics, sources: &SourceMap, columns: usize) -> String {
        let look = Look { color: self.color, width: Some(columns), ..Look::default() };
        messages.sort();
        let render = |it: &Diagnostic| format!("{}\n", it.for_terminal(sources, look).trim_end());
        terminal::wrapped(&messages.iter().map(render).collect::<Vec<_>>().join("\n"), columns)
    }

    /// Asks a workspace, and shows its warnings. If that takes long, a terminal shows `activity` meanwhile.
    pub(crate) fn while_asking<T>(
        &self,
        workspace: &Workspace,
        activity: &str,
        ask: impl FnOnce() -> T,
    ) -> T {
        let result = self.with_progress(workspace, activity, ask);
        self.show_warnings(workspace);
        result
    }

    /// Like [`Self::while_asking`], for a diff that counts its catalogs in `progress`.
    pub(crate) fn while_comparing<T>(
        &self,
        workspace: &Workspace,
        progress: &strata_site::diff::Progress,
        compare: impl FnOnce() -> T,
    ) -> T {
        let status = || match progress.hosts() {
            Some((finished, all)) => format!("comparing catalogs: {finished}/{all} hosts"),
            None => status_of(workspace, "comparing"),
        };
        let result = self.progress.during(status, compare);
        self.show_warnings(workspace);
        result
    }

    /// Like [`Self::while_asking`], but the workspace keeps its warnings.
    pub(crate) fn with_progress<T>(
        &self,
        workspace: &Workspace,
        activity: &str,
        ask: impl FnOnce() -> T,
    ) -> T {
        self.progress.during(|| status_of(workspace, activity), ask)
    }

    pub(crate) fn show_warnings(&self, workspace: &Workspace) {
        for warnings in workspace.take_warnings() {
            self.show(warnings.diagnostics(), warnings.sources());
        }
    }

    /// Does `work`. If that takes long, a terminal shows what `status` says meanwhile.
    pub(crate) fn during<T>(
        &self,
        status: impl Fn() -> String + Send,
        work: impl FnOnce() -> T,
    ) -> T {
        self.progress.during(status, work)
    }

    /// Shows the errors that end a command. Only those of reading a file are operational.
    pub(crate) fn errors(&self, errors: &Diagnostics, sources: &SourceMap) -> Status {
        self.show(errors, sources);
        Status::of_errors(errors, &["io"])
    }

    /// Lists the files that were read, if `--verbose` is given.
    pub(crate) fn list_read(&self, sources: &SourceMap) {
        self.list_files(self.global.verbose, sources);
    }

    /// Lists the files that were read, if that `is_wanted`.
    pub(crate) fn list_files(&self, is_wanted: bool, sources: &SourceMap) {
        if !is_wanted {
            return;
        }
        // Skip sources that are not files: `<stdin>`, `--var …`.
        let names = sources.names().into_iter().filter(|name| !name.starts_with(['<', '-']));
        if self.format == Format::Json {
            let read = |name| Diagnostic::info("file-read", format!("read {name}"));
            let mut files = Diagnostics::new();
            files.extend(names.map(read));
            return self.show(&files, sources);
        }
        let mut out = io::stderr().lock();
        for name in names {
            let _ = writeln!(out, "read {}", one_line(&name));
        }
    }

    /// Says what the command has cost, if it has done more than to read files.
    pub(crate) fn count_work(&self) {
        let [files, evaluations, processes] =
            [Work::File, Work::Evaluation, Work::Git].map(Work::total);
        if evaluations + processes > 0 {
            let mut message = format!(
                "files parsed: {files}; hosts evaluated: {evaluations}; runs of git: {processes}"
            );
            for (work, name) in
                [(Work::Task, "tasks evaluated"), (Work::Decryption, "keys of Vault derived")]
            {
                if work.total() > 0 {
                    message.extend(["; ", name, ": ", &work.total().to_string()]);
                }
            }
            self.show_plain(Diagnostic::info("work-done", message));
        }
    }

    /// Like [`Self::list_read`], for files that threads read in any order. It lists them sorted.
    pub(crate) fn list_sorted<'s>(&self, read: impl IntoIterator<Item = &'s SourceMap>) {
        if !self.global.verbose {
            return;
        }
        let sorted = SourceMap::default();
        read.into_iter().flat_map(SourceMap::names).for_each(|name| sorted.add_name(name));
        self.list_read(&sorted);
    }

    fn failure(&self, failure: Failure) -> Status {
        match failure {
            Failure::Usage(diagnostics) => {
                self.show_plain(diagnostics);
                Status::Invalid
            }
            Failure::Shown(status) => status,
            Failure::Input(error) => {
                let message = format!("cannot read standard input: {error}");
                self.show_plain(Diagnostic::error("io", message));
                Status::Operational
            }
            // The reader, such as `head`, has all it wants.
            Failure::Output(error) if error.kind() == io::ErrorKind::BrokenPipe => Status::Success,
            Failure::Output(error) => {
                let message = format!("cannot write the result: {error}");
                self.show_plain(Diagnostic::error("output", message));
                Status::Operational
            }
        }
    }
}

/// Says what a workspace is doing. It reads the facts before any other `activity`.
fn status_of(workspace: &Workspace, activity: &str) -> String {
    match workspace.facts_progress() {
        Some((finished, all)) => format!("reading facts: {finished}/{all} files"),
        None => activity.to_owned(),
    }
}

/// The panic message may contain a secret, so only the location is shown.
pub(crate) fn panic(info: &std::panic::PanicHookInfo<'_>) {
    let location = info.location().map(|l| format!(" at {}:{}", l.file(), l.line()));
    let _ = writeln!(
        io::stderr().lock(),
        "error[internal]: this is a bug in strata {}{}\n\
         help: please report it with the command and the files that trigger it",
        crate::VERSION,
        location.unwrap_or_default()
    );
}

/// The exit status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Status {
    Success,
    /// An operation failed, such as reading a file or decrypting a value.
    Operational,
    /// The input, the configuration or the usage is wrong.
    Invalid,
    /// A key was not found and there was no default.
    NotFound,
    /// A check found something, such as an unformatted file.
    Found,
}

impl Status {
    pub(crate) const fn of_read(error: &ReadError) -> Self {
        if matches!(error, ReadError::TooLarge(_)) { Self::Invalid } else { Self::Operational }
    }

    /// Returns the status of a command that has run for two kinds of site.
    pub(crate) fn joined(self, other: Self) -> Self {
        const WORST_LAST: [Status; 5] = [
            Status::NotFound,
            Status::Success,
            Status::Operational,
            Status::Found,
            Status::Invalid,
        ];
        let rank = |status: &Self| WORST_LAST.iter().position(|it| it == status);
        std::cmp::max_by_key(self, other, rank)
    }

    /// The status is operational only if every error has one of these codes.
    pub(crate) fn of_errors(errors: &Diagnostics, operational: &[Code]) -> Self {
        let all = !errors.is_empty() && errors.iter().all(|e| operational.contains(&e.code));
        if all { Self::Operational } else { Self::Invalid }
    }
}

impl From<Status> for ExitCode {
    fn from(status: Status) -> Self {
        Self::from(match status {
            Status::Success => 0,
            Status::Operational => 1,
            Status::Invalid => 2,
            Status::NotFound => 3,
            Status::Found => 4,
        })
    }
}
