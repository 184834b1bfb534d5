//! `-h`: the first examples, the common options and the exit statuses, on one screen.

use std::fmt::Write as _;

use clap::{Arg, Command};

use super::pages::Page;
use super::{LITERAL, examples, heading, statuses, summary};

const EXAMPLES: usize = 4;

/// An option's description ends at the first of these.
const ENDS: [&str; 7] = ["; ", ": ", ". ", ", for example", ", such as", " [", "\n"];

pub(super) fn added_to(mut command: Command, path: &str, page: &Page) -> Command {
    let mut text = format!("{}\n\n", summary(&command));
    text += &examples(&page.examples[..EXAMPLES.min(page.examples.len())]);
    let _ = writeln!(text, "\n{}\n", command.render_usage().ansi());

    let option = |name: &&str| command.get_arguments().find(|it| it.get_long() == Some(name));
    let mut rows: Vec<_> = page.common.iter().filter_map(option).map(row).collect();
    let subcommands = command.get_subcommands().filter(|it| it.get_name() != "help");
    rows.extend(subcommands.map(|it| (it.get_name().to_owned(), summary(it))));
    if !rows.is_empty() {
        text += &heading(if command.has_subcommands() { "Commands:" } else { "Common options:" });
        let width = rows.iter().map(|(name, _)| name.len()).max().unwrap_or(0);
        for (name, description) in rows {
            let _ = writeln!(text, "  {LITERAL}{name:width$}{LITERAL:#}  {description}");
        }
    }
    let _ = writeln!(text, "`{path} --help` says more, and lists all options.\n");
    command.override_help(text + &statuses(page.statuses))
}

fn row(option: &Arg) -> (String, String) {
    let mut name = option.get_short().map_or_default(|letter| format!("-{letter}, "));
    let _ = write!(name, "--{}", option.get_long().unwrap_or_default());
    if option.get_num_args().is_some_and(|count| count.min_values() > 0) {
        for value in option.get_value_names().unwrap_or_default() {
            let _ = write!(name, " {value}");
        }
    }
    let whole = option.get_help().map_or_default(ToString::to_string);
    let end = ENDS.iter().filter_map(|end| whole.find(end)).min().unwrap_or(whole.len());
    (name, whole[..end].to_owned())
}
