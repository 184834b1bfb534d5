//! The facts, data, environment variables and functions available to expressions.
//!
//! A [`Scope`] declares the names at compile time, and an [`Environment`] supplies their values.
//! Functions reach files and services through a [`World`].

use std::cell::Cell;
use std::sync::LazyLock;

use strata_expr::{Environment as ExprEnvironment, Names, Signature, Type};
use strata_value::{Key, Map, Value};

use crate::functions::{self, Function};

/// The facts, data and environment variables for one host.
///
/// Construction is cheap, because the maps are shared. Works with any [`Scope`].
pub struct Environment<'w> {
    /// The map that `lookup` searches: `facts`, `data` and `environ`, in that order. During
    /// resolution the last two are null here, but `Data` and `Environ` are empty maps.
    pub(crate) root: Map,
    pub(crate) world: &'w dyn World,
    pub(crate) missing_is_empty: bool,
    tracks_missing: bool,
    /// The environment variables that are set to `""`. As in CCM, `Environ` does not have them.
    empty_variables: Vec<Key>,
    now: Option<i128>,
    /// The current depth of `template` and `jet` calls.
    pub(crate) nesting: Cell<u32>,
    /// The total number of `template` and `jet` calls.
    pub(crate) renderings: Cell<u32>,
}

static KEYS: LazyLock<[Key; 3]> = LazyLock::new(|| ["facts", "data", "environ"].map(Key::new));

/// The position of `environ` in [`KEYS`].
pub(crate) const ENVIRON: usize = 2;

/// In the same order as [`KEYS`].
static VARIABLES: LazyLock<[Key; 3]> = LazyLock::new(|| ["Facts", "Data", "Environ"].map(Key::new));

impl Environment<'static> {
    /// Creates a facts-only environment for resolving documents. `lookup` returns `""` for a
    /// missing path.
    pub fn of_facts(facts: Map) -> Self {
        Self::of_values([Value::map(facts), Value::NULL, Value::NULL], &()).missing_is_empty()
    }
}

impl<'w> Environment<'w> {
    /// Creates an environment for templates. The values in `environ` must be strings.
    ///
    /// `lookup` fails on a missing path unless it has a default.
    pub fn new(facts: Map, data: Map, environ: Map, world: &'w dyn World) -> Self {
        Self::of_values([facts, data, environ].map(Value::map), world)
    }

    fn of_values(values: [Value; 3], world: &'w dyn World) -> Self {
        Self {
            root: KEYS.into_iter().zip(values).collect(),
            world,
            missing_is_empty: false,
            tracks_missing: false,
            empty_variables: Vec::new(),
            now: None,
            nesting: Cell::new(0),
            renderings: Cell::new(0),
        }
    }

    /// Makes `lookup` return `""` for a missing path.
    #[must_use]
    pub const fn missing_is_empty(mut self) -> Self {
        self.missing_is_empty = true;
        self
    }

    /// Makes it an error to print a [missing value](strata_expr::missing), where CCM prints `<nil>` or nothing.
    #[must_use]
    pub fn tracking_missing(mut self) -> Self {
        self.tracks_missing = true;
        let variables = self.part(ENVIRON).as_map().into_iter().flatten().cloned();
        let (empty, filled): (Vec<_>, Vec<_>) =
            variables.partition(|entry| entry.value.as_str() == Some(""));
        if !empty.is_empty() {
            self.empty_variables = empty.iter().map(|entry| entry.key).collect();
            let mut parts = self.root.entries().to_vec();
            parts[ENVIRON].value = Value::map(Map::new(filled));
            self.root = Map::new(parts);
        }
        self
    }

    /// Returns the same values in another world, without tracking missing ones.
    pub(crate) fn lenient_in<'o>(&self, world: &'o dyn World) -> Environment<'o> {
        Environment {
            root: self.root.clone(),
            world,
            missing_is_empty: self.missing_is_empty,
            tracks_missing: false,
            empty_variables: self.empty_variables.clone(),
            now: self.now,
            nesting: self.nesting.clone(),
            renderings: self.renderings.clone(),
        }
    }

    /// Sets the time for `now()`, in nanoseconds since the Unix epoch.
    #[must_use]
    pub const fn at_time(mut self, now: i128) -> Self {
        self.now = Some(now);
        self
    }

    /// Returns the map that expressions see as `Facts`.
    pub fn facts(&self) -> &Value {
        self.part(0)
    }

    /// Returns the map that expressions see as `Data`.
    pub fn data(&self) -> &Value {
        self.part(1)
    }

    /// Returns the map that expressions see as `Environ`.
    pub fn environ(&self) -> &Value {
        self.world.note_environ();
        self.part(ENVIRON)
    }

    pub(crate) fn part(&self, at: usize) -> &Value {
        static EMPTY: LazyLock<Value> = LazyLock::new(|| Value::map(Map::default()));
        match &self.root.entries()[at].value {
            value if value.is_null() => &EMPTY,
            value => value,
        }
    }
}

