//! What code reads that Strata does not run. That gives its result an identity.
//!
//! ERB may call a function in Puppet, which renders an EPP template, which looks up a key. Each of them
//! *mentions* the next. [`Evaluator::reach`] follows all mentions, and collects the texts and the values on its way.

use std::sync::Arc;

use arcstr::ArcStr;
use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Callee;
use super::templates::Source;
use crate::ast::{Call, Callable, Definition, Expr, Form, Variable};
use crate::eval::Evaluator;
use crate::eval::stop::Outcome;
use crate::opaque;
use crate::value::{View, text_of, view};

/// What the text of one template or function names.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Mentions {
    /// It has the identity of the text. `None` for a template without code.
    pub text: Option<Value>,
    pub variables: Vec<Variable>,
    /// Whether it sees only the variables of the node and of the top scope.
    pub is_global: bool,
    pub functions: Vec<Key>,
    /// Each with the function that reads it: `template`, `epp` or `file`.
    pub files: Vec<(&'static str, Value)>,
    pub keys: Vec<String>,
    /// The classes that it includes, or of which it may read any variable.
    pub classes: Vec<Key>,
    pub reads_everything: bool,
    pub may_read_any_key: bool,
    pub may_run_any_code: bool,
    /// The variables whose arrays or hashes it may change.
    pub changed: Vec<Key>,
}

/// All that some code may read, directly or not.
pub(super) struct Reach {
    pub inputs: Vec<Value>,
    pub visited: Vec<Arc<Mentions>>,
    /// Whether it mentions a class that has not run.
    has_unseen_class: bool,
}

impl Mentions {
    pub(super) fn identity_of(text: &str) -> Value {
        opaque::string("", &[&Value::string(text)]).reveal(opaque::UNKNOWN)
    }

    /// Notes a call. `first` is its first argument, if that is a literal string.
    pub(super) fn add_call(&mut self, name: &str, first: Option<&str>) {
        let reader = ["template", "epp", "file"].into_iter().find(|it| *it == name);
        match (reader, first) {
            (Some(reader), Some(file)) => self.files.push((reader, Value::string(file))),
            (Some(_), None) => self.add_computed_call(),
            (None, _) if self.functions.contains(&Key::new(name)) => {}
            (None, _) => self.functions.push(Key::new(name)),
        }
    }

    pub(super) const fn add_computed_call(&mut self) {
        self.reads_everything = true;
        self.may_run_any_code = true;
    }

    pub(super) fn add_variable(&mut self, variable: Variable) {
        if self.variables.iter().all(|it| it.id != variable.id || it.place != variable.place) {
            self.variables.push(variable);
        }
    }

    fn of_puppet(code: &Callable, text: &str, is_global: bool) -> Self {
        let mut mentions =
            Self { text: Some(Self::identity_of(text)), is_global, ..Self::default() };
        for default in code.parameters().iter().filter_map(|it| it.default.as_ref()) {
            mentions.add_expression(default);
        }
        mentions.add_expression(&code.body);
        mentions
    }

    fn add_expression(&mut self, expr: &Expr) {
        match &expr.kind {
            Form::Variable(variable) => self.add_variable((**variable).clone()),
            Form::Call(call) => self.add_puppet_call(call),
            Form::Resource(_) => self.add_computed_call(),
            _ => {}
        }
        expr.for_each_child(&mut |child| self.add_expression(child));
    }

    fn add_puppet_call(&mut self, call: &Call) {
        let first = match call.arguments.first().map(|it| &it.kind) {
            Some(Form::Literal(value)) => text_of(value).map(ArcStr::as_str),
            _ => None,
        };
        match (call.name.as_str().unwrap_or_default(), first) {
            ("lookup" | "hiera" | "hiera_array" | "hiera_hash", Some(key)) => {
                self.keys.push(key.to_owned())
            }
            ("lookup" | "hiera" | "hiera_array" | "hiera_hash", None) => {
                self.may_read_any_key = true
            }
            ("include" | "contain" | "require", Some(class)) if call.arguments.len() == 1 => {
                self.classes.push(Key::new(class.trim_start_matches("::")));
            }
            ("getvar", _) => match class_of_variable(call) {
                Some(class) => self.classes.push(class),
                None => self.add_computed_call(),
            },
            ("fact", _) => self.reads_everything = true,
            (
                "include" | "contain" | "require" | "hiera_include" | "create_resources"
                | "inline_epp" | "inline_template" | "call",
                _,
            ) => self.add_computed_call(),
            (name, _) => self.add_call(name, first),
        }
    }
}

/// Returns `web::params` for `getvar("web::params::${name}")`.
fn class_of_variable(call: &Call) -> Option<Key> {
    let name = call.arguments.first()?;
    let start = if let Form::Interpolated(parts) = &name.kind { parts.first()? } else { name };
    let Form::Literal(start) = &start.kind else { return None };
    let (class, _) = text_of(start)?.trim_start_matches("::").rsplit_once("::")?;
    Some(Key::new(class))
}

