//! What the evaluator needs to know about a host and its data.

use strata_diagnostics::Diagnostics;
use strata_value::{Key, Map, Origin, Value};

/// A host, with its facts and its Hiera data. Any value may be [opaque](crate::opaque), or marked [`SECRET`](crate::SECRET).
pub trait Host {
    /// The name that node definitions match.
    fn name(&self) -> &str;

    /// Chooses the node definition: a name, `default`, or a `/pattern/` as it is written. `None` is unknown.
    fn node(&self) -> Option<&str> {
        Some(self.name())
    }

    /// Whether it stands for all hosts that have its variables. Code that assigns one of them does not change it.
    fn is_sample(&self) -> bool {
        false
    }

    /// Whether it is a sample with made-up facts. Its catalog then [goes on after an error](crate::Catalog::tolerated_errors).
    fn is_typical(&self) -> bool {
        false
    }

    /// Whether its catalog is to list its [hazards](crate::Hazard). That rules out replays.
    fn notes_hazards(&self) -> bool {
        false
    }

    /// Whether only the agents before Puppet 8 send a fact.
    fn is_legacy_fact(&self, _name: Key) -> bool {
        false
    }

    /// Says what to write instead of a [legacy fact](Self::is_legacy_fact).
    fn replacement_of_fact(&self, _name: Key) -> Option<String> {
        None
    }

    /// Returns a top-scope variable that no code sets, such as a fact, `facts`, `trusted` or `environment`.
    ///
    /// The caller only follows `path` into the value, so the maps on the way may lack their other entries.
    fn variable(&self, name: Key, path: &[Key]) -> Option<Value>;

    /// Returns a value that stands for all facts, for code that may read any. Two hosts must not share it unless they share their facts.
    fn identity_of_facts(&mut self) -> Value {
        self.variable(Key::new("facts"), &[]).unwrap_or(Value::NULL)
    }

    /// Lists names that [`Self::variable`] has, without reading them. It may leave out any fact.
    fn variable_names(&self) -> Vec<&str> {
        Vec::new()
    }

    /// Lists the classes that a node classifier declares, with their parameters.
    fn classes(&self) -> Vec<(String, Map)> {
        Vec::new()
    }

    /// Whether the global `hiera.yaml` has version 3.
    fn has_hiera_3(&self) -> bool {
        false
    }

    /// Whether the content of a file is a secret, such as a private key.
    fn is_secret(&self, _content: &str) -> bool {
        false
    }

    /// Whether the name of a parameter or a variable suggests that its value is a secret. The answer is the same for all hosts.
    fn is_guessed(&self, _name: Key, _value: &Value) -> bool {
        false
    }

    /// Whether a text has a name whose value may be a secret.
    fn may_name_secret(&self, _text: &str) -> bool {
        false
    }

    /// Returns an opaque value if data that is out of sight may have a key that the code cannot do without.
    fn unseen_value(&self, _key: &str) -> Option<Value> {
        None
    }

    /// Looks up a key. Paths and tokens read `variables` first, and then those of [`Self::variable`].
    fn lookup(
        &mut self,
        question: Question<'_>,
        variables: &dyn Variables,
    ) -> Result<Found, Diagnostics>;
}

/// What code asks Hiera.
#[derive(Clone, Copy, Debug)]
pub struct Question<'q> {
    /// It may have dots that dig into the value.
    pub key: &'q str,
    /// The name of a strategy, or a map of options. `None` leaves it to `lookup_options`.
    pub merge: Option<&'q Value>,
    /// Whether a function of Hiera 3 asks, such as `hiera_hash`.
    pub is_legacy: bool,
    /// The key again, if the last question was for another parameter of its class. No variable has changed since.
    pub sibling: Option<Key>,
    /// A backend asks for this value with its tokens resolved. The key is then empty.
    pub tokens: Option<&'q Value>,
}

impl<'q> Question<'q> {
    pub(crate) const fn plain(key: &'q str) -> Self {
        Self { key, merge: None, is_legacy: false, sibling: None, tokens: None }
    }
}

/// The variables that code has set, as the caller of a lookup sees them.
pub trait Variables: Sync {
    /// Returns a variable such as `port`, `web::port` or, with `is_top`, `::port`.
    fn get(&self, name: &str, is_top: bool) -> Option<Value>;

    /// Returns the class that asks, and its module. Hiera 3 has variables for them.
    fn caller(&self) -> (&str, &str);

    /// Returns the reply of a level's function. With `None`, the lookup must stop with any error.
    /// The evaluator then runs the function, and asks again.
    fn backend_reply(&self, _call: BackendCall) -> Option<BackendReply> {
        Some(BackendReply::Absent)
    }
}

/// The result of [`Host::lookup`].
#[derive(Debug, Default)]
pub struct Found {
    /// `None` if no level has the key.
    pub value: Option<Value>,
    /// The keys that tokens in the data looked up, each with whether it was found.
    pub nested: Vec<(String, bool)>,
    /// For an opaque value, a list of all that it may be chosen or merged from, if that is known.
    pub bound: Option<Value>,
    /// The number of elements that the host has merged or searched for this result. They count as steps.
    pub elements_read: usize,
}

impl Found {
    /// Takes the fields.
    pub const fn new(value: Option<Value>, nested: Vec<(String, bool)>) -> Self {
        Self { value, nested, bound: None, elements_read: 0 }
    }
}

/// A call of the function of a Hiera level.
#[derive(Clone, Debug)]
pub struct BackendCall {
    /// The function's name.
    pub function: Key,
    /// The location of that name in `hiera.yaml`.
    pub origin: Origin,
    /// Calls with the same number share the cache of their `Puppet::LookupContext`.
    pub context: u64,
    /// A string for `lookup_key`, a list for `data_dig`, and `None` for `data_hash`.
    pub key: Option<Value>,
    /// The level's options, with `path` or `uri`.
    pub options: Map,
    /// The level's path among the environment's files.
    pub path: Option<String>,
    /// The module whose `hiera.yaml` has the level.
    pub module: Option<String>,
    /// Whether all the data at the path is secret.
    pub is_secret: bool,
}

/// How a [`BackendCall`] has ended.
#[derive(Clone, Debug)]
pub enum BackendReply {
    /// Only its leaves have marks. Its strings may have opaque parts.
    Found(Value),
    /// The function has called `not_found`.
    Missing,
    /// The function has met an obstacle. This opaque value has the reason.
    Unfinished(Value),
    /// The site has no Ruby for the function.
    Absent,
}

impl BackendCall {
    /// Makes a call of a `data_hash` function without options.
    pub fn new(function: Key, origin: Origin, context: u64) -> Self {
        Self {
            function,
            origin,
            context,
            key: None,
            options: Map::default(),
            path: None,
            module: None,
            is_secret: false,
        }
    }

    /// The context does not count, because a nested lookup can make the host resolve its levels again.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        self.origin == other.origin && self.key == other.key && self.options == other.options
    }
}
