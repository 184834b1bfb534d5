//! Evaluates the expressions of one file, for one unit.

use std::cell::OnceCell;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_eval::{Functions, Scope};
use strata_files::path;
use strata_value::{Key, Kind, Map, Value};

use super::code::{Branch, Code, READ_CONFIG, Read};
use super::file::{Block, Body, File, error};
use super::functions::{self, Place};
use super::merge::{Members, Merger, Strategy};
use super::result::Tracer;
use super::session::Session;
use crate::MentionKind;
use crate::located::origin;
use crate::review::ANY;

pub(super) struct Frame {
    pub session: Arc<Session>,
    pub file: Arc<File>,
    /// Where `file("x")` starts.
    home: String,
    /// Where Terragrunt's own functions start.
    directory: String,
    /// See [`Place::includes`].
    includes: Vec<(String, Option<String>)>,
    /// Making a table takes longer than evaluating a usual file, and many files call no function.
    of_terraform: OnceCell<Arc<Functions>>,
    of_terragrunt: OnceCell<Functions>,
    names: Map,
}

impl Frame {
    pub(super) fn new(path: &str, place: Place) -> Result<Self, Diagnostics> {
        let Place { session, directory, includes } = place;
        // An option of the command line can change a feature, and only a stack file has the values.
        let names = ["feature", "values"].map(|it| (Key::new(it), Value::dynamic()));
        Ok(Self {
            file: session.file(path)?,
            home: path::parent(path).to_owned(),
            of_terraform: OnceCell::new(),
            of_terragrunt: OnceCell::new(),
            names: Map::from_iter(names),
            session,
            directory,
            includes,
        })
    }

    pub(super) fn set_includes(&mut self, includes: Vec<(String, Option<String>)>) {
        self.includes = includes;
        self.of_terragrunt.take();
    }

    pub(super) fn define(&mut self, name: &str, value: Value) {
        let others = self.names.iter().map(|it| (it.key, it.value.clone()));
        self.names = others.chain([(Key::new(name), value)]).collect();
    }

    /// Evaluates the locals in rounds, each time those that need no further ones, and defines `local`.
    pub(super) fn locals(&mut self) -> Result<Value, Diagnostics> {
        let file = Arc::clone(&self.file);
        let mut pending: Vec<_> = file.locals.iter().collect();
        let mut done = Vec::new();
        loop {
            let locals = Value::object(done.iter().cloned().collect::<Map>());
            self.define("local", locals.clone());
            let Some((first, code)) = pending.first() else { return Ok(locals) };
            let (ready, waiting): (Vec<_>, Vec<_>) =
                pending.iter().copied().partition(|(own, code)| {
                    let references = code.expression.references.iter();
                    let mut needed = references.filter(|it| it.root == Key::new("local"));
                    needed.all(|it| match it.name(0) {
                        Some(name) => pending.iter().all(|(other, _)| *other != name),
                        None => pending.iter().all(|(other, _)| other == own),
                    })
                });
            if ready.is_empty() {
                return Err(error(format!("`local.{first}` needs a local that depends on itself"))
                    .at(code.expression.span, "")
                    .hint("remove one of the references")
                    .into());
            }
            for (name, code) in ready {
                done.push((*name, self.value(code)?));
            }
            pending = waiting;
        }
    }

    /// Returns the objects that `inputs` is merged from, the lowest first.
    pub(super) fn inputs(&self) -> Result<Vec<Members>, Diagnostics> {
        let Some(code) = &self.file.inputs else { return Ok(Vec::new()) };
        if let Some(all) = self.merged(code)? {
            return Ok(all);
        }
        let members = Members::of(&self.value(code)?).ok_or_else(|| {
            let error = error("`inputs` must be an object").at(code.expression.span, "");
            error.hint("write `inputs = { name = … }`")
        })?;
        Ok(vec![members])
    }

    /// Returns an object, in which a block with a label is below its type. Null is the same as no attribute.
    pub(super) fn body(&self, body: &Body) -> Result<Map, Diagnostics> {
        let mut entries = Vec::new();
        for (name, code) in &body.attributes {
            entries.extend(Some((*name, self.value(code)?)).filter(|(_, it)| !it.is_null()));
        }
        let blocks = self.blocks(&body.blocks)?;
        entries.extend(blocks.iter().map(|it| (it.key, it.value.clone())));
        Ok(Map::from_iter(entries))
    }

    /// The parser's limit on nesting bounds the recursion.
    pub(super) fn blocks(&self, blocks: &[Block]) -> Result<Map, Diagnostics> {
        let mut entries: Vec<(Key, Value)> = Vec::new();
        for block in blocks {
            let mut value = Value::object(self.body(&block.body)?).at(origin(block.span));
            if let Some(label) = block.label {
                let earlier = entries.iter().rfind(|(kind, _)| *kind == block.kind);
                let earlier = earlier.and_then(|(_, it)| it.as_map()).into_iter().flatten();
                let all = earlier.map(|it| (it.key, it.value.clone())).chain([(label, value)]);
                value = Value::object(all.collect::<Map>()).at(origin(block.span));
            }
            entries.push((block.kind, value));
        }
        Ok(Map::from_iter(entries))
    }

