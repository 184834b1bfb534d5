//! The first line of a diff.

use std::collections::BTreeSet;

use strata_diagnostics::{count, one_line};

use super::{Block, LayoutOptions};
use crate::model::diff::subject::type_of;
use crate::model::diff::{
    Change, Diff, Effect, Kind, Remainder, RemainderKind, ResourceFate, Role, WHOLE_HOST,
    count_hosts,
};
use crate::model::{HostId, host_noun};

pub(super) fn of(diff: &Diff, options: &LayoutOptions<'_>) -> String {
    let mut parts =
        vec![options.pair.map_or_else(|| of_hosts(diff), |names| of_pair(diff, names, options))];
    for (kind, word) in [(Kind::Added, "new"), (Kind::Removed, "retired")] {
        let has_it = |it: &Change| it.edit.is_of_presence() && it.edit.kind == kind;
        let groups = diff.resources.iter().chain(&diff.groups);
        match count_hosts(diff.hosts, groups.filter(|it| it.changes.iter().any(has_it))) {
            0 => {}
            hosts => parts.push(format!("{hosts} {word}")),
        }
    }
    parts.extend(destructions(diff));
    if !diff.unknown.is_empty() {
        parts.push(format!("{} may differ", count(diff.unknown.len(), "unknown value")));
    }
    if !diff.gaps.is_empty() {
        parts.push(format!(
            "{} not compared",
            count(diff.gaps.values().map(BTreeSet::len).sum(), "item")
        ));
    }
    match diff.not_read.len() {
        0 => {}
        1 => parts.push("1 changed file was not read".to_owned()),
        files => parts.push(format!("{files} changed files were not read")),
    }
    parts.join("; ")
}

/// Lists the hosts that change, unless the headline or the headings on the first screen say who they are.
pub(super) fn hosts(diff: &Diff, blocks: &[Block]) -> Vec<HostId> {
    const FIRST_SCREEN: usize = 16;
    let mut named: BTreeSet<&HostId> = BTreeSet::new();
    let mut lines = 0;
    for block in blocks {
        if lines < FIRST_SCREEN {
            named.extend(&block.hosts);
        }
        lines += 1 + block.lines.len();
    }
    let mut all: BTreeSet<&HostId> = BTreeSet::new();
    for block in blocks {
        all.extend(block.hosts.iter().filter(|it| diff.certainty[**it as usize] == Some(true)));
    }
    if all.len() == diff.hosts || all.is_subset(&named) {
        Vec::new()
    } else {
        all.into_iter().copied().collect()
    }
}

/// A module that Strata has not read has any number of resources.
fn destructions(diff: &Diff) -> Option<String> {
    let mut modules = 0;
    for group in diff.resources.iter().chain(&diff.groups) {
        for Change { edit, .. } in &group.changes {
            if edit.fate == Some(ResourceFate::Destroyed) && type_of(&edit.key) == "module" {
                modules += group.hosts.len();
            }
        }
    }
    let words = match (diff.destroyed() - modules, modules) {
        (0, 0) => return None,
        (resources, 0) => count(resources, "resource"),
        (0, _) => count(modules, "module"),
        (resources, _) => {
            format!("{} and {}", count(resources, "resource"), count(modules, "module"))
        }
    };
    Some(format!("destroys {words}"))
}

fn of_hosts(diff: &Diff) -> String {
    let [certain, may_change] = diff.affected_hosts();
    let noun = if diff.has_samples { host_noun(true, false) } else { diff.noun() };
    let all = count(diff.hosts, noun);
    let may = if may_change > 0 { format!(", {may_change} may") } else { String::new() };
    match certain {
        0 if may_change > 0 => format!("{may_change} of {all} may change"),
        0 if diff.remainders.iter().any(Remainder::is_trial) => {
            format!("hosts may change as follows, though none of {all} does")
        }
        0 if diff.remainders.iter().any(|it| it.kind == RemainderKind::Unreached) => {
            format!("hosts may change: some changed code runs on none of {all}")
        }
        0 if !diff.is_conclusive() => {
            let compared = match diff {
                _ if diff.about.has_plans => "values",
                Diff { has_catalogs: true, .. } => "catalogs",
                _ => "data",
            };
            format!("{}s may change: no difference in the {compared} of {all}", diff.noun())
        }
        0 => format!("no {noun} changes ({} compared)", diff.hosts),
        1 => format!("1 of {all} changes{may}"),
        _ => format!("{certain} of {all} change{may}"),
    }
}

fn of_pair(diff: &Diff, names: [&str; 2], options: &LayoutOptions<'_>) -> String {
    let [old, new] = names.map(one_line);
    let sides = format!("{old} and {new}{}", if diff.has_samples { ", as samples" } else { "" });
    let changes =
        diff.groups.iter().chain(&diff.resources).chain(&diff.no_effect).flat_map(|it| &it.changes);
    let changes: Vec<_> = changes
        .filter(|it| it.edit.kind != Kind::StillFails && it.edit.role != Role::Repeated)
        .collect();
    if changes.is_empty() {
        return if diff.is_conclusive() {
            format!("no differences between {sides}")
        } else {
            format!("{old} and {new} may differ")
        };
    }
    let subjects = |of_resources: bool| {
        let wanted = changes.iter().filter(|it| {
            it.effect == Effect::Direct && options.is_resource(&it.edit) == of_resources
        });
        wanted.map(|it| &it.edit.key).filter(|it| *it != WHOLE_HOST).collect::<BTreeSet<_>>().len()
    };
    // A doubt without values may be one of a hundred that follow from a single line.
    let shown = changes.iter().filter(|it| !it.edit.is_vague()).count();
    let text = match shown {
        0 => return format!("{old} and {new} may differ"),
        _ => format!("{} between {sides}", count(shown, "difference")),
    };
    match [subjects(false), subjects(true)] {
        [inputs @ (1..), resources @ (1..)] if options.are_peers => {
            format!("{text}: {} and {}", count(inputs, "input"), count(resources, "resource"))
        }
        _ if shown < changes.len() => format!("{text}, and perhaps more"),
        _ => text,
    }
}
