//! A host's facts, and the variables that Puppet derives from them: `facts`, `trusted`,
//! `environment` and the top scope.

use std::fmt;
use std::sync::Arc;

use strata_codec::yaml::{self, Flavor};
use strata_codec::{Document, Limits, json};
use strata_diagnostics::without_bom;
use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceFile, SourceMap};
use strata_value::{Key, Map, Value};

use crate::{FactSource, UnknownFact};

/// The file name that messages use for parsed facts.
const SOURCE_NAME: &str = "<facts>";
/// Bounds the nesting that a dotted fact name creates.
const MAX_SEGMENTS: usize = 64;

/// A host's facts and identity. `Debug` shows only the name, because facts can be private.
///
/// Create it with [`Facts::parse`], from a [`Map`], or from pairs of strings:
///
/// ```
/// use strata_lookup::Facts;
///
/// let facts = Facts::from([("role", "web"), ("os.family", "Debian")]);
/// assert_eq!(facts.values, Facts::parse("{role: web, os: {family: Debian}}")?.values);
/// # Ok::<(), strata_diagnostics::Report>(())
/// ```
#[derive(Clone, Default)]
pub struct Facts {
    /// The facts. Each is available as `%{facts.NAME}` and as `%{::NAME}`.
    ///
    /// A host with a [source](Self::with_source) has more. [`Self::all`] returns them too.
    pub values: Map,
    /// The host's name, for `trusted.certname`. Defaults to the `clientcert` fact.
    pub name: Option<String>,
    /// Certificate data. Overrides the parts of `trusted` that derive from the name or the facts.
    pub trusted: Option<Map>,
    /// The host's environment, used if neither the tree nor a variable names one.
    pub environment: Option<String>,
    certname: Option<String>,
    pub node: Option<Arc<str>>,
    pub source: Option<Arc<dyn FactSource>>,
    variables: Map,
    parameters: Map,
    classes: Map,
    pub warnings: Diagnostics,
}

impl Facts {
    /// Parses one host's facts from JSON or YAML.
    ///
    /// Accepts a plain map (`facter --json`), `{name, values}` (`puppet facts find`),
    /// `{certname, facts}` (an inventory entry) and `{certname, values}`. The `strata-facts` crate reads
    /// the other exports of `PuppetDB`.
    /// Warnings appear in the warnings of the host.
    pub fn parse(text: &str) -> Result<Self, Report> {
        let text = without_bom(text);
        // Origins would be mistaken for addresses in the tree's source map, so values get none.
        // Only a failure is parsed again, to locate it.
        Self::read(&SourceFile::without_place(SOURCE_NAME, text.into())).map_err(|errors| {
            let file = SourceMap::default().add_private(SOURCE_NAME, text.into());
            Report::for_file(Self::read(&file).err().unwrap_or(errors), &file)
        })
    }

    /// Sets the host's name, like `--node`.
    #[must_use]
    pub fn with_name(mut self, name: impl Into<String>) -> Self {
        self.name = Some(name.into());
        self
    }

    /// Sets `trusted.certname`, for a host that goes by another name, such as that of its file.
    #[must_use]
    pub fn with_certname(mut self, certname: impl Into<String>) -> Self {
        self.certname = Some(certname.into());
        self
    }

    /// Chooses the node definition, instead of the certname: by another name, or as `default` or `/pattern/`.
    #[must_use]
    pub fn with_node(mut self, node: &str) -> Self {
        self.node = Some(node.into());
        self
    }

    /// What [`Self::with_node`] has set.
    pub fn node(&self) -> Option<&str> {
        self.node.as_deref()
    }

    /// Whether its source [is a sample](FactSource::sample). Its name is then only for display.
    pub fn is_sample(&self) -> bool {
        self.source.as_ref().is_some_and(|source| source.sample().is_some())
    }

    /// Turns a sample into a host that has only the known facts. Any other host stays as it is.
    #[must_use]
    pub fn without_unknowns(mut self) -> Self {
        let Some(source) = self.source.take_if(|source| source.sample().is_some()) else {
            return self;
        };
        let known = Map::new(
            source
                .sample()
                .into_iter()
                .flatten()
                .filter(|it| it.key.as_str() != Some("trusted"))
                .cloned()
                .collect(),
        );
        self.values = overlay(&known, &self.values);
        self.name =
            self.trusted.as_ref().and_then(|it| string_at(it, "certname")).map(str::to_owned);
        self
    }

