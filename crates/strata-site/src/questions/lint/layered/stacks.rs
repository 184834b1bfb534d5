//! Finds the values in variable files that Terraform ignores.
//!
//! Root modules often share a file, and each takes its own part. So a value counts only if all of them ignore it.

use std::collections::BTreeMap;

use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_terraform::DroppedMember;

use crate::kinds::project::{LayeredFleet, Stacks, name_of};
use crate::kinds::puppet::data_file::span;
use crate::model::{HostId, Location};
use crate::questions::lint::Rule;

pub(super) fn check(fleet: &LayeredFleet, stacks: &Stacks) -> Vec<Diagnostic> {
    let mut findings = undeclared(fleet, stacks);
    findings.extend(dropped(fleet, stacks));
    findings
}

fn undeclared(fleet: &LayeredFleet, stacks: &Stacks) -> Vec<Diagnostic> {
    let mut findings = Vec::new();
    for (layer, readers) in fleet.table.layers.iter().zip(&fleet.readers) {
        for entry in &layer.values {
            if readers.iter().any(|host| fleet.declares(*host, entry.key)) {
                continue;
            }
            let name = name_of(entry);
            let declared =
                readers.iter().filter_map(|host| stacks.declared[*host as usize].as_ref());
            let unset = declared.flatten().filter(|key| layer.values.get(**key).is_none());
            let mut unset: Vec<_> = unset.filter_map(|key| key.as_str()).collect();
            unset.sort_unstable();
            let hint = match did_you_mean(name, unset) {
                Some(close) => format!("did you mean `{close}`?"),
                None => format!("remove it, or declare it with `variable \"{name}\" {{}}`"),
            };
            let message = format!("no stack that reads this file has a variable `{name}`");
            let finding = Rule::UnknownParameter.finding(message).at(span(entry.key_origin), "");
            findings.push(finding.path(name).hint(hint));
        }
    }
    findings
}

fn dropped(fleet: &LayeredFleet, stacks: &Stacks) -> Vec<Diagnostic> {
    // Each stack has its own copy of a file, so equal locations have different origins.
    let mut by_place: BTreeMap<(Location, String), (&DroppedMember, Vec<HostId>)> = BTreeMap::new();
    for (host, members) in (0..).zip(&stacks.dropped) {
        for member in members {
            if let Some(place) = fleet.place(member.origin) {
                let identity = (place, member.name.to_string());
                by_place.entry(identity).or_insert((member, Vec::new())).1.push(host);
            }
        }
    }
    let mut findings = Vec::new();
    for ((place, name), (member, hosts)) in by_place {
        let layers = fleet.by_file.get(&place.file).into_iter().flatten();
        let mut readers = layers.flat_map(|layer| &fleet.readers[*layer]);
        if readers.any(|host| fleet.declares(*host, member.variable) && !hosts.contains(host)) {
            continue;
        }
        let variable = member.variable;
        let is_secret = fleet.is_secret_key(variable);
        let name = if is_secret { "of this name".to_owned() } else { format!("`{name}`") };
        let hint = match &member.meant {
            Some(close) => format!("did you mean `{close}`?"),
            None => "remove it, or add it to the type".to_owned(),
        };
        let mut finding = Rule::UnknownParameter
            .finding(format!("the type of `var.{variable}` has no member {name}"))
            .at(span(member.origin), "Terraform drops this value")
            .path(variable.to_string())
            .hint(hint);
        finding.hide_source |= is_secret;
        findings.push(finding);
    }
    findings
}
