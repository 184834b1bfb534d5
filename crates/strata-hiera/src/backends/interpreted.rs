//! Backends that a site writes itself. An [`Interpreter`] runs them, and where it cannot, the level is [unknown](super::unknown).

use std::mem;
use std::sync::atomic::{AtomicU64, Ordering};

use strata_diagnostics::Diagnostics;
use strata_lookup::{Layer, LookupKey, Segment};
use strata_value::{Key, Map, Marks, Origin, Value};

use super::Source;
use super::call::undig;
use super::unknown::Unknown;
use crate::config::FunctionKind;
use crate::error::Outcome;
use crate::hierarchy::locations::{Target, options_with_location};
use crate::lookup::invocation::Invocation;
use crate::lookup_options::LOOKUP_OPTIONS;
use crate::lookup_options::merge::strategy;
use crate::{Host, Scope};

/// Runs the functions of levels that are neither built in nor [registered](crate::Functions).
///
/// It comes from [`Scope::interpreter`] or [`Tree::with_interpreter`](crate::Tree::with_interpreter).
pub trait Interpreter: Send + Sync {
    /// Calls a function for one host. Only the leaves of a result may have marks.
    fn call(&self, request: &mut Request<'_, '_>) -> Result<Reply, Diagnostics>;

    /// Marks the secret leaves in the value of a root key, before it goes into a function or its result.
    fn conceal(&self, key: Key, value: Value) -> Value;
}

/// One call of a level's function.
pub struct Request<'a, 'q> {
    /// The function's name. It is `None` if the level is in a form that cannot run, such as a backend of Hiera 3.
    pub function: Option<Key>,
    /// The location of that name.
    pub origin: Origin,
    /// A string for `lookup_key`, a list for `data_dig`, and `None` for `data_hash`.
    pub key: Option<Value>,
    /// The level's interpolated options, with `path` or `uri`.
    pub options: Map,
    /// The location's path, which exists.
    pub path: Option<&'a str>,
    /// The module whose `hiera.yaml` has the level.
    pub module: Option<&'a str>,
    /// Calls with the same number share a cache. They are for one host and one location.
    pub context: u64,
    host: &'a Host<'a>,
    run: &'a mut Invocation<'q>,
}

/// The result of [`Interpreter::call`].
#[derive(Clone, Debug)]
pub enum Reply {
    /// The function's result, which is a map for `data_hash`.
    Found(Value),
    /// The function does not have the key.
    Missing,
    /// The function cannot run to its end. Unless it is absent, this has the reason.
    Unknown(Option<String>),
}

impl Request<'_, '_> {
    /// The host's variables.
    pub fn scope(&self) -> &dyn Scope {
        self.host.scope()
    }

    /// Resolves the `%{…}` tokens in a value.
    pub fn interpolate(&mut self, value: &Value) -> Result<Value, Diagnostics> {
        self.host.interpolate_for_function(value, self.run)
    }

    /// Looks up another key. `merge` is that of a [`Query`](strata_lookup::Query).
    pub fn lookup(
        &mut self,
        key: &str,
        merge: Option<&Value>,
    ) -> Result<Option<Value>, Diagnostics> {
        let host = self.host;
        let key = LookupKey::parse(key, host.dialect).map_err(|it| Diagnostics::from(*it))?;
        let merge = merge.map(strategy).transpose()?;
        let found = self.run.meta(|run| host.search(&key, merge.as_ref(), self.origin, run))?;
        Ok(found.map(|value| host.concealed(&key, value)))
    }
}

