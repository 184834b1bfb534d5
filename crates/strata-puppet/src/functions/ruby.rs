//! Functions in Ruby, which are opaque.
//!
//! A result has the identity of its arguments and of all Ruby in the function's module, because
//! functions call each other. The function's own text says whether it also reads the scope, or may
//! declare resources.

use std::sync::Arc;

use strata_diagnostics::{SourceFile, Span};
use strata_files::escape_glob;
use strata_value::{Key, Value};

use crate::ast::{Callable, Variable};
use crate::eval::Evaluator;
use crate::eval::scopes::TOP;
use crate::eval::stop::{Exit, Outcome};
use crate::limits::MAX_FILE_BYTES;
use crate::{Language, Part, Question, opaque, value};

const READS_SCOPE: [&str; 6] =
    ["lookupvar", "scope[", "self[", "closure_scope", "scope_param", "hiera"];

const DECLARES: [&str; 9] = [
    "create_resources",
    "ensure_resource",
    "evaluate_classes",
    "function_include",
    "call_function('include",
    "call_function(\"include",
    "call_function(:include",
    "call_function('contain",
    "call_function('require",
];

/// These declare only resources that have no code.
const DECLARES_PLAINLY: [&str; 2] = ["ensure_packages", "add_resource"];

#[derive(Clone)]
pub(crate) struct RubyFunction {
    /// An opaque value with the reason, and the identity of the code.
    code: Value,
    reads_scope: bool,
    may_declare: bool,
    /// Whether the function is there, and may then run any class.
    runs_code: bool,
    /// The keys that it looks up. `None` if it computes one.
    keys: Option<Arc<[String]>>,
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

/// Lists the keys that Ruby or ERB looks up. Returns `None` if it computes one.
pub(super) fn keys_in(text: &str, language: Language) -> Option<Vec<String>> {
    if !["hiera", "lookup'", "lookup\"", ":lookup", "function_lookup"]
        .iter()
        .any(|word| text.contains(word))
    {
        return Some(Vec::new());
    }
    let found = crate::read(&SourceFile::without_place("", text.into()), language).ok()?;
    let literal =
        |parts: &[Part]| if let [Part::Literal(key)] = parts { Some(key.clone()) } else { None };
    found.lookups.iter().map(|lookup| literal(lookup.key.parts())).collect()
}

/// Matches `scope[…] =` and `scope[…] ||=`, but not `==` or `=~`.
fn assigns_to_scope(line: &str) -> bool {
    let Some((_, rest)) = line.split_once("scope[") else { return false };
    let Some((_, after)) = rest.split_once(']') else { return false };
    let value = after.trim_start_matches([' ', '\t', '|']).strip_prefix('=');
    value.is_some_and(|value| !value.starts_with(['=', '~']))
}

impl RubyFunction {
    pub(super) fn pure(code: Value) -> Self {
        Self {
            code,
            reads_scope: false,
            may_declare: false,
            runs_code: false,
            keys: Some(Arc::default()),
            sets: Vec::new(),
        }
    }

    /// A function whose text is not there.
    pub(super) fn unseen(code: Value) -> Self {
        Self {
            code,
            reads_scope: false,
            may_declare: true,
            runs_code: false,
            keys: Some(Arc::default()),
            sets: Vec::new(),
        }
    }

    /// Returns an opaque value for all that the function reads, except its arguments.
    pub(super) fn identity(&self, evaluator: &mut Evaluator<'_>) -> Value {
        let mut inputs: Vec<_> = self
            .keys
            .iter()
            .flat_map(|it| it.iter())
            .map(|key| evaluator.read_by_ruby(key))
            .collect();
        if self.reads_scope {
            inputs.push(evaluator.whole_scope());
        }
        if inputs.is_empty() {
            self.code.clone()
        } else {
            opaque::derived("scope", &[&self.code, &Value::list(inputs)])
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
            may_declare: has_any(&DECLARES) || has_any(&DECLARES_PLAINLY),
            runs_code: has_any(&DECLARES),
            keys: environment
                .keys_in_ruby
                .get(Key::new(&path), || keys_in(source.text(), Language::Ruby).map(Arc::from)),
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
        if function.runs_code {
            self.add_unseen_code(result.clone(), span);
        } else if function.keys.is_none() {
            self.add_unseen_lookup(result.clone(), span);
        }
        Ok(result)
    }

    /// Returns a value that changes whenever the result of a lookup in Ruby may.
    pub(super) fn read_by_ruby(&mut self, key: &str) -> Value {
        // The merge is not known, and this one reads every level.
        let question = Question { key, merge: Some(&Value::string("deep")), is_legacy: false };
        let found = self.host.lookup(question, &self.scopes).ok().and_then(|it| it.value);
        found.map_or(Value::NULL, |value| self.provenance.of_data(value, key))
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
