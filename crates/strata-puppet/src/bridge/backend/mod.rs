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
//!
//! Most calls need no run, because another host has [shared] the answer, or a [probe] has shown that there is none.

mod cache;
mod context;
pub(super) mod data_files;
pub(super) mod probe;
mod results;
pub(crate) mod shared;

use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use hashbrown::{HashMap, HashSet};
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
use probe::Probe;
use shared::{Answer, SharedAnswers};

/// What one host's backends keep between calls.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Backends {
    /// The reply to each call of a function that is absent, or whose file does not load.
    unusable: HashMap<Key, BackendReply>,
    /// The functions that have loaded, and that keep no state outside their cache.
    stateless: HashSet<Key>,
    /// By [`BackendCall::context`].
    caches: HashMap<u64, cache::Cache>,
    /// By that number too. `None` stands for a probe that has proved nothing.
    probes: HashMap<u64, Option<Probe>>,
    key_of_probe: Option<Value>,
    /// Whether this evaluation may take the values of other hosts, and whether it has.
    pub shares_values: bool,
    pub has_shared_value: bool,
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
    /// Whether a [plain](shared) call has made it.
    is_plain: bool,
}

struct Frame {
    call: BackendCall,
    /// The variables that the lookup adds for tokens.
    extra: Vec<Entry>,
    /// The results of its interpolations.
    inputs: Vec<Data>,
    /// Whether the call is [plain](shared) so far.
    is_plain: bool,
    /// The value that it has put into the cache, if it is plain.
    cached: Option<Data>,
    /// Its first interpolation of a value with tokens.
    interpolated: Option<Interpolation>,
}

struct Interpolation {
    written: Data,
    result: Data,
}

/// The evaluator, as the host sees it during one search.
struct Asker<'a> {
    extra: &'a [Entry],
    scopes: &'a dyn Variables,
    backends: &'a Backends,
    shared: &'a SharedAnswers,
    replies: &'a [(BackendCall, BackendReply)],
    /// The calls that have needed no run.
    answered: Mutex<Vec<(BackendCall, Arc<Answer>)>>,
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
        if let Some(reply) = earlier.or_else(|| self.backends.unusable.get(&call.function)) {
            return Some(reply.clone());
        }
        if let Some((answer, reply)) = self.backends.known_answer(&call, self.shared) {
            self.answered.lock().unwrap_or_else(PoisonError::into_inner).push((call, answer));
            return Some(reply);
        }
        self.wanted.get_or_init(|| call);
        None
    }
}

impl Backends {
    fn begin_call(&mut self, call: &BackendCall, extra: &[Entry], is_plain: bool) {
        self.running.push(Frame {
            call: call.clone(),
            extra: extra.to_vec(),
            inputs: Vec::new(),
            is_plain,
            cached: None,
            interpolated: None,
        });
    }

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
            let asker = Asker {
                extra,
                scopes: &self.scopes,
                backends: &self.bridge.backends,
                shared: &self.environment.backend_answers,
                replies: &replies,
                answered: Mutex::default(),
                wanted: OnceLock::new(),
            };
            let result = self.host.lookup(question, &asker);
            let Asker { answered, wanted, .. } = asker;
            for (call, answer) in answered.into_inner().unwrap_or_else(PoisonError::into_inner) {
                self.take_answer(&call, &answer, answer.finding.value());
            }
            let Some(call) = wanted.into_inner() else {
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

        if !script.has_state && !script.may_use_other_state && !self.host.notes_hazards() {
            self.bridge.backends.stateless.insert(call.function);
        }

        let lookups_before = self.log.lookups.len();
        if let Some(data) = self.shared_interpolation(call, extra, span) {
            return results::reply(call, &data, self.log.lookups.len() > lookups_before);
        }
        let changes_before = self.ruby().attempted_changes();
        let earlier_reads = std::mem::take(&mut self.log.reads);
        let is_plain = self.bridge.backends.may_share(call);
        self.bridge.backends.begin_call(call, extra, is_plain);
        let mut is_found = false;
        let attempt = self.attempt(span, None, |session| {
            let found = session.run_backend(&script, call)?;
            is_found = found.is_some();
            Ok(found.unwrap_or(Data::NULL))
        });
        let Some(frame) = self.bridge.backends.running.pop() else { return Err(Stop::Unsupported) };
        let reads = std::mem::replace(&mut self.log.reads, earlier_reads);
        self.log.reads.extend(&reads);
        if self.ruby().attempted_changes() > changes_before {
            self.bridge.backends.has_changed_input = true;
        } else if let Ok(Ok(data)) = &attempt
            && frame.is_plain
        {
            self.share_answer(&frame, is_found.then_some(data), reads);
            if !is_found {
                self.probe(&script, call, span);
            }
        }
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
                let inputs = [vec![unfinished.cause], unfinished.inputs, frame.inputs].concat();
                self.unfinished_backend(&script, call, inputs).map(BackendReply::Unfinished)
            }
        }
    }

    /// Does the work of `context.interpolate`.
    fn resolve_tokens(&mut self, data: &Data, extra: &[Entry], span: Span) -> Outcome<Data> {
        let question = Question { tokens: Some(data), ..Question::plain("") };
        let mut result = self.look_up_with(question, extra, span)?.unwrap_or(Data::NULL);
        self.bridge.changes.separate(&mut result);
        Ok(result)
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
        let arguments =
            crate::value::array(call.key.iter().cloned().chain([Data::map(call.options.clone())]));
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
        self.require_known_state(script)?;
        let key = self.values_of(call.key.as_slice())?;
        self.send_to_backend(script, call, &key)?.map(|value| self.data_of(value)).transpose()
    }

    /// Calls the function with `key` for the key of the call.
    fn send_to_backend(
        &mut self,
        script: &Script,
        call: &BackendCall,
        key: &[Value],
    ) -> Result<Option<Value>> {
        let ruby = self.ruby;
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
        arguments.extend(key);
        arguments.push(ruby.hash(options)?);
        arguments.push(context::new(ruby, call));

        let mut found = None;
        let ended = ruby.catch(Value::symbol(context::NOT_FOUND), || {
            found = Some(ruby.with(self).send(function, "call", &arguments)?);
            Ok(Value::NIL)
        });
        self.forget_uncertain_state(script, function);
        ended?;
        Ok(found)
    }
}
