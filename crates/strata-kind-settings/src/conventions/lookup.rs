//! Finds a key in any spelling that its framework accepts, such as `logging:loglevel` for `Logging.LogLevel`.
//!
//! Only Spring and ASP.NET compare names loosely. To *spell* a key is to rewrite the user's key as the files write it.

use strata_diagnostics::Diagnostics;
use strata_lookup::{Dialect, LookupKey, Segment};
use strata_site::layers::{LayerId, LayeredFleet};
use strata_site::model::HostId;
use strata_value::{Key, Map, Value};

use super::Convention;
use super::spellings::{SpellingIndex, split};
use crate::fleet::SettingsForm;

/// The merged values of all environments, in which the user's key is searched.
#[derive(Default)]
pub(crate) struct LooseKeys {
    /// The values of each environment of Spring or ASP.NET.
    results: Vec<(Convention, Map)>,
    /// The values of the other environments. Their root keys are never respelled.
    exact: Vec<Map>,
    spellings: SpellingIndex,
}

/// A key in the spelling of some values.
struct SpelledKey {
    text: String,
    /// Whether the values have all of it, and not just its start.
    is_complete: bool,
}

impl LooseKeys {
    /// Records the result of an environment.
    pub(crate) fn add(
        &mut self,
        convention: Option<Convention>,
        result: &Result<Map, Diagnostics>,
    ) {
        let Ok(values) = result else { return };
        match convention.filter(|convention| convention.has_properties()) {
            Some(convention) => self.results.push((convention, values.clone())),
            None => self.exact.push(values.clone()),
        }
    }

    /// Spells a key like the first environment that has it. Returns `None` if the key stays as it is written.
    pub(crate) fn spell(&self, written: &str) -> Option<String> {
        if self.results.is_empty() {
            return None;
        }
        let key = LookupKey::parse(written, Dialect::Hiera).ok()?;
        // A diff asks for a root key by its bare name, which may have dots. So also try the whole text as a root key.
        let has_root = |values: &Map| {
            values.get(key.root()).is_some() || values.get(Key::new(written)).is_some()
        };
        let is_path = written.contains('[') && !written.contains(['"', '\'']);
        if is_path || self.exact.iter().any(has_root) {
            return None;
        }
        // If an environment has the root key exactly as written, skip those that do not.
        // So Spring's `logging` and ASP.NET's `Logging` stay two keys, and spelling a key again changes nothing.
        let is_exact = self.results.iter().any(|(_, values)| has_root(values));
        let mut partial = None;
        for (convention, values) in &self.results {
            if is_exact && !has_root(values) {
                continue;
            }
            match spell(&key, values, *convention, &self.spellings) {
                Some(found) if found.is_complete => return Some(found.text),
                Some(found) => partial = partial.or(Some(found.text)),
                None => {}
            }
        }
        partial
    }
}

/// Spells as much of a key as some values have, and keeps the rest. Returns `None` if they lack even the root key.
fn spell(
    key: &LookupKey,
    values: &Map,
    convention: Convention,
    spellings: &SpellingIndex,
) -> Option<SpelledKey> {
    let names: Vec<_> = names_in(key).flat_map(|name| split(&name, convention)).collect();
    let (root, mut rest) = spellings.longest_match(values, &names, convention)?;
    let mut segments = vec![quoted(&root.key.to_string())];
    let mut value: &Value = &root.value;
    while let Some((name, after)) = rest.split_first() {
        if let Some(list) = value.as_seq() {
            let Some(element) = name.parse().ok().and_then(|index: usize| list.get(index)) else {
                break;
            };
            segments.push(name.clone());
            value = element;
            rest = after;
        } else if let Some(map) = value.as_map()
            && let Some((entry, after)) = spellings.longest_match(map, rest, convention)
        {
            segments.push(quoted(&entry.key.to_string()));
            value = &entry.value;
            rest = after;
        } else {
            break;
        }
    }
    segments.extend(rest.iter().map(|name| quoted(name)));
    Some(SpelledKey { text: segments.join("."), is_complete: rest.is_empty() })
}

/// Lists the root and the segments of a key as strings.
pub(crate) fn names_in(key: &LookupKey) -> impl Iterator<Item = String> {
    let segments = key.segments().iter().map(|segment| match segment {
        Segment::Name(name) => name.to_string(),
        Segment::Number(number) => number.to_string(),
    });
    std::iter::once(key.root().to_string()).chain(segments)
}

fn quoted(name: &str) -> String {
    let is_word = name.starts_with(char::is_alphabetic)
        && name.chars().all(|c| c.is_alphanumeric() || c == '-' || c == '_');
    match is_word {
        true => name.to_owned(),
        false if name.contains('"') => format!("'{name}'"),
        false => format!("\"{name}\""),
    }
}

pub(crate) fn convention_of(fleet: &LayeredFleet, host: HostId) -> Option<Convention> {
    fleet.form::<SettingsForm>()?.conventions[host as usize]
}

pub(crate) fn convention_of_layer(fleet: &LayeredFleet, layer: LayerId) -> Option<Convention> {
    convention_of(fleet, *fleet.readers[layer].first()?)
}

impl SettingsForm {
    /// Spells a key like `values`, which are the result or a layer of a host. Returns `None` if the root key would change.
    pub(crate) fn spelled_in(
        &self,
        host: HostId,
        values: &Map,
        key: &LookupKey,
    ) -> Option<LookupKey> {
        let convention = self.conventions[host as usize]?;
        if key.is_path() || !convention.has_properties() {
            return None;
        }
        let found = spell(key, values, convention, &self.loose_keys.spellings)?;
        let spelled = LookupKey::parse(&found.text, Dialect::Hiera).ok()?;
        (spelled.root() == key.root()).then_some(spelled)
    }
}
