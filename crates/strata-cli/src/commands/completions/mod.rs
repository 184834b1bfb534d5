//! `strata completions`: a script for each shell, and the answers to its requests.
//!
//! A script knows no options. It runs this command again with the unfinished line in a variable, and
//! reads one candidate per line, with a description after a tab.
//!
//! `clap_complete` finds the candidates. Its own scripts would split `ntp::servers` at the colons in
//! Bash, insert keys without quoting, and evaluate the unfinished line in PowerShell.

pub(crate) mod candidates;
mod line;

use std::env;

use clap::{CommandFactory as _, ValueEnum};
use clap_complete::CompletionCandidate;

use crate::output;
use crate::report::{Failure, Status};

use line::Line;

/// The command line up to the cursor.
const LINE: &str = "STRATA_COMPLETE";

/// The end of the line that Bash will replace.
const WORD: &str = "STRATA_COMPLETE_WORD";

/// Print a script that completes commands, options, keys, hosts and environments
///
/// Add the line for your shell to its startup file.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// The shell
    #[arg(ignore_case = true)]
    shell: Shell,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Shell {
    Bash,
    Fish,
    #[value(alias = "pwsh")]
    Powershell,
    Zsh,
}

pub(crate) fn run(args: &Args) -> Result<Status, Failure> {
    let text = match env::var(LINE) {
        Ok(line) => answer(args.shell, &line),
        Err(_) => args.shell.script().to_owned(),
    };
    output::write(&text)?;
    Ok(Status::Success)
}

impl Shell {
    const fn script(self) -> &'static str {
        match self {
            Self::Bash => include_str!("strata.bash"),
            Self::Fish => include_str!("strata.fish"),
            Self::Powershell => include_str!("strata.ps1"),
            Self::Zsh => include_str!("strata.zsh"),
        }
    }
}

fn answer(shell: Shell, text: &str) -> String {
    let line = Line::parse(text, shell);
    candidates::set_context(&line.before, &line.word);
    let words = line.before.iter().chain([&line.word]).map(Into::into).collect();
    let here = env::current_dir().ok();
    let found = clap_complete::engine::complete(
        &mut crate::Cli::command(),
        words,
        line.before.len(),
        here.as_deref(),
    );
    // Bash also starts a word after `:` and `=` (`COMP_WORDBREAKS` in bash(1)).
    let head = env::var(WORD).ok().and_then(|word| text.strip_suffix(&word));
    let kept = head.map_or_default(|head| Line::parse(head, shell).word);
    let entry = |candidate: &CompletionCandidate| {
        let value =
            candidate.get_value().to_str().filter(|value| !value.contains(char::is_control))?;
        // Offering every option with every operand would bury the keys.
        if value.starts_with('-') && !line.word.starts_with('-') {
            return None;
        }
        let help = candidate.get_help().map_or_default(ToString::to_string);
        Some(match shell {
            Shell::Bash => line.quote_for_bash(value.strip_prefix(&kept)?) + "\n",
            _ => format!("{value}\t{}\n", help.lines().next().unwrap_or_default()),
        })
    };
    found.iter().flatten().filter_map(entry).collect()
}
