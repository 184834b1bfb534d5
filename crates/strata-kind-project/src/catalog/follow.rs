//! Follows variables and secrets into the catalogs of a layered project.

use hashbrown::HashMap;
use strata_diagnostics::Diagnostic;
use strata_files::OldAndNew;
use strata_lookup::Segment;
use strata_manifest::{Configuration, SecretUse};
use strata_site::diff::Diff;
use strata_site::layers::{Evaluation, LayeredFleet, NamedValue, of_hcl};
use strata_site::model::SecretInputs;
use strata_site::secrets::messages::without_values;
use strata_site::secrets::{InputMarker, PublishingFilter, add_used};
use strata_site::{State, parallel};
use strata_value::Value;
use strata_value::secret_content::Tie;

use super::{compile, compile_with, configuration_of, facts_for};

pub(crate) fn evaluate_name(name: &NamedValue<'_>) -> Evaluation {
    let fleet = name.fleet;
    let mut evaluation = Evaluation::default();
    // Resolving a path is slow, and a module may have many instances.
    let mut is_wanted = HashMap::<String, bool>::new();
    let visit = |directory: &str, address: String, value: &Value| {
        if address == name.address
            && *is_wanted.entry_ref(directory).or_insert_with(|| name.is_in(directory))
        {
            evaluation.results.push(State::Value(of_hcl(value)));
        }
        evaluation.add_input(&address, value);
    };
    let failed = |errors: &[Diagnostic]| {
        errors.first().map_or(State::Unknown, |error| {
            State::failed(&without_values(error.clone()).into(), &fleet.sources)
        })
    };
    let Some(mark) = name.mark else {
        match compile(fleet, name.host) {
            Ok(compiled) => compiled.inspection.visit_values(visit),
            Err(failure) if failure.is_opaque() => evaluation.results.push(State::Unknown),
            Err(failure) => evaluation.results.push(failed(&failure.diagnostics)),
        }
        return evaluation;
    };
    if let Some(configuration) = configuration_of(fleet)
        && let Ok(values) = fleet.result(name.host)
        && let Ok(facts) = facts_for(fleet, configuration, name.host)
    {
        configuration.visit_altered_values(&facts, values, mark, InputMarker::mark_files, visit);
    }
    evaluation
}

/// Collects what the changed hosts compute from the hidden values so far.
pub(crate) fn add_computed_secrets(
    filter: &mut PublishingFilter<'_>,
    fleet: &LayeredFleet,
    diff: &Diff,
) {
    let marker = filter.marker();
    let results = parallel::map_deep(&diff.hosts_to_search(fleet.hosts.len(), |_| true), |host| {
        let values = fleet.result(*host).as_ref().ok()?;
        let with_marks = values.map_values(|_, entry| marker.mark(&entry.value));
        if with_marks == *values {
            return None;
        }
        let resources = compile_with(fleet, *host, &with_marks).ok()?.resources;
        Some(
            resources
                .into_iter()
                .map(|resource| Value::map(resource.attributes))
                .collect::<Vec<_>>(),
        )
    });
    for of_host in results.into_iter().flatten() {
        filter.add_computed(&of_host);
    }
}

/// Adds the values of both sides that a configuration uses as secrets, whether or not a host compiles.
pub(crate) fn add_used_secrets(
    configuration: &Configuration,
    fleets: OldAndNew<&LayeredFleet>,
    used: &mut SecretInputs,
) {
    for SecretUse { variable, members, is_whole } in configuration.secret_uses() {
        let name = variable.to_string();
        let segments: Vec<_> = members.into_iter().map(Segment::Name).collect();
        let tie = if is_whole { Tie::Whole } else { Tie::Part };
        for fleet in fleets {
            let layers = fleet.table.layers.iter().filter_map(|layer| layer.values.get(variable));
            let default = fleet.keys.get(name.as_str()).and_then(|key| key.default.as_ref());
            for value in layers.chain(default) {
                add_used(&name, &fleet.as_data(value), (&segments, tie), used);
            }
        }
    }
}
