//! Runs the Ruby of templates and functions, and gives it Puppet's classes.
//!
//! An evaluation has one run of Ruby, which starts on first use. Each template or call is a [`Session`] of that run.
//! Sessions nest, because Ruby calls back into Puppet.
//!
//! ```text
//! Puppet ─► templates, functions ─► Ruby ─► scope, catalog, callbacks, files ─► Puppet
//!                  │                 ▲▼
//!                  ▼           values, changes
//!              obstacles
//! ```
//!
//! In this module, a `Value` is Ruby's and `Data` is Puppet's.
//!
//! These are opaque: Puppet's settings, directories, changing a resource directly, an inline
//! template whose own text is a secret, and a `rescue` of an error whose class is unknown. The path
//! from `module_directory` or `get_module_path` is opaque too, but `file`, `template`, `epp`,
//! `loadyaml`, `loadjson` and `File` can read the module's files through it.

mod backend;
pub(crate) mod callbacks;
mod catalog;
pub(crate) mod changes;
mod dispatch;
mod errors;
mod files;
mod foreign;
mod functions;
mod legacy;
mod library;
mod loaders;
mod obstacles;
pub(crate) mod renderings;
mod scope;
pub(crate) mod server_paths;
mod templates;
mod values;
pub(crate) mod writers;

use std::rc::Rc;
use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_codec::span as span_at;
use strata_diagnostics::Span;
use strata_ruby::{
    Builtin, Call, Class, Isolation, Options, Program, Result, Ruby, Skipped, Stop, Value, Version,
};
use strata_value::{Key, Value as Data};

use crate::eval::Evaluator;
use crate::eval::scopes::ScopeId;
use crate::eval::stop::Outcome;
use crate::functions::erb::ErbFile;
pub(crate) use backend::shared as shared_answers;
pub(crate) use errors::shown_message;
pub(crate) use library::{constant, is_absolute};
pub(crate) use obstacles::Unfinished;

/// The hosted methods whose reads and effects the [recording of a body](crate::eval::replay) sees.
const RECORDED_METHODS: [&str; 12] = [
    "[]",
    "[]=",
    "call",
    "call_function",
    "create_function",
    "dispatch",
    "exist?",
    "include?",
    "lookupvar",
    "method_missing",
    "scope",
    "setvar",
];

/// What an evaluation knows about its Ruby. It allocates nothing until some runs.
#[derive(Default)]
pub(crate) struct Bridge {
    ruby: Option<Rc<Ruby>>,
    twins: values::Twins,
    pub changes: changes::Changes,
    pub functions: functions::Functions,
    pub backends: backend::Backends,
    /// The paths that `loadyaml` or `loadjson` has read.
    loaded_data: HashSet<String>,
    templates: templates::Templates,
    errors: errors::InFlight,
    scopes: HashMap<ScopeId, Value>,
    blocks: Vec<callbacks::LentBlock>,
}

/// One template or one call of a function, as the host of its Ruby.
struct Session<'s, 'e> {
    evaluator: &'s mut Evaluator<'e>,
    ruby: &'s Ruby,
    /// The call in Puppet code.
    span: Span,
    template: Option<&'s Arc<ErbFile>>,
    /// Stands for the skipped parts so far that may have changed the outside.
    identity: Option<Data>,
    /// `None` unless other hosts may reuse the result.
    recording: Option<renderings::Recording>,
}

/// The result of Ruby that has not failed.
pub(crate) type Attempt = std::result::Result<Data, Unfinished>;

impl<'s, 'e> Session<'s, 'e> {
    fn new(evaluator: &'s mut Evaluator<'e>, ruby: &'s Ruby, span: Span) -> Self {
        Self { evaluator, ruby, span, template: None, identity: None, recording: None }
    }
}

impl Bridge {
    /// See [`Ruby::isolates`].
    pub(crate) fn isolates(&self, isolation: &Isolation) -> bool {
        self.ruby.as_ref().is_none_or(|ruby| ruby.isolates(isolation, &templates::TEMPLATE))
    }

    /// Whether a result so far may depend on which of several equal values are one object.
    pub(crate) fn has_seen_addresses(&self) -> bool {
        self.changes.shares_copies() || self.has_told_strings_apart()
    }

    /// Like [`Self::has_seen_addresses`], for strings.
    pub(crate) fn has_told_strings_apart(&self) -> bool {
        self.changes.has_strings
            || self.ruby.as_ref().is_some_and(|ruby| ruby.has_compared_objects())
    }
}

impl<'e> Evaluator<'e> {
    fn ruby(&mut self) -> Rc<Ruby> {
        Rc::clone(self.bridge.ruby.get_or_insert_with(|| {
            let is_strict = self.environment.layout.is_strict;
            Rc::new(Ruby::new(Options {
                version: if is_strict { Version::Ruby32 } else { Version::Ruby31 },
                explains: self.provenance.is_kept(),
                identity: Some(crate::opaque::comparable),
                classes: library::CLASSES,
            }))
        }))
    }

