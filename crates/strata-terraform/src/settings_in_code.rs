//! The settings that a root module has in its code: its locals, and the arguments of its calls.
//!
//! With a directory for each environment, there often is no other place for them.

use std::collections::HashSet;
use std::sync::Arc;

use strata_diagnostics::Span;
use strata_eval::Scope;
use strata_value::{Entry, Key, Map, Marks, Step, Value};

use crate::located::{located, origin};
use crate::run::Run;
use crate::state::{Kind, Node};
use crate::{Data, DeclaredVariable, Module, VariableFile, placeholder, replace_unknown};

impl Module {
    /// Like [`Self::data`], also with the files of the kind [`VariableFile::CODE`] and their values.
    ///
    /// It leaves out what fails, and what is unknown as a whole.
    pub fn data_with_code(&mut self, scope: &Scope<'_>) -> Data {
        let mut data = self.data(scope);
        let Ok(variables) = &data.values else { return data };
        let (mut settings, unknown): (Vec<_>, Vec<_>) = self
            .settings_in_code(scope)
            .into_iter()
            .partition(|entry| entry.value.unmark().0.is_known());
        data.unknown.extend(unknown.iter().map(|entry| entry.key));
        let secrets = secret_leaves(variables.iter().chain(&settings));
        for Entry { key, key_origin, value } in &mut settings {
            let plain = value.unmark_deep().0;
            let is_secret =
                value.contains_marks() || plain.leaves().any(|(_, it)| secrets.contains(it));
            *value = replace_unknown(&plain, &mut |_, it| {
                Value::string(placeholder(&[])).at(it.origin())
            });
            data.variables.push(DeclaredVariable { name: *key, origin: *key_origin, is_secret });
        }
        let of_unit = self.configuration.unit.iter().map(|it| &it.file);
        let texts = self.configuration.modules[0].declarations.texts.iter().map(|(it, _)| it);
        for source in of_unit.chain(texts) {
            let Span { start, end } = source.span(0..source.text().len());
            let is_own =
                |it: &&Entry| it.key_origin.address().is_some_and(|it| (start..end).contains(&it));
            let values = Map::new(settings.iter().filter(is_own).cloned().collect());
            if !values.is_empty() {
                let kind = VariableFile::CODE;
                data.files.push(VariableFile { source: Arc::clone(source), kind, values });
            }
        }
        let mut all = variables.entries().to_vec();
        let declared = &data.variables[data.variables.len() - settings.len()..];
        for (entry, declared) in settings.into_iter().zip(declared) {
            let marks = if declared.is_secret { Marks::SENSITIVE } else { Marks::NONE };
            all.push(Entry { value: entry.value.marked(marks), ..entry });
        }
        data.values = Ok(Map::new(all));
        data
    }

    /// Evaluates the locals and the arguments of calls.
    pub fn settings_in_code(&mut self, scope: &Scope<'_>) -> Vec<Entry> {
        let configuration = &self.configuration;
        let root = &configuration.modules[0];
        let mut run = Run::new(configuration, &mut self.state, scope);
        let mut all = Vec::new();
        let mut add = |name: String, span: Span, value: Value| {
            all.push(Entry { key: Key::new(&name), key_origin: origin(span), value });
        };
        for (name, span, value) in configuration.unit.iter().flat_map(|it| &it.locals) {
            if !root.declarations.locals.contains_key(&name.to_string()) {
                add(format!("local.{name}"), *span, located(value, &|_| *span));
            }
        }
        for (name, expression) in &root.declarations.locals {
            if let Ok(value) = run.node(Node { frame: 0, kind: Kind::Local, name: Key::new(name) })
            {
                let value = located(&value, &|path| expression.span_at(path));
                add(format!("local.{name}"), expression.span, value);
            }
        }
        for call in root.declarations.module_sources.keys() {
            let address = format!("module.{call}");
            let node = Node { frame: 0, kind: Kind::Instances, name: Key::new(&address) };
            let (Some(block), Ok((whole, _))) =
                (run.state.block(configuration, node), run.arguments_of(node))
            else {
                continue;
            };
            let child = root.children.get(call).map(|it| &configuration.modules[*it].declarations);
            for (name, expression) in &block.body.arguments {
                let variable = child.and_then(|it| it.variables.get(&name.to_string()));
                let marks = variable.map_or(Marks::NONE, |it| it.marks);
                let value = argument_in(&whole, *name, run.view().is_repeated(node));
                let value = value.clone().at(value.origin().or(origin(expression.span)));
                add(format!("{address}.{name}"), expression.span, value.marked(marks));
            }
        }
        all
    }
}

/// A call with `count` or `for_each` gives a collection of the argument of each instance.
fn argument_in(call: &Value, name: Key, is_repeated: bool) -> Value {
    let of = |instance: &Value| instance.step(Step::Key(name)).cloned().unwrap_or(Value::NULL);
    match (call.as_seq(), call.as_map()) {
        (Some(all), _) => Value::tuple(all.iter().map(of).collect::<Vec<_>>()),
        (_, Some(all)) if is_repeated => Value::object(all.map_values(|_, it| of(&it.value))),
        (_, Some(_)) => of(call),
        _ => Value::dynamic(),
    }
}

/// A local is as secret as the sensitive variable that it goes into.
fn secret_leaves<'e>(all: impl Iterator<Item = &'e Entry>) -> HashSet<Value> {
    let mut leaves = HashSet::new();
    for entry in all.filter(|it| !it.value.marks().is_empty()) {
        let plain = entry.value.unmark_deep().0;
        let is_telling =
            |it: &Value| it.as_str().is_some_and(|it| !it.is_empty()) || it.as_int().is_some();
        leaves.extend(plain.leaves().map(|(_, it)| it.clone()).filter(is_telling));
    }
    leaves
}
