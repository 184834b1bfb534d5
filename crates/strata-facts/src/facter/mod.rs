//! Facter-compatible names for gathered facts.
//!
//! Puppet hierarchies use `os.family`, while Strata follows Choria CCM and gathers
//! `host.info.platformFamily`. Names and values follow "Facter: Core facts" in the Puppet docs.

mod network;
mod system;

use strata_merge::{Lists, NoLog, Strategy};
use strata_value::{Key, Map, Value};

use crate::families::record;

/// Adds Facter's names to facts that Strata gathered. Existing names win. Facts from other sources
/// are returned unchanged.
pub fn with_facter_names(facts: &Map) -> Map {
    let Some(info) =
        at(facts, &["host", "info"]).filter(|info| info.get(Key::new("platformFamily")).is_some())
    else {
        return facts.clone();
    };
    let names = system::names(facts, info).into_iter().chain(network::names(facts, info));
    let names = record(names.filter(|(_, value)| !value.is_null()));
    let layers = [Value::map(facts.clone()), names];
    let all = strata_merge::merge(&Strategy::Overlay(Lists::Replace), &layers, &mut NoLog);
    // The merge fails only on deeply nested facts, which the caller will report.
    let all = all.ok().flatten();
    all.and_then(|all| all.as_map().cloned()).unwrap_or_else(|| facts.clone())
}

fn at<'f>(facts: &'f Map, path: &[&str]) -> Option<&'f Map> {
    path.iter().try_fold(facts, |map, name| map.get(Key::new(name))?.as_map())
}

fn text<'m>(map: &'m Map, name: &str) -> &'m str {
    map.get(Key::new(name)).and_then(Value::as_str).unwrap_or_default()
}

fn maps<'m>(map: Option<&'m Map>, name: &str) -> impl Iterator<Item = &'m Map> {
    let list = map.and_then(|map| map.get(Key::new(name))?.as_seq());
    list.into_iter().flatten().filter_map(Value::as_map)
}

/// Maps `""` to null, which callers omit.
fn some(text: &str) -> Value {
    if text.is_empty() { Value::NULL } else { Value::string(text) }
}
