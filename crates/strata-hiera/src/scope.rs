//! The variables available to interpolation.

use std::sync::Arc;

use strata_lookup::dig::dig;
use strata_lookup::dotted_key::{Part, has_special, split};
use strata_lookup::facts::{all_facts, overlay, string_at};
use strata_lookup::{Dialect, FactSource, Facts, Segment, UnknownFact};
use strata_value::{Key, Map, Value};

use crate::main_manifest::Assignments;
use crate::{Assignment, Interpreter, MainManifest};

/// The variables that `%{…}` can read. Implement it to supply variables from your own data.
pub trait Scope: Send + Sync {
    /// Returns a top-level variable. The name has no leading `::` and is not split at dots.
    fn variable(&self, name: &str) -> Option<Value>;

    /// Like [`Self::variable`], for a caller that only follows `path` into the value.
    ///
    /// The maps on the way may lack their other entries, which saves reading them.
    fn variable_along(&self, name: &str, _path: &[Segment]) -> Option<Value> {
        self.variable(name)
    }

    /// Like [`Self::variable_along`], for a name with a leading `::`, which skips the scopes of classes and nodes.
    fn top_variable(&self, name: &str, path: &[Segment]) -> Option<Value> {
        self.variable_along(name, path)
    }

    /// Lists keys of the map that a reference gives, to suggest one. It need not list all.
    fn names_in(&self, reference: &str) -> Vec<&str> {
        keys_of(self.lookup(reference).as_ref().and_then(Value::as_map))
    }

    /// Whether it is known what a reference gives, even if that is nothing.
    ///
    /// The token of an unknown variable stays in its string, which is marked
    /// [`UNKNOWN`](crate::types::UNKNOWN). This is meant for [`index`](crate::index).
    fn knows(&self, _reference: &str) -> bool {
        true
    }

    /// Whether a reference is [unknown](Self::knows) because reading its fact has failed.
    ///
    /// A token that has it is an error.
    fn cannot_read(&self, _reference: &str) -> bool {
        false
    }

    /// Says why it [cannot read](Self::cannot_read) a reference.
    fn why_unreadable(&self, _reference: &str) -> UnknownFact {
        UnknownFact::default()
    }

    /// Returns what the main manifest does with the variable of a reference, if the host lacks it otherwise.
    fn assignment(&self, _reference: &str) -> Option<Assignment> {
        None
    }

    /// Returns an [unknown](crate::types::UNKNOWN) string for a key that a token does not find, if data that is out of
    /// sight may have it.
    fn unseen_value(&self, _key: &str) -> Option<Value> {
        None
    }

    /// Runs the site's own backends for this host, instead of [the tree's](crate::Tree::with_interpreter).
    fn interpreter(&self) -> Option<&dyn Interpreter> {
        None
    }

    /// Resolves a reference as written in `%{…}`, such as `facts.os.name` or `::role`.
    ///
    /// The default follows go-hiera's interpolation guide: it digs through maps by key and lists by
    /// index, ignores a leading `::`, and allows quoted segments. A missing or invalid step gives
    /// `None`.
    fn lookup(&self, reference: &str) -> Option<Value> {
        if !has_special(reference) && !reference.starts_with("::") {
            return self.variable(reference);
        }
        let (root, segments) = root_and_segments(reference)?;
        let root = if reference.starts_with("::") {
            self.top_variable(root, &segments)?
        } else {
            self.variable_along(root, &segments)?
        };
        if segments.is_empty() {
            return Some(root);
        }
        dig(&root, &segments, Dialect::Hiera).ok().flatten()
    }
}

/// A scope backed by a map.
#[derive(Clone)]
pub struct MapScope {
    variables: Map,
    /// The variables that `variables` does not override. Sharing them keeps a scope cheap to build.
    facts: Option<Map>,
    /// Has the facts that `facts` lacks.
    source: Option<Arc<dyn FactSource>>,
    /// Has the variables that all of the above lack.
    code: Option<Arc<Assignments>>,
    node: Option<Arc<str>>,
}

