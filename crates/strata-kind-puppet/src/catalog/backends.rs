//! Joins Hiera and the evaluator for the backends that a site writes in Ruby.
//!
//! In a catalog, the evaluator asks Hiera, and also runs the function. In a lookup without a catalog,
//! Hiera starts an evaluator for each call, and answers its questions.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use strata_diagnostics::Diagnostics;
use strata_hiera::index::{LOOKUP_OPTIONS, Level, Unknown};
use strata_hiera::{DECRYPTED, Facts, Interpreter, LookupKey, Reply, Request, Tree};
use strata_puppet::catalog::forms;
use strata_puppet::{BackendCall, BackendReply, Found, Question, SECRET, Variables, opaque};
use strata_site::secrets::{content, suggests_secret};
use strata_value::{Key, Marks, Value};

use super::facts::HostFacts;
use crate::code::LazyCode;
use crate::{Fleet, Site};

/// Lets the lookups of one host run the backends of its site. Pass it to [`Tree::with_interpreter`].
///
/// `judge` is a fleet that knows the site's declared secrets. With it, a result that is made from one is marked too.
pub fn interpreter(tree: &Tree, host: &Facts, judge: Option<Arc<Fleet>>) -> Arc<dyn Interpreter> {
    Arc::new(LookupInterpreter {
        tree: tree.twin(),
        host: host.clone(),
        judge,
        loaded: OnceLock::new(),
    })
}

struct LookupInterpreter {
    tree: Tree,
    host: Facts,
    judge: Option<Arc<Fleet>>,
    loaded: OnceLock<(LazyCode, HostFacts)>,
}

/// The host, as the evaluator of one call sees it.
struct Caller<'c, 'a, 'q> {
    name: String,
    facts: &'c HostFacts,
    judge: Option<&'c Fleet>,
    request: &'c mut Request<'a, 'q>,
}

impl Site {
    /// Lists the levels whose functions a catalog tries to run.
    pub(crate) fn interpreted_levels(&self) -> impl Iterator<Item = &Level> {
        self.hierarchy.levels.iter().filter(|level| {
            level.reader().is_none()
                && !level.is_assumed_missing()
                && self.code.environment().has_backend(level.function().0)
        })
    }

    /// Whether a word of a text is a key that the site declares secret.
    pub(super) fn names_secret_key(&self, text: &str) -> bool {
        let mut words = text.split(|character: char| {
            !character.is_alphanumeric() && !matches!(character, '_' | '-' | ':')
        });
        words.any(|word| {
            !word.is_empty()
                && self.secrets().of_key_or_member(Key::new(word.trim_end_matches(':')))
        })
    }

    /// Whether a filter of git encrypts the file of a request.
    fn has_secret_file(&self, request: &Request<'_, '_>) -> bool {
        let file = request.path.and_then(|path| self.hierarchy.file_at_path(path));
        file.is_some_and(|file| file.is_secret)
    }
}

/// Translates Hiera's request for the evaluator.
fn call_of(request: &Request<'_, '_>, is_secret: bool) -> Option<BackendCall> {
    let mut call = BackendCall::new(request.function?, request.origin, request.context);
    call.key.clone_from(&request.key);
    call.options = request.options.map_values(|_, option| {
        as_secrets(&content::mark(&option.value), Marks::SENSITIVE | DECRYPTED)
    });
    call.path = request.path.map(str::to_owned);
    call.module = request.module.map(str::to_owned);
    call.is_secret = is_secret;
    Some(call)
}

/// Replaces Hiera's `marks` on each leaf with the evaluator's mark, [`SECRET`].
fn as_secrets(value: &Value, marks: Marks) -> Value {
    value.map_leaves(|leaf| {
        let (plain, own) = leaf.unmark();
        (own.without(marks) != own).then(|| plain.marked(own.without(marks) | SECRET))
    })
}

impl Interpreter for LookupInterpreter {
    fn call(&self, request: &mut Request<'_, '_>) -> Result<Reply, Diagnostics> {
        let judge = self.judge.as_deref();
        let is_secret =
            judge.into_iter().flat_map(Fleet::sites).any(|site| site.has_secret_file(request));
        let Some(call) = call_of(request, is_secret) else { return Ok(Reply::Unknown(None)) };
        let (code, facts) = self.loaded.get_or_init(|| {
            (LazyCode::of(&self.tree), HostFacts::new(self.tree.scope(&self.host).without_code()))
        });
        let mut caller = Caller { name: facts.certname(), facts, judge, request };
        Ok(match code.environment().call_backend(&mut caller, &call)? {
            BackendReply::Found(value) if forms::is_opaque(&value) => {
                Reply::Unknown(opaque::reason(&value))
            }
            // Mark each secret as if eyaml had decrypted it: a lookup then prints it, and an explanation does not.
            BackendReply::Found(value) => Reply::Found(value.map_leaves(|leaf| {
                leaf.marks().contains(SECRET).then(|| leaf.reveal(SECRET).marked(DECRYPTED))
            })),
            BackendReply::Missing => Reply::Missing,
            BackendReply::Unfinished(cause) => Reply::Unknown(opaque::reason(&cause)),
            BackendReply::Absent => Reply::Unknown(None),
        })
    }

