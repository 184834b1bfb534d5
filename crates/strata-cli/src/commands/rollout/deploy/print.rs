//! Prints a plan or its results, with each change once.

use std::io::{self, IsTerminal as _};

use strata_apply::{Mode, Outcome};
use strata_rollout::deploy::{Failure, Stage, Target};

use crate::commands::apply::lines::{self, Line};
use crate::commands::rollout::groups::{self, Items};
use crate::global::{Global, MessageFormat};
use crate::output::brief::{RED, YELLOW};
use crate::output::print_result;
use crate::report::{self, Status};

#[derive(Clone, Copy)]
pub(super) struct Printer {
    pub global: Global,
    /// Whether the hosts prune. Each leftover that stays then says why.
    pub prunes: bool,
}

impl Printer {
    /// With `--quiet`, it prints only failures.
    pub(super) fn results<'t>(
        self,
        targets: impl Iterator<Item = &'t Target>,
        mode: Mode,
    ) -> Result<(), report::Failure> {
        let targets: Vec<_> = targets.collect();
        let items: Items<'_> =
            targets.iter().map(|target| (&*target.name, items(target, mode, self))).collect();
        let summary = summary(&targets, mode);
        let written = print_result(Status::Success, |out| {
            groups::print(&items, self.global, out)?;
            if self.global.quiet { Ok(()) } else { writeln!(out, "{summary}") }
        });
        written.map(drop)
    }
}

/// A terminal has a line of progress instead.
pub(super) fn wants_log(global: Global) -> bool {
    !global.quiet && global.message_format != MessageFormat::Json && !io::stderr().is_terminal()
}

/// Prints a line when the turn of a host starts or ends.
pub(super) fn log(target: &Target, has_ended: bool) {
    let word = match (has_ended, target.is_outdated) {
        (false, _) => "started",
        (true, true) => "its plan is outdated",
        (true, false) => word_for(target, Mode::Apply),
    };
    super::say(&format!("{}: {word}\n", lines::shown("", &target.name, false)));
}

fn items(target: &Target, mode: Mode, Printer { global, prunes }: Printer) -> Vec<Vec<Line>> {
    if mode == Mode::Apply && target.is_due() {
        let detail = if target.has_changes() { ": its changes remain" } else { "" };
        return vec![vec![(YELLOW, format!("  not started{detail}"))]];
    }
    let events =
        target.events.iter().filter(|event| !global.quiet || event.outcome == Outcome::Failed);
    let mut items: Vec<_> = events.map(|event| lines::of_event(event, mode)).collect();
    if !global.quiet {
        for item in lines::of_leftovers(&target.leftovers, prunes || global.verbose) {
            items
                .push(item.into_iter().map(|(style, text)| (style, format!("  {text}"))).collect());
        }
        if mode == Mode::Plan && target.is_due() {
            items.extend(target.steps.iter().map(|step| vec![("", format!("> {step}"))]));
        }
        if target.is_outdated {
            items
                .push(vec![(YELLOW, "  warning: the host has changed since the last plan".into())]);
        }
        for note in target.notes.iter().chain(&target.trouble) {
            items.push(vec![(YELLOW, format!("  warning: {note}"))]);
        }
    }
    if target.is_drained {
        let text = "  warning: it stays drained until a deployment has run the steps `after`";
        items.push(vec![(YELLOW, text.to_owned())]);
    }
    let ending = match &target.failure {
        None if target.stage == Stage::Spared => {
            "not started: the deployment has stopped".to_owned()
        }
        None => return items,
        Some(Failure::Unreachable(why)) => format!("unreachable: {why}"),
        Some(
            Failure::Paused(why)
            | Failure::Refused(why)
            | Failure::Unfinished(why)
            | Failure::WrongMachine(why)
            | Failure::LockedOut(why),
        ) => why.clone(),
        Some(_) => "not compiled".to_owned(),
    };
    let mut lines = Vec::new();
    for line in ending.lines() {
        let sign = if lines.is_empty() { 'x' } else { ' ' };
        lines.push((RED, format!("{sign} {line}")));
    }
    items.push(lines);
    items
}

fn summary(targets: &[&Target], mode: Mode) -> String {
    let [changed, failed] = words_of(mode);
    let words =
        [changed, "to run again", failed, "unreachable", "paused", "not started", "as desired"];
    groups::summary(
        &words.map(|word| (targets.iter().filter(|it| word_for(it, mode) == word).count(), word)),
    )
}

fn word_for(target: &Target, mode: Mode) -> &'static str {
    let [changed, failed] = words_of(mode);
    match &target.failure {
        Some(Failure::Unreachable(_)) => "unreachable",
        Some(Failure::Paused(_)) => "paused",
        _ if mode == Mode::Apply && target.is_due() => "not started",
        _ if target.has_failed() => failed,
        _ if target.stage == Stage::Spared => "not started",
        _ if target.has_changes() => changed,
        _ if target.is_due() => "to run again",
        _ => "as desired",
    }
}

fn words_of(mode: Mode) -> [&'static str; 2] {
    if mode == Mode::Plan { ["to change", "failing"] } else { ["changed", "failed"] }
}
