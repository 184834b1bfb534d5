//! The shape of a manifest, without running it: which bodies it has, and which names each of them spells out.

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::{Environment, Reads};
use crate::ast::{DefinitionKind, Expr, Form, Manifest};
use crate::catalog::served_name;
use crate::functions::Effect;
use crate::value::flattened;

/// Code that runs as a whole or not at all: a definition, a branch or a lambda, less those inside it.
#[derive(Clone, Debug)]
pub struct Passage {
    /// The class, defined type or function around it, `node NAME`, or nothing in the top scope.
    pub owner: String,
    /// All of its text.
    pub extent: Span,
    /// The classes, types, functions, keys and files that it names. A computed name counts with its known start.
    pub names: Vec<String>,
    /// Whether it does nothing but call `fail`.
    pub only_fails: bool,
    /// `None` in the top scope, which always runs.
    pub(crate) body: Option<Span>,
    guard: Option<Guard>,
}

/// The innermost test around a passage.
#[derive(Clone, Copy, Debug)]
enum Guard {
    If(Span),
    Else(Span),
    Case { subject: Span, option: Span },
    Default(Span),
    Lambda(Span),
}

impl Environment {
    /// Lists the passages of a manifest, each before those inside it. Returns `None` if it has an error.
    pub fn passages(&self, path: &str, module: Option<&str>) -> Option<Vec<Passage>> {
        let manifest = self.manifest(path, module.map(Key::new), &mut Reads::new()).ok()?;
        Some(manifest.map_or_default(|it| passages_of(&it)))
    }

    /// Like [`Self::passages`], for all files of the main manifest.
    pub fn main_passages(&self) -> Vec<Passage> {
        self.main().iter().flat_map(|main| &main.files).flat_map(|it| passages_of(it)).collect()
    }

    /// Says when a passage runs, such as ``if `$facts['gpu']` ``. A file with a secret is not quoted.
    pub fn condition_of(&self, passage: &Passage) -> Option<String> {
        let quote = |span| {
            let (file, range) = self.sources.resolve(span).filter(|it| !it.0.is_private())?;
            let words: Vec<_> = file.text().get(range)?.split_whitespace().collect();
            Some(format!("`{}`", words.join(" ")))
        };
        Some(match passage.guard? {
            Guard::If(test) => format!("if {}", quote(test)?),
            Guard::Else(test) => format!("unless {}", quote(test)?),
            Guard::Default(subject) => format!("for any other {}", quote(subject)?),
            Guard::Case { subject, option } => {
                format!("if {} is {}", quote(subject)?, quote(option)?)
            }
            Guard::Lambda(subject) => format!("for each of {}", quote(subject)?),
        })
    }
}

fn passages_of(manifest: &Manifest) -> Vec<Passage> {
    let mut all = Vec::new();
    for statement in &manifest.statements {
        let at = add_passage(&mut all, String::new(), statement, None);
        all[at].body = None;
    }
    for definition in &manifest.definitions {
        let owners = match &definition.kind {
            DefinitionKind::Node(names) => names.iter().map(|it| format!("node {it}")).collect(),
            _ => vec![definition.name.to_string()],
        };
        for owner in owners {
            let at = add_passage(&mut all, owner, &definition.code.body, None);
            all[at].cover(definition.span);
            all[at].names.extend(definition.parent.map(|it| it.to_string()));
            for parameter in definition.code.parameters() {
                all[at].names.push(format!("{}::{}", definition.name, parameter.name));
                for part in parameter.ty.iter().chain(&parameter.default) {
                    add_code(&mut all, at, part);
                }
            }
        }
    }
    all
}

/// Returns the position of the new passage.
fn add_passage(all: &mut Vec<Passage>, owner: String, body: &Expr, guard: Option<Guard>) -> usize {
    let at = all.len();
    all.push(Passage {
        owner,
        extent: Span::NONE,
        names: Vec::new(),
        only_fails: only_fails(body),
        body: Some(body.span),
        guard,
    });
    add_code(all, at, body);
    at
}

/// Adds an expression to the passage at `at`, and the bodies in it as further passages.
fn add_code(all: &mut Vec<Passage>, at: usize, expr: &Expr) {
    all[at].cover(expr.span);
    all[at].add_names(expr);
    let mut bodies = bodies_of(expr).into_iter().peekable();
    expr.for_each_child(&mut |child| {
        let Some((_, guard)) = bodies.next_if(|(body, _)| std::ptr::eq(*body, child)) else {
            return add_code(all, at, child);
        };
        let owner = all[at].owner.clone();
        let inner = add_passage(all, owner, child, Some(guard));
        let extent = all[inner].extent;
        all[at].cover(extent);
    });
}

