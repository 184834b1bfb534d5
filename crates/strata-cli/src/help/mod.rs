//! Arranges the help. The descriptions of commands and options are their doc comments, and `pages` has the rest.
//!
//! It is added only when the help may be shown, so that a start does not pay for it.

mod overview;
mod pages;
mod short;
#[cfg(test)]
mod tests;

use std::fmt::Write as _;

use clap::Command;
use clap::builder::StyledStr;
use clap::builder::styling::Style;

use pages::Page;

const HEADING: Style = Style::new().bold().underline();
const LITERAL: Style = Style::new().bold();

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Length {
    /// `-h`, which fits a screen of 80 × 24.
    Short,
    /// `--help`.
    Long,
    /// A manual page, which has its own order of sections.
    Manual,
}

pub(crate) fn with_help(strata: Command, length: Length) -> Command {
    let strata = with_pages(strata, "strata", length);
    overview::added_to(strata, length)
}

/// `path` is the command as it is typed.
fn with_pages(mut parent: Command, path: &str, length: Length) -> Command {
    // This runs the deferred descriptions of the commands.
    parent.build();
    parent.mut_subcommands(|command| {
        let path = format!("{path} {}", command.get_name());
        let Some(page) = pages::of(&path) else { return command };
        let command = with_pages(command, &path, length);
        match length {
            Length::Short => short::added_to(command, &path, page),
            Length::Long => with_long_help(command, page),
            Length::Manual => {
                let end = format!("{}\n{}", examples(page.examples), end(&command, page));
                command.after_long_help(StyledStr::from(end).to_string())
            }
        }
    })
}

/// The summary and the examples come first, and the rest of the description after the usage.
fn with_long_help(command: Command, page: &Page) -> Command {
    let summary = summary(&command);
    let whole = command.get_long_about().map_or_default(ToString::to_string);
    let description = whole.split_once("\n\n").map_or("", |(_, rest)| rest).to_owned();
    let about = if description.is_empty() { "" } else { "{about}\n\n" };
    let end = end(&command, page);
    command
        .before_long_help(format!("{summary}\n\n{}", examples(page.examples).trim_end()))
        .long_about(description)
        .after_long_help(end)
        .help_template(format!(
            "{{before-help}}{{usage-heading}} {{usage}}\n\n{about}{{all-args}}{{after-help}}"
        ))
}

fn summary(command: &Command) -> String {
    command.get_about().map_or_default(ToString::to_string)
}

fn examples(lines: &[&str]) -> String {
    let mut text = heading("Examples:");
    for line in lines {
        let _ = writeln!(text, "  {line}");
    }
    text
}

/// Returns a command's own last section, if it has one, and the exit statuses.
fn end(command: &Command, page: &Page) -> String {
    let mut text = command.get_after_long_help().map_or_default(|own| format!("{own}\n\n"));
    text += statuses(page.statuses).trim_end();
    text
}

fn statuses(all: &[(u8, &str)]) -> String {
    let mut text = heading("Exit status:");
    for (status, meaning) in all {
        let _ = writeln!(text, "  {LITERAL}{status}{LITERAL:#}  {meaning}");
    }
    text
}

fn heading(text: &str) -> String {
    format!("{HEADING}{text}{HEADING:#}\n")
}
