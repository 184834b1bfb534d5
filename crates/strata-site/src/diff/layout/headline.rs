//! Writes the first line of a diff, and chooses the hosts to list with it.
//!
//! The line says what fails, how many of the compared hosts change, and what the largest gap is:
//! "1 host fails; 3 of 40 hosts change, 2 may; `nginx` is not installed".

use std::collections::BTreeSet;

use strata_diagnostics::{count, thousands};
use strata_files::OldAndNew;

use super::largest_gap::{MissingModuleData, first_and_more, largest_gap};
use super::{Block, LayoutOptions};
use crate::diff::subject::type_of;
use crate::diff::{
    Certainty, Change, Diff, DoubtSource, Effect, Kind, Remainder, RemainderKind, Role, WHOLE_HOST,
};
use crate::model::{HostId, Sample};

/// The number of lines that a reader is taken to see without scrolling.
const FIRST_SCREEN: usize = 16;

pub(super) fn headline(diff: &Diff, options: &LayoutOptions<'_>) -> String {
    let mut clauses = Vec::new();
    if let Some(names) = options.pair {
        // Between two hosts, an error is just a difference. Between two versions of one module, it is a new error.
        if !options.are_peers {
            clauses.extend(new_errors_of_pair(diff));
        }
        clauses.push(answer_for_pair(diff, names, options));
    } else {
        clauses.extend(failing_hosts(diff));
        clauses.extend(errors_without_hosts(diff));
        if clauses.is_empty() {
            clauses.extend(failing_trials(diff));
        }
        clauses.extend(recovering_hosts(diff));
        clauses.push(answer_for_hosts(diff));
    }
    for (kind, adjective) in [(Kind::Added, "new"), (Kind::Removed, "retired")] {
        let hosts =
            diff.count_hosts_with(|Change { edit, .. }| edit.is_of_presence() && edit.kind == kind);
        if hosts > 0 {
            clauses.push(format!("{hosts} {adjective}"));
        }
    }
    clauses.extend(destructions(diff));
    clauses.extend(new_backends(diff));
    match diff.not_compiled.len() {
        0 => {}
        1 => clauses.push("1 was not compiled".to_owned()),
        hosts => clauses.push(format!("{} were not compiled", thousands(hosts))),
    }
    clauses.extend(largest_gap(diff));
    clauses.join("; ")
}

/// Counts the hosts that start failing, and the further ones that may.
fn failing_hosts(diff: &Diff) -> Option<String> {
    let certain = diff.count_hosts_with(Change::fails);
    let possible = diff.count_hosts_with(fails_or_may) - certain;
    let failing =
        format!("{} {}", count(certain, diff.noun()), if certain == 1 { "fails" } else { "fail" });
    match (certain, possible) {
        (0, 0) => None,
        (0, _) => Some(format!("{} may fail", count(possible, diff.noun()))),
        (_, 0) => Some(failing),
        _ => Some(format!("{failing}, {} may", thousands(possible))),
    }
}

fn fails_or_may(change: &Change) -> bool {
    change.fails() || change.is_possible_failure()
}

fn recovering_hosts(diff: &Diff) -> Option<String> {
    let hosts = count_whole_hosts(diff, Kind::Recovers);
    let verb = if hosts == 1 { "stops" } else { "stop" };
    (hosts > 0).then(|| format!("{} {verb} failing", count(hosts, diff.noun())))
}

/// Counts the hosts to which something happens as a whole.
pub(super) fn count_whole_hosts(diff: &Diff, kind: Kind) -> usize {
    diff.count_hosts_with(|change| change.edit.kind == kind && change.edit.key == WHOLE_HOST)
}

/// Says that a further typical host, which was tried for code that no sample runs, has a new error.
fn failing_trials(diff: &Diff) -> Option<String> {
    let trials = diff.remainders.iter().filter(|remainder| remainder.is_trial());
    let mut changes = trials.flat_map(|remainder| &remainder.changes);
    changes.any(fails_or_may).then(|| "hosts that are unlike the samples may fail".to_owned())
}

/// Names the files with a new error.
fn errors_without_hosts(diff: &Diff) -> Option<String> {
    let with_errors: Vec<_> =
        diff.remainders.iter().filter(|remainder| remainder.is_error()).collect();
    if with_errors.is_empty() {
        return None;
    }
    let errors = with_errors.iter().map(|remainder| remainder.changes.len()).sum();
    let subjects = with_errors.iter().map(|remainder| &remainder.subject);
    Some(format!("{} in {}", count(errors, "new error"), first_and_more(subjects)))
}

fn new_errors_of_pair(diff: &Diff) -> Option<String> {
    let errors = differences(diff).into_iter().filter(|change| change.fails()).count();
    (errors > 0).then(|| count(errors, "new error"))
}

/// Lists the hosts that change, unless the headline or the headings on the first screen say who they are.
pub(super) fn hosts_to_list(diff: &Diff, blocks: &[Block]) -> Vec<HostId> {
    // Below a headline that starts with a failure, the listed hosts would read as the ones that fail.
    if failing_hosts(diff).is_some() {
        return Vec::new();
    }
    let mut on_first_screen = BTreeSet::new();
    let mut changing = BTreeSet::new();
    let mut lines_above = 0;
    for block in blocks {
        for &host in &block.hosts {
            if lines_above < FIRST_SCREEN {
                on_first_screen.insert(host);
            }
            if diff.certainty[host as usize] == Some(Certainty::Changes) {
                changing.insert(host);
            }
        }
        // The heading takes a line too.
        lines_above += 1 + block.lines.len();
    }
    let all_hosts_change = changing.len() == diff.hosts;
    if all_hosts_change || changing.is_subset(&on_first_screen) {
        Vec::new()
    } else {
        Vec::from_iter(changing)
    }
}

