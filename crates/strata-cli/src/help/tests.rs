//! The rules that hold across all commands.

use std::collections::{BTreeMap, BTreeSet};

use clap::{Arg, Command, CommandFactory as _};

use super::overview::GROUPS;
use super::{Length, pages, with_help};
use crate::Cli;

/// Lists the visible commands at any depth, each as it is typed.
fn commands(length: Length) -> Vec<(String, Command)> {
    let mut all = vec![("strata".to_owned(), with_help(Cli::command(), length))];
    let mut next = 0;
    while let Some((path, parent)) = all.get(next).cloned() {
        let visible =
            parent.get_subcommands().filter(|it| !it.is_hide_set() && it.get_name() != "help");
        all.extend(visible.map(|it| (format!("{path} {}", it.get_name()), it.clone())));
        next += 1;
    }
    all
}

fn options(command: &Command) -> impl Iterator<Item = (&str, &Arg)> {
    let visible = command.get_arguments().filter(|it| !it.is_hide_set());
    visible.filter_map(|option| Some((option.get_long()?, option)))
}

#[test]
fn each_command_is_in_one_group() {
    let mut grouped: Vec<_> =
        GROUPS.iter().flat_map(|(_, names)| *names).map(|it| format!("strata {it}")).collect();
    let mut all: Vec<_> = commands(Length::Long).into_iter().map(|(path, _)| path).collect();
    all.retain(|path| path.split(' ').count() == 2);
    grouped.sort();
    all.sort();
    assert_eq!(grouped, all);
}

#[test]
fn short_help_fits_a_screen() {
    let mut misfits = Vec::new();
    for (path, mut command) in commands(Length::Short) {
        let help = command.render_help().to_string();
        if help.lines().count() > 23 {
            misfits.push(format!("{path}: {} lines", help.lines().count()));
        }
        misfits.extend(
            help.lines().filter(|it| it.chars().count() > 80).map(|it| format!("{path}: {it}")),
        );
    }
    assert!(misfits.is_empty(), "{}", misfits.join("\n"));
}

#[test]
fn long_help_has_examples_then_options_then_statuses() {
    for (path, mut command) in commands(Length::Long).into_iter().skip(1) {
        let help = command.render_long_help().to_string();
        let headings = ["\nExamples:\n", "\nUsage: ", "\nGlobal options:\n", "\nExit status:\n"];
        let positions = headings.map(|heading| help.find(heading));
        assert!(positions[0].is_some() && positions.is_sorted(), "{path}:\n{help}");
        assert!(help.lines().nth(2) == Some("Examples:"), "{path}:\n{help}");
    }
}

#[test]
fn examples_parse_and_common_options_exist() {
    let all = BTreeMap::from_iter(commands(Length::Long));
    for page in pages::PAGES {
        for name in page.common {
            assert!(
                options(&all[page.command]).any(|(it, _)| it == *name),
                "{}: {name}",
                page.command
            );
        }
        for example in page.examples {
            let words = shlex::split(&example.replace("<(", "").replace("sh)", "sh")).unwrap();
            let own = words.into_iter().skip_while(|word| word != "strata");
            let own = own.take_while(|word| !["|", "<", ">"].contains(&word.as_str()));
            let parsed = Cli::command().try_get_matches_from(own);
            assert!(parsed.is_ok(), "{example}: {}", parsed.unwrap_err());
        }
    }
}

/// Returns the form of an option, such as `-n NAME`.
fn form(option: &Arg) -> String {
    let letter = option.get_short().map(|letter| format!("-{letter}"));
    // `--explain=leaves` is a switch with a refinement.
    let takes_value = option.get_action().takes_values() && !option.is_require_equals_set();
    let values = option.get_value_names().filter(|_| takes_value).unwrap_or_default();
    letter.into_iter().chain(values.iter().map(ToString::to_string)).collect::<Vec<_>>().join(" ")
}

/// An option that several commands have, and each form that it takes. A second form needs a good reason:
/// `--from` and `--to` are the two ends of a conversion, or of a release.
const SHARED: &str = "\
--allow-read DIR
--ansible
--any-host
--assume-missing LEVEL
--basemodulepath DIRS
--blame
--ca-file FILE
--classified DIR
--color WHEN
--config FILE
--context NAME
--data-file FILE
--data-hierarchy FILE
--datadir DIR
--dialect DIALECT
--diff
--directory -C DIR
--env-facts
--env-prefix PREFIX
--environment -E NAME
--environmentpath DIR
--exclude GLOB
--explain
--extra-vars -e VARS
--fact NAME=VALUE
--facts -f PATH
--fail-on KIND
--file FILE
--forget ID
--format FORMAT
--from FORMAT | URL
--global-config FILE
--help -h
--hiera SOURCE
--host-facts FILE
--if CONDITION
--include GLOB
--like HOST
--limit CHARACTERS
--manifest PATH
--message-format FORMAT
--modulepath DIRS
--nats-creds FILE
--nats-server URL
--no-guards
--no-pager
--node -n NAME
--offline
--only ID
--open
--out-dir DIR
--play FILE[:LINE]
--prune
--query QUERY
--quiet -q
--read-env
--registration STREAM
--reveal
--role NAME
--root DIR
--scope -s FILE
--set NAME=VALUE
--settings
--show-diff FILES
--signers FILE
--skip-unknown
--stacks
--staged
--stat
--strict
--system-facts -S
--take-over PROJECT
--timeout SECONDS
--to FORMAT | URL
--var NAME=EXPR
--var-file FILE
--vault-password-file [ID@]FILE
--verbose -v
--wait SECONDS
--where EXPR
--yaml
";

#[test]
fn shared_options_have_one_form() {
    let mut uses: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut by_letter: BTreeMap<char, BTreeSet<String>> = BTreeMap::new();
    for (_, command) in commands(Length::Long) {
        for (name, option) in options(&command) {
            uses.entry(name.to_owned()).or_default().push(form(option));
            if let Some(letter) = option.get_short() {
                by_letter.entry(letter).or_default().insert(name.to_owned());
            }
        }
    }
    assert!(by_letter.values().all(|names| names.len() == 1), "{by_letter:?}");

    let mut table = String::new();
    for (name, forms) in uses.into_iter().filter(|(_, forms)| forms.len() > 1) {
        let forms = Vec::from_iter(BTreeSet::from_iter(forms));
        table += format!("--{name} {}", forms.join(" | ")).trim_end();
        table.push('\n');
    }
    assert!(table == SHARED, "{table}");
}

#[test]
fn former_spellings_still_parse() {
    for line in [
        "validate . --hosts facts --vars-file vars.yaml",
        "validate . --facts web1.json --explain-inputs --explain-skipped-layers",
        "compile . --hosts facts --out-dir bundles",
        "resolve data.yaml -E",
        "facts -E",
        "render motd.jet --data data.yaml -E",
        "plan web1.bundle --diff all --data data.yaml",
        "deploy --diff none",
        "eval 1 --vars vars.yaml",
        "console --vars vars.yaml",
        "lint --log-format json",
        "fetch hosts --out facts",
    ] {
        let parsed =
            Cli::command().try_get_matches_from(["strata"].into_iter().chain(line.split(' ')));
        assert!(parsed.is_ok(), "{line}: {}", parsed.unwrap_err());
    }
}
