//! A program to run, and its result.

use std::os::unix::process::ExitStatusExt as _;
use std::path::{Path, PathBuf};
use std::process::ExitStatus;
use std::time::Duration;

use crate::change::{Problem, Result};
use crate::properties::Properties;
use crate::secret::{HIDDEN, Text};

/// The number of lines shown after a failure.
const FAILURE_LINES: usize = 20;

#[derive(Clone, Default)]
pub(crate) struct Command {
    /// The program and its arguments.
    pub(crate) words: Vec<String>,
    pub(crate) environment: Vec<(String, String)>,
    pub(crate) directory: Option<PathBuf>,
    /// Zero disables the timeout, as in `ccm`.
    pub(crate) timeout: Option<Duration>,
    pub(crate) hides_output: bool,
    /// The command as the source has it. Strata's own commands have none, and inherit its environment.
    pub(crate) written: Option<Text>,
    pub(super) input: Option<Vec<u8>>,
}

/// The result of a program that exited by itself.
pub(crate) struct Output {
    pub(crate) status: i32,
    /// Standard output. [`Host::run`](super::Host::run) includes standard error.
    pub(crate) text: String,
    pub(crate) errors: String,
    name: String,
    is_hidden: bool,
}

impl Command {
    /// A program that Strata starts on its own account. Never pass it a secret as an argument.
    pub(crate) fn system(program: &str) -> Self {
        Self::default().args([program])
    }

    /// Splits a command line into words, or hands it to `/bin/sh`.
    pub(crate) fn parse(line: Text, is_shell: bool) -> Result<Self, &'static str> {
        let shell = || Self::default().args(["/bin/sh", "-c"]);
        let command = match (is_shell, line.is_secret) {
            (false, _) => Self::default().args(strata_ccm::words::split(line.reveal())?),
            (true, false) => shell().args([line.reveal()]),
            // Other users can read a process's arguments, but not its environment.
            (true, true) => shell()
                .args(["eval \"unset STRATA_SCRIPT; $STRATA_SCRIPT\""])
                .env("STRATA_SCRIPT", line.reveal()),
        };
        Ok(Self { hides_output: line.is_secret, written: Some(line), ..command })
    }

    pub(crate) fn read(p: &mut Properties<'_>, name: &'static str, is_shell: bool) -> Option<Self> {
        let invalid = |reason| format!("`{name}` is not a valid command: {reason}");
        Self::parse(p.text(name)?, is_shell)
            .map_err(|reason| p.invalid(name, invalid(reason), "quote its words as in a shell"))
            .ok()
    }

    pub(crate) fn args(mut self, arguments: impl IntoIterator<Item: Into<String>>) -> Self {
        self.words.extend(arguments.into_iter().map(Into::into));
        self
    }

    pub(crate) fn env(mut self, name: &str, value: &str) -> Self {
        self.environment.push((name.to_owned(), value.to_owned()));
        self
    }

    pub(crate) fn stdin(self, input: impl Into<Vec<u8>>) -> Self {
        Self { input: Some(input.into()), ..self }
    }

    pub(crate) fn is_secret(&self) -> bool {
        self.written.as_ref().is_some_and(|line| line.is_secret)
    }

    pub(super) fn program(&self) -> &str {
        self.words.first().map_or("", String::as_str)
    }

    /// The program's name for messages.
    pub(super) fn name(&self) -> &str {
        if self.is_secret() { HIDDEN } else { self.program() }
    }

    pub(super) fn working_directory(&self) -> &Path {
        self.directory.as_deref().unwrap_or(Path::new("/"))
    }

    /// `status` is `None` after a timeout.
    pub(super) fn finish(
        &self,
        status: Option<ExitStatus>,
        text: &[u8],
        errors: &[u8],
    ) -> Result<Output> {
        let [text, errors] =
            [text, errors].map(|bytes| String::from_utf8_lossy(bytes).into_owned());
        let name = self.name().to_owned();
        let output = Output { status: 0, text, errors, name, is_hidden: self.hides_output };
        let Some(status) = status else {
            let timeout = self.timeout.unwrap_or_default();
            return Err(output.problem(&format!("timed out after {timeout:?}")));
        };
        let signal = status.signal().unwrap_or_default();
        match status.code() {
            Some(status) => Ok(Output { status, ..output }),
            None => Err(output.problem(&format!("was killed by signal {signal}"))),
        }
    }
}

impl Output {
    /// Fails unless the status is 0.
    pub(crate) fn success(self) -> Result<Self> {
        if self.status == 0 { Ok(self) } else { Err(self.failure()) }
    }

    pub(crate) fn failure(&self) -> Problem {
        self.problem(&format!("exited with status {}", self.status))
    }

    /// Returns the lines that may be shown.
    pub(crate) fn lines(&self) -> Vec<String> {
        let lines = self.text.lines().chain(self.errors.lines());
        if self.is_hidden {
            return lines.take(1).map(|_| HIDDEN.to_owned()).collect();
        }
        lines.map(str::to_owned).collect()
    }

    fn problem(&self, ending: &str) -> Problem {
        let mut output = self.lines();
        output.drain(..output.len().saturating_sub(FAILURE_LINES));
        Problem { output, ..Problem::new(format!("`{}` {ending}", self.name)) }
    }
}
