//! The state of a console session.

use std::io;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_terraform::Expression;
use strata_value::{Map, Value};

use super::command::{COMMANDS, Command};
use super::line::{Line, from};
use crate::evaluation::{Context, Text, compile, placeholder, replace_unknown, with};
use crate::output::{self, notation, verbatim};
use crate::report::{Failure, Report};

pub(super) struct Session<'r> {
    context: Context,
    report: &'r Report,
    pub(super) failed: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Flow {
    Continue,
    End,
}

impl<'r> Session<'r> {
    pub(super) fn new(context: Context, report: &'r Report) -> Self {
        Self { context, report, failed: false }
    }

    pub(super) fn variables(&self) -> Map {
        self.context.names()
    }

    /// Reads the module now, instead of when an expression first needs it.
    pub(super) fn load(&mut self) {
        let loaded = self.context.load();
        self.checked(loaded);
    }

    pub(super) fn enter(&mut self, text: &str) -> Result<Flow, Failure> {
        match Line::of(text) {
            Line::Empty => {}
            Line::Command { name, argument } => {
                return match Command::of(name) {
                    Ok(command) => self.command(command, text, argument),
                    Err(error) => {
                        self.report_errors(&(*error).into());
                        Ok(Flow::Continue)
                    }
                };
            }
            Line::Assignment { name, value } => {
                if let Some((_, value)) = self.value(text, value) {
                    self.context.variables = with(&self.context.variables, name, value);
                }
            }
            Line::Expression if self.is_exit_word(text) => return Ok(Flow::End),
            Line::Expression => {
                if let Some(error) = self.missing_colon(text) {
                    self.report_errors(&error.into());
                } else if let Some((expression, value)) = self.value(text, 0) {
                    print(&notation(&self.explained(&expression, &value)))?;
                }
            }
        }
        Ok(Flow::Continue)
    }

    /// Accepts `exit` and `quit`, as other consoles do.
    fn is_exit_word(&self, text: &str) -> bool {
        let word = text.trim();
        matches!(word, "exit" | "quit") && self.context.variables.get(word.into()).is_none()
    }

    /// A command without its colon would otherwise be reported as an unknown variable.
    fn missing_colon(&self, text: &str) -> Option<Diagnostic> {
        let word = text.split_whitespace().next()?;
        let is_command = COMMANDS.iter().any(|row| row.1 == word);
        (is_command && self.context.variables.get(word.into()).is_none()).then(|| {
            let message = format!("`{word}` is a command, and commands begin with `:`");
            Diagnostic::error("usage", message).hint(format!("type `:{word}`"))
        })
    }

    /// Evaluates the expression at `offset`, and reports any errors.
    pub(super) fn value(&mut self, text: &str, offset: usize) -> Option<(Expression, Value)> {
        let mut text = text.trim_end_matches('\n').to_owned();
        if text.contains('\n') {
            // A heredoc's closing marker needs its newline.
            text.push('\n');
        }
        let code = from(&text, offset);
        let file: Arc<SourceFile> = self.context.sources.add("<console>", text.into());
        let tree = Text::Expression.parse(&code);
        let expression = self.checked(compile(&tree, &file))?;
        let value = self.context.inspect(&expression);
        Some((expression, self.checked(value)?))
    }

    /// Says what the unknown values in a result are.
    fn explained(&self, expression: &Expression, value: &Value) -> Value {
        replace_unknown(
            value,
            &mut |path, unknown| match &self.context.causes(expression, path)[..] {
                [] => unknown.clone(),
                causes => verbatim(&placeholder(causes)),
            },
        )
    }

    /// Reports any warnings and errors.
    fn checked<T>(&mut self, result: Result<T, Diagnostics>) -> Option<T> {
        self.report.show(&std::mem::take(&mut self.context.warnings), &self.context.sources);
        result.map_err(|errors| self.report_errors(&errors)).ok()
    }

    pub(super) fn report_errors(&mut self, errors: &Diagnostics) {
        self.failed = true;
        self.report.show(errors, &self.context.sources);
    }
}

/// Prints an answer with one line break at its end.
pub(super) fn print(answer: &str) -> io::Result<()> {
    output::write(&format!("{}\n", answer.trim_end_matches('\n')))
}