impl MapScope {
    /// Creates a scope with exactly these variables, which usually include `facts` and `trusted`.
    pub fn new(variables: Map) -> Self {
        Self { variables, facts: None, source: None, code: None, node: None }
    }

    /// Lists the names of its variables, and of the facts that need not be fetched for that.
    pub fn variable_names(&self) -> Vec<&str> {
        let of_source = self.source.as_ref().map_or_default(|it| it.names());
        [of_source, keys_of(self.facts.as_ref()), keys_of(Some(&self.variables))].concat()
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
        Self { facts: Some(facts.clone()), ..Self::new(all.into_iter().collect()) }
    }

    /// Returns the length and the kind of the longest part of `a.b.c` that is defined: `a.b` or `a`.
    pub fn defined_prefix(&self, reference: &str) -> Option<(usize, &'static str)> {
        // A prefix such as `facts` would read far more than the whole reference does.
        let excerpt = self.source.as_ref().and_then(|_| self.excerpt(reference));
        let scope = excerpt.as_ref().unwrap_or(self);
        let mut dots = reference.rmatch_indices('.');
        dots.find_map(|(at, _)| Some((at, scope.lookup(&reference[..at])?.kind_name())))
    }

    pub(crate) fn with_source(
        self,
        source: Option<Arc<dyn FactSource>>,
        node: Option<Arc<str>>,
    ) -> Self {
        Self { source, node, ..self }
    }

    /// See [`Facts::node`](strata_lookup::Facts::node).
    pub fn node(&self) -> Option<&str> {
        self.node.as_deref()
    }

    /// See [`Facts::is_sample`](strata_lookup::Facts::is_sample).
    pub fn is_sample(&self) -> bool {
        self.source.as_ref().is_some_and(|source| source.sample().is_some())
    }

    /// Whether both are samples that know the same facts and variables.
    pub fn is_same_sample(&self, other: &Self) -> bool {
        let (Some(source), Some(other_source)) = (&self.source, &other.source) else {
            return false;
        };
        source.sample().is_some()
            && source.sample() == other_source.sample()
            && (&self.variables, &self.facts, &self.node)
                == (&other.variables, &other.facts, &other.node)
    }

    /// Returns the scope without the variables of the main manifest.
    #[must_use]
    pub fn without_code(&self) -> Self {
        Self { code: None, ..self.clone() }
    }

    pub(crate) fn with_code(self, manifest: Arc<dyn MainManifest>) -> Self {
        Self { code: Some(Arc::new(Assignments::new(manifest))), ..self }
    }

    fn get(&self, name: &str, path: &[Segment], is_top: bool) -> Option<Value> {
        match self.read(name, path) {
            Ok(Some(value)) => Some(value),
            Err(_) if !self.is_sample() => None,
            _ => self.code.as_ref()?.get(self, Key::new(name), is_top)?.value.ok(),
        }
    }

    /// Says why the source does not know the fact of a reference.
    fn failure(&self, reference: &str) -> Option<UnknownFact> {
        self.source.as_ref()?;
        let (root, path) = root_and_segments(reference)?;
        self.read(root, &path).err()
    }

    /// Returns a scope that has only what one reference reads.
    fn excerpt(&self, reference: &str) -> Option<Self> {
        let (root, segments) = root_and_segments(reference)?;
        let variable = self.variable_along(root, &segments).map(|value| (Key::new(root), value));
        Some(Self::new(variable.into_iter().collect()))
    }

    fn read(&self, name: &str, path: &[Segment]) -> Result<Option<Value>, UnknownFact> {
        if name == "facts"
            && let (Some(values), Some(source)) = (&self.facts, &self.source)
        {
            let Some((Segment::Name(first), rest)) = path.split_first() else {
                return Ok(Some(Value::map(all_facts(values, Some(&**source))?)));
            };
            let entry = self.fact(*first, rest)?.map(|fact| (*first, fact));
            return Ok(Some(Value::map(entry.into_iter().collect::<Map>())));
        }
        let name = Key::new(name);
        match self.variables.get(name) {
            Some(value) => Ok(Some(value.clone())),
            None => self.fact(name, path),
        }
    }

