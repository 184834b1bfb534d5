//! The variables available to interpolation.

use strata_value::{Key, Map, Value};

use crate::dialect::Dialect;
use crate::lookup::dig::dig;
use crate::lookup::dotted_key::{Part, has_special, split};

/// The variables that `%{…}` can read. Implement it to supply variables from your own data.
pub trait Scope: Send + Sync {
    /// Returns a top-level variable. The name has no leading `::` and is not split at dots.
    fn variable(&self, name: &str) -> Option<Value>;

    /// Whether it is known what a reference gives, even if that is nothing.
    ///
    /// The token of an unknown variable stays in its string, which is marked
    /// [`UNKNOWN`](crate::types::UNKNOWN). This is meant for [`index`](crate::index).
    fn knows(&self, _reference: &str) -> bool {
        true
    }

    /// Resolves a reference as written in `%{…}`, such as `facts.os.name` or `::role`.
    ///
    /// The default follows the Hiera page: it digs through maps by key and lists by index, ignores
    /// a leading `::`, and allows quoted segments. A missing or invalid step gives `None`.
    fn lookup(&self, reference: &str) -> Option<Value> {
        let reference = reference.strip_prefix("::").unwrap_or(reference);
        if !has_special(reference) {
            return self.variable(reference);
        }
        let parts = split(reference).ok()?;
        let (root, rest) = parts.split_first()?;
        let root = match root {
            Part::Text(text) | Part::Number(_, text) => self.variable(text)?,
        };
        let segments: Vec<_> = rest.iter().map(|part| part.segment()).collect();
        dig(&root, &segments, Dialect::Hiera).ok().flatten()
    }
}

/// A scope backed by a map.
#[derive(Clone)]
pub struct MapScope {
    variables: Map,
    /// The variables that `variables` does not override. Sharing them keeps a scope cheap to build.
    facts: Option<Map>,
}

impl MapScope {
    /// Creates a scope with exactly these variables, which usually include `facts` and `trusted`.
    pub fn new(variables: Map) -> Self {
        Self { variables, facts: None }
    }

    /// Builds Puppet's top scope, in which each fact is also a variable.
    ///
    /// `variables` override facts of the same name. `facts`, `trusted`, `environment` and
    /// `server_facts.environment` override both.
    pub fn of_node(
        facts: &Map,
        variables: &Map,
        trusted: Option<Value>,
        environment: Option<&str>,
    ) -> Self {
        let mut all: Vec<(Key, Value)> = Vec::with_capacity(variables.len() + 4);
        all.extend(variables.iter().map(|e| (e.key, e.value.clone())));
        all.push((Key::new("facts"), Value::map(facts.clone())));
        if let Some(trusted) = trusted {
            all.push((Key::new("trusted"), trusted));
        }
        if let Some(environment) = environment {
            let entry = (Key::new("environment"), Value::string(environment));
            let given = variables.get(Key::new("server_facts")).and_then(Value::as_map);
            let server_facts = given.into_iter().flatten().map(|e| (e.key, e.value.clone()));
            let server_facts: Map = server_facts.chain([entry.clone()]).collect();
            all.extend([entry, (Key::new("server_facts"), Value::map(server_facts))]);
        }
        Self { variables: all.into_iter().collect(), facts: Some(facts.clone()) }
    }
}

impl Scope for MapScope {
    fn variable(&self, name: &str) -> Option<Value> {
        let name = Key::new(name);
        self.variables.get(name).or_else(|| self.facts.as_ref()?.get(name)).cloned()
    }
}
