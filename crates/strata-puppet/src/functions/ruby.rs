//! Finds and calls functions in Ruby.
//!
//! If a call cannot run to its end, its result has the identity of its arguments and of all Ruby in the function's
//! module, because functions call each other. The function's own text says whether it also reads the scope, or may
//! declare resources.

use std::sync::{Arc, OnceLock};

use strata_diagnostics::Span;
use strata_files::escape_glob;
use strata_ruby::syntax::{Block, Kind, Node};
use strata_ruby::{Isolation, Program, changes_its_receiver};
use strata_value::{Key, Origin, Value};

use super::legacy;
use super::mentions::{Mentions, Reach};
use crate::ast::{Callable, Variable};
use crate::bridge::changes::may_notice_frozen;
use crate::bridge::shared_answers;
use crate::environment::{Environment, Loaded, Reads};
use crate::eval::Evaluator;
use crate::eval::scopes::{ScopeId, TOP};
use crate::eval::stop::{Exit, Outcome, Stop};
use crate::{Language, ParsedFile, Question, opaque, value};

/// The file of a function in Ruby, as all hosts share it.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Script {
    pub name: Key,
    pub file: Arc<ParsedFile>,
    pub is_legacy: bool,
    /// Whether it has variables that outlive a call.
    pub has_state: bool,
    pub may_use_other_state: bool,
    pub changes_constant: bool,
    pub may_notice_frozen: bool,
    /// `None` if a result may depend on more than the arguments and the functions that it calls.
    pub isolation: Option<Arc<Isolation>>,
    has_def: bool,
    changes_in_place: bool,
    /// The directory of its module, with a slash.
    home: String,
    mentions: OnceLock<Arc<Mentions>>,
    own_mentions: OnceLock<Mentions>,
}

impl Script {
    fn new(name: Key, file: Arc<ParsedFile>, is_legacy: bool, home: &str) -> Self {
        let program = file.program(Language::Ruby);
        let mut script = Self {
            name,
            may_notice_frozen: may_notice_frozen(file.text()),
            file,
            changes_constant: false,
            is_legacy,
            has_state: false,
            may_use_other_state: program
                .iter()
                .any(|it| shared_answers::may_use_other_state(&it.code.body)),
            isolation: program.as_deref().ok().and_then(isolation_of).map(Arc::new),
            has_def: false,
            changes_in_place: false,
            home: home.to_owned(),
            mentions: OnceLock::new(),
            own_mentions: OnceLock::new(),
        };
        for node in program.iter().flat_map(|it| it.code.body.descendants()) {
            match &node.kind {
                Kind::InstanceVariable { .. } | Kind::ClassVariable(_) => script.has_state = true,
                Kind::Assign { target, .. } | Kind::Update { target, .. } => match &target.kind {
                    Kind::Global(_) => script.has_state = true,
                    Kind::Call(call) => script.note_change(call.receiver.as_ref()),
                    _ => {}
                },
                Kind::Symbol(name) if name.as_str().is_some_and(changes_its_receiver) => {
                    script.note_change(None);
                }
                Kind::Def { .. } => script.has_def = true,
                Kind::Call(call) if call.name.as_str().is_some_and(changes_its_receiver) => {
                    script.note_change(call.receiver.as_ref());
                }
                _ => {}
            }
        }
        script
    }

    /// Returns another function that this file defines with `newfunction`.
    pub(crate) fn sibling(&self, name: Key) -> Self {
        Self::new(name, Arc::clone(&self.file), true, &self.home)
    }

    pub(crate) fn is_of_stdlib(&self) -> bool {
        self.home.ends_with("/stdlib/")
    }

    fn note_change(&mut self, receiver: Option<&Node>) {
        self.changes_in_place = true;
        // A class has lower-case letters in its name.
        if let Some(Kind::Constant { name, .. }) = receiver.map(|it| &it.kind)
            && name.as_str().is_some_and(|it| !it.contains(char::is_lowercase))
        {
            self.changes_constant = true;
            self.has_state = true;
        }
    }

    /// What its text names. This has no identity, and so reads no other file.
    pub(crate) fn own_mentions(&self) -> &Mentions {
        self.own_mentions.get_or_init(|| self.read(Value::NULL))
    }