/// Says how much Terraform destroys, if anything.
///
/// Modules are counted separately, because a module that Strata has not read has any number of resources.
fn destructions(diff: &Diff) -> Option<String> {
    let modules = diff.count_destroyed(|address| type_of(address) == "module");
    let resources = diff.destroyed() - modules;
    let words = match (resources, modules) {
        (0, 0) => return None,
        (_, 0) => count(resources, "resource"),
        (0, _) => count(modules, "module"),
        _ => format!("{} and {}", count(resources, "resource"), count(modules, "module")),
    };
    Some(format!("destroys {words}"))
}

/// Counts the stacks whose state gets another place. Until someone moves it, they would create everything again.
fn new_backends(diff: &Diff) -> Option<String> {
    let stacks = diff.count_hosts_with(|change| change.edit.moves_state());
    (diff.has_stacks() && stacks > 0)
        .then(|| format!("the backend of {} changes", count(stacks, "stack")))
}

/// Whether the only doubts are about other hosts than the typical ones.
fn doubts_only_other_hosts(diff: &Diff) -> bool {
    let changes = diff.resources.iter().flat_map(|group| &group.changes);
    let mut effective = changes.filter(|change| change.effect != Effect::Inert).peekable();
    effective.peek().is_some()
        && effective.all(|change| change.doubt_details.source == DoubtSource::UntypicalHosts)
}

/// Says how many of the compared hosts change.
fn answer_for_hosts(diff: &Diff) -> String {
    let certain = diff.count_compiled(Certainty::Changes);
    let possible = diff.count_compiled(Certainty::MayChange);
    let compared = diff.hosts - diff.not_compiled.len();
    let noun = if !diff.not_compiled.is_empty() {
        format!("compiled {}", diff.noun())
    } else if diff.has_samples() {
        Sample::NOUN.to_owned()
    } else {
        diff.noun().to_owned()
    };
    let all = count(compared, &noun);
    if certain > 0 {
        let verb = if certain == 1 { "changes" } else { "change" };
        let others = if possible > 0 { format!(", {possible} may") } else { String::new() };
        return format!("{certain} of {all} {verb}{others}");
    }
    let MissingModuleData { modules, readers } = MissingModuleData::of(diff);
    if readers > 0 && readers >= possible {
        let verb = if readers == 1 { "gets" } else { "get" };
        let state = if modules.len() == 1 { "is" } else { "are" };
        let modules = first_and_more(&modules);
        return format!(
            "{readers} of {all} {verb} new data for {modules}, which {state} not installed"
        );
    }
    let only_others = doubts_only_other_hosts(diff);
    if possible > 0 && !only_others {
        return format!("{possible} of {all} may change");
    }

    // No compared host changes, but that may not be the whole answer.
    if only_others || diff.remainders.iter().any(Remainder::is_trial) {
        return format!("none of {all} changes, but others may");
    }
    if diff.remainders.iter().any(|remainder| remainder.kind == RemainderKind::Unreached) {
        return format!("some changed code runs on none of {all}, so others may change");
    }
    if compared == count_whole_hosts(diff, Kind::StillFails) && diff.hosts > 0 {
        return format!("no {} was compared", diff.noun());
    }
    if !diff.is_conclusive() || !diff.unread.likely_data.is_empty() {
        return format!("no change found in {all}");
    }
    format!("no {noun} changes ({} compared)", diff.hosts)
}

/// Says how many differences there are between two named sides.
fn answer_for_pair(diff: &Diff, names: OldAndNew<&str>, options: &LayoutOptions<'_>) -> String {
    let both = format!("{} and {}", options.name(names.old), options.name(names.new));
    let as_samples = if diff.has_samples() { ", as samples" } else { "" };
    let changes = differences(diff);
    if changes.is_empty() && diff.is_conclusive() {
        return format!("no differences between {both}{as_samples}");
    }

    // A doubt without values may be one of a hundred that follow from a single line, so it is not counted.
    let counted = changes.iter().filter(|change| !change.edit.is_vague()).count();
    if counted == 0 {
        return format!("{both} may differ");
    }
    let answer = format!("{} between {both}{as_samples}", count(counted, "difference"));
    if options.are_peers
        && let Some(subjects) = count_inputs_and_resources(&changes, options)
    {
        format!("{answer}: {subjects}")
    } else if counted < changes.len() {
        format!("{answer}, and perhaps more")
    } else {
        answer
    }
}

/// Lists the changes that are differences: not an error on both sides, and not a repeat of another change.
fn differences(diff: &Diff) -> Vec<&Change> {
    let groups = diff.effective_groups().chain(&diff.no_effect);
    let changes = groups.flat_map(|group| &group.changes);
    changes
        .filter(|change| change.edit.kind != Kind::StillFails && change.edit.role != Role::Repeated)
        .collect()
}

/// Writes a count such as "2 inputs and 5 resources". Returns `None` unless both keys and resources differ.
fn count_inputs_and_resources(changes: &[&Change], options: &LayoutOptions<'_>) -> Option<String> {
    let mut inputs = BTreeSet::new();
    let mut resources = BTreeSet::new();
    for change in changes {
        let edit = &change.edit;
        if change.effect != Effect::Direct || edit.key == WHOLE_HOST {
            continue;
        }
        if options.is_resource(edit) {
            resources.insert(&edit.key);
        } else {
            inputs.insert(&edit.key);
        }
    }
    if inputs.is_empty() || resources.is_empty() {
        return None;
    }
    Some(format!("{} and {}", count(inputs.len(), "input"), count(resources.len(), "resource")))
}