impl ExprEnvironment for Environment<'_> {
    fn variable(&self, name: Key) -> Option<&Value> {
        let at = VARIABLES.iter().position(|variable| *variable == name)?;
        Some(if at == ENVIRON { self.environ() } else { self.part(at) })
    }

    fn call(&self, function: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
        Some(functions::call(self, Function::of_name(function)?, arguments))
    }

    fn method(&self, of: &Value, name: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
        functions::method(of, name, arguments)
    }

    fn now(&self) -> Option<i128> {
        self.now
    }

    fn tracks_missing(&self) -> bool {
        self.tracks_missing
    }

    fn omits_empty(&self, map: &Map, key: Key) -> bool {
        self.empty_variables.contains(&key)
            && self.part(ENVIRON).as_map().is_some_and(|environ| environ.entries() == map.entries())
    }
}

/// The names an expression may use. Any other name is a compile error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// For resolving documents: `lookup`, `Facts`, and the empty `Data` and `Environ`.
    Resolution,
    /// For manifests and templates: adds the functions that read files and query services.
    Full,
}

impl Scope {
    /// Returns the names to pass to [`strata_expr::compile()`].
    pub fn names(self) -> &'static Names {
        static RESOLUTION: LazyLock<Names> = LazyLock::new(|| names(Scope::Resolution));
        static FULL: LazyLock<Names> = LazyLock::new(|| names(Scope::Full));
        match self {
            Self::Resolution => &RESOLUTION,
            Self::Full => &FULL,
        }
    }

    pub(crate) fn has(self, function: Function) -> bool {
        self == Self::Full || function == Function::Lookup
    }
}

fn names(scope: Scope) -> Names {
    let any = || Type::Map(Box::new(Type::Any));
    let names = Names::new()
        .variable("Facts", any())
        .variable("Data", any())
        .variable("Environ", Type::Map(Box::new(Type::String)));
    functions::ALL
        .into_iter()
        .filter(|function| scope.has(*function))
        .fold(names, |names, function| names.function(signature(function)))
}

/// As in CCM, arguments are checked at call time, so a branch that never runs may be invalid.
fn signature(function: Function) -> Signature {
    Signature {
        name: function.name().to_owned(),
        parameters: vec![Type::Any],
        required: 0,
        variadic: true,
        result: Type::Any,
    }
}

/// Provides files and services to template functions.
///
/// Return contents as strings (see [`string_of_bytes`] for invalid UTF-8), and mark secrets. An
/// error is one line without a full stop. It must name the request and must not contain a secret.
///
/// [`string_of_bytes`]: strata_expr::value::string_of_bytes
pub trait World {
    /// Reads a file for `readFile`, `file`, `template` or `jet`.
    ///
    /// Relative paths start at the document's directory and may contain `..`.
    fn read_file(&self, path: &str) -> Result<Value, String> {
        Err(format!("cannot read `{path}`: file access is not available here"))
    }

    /// Reads a key from a key-value store for `kvGet`. Neither name is empty.
    fn kv_get(&self, bucket: &str, key: &str) -> Result<Value, String> {
        Err(format!("cannot read `{key}` from bucket `{bucket}`: no key-value store is connected"))
    }

    /// Returns the matching services for `registrations`, as a list of maps.
    fn registrations(
        &self,
        cluster: &str,
        protocol: &str,
        service: &str,
        ip: &str,
    ) -> Result<Value, String> {
        let expected = format!("`{cluster}`, `{protocol}`, `{service}`, `{ip}`");
        Err(format!("cannot read the registrations for {expected}: no registry is connected"))
    }

    /// Is called when an expression reads the environment variables, for a caller that does not know them.
    fn note_environ(&self) {}
}

/// Provides no files and no services.
impl World for () {}
