//! Runs the Hiera backends that a site writes in Ruby.
//!
//! A backend can look up other keys, but the host is busy while it searches. So a search that needs a function
//! stops, and starts again with the reply:
//!
//! ```text
//! lookup('url') ─► the host needs a::urls('lookup_options') ─► not found
//!               ─► the host needs a::urls('url')            ─► it interpolates, which is a question of its own
//!               ─► the host has both replies, and merges
//! ```

mod cache;
mod context;
pub(super) mod data_files;
pub(crate) mod misses;
mod results;

use std::sync::{Arc, OnceLock};

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostics, Severity, Span};
use strata_ruby::{Result, Value};
use strata_value::{Entry, Key};

use super::{Data, Session, span_at};
use crate::environment::Reads;
use crate::eval::Evaluator;
use crate::eval::outline::Outline;
use crate::eval::scopes::TOP;
use crate::eval::stop::{Outcome, Stop};
use crate::functions::ruby::Script;
use crate::{
    BackendCall, BackendReply, Environment, Found, Host, ParsedFile, Question, Variables, opaque,
};
pub(super) use context::CONTEXT;

/// What one host's backends keep between calls.
#[derive(Default)]
pub(super) struct Backends {
    /// The reply to each call of a function that is absent, or whose file does not load.
    unusable: HashMap<Key, BackendReply>,
    /// By [`BackendCall::context`].
    caches: HashMap<u64, cache::Cache>,
    /// By path.
    file_data: HashMap<String, FileData>,
    /// Whether a call has tried to change the data of a file in place, or one of its arguments.
    has_changed_input: bool,
    /// The files that backends have read.
    files: Vec<Arc<ParsedFile>>,
    running: Vec<Frame>,
    /// Whether the mentions of a backend are being followed. They may look up keys, and so lead to it again.
    is_following: bool,
}

/// A result of `cached_file_data`.
struct FileData {
    /// An obstacle is kept too, so that no file is parsed for each key.
    result: std::result::Result<Value, Data>,
    reads: Reads,
    /// Whether a [plain](misses) call has made it.
    is_plain: bool,
}

struct Frame {
    call: BackendCall,
    /// The variables that the lookup adds for tokens.
    extra: Vec<Entry>,
    /// The results of its interpolations.
    inputs: Vec<Data>,
    /// Whether the call is [plain](misses) so far.
    is_plain: bool,
}

/// The evaluator, as the host sees it during one search.
struct Asker<'a> {
    extra: &'a [Entry],
    scopes: &'a dyn Variables,
    unusable: &'a HashMap<Key, BackendReply>,
    replies: &'a [(BackendCall, BackendReply)],
    wanted: OnceLock<BackendCall>,
}

impl Variables for Asker<'_> {
    fn get(&self, name: &str, is_top: bool) -> Option<Data> {
        let extra = self.extra.iter().find(|entry| entry.key.as_str() == Some(name));
        extra.map(|entry| entry.value.clone()).or_else(|| self.scopes.get(name, is_top))
    }

    fn caller(&self) -> (&str, &str) {
        self.scopes.caller()
    }

    fn backend_reply(&self, call: BackendCall) -> Option<BackendReply> {
        let earlier = self.replies.iter().find(|it| it.0.is_like(&call)).map(|it| &it.1);
        let reply = earlier.or_else(|| self.unusable.get(&call.function));
        if reply.is_none() {
            self.wanted.get_or_init(|| call);
        }
        reply.cloned()
    }
}

impl Backends {
    /// Whether the running function has a path, from which it may go to the environment's other files.
    pub(super) fn has_path(&self) -> bool {
        self.running.last().is_some_and(|it| it.call.path.is_some())
    }

    pub(super) fn note_read(&mut self, file: &Arc<ParsedFile>) {
        if !self.running.is_empty() && !self.files.iter().any(|it| Arc::ptr_eq(it, file)) {
            self.files.push(Arc::clone(file));
        }
    }
}

impl Environment {
    /// Whether the site has Ruby for the function of a level.
    pub fn has_backend(&self, name: &str) -> bool {
        !matches!(self.script_of_api(Key::new(name), false, &mut Reads::new()), Ok(None))
    }

    /// Calls the function of a level without running any manifest.
    pub fn call_backend(
        &self,
        host: &mut dyn Host,
        call: &BackendCall,
    ) -> std::result::Result<BackendReply, Diagnostics> {
        let mut evaluator = Evaluator::in_outline(self, host, Outline::default());
        // Nothing compares this result, so it needs no identity.
        evaluator.bridge.backends.is_following = true;
        evaluator.call_backend(call, &[]).map_err(|stop| stop.into_diagnostic().into())
    }
}

