//! Functions in Ruby, which are opaque.
//!
//! A result has the identity of its arguments and of all Ruby in the function's module, because
//! functions call each other. The function's own text says whether it also reads the scope, or may
//! declare resources.

use std::sync::Arc;

use strata_diagnostics::Span;
use strata_files::escape_glob;
use strata_value::{Key, Value};

use super::mentions::{Mentions, Reach};
use crate::ast::{Callable, Place};
use crate::environment::{Environment, Loaded, Reads};
use crate::eval::Evaluator;
use crate::eval::scopes::{ScopeId, TOP};
use crate::eval::stop::{Exit, Outcome};
use crate::{Language, Question, opaque, value};

const LEGACY_FUNCTIONS: &str = "lib/puppet/parser/functions/";

pub(crate) struct RubyFunction {
    /// Its text is an opaque value with the reason, and the identity of the code.
    pub(super) mentions: Arc<Mentions>,
    /// Whether its code can make the host fail on purpose.
    pub(super) may_raise: bool,
    /// The top-scope variables that it may set.
    sets: Vec<Key>,
}

/// Lists the variables that a Ruby file may set, as in `scope['role'] = …` or `setvar('role', …)`.
pub fn variables_set_by_ruby(text: &str) -> Vec<String> {
    let mut names = Vec::new();
    for line in text.lines().filter(|line| line.contains("setvar") || assigns_to_scope(line)) {
        // Every second piece is between quotes.
        let strings = line.split(['\'', '"']).skip(1).step_by(2);
        let words =
            strings.flat_map(|it| it.split(|it: char| !it.is_ascii_alphanumeric() && it != '_'));
        names.extend(words.filter(|word| !word.is_empty()).map(str::to_owned));
    }
    names
}

/// Matches `scope[…] =` and `scope[…] ||=`, but not `==` or `=~`.
fn assigns_to_scope(line: &str) -> bool {
    let Some((_, rest)) = line.split_once("scope[") else { return false };
    let Some((_, after)) = rest.split_once(']') else { return false };
    let value = after.trim_start_matches([' ', '\t', '|']).strip_prefix('=');
    value.is_some_and(|value| !value.starts_with(['=', '~']))
}

fn without_comments(text: &str) -> String {
    let lines = text.lines().filter(|line| !line.trim_start().starts_with('#'));
    lines.collect::<Vec<_>>().join("\n")
}

impl RubyFunction {
    pub(super) fn pure(code: Value) -> Self {
        let mentions = Arc::new(Mentions { text: Some(code), ..Mentions::default() });
        Self { mentions, may_raise: false, sets: Vec::new() }
    }

    /// A function that runs the program which its arguments name.
    pub(super) fn program(code: Value) -> Self {
        let mentions = Mentions {
            text: Some(code.clone()),
            disk_reads: vec![Value::NULL],
            ..Mentions::default()
        };
        Self { mentions: Arc::new(mentions), ..Self::pure(code) }
    }

    /// A function whose text is not there.
    pub(super) fn unseen(code: Value) -> Self {
        let mentions =
            Mentions { text: Some(code.clone()), may_change_catalog: true, ..Mentions::default() };
        Self { mentions: Arc::new(mentions), ..Self::pure(code) }
    }

    /// `identity` is that of all Ruby in its module.
    fn read(text: &str, identity: Value, helpers: impl FnOnce() -> Vec<String>) -> Self {
        let code = without_comments(text);
        let mut mentions = Mentions { text: Some(identity), ..Mentions::default() };
        mentions.add_ruby(text, Language::Ruby);
        mentions.add_disk_reads(&code);
        // A helper may do the work.
        if code.contains("PuppetX") || code.contains("puppet_x") {
            for helper in helpers() {
                mentions.add_ruby(&helper, Language::Ruby);
                mentions.add_disk_reads(&without_comments(&helper));
            }
        }
        // A function may see the top scope or that of its caller, so a short name is ambiguous.
        mentions.reads_everything |= mentions.variables.iter().any(|it| it.place == Place::Nearest);
        Self {
            mentions: Arc::new(mentions),
            may_raise: code.contains("raise") || code.contains("fail"),
            sets: variables_set_by_ruby(text).iter().map(|it| Key::new(it)).collect(),
        }
    }
}

impl Environment {
    pub(crate) fn ruby_function(
        &self,
        name: Key,
        reads: &mut Reads,
    ) -> Loaded<Option<Arc<RubyFunction>>> {
        self.ruby_functions.find(name, reads, |reads| {
            self.search_ruby_function(name.as_str().unwrap_or_default(), reads)
        })
    }

