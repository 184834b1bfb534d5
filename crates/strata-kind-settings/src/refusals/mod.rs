//! Finds the errors that stop a deployment, although Strata can compute all values of the environment.
//!
//! They are values that do not fit their schema, `sops` files that were edited by hand, and Spring placeholders that no
//! file fills any more. A lookup ignores them, and `lint` reports the first two kinds.
//!
//! A diff fails an environment only for an error that the change adds. An older error may be cured by something that
//! Strata does not see, such as `--set`.

mod compiled_schema;
pub(crate) mod schema;
pub(crate) mod sops;

use std::collections::{BTreeMap, BTreeSet};

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean, one_line};
use strata_files::OldAndNew;
use strata_site::diff::tally::Tally;
use strata_site::diff::{Edit, Kind, Ledger, WHOLE_HOST};
use strata_site::layers::LayeredFleet;
use strata_site::layers::diff::LayerComparison;
use strata_site::lint::{Report, Rule, location};
use strata_site::model::hosts::affected;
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
            let (_, hosts) = found.entry(identity).or_insert((error, Vec::new()));
            hosts.push(host);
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
        for layer in fleets.new.table.layers_of(host) {
            let old = fleets.old.table.layers_of(host).find(|old| old.file == layer.file);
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

/// Lists the schema errors that an environment had before the change.
///
/// A new environment inherits those of all old environments with the same schemas.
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

/// Reports the placeholders of Spring that the change breaks.
///
/// No file fills `${DB_HOST}` either, but a run may. So an unfilled placeholder is an error only in these cases:
///
/// * It leads back to itself, and is not named like an environment variable.
/// * The old files filled it.
/// * It looks like a misspelling of one that the old files filled, and that is no longer used.
fn lost_placeholders(fleets: OldAndNew<&LayeredFleet>, host: HostId) -> Vec<Diagnostic> {
    let OldAndNew { old, new } = fleets.map(|fleet| doubts_of(fleet, host));
    let mut defined = BTreeSet::new();
    // The names that the old files did not fill either, and those that are already reported.
    let mut seen = BTreeSet::new();
    for placeholder in &old.placeholders {
        if placeholder.found_at.is_some() && placeholder.filling.is_some() {
            defined.insert(placeholder.name.as_str());
        } else {
            seen.insert(placeholder.name.as_str());
        }
    }
    let mut no_longer_used = defined.clone();
    for placeholder in &new.placeholders {
        no_longer_used.remove(placeholder.name.as_str());
    }
    let mut errors = Vec::new();
    for Placeholder { name, asked_at, found_at, filling } in &new.placeholders {
        if filling.is_some() {
            continue;
        }
        let mut message = format!("no file fills `${{{}}}`", one_line(name));
        let hint = if found_at.is_some() && name.contains(char::is_lowercase) {
            message = format!("`${{{}}}` refers to itself", one_line(name));
            "write the value, or the name of an environment variable such as `${DB_HOST}`"
        } else if defined.contains(name.as_str()) {
            "use the key's new name here, or the name of an environment variable"
        } else if name.contains('.')
            && let Some(meant) = did_you_mean(name, no_longer_used.iter().copied())
        {
            &format!("did you mean `{}`?", one_line(meant))
        } else {
            continue;
        };
        if seen.insert(name) {
            let error = Diagnostic::error("settings-placeholder", message);
            errors.push(error.at(span(*asked_at), "").hint(hint));
        }
    }
    errors
}
