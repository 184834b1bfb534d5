//! Parses the command line, and accepts the spellings that people bring from other programs.

use std::ffi::OsString;

use clap::error::{Error, ErrorKind};
use clap::{ArgMatches, Args as _, Command, CommandFactory as _, FromArgMatches as _};

use crate::help::{self, Length};
use crate::{Cli, SharedOptions, VERSION, single_dash, typography};

/// If the command line is wrong, each of these words is tried in its other form.
///
/// `--json` is short for a format. `--show-diff web1.bundle` took the source for its optional value.
const RESPELLINGS: [(&str, &str); 3] = [
    ("--json", "--format=json"),
    ("--show-diff", "--show-diff=public"),
    ("--diff", "--diff=public"),
];

/// Prints help or an error, and exits, unless there is a command to run.
pub(crate) fn parse() -> Cli {
    let mut words: Vec<_> = std::env::args_os().collect();
    single_dash::respell(&mut words);
    let mut command = commands_among(&words);
    let mut parsed = command.try_get_matches_from_mut(&words);
    if parsed.as_ref().is_err_and(|error| error.kind() != ErrorKind::DisplayVersion) {
        // Help and suggestions need the other commands too.
        command = help::with_help(Cli::command(), help_length(&words));
        command.build();
        parsed = command.try_get_matches_from_mut(&words);
    }
    let parsed = parsed.or_else(|error| respelled(&mut command, &words).ok_or(error));
    let changed: Option<Error> = typography::check(&mut command, parsed.as_ref(), &words);
    let cli = changed.map_or(parsed, Err).and_then(|matches| Cli::from_arg_matches(&matches));
    cli.unwrap_or_else(|error| error.exit())
}

/// A parser for only those commands that `words` name. clap copies the shared options into each of its
/// commands, which for all of them takes a tenth of a start.
fn commands_among(words: &[OsString]) -> Command {
    let all = Cli::command();
    let named = all.get_subcommands().filter(|it| words.iter().any(|word| word == it.get_name()));
    let parser = Command::new("strata").bin_name("strata").version(VERSION);
    SharedOptions::augment_args(parser).subcommand_required(true).subcommands(named.cloned())
}

fn help_length(words: &[OsString]) -> Length {
    let is_long = words.iter().any(|word| word == "--help" || word == "help");
    if is_long { Length::Long } else { Length::Short }
}

/// Tries each of the [`RESPELLINGS`] alone, and then all together.
fn respelled(command: &mut Command, words: &[OsString]) -> Option<ArgMatches> {
    let mut attempts = RESPELLINGS.chunks(1).chain([&RESPELLINGS[..]]);
    attempts.find_map(|respellings| {
        let respell = |word: &OsString| match respellings.iter().find(|(typed, _)| word == typed) {
            Some((_, meant)) => meant.into(),
            None => word.clone(),
        };
        command.try_get_matches_from_mut(words.iter().map(respell)).ok()
    })
}