    fn fact(&self, name: Key, path: &[Segment]) -> Result<Option<Value>, UnknownFact> {
        if let Some(value) = self.facts.as_ref().and_then(|facts| facts.get(name)) {
            return Ok(Some(value.clone()));
        }
        let Some(source) = &self.source else { return Ok(None) };
        // A number may index a list, so the value that it applies to is read whole.
        let keys = path.iter().map_while(|segment| match segment {
            Segment::Name(key) => Some(*key),
            Segment::Number(_) => None,
        });
        source.fact(name, &keys.collect::<Vec<_>>())
    }
}

impl Scope for MapScope {
    fn variable(&self, name: &str) -> Option<Value> {
        self.variable_along(name, &[])
    }

    fn variable_along(&self, name: &str, path: &[Segment]) -> Option<Value> {
        self.get(name, path, false)
    }

    fn top_variable(&self, name: &str, path: &[Segment]) -> Option<Value> {
        self.get(name, path, true)
    }

    fn assignment(&self, reference: &str) -> Option<Assignment> {
        let code = self.code.as_ref()?;
        let (name, path) = root_and_segments(reference)?;
        match self.read(name, &path) {
            Ok(Some(_)) => None,
            Err(_) if !self.is_sample() => None,
            _ => code.get(self, Key::new(name), reference.starts_with("::")),
        }
    }

    fn names_in(&self, reference: &str) -> Vec<&str> {
        match &self.source {
            Some(source) if reference.trim_start_matches("::") == "facts" => {
                [source.names(), keys_of(self.facts.as_ref())].concat()
            }
            _ => keys_of(self.lookup(reference).as_ref().and_then(Value::as_map)),
        }
    }

    fn knows(&self, reference: &str) -> bool {
        self.failure(reference).is_none()
            || self.assignment(reference).is_some_and(|it| it.value.is_ok())
    }

    fn cannot_read(&self, reference: &str) -> bool {
        !self.is_sample() && self.failure(reference).is_some()
    }

    fn why_unreadable(&self, reference: &str) -> UnknownFact {
        self.failure(reference).unwrap_or_default()
    }
}

/// Reads a variable whose name may have a leading `::`.
pub(crate) fn read(scope: &dyn Scope, name: &str, path: &[Segment]) -> Option<Value> {
    match name.strip_prefix("::") {
        Some(name) => scope.top_variable(name, path),
        None => scope.variable_along(name, path),
    }
}

/// Splits `::facts.os.name` into `facts` and the steps after it. Returns `None` if it is malformed.
fn root_and_segments(reference: &str) -> Option<(&str, Vec<Segment>)> {
    let reference = reference.trim_prefix("::");
    if !has_special(reference) {
        return Some((reference, Vec::new()));
    }
    let mut parts = split(reference).ok()?.into_iter();
    let (Part::Text(root) | Part::Number(_, root)) = parts.next()?;
    Some((root, parts.map(Part::segment).collect()))
}

fn keys_of(map: Option<&Map>) -> Vec<&'static str> {
    map.into_iter().flatten().filter_map(|entry| entry.key.as_str()).collect()
}

pub(crate) fn of_facts(facts: &Facts, environment: Option<&str>, dialect: Dialect) -> MapScope {
    // Every host is in an environment. A question without a host need not be.
    let default = if facts.is_host() || dialect.is_puppet() { Some("production") } else { None };
    // Puppet ignores a fact of this name.
    let of_fact = if dialect.is_puppet() { None } else { string_at(&facts.values, "environment") };
    let environment = environment
        .or_else(|| string_at(facts.variables(), "environment"))
        .or(facts.environment.as_deref())
        .or(of_fact)
        .or(default);
    let variables = overlay(facts.parameters(), facts.variables());
    let trusted = if facts.is_sample() { None } else { facts.trusted_variable() };
    MapScope::of_node(&facts.values, &variables, trusted, environment)
        .with_source(facts.source.clone(), facts.node.clone())
}
