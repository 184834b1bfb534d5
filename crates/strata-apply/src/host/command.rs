//! A program to run, and its result.

use std::os::unix::process::ExitStatusExt as _;
use std::path::Path;
use std::process::ExitStatus;

use crate::problem::{Problem, Result};
use crate::schema::command::{Command, DEFAULT_DIRECTORY};
use crate::secret::HIDDEN;

/// The number of lines shown after a failure.
const FAILURE_LINES: usize = 20;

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
        self.directory.as_deref().unwrap_or(Path::new(DEFAULT_DIRECTORY))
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
            // The script that starts a command ends this way if `cd` fails.
            None if signal == 9 && self.directory.is_some() && self.login.is_some() => {
                Err(output.problem("was killed by signal 9, or its user cannot enter `cwd`"))
            }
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