    fn read(&self, identity: Value) -> Mentions {
        Mentions::of_ruby(self.file.text(), &self.file.program(Language::Ruby), identity)
    }
}

/// Accepts a file that has only `create_function`, with only dispatches and methods in it.
fn isolation_of(program: &Program) -> Option<Isolation> {
    let Kind::Call(call) = &program.code.body.kind else { return None };
    let (Some("create_function"), [_], Some(Block::Written(class))) =
        (call.name.as_str(), &call.arguments.values[..], &call.arguments.block)
    else {
        return None;
    };
    let statements = match &class.body.kind {
        Kind::Sequence(statements) => statements,
        _ => std::slice::from_ref(&class.body),
    };
    let is_dispatch = |node: &Node| matches!(&node.kind, Kind::Call(call) if call.name.as_str() == Some("dispatch"));
    let methods: Vec<_> = statements.iter().filter(|it| !is_dispatch(it)).collect();
    Isolation::of_methods(&methods, &["call_function"])
}

impl Environment {
    /// Finds a function of either API.
    pub(crate) fn script(&self, name: Key, reads: &mut Reads) -> Loaded<Option<Arc<Script>>> {
        match self.script_of_api(name, false, reads)? {
            None => self.script_of_api(name, true, reads),
            modern => Ok(modern),
        }
    }

    pub(crate) fn script_of_api(
        &self,
        name: Key,
        is_legacy: bool,
        reads: &mut Reads,
    ) -> Loaded<Option<Arc<Script>>> {
        let Some(below) = path_in_module(name, is_legacy) else { return Ok(None) };
        self.scripts.find(Key::new(&below), reads, |reads| {
            let Some(path) = self.plugin(&below, reads) else { return Ok(None) };
            self.read_script(name, &path, is_legacy, reads)
        })
    }

    pub(super) fn read_script(
        &self,
        name: Key,
        path: &str,
        is_legacy: bool,
        reads: &mut Reads,
    ) -> Loaded<Option<Arc<Script>>> {
        let file = match self.text_file(path, reads) {
            // Only the loader for Puppet 3 takes comments that are not UTF-8.
            Err(error) if is_legacy => self.file(path).map_err(|_| error)?,
            other => other?,
        };
        let below = path_in_module(name, is_legacy).unwrap_or_default();
        let home = path.strip_suffix(&below).unwrap_or_default();
        Ok(file.map(|file| Arc::new(Script::new(name, file, is_legacy, home))))
    }
}

/// Returns where a module would have a function, or `None` if the name is not valid.
pub(super) fn path_in_module(name: Key, is_legacy: bool) -> Option<String> {
    let text = name.as_str().unwrap_or_default();
    // Ruby can compute any name, and the path must stay in its module.
    if !text.bytes().all(|it| crate::lexer::is_word(it) || matches!(it, b':' | b'-')) {
        return None;
    }
    let directory = if is_legacy { "parser/functions" } else { "functions" };
    Some(format!("lib/puppet/{directory}/{}.rb", text.replace("::", "/")))
}