impl Evaluator<'_> {
    /// Asks the host's data, and runs the functions that it needs. `extra` hides the variables of the scope.
    pub(crate) fn ask_host(
        &mut self,
        mut question: Question<'_>,
        extra: &[Entry],
        span: Span,
    ) -> Outcome<Found> {
        const STEPS_OF_A_REPLY: usize = 50;
        self.stop_recording();
        let mut replies = Vec::new();
        loop {
            let unusable = &self.bridge.backends.unusable;
            let asker = Asker {
                extra,
                scopes: &self.scopes,
                unusable,
                replies: &replies,
                wanted: OnceLock::new(),
            };
            let result = self.host.lookup(question, &asker);
            let Some(call) = asker.wanted.into_inner() else {
                return result.map_err(|errors| {
                    match errors.into_iter().find(|it| it.severity == Severity::Error) {
                        Some(error) => Stop::Error(error.into()),
                        None => Stop::error(span, "the lookup fails"),
                    }
                });
            };
            self.spend(STEPS_OF_A_REPLY * replies.len(), span)?;
            let reply = self.nested(span, |it| it.call_backend(&call, extra))?;
            replies.push((call, reply));
            question.sibling = None;
        }
    }

    fn call_backend(&mut self, call: &BackendCall, extra: &[Entry]) -> Outcome<BackendReply> {
        let span = span_at(call.origin);
        let Some(script) =
            self.environment.script_of_api(call.function, false, &mut self.log.reads)?
        else {
            self.bridge.backends.unusable.insert(call.function, BackendReply::Absent);
            return Ok(BackendReply::Absent);
        };
        if self.bridge.backends.running.iter().any(|it| it.call.is_like(call)) {
            let reason = format!("`{}` needs its own result", call.function);
            return Ok(BackendReply::Unfinished(opaque::value(&reason, &[])));
        }
        if let Err(unloaded) =
            self.attempt(span, None, |it| it.function_object(&script).map(|_| Data::NULL))?
        {
            let reply = BackendReply::Unfinished(unloaded.cause);
            self.bridge.backends.unusable.insert(call.function, reply.clone());
            return Ok(reply);
        }

        let is_plain = self.may_share_miss(&script, call);
        if is_plain && let Some(reads) = self.environment.misses.reads_of(call) {
            self.log.reads.extend(reads.iter());
            return Ok(BackendReply::Missing);
        }

        let lookups_before = self.log.lookups.len();
        let changes_before = self.ruby().attempted_changes();
        let earlier_reads = std::mem::take(&mut self.log.reads);
        let frame =
            Frame { call: call.clone(), extra: extra.to_vec(), inputs: Vec::new(), is_plain };
        self.bridge.backends.running.push(frame);
        let mut is_found = false;
        let attempt = self.attempt(span, None, |session| {
            let found = session.run_backend(&script, call)?;
            is_found = found.is_some();
            Ok(found.unwrap_or(Data::NULL))
        });
        let frame = self.bridge.backends.running.pop();
        let (inputs, is_plain) = frame.map(|it| (it.inputs, it.is_plain)).unwrap_or_default();
        let reads = std::mem::replace(&mut self.log.reads, earlier_reads);
        if self.ruby().attempted_changes() > changes_before {
            self.bridge.backends.has_changed_input = true;
        } else if is_plain && !is_found && matches!(attempt, Ok(Ok(_))) {
            self.environment.misses.add(call, &reads);
        }
        self.log.reads.extend(reads);
        let mut attempt = attempt.map_err(|stop| self.without_secrets(stop, call))?;
        if script.has_state {
            self.note_state(&script, call.key.as_slice(), &mut attempt);
        }
        match attempt {
            Ok(data) if is_found => {
                results::reply(call, &data, self.log.lookups.len() > lookups_before)
            }
            Ok(_) => Ok(BackendReply::Missing),
            Err(unfinished) => {
                let cache = self.bridge.backends.caches.entry(call.context).or_default();
                cache.note_obstacle(&script, call, &unfinished.cause);
                let inputs = [vec![unfinished.cause], unfinished.inputs, inputs].concat();
                self.unfinished_backend(&script, call, inputs).map(BackendReply::Unfinished)
            }
        }
    }

    /// Returns an opaque value that changes with all that the function may have read.
    fn unfinished_backend(
        &mut self,
        script: &Script,
        call: &BackendCall,
        mut inputs: Vec<Data>,
    ) -> Outcome<Data> {
        inputs.extend(
            call.options
                .iter()
                .filter(|it| it.key.as_str() != Some("path"))
                .map(|it| it.value.clone()),
        );
        if !std::mem::replace(&mut self.bridge.backends.is_following, true) {
            let mentions = self.mentions_of_script(script);
            let reach = self.in_bare_scope(TOP, |it| it.reach(&mentions));
            self.bridge.backends.is_following = false;
            inputs.extend(reach?.inputs);
        }
        Ok(opaque::derived("backend", &Vec::from_iter(&inputs)))
    }

    /// A backend has its data before anything is marked by its key, so its messages may quote a secret.
    fn without_secrets(&self, stop: Stop, call: &BackendCall) -> Stop {
        let arguments = Data::list(
            call.key
                .clone()
                .into_iter()
                .chain([Data::map(call.options.clone())])
                .collect::<Vec<_>>(),
        );
        let may_quote = call.is_secret
            || self.host.may_name_secret(&crate::value::text::shown(&arguments))
            || self.bridge.backends.files.iter().any(|it| self.host.may_name_secret(it.text()));
        stop.with(|mut error| {
            if may_quote {
                error.message =
                    format!("`{}` fails with a message that may quote a secret", call.function);
            }
            error
        })
    }
}

impl Session<'_, '_> {
    /// Returns `None` after `not_found`.
    fn run_backend(&mut self, script: &Script, call: &BackendCall) -> Result<Option<Data>> {
        let ruby = self.ruby;
        self.require_known_state(script)?;
        let function = self.function_object(script)?;
        let mut options = Vec::new();
        for option in &call.options {
            let value = match &call.path {
                Some(path) if option.key.as_str() == Some("path") => {
                    self.data_path_on_server(path)?
                }
                _ => self.value_of(&option.value)?,
            };
            options.push((self.value_of(&option.key.to_value())?, value));
        }
        let mut arguments = vec![self.scope_object(self.evaluator.scopes.current)];
        arguments.extend(self.values_of(call.key.as_slice())?);
        arguments.push(ruby.hash(options)?);
        arguments.push(context::new(ruby, call));

        let mut found = None;
        let ended = ruby.catch(Value::symbol(context::NOT_FOUND), || {
            found = Some(ruby.with(self).send(function, "call", &arguments)?);
            Ok(Value::NIL)
        });
        self.forget_uncertain_state(script, function);
        ended?;
        found.map(|it| self.data_of(it)).transpose()
    }
}
