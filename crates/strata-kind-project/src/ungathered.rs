//! Finds the layers that a host may read in a real run, although its saved facts select none of them.
//!
//! Each run gathers built-in facts such as `facts.host.info.os`. If a level has one in its path and the saved facts of
//! a host lack it, then any layer of that level may apply. A lookup doubts the keys of those layers, and a diff shows
//! their changes.

use std::sync::LazyLock;

use strata_site::layers::{Layer, LayeredFleet, Level, Table};
use strata_site::model::Cause;
use strata_site::{AnyFleet as _, Doubt, HostId};
use strata_value::Key;

use crate::document::DocumentForm;

/// The facts that each run gathers, such as `facts.host.info`.
static GATHERED: LazyLock<Vec<String>> = LazyLock::new(|| {
    strata_facts::built_in_facts().iter().map(|name| format!("facts.{name}")).collect()
});

/// Names a gathered fact that a level reads, and that a host lacks.
pub(crate) fn lacking_fact<'l>(
    fleet: &LayeredFleet,
    level: &'l Level,
    host: HostId,
) -> Option<&'l str> {
    let is_gathered = |variable: &str| {
        let mut rests = GATHERED.iter().filter_map(|name| variable.strip_prefix(name.as_str()));
        rests.any(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let mut variables = level.variables.iter().map(String::as_str);
    variables.find(|variable| is_gathered(variable) && fleet.variable(host, variable).is_none())
}

/// Lists the layers that a level can name. It may be the level of another revision.
pub(crate) fn possible_layers<'f>(
    fleet: &'f LayeredFleet,
    level: &'f Level,
) -> impl Iterator<Item = &'f Layer> {
    let Table { levels, layers, .. } = &fleet.table;
    let is_document = fleet.form::<DocumentForm>().is_some();
    let start = level.template.split(['$', '{']).next().unwrap_or_default();
    let end = level.template.rsplit('}').next().unwrap_or_default();
    layers.iter().filter(move |layer| {
        if !is_document {
            return levels[layer.level].template == level.template;
        }
        // The sections of a document belong to no level, so only their names can tell.
        let is_fixed = levels.iter().any(|other| other.template == layer.name);
        !is_fixed && layer.name.starts_with(start) && layer.name.ends_with(end)
    })
}

/// Returns a doubt if one of the layers that a host may read has the root key.
pub(crate) fn doubts(fleet: &LayeredFleet, host: HostId, key: Key) -> Vec<Doubt> {
    for level in &fleet.table.levels {
        if lacking_fact(fleet, level, host).is_some()
            && possible_layers(fleet, level).any(|layer| layer.values.get(key).is_some())
        {
            return vec![Doubt::of(Cause::MissingFact)];
        }
    }
    Vec::new()
}
