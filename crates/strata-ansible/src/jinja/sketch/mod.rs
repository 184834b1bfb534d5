//! Goes on where an exact evaluation stops, to find all that a run may read.
//!
//! A *sketch* takes both branches of an unknown condition, and the body of an unknown loop. It has two results:
//!
//! * the value, in which each unknown part has only its [shape](crate::shape);
//! * the *symbol*, a hash of all that those parts are computed from.
//!
//! For `{{ ansible_fqdn | upper }}:{{ port }}`, the shape ends with `:80`, and the symbol stands for `upper` of that
//! fact. If two revisions have the same shape and the same symbol, each run gives both the same value.

mod expressions;
mod lookups;

use std::hash::{DefaultHasher, Hash, Hasher as _};

use strata_value::{Kind, Origin, Value};

use super::lazy::Extent;
use super::parse::{self, Action, Body, Expr, Statement, Syntax, Target};
use super::render::{Local, Rendering, newlines};
use super::special::{self, HOST, HOSTVARS, VARS};
use super::{Binding, Evaluator, is_template};
use crate::shape::{self, HOLE};
use crate::tagged;

/// What is known of a value.
pub(crate) struct Sketch {
    pub value: Value,
    /// It is zero if all of the value is known.
    pub symbol: u64,
}

impl Sketch {
    pub(crate) fn shape(&self) -> String {
        special::shape(&self.value)
    }

    pub(crate) fn is_omitted(&self) -> bool {
        special::is(special::OMIT, &self.value)
    }

    /// Returns a hash of the known parts.
    pub(crate) fn digest(&self) -> u64 {
        digest_of_value(&self.value)
    }
}

pub(crate) fn digest(value: &(impl Hash + ?Sized)) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Unlike the hash of a [`Value`], it covers all levels and the order of keys.
pub(crate) fn digest_of_value(value: &Value) -> u64 {
    let of_parts =
        |parts: &mut dyn Iterator<Item = u64>| parts.fold(1, |all, it| digest(&(all, it)));
    match value.kind() {
        Kind::List(members) | Kind::Tuple(members) => {
            of_parts(&mut members.iter().map(digest_of_value))
        }
        Kind::Map(map) => {
            !of_parts(&mut map.iter().map(|it| digest(&(it.key, digest_of_value(&it.value)))))
        }
        _ if special::is_failure(value) => digest(&special::shape(value)),
        Kind::String(text) => digest(text.as_str()),
        _ => digest(value),
    }
}

fn unknown() -> Value {
    special::partial(HOLE)
}

/// Whether an exact evaluation has given up on no part of a value. Lazy parts may still fail.
fn is_settled(value: &Value) -> bool {
    !value.contains_capsule() || !value.leaves().any(|(_, leaf)| special::is_failure(leaf))
}

/// Chooses between an exact result that is not settled, and the sketch of the same.
///
/// A list with unknown members still has a length, and `default` still replaces what is undefined.
fn better(exact: Option<Value>, sketch: Value) -> Value {
    let says_more =
        |exact: &Value| !special::is_failure(exact) || special::is(special::UNDEFINED, exact);
    let says_nothing = special::is_failure(&sketch) && !special::has_shape(&sketch);
    exact.filter(|exact| says_nothing && says_more(exact)).unwrap_or(sketch)
}