    /// Reads the facts that [`Self::values`] lacks from `source`, when a lookup needs them.
    ///
    /// The facts that identify the host move to [`Self::values`] at once.
    pub fn with_source(mut self, source: Arc<dyn FactSource>) -> Result<Self, UnknownFact> {
        if source.sample().is_some() {
            return Ok(Self { source: Some(source), ..self });
        }
        let mut identity = Vec::new();
        for name in ["clientcert", "trusted", "environment"].map(Key::new) {
            if let Some(value) = source.fact(name, &[])? {
                identity.push((name, value));
            }
        }
        self.values = overlay(&Map::from_iter(identity), &self.values);
        self.source = Some(source);
        Ok(self)
    }

    /// Returns all facts, including those of the [source](Self::with_source).
    pub fn all(&self) -> Result<Map, UnknownFact> {
        all_facts(&self.values, self.source.as_deref())
    }

    /// Returns the facts that some paths lead to, such as `[os, family]`. Others may be left out.
    pub fn along(&self, paths: &[Vec<Key>]) -> Result<Map, UnknownFact> {
        let Some(source) = &self.source else { return Ok(self.values.clone()) };
        let mut found = Map::default();
        for path in paths {
            let Some((name, rest)) = path.split_first() else { return self.all() };
            // A shorter path brings the whole map, with its entries in their own order.
            let is_covered = paths.iter().any(|it| it.len() < path.len() && path.starts_with(it));
            if is_covered || self.values.get(*name).is_some() {
                continue;
            }
            if let Some(fact) = source.fact(*name, rest)? {
                found = union(&found, &Map::from_iter([(*name, fact)]));
            }
        }
        Ok(overlay(&found, &self.values))
    }

    /// Whether both share their facts in memory, and are alike in all else. It compares no fact.
    pub fn is_clone_of(&self, other: &Self) -> bool {
        let is_shared = |a: &Map, b: &Map| a.ptr_eq(b) || a.is_empty() && b.is_empty();
        let source = |facts: &Self| facts.source.as_ref().map(|it| Arc::as_ptr(it).cast::<()>());
        self.name == other.name
            && self.certname == other.certname
            && self.node == other.node
            && self.environment == other.environment
            && self.trusted == other.trusted
            && is_shared(&self.values, &other.values)
            && is_shared(&self.variables, &other.variables)
            && self.parameters == other.parameters
            && self.classes == other.classes
            && source(self) == source(other)
    }

    /// Adds top-scope variables, like `--scope`. They shadow facts of the same name.
    ///
    /// Maps named `facts` and `trusted` override individual entries of those variables.
    #[must_use]
    pub fn with_variables(mut self, variables: &Map) -> Self {
        if let Some(facts) = map_at(variables, "facts") {
            self.values = overlay(&self.values, facts);
        }
        self.variables = overlay(&self.variables, variables);
        self
    }

    /// Sets what a node classifier says. Each class has a map of parameters, or null.
    ///
    /// A parameter shadows the fact of its name, but not [variables](Self::with_variables) or `%{facts.…}`.
    #[must_use]
    pub fn with_classification(self, parameters: Map, classes: Map) -> Self {
        Self { parameters, classes, ..self }
    }

    /// The variables from [`Self::with_variables`].
    pub const fn variables(&self) -> &Map {
        &self.variables
    }

    /// The variables that the node classifier sets.
    pub const fn parameters(&self) -> &Map {
        &self.parameters
    }

    /// The classes that the node classifier declares.
    pub const fn classes(&self) -> &Map {
        &self.classes
    }

    /// Whether this describes a host. A question can also be asked without one.
    pub fn is_host(&self) -> bool {
        self.name.is_some() || !self.values.is_empty() || self.source.is_some()
    }

    /// Returns the variable `trusted`, or `None` if the host has neither a name nor a certificate.
    pub fn trusted_variable(&self) -> Option<Value> {
        if self.is_sample() {
            return self.trusted.clone().map(Value::map);
        }
        // `hostname` and `domain` are parts of the name in the certificate.
        let certified = self.trusted.as_ref().and_then(|it| string_at(it, "certname"));
        let given_name = certified.or(self.certname.as_deref()).or(self.name.as_deref());
        let name = given_name.or_else(|| string_at(&self.values, "clientcert"));
        // PuppetDB stores certificate data as a fact. The name wins over it, because one host's
        // facts may stand in for another's.
        let stored = map_at(&self.values, "trusted").map(|stored| {
            let from_name = ["certname", "hostname", "domain"].map(Key::new);
            let kept =
                stored.iter().filter(|entry| name.is_none() || !from_name.contains(&entry.key));
            Map::new(kept.cloned().collect())
        });
        let explicit = map_at(&self.variables, "trusted").cloned();
        let layers = [name.map(trusted_from_name), stored, self.trusted.clone(), explicit];
        layers.into_iter().flatten().reduce(|base, top| overlay(&base, &top)).map(Value::map)
    }

