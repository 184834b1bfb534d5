//! `strata console`: an interactive prompt for HCL expressions.

mod command;
mod completion;
mod editor;
mod help;
mod input;
mod line;
mod session;

use std::io::{self, IsTerminal as _, Write as _};

use strata_diagnostics::SourceMap;

use crate::evaluation::Variables;
use crate::global::Global;
use crate::interrupt;
use crate::report::{Failure, Report, Status};

use input::{Input, Next};
use session::{Flow, Session};

/// Evaluate HCL expressions interactively
///
/// An expression may span several lines. `name = expression` defines a variable for the session.
/// Tab completes variables, attributes and functions; `:help` lists the commands. Ctrl-C discards
/// the line or stops an evaluation. Ctrl-D exits.
///
/// The history is saved verbatim to `strata/console-history` under `XDG_STATE_HOME` or
/// `~/.local/state`, readable only by you. Start a line with a space to keep it out.
///
/// Piped input is read without prompts; the exit status is 2 if any of it fails.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    #[command(flatten)]
    variables: Variables,
    /// Do not read or save the history
    #[arg(long)]
    no_history: bool,
}

pub(crate) fn run(args: &Args, global: Global, report: &Report) -> Result<Status, Failure> {
    let sources = SourceMap::default();
    let variables = match args.variables.load(&sources) {
        Ok(variables) => variables,
        Err(errors) => {
            report.show(&errors, &sources);
            return Ok(Status::of_errors(&errors, &["io"]));
        }
    };
    let on_terminal = io::stdin().is_terminal() && io::stdout().is_terminal();
    let mut input = if on_terminal {
        interrupt::catch_key()?;
        if !global.quiet {
            greet()?;
        }
        Input::terminal(global, !args.no_history, report)?
    } else {
        Input::pipe()
    };
    let mut session = Session::new(variables, sources, report);
    loop {
        match input.next(session.variables())? {
            Next::Text(text) => {
                if session.enter(&text)? == Flow::End {
                    break;
                }
            }
            Next::Dropped => {}
            Next::End => break,
        }
    }
    // An interactive user has seen the errors. Only a script needs the status.
    Ok(if session.failed() && !on_terminal { Status::Invalid } else { Status::Success })
}

fn greet() -> io::Result<()> {
    writeln!(
        io::stdout().lock(),
        "strata {}: type an expression, or `:help`; Ctrl-D exits",
        env!("CARGO_PKG_VERSION")
    )
}
