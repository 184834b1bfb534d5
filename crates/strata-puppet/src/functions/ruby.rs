//! Functions in Ruby, which are opaque.
//!
//! A result has the identity of its arguments and of all Ruby in the function's module, because
//! functions call each other. The function's own text says whether it also reads the scope, or may
//! declare resources.

use strata_diagnostics::Span;
use strata_files::escape_glob;
use strata_value::{Key, Value};

use crate::ast::{Callable, Variable};
use crate::eval::Evaluator;
use crate::eval::scopes::TOP;
use crate::eval::stop::{Exit, Outcome};
use crate::limits::MAX_FILE_BYTES;
use crate::{opaque, value};

const READS_SCOPE: [&str; 6] =
    ["lookupvar", "scope[", "self[", "closure_scope", "scope_param", "hiera"];

const DECLARES: [&str; 11] = [
    "create_resources",
    "ensure_resource",
    "ensure_packages",
    "add_resource",
    "evaluate_classes",
    "function_include",
    "call_function('include",
    "call_function(\"include",
    "call_function(:include",
    "call_function('contain",
    "call_function('require",
];

#[derive(Clone)]
pub(crate) struct RubyFunction {
    /// An opaque value with the reason, and the identity of the code.
    code: Value,
    reads_scope: bool,
    may_declare: bool,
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

impl RubyFunction {
    pub(super) const fn pure(code: Value) -> Self {
        Self { code, reads_scope: false, may_declare: false, sets: Vec::new() }
    }

    /// A function whose text is not there.
    pub(super) const fn unseen(code: Value) -> Self {
        Self { code, reads_scope: false, may_declare: true, sets: Vec::new() }
    }

    /// Returns an opaque value for all that the function reads, except its arguments.
    pub(super) fn identity(&self, evaluator: &mut Evaluator<'_>) -> Value {
        if self.reads_scope {
            opaque::derived("scope", &[&self.code, &evaluator.whole_scope()])
        } else {
            self.code.clone()
        }
    }
}

impl Evaluator<'_> {
    pub(super) fn ruby_function(&mut self, name: &str) -> Outcome<Option<RubyFunction>> {
        let environment = self.environment;
        let file = format!("{}.rb", name.replace("::", "/"));
        let mut places = ["lib/puppet/functions/", "lib/puppet/parser/functions/"].into_iter();
        let found = places.find_map(|place| {
            Some((place, environment.plugin(&format!("{place}{file}"), &mut self.log.reads)?))
        });
        let Some((place, path)) = found else { return Ok(None) };
        let Some(source) = environment.text(&path, &mut self.log.reads)? else { return Ok(None) };

        let home = &path[..path.len() - place.len() - file.len()];
        let pattern = format!("{}lib/**/*.rb", escape_glob(home));
        self.log.reads.insert(Key::new(&pattern));
        let library = environment.libraries.get(Key::new(home), || {
            let read = |path: &String| environment.files.read(path, MAX_FILE_BYTES).ok().flatten();
            let texts = environment.files.glob(&pattern).unwrap_or_default();
            let texts =
                texts.iter().filter_map(read).map(|it| Value::string(String::from_utf8_lossy(&it)));
            opaque::value("", &[&value::array(texts)]).reveal(opaque::UNKNOWN)
        });
        let code = source.text().lines().filter(|line| !line.trim_start().starts_with('#'));
        let has_any =
            |words: &[&str]| code.clone().any(|line| words.iter().any(|word| line.contains(word)));
        Ok(Some(RubyFunction {
            code: opaque::value(&format!("`{name}` is Ruby"), &[&library]),
            reads_scope: has_any(&READS_SCOPE),
            may_declare: has_any(&DECLARES),
            sets: variables_set_by_ruby(source.text()).iter().map(|it| Key::new(it)).collect(),
        }))
    }

    pub(super) fn call_ruby(
        &mut self,
        function: &RubyFunction,
        arguments: &[Value],
        block: Option<&Callable>,
        span: Span,
    ) -> Outcome<Value> {
        let mut result =
            opaque::derived("call", &[&function.identity(self), &Value::list(arguments.to_vec())]);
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
        if function.may_declare {
            self.add_wide_gap(result.clone(), span);
        }
        Ok(result)
    }

    /// Returns all variables that the running code can see, with all facts.
    pub(super) fn whole_scope(&mut self) -> Value {
        let mut all = Vec::new();
        for scope in self.scopes.outwards(self.scopes.current) {
            for binding in scope.local.variables.iter().chain(&scope.variables) {
                all.extend([binding.name.to_value(), binding.value.clone()]);
            }
        }
        all.extend(self.find_variable(&Variable::named("::facts")));
        Value::list(all)
    }

    /// Stands for code that does not run: its text, and all that it can see.
    pub(super) fn identity_of_block(&mut self, block: &Callable) -> Value {
        let text = self
            .environment
            .sources
            .resolve(block.body.span)
            .map(|(file, range)| Value::string(&file.text()[range]));
        value::array([text.unwrap_or(Value::NULL), self.whole_scope()])
    }
}