    /// Runs Ruby, and takes over what it has changed in place.
    fn attempt(
        &mut self,
        span: Span,
        template: Option<&Arc<ErbFile>>,
        run: impl FnOnce(&mut Session<'_, 'e>) -> Result<Data>,
    ) -> Outcome<Attempt> {
        let ruby = self.ruby();
        let changes_before = self.bridge.changes.count();
        let mut session = Session { template, ..Session::new(self, &ruby, span) };
        // The reads of this session are none of the method that has called back into Puppet.
        ruby.apart(|| {
            let result = run(&mut session);
            let cause = match session.publish_changes().and(result) {
                Ok(data) => return Ok(Ok(data)),
                Err(Stop::Opaque(obstacle)) => session.cause_of(&obstacle),
                Err(Stop::Leap(_)) => {
                    crate::opaque::value("Strata does not follow a jump out of Ruby", &[])
                }
                Err(stop) => return Err(session.failure(&stop)),
            };
            let overwritten = session.evaluator.bridge.changes.overwritten_since(changes_before);
            Ok(Err(Unfinished { cause, inputs: overwritten.to_vec() }))
        })
    }

    /// Runs code in another scope, which keeps the variables of its lambdas.
    pub(crate) fn in_scope<T>(&mut self, scope: ScopeId, run: impl FnOnce(&mut Self) -> T) -> T {
        let caller = std::mem::replace(&mut self.scopes.current, scope);
        let result = run(self);
        self.scopes.current = caller;
        result
    }
}

impl strata_ruby::Host for Session<'_, '_> {
    fn call(&mut self, ruby: &Ruby, call: &Call<'_>) -> Result {
        if let Some(answer) = self.answer_in_probe(call) {
            return answer;
        }
        self.record_call(call);
        self.evaluator.bridge.backends.note_method(call.word());
        if self.evaluator.replay.is_recording() && !RECORDED_METHODS.contains(&call.word()) {
            self.evaluator.stop_recording();
        }
        if call.word() == "_" {
            // No translations are installed.
            return Ok(call.get(0));
        }
        if call.this.as_class().is_some() {
            return self.call_on_class(call);
        }
        let class = ruby.class_of(call.this)?;
        let is = |builtin: &'static Builtin| class == Class::from(builtin);
        if is(&scope::SCOPE) {
            self.call_on_scope(call)
        } else if is(&templates::TEMPLATE) {
            self.call_on_template(call)
        } else if is(&backend::CONTEXT) {
            self.call_on_context(call)
        } else if is(&callbacks::LAMBDA) {
            self.call_lambda(call)
        } else if is(&functions::DISPATCHER) || ruby.is_a(call.this, &functions::FUNCTION)? {
            self.call_on_function(call)
        } else if let Some(part) = ruby.as_native::<catalog::Part>(call.this)? {
            self.call_on_catalog(&part, call)
        } else {
            self.call_about_types(call)
        }
    }

    fn instance_variable(
        &mut self,
        _: &Ruby,
        object: Value,
        name: Key,
        path: &[Key],
    ) -> Result<Option<Value>> {
        self.variable_of_template(object, name, path)
    }

    fn instance_variables(&mut self, _: &Ruby, object: Value) -> Result<Vec<Key>> {
        self.variables_of_template(object)
    }

    fn require(
        &mut self,
        _: &Ruby,
        name: &str,
        load_path: &[String],
    ) -> Result<Option<Arc<Program>>> {
        self.helper(name, load_path)
    }

    fn read(&mut self, _: &Ruby, path: &str) -> Result<Option<Value>> {
        self.content_of(path)
    }

    fn path_behind(&mut self, ruby: &Ruby, string: Value) -> Result<Option<Value>> {
        Ok(server_paths::made_up(&self.text_of(string)?).map(|it| ruby.string(it)))
    }

    fn shares_copies(&self) -> bool {
        self.evaluator.bridge.changes.shares_copies()
    }

    fn file_name(&mut self, _: &Ruby, program: &Program) -> Result {
        self.recording = None;
        self.evaluator.stop_recording();
        self.path_on_server(program)
    }

    fn stand_in(&mut self, _: &Ruby, skipped: &Skipped<'_>) -> Option<Data> {
        if self.evaluator.bridge.backends.is_probing() {
            return None;
        }
        self.recording = None;
        self.evaluator.stop_recording();
        self.evaluator.bridge.backends.stop_sharing();
        self.opaque_part(skipped)
    }
}

/// For a form of one of Puppet's methods that Strata lacks.
fn unsupported(ruby: &Ruby, call: &Call<'_>) -> Stop {
    ruby.unsupported(format!("this call of `{}`", call.word()))
}

/// Reads a string or a symbol that is not a secret.
fn name_in(ruby: &Ruby, value: Value) -> Result<&'static str> {
    Ok(ruby.name(value)?.as_str().unwrap_or_default())
}