    /// Returns the path of a branch, with [`ANY`] for its unknown part. Returns `None` if it is null.
    pub(super) fn pattern(&self, branch: &Branch) -> Option<String> {
        // Inside a `for`, it lacks names.
        let value = self.evaluate(&branch.expression).unwrap_or_else(|_| Value::dynamic());
        let mut pattern = pattern_of(&value)?;
        if pattern.ends_with(ANY) {
            pattern += &branch.ending;
        }
        if branch.is_searched {
            let name = pattern.rsplit("..").next().unwrap_or_default();
            pattern = format!("{ANY}/{}", name.trim_start_matches("./").trim_start_matches('/'));
        }
        Some(pattern)
    }

    /// Notes a file of Terragrunt that was not evaluated. It may read any further one.
    pub(super) fn may_evaluate(&self, branch: &Branch) {
        for pattern in self.pattern(branch).into_iter().chain([ANY.to_string()]) {
            self.session.may_read_unseen(MentionKind::Function, &self.directory, &pattern);
        }
    }

    fn value(&self, code: &Code) -> Result<Value, Diagnostics> {
        if let Some(all) = self.merged(code)? {
            let traces = &mut self.session.notes().traces;
            let members = Merger { strategy: Strategy::Shallow, traces }.all(&all)?;
            let value = members.to_value(traces);
            return Ok(value.clone().at(value.origin().or(origin(code.expression.span))));
        }
        let start = self.session.notes().events.len();
        let value = self.evaluate(&code.expression)?;
        let events = self.session.notes().events[start..].to_vec();
        if value.contains_unknown() {
            self.note_unknown_paths(code);
        }
        let traces = &mut self.session.notes().traces;
        Ok(Tracer { traces, code, names: &self.names, events: &events }
            .traced(&value, &mut Vec::new()))
    }

    /// Evaluates the arguments of a call of `merge`. Returns `None` for other code, and if that call would fail.
    fn merged(&self, code: &Code) -> Result<Option<Vec<Members>>, Diagnostics> {
        let mut all = Vec::new();
        for argument in &code.merged {
            let Some(members) = Members::of(&self.value(argument)?) else { return Ok(None) };
            all.push(members);
        }
        Ok(Some(all).filter(|it| !it.is_empty()))
    }

    fn evaluate(&self, expression: &crate::Expression) -> Result<Value, Diagnostics> {
        if !expression.source_at(&[]).contains('(') {
            let scope = Scope::new().keeping_marks();
            return expression.evaluate(&scope.with_variables(self.names.clone()));
        }
        let of_terraform = self.of_terraform.get_or_init(|| {
            let sources = Arc::clone(&self.session.checkout.sources);
            crate::functions(self.session.clone(), &self.home, sources)
        });
        let of_terragrunt = self.of_terragrunt.get_or_init(|| {
            functions::table(Place {
                session: Arc::clone(&self.session),
                directory: self.directory.clone(),
                includes: self.includes.clone(),
            })
        });
        let outer = Scope::new().with_functions(of_terraform).keeping_marks();
        let scope = outer.child().with_functions(of_terragrunt);
        expression.evaluate(&scope.with_variables(self.names.clone()))
    }

    /// A function does not run for a path that is unknown, or that an unknown condition chooses.
    fn note_unknown_paths(&self, code: &Code) {
        for Read { function, path, branches } in &code.reads {
            if self.evaluate(path).is_ok_and(|it| !it.contains_unknown()) {
                continue;
            }
            let is_of_terragrunt = function.ends_with("_file");
            let start = if is_of_terragrunt { &self.directory } else { &self.home };
            for branch in branches {
                if function == READ_CONFIG {
                    self.may_evaluate(branch);
                } else if let Some(mut pattern) = self.pattern(branch) {
                    if function == "fileset" {
                        pattern.extend(['/', ANY]);
                    }
                    self.session.may_read_unseen(MentionKind::Function, start, &pattern);
                }
            }
        }
    }
}

/// Returns a string, or else its known start and [`ANY`].
pub(super) fn pattern_of(value: &Value) -> Option<String> {
    let plain = value.unmark().0;
    match plain.kind() {
        Kind::Unknown(it) => {
            let start = it.refinements.string_prefix.as_deref().unwrap_or_default();
            // The known start of `"../${name}"` may lack its last character.
            let slash = if matches!(start.rsplit('/').next(), Some("." | "..")) { "/" } else { "" };
            Some(format!("{start}{slash}{ANY}"))
        }
        _ => plain.as_str().map(str::to_owned),
    }
}
