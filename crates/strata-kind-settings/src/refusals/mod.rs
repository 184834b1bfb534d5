//! The errors that stop a deployment, although Strata has all values of the environment.
//!
//! A lookup ignores them. `lint` reports those that one revision shows, and a diff fails an environment for those that
//! a change adds. An old one fails no diff, because something that Strata does not see, such as `--set`, may cure it.

mod compiled_schema;
pub(crate) mod schema;
pub(crate) mod sops;

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean, one_line};
use strata_files::OldAndNew;
use strata_site::diff::tally::Tally;
use strata_site::diff::{Edit, Kind, Ledger, WHOLE_HOST};
use strata_site::layers::diff::LayerComparison;
use strata_site::layers::{Choice, Layer, LayeredFleet};
use strata_site::lint::{Report, Rule, location};
use strata_site::model::hosts::affected;
use strata_site::model::source::span;
use strata_site::model::state::is_among;
use strata_site::model::{HostId, State};

use crate::conventions::Placeholder;
use crate::diff::gaps;
use crate::fleet::doubts_of;
use schema::Schemas;

/// Adds the findings about schemas and encrypted files.
pub(crate) fn add_findings(fleet: &LayeredFleet, report: &mut Report) {
    for layer in &fleet.table.layers {
        let errors = layer.source.as_deref().map_or_default(sops::errors_in).into_iter();
        report.findings.extend(errors.map(|error| Rule::DamagedSecret.adopt(error)));
    }
    let mut schemas = Schemas::new(fleet);
    let mut found: BTreeMap<_, (Diagnostic, Vec<HostId>)> = BTreeMap::new();
    for host in fleet.all_hosts() {
        for error in schemas.errors_of(host) {
            let identity = (location(&error), error.message.clone());
            found.entry(identity).or_insert((error, Vec::new())).1.push(host);
        }
    }
    for (mut error, hosts) in found.into_values() {
        let name_of = |host: HostId| fleet.hosts[host as usize].name.as_deref();
        error.notes.extend(affected(&hosts, fleet.hosts.len(), fleet.about.noun, name_of));
        report.findings.push(Rule::TypeMismatch.adopt(error));
    }
    report.notices.extend(schemas.notices);
}

/// Returns a failure for each environment with an error that the old revision lacks.
///
/// It adds a gap for each schema that cannot check all changed values.
pub(crate) fn new_failures(comparison: &LayerComparison<'_>, ledger: &mut Ledger<'_>) -> Tally {
    let fleets = comparison.fleets;
    let mut schemas = fleets.map(Schemas::new);
    let mut tally = Tally::default();
    for host in fleets.new.all_hosts() {
        let Some(values) = comparison.values(host) else { continue };
        let mut errors = Diagnostics::new();
        for layer in layers_of(fleets.new, host) {
            let old = layers_of(fleets.old, host).find(|old| old.file == layer.file);
            if let Some(new) = &layer.source {
                errors.extend(sops::new_sops_errors(old.and_then(|it| it.source.as_deref()), new));
            }
        }
        errors.extend(lost_placeholders(fleets, host));

        let has_alternatives = !fleets.new.alternatives(host).is_empty();
        if values.old != values.new
            || has_alternatives
            || schemas.old.texts_of(host) != schemas.new.texts_of(host)
        {
            let mut found = schemas.new.errors_of(host);
            if !found.is_empty() {
                let old = old_errors(comparison, &mut schemas.old, host);
                found.retain(|error| !is_among(error, &old));
            }
            if found.is_empty() && values.old != values.new {
                for schema in schemas.new.unusable_for(host) {
                    ledger.add_gap(gaps::SCHEMA, schema);
                }
            }
            errors.extend(found);
        }
        if !errors.is_empty() {
            let failure = State::failed(&errors, &fleets.new.sources);
            tally.add(&[host], vec![Edit::of_failure(WHOLE_HOST, State::Missing, failure)], None);
        }
    }
    tally
}

/// A new environment has no errors of its own yet, so it may have those that others had with its schema.
fn old_errors(
    comparison: &LayerComparison<'_>,
    schemas: &mut Schemas<'_>,
    host: HostId,
) -> Vec<Diagnostic> {
    if !comparison.one_sided.contains(&(host, Kind::Added)) {
        return schemas.errors_of(host);
    }
    let schema = schemas.texts_of(host);
    let mut errors = Vec::new();
    for other in comparison.fleets.old.all_hosts() {
        if schemas.texts_of(other) == schema {
            errors.extend(schemas.errors_of(other));
        }
    }
    errors
}

fn layers_of(fleet: &LayeredFleet, host: HostId) -> impl Iterator<Item = &Layer> {
    let ids = fleet.table.choices[host as usize].iter().filter_map(Choice::layer);
    ids.map(|id| &fleet.table.layers[id])
}

/// Reports the placeholders of Spring that the old files could fill and the new ones cannot, also under a misspelled name.
///
/// It also reports a new one that leads back to itself, unless it has the name of an environment variable.
fn lost_placeholders(fleets: OldAndNew<&LayeredFleet>, host: HostId) -> Vec<Diagnostic> {
    let OldAndNew { old, new } = fleets.map(|fleet| doubts_of(fleet, host));
    let mut defined = BTreeSet::new();
    let mut seen = BTreeSet::new();
    for placeholder in &old.placeholders {
        if placeholder.found_at.is_some() && placeholder.filling.is_some() {
            defined.insert(placeholder.name.as_str());
        } else {
            seen.insert(placeholder.name.as_str());
        }
    }
    let mut errors = Vec::new();
    let used = &new.placeholders;
    let mut replaced = defined.clone();
    for placeholder in used {
        replaced.remove(placeholder.name.as_str());
    }
    for placeholder in used.iter().filter(|it| it.filling.is_none()) {
        let Placeholder { name, asked_at, found_at, .. } = placeholder;
        let mut message = format!("no file fills `${{{}}}`", one_line(name));
        let hint = if found_at.is_some() && name.contains(char::is_lowercase) {
            message = format!("`${{{}}}` refers to itself", one_line(name));
            "write the value, or the name of an environment variable such as `${DB_HOST}`"
                .to_owned()
        } else if defined.contains(name.as_str()) {
            "use the key's new name here, or the name of an environment variable".to_owned()
        } else if let Some(meant) =
            did_you_mean(name, replaced.iter().copied()).filter(|_| name.contains('.'))
        {
            format!("did you mean `{}`?", one_line(meant))
        } else {
            continue;
        };
        if seen.insert(name) {
            errors.push(
                Diagnostic::error("settings-placeholder", message)
                    .at(span(*asked_at), "")
                    .hint(hint),
            );
        }
    }
    errors
}
