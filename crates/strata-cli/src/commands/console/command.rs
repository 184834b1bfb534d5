//! Console commands, such as `:help`.

use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_eval::type_expression::type_string;

use super::help;
use super::session::{Flow, Session, print};
use crate::report::Failure;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Command {
    Help,
    Type,
    Variables,
    Functions,
    Quit,
}

/// The command whose argument is an expression.
pub(super) const TYPE: &str = "type";

/// Each command with its name, argument and description.
pub(super) const COMMANDS: [(Command, &str, &str, &str); 5] = [
    (Command::Help, "help", "[FUNCTION]", "describe a function, or show this list"),
    (Command::Type, TYPE, "EXPRESSION", "show the type of a value"),
    (Command::Variables, "vars", "", "list the variables and their types"),
    (Command::Functions, "functions", "[TEXT]", "search functions by name or description"),
    (Command::Quit, "quit", "", "exit"),
];

impl Command {
    /// Finds a command by its name or a unique prefix.
    pub(super) fn of(name: &str) -> Result<Self, Box<Diagnostic>> {
        let mut close = COMMANDS.iter().filter(|row| !name.is_empty() && row.1.starts_with(name));
        if let (Some(row), None) = (close.next(), close.next()) {
            return Ok(row.0);
        }
        let error = Diagnostic::error("usage", format!("unknown command `:{name}`"));
        Err(Box::new(match did_you_mean(name, COMMANDS.iter().map(|row| row.1)) {
            Some(close) => error.hint(format!("did you mean `:{close}`?")),
            None => error.hint("`:help` lists the commands"),
        }))
    }
}

impl Session<'_> {
    /// Runs a command whose argument starts at `offset`.
    pub(super) fn command(
        &mut self,
        command: Command,
        text: &str,
        offset: usize,
    ) -> Result<Flow, Failure> {
        let argument = text[offset..].trim();
        match command {
            Command::Quit => return Ok(Flow::End),
            Command::Help if argument.is_empty() => print(&help::overview())?,
            Command::Help => match help::function(argument) {
                Ok(help) => print(&help)?,
                Err(error) => self.report_errors(&(*error).into()),
            },
            Command::Functions => print(&help::functions(argument))?,
            Command::Variables => {
                self.load();
                print(&help::variables(&self.variables()))?;
            }
            Command::Type => {
                if let Some((_, value)) = self.value(text, offset) {
                    print(&type_string(&value.ty()))?;
                }
            }
        }
        Ok(Flow::Continue)
    }
}
