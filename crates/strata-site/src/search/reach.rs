//! Counts the hosts that get a found value.
//!
//! A host gets a value if some part of its result starts at the same place of the same file. A higher
//! level that repeats the value overrides it too.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_diagnostics::{SourceFile, SourceMap, count};
use strata_lookup::LookupKey;
use strata_value::Origin;

use super::FoundValue;
use crate::AnyFleet;
use crate::model::records::{Field, number};
use crate::model::{HostId, State, parallel};

/// The hosts that a found value concerns.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ValueReach {
    /// The number of hosts that read its file.
    pub readers: usize,
    /// The number of hosts that get it.
    pub hosts: usize,
    /// The number of readers for which another level replaces it.
    pub overridden: usize,
    /// The number of readers whose lookup fails, or is unknown.
    pub undecided: usize,
}

impl ValueReach {
    /// Says for example "2 hosts, overridden for 1".
    pub fn in_words(self, noun: &str) -> String {
        let mut words = count(self.hosts, noun);
        if self.overridden > 0 {
            let _ = write!(words, ", overridden for {}", self.overridden);
        }
        if self.undecided > 0 {
            let _ = write!(words, ", unknown for {}", self.undecided);
        }
        words
    }

    /// Returns `readers` and `hosts`, and `undecided` if there are any such hosts.
    pub fn fields(self) -> Vec<Field> {
        let mut fields = vec![("readers", number(self.readers)), ("hosts", number(self.hosts))];
        if self.undecided > 0 {
            fields.push(("undecided", number(self.undecided)));
        }
        fields
    }

    /// Returns the reach of each value. Each key gets the merge of the code that reads it.
    pub fn of_all(fleet: &dyn AnyFleet, values: &[FoundValue]) -> Vec<Self> {
        let mut readers = HashMap::new();
        let mut positions_by_key: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        for (position, found) in values.iter().enumerate() {
            let path = found.location.file.as_str();
            let of_file = || fleet.file(path).map_or_default(|file| file.readers());
            readers.entry(path).or_insert_with(of_file);
            positions_by_key.entry(found.key).or_default().push(position);
        }
        let keys = Vec::from_iter(positions_by_key);
        let counted = parallel::map(&keys, |(key, positions)| {
            let of_key: Vec<_> = positions.iter().map(|position| &values[*position]).collect();
            reach_in_key(fleet, key, &of_key, &readers)
        });

        let mut all = vec![Self::default(); values.len()];
        for ((_, positions), of_key) in keys.iter().zip(counted) {
            for (position, reach) in positions.iter().zip(of_key) {
                all[*position] = reach;
            }
        }
        all
    }
}

/// Returns the reach of some `values` of one root key. `readers` has the hosts of each file, in ascending order.
fn reach_in_key(
    fleet: &dyn AnyFleet,
    key: &str,
    values: &[&FoundValue],
    readers: &HashMap<&str, Vec<HostId>>,
) -> Vec<ValueReach> {
    let mut all = vec![ValueReach::default(); values.len()];
    // For each file, the positions of the values by their offset and their resolved string.
    let mut by_file: HashMap<&str, HashMap<_, Vec<usize>>> = HashMap::new();
    for (position, found) in values.iter().enumerate() {
        let text = if found.is_resolved { found.written.as_str().map(str::to_owned) } else { None };
        let by_place = by_file.entry(&found.location.file).or_default();
        by_place.entry((found.offset, text)).or_default().push(position);
    }

    let question = fleet.ask_as_code_does(&LookupKey::root_only(key));
    let mut undecided = Vec::new();
    for hosts in question.groups() {
        let value = match question.state(hosts[0]) {
            State::Value(value) => value,
            State::Missing => continue,
            State::Unknown | State::Failed(_) => {
                undecided.extend(hosts);
                continue;
            }
        };
        let mut reached: Vec<usize> = Vec::new();
        value.visit(&mut |_, part| {
            let Some((file, offset)) = place_of(part.origin(), fleet.sources(hosts[0])) else {
                return;
            };
            let Some(by_place) = by_file.get(file.name()) else { return };
            for text in [None, part.as_str()] {
                reached.extend(
                    by_place.get(&(Some(offset), text.map(str::to_owned))).into_iter().flatten(),
                );
            }
        });
        reached.sort_unstable();
        reached.dedup();
        for position in reached {
            all[position].hosts += hosts.len();
        }
    }

    for (found, reach) in values.iter().zip(&mut all) {
        let readers = &readers[found.location.file.as_str()];
        reach.readers = readers.len();
        reach.undecided =
            undecided.iter().filter(|host| readers.binary_search(host).is_ok()).count();
        // The other readers of a token may just resolve it to another string, so they do not count as overridden.
        if !found.is_resolved {
            reach.overridden = reach.readers.saturating_sub(reach.hosts + reach.undecided);
        }
    }
    all
}

/// Returns an origin's file, and its offset there. Equal places may differ in their origins, because
/// each stack and each environment has its own copy of a file.
pub(super) fn place_of(origin: Origin, sources: &SourceMap) -> Option<(Arc<SourceFile>, u32)> {
    let address = origin.address()?;
    let file = sources.file_at(address)?;
    let offset = address - file.base();
    Some((file, offset))
}