impl Evaluator<'_> {
    pub(crate) fn sketch(&self, written: &Value) -> Sketch {
        self.start(|| self.defer(written, None))
    }

    /// Sketches the expressions in a keyword such as `when`.
    pub(crate) fn sketch_expressions(&self, written: &Value) -> Sketch {
        self.start(|| {
            let mut results = Vec::new();
            for (_, leaf) in written.leaves() {
                // Ansible evaluates braces first, and their result again.
                let expression = self.open(&self.defer(leaf, None));
                results.push(match expression.as_str() {
                    Some(text) => {
                        self.sketch_text(&format!("{{{{ ({text}) }}}}"), Syntax::OF_FILES, None)
                    }
                    None => expression,
                });
            }
            Value::list(results)
        })
    }

    /// Sketches the template of a task. Without a syntax, its delimiters are unknown.
    pub(crate) fn sketch_file(&self, text: &str, syntax: Option<Syntax>) -> Sketch {
        self.start(|| {
            let Some(syntax) = syntax else {
                return self.sketch_unparsed(text, shape::words(text), None);
            };
            let body = self.sketch_text(text, syntax, None);
            self.joined(&[body, Value::string("\n".repeat(newlines(text)))])
        })
    }

    fn start(&self, work: impl FnOnce() -> Value) -> Sketch {
        self.budget.restart();
        self.symbol.set(0);
        let value = self.consume(&work());
        let is_known = |leaf: &Value| !special::is_failure(leaf) || special::is_exact(leaf);
        let is_known = !value.contains_capsule() || value.leaves().all(|(_, leaf)| is_known(leaf));
        Sketch { value, symbol: if is_known { 0 } else { self.symbol.get() } }
    }

    /// Adds something to the symbol.
    fn note(&self, input: &(impl Hash + ?Sized)) {
        self.symbol.set(digest(&(self.symbol.get(), input)));
    }

    /// Reads all of a value, as an operation does that Strata does not know. Returns it without lazy parts.
    fn consume(&self, lazy: &Value) -> Value {
        let value = self.settle(lazy);
        self.note(&digest_of_value(&value));
        value
    }

    fn settle(&self, lazy: &Value) -> Value {
        if !lazy.contains_capsule() {
            return lazy.clone();
        }
        let Some(_nesting) = self.budget.nest() else { return self.give_up() };
        if let Ok(value) = self.resolve(lazy)
            && !value.contains_capsule()
        {
            return value;
        }
        self.memoized(lazy, Extent::Settled, || {
            let value = self.open(lazy);
            match (value.kind(), special::parts(&value)) {
                (Kind::List(members) | Kind::Tuple(members), _) => {
                    Value::list(members.iter().map(|it| self.settle(it)).collect::<Vec<_>>())
                }
                (Kind::Map(map), _) => Value::map(map.map_values(|_, it| self.settle(&it.value))),
                (_, Some((HOST | HOSTVARS | VARS, _))) => {
                    self.note(special::shape(&self.variables_of(&value, HOLE)).as_str());
                    unknown()
                }
                (_, Some((special::UNDEFINED, name))) => {
                    self.note(name);
                    unknown()
                }
                _ => value.clone(),
            }
        })
    }

    /// Like [`Self::force`], and sketches a template that is unknown.
    fn open(&self, lazy: &Value) -> Value {
        let value = self.force(lazy);
        if is_settled(&value) {
            return value;
        }
        if let Some(ciphertext) = tagged::text_of(tagged::VAULT, lazy) {
            self.note(ciphertext);
        }
        let Some((host, text)) = super::lazy::template_in(lazy) else { return value };
        let work = |evaluator: &Evaluator<'_>| {
            let value = evaluator.sketch_text(text, Syntax::OF_VALUES, host);
            Value::tuple(vec![value, Value::string(evaluator.symbol.take().to_string())])
        };
        let sketch = self.memoized(lazy, Extent::Sketch, || {
            let both = match host {
                Some(_) => work(self),
                None => self.shared((text, lazy.origin(), Extent::Sketch), &work),
            };
            let Some([value, symbol]) = both.as_seq().map(|it| &it[..]) else { return unknown() };
            self.note(symbol);
            value.clone()
        });
        better(Some(value), sketch)
    }

    /// Runs `work` once for a template, with a symbol of its own. A cycle gives an unknown value.
    fn memoized(&self, lazy: &Value, extent: Extent, work: impl FnOnce() -> Value) -> Value {
        if super::lazy::template_in(lazy).is_none() {
            return work();
        }
        let key = (lazy.clone(), lazy.origin(), extent);
        let known = self.memory.borrow().sketches.get(&key).cloned();
        let (value, symbol, is_secret) = known.unwrap_or_else(|| {
            self.memory.borrow_mut().sketches.insert(key.clone(), (unknown(), 0, false));
            let outer = self.symbol.take();
            let (value, is_secret) = self.watching(work);
            let result = (value, self.symbol.replace(outer), is_secret);
            self.memory.borrow_mut().sketches.insert(key, result.clone());
            result
        });
        if is_secret {
            self.count_secret();
        }
        self.note(&symbol);
        value
    }

    /// Beyond the limit on nesting, a template may read any file in reach.
    fn give_up(&self) -> Value {
        self.may_read("files", HOLE);
        unknown()
    }

    fn may_read(&self, folder: &'static str, name: &str) {
        self.note(&self.variables.changes_at(folder, name).digest);
    }

    /// Returns a variable of the own host or of another one.
    fn sketch_variable(&self, host: Option<&str>, name: &str) -> Value {
        let binding = match host {
            Some(host) => self.variables.find_of_host(host, name),
            None => self.variables.find(name),
        };
        if let Binding::Unknown(unknown) = &binding {
            self.note(&(host, name));
            for candidate in &unknown.candidates {
                self.consume(&self.defer(candidate, host));
            }
        }
        self.open(&self.bound(name, binding, host))
    }

    /// Joins printed values to a string, or to its shape.
    fn joined(&self, parts: &[Value]) -> Value {
        let mut text = String::new();
        for part in parts {
            let part = self.settle(part);
            let shape = special::shape(&part);
            // A shape has nothing of a collection with an unknown member.
            if special::is_failure(&part) && shape.contains(shape::OR) || shape == HOLE {
                self.note(&digest_of_value(&part));
                text += HOLE;
            } else {
                text += &shape;
            }
            if text.len() > super::limits::MAX_BYTES {
                self.note(&std::mem::replace(&mut text, HOLE.to_owned()));
            }
        }
        let is_known = shape::is_exact(&text) && !text.contains(shape::TOP);
        if is_known { Value::string(text) } else { special::partial(&text) }
    }

    fn sketch_text(&self, text: &str, syntax: Syntax, host: Option<&str>) -> Value {
        self.sketch_with(text, syntax, host, Vec::new())
    }

    fn sketch_with(
        &self,
        text: &str,
        syntax: Syntax,
        host: Option<&str>,
        locals: Vec<Local<'_>>,
    ) -> Value {
        let Some(_nesting) = self.budget.nest() else { return self.give_up() };
        if !is_template(text) {
            return Value::string(text);
        }
        let (text, syntax) = parse::without_header(text, syntax);
        let template = self.templates.parsed(text, syntax);
        let Body::Statements(statements) = &template.body else {
            let names = template.mentions.variables.iter().map(String::as_str);
            locals.iter().for_each(|local| drop(self.consume(&local.value)));
            return self.sketch_unparsed(text, names, host);
        };
        let mut rendering = Rendering { host, locals, ..Rendering::new(self, &template, syntax) };
        let mut printed = Vec::new();
        rendering.sketch_statements(statements, &mut printed);
        if let [only] = &printed[..] { only.clone() } else { self.joined(&printed) }
    }
}

