//! The help of `strata` itself: a first step, and the commands by their job.

use std::fmt::Write as _;

use clap::Command;

use super::{LITERAL, Length, heading, statuses, summary};

pub(super) const GROUPS: [(&str, &[&str]); 8] = [
    ("Look up values", &["lookup", "search", "hosts", "catalog", "serve"]),
    ("Check a change", &["diff", "lint", "test"]),
    ("Set up a site", &["init", "fetch", "facts"]),
    ("Configure hosts", &["plan", "apply", "deploy", "publish", "agent", "status"]),
    ("Build bundles", &["validate", "compile", "bundle"]),
    ("Work on files", &["merge", "fmt", "query", "edit", "convert", "lsp"]),
    ("Evaluate", &["eval", "console", "resolve", "render"]),
    ("Get help", &["explain", "man", "completions"]),
];

const FIRST_STEPS: [(&str, &str); 4] = [
    ("strata init", "write a small site"),
    ("strata merge config/default.yaml config/live.yaml", "merge some of its layers"),
    ("strata lookup db.host --hosts", "see who gets which value"),
    ("strata lint", "find errors in the data"),
];

const STATUSES: [(u8, &str); 5] = [
    (0, "Success"),
    (1, "An operation failed, or something could not be checked"),
    (2, "The input or the command line is wrong"),
    (3, "Something was not found"),
    (4, "A check found differences or problems"),
];

const INPUTS: &str =
    "It reads Puppet, Terraform, Terragrunt, Ansible, Helm, CCM and plain settings.";

const SHORTHANDS: &str = "`--json` is short for `--format json`, and `--host` works for `--node`.";

const MORE: &str = "`strata COMMAND -h` has examples, and `strata COMMAND --help` all options.";

pub(super) fn added_to(strata: Command, length: Length) -> Command {
    let start = format!("{}\n{INPUTS}\n\n{}", summary(&strata), first_steps());
    let usage = format!(
        "{} {LITERAL}strata{LITERAL:#} [OPTIONS] <COMMAND>\n",
        heading("Usage:").trim_end()
    );
    match length {
        Length::Short => strata.override_help(format!("{start}\n{usage}\n{}\n{MORE}\n", names())),
        Length::Long => {
            let commands = with_summaries(&strata);
            let options = heading("Global options:");
            strata.help_template(format!(
                "{start}\n{usage}\n{commands}{options}{{options}}\n\n{SHORTHANDS}\n{MORE}\n\n{}",
                statuses(&STATUSES)
            ))
        }
        Length::Manual => {
            let end = clap::builder::StyledStr::from(format!(
                "{INPUTS}\n\n{}\n{}",
                first_steps(),
                statuses(&STATUSES)
            ));
            strata.after_long_help(end.to_string())
        }
    }
}

fn first_steps() -> String {
    let mut text =
        heading("First steps, in an empty directory (in a repository, try `strata hosts`):");
    for (command, purpose) in FIRST_STEPS {
        let _ = writeln!(text, "  {LITERAL}{command:<51}{LITERAL:#}{purpose}");
    }
    text
}

fn names() -> String {
    let mut text = heading("Commands:");
    for (job, names) in GROUPS {
        let _ = writeln!(text, "  {job:<17}{LITERAL}{}{LITERAL:#}", names.join(", "));
    }
    text
}

fn with_summaries(strata: &Command) -> String {
    let mut text = String::new();
    for (job, names) in GROUPS {
        text += &heading(&format!("{job}:"));
        for command in names.iter().filter_map(|name| strata.find_subcommand(name)) {
            let _ = writeln!(
                text,
                "  {LITERAL}{:<13}{LITERAL:#}{}",
                command.get_name(),
                summary(command)
            );
        }
        text.push('\n');
    }
    text
}