impl Host<'_> {
    fn interpreter(&self) -> Option<&dyn Interpreter> {
        self.scope().interpreter().or(self.tree.interpreter.as_deref())
    }

    pub(crate) fn concealed(&self, key: &LookupKey, value: Value) -> Value {
        match self.interpreter() {
            Some(interpreter) => interpreter.conceal(key.root(), value),
            None => value,
        }
    }

    /// Asks a location for the value of a root key. As in Puppet, only what a function has found is kept.
    pub(crate) fn interpret(
        &self,
        source: Source<'_>,
        unknown: &Unknown,
        key: &LookupKey,
        run: &mut Invocation<'_>,
    ) -> Outcome<Reply> {
        let Source { provider, level, location } = source;
        let kind = provider.entry(level).function.kind;
        if kind == FunctionKind::DataHash {
            if location.hash.get().is_none() {
                match self.request(source, unknown, None, run)? {
                    Reply::Found(all) => {
                        location.hash.get_or_init(|| Ok(all.as_map().cloned().unwrap_or_default()))
                    }
                    other => return Ok(other),
                };
            }
            return Ok(
                match location.hash.get().and_then(|all| all.as_ref().ok()?.get(key.root())) {
                    Some(value) => {
                        Reply::Found(readable(key, self.interpolate_for_function(value, run)?))
                    }
                    None => Reply::Missing,
                },
            );
        }

        let digs = kind == FunctionKind::DataDig;
        let name = if digs { key.text() } else { key.root_text() };
        let is_kept = run.overrides.is_none() && run.defaults.is_none();
        if is_kept && let Some(Some(known)) = location.values.borrow().get(name) {
            return Ok(Reply::Found(known.clone()));
        }
        let argument = if digs { segments_of(key) } else { Value::string(name.clone()) };
        let value = match self.request(source, unknown, Some(argument), run)? {
            Reply::Found(value) => readable(key, if digs { undig(value, key) } else { value }),
            other => return Ok(other),
        };
        if is_kept {
            location.values.borrow_mut().insert(name.clone(), Some(value.clone()));
        }
        Ok(Reply::Found(value))
    }

    fn request(
        &self,
        source: Source<'_>,
        unknown: &Unknown,
        key: Option<Value>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Reply> {
        static CONTEXTS: AtomicU64 = AtomicU64::new(0);
        let Source { provider, level, location } = source;
        let Some(interpreter) = self.interpreter() else { return Ok(Reply::Unknown(None)) };
        if unknown.is_assumed_missing || self.lacks_file(location) {
            return Ok(Reply::Unknown(None));
        }
        let function = &provider.entry(level).function;
        let has_unknown_uri = matches!(location.target, Target::Uri(_))
            && self
                .providers
                .unknown
                .borrow()
                .iter()
                .any(|(name, _)| location.original.contains(name));
        // The function of a data provider has no `hiera.yaml`, and takes other arguments.
        let is_modern =
            function.kind != FunctionKind::Hiera3Backend && provider.config.path.is_some();
        let can_run = is_modern && !has_unknown_uri;
        interpreter.call(&mut Request {
            function: can_run.then(|| Key::new(&function.name.text)),
            origin: function.name.origin,
            key,
            options: options_with_location(&level.options, &location.target),
            path: location.path(),
            module: if let Layer::Module(name) = &provider.layer { Some(name) } else { None },
            context: *location.context.get_or_init(|| CONTEXTS.fetch_add(1, Ordering::Relaxed)),
            host: self,
            run,
        })
    }

    /// Unlike a data file, a function's value can have tokens in strings that are marked already.
    pub(crate) fn interpolate_for_function(
        &self,
        value: &Value,
        run: &mut Invocation<'_>,
    ) -> Outcome<Value> {
        let outer = mem::replace(&mut run.is_for_function, true);
        let result = self.interpolate(value, run);
        run.is_for_function = outer;
        result
    }

    pub(crate) fn interpolate_marked(
        &self,
        value: &Value,
        run: &mut Invocation<'_>,
    ) -> Outcome<Value> {
        let (plain, marks) = value.unmark();
        if marks == Marks::NONE || marks.contains(Marks::SENSITIVE) {
            return Ok(value.clone());
        }
        // An error would quote the string.
        let hidden = |errors| {
            if crate::index::Unknown::caused(&errors) {
                return errors;
            }
            crate::error::error(
                crate::Kind::Interpolation,
                "a token in a secret cannot be resolved",
            )
            .into()
        };
        let result = self.interpolate(&plain, run).map_err(hidden)?;
        Ok(result.map_leaves(|leaf| Some(leaf.clone().marked(marks))))
    }
}

/// The options are not secret, even if their file has one.
fn readable(key: &LookupKey, value: Value) -> Value {
    if key.root_text() == LOOKUP_OPTIONS { value.unmark_deep().0 } else { value }
}

fn segments_of(key: &LookupKey) -> Value {
    let mut all = vec![Value::string(key.root_text().clone())];
    for segment in key.segments() {
        all.push(match segment {
            Segment::Name(name) => name.to_value(),
            Segment::Number(number) => Value::int(*number),
        });
    }
    Value::list(all)
}