impl<'r> Rendering<'r> {
    fn sketch_statements(&mut self, statements: &'r [Statement], printed: &mut Vec<Value>) {
        let evaluator = self.evaluator;
        let Some(_nesting) = evaluator.budget.nest() else {
            return printed.push(evaluator.give_up());
        };
        for statement in statements {
            match &statement.action {
                Action::Print(expr) => {
                    printed.extend(Some(self.sketch(expr)).filter(|value| !value.is_null()));
                }
                Action::If { condition, then, otherwise } => match self.decision(condition) {
                    Some(true) => self.sketch_statements(then, printed),
                    Some(false) => self.sketch_statements(otherwise, printed),
                    None => {
                        printed.extend([self.sketch_branch(then), self.sketch_branch(otherwise)])
                    }
                },
                Action::For(node) => self.sketch_loop(node, printed),
                Action::Set(target, expr) => {
                    let value = self.sketch(expr);
                    self.assign_sketch(target, value);
                }
                Action::SetBlock(target, body) => {
                    let mut inner = Vec::new();
                    self.in_frame(|own| own.sketch_statements(body, &mut inner));
                    self.assign_sketch(target, evaluator.joined(&inner));
                }
                Action::Macro(target, position) => self.sketch_macro(target, *position),
                Action::Include { name, .. } => printed.push(self.sketch_include(name)),
                Action::Import { name, targets, has_context } => {
                    evaluator.consume(&self.sketch_include(name));
                    if self.import(name, targets, *has_context).is_err() {
                        targets
                            .iter()
                            .for_each(|(target, _)| self.assign_sketch(target, unknown()));
                    }
                }
            }
        }
    }

    /// Returns whether a condition holds, if that is known.
    fn decision(&mut self, condition: &'r Expr) -> Option<bool> {
        let value = self.sketch(condition);
        let holds = super::expression::truth(&value).ok();
        if holds.is_none() {
            self.evaluator.consume(&value);
        }
        holds
    }

    /// Sketches statements that may or may not run. All that they print or set is unknown.
    fn sketch_branch(&mut self, statements: &'r [Statement]) -> Value {
        let outer_locals = self.locals.len();
        let mut printed = Vec::new();
        self.forget_namespaces();
        self.sketch_statements(statements, &mut printed);
        self.evaluator.consume(&self.evaluator.joined(&printed));
        for position in outer_locals..self.locals.len() {
            let name = self.locals[position].name;
            // Without the branch, the name keeps its earlier value.
            let earlier = self.locals[..outer_locals].iter().rfind(|local| local.name == name);
            let earlier = earlier.map_or_else(|| self.sketch_global(name), |it| it.value.clone());
            self.evaluator.consume(&earlier);
            self.evaluator.consume(&std::mem::replace(&mut self.locals[position].value, unknown()));
        }
        unknown()
    }