    fn search_ruby_function(
        &self,
        name: &str,
        reads: &mut Reads,
    ) -> Loaded<Option<Arc<RubyFunction>>> {
        let file = format!("{}.rb", name.replace("::", "/"));
        let mut places = ["lib/puppet/functions/", LEGACY_FUNCTIONS].into_iter();
        let found =
            places.find_map(|place| Some((place, self.plugin(&format!("{place}{file}"), reads)?)));
        let Some((place, path)) = found else { return Ok(None) };
        let source = match self.text(&path, reads) {
            // Only the loader for Puppet 3 takes comments that are not UTF-8.
            Err(error) if place == LEGACY_FUNCTIONS => {
                self.file(&path).map_err(|_| error)?.map(|file| Arc::clone(file.source()))
            }
            other => other?,
        };
        let Some(source) = source else { return Ok(None) };

        let home = &path[..path.len() - place.len() - file.len()];
        let pattern = format!("{}lib/**/*.rb", escape_glob(home));
        reads.insert(Key::new(&pattern));
        let texts = |pattern: &str| -> Vec<String> {
            let read = |path: &String| self.file(path).ok().flatten();
            let paths = self.files.glob(pattern).unwrap_or_default();
            paths.iter().filter_map(read).map(|it| it.text().to_owned()).collect()
        };
        let library = self.identities.get(Key::new(home), || {
            let all = value::array(texts(&pattern).into_iter().map(Value::string));
            opaque::value("", &[&all]).reveal(opaque::UNKNOWN)
        });
        let identity = opaque::value(&format!("`{name}` is Ruby"), &[&library]);
        let helpers = || texts(&format!("{}lib/puppet_x/**/*.rb", escape_glob(home)));
        Ok(Some(Arc::new(RubyFunction::read(source.text(), identity, helpers))))
    }
}

impl Evaluator<'_> {
    pub(super) fn call_ruby(
        &mut self,
        function: &RubyFunction,
        arguments: &[Value],
        block: Option<&Callable>,
        span: Span,
    ) -> Outcome<Value> {
        let reach = self.reach(&function.mentions)?;
        let inputs: Vec<_> = reach.inputs.iter().chain(arguments).collect();
        let count = value::integer(arguments.len());
        let mut result = opaque::derived("call", &[&inputs[..], &[&count]].concat());
        if let Some(block) = block {
            let argument = |at| opaque::derived("argument", &[&result, &value::integer(at)]);
            let passed: Vec<_> = (0..block.parameters().len()).map(argument).collect();
            let returned = self.perhaps(&result, span, &mut |this| {
                this.until(Exit::Break, |it| it.call_block(block, &passed, span))
            })?;
            result = opaque::derived("call", &[&result, &returned]);
        }
        for name in &function.sets {
            let value = opaque::derived("assignment", &[&result, &name.to_value()]);
            self.in_bare_scope(TOP, |this| {
                if this.visible(*name).is_none() {
                    this.scopes.current_mut().bind(*name, value, false);
                }
            });
        }
        self.add_effects_of_ruby(&reach, &result, span);
        if reach.visited.iter().any(|it| !it.disk_reads.is_empty()) {
            self.log.unseen_paths.extend_from_slice(arguments);
        }
        Ok(result)
    }

    /// Notes what a function or a template may have declared, and its blind spots.
    pub(super) fn add_effects_of_ruby(&mut self, reach: &Reach, result: &Value, span: Span) {
        let declares_code = reach.visited.iter().any(|it| it.may_declare_code);
        if declares_code || reach.visited.iter().any(|it| it.may_change_catalog) {
            self.add_wide_gap(result.clone(), span);
        }
        if declares_code {
            self.add_unseen_code(result.clone(), span);
        }
        self.add_blind_spots(reach, result, span);
    }

    /// Returns a value that changes whenever the result of a lookup in Ruby may.
    pub(super) fn read_by_ruby(&mut self, key: &str) -> Value {
        // The merge is not known, and this one reads every level.
        let question = Question { merge: Some(&Value::string("deep")), ..Question::plain(key) };
        let found = self.host.lookup(question, &self.scopes).ok().and_then(|it| it.value);
        found.map_or(Value::NULL, |value| self.provenance.of_data(value, key))
    }

    /// Returns all variables that the running code can see, with all facts.
    pub(super) fn whole_scope(&mut self) -> Value {
        value::array([self.variables_from(self.scopes.current), self.host.identity_of_facts()])
    }

    pub(super) fn variables_from(&self, start: ScopeId) -> Value {
        let mut all = Vec::new();
        for scope in self.scopes.outwards(start) {
            for binding in scope.local.variables.iter().chain(&scope.variables) {
                all.extend([binding.name.to_value(), binding.value.clone()]);
            }
        }
        Value::list(all)
    }
}
