//! The saved facts of a site's hosts, which `hosts(…)` lists.
//!
//! Each of 10,000 hosts may ask for its own group, so no call scans all hosts. A filter such as
//! `{ role = "web", site = { city = "oslo" } }` has two conditions. The first call that names a fact builds an
//! index from its values to the hosts. A result is the intersection of one entry of each index, and all calls
//! with the same filter share it.

use std::fmt;
use std::hash::Hash;
use std::sync::{Arc, PoisonError, RwLock};

use hashbrown::HashMap;
use strata_diagnostics::did_you_mean;
use strata_eval::FunctionError;
use strata_value::{Key, Map, Path, Step, Value};

pub(crate) const CODE: &str = "config-hosts";

/// A host, as its file of facts describes it.
#[derive(Clone, PartialEq)]
pub struct SavedHost {
    /// Its name in the site.
    pub name: String,
    /// The file, as messages name it.
    pub file: String,
    /// The result of [`check_facts`](crate::check_facts).
    pub facts: Value,
}

/// All hosts of a site. `Debug` shows only their number, because facts can be private.
pub struct Inventory {
    /// Sorted by name.
    hosts: Vec<SavedHost>,
    indexes: Memo<Path, Index>,
    listings: Memo<Value, Listing>,
}

/// For each value of one fact, the positions of its hosts in ascending order.
type Index = HashMap<Value, Vec<usize>>;

/// The hosts that fit a filter.
pub(crate) struct Listing {
    pub(crate) positions: Vec<usize>,
    /// Their facts, by name.
    pub(crate) value: Value,
}

struct Memo<K, V>(RwLock<HashMap<K, Arc<V>>>);

impl SavedHost {
    /// See the fields.
    pub const fn new(name: String, file: String, facts: Value) -> Self {
        Self { name, file, facts }
    }
}

impl Inventory {
    /// No two hosts may have the same name.
    pub fn new(mut hosts: Vec<SavedHost>) -> Self {
        hosts.sort_by(|a, b| a.name.cmp(&b.name));
        Self { hosts, indexes: Memo(RwLock::default()), listings: Memo(RwLock::default()) }
    }

    /// Sorted by name.
    pub fn hosts(&self) -> &[SavedHost] {
        &self.hosts
    }

    /// Finds a host by its whole name.
    pub fn get(&self, name: &str) -> Option<&SavedHost> {
        let at = self.hosts.binary_search_by(|host| host.name.as_str().cmp(name)).ok()?;
        Some(&self.hosts[at])
    }

    /// `filter` must be known, and have no marks.
    pub(crate) fn list(&self, filter: &Value) -> Result<Arc<Listing>, FunctionError> {
        self.listings.get_or(filter, || {
            let Some(filter) = filter.as_map() else {
                return Err(refused(format!("expected an object, found {}", filter.kind_phrase()))
                    .hint("write `hosts({ role = \"web\" })`, or `hosts({})` for all"));
            };
            let mut conditions = Vec::new();
            add_conditions(filter, &Path::ROOT, &mut conditions)?;
            let positions = self.matching(&conditions)?;
            let hosts = positions.iter().map(|at| &self.hosts[*at]);
            let by_name: Map =
                hosts.map(|host| (Key::text(&host.name), host.facts.clone())).collect();
            Ok(Listing { positions, value: Value::object(by_name) })
        })
    }

    fn matching(&self, conditions: &[(Path, &Value)]) -> Result<Vec<usize>, FunctionError> {
        let mut indexes = Vec::new();
        for (path, _) in conditions {
            indexes.push(self.indexes.get_or(path, || self.index(path))?);
        }
        let mut entries: Vec<&[usize]> = Vec::new();
        for (index, (_, wanted)) in indexes.iter().zip(conditions) {
            entries.push(index.get(*wanted).map_or(&[], Vec::as_slice));
        }
        let Some(shortest) = entries.iter().min_by_key(|entry| entry.len()) else {
            return Ok((0..self.hosts.len()).collect());
        };
        let is_in_all = |at: &usize| entries.iter().all(|entry| entry.binary_search(at).is_ok());
        Ok(shortest.iter().copied().filter(is_in_all).collect())
    }

    /// Fails for a fact that no host has. With a misspelled name, a balancer would lose all of its backends.
    fn index(&self, path: &Path) -> Result<Index, FunctionError> {
        let mut index = Index::new();
        let mut is_known = false;
        for (at, host) in self.hosts.iter().enumerate() {
            let Some(fact) = path.get(&host.facts) else { continue };
            is_known = true;
            // A list has each of its elements, so that a host can be in several groups.
            let values = fact.as_seq().map_or(std::slice::from_ref(fact), |list| &list[..]);
            for value in values {
                let positions = index.entry(value.clone()).or_default();
                if positions.last() != Some(&at) {
                    positions.push(at);
                }
            }
        }
        if is_known { Ok(index) } else { Err(self.unknown_fact(path)) }
    }

    fn unknown_fact(&self, path: &Path) -> FunctionError {
        let mut parent = path.clone();
        let Some(Step::Key(name)) = parent.pop() else { unreachable!("a condition names a fact") };
        let siblings = self.hosts.iter().filter_map(|host| parent.get(&host.facts)?.as_map());
        let mut names: Vec<_> = siblings.flatten().filter_map(|entry| entry.key.as_str()).collect();
        names.sort_unstable();
        names.dedup();
        let error = refused(format!("no host has the fact `{path}`"));
        match did_you_mean(&name.to_string(), names) {
            Some(close) => error.hint(format!("did you mean `{}`?", parent.join(Key::new(close)))),
            None => error.hint("save the facts of such a host, or write `try(hosts(…), {})`"),
        }
    }
}

/// The limit on the depth of values bounds the recursion.
fn add_conditions<'f>(
    filter: &'f Map,
    above: &Path,
    conditions: &mut Vec<(Path, &'f Value)>,
) -> Result<(), FunctionError> {
    for entry in filter {
        let path = above.join(entry.key);
        if let Some(inner) = entry.value.as_map() {
            add_conditions(inner, &path, conditions)?;
        } else if entry.value.is_null() || entry.value.elements().is_some() {
            let found = entry.value.kind_phrase();
            let message = format!("`{path}` must be a string, a number or a bool, not {found}");
            return Err(refused(message).hint("for several values, `merge` the result of each"));
        } else {
            conditions.push((path, &entry.value));
        }
    }
    Ok(())
}

pub(crate) fn refused(message: impl Into<String>) -> FunctionError {
    FunctionError::argument(0, message).code(CODE)
}

impl<K: Clone + Eq + Hash, V> Memo<K, V> {
    /// Two threads may both compute a value. They get equal ones.
    fn get_or(
        &self,
        key: &K,
        compute: impl FnOnce() -> Result<V, FunctionError>,
    ) -> Result<Arc<V>, FunctionError> {
        if let Some(known) = self.0.read().unwrap_or_else(PoisonError::into_inner).get(key) {
            return Ok(Arc::clone(known));
        }
        let value = Arc::new(compute()?);
        let mut all = self.0.write().unwrap_or_else(PoisonError::into_inner);
        all.insert(key.clone(), Arc::clone(&value));
        Ok(value)
    }
}

impl fmt::Debug for Inventory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Inventory({} hosts)", self.hosts.len())
    }
}

impl fmt::Debug for SavedHost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SavedHost").field("name", &self.name).finish_non_exhaustive()
    }
}
