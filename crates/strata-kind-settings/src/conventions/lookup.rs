//! Finds a key in any spelling that its framework accepts, such as `logging:loglevel` for `Logging.LogLevel`.

use strata_diagnostics::Diagnostics;
use strata_lookup::{Dialect, LookupKey, Segment};
use strata_site::layers::{LayerId, LayeredFleet};
use strata_site::model::HostId;
use strata_value::{Key, Map, Value};

use super::Convention;
use super::spellings::{Spellings, split};
use crate::fleet::SettingsForm;

/// The values in which a key may have another spelling than in a question.
#[derive(Default)]
pub(crate) struct LooseKeys {
    /// The values of each environment that has properties.
    results: Vec<(Convention, Map)>,
    /// The values of the other environments. Their root keys are never respelled.
    exact: Vec<Map>,
    spellings: Spellings,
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

    /// Returns a key as the first environment that has it spells it.
    pub(crate) fn spell(&self, written: &str) -> Option<String> {
        if self.results.is_empty() {
            return None;
        }
        let key = LookupKey::parse(written, Dialect::Hiera).ok()?;
        // A diff asks for a root key by its bare name, which may have dots.
        let has_root = |values: &Map| {
            values.get(key.root()).is_some() || values.get(Key::new(written)).is_some()
        };
        let is_path = written.contains('[') && !written.contains(['"', '\'']);
        if is_path || self.exact.iter().any(has_root) {
            return None;
        }
        // Spring's `logging` and ASP.NET's `Logging` stay two keys, and spelling a key again changes nothing.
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

/// Returns `None` if the values lack even the root key.
fn spell(
    key: &LookupKey,
    values: &Map,
    convention: Convention,
    spellings: &Spellings,
) -> Option<SpelledKey> {
    let mut names = split(&key.root().to_string(), convention);
    for segment in key.segments() {
        match segment {
            Segment::Name(name) => names.extend(split(&name.to_string(), convention)),
            Segment::Number(number) => names.push(number.to_string()),
        }
    }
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
    /// Returns a key as the result or a layer of a host spells it, under its convention. The root key stays.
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
