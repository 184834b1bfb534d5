//! Lints the variable files of stacks. Besides the rules for all layers, it finds the values that Terraform ignores.
//!
//! Root modules often share a file, and each takes its own part. So a value counts only if all of them ignore it.
//! If the site file does not list the stacks, Strata guesses them, and then any module may be a reader.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use strata_codec::span;
use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_site::AnyFleet as _;
use strata_site::layers::lint::LayerLint;
use strata_site::layers::{LayeredFleet, name_of};
use strata_site::lint::{Report, Rule, Settings, did_you_mean_or};
use strata_site::model::{HostId, Location};
use strata_terraform::stacks::{Checkout, Listing, Survey};
use strata_terraform::{DroppedMember, repeated_keys};

use crate::fleet::Stacks;

/// Checks the variable files of all stacks.
pub(crate) fn lint(fleet: &LayeredFleet, settings: &Settings) -> Report {
    let mut lint = LayerLint::of_hosts(fleet, settings, None);
    lint.add_unread_layers();
    lint.add_dead_values();
    if let Some(stacks) = fleet.form::<Stacks>() {
        let findings = &mut lint.report.findings;
        // People repeat a default on purpose, so that the environments read alike. Report that only if the user selects the rule.
        if !settings.select.contains(&Rule::Redundant) {
            findings.retain(|finding| finding.code != Rule::Redundant.code());
        }
        // A file that the guess puts above another may be an alternative to it. So keep `never-wins` only for listed stacks.
        findings.retain(|finding| stacks.are_listed() || finding.code != Rule::NeverWins.code());
        findings.extend(undeclared(fleet, stacks));
        findings.extend(dropped(fleet, stacks));
        findings.extend(repeated(fleet));
    }
    // Terraform checks the type of every value, so there is no share to report.
    Report { values: 0, typed_values: 0, ..lint.finish() }
}

/// Reports the maps that have a key twice.
fn repeated(fleet: &LayeredFleet) -> Vec<Diagnostic> {
    let mut findings = Vec::new();
    let first_layers = fleet.by_file.values().map(|all| &fleet.table.layers[all[0]]);
    for layer in first_layers.filter(|layer| !fleet.is_code(layer)) {
        let Some(source) = &layer.source else { continue };
        for (variable, [lost, winner]) in repeated_keys(source) {
            let mut finding = Rule::DuplicateKey
                .finding(format!("`var.{variable}` has a key twice"))
                .at(lost, "Terraform drops this value")
                .label(winner, "this one replaces it")
                .path(variable.to_string())
                .hint("remove or rename one of them");
            finding.hide_source |= fleet.is_secret_key(variable);
            findings.push(finding);
        }
    }
    findings
}

/// Lists the variables of all modules of the repository.
fn all_variables(stacks: &Stacks) -> BTreeSet<String> {
    let Checkout { files, repository, parsed, sources, .. } = &stacks.checkout;
    let listing = Listing::read(&**files, repository).unwrap_or_default();
    let survey = Survey::new(files, repository, &listing, parsed, sources);
    let all = listing.modules.iter().flat_map(|module| survey.variables(module));
    all.map(|(name, _)| name.to_owned()).collect()
}

/// Reports the values for variables that no reader of their file declares.
fn undeclared(fleet: &LayeredFleet, stacks: &Stacks) -> Vec<Diagnostic> {
    let mut findings = Vec::new();
    let elsewhere = LazyCell::new(|| all_variables(stacks));
    for (layer, readers) in fleet.table.layers.iter().zip(&fleet.readers) {
        // Units of Terragrunt inherit `inputs` that are meant for other units. So inputs count only in a file with one reader.
        let is_input = fleet.is_code(layer);
        let layers_of_file = fleet.by_file[&layer.file].iter();
        let mut readers_of_file = layers_of_file.flat_map(|layer| &fleet.readers[*layer]);
        let is_own = layer.file.ends_with("terragrunt.hcl")
            && readers_of_file.all(|reader| *reader == readers[0]);
        if is_input && !is_own {
            continue;
        }
        for entry in &layer.values {
            if readers.iter().any(|host| fleet.rules_of(*host).declares(entry.key)) {
                continue;
            }
            let name = name_of(entry);
            if !is_input && !stacks.are_listed() && elsewhere.contains(name) {
                continue;
            }
            let declared =
                readers.iter().filter_map(|host| fleet.rules_of(*host).declared.as_ref());
            let unset = declared.flatten().filter(|key| layer.values.get(**key).is_none());
            let mut unset: Vec<_> = unset.filter_map(|key| key.as_str()).collect();
            // A name with a dot is a local, or an argument of a module call.
            unset.retain(|name| !name.contains('.'));
            unset.sort_unstable();
            let hint = match did_you_mean(name, unset) {
                Some(close) => format!("did you mean `{close}`?"),
                None if is_input => continue,
                None => format!("remove it, or declare it with `variable \"{name}\" {{}}`"),
            };
            let message = format!("no stack that reads this file has a variable `{name}`");
            let finding = Rule::UnknownParameter.finding(message).at(span(entry.key_origin), "");
            findings.push(finding.path(name).hint(hint));
        }
    }
    findings
}

/// Reports the members of an object that the type of its variable lacks, if all readers of the file drop them.
fn dropped(fleet: &LayeredFleet, stacks: &Stacks) -> Vec<Diagnostic> {
    // Group by location, not by origin: each stack has its own copy of a file, so equal locations have different origins.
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
        let mut readers: Vec<_> =
            layers.flat_map(|layer| &fleet.readers[*layer]).copied().collect();
        if !stacks.are_listed() {
            // The guess may have missed that a stack of another module reads this file, so count all such stacks as readers.
            let module = |host: HostId| fleet.variable(host, "facts.directory");
            let all = fleet.all_hosts().into_iter();
            readers.extend(all.filter(|other| module(*other) != module(hosts[0])));
        }
        let variable = member.variable;
        let takes_it =
            |host: &HostId| fleet.rules_of(*host).declares(variable) && !hosts.contains(host);
        if readers.iter().any(takes_it) {
            continue;
        }
        let is_secret = fleet.is_secret_key(variable);
        let name = if is_secret { "of this name".to_owned() } else { format!("`{name}`") };
        let mut finding = Rule::UnknownParameter
            .finding(format!("the type of `var.{variable}` has no member {name}"))
            .at(span(member.origin), "Terraform drops this value")
            .path(variable.to_string())
            .hint(did_you_mean_or(member.meant.as_ref(), "remove it, or add it to the type"));
        finding.hide_source |= is_secret;
        findings.push(finding);
    }
    findings
}