impl Evaluator<'_> {
    pub(super) fn reach(&mut self, first: &Arc<Mentions>) -> Outcome<Reach> {
        let mut reach =
            Reach { inputs: Vec::new(), visited: vec![Arc::clone(first)], has_unseen_class: false };
        let mut at = 0;
        while let Some(mentions) = reach.visited.get(at).cloned() {
            at += 1;
            self.add_values(&mentions, &mut reach.inputs);
            for class in &mentions.classes {
                match self.scopes.of_classes.get(class) {
                    Some(scope) => reach.inputs.push(self.variables_from(*scope)),
                    None => reach.has_unseen_class = true,
                }
            }
            for name in &mentions.functions {
                match self.function(*name)? {
                    Some(Callee::Ruby(function)) => reach.add(function.mentions),
                    Some(Callee::Written(function)) => {
                        reach.add(self.mentions_of_function(&function))
                    }
                    _ => {}
                }
            }
            for (reader, name) in &mentions.files {
                self.add_file(reader, name, &mut reach)?;
            }
        }
        Ok(reach)
    }

    /// Notes the blind spots of code that has computed a result.
    pub(super) fn add_blind_spots(&mut self, reach: &Reach, result: &Value, span: Span) {
        if reach.has_unseen_class || reach.visited.iter().any(|it| it.may_run_any_code) {
            self.add_unseen_code(result.clone(), span);
        } else if reach.visited.iter().any(|it| it.may_read_any_key) {
            self.add_unseen_lookup(result.clone(), span);
        }
    }

    /// Stands for a lambda that does not run: its text, and all that it reads.
    pub(super) fn identity_of_block(&mut self, block: &Callable) -> Outcome<Value> {
        let mentions = Mentions::of_puppet(block, &self.text_at(block.body.span), false);
        let reach = self.reach(&Arc::new(mentions))?;
        let cause = opaque::value("Strata does not run this lambda", &[]);
        self.add_blind_spots(&reach, &cause, block.body.span);
        Ok(Value::list(reach.inputs))
    }

    fn add_values(&mut self, mentions: &Mentions, inputs: &mut Vec<Value>) {
        inputs.extend(mentions.text.clone());
        let mut add_variables = |this: &mut Self| {
            inputs.extend(mentions.variables.iter().map(|it| this.mentioned(it)));
        };
        if mentions.is_global {
            self.in_bare_scope(self.scopes.current().global, add_variables);
        } else {
            add_variables(self);
        }
        inputs.extend(mentions.keys.iter().map(|key| self.read_by_ruby(key)));
        if mentions.reads_everything || mentions.may_read_any_key {
            inputs.push(self.whole_scope());
        }
    }

    fn mentioned(&mut self, variable: &Variable) -> Value {
        let mut value = self.find_variable(variable).unwrap_or(Value::NULL);
        for key in &variable.path {
            let View::Hash(map) = view(&value) else { break };
            value = map.get(*key).cloned().unwrap_or(Value::NULL).marked(value.marks());
        }
        value
    }

    fn add_file(&mut self, reader: &str, name: &Value, reach: &mut Reach) -> Outcome<()> {
        let text = text_of(name).map_or("", ArcStr::as_str);
        let kind = if reader == "file" { "files" } else { "templates" };
        let mut found = self.source(kind, name, text)?;
        if reader == "epp" && matches!(found, Source::Missing) {
            found = self.source(kind, name, &format!("{text}.epp"))?;
        }
        let file = match found {
            Source::File(file) => file,
            Source::Unseen(content) => {
                reach.inputs.push(content);
                return Ok(());
            }
            Source::Missing => return Ok(()),
        };
        reach.inputs.push(Value::string(&**file.text()));
        let environment = self.environment;
        let id = Key::new(file.name());
        if reader == "template" {
            reach.add(environment.mentions.get(id, || Arc::new(Mentions::of_erb(file.text()))));
        } else if reader == "epp"
            && let Ok(code) = environment.template(id, || Arc::clone(&file))
        {
            let read = || Arc::new(Mentions::of_puppet(&code, "", true));
            reach.add(environment.mentions.get(Key::new(&format!("epp\0{id}")), read));
        }
        Ok(())
    }

    fn mentions_of_function(&self, function: &Definition) -> Arc<Mentions> {
        self.environment.mentions.get(Key::new(&format!("function\0{}", function.name)), || {
            let text = self.text_at(function.span);
            Arc::new(Mentions::of_puppet(&function.code, &text, true))
        })
    }

    fn text_at(&self, span: Span) -> String {
        let found = self.environment.sources.resolve(span);
        found.map(|(file, range)| file.text()[range].to_owned()).unwrap_or_default()
    }
}

impl Reach {
    fn add(&mut self, mentions: Arc<Mentions>) {
        if !self.visited.iter().any(|it| Arc::ptr_eq(it, &mentions)) {
            self.visited.push(mentions);
        }
    }
}