impl Evaluator<'_> {
    pub(crate) fn mentions_of_script(&mut self, script: &Script) -> Arc<Mentions> {
        let environment = self.environment;
        let pattern = format!("{}lib/**/*.rb", escape_glob(&script.home));
        self.log.reads.insert(Key::new(&pattern));
        Arc::clone(script.mentions.get_or_init(|| {
            let library = environment.identities.get(Key::new(&script.home), || {
                let paths = environment.files.glob(&pattern).unwrap_or_default();
                let files = paths.iter().filter_map(|path| environment.file(path).ok().flatten());
                let all = value::array(files.map(|it| Value::string(it.text())));
                opaque::value("", &[&all]).reveal(opaque::UNKNOWN)
            });
            Arc::new(script.read(opaque::value(&format!("`{}` is Ruby", script.name), &[&library])))
        }))
    }

    /// Returns the arguments as a function gets them from Puppet code.
    pub(super) fn arguments_for(
        &mut self,
        script: &Script,
        arguments: &[Value],
        span: Span,
    ) -> Outcome<Vec<Value>> {
        if !script.is_legacy {
            return Ok(arguments.to_vec());
        }
        if script.has_def {
            return Err(Stop::error(
                span,
                format!("the legacy function `{}` must not use `def`", script.name),
            ));
        }
        let mut converted: Vec<_> = arguments.iter().map(legacy::argument).collect();
        for argument in &mut converted {
            if script.changes_in_place {
                *argument = self.thawed(argument);
            } else {
                self.bridge.changes.separate(argument);
            }
        }
        Ok(converted)
    }

    pub(super) fn call_script(
        &mut self,
        script: &Script,
        arguments: &[Value],
        block: Option<&Arc<Callable>>,
        span: Span,
    ) -> Outcome<Value> {
        let unfinished = match self.run_function(script, arguments, block, span)? {
            Ok(result) => return Ok(result),
            Err(unfinished) => unfinished,
        };
        let mentions = self.mentions_of_script(script);
        let cause = value::array([unfinished.cause].into_iter().chain(unfinished.inputs));
        let result = self.opaque_call(&mentions, &cause, arguments, block, span)?;
        if mentions.changes_arguments && !script.is_legacy {
            self.blur_values(arguments, &result, span)?;
        }
        Ok(result)
    }

    /// Stands in for a call. The reason is that of `cause`, or else that of the mentions.
    pub(super) fn opaque_call(
        &mut self,
        mentions: &Arc<Mentions>,
        cause: &Value,
        arguments: &[Value],
        block: Option<&Arc<Callable>>,
        span: Span,
    ) -> Outcome<Value> {
        let reach = self.reach(mentions)?;
        let count = value::integer(arguments.len());
        let inputs: Vec<_> =
            [cause, &count].into_iter().chain(&reach.inputs).chain(arguments).collect();
        let mut result = opaque::derived("call", &inputs).at(Origin::NONE);
        if let Some(block) = block {
            let argument = |at| opaque::derived("argument", &[&result, &value::integer(at)]);
            let passed: Vec<_> = (0..block.parameters().len()).map(argument).collect();
            let returned = self.perhaps(&result, span, &mut |this| {
                this.until(Exit::Break, |it| it.call_block(block, &passed, span))
            })?;
            result = opaque::derived("call", &[&result, &returned]);
        }
        self.add_effects_of_ruby(&reach, &result, span)?;
        if mentions.may_raise {
            self.log.checks.push(result.clone());
        }
        if reach.visited.iter().any(|it| !it.disk_reads.is_empty()) {
            self.log.unseen_paths.extend_from_slice(arguments);
        }
        Ok(result)
    }

    /// Notes what a function or a template may have declared, set or changed, and its blind spots.
    pub(super) fn add_effects_of_ruby(
        &mut self,
        reach: &Reach,
        result: &Value,
        span: Span,
    ) -> Outcome<()> {
        for name in reach.visited.iter().flat_map(|it| &it.sets) {
            let value = opaque::derived("assignment", &[result, &name.to_value()]);
            self.in_bare_scope(TOP, |this| {
                if this.visible(*name).is_none() {
                    this.scopes.current_mut().bind(*name, value, false);
                    this.log.assignments.push((*name, span));
                }
            });
        }

        let declares_code = reach.visited.iter().any(|it| it.may_declare_code);
        if declares_code || reach.visited.iter().any(|it| it.may_change_catalog) {
            self.add_wide_gap(result.clone(), span);
        }
        if declares_code {
            self.add_unseen_code(result.clone(), span);
        }
        self.add_blind_spots(reach, result, span);
        let names = reach.visited.iter().flat_map(|it| &it.changed);
        let changed: Vec<_> =
            names.filter_map(|name| self.find_variable(&Variable::named(name.as_str()?))).collect();
        self.blur_values(&changed, result, span)
    }

    /// Returns a value that changes whenever the result of a lookup in Ruby may.
    pub(super) fn read_by_ruby(&mut self, key: &str) -> Value {
        // The merge is not known, and this one reads every level.
        let question = Question { merge: Some(&Value::string("deep")), ..Question::plain(key) };
        let found = self.ask_host(question, &[], Span::NONE).ok().and_then(|it| it.value);
        found.map_or(Value::NULL, |value| self.provenance.of_data(value, key))
    }

    /// Returns all variables that the running code can see, with all facts.
    pub(crate) fn whole_scope(&mut self) -> Value {
        self.stop_recording();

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
