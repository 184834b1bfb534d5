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
use crate::ast::Callable;
use crate::environment::{Environment, Loaded, Reads};
use crate::eval::Evaluator;
use crate::eval::scopes::{ScopeId, TOP};
use crate::eval::stop::{Exit, Outcome};
use crate::{Language, Question, opaque, value};

const LEGACY_FUNCTIONS: &str = "lib/puppet/parser/functions/";

pub(crate) struct RubyFunction {
    /// Its text is an opaque value with the reason, and the identity of the code.
    pub(super) mentions: Arc<Mentions>,
}

impl RubyFunction {
    pub(super) fn pure(code: Value) -> Self {
        let mentions = Arc::new(Mentions { text: Some(code), ..Mentions::default() });
        Self { mentions }
    }

    /// A function that runs the program which its arguments name.
    pub(super) fn program(code: Value) -> Self {
        let mentions =
            Mentions { text: Some(code), disk_reads: vec![Value::NULL], ..Mentions::default() };
        Self { mentions: Arc::new(mentions) }
    }

    /// A function whose text is not there.
    pub(super) fn unseen(code: Value) -> Self {
        let mentions =
            Mentions { text: Some(code), may_change_catalog: true, ..Mentions::default() };
        Self { mentions: Arc::new(mentions) }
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
        let Ok(Some(file)) = self.file(&path) else { return Ok(None) };
        let mentions = Mentions::of_ruby(source.text(), &file.program(Language::Ruby), identity);
        Ok(Some(Arc::new(RubyFunction { mentions: Arc::new(mentions) })))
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
        for name in reach.visited.iter().flat_map(|it| &it.sets) {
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
