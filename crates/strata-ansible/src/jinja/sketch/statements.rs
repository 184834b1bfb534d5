//! Sketches statements: both branches of an unknown condition, and each template that an unknown name may be.

use std::collections::BTreeMap;

use strata_value::Value;

use super::unknown;
use crate::jinja::arguments::Arguments;
use crate::jinja::lazy::Extent;
use crate::jinja::parse::{self, Action, Body, Expr, Statement, Syntax, Target};
use crate::jinja::record::Printed;
use crate::jinja::render::{Local, Rendering};
use crate::jinja::{Evaluator, expression, is_template, special};
use crate::shape::HOLE;

/// What the sketch of a macro's call costs, in steps. Few macros can make many calls.
const STEPS_OF_CALL: u64 = 100;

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
                        printed.extend([self.sketch_branch(then), self.sketch_branch(otherwise)]);
                    }
                },
                Action::For(node) => match self.shared_loop(statement, "", &sketch_alone) {
                    Some((both, _)) => printed.push(evaluator.without_symbol(&both)),
                    None => self.sketch_loop(node, printed),
                },
                Action::Set(target, expr) => {
                    let value = self.sketch(expr);
                    self.assign_sketch(target, value);
                }
                Action::SetBlock(target, body) => {
                    let mut inner = Vec::new();
                    self.in_frame(|own| own.sketch_statements(body, &mut inner));
                    self.assign_sketch(target, evaluator.joined(&inner));
                }
                Action::Macro(target, position) => {
                    let value = self.define(*position);
                    self.assign_sketch(target, value);
                }
                Action::Include { name, .. } => printed.push(self.sketch_include(name, false)),
                Action::Import { name, targets, has_context } => {
                    let has_failed = self.import(name, targets, *has_context).is_err();
                    evaluator.consume(&self.sketch_include(name, has_failed));
                    for (target, _) in targets.iter().filter(|_| has_failed) {
                        self.assign_sketch(target, unknown());
                    }
                }
            }
            self.publish_names();
        }
    }

    /// Returns whether a condition holds, if that is known.
    pub(super) fn decision(&mut self, condition: &'r Expr) -> Option<bool> {
        match condition {
            Expr::Not(operand) => {
                self.evaluator.note("not");
                self.decision(operand).map(|holds| !holds)
            }
            // One known operand may decide, whatever the other is.
            Expr::And(operands) | Expr::Or(operands) => {
                let decisive = Some(matches!(condition, Expr::Or(_)));
                self.evaluator.note(&decisive);
                let left = self.decision(&operands[0]);
                let right = if left == decisive { left } else { self.decision(&operands[1]) };
                right.filter(|_| right == decisive || left.is_some())
            }
            _ => {
                let value = self.sketch(condition);
                let holds = expression::truth(&value).ok();
                if holds.is_none() {
                    self.evaluator.consume(&value);
                }
                holds
            }
        }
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
        if let Some((special::NAMESPACE, number)) = special::parts(&value) {
            let attributes = self.namespaces.get(number).into_iter().flatten();
            for (name, attribute) in attributes.collect::<BTreeMap<_, _>>() {
                self.evaluator.note(name);
                self.evaluator.consume(attribute);
            }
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

    /// Sketches the call of a macro. Without arguments, it may get any. Returns `None` if the callee is no macro.
    pub(super) fn sketch_macro(
        &mut self,
        callee: &Value,
        arguments: Option<&Arguments<'_, '_>>,
    ) -> Option<Value> {
        let evaluator = self.evaluator;
        let key = Value::tuple(vec![callee.clone(), Value::bool(arguments.is_some())]);
        let result = self.with_macro(callee, |inner, definition| {
            if evaluator.budget.spend(STEPS_OF_CALL).is_err() {
                return Some(evaluator.give_up());
            }
            evaluator.unless_open(key, || {
                let none = Arguments { positional: &[], named: &[] };
                let first = inner.locals.len();
                let given = arguments.unwrap_or(&none);
                if inner.take_arguments(definition, given, |own, it| Ok(own.sketch(it))).is_err() {
                    evaluator.read_arguments(given);
                }
                for parameter in inner.locals[first..].iter_mut().filter(|_| arguments.is_none()) {
                    evaluator.consume(&std::mem::replace(&mut parameter.value, unknown()));
                }
                let mut printed = Vec::new();
                inner.sketch_statements(&definition.body, &mut printed);
                let result = evaluator.result_of(&printed);
                if arguments.is_some() {
                    return result;
                }
                evaluator.consume(&result);
                unknown()
            })
        })?;
        // One more call with any arguments stands for all of a recursion.
        if let (None, Some(arguments)) = (&result, arguments) {
            evaluator.read_arguments(arguments);
            return self.sketch_macro(callee, None);
        }
        Some(result.unwrap_or_else(unknown))
    }

    /// `is_read_whole` is for an import whose names Strata cannot follow.
    fn sketch_include(&mut self, name: &'r Expr, is_read_whole: bool) -> Value {
        let name = self.sketch(name);
        let evaluator = self.evaluator;
        self.namespaces.clear();
        let sketch = |text: &str| {
            evaluator.sketch_with(text, self.syntax, self.host, self.locals.clone(), is_read_whole)
        };
        if let Some(Ok(Some(file))) = name.as_str().map(|name| evaluator.variables.include(name)) {
            let value = evaluator.unless_open(Value::string(&*file.text), || sketch(&file.text));
            return value.unwrap_or_else(|| {
                evaluator.may_render(HOLE, &sketch);
                unknown()
            });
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

fn sketch_alone<'r>(rendering: &mut Rendering<'r>, statement: &'r Statement) -> Printed {
    let mut printed = Vec::new();
    rendering.sketch_statements(std::slice::from_ref(statement), &mut printed);
    (rendering.evaluator.with_symbol(&rendering.evaluator.joined(&printed)), Vec::new())
}

impl Evaluator<'_> {
    pub(super) fn sketch_text(&self, text: &str, syntax: Syntax, host: Option<&str>) -> Value {
        self.sketch_with(text, syntax, host, Vec::new(), false)
    }

    /// `is_read_whole` says that any of the names which the template defines may be used.
    fn sketch_with(
        &self,
        text: &str,
        syntax: Syntax,
        host: Option<&str>,
        locals: Vec<Local<'_>>,
        is_read_whole: bool,
    ) -> Value {
        let Some(_nesting) = self.budget.nest() else { return self.give_up() };
        if !is_template(text) {
            return Value::string(text);
        }
        let (text, syntax) = parse::without_header(text, syntax);
        let template = self.templates.parsed(text, syntax);
        let Body::Statements(statements) = &template.body else {
            for local in &locals {
                self.consume(&local.value);
            }
            let names = template.mentions.variables.iter().map(String::as_str);
            return self.sketch_unparsed(text, names, host);
        };
        let inherited = locals.len();
        let mut rendering = Rendering { host, locals, ..Rendering::new(self, &template, syntax) };
        let mut printed = Vec::new();
        rendering.sketch_statements(statements, &mut printed);
        if is_read_whole {
            for local in &rendering.locals[inherited..] {
                self.consume(&local.value);
            }
        }
        self.result_of(&printed)
    }

    /// A single value keeps its type.
    fn result_of(&self, printed: &[Value]) -> Value {
        if let [only] = printed { only.clone() } else { self.joined(printed) }
    }

    /// Reads each template that a name may lead to.
    pub(super) fn may_render(&self, name: &str, sketch: &dyn Fn(&str) -> Value) {
        for text in self.variables.templates_at(name) {
            let key = special::new(special::TEMPLATE, &*text);
            // Templates with unknown includes all reach each other, so each counts once.
            self.consume(&self.memoized(&key, Extent::File, || self.settle(&sketch(&text))));
        }
    }

    /// Runs `work`, unless that is what has led here. `key` stands for a template or a macro.
    fn unless_open(&self, key: Value, work: impl FnOnce() -> Value) -> Option<Value> {
        if self.memory.borrow().open.contains(&key) {
            return None;
        }
        self.memory.borrow_mut().open.push(key);
        let value = work();
        self.memory.borrow_mut().open.pop();
        Some(value)
    }
}
