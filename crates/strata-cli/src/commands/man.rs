//! `strata man`: the help of each command as a manual page.

use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use clap::{Command, CommandFactory as _};
use clap_mangen::Man;
use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};
use strata_files::path::PathExt as _;

use super::completions::candidates;
use crate::help::{self, Length};
use crate::report::{Failure, Report, Status};

/// Print a manual page, or write them all
#[derive(clap::Args)]
pub(crate) struct Args {
    /// The command, for example `lookup` or `bundle show`; omit it for the main page
    #[arg(add = candidates::commands())]
    command: Vec<String>,
    /// Write every page into this directory; it replaces earlier versions
    #[arg(long = "out-dir", value_name = "DIR", conflicts_with = "command")]
    out: Option<PathBuf>,
}

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let mut strata =
        help::with_help(crate::Cli::command(), Length::Manual).disable_help_subcommand(true);
    strata.build();
    if let Some(directory) = &args.out {
        let Err(error) = fs::create_dir_all(directory).and_then(|()| write_all(&strata, directory))
        else {
            return Ok(Status::Success);
        };
        let error =
            Diagnostic::error("io", format!("cannot write to `{}`: {error}", directory.slashed()));
        report.show_plain(error.hint("give `--out-dir` a directory that you can write to"));
        return Ok(Status::Operational);
    }
    let command = args.command.iter().try_fold(&strata, |parent, name| find(parent, name))?;
    let mut out = io::stdout().lock();
    page(command).render(&mut out)?;
    out.flush()?;
    Ok(Status::Success)
}

fn write_all(command: &Command, directory: &Path) -> io::Result<()> {
    page(command).generate_to(directory)?;
    command.get_subcommands().try_for_each(|command| write_all(command, directory))
}

fn page(command: &Command) -> Man {
    let source = concat!("Strata ", env!("CARGO_PKG_VERSION"));
    let title = command.get_display_name().unwrap_or(command.get_name()).to_uppercase();
    Man::new(command.clone())
        .title(title)
        .date(env!("STRATA_DATE"))
        .source(source)
        .manual("Strata Manual")
}

fn find<'c>(parent: &'c Command, name: &str) -> Result<&'c Command, Diagnostics> {
    parent.find_subcommand(name).ok_or_else(|| {
        let error = Diagnostic::error("usage", format!("unknown command `{name}`"));
        let parent_name = parent.get_bin_name().unwrap_or(parent.get_name());
        match did_you_mean(name, parent.get_subcommands().map(Command::get_name)) {
            Some(close) => error.hint(format!("did you mean `{close}`?")),
            None if parent.has_subcommands() => {
                error.hint(format!("`{parent_name} --help` lists the commands"))
            }
            None => error.hint(format!("remove it; `{parent_name}` has only one page")),
        }
        .into()
    })
}