    fn sketch_loop(&mut self, node: &'r parse::Loop, printed: &mut Vec<Value>) {
        let source = self.sketch(&node.source);
        let Ok(elements) = self.elements("for", &source) else {
            let element = self.evaluator.any_element_of(&source);
            return self.in_frame(|own| {
                own.position = None;
                own.assign_sketch(&node.target, element);
                node.condition.iter().for_each(|condition| _ = own.decision(condition));
                own.in_frame(|own| printed.push(own.sketch_branch(&node.body)));
                printed.push(own.sketch_branch(&node.otherwise));
            });
        };
        let mut turns = Vec::new();
        for element in elements {
            let holds = self.in_frame(|own| {
                own.assign_sketch(&node.target, own.evaluator.open(&element));
                node.condition.as_ref().map_or(Some(true), |condition| own.decision(condition))
            });
            if holds != Some(false) {
                turns.push((element, holds.is_some()));
            }
        }
        let are_certain = turns.iter().all(|(_, is_certain)| *is_certain);
        for (index, (element, _)) in turns.iter().enumerate() {
            self.in_frame(|own| {
                own.position = are_certain.then_some((index, turns.len()));
                own.assign_sketch(&node.target, own.evaluator.open(element));
                if are_certain {
                    own.sketch_statements(&node.body, printed);
                } else {
                    printed.push(own.sketch_branch(&node.body));
                }
            });
        }
        if turns.is_empty() {
            self.in_frame(|own| own.sketch_statements(&node.otherwise, printed));
        } else if !are_certain {
            self.in_frame(|own| printed.push(own.sketch_branch(&node.otherwise)));
        }
    }

    fn assign_sketch(&mut self, target: &'r Target, value: Value) {
        if let Target::Several(targets) = target {
            let parts = self.elements("set", &value).ok().filter(|it| it.len() == targets.len());
            for (position, target) in targets.iter().enumerate() {
                let part = match &parts {
                    Some(parts) => self.evaluator.open(&parts[position]),
                    None => self.evaluator.any_element_of(&value),
                };
                self.assign_sketch(target, part);
            }
            return;
        }
        // A namespace may be forgotten later, and with it what its attributes are made of.
        if matches!(target, Target::Attribute { .. }) {
            self.evaluator.consume(&value);
        }
        if let Target::Name(name) = target
            && self.template.mutations.names.contains(name)
        {
            self.evaluator.consume(&value);
            return self.locals.push(Local { name, value: unknown(), inputs: None });
        }
        if self.assign(target, value, None).is_err() {
            self.forget_namespaces();
        }
    }

    /// An exact call reads for itself. For any other one, the body counts here, with unknown arguments.
    fn sketch_macro(&mut self, target: &'r Target, position: usize) {
        let value = self.define(position);
        self.assign_sketch(target, value);
        let definition = &self.template.macros[position];
        let namespaces = std::mem::take(&mut self.namespaces);
        self.in_frame(|own| {
            for (name, default) in &definition.parameters {
                default.iter().for_each(|default| own.read_all(default));
                own.locals.push(Local { name, value: unknown(), inputs: None });
            }
            own.sketch_branch(&definition.body);
        });
        self.namespaces = namespaces;
    }

    fn sketch_include(&mut self, name: &'r Expr) -> Value {
        let name = self.sketch(name);
        let evaluator = self.evaluator;
        self.publish_names();
        self.namespaces.clear();
        let sketch =
            |text: &str| evaluator.sketch_with(text, self.syntax, self.host, self.locals.clone());
        if let Some(Ok(Some(file))) = name.as_str().map(|name| evaluator.variables.include(name)) {
            return evaluator.once_for(&file.text, || sketch(&file.text));
        }
        // It may be a list of names, and Ansible also looks beside the template.
        for (_, name) in evaluator.consume(&name).leaves() {
            let name = special::shape(name);
            evaluator.may_render(&name, &sketch);
            evaluator.may_render(&format!("{HOLE}/{name}"), &sketch);
        }
        unknown()
    }
}

impl Evaluator<'_> {
    /// Reads each template that a name may lead to.
    fn may_render(&self, name: &str, sketch: &dyn Fn(&str) -> Value) {
        for text in self.variables.templates_at(name) {
            let key = special::new(special::TEMPLATE, &*text).at(Origin::NONE);
            // Templates with unknown includes all reach each other, so each counts once.
            self.consume(&self.memoized(&key, Extent::File, || self.settle(&sketch(&text))));
        }
    }

    /// Sketches an included template, unless that includes itself.
    fn once_for(&self, text: &std::sync::Arc<str>, sketch: impl FnOnce() -> Value) -> Value {
        if self.memory.borrow().included.contains(text) {
            self.may_render(HOLE, &|text| self.sketch_text(text, Syntax::OF_FILES, None));
            return unknown();
        }
        self.memory.borrow_mut().included.push(text.clone());
        let value = sketch();
        self.memory.borrow_mut().included.pop();
        value
    }
}