    fn read(file: &SourceFile) -> Result<Self, Diagnostics> {
        let Document { value, warnings, .. } = read_document(file)?;
        let facts = match value.as_seq().map(|hosts| &hosts[..]) {
            // An inventory query returns a list, even for one host.
            Some([host]) => {
                host.as_map().and_then(Self::from_export).filter(|host| host.name.is_some())
            }
            _ if value.is_null() => Some(Self::default()),
            _ => value.as_map().and_then(Self::from_export),
        };
        let facts = facts.ok_or_else(|| {
            Diagnostic::error("facts-host", "expected a map with the facts of one host")
                .at(file.span(0..0), "")
                .hint("use the output of `facter --json`, or read it with the `strata-facts` crate")
        })?;
        Ok(Self { warnings, ..facts })
    }

    fn from_export(map: &Map) -> Option<Self> {
        let named = |name, values| {
            Some(Self::from(map_at(map, values)?.clone()).with_name(string_at(map, name)?))
        };
        let Some(mut facts) = named("certname", "facts").or_else(|| named("certname", "values"))
        else {
            return Some(named("name", "values").unwrap_or_else(|| map.clone().into()));
        };
        facts.trusted = map_at(map, "trusted").cloned();
        facts.environment =
            string_at(map, "environment").filter(|name| !name.is_empty()).map(str::to_owned);
        // A factset looks like an inventory entry, but has a list of records in place of the facts.
        let is_factset =
            ["href", "data"].iter().all(|key| facts.values.get(Key::new(key)).is_some());
        (!is_factset).then_some(facts)
    }
}

impl From<Map> for Facts {
    fn from(values: Map) -> Self {
        Self { values, ..Self::default() }
    }
}

/// Creates string facts. Dots in a name create nested maps, and the last value wins.
impl<const N: usize> From<[(&str, &str); N]> for Facts {
    fn from(pairs: [(&str, &str); N]) -> Self {
        let values = pairs
            .into_iter()
            .fold(Map::default(), |facts, (name, value)| insert(&facts, name, value, MAX_SEGMENTS));
        values.into()
    }
}

impl fmt::Debug for Facts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Facts").field("name", &self.name).finish_non_exhaustive()
    }
}

fn read_document(file: &SourceFile) -> Result<Document, Diagnostics> {
    let limits = Limits::default();
    let as_yaml = || {
        let mut document = yaml::read(file, Flavor::PsychObjects, &limits)?;
        document.warn_of_later_documents("yaml-documents", file);
        Ok(document)
    };
    if !file.text().trim_start().starts_with(['{', '[']) {
        return as_yaml();
    }
    json::read(file, json::Mode::Strict, &limits).or_else(|errors| as_yaml().map_err(|_| errors))
}

fn trusted_from_name(name: &str) -> Map {
    let (hostname, domain) = match name.split_once('.') {
        Some((hostname, domain)) => (hostname, Value::string(domain)),
        None => (name, Value::NULL),
    };
    let entries = [
        ("authenticated", Value::bool(false)),
        ("certname", Value::string(name)),
        ("hostname", Value::string(hostname)),
        ("domain", domain),
        ("extensions", Value::map(Map::default())),
    ];
    entries.into_iter().map(|(key, value)| (Key::new(key), value)).collect()
}

fn insert(map: &Map, name: &str, value: &str, segments: usize) -> Map {
    let (key, value) = match name.split_once('.') {
        Some((key, rest)) if segments > 1 => {
            let inner = map_at(map, key).cloned().unwrap_or_default();
            (key, Value::map(insert(&inner, rest, value, segments - 1)))
        }
        _ => (name, Value::string(value)),
    };
    overlay(map, &Map::from_iter([(Key::new(key), value)]))
}

pub fn all_facts(values: &Map, source: Option<&dyn FactSource>) -> Result<Map, UnknownFact> {
    match source {
        Some(source) => Ok(overlay(&source.all()?, values)),
        None => Ok(values.clone()),
    }
}

/// Joins two excerpts of the same facts.
fn union(first: &Map, second: &Map) -> Map {
    let joined = second.map_values(|_, entry| {
        match (first.get(entry.key).and_then(Value::as_map), entry.value.as_map()) {
            (Some(a), Some(b)) => Value::map(union(a, b)),
            _ => entry.value.clone(),
        }
    });
    overlay(first, &joined)
}

pub fn overlay(base: &Map, top: &Map) -> Map {
    base.iter().chain(top).map(|entry| (entry.key, entry.value.clone())).collect()
}

fn map_at<'m>(map: &'m Map, key: &str) -> Option<&'m Map> {
    map.get(Key::new(key))?.as_map()
}

pub fn string_at<'m>(map: &'m Map, key: &str) -> Option<&'m str> {
    map.get(Key::new(key))?.as_str()
}
