//! `strata console`: an interactive prompt for HCL expressions.

mod command;
mod completion;
mod editor;
mod help;
mod input;
mod line;
mod session;

use std::io::{self, IsTerminal as _, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::SourceMap;

use crate::evaluation::{Context, ModuleOptions, Place, Variables};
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
/// In a directory with a Terraform module, expressions see its variables, locals and files.
///
/// The history is saved verbatim to `strata/console-history` under `XDG_STATE_HOME` or
/// `~/.local/state`, readable only by you. Start a line with a space to keep it out.
///
/// Piped input is read without prompts; the exit status is 2 if any of it fails.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// The directory of a Terraform module [default: the working directory]
    #[arg(value_name = "DIR")]
    directory: Option<PathBuf>,
    /// Do not read or save the history
    #[arg(long)]
    no_history: bool,
    #[command(flatten)]
    variables: Variables,
    #[command(flatten)]
    module: ModuleOptions,
}

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let sources = Arc::<SourceMap>::default();
    let place = args.directory.as_deref().map_or(Place::Within(Path::new(".")), Place::Module);
    let context = Context::new(place, &args.variables, &args.module, &sources);
    let context = context.map_err(|errors| report.errors(&errors, &sources))?;
    let mut session = Session::new(context, report);
    let on_terminal = io::stdin().is_terminal() && io::stdout().is_terminal();
    let mut input = if on_terminal {
        interrupt::catch_key()?;
        if !report.global.quiet {
            greet()?;
        }
        // Completion needs the names.
        session.load();
        Input::terminal(!args.no_history, report)?
    } else {
        Input::Pipe
    };
    loop {
        match input.next(|| session.variables())? {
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
    Ok(if session.failed && !on_terminal { Status::Invalid } else { Status::Success })
}

fn greet() -> io::Result<()> {
    writeln!(
        io::stdout().lock(),
        "strata {}: type an expression, or `:help`; Ctrl-D exits",
        env!("CARGO_PKG_VERSION")
    )
}