/// Lists the children of an expression that need not run when it does, in their order.
fn bodies_of(expr: &Expr) -> Vec<(&Expr, Guard)> {
    let mut bodies = Vec::new();
    match &expr.kind {
        Form::If(parts) => {
            for pair in parts.chunks(2) {
                bodies.push(match pair {
                    [test, block] => (block, guard_of(test, true)),
                    _ => (&pair[0], guard_of(&parts[0], false)),
                });
            }
        }
        Form::Case(choice) | Form::Selector(choice) => {
            for arm in &choice.arms {
                let subject = choice.subject.span;
                let guard = match arm.options.iter().find(|it| !it.is_default()) {
                    Some(option) => Guard::Case { subject, option: option.span },
                    None => Guard::Default(subject),
                };
                bodies.push((&arm.result, guard));
            }
        }
        Form::Call(call) => {
            if let Some(block) = &call.block {
                let subject = call.arguments.first().map_or(Span::NONE, |it| it.span);
                bodies.push((&block.body, Guard::Lambda(subject)));
            }
        }
        _ => {}
    }
    bodies
}

fn guard_of(test: &Expr, holds: bool) -> Guard {
    match &test.kind {
        Form::Not(inner) => guard_of(inner, !holds),
        _ if holds => Guard::If(test.span),
        _ => Guard::Else(test.span),
    }
}

fn only_fails(body: &Expr) -> bool {
    match &body.kind {
        Form::Block(statements) => matches!(&statements[..], [only] if only_fails(only)),
        Form::Call(call) => call.name.as_str() == Some("fail"),
        _ => false,
    }
}

impl Passage {
    fn cover(&mut self, span: Span) {
        if self.extent.is_none() {
            self.extent = span;
        } else if !span.is_none() {
            let Span { start, end } = self.extent;
            self.extent = Span::new(start.min(span.start), end.max(span.end));
        }
    }

    fn add_names(&mut self, expr: &Expr) {
        match &expr.kind {
            Form::Call(call) => {
                self.names.push(call.name.to_string());
                // By a common convention, `role(web)` includes `role::web`.
                let prefix = if call.name.as_str() == Some("role") { "role::" } else { "" };
                let count = match Effect::of(call.name.as_str().unwrap_or_default()) {
                    Some(Effect::Includes | Effect::ReadsFile(_)) => call.arguments.len(),
                    Some(Effect::LooksUp(_) | Effect::DeclaresHash | Effect::DeclaresTitles) => 1,
                    _ => usize::from(!prefix.is_empty()),
                };
                for argument in call.arguments.iter().take(count) {
                    self.add_strings(prefix, argument);
                }
            }
            Form::Resource(declaration) => match declaration.type_name {
                Some(_) => self.add_strings("", &declaration.ty),
                None => declaration.bodies.iter().for_each(|(it, _)| self.add_strings("", it)),
            },
            Form::Type(written) => {
                let words = written.text.split(['[', ']', ',', ' ', '\n', '}']);
                self.names.extend(words.filter(|it| it.contains("::")).map(str::to_lowercase));
            }
            Form::Literal(_) | Form::Interpolated(_) => {
                let url = self.known_start(expr);
                self.names.extend(served_name(&url).map(str::to_owned));
            }
            _ => {}
        }
    }

    fn add_strings(&mut self, prefix: &str, expr: &Expr) {
        let values = match &expr.kind {
            Form::Literal(value) => flattened([value]),
            Form::Array(all) => return all.iter().for_each(|it| self.add_strings(prefix, it)),
            Form::Interpolated(_) => vec![Value::string(self.known_start(expr))],
            _ => return,
        };
        for text in values.iter().filter_map(Value::as_str) {
            let name = text.trim_start_matches("::");
            self.names.push(format!("{prefix}{name}"));
        }
    }

    /// Returns a string up to its first computed part. `$module_name` is known.
    fn known_start(&self, expr: &Expr) -> String {
        let parts = match &expr.kind {
            Form::Interpolated(parts) => parts,
            _ => std::slice::from_ref(expr),
        };
        let mut start = String::new();
        for part in parts {
            match (&part.kind, part.literal_text()) {
                (_, Some(text)) => start.push_str(text),
                (Form::Variable(it), _) if it.name.as_str() == Some("module_name") => {
                    start.push_str(crate::loading::module_of(&self.owner));
                }
                _ => break,
            }
        }
        start
    }
}
