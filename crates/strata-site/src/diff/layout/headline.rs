//! Writes the first line of a diff, such as "3 of 40 hosts change, 2 may; 1 new", and chooses the
//! hosts to list with it.

use std::collections::BTreeSet;

use strata_diagnostics::{count, one_line};
use strata_files::OldAndNew;

use super::{Block, LayoutOptions};
use crate::diff::Diff;
use crate::diff::change::{Change, Effect};
use crate::diff::edit::{Kind, Role, WHOLE_HOST};
use crate::diff::fate::ResourceFate;
use crate::diff::group::{Group, count_hosts};
use crate::diff::remainder::{Remainder, RemainderKind};
use crate::diff::subject::type_of;
use crate::model::{HostId, host_noun};

/// The number of lines that a reader is taken to see without scrolling.
const FIRST_SCREEN: usize = 16;

/// Writes the answer, followed by the counts of new and retired hosts, of destructions, and of what was not compared.
pub(super) fn headline(diff: &Diff, options: &LayoutOptions<'_>) -> String {
    let answer = match options.pair {
        Some(names) => answer_for_pair(diff, names, options),
        None => answer_for_hosts(diff),
    };
    let mut clauses = vec![answer];
    for (kind, adjective) in [(Kind::Added, "new"), (Kind::Removed, "retired")] {
        let groups = diff.resources.iter().chain(&diff.groups);
        let hosts = count_hosts(diff.hosts, groups.filter(|group| changes_presence(group, kind)));
        if hosts > 0 {
            clauses.push(format!("{hosts} {adjective}"));
        }
    }
    let with_errors = diff.remainders.iter().filter(|remainder| remainder.is_error());
    let errors = with_errors.map(|remainder| remainder.changes.len()).sum();
    if errors > 0 {
        clauses.push(count(errors, "new error"));
    }
    clauses.extend(destructions(diff));
    if !diff.unknown.is_empty() {
        clauses.push(format!("{} may differ", count(diff.unknown.len(), "unknown value")));
    }
    if !diff.gaps.is_empty() {
        let items = diff.gaps.values().map(BTreeSet::len).sum();
        clauses.push(format!("{} not compared", count(items, "item")));
    }
    match diff.not_read.len() {
        0 => {}
        1 => clauses.push("1 changed file was not read".to_owned()),
        files => clauses.push(format!("{files} changed files were not read")),
    }
    clauses.join("; ")
}

/// Lists the hosts that change, unless the headline or the headings on the first screen say who they are.
pub(super) fn hosts_to_list(diff: &Diff, blocks: &[Block]) -> Vec<HostId> {
    let mut on_first_screen = BTreeSet::new();
    let mut changing = BTreeSet::new();
    let mut lines_above = 0;
    for block in blocks {
        for &host in &block.hosts {
            if lines_above < FIRST_SCREEN {
                on_first_screen.insert(host);
            }
            let changes_for_certain = diff.certainty[host as usize] == Some(true);
            if changes_for_certain {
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

/// Whether the hosts of a group are new ([`Kind::Added`]) or retired ([`Kind::Removed`]).
fn changes_presence(group: &Group, kind: Kind) -> bool {
    group.changes.iter().any(|change| change.edit.is_of_presence() && change.edit.kind == kind)
}

/// Says how much Terraform destroys, if anything.
///
/// Modules are counted separately, because a module that Strata has not read has any number of resources.
fn destructions(diff: &Diff) -> Option<String> {
    let mut modules = 0;
    for group in diff.resources.iter().chain(&diff.groups) {
        for Change { edit, .. } in &group.changes {
            if edit.fate == Some(ResourceFate::Destroyed) && type_of(&edit.key) == "module" {
                modules += group.hosts.len();
            }
        }
    }
    let resources = diff.destroyed() - modules;
    let words = match (resources, modules) {
        (0, 0) => return None,
        (_, 0) => count(resources, "resource"),
        (0, _) => count(modules, "module"),
        _ => format!("{} and {}", count(resources, "resource"), count(modules, "module")),
    };
    Some(format!("destroys {words}"))
}

/// Says how many of the compared hosts change.
fn answer_for_hosts(diff: &Diff) -> String {
    let [certain, possible] = diff.affected_hosts();
    let noun = if diff.has_samples { host_noun(true, false) } else { diff.noun() };
    let all = count(diff.hosts, noun);
    if certain > 0 {
        let verb = if certain == 1 { "changes" } else { "change" };
        let others = if possible > 0 { format!(", {possible} may") } else { String::new() };
        return format!("{certain} of {all} {verb}{others}");
    }
    if possible > 0 {
        return format!("{possible} of {all} may change");
    }

    // No compared host changes, but that may not be the whole answer.
    if diff.remainders.iter().any(Remainder::is_trial) {
        return format!("hosts may change as follows, though none of {all} does");
    }
    if diff.remainders.iter().any(|remainder| remainder.kind == RemainderKind::Unreached) {
        return format!("hosts may change: some changed code runs on none of {all}");
    }
    if !diff.is_conclusive() {
        let compared = if diff.about.has_plans {
            "values"
        } else if diff.has_catalogs {
            "catalogs"
        } else {
            "data"
        };
        return format!("{}s may change: no difference in the {compared} of {all}", diff.noun());
    }
    format!("no {noun} changes ({} compared)", diff.hosts)
}

/// Says how many differences there are between two named sides.
fn answer_for_pair(diff: &Diff, names: OldAndNew<&str>, options: &LayoutOptions<'_>) -> String {
    let both = format!("{} and {}", one_line(names.old), one_line(names.new));
    let as_samples = if diff.has_samples { ", as samples" } else { "" };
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
    let mut changes = Vec::new();
    for group in diff.groups.iter().chain(&diff.resources).chain(&diff.no_effect) {
        for change in &group.changes {
            if change.edit.kind != Kind::StillFails && change.edit.role != Role::Repeated {
                changes.push(change);
            }
        }
    }
    changes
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
