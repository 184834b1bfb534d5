//! Follows the values of a layered project into its configuration: what a name evaluates to, and which values it uses as secrets.

use hashbrown::HashMap;
use strata_files::OldAndNew;
use strata_lookup::Segment;
use strata_manifest::{Configuration, SecretUse};
use strata_site::State;
use strata_site::layers::{LayeredFleet, NamedValue};
use strata_site::model::SecretInputs;
use strata_site::secrets::add_used;
use strata_site::secrets::messages::without_values;
use strata_value::secret_content::Tie;

use super::compile;

/// Returns the value of a name such as `local.url` for one host, once for each instance of its module.
///
/// If the host does not compile, the only item is its failure.
pub(crate) fn evaluate_name(name: &NamedValue<'_>) -> Vec<State> {
    let compiled = match compile(name.fleet, name.host) {
        Ok(compiled) => compiled,
        Err(failure) if failure.is_opaque() => return vec![State::Unknown],
        Err(mut failure) => {
            let first_error = without_values(failure.diagnostics.swap_remove(0));
            return vec![State::failed(&first_error.into(), &name.fleet.sources)];
        }
    };
    let mut states = Vec::new();
    // Remember the answer for each directory: resolving a path is slow, and a module may have many instances.
    let mut is_wanted = HashMap::<String, bool>::new();
    compiled.inspection.visit_values(|directory, address, value| {
        if address == name.address
            && *is_wanted.entry_ref(directory).or_insert_with(|| name.is_in(directory))
        {
            states.push(NamedValue::state_of(value, compiled.inspection.trail()));
        }
    });
    states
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
