//! Reads from the facts of hosts: the name of a host, and which facts there are.

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_lookup::{Facts, UnknownFact};
use strata_value::{Key, Map};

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

fn string_at<'m>(map: &'m Map, name: &str) -> Option<&'m str> {
    map.get(Key::new(name))?.as_str()
}

/// Returns the error for a host whose [source](strata_lookup::FactSource) does not know a fact.
pub fn unknown_fact(host: &str, unknown: UnknownFact) -> Diagnostic {
    if unknown == UnknownFact::default() {
        return facts_changed(host);
    }
    Diagnostic::error("io", format!("cannot read a fact of `{host}`: {}", unknown.reason()))
        .hint(unknown.help())
}

/// Returns the error for a host whose [source](strata_lookup::FactSource) no longer has a fact.
pub fn facts_changed(host: &str) -> Diagnostic {
    Diagnostic::error("io", format!("the facts of `{host}` changed while they were being read"))
        .hint("try again, or use a copy of the facts")
}

/// Whether some host has a fact with this name, or may.
pub(crate) fn have_fact(hosts: &[Facts], name: Key) -> bool {
    hosts.iter().any(|host| may_have_fact(host, &[name]))
}

pub(super) fn may_have_fact(host: &Facts, path: &[Key]) -> bool {
    let Some((name, above)) = path.split_last() else { return true };
    match host.along(&[path.to_vec()]) {
        Ok(facts) => map_at(&facts, above).is_some_and(|map| map.get(*name).is_some()),
        // An unknown fact may be there.
        Err(_) => true,
    }
}

/// Finds the first step of a path that a host lacks. Returns its position, if the host has a similar name there.
pub(super) fn similar_fact(host: &Facts, path: &[Key]) -> Option<(usize, &'static str)> {
    let depth = (0..path.len()).find(|&depth| !may_have_fact(host, &path[..=depth]))?;
    let above: Vec<_> = path[..depth].iter().filter_map(|step| step.as_str()).collect();
    let names = fact_names(std::slice::from_ref(host), &above);
    Some((depth, did_you_mean(path[depth].as_str()?, names)?))
}

/// Takes a few hosts from all over a list, because hosts with the same role have similar names.
fn spread<T>(hosts: &[T]) -> impl Iterator<Item = &T> {
    const MAX_HOSTS: usize = 8;
    hosts.iter().step_by(hosts.len().div_ceil(MAX_HOSTS).max(1))
}

/// Lists the names in the map at a path into the facts of a few hosts.
pub fn fact_names(hosts: &[Facts], path: &[&str]) -> BTreeSet<&'static str> {
    let path: Vec<_> = path.iter().map(|name| Key::new(name)).collect();
    let mut names = BTreeSet::new();
    for host in spread(hosts) {
        // A sample knows only some of its facts.
        let facts = host.along(std::slice::from_ref(&path)).unwrap_or_else(|_| host.values.clone());
        let Some(map) = map_at(&facts, &path) else { continue };
        for entry in map {
            names.extend(entry.key.as_str());
        }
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
