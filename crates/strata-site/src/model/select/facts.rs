//! Small questions about facts, for selections, tests and completion: the name of a host, and which facts exist.

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_lookup::facts::string_at;
use strata_lookup::{Facts, UnknownFact};
use strata_value::{Key, Map};

use crate::model::sample::known::value_along;

/// Returns the name to show for a host. For facts without a name, it comes from the facts.
pub fn host_name(host: &Facts) -> &str {
    let facts = &host.values;
    host.name
        .as_deref()
        .or_else(|| string_at(facts, "clientcert"))
        .or_else(|| string_at(facts.get(Key::new("networking"))?.as_map()?, "fqdn"))
        .or_else(|| string_at(facts, "fqdn"))
        .unwrap_or("(unnamed)")
}

/// Returns the error for a host whose [source](strata_lookup::FactSource) does not know a fact.
pub fn unknown_fact(host: &str, unknown: UnknownFact) -> Diagnostic {
    if unknown == UnknownFact::default() {
        let message = format!("the facts of `{host}` changed while they were being read");
        return Diagnostic::error("io", message).hint("try again, or use a copy of the facts");
    }
    Diagnostic::error("io", format!("cannot read a fact of `{host}`: {}", unknown.reason()))
        .hint(unknown.help())
}

/// Whether some host has a fact with this name, or may.
pub(crate) fn have_fact(hosts: &[Facts], name: Key) -> bool {
    hosts.iter().any(|host| may_have_fact(host, &[name]))
}

/// Whether a host has a fact at a path, or cannot tell. The path must not be empty.
pub(super) fn may_have_fact(host: &Facts, path: &[Key]) -> bool {
    let Ok(facts) = host.along(&[path.to_vec()]) else { return true };
    value_along(&facts, path).is_some()
}

/// Finds a misspelled step in a path, as in `os.famly`. Returns its position, and the similar name that the host has.
pub(super) fn similar_fact(host: &Facts, path: &[Key]) -> Option<(usize, &'static str)> {
    let depth = (0..path.len()).find(|&depth| !may_have_fact(host, &path[..=depth]))?;
    let above: Vec<_> = path[..depth].iter().filter_map(|step| step.as_str()).collect();
    let names = fact_names(std::slice::from_ref(host), &above);
    Some((depth, did_you_mean(path[depth].as_str()?, names)?))
}

/// Takes a few hosts from all over a list. Neighbours in the order of names often have the same role, and the same facts.
fn spread<T>(hosts: &[T]) -> impl Iterator<Item = &T> {
    const MAX_HOSTS: usize = 8;
    hosts.iter().step_by(hosts.len().div_ceil(MAX_HOSTS).max(1))
}

/// Lists the names in the map at a path into the facts of a few hosts.
pub fn fact_names(hosts: &[Facts], path: &[&str]) -> BTreeSet<&'static str> {
    let path: Vec<_> = path.iter().map(|name| Key::new(name)).collect();
    let mut names = BTreeSet::new();
    for host in spread(hosts) {
        // A sample knows only some of its facts, so `along` may fail. Then fall back to the values that it has.
        let facts = host.along(std::slice::from_ref(&path)).unwrap_or_else(|_| host.values.clone());
        let Some(map) = map_at(&facts, &path) else { continue };
        names.extend(map.iter().filter_map(|entry| entry.key.as_str()));
    }
    names
}

/// Follows a path through nested maps.
fn map_at<'m>(mut map: &'m Map, path: &[Key]) -> Option<&'m Map> {
    for name in path {
        map = map.get(*name)?.as_map()?;
    }
    Some(map)
}
