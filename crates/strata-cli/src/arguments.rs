//! Parses the command line, and accepts the spellings that people bring from other programs.

use std::ffi::OsString;

use clap::error::{Error, ErrorKind};
use clap::{ArgMatches, Args as _, Command, CommandFactory as _, FromArgMatches as _};

use crate::global::{Color, Global, MessageFormat};
use crate::help::{self, Length};
use crate::{Cli, SharedOptions, VERSION, single_dash, terminal, typography};

/// If the command line is wrong, each of these words is tried in its other form.
///
/// `--json` is short for a format. `--show-diff web1.bundle` took the source for its optional value.
/// `--strict` has a value in `puppet lookup`, and two of those ask for the default.
const RESPELLINGS: [(&str, Option<&str>); 6] = [
    ("--json", Some("--format=json")),
    ("--show-diff", Some("--show-diff=public")),
    ("--diff", Some("--diff=public")),
    ("--strict=error", Some("--strict")),
    ("--strict=warning", None),
    ("--strict=off", None),
];

/// Returns `None` after it has shown help on a terminal. For other help and for an error, it exits.
pub(crate) fn parse() -> Option<Cli> {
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
    match cli {
        Ok(cli) => Some(cli),
        Err(help) if help.kind() == ErrorKind::DisplayHelp && page(&help, &words) => None,
        Err(error) => error.exit(),
    }
}

/// Shows help as a result, if there is a terminal. The options were not parsed, so it has the default colors.
fn page(help: &Error, words: &[OsString]) -> bool {
    if terminal::columns().is_none() {
        return false;
    }
    let global = Global {
        color: Color::Auto,
        message_format: MessageFormat::Full,
        strict: false,
        quiet: false,
        verbose: false,
        no_pager: words.iter().any(|word| word == "--no-pager"),
    };
    let text = help.render();
    let has_color = global.colors(&std::io::stdout());
    let text = if has_color { text.ansi().to_string() } else { text.to_string() };
    terminal::show_text(&text, global).is_ok()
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
            Some((_, meant)) => meant.map(OsString::from),
            None => Some(word.clone()),
        };
        command.try_get_matches_from_mut(words.iter().filter_map(respell)).ok()
    })
}