    fn conceal(&self, key: Key, value: Value) -> Value {
        let Some(judge) = &self.judge else { return value };
        let key = LookupKey::root_only(&key.to_string());
        value.map_leaves(|leaf| {
            let is_secret = judge.with_secrets_marked(&key, leaf).contains_marks();
            is_secret.then(|| leaf.clone().marked(DECRYPTED))
        })
    }
}

impl strata_puppet::Host for Caller<'_, '_, '_> {
    fn name(&self) -> &str {
        &self.name
    }

    fn variable(&self, name: Key, path: &[Key]) -> Option<Value> {
        let of_manifest = self.request.scope().assignment(&format!("::{name}"));
        match of_manifest.map(|assignment| assignment.value) {
            Some(Ok(value)) => Some(as_secrets(&value, DECRYPTED)),
            Some(Err(reason)) => Some(opaque::value(&reason, &[])),
            None => self.facts.get(name, path),
        }
    }

    fn is_secret(&self, content: &str) -> bool {
        content::is_secret(content)
    }

    fn may_name_secret(&self, text: &str) -> bool {
        let mut sites = self.judge.into_iter().flat_map(Fleet::sites);
        suggests_secret(text) || sites.any(|site| site.names_secret_key(text))
    }

    fn lookup(&mut self, asked: Question<'_>, _: &dyn Variables) -> Result<Found, Diagnostics> {
        let result = match asked.tokens {
            Some(value) => self.request.interpolate(value).map(Some),
            None => self.request.lookup(asked.key, asked.merge),
        };
        let value = match result {
            Err(errors) if Unknown::caused(&errors) => {
                Some(opaque::value("it looks up a key whose value is unknown", &[]))
            }
            result => result?.map(|value| as_secrets(&value, DECRYPTED)),
        };
        Ok(Found::new(value, Vec::new()))
    }
}

/// Passes the calls of one search on to the evaluator that has asked.
pub(super) struct CatalogInterpreter<'c> {
    code: &'c dyn Variables,
    site: Option<&'c Site>,
    /// Whether a function without an answer counts as not having the key.
    pub skips_unknown: bool,
    calls: Mutex<Calls>,
}

/// How the calls of one search have ended.
#[derive(Default)]
pub(super) struct Calls {
    pub has_result: bool,
    pub has_unknown: bool,
    /// Whether the search has stopped so that the evaluator can run a function.
    pub is_waiting: bool,
    /// An opaque value for each function that has met an obstacle.
    pub causes: Vec<Value>,
}

impl<'c> CatalogInterpreter<'c> {
    pub(super) fn new(code: &'c dyn Variables, site: Option<&'c Site>) -> Self {
        Self { code, site, skips_unknown: false, calls: Mutex::default() }
    }

    pub(super) fn calls(&mut self) -> &Calls {
        self.calls.get_mut().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Interpreter for CatalogInterpreter<'_> {
    fn call(&self, request: &mut Request<'_, '_>) -> Result<Reply, Diagnostics> {
        let call = call_of(request, self.site.is_some_and(|site| site.has_secret_file(request)));
        let mut calls = self.calls.lock().unwrap_or_else(PoisonError::into_inner);
        match call.map_or(Some(BackendReply::Absent), |call| self.code.backend_reply(call)) {
            None => {
                calls.is_waiting = true;
                return Err(Unknown.into());
            }
            Some(BackendReply::Found(value)) => {
                calls.has_result = true;
                return Ok(Reply::Found(value));
            }
            Some(BackendReply::Missing) => return Ok(Reply::Missing),
            // The causes go into the opaque result. Only a host's first search asks for `lookup_options`, so a
            // cause from that request would make the result depend on the order of the lookups.
            Some(BackendReply::Unfinished(cause))
                if !is_for_options(request) && !calls.causes.contains(&cause) =>
            {
                calls.causes.push(cause);
            }
            Some(_) => {}
        }
        calls.has_unknown = true;
        Ok(if self.skips_unknown { Reply::Missing } else { Reply::Unknown(None) })
    }

    fn conceal(&self, key: Key, value: Value) -> Value {
        let Some(secrets) = self.site.map(Site::secrets) else { return value };
        let is_whole = secrets.of_key_or_member(key);
        value.map_leaves(|leaf| {
            (is_whole || secrets.is_secret_leaf(leaf)).then(|| leaf.clone().marked(SECRET))
        })
    }
}

fn is_for_options(request: &Request<'_, '_>) -> bool {
    let mut parts = request.key.iter().flat_map(Value::leaves);
    parts.any(|(_, part)| part.as_str() == Some(LOOKUP_OPTIONS))
}
