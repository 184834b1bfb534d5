//! Reads console input from a terminal or a pipe, and keeps the history.

use std::fs;
use std::io::{self, BufRead as _};
use std::path::{Path, PathBuf};

use rustyline::Editor;
use rustyline::error::ReadlineError;
use rustyline::history::DefaultHistory;
use strata_diagnostics::Diagnostic;
use strata_files::path::PathExt as _;
use strata_value::Map;

use super::editor::{self, Assistant};
use super::line;
use crate::directories;
use crate::report::{Failure, Report};

const PROMPT: &str = "> ";

pub(super) enum Input {
    Terminal {
        editor: Box<Editor<Assistant, DefaultHistory>>,
        history: Option<PathBuf>,
    },
    /// Standard input is not a terminal.
    Pipe,
}

pub(super) enum Next {
    /// A complete entry, which may span several lines.
    Text(String),
    /// The user pressed Ctrl-C.
    Dropped,
    End,
}

impl Input {
    /// If the history file is unusable, warns and continues without it.
    pub(super) fn terminal(with_history: bool, report: &Report) -> Result<Self, Failure> {
        let mut editor = editor::editor(report.global).map_err(failure)?;
        let mut kept = if with_history {
            directories::state().map(|state| state.join("console-history"))
        } else {
            None
        };
        if let Some(path) = &kept {
            let loaded = prepare_history(path).and_then(|()| match editor.load_history(path) {
                Err(ReadlineError::Io(error)) if error.kind() == io::ErrorKind::NotFound => Ok(()),
                Err(error) => Err(io::Error::other(error)),
                Ok(()) => Ok(()),
            });
            if let Err(error) = loaded {
                let message = format!("cannot use the history file `{}`: {error}", path.slashed());
                let warning = Diagnostic::warning("console-history", message)
                    .hint("check its permissions, or use `--no-history`");
                report.show_plain(warning);
                kept = None;
            }
        }
        Ok(Self::Terminal { editor: Box::new(editor), history: kept })
    }

    /// Reads until an entry is complete.
    pub(super) fn next(&mut self, variables: impl FnOnce() -> Map) -> Result<Next, Failure> {
        match self {
            Self::Pipe => piped(),
            Self::Terminal { editor, history } => {
                if let Some(assistant) = editor.helper_mut() {
                    assistant.variables = variables();
                }
                match editor.readline(PROMPT) {
                    Ok(text) => {
                        // Save now, in case the process is killed. A full disk is no reason to stop
                        // evaluating.
                        if editor.add_history_entry(text.as_str()).unwrap_or(false)
                            && let Some(path) = history
                        {
                            let _ = editor.append_history(path);
                        }
                        Ok(Next::Text(text))
                    }
                    Err(ReadlineError::Interrupted) => Ok(Next::Dropped),
                    Err(ReadlineError::Eof) => Ok(Next::End),
                    Err(error) => Err(failure(error)),
                }
            }
        }
    }
}

fn failure(error: ReadlineError) -> Failure {
    Failure::Input(match error {
        ReadlineError::Io(error) => error,
        other => io::Error::other(other),
    })
}

fn piped() -> Result<Next, Failure> {
    let mut text = String::new();
    loop {
        let at_end = io::stdin().lock().read_line(&mut text).map_err(Failure::Input)? == 0;
        if at_end && text.is_empty() {
            return Ok(Next::End);
        }
        if at_end || !line::needs_more_lines(text.trim_end_matches('\n')) {
            return Ok(Next::Text(text));
        }
    }
}

/// Creates the directory and makes the file private, because entries may contain secrets.
fn prepare_history(path: &Path) -> io::Result<()> {
    if let Some(directory) = path.parent() {
        fs::create_dir_all(directory)?;
    }
    #[cfg(unix)]
    if path.exists() {
        use std::os::unix::fs::PermissionsExt as _;
        fs::set_permissions(path, fs::Permissions::from_mode(0o600))?;
    }
    Ok(())
}
