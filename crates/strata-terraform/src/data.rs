//! The data of a root module: the files that set its variables, and what they result in.

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile, Span, did_you_mean};
use strata_eval::Scope;
use strata_value::{Entry, Key, Map, Marks, Origin, Step, Type, Value};

use crate::explain::assignments;
use crate::located::{located, origin};
use crate::origins::Origins;
use crate::run::Run;
use crate::state::{Kind, Node};
use crate::unknown::described;
use crate::variable::{Assigned, Variable};
use crate::{Module, replace_unknown};

/// The result of [`Module::data`]. It holds secrets in plain text, so it has no `Debug`.
pub struct Data {
    /// The lowest first.
    pub files: Vec<VariableFile>,
    /// The declared ones.
    pub variables: Vec<DeclaredVariable>,
    /// Those of the variables that have one, with their secrets marked.
    pub values: Result<Map, Diagnostics>,
    /// The members of values that their types do not have. Terraform drops them without a word.
    pub dropped: Vec<DroppedMember>,
    /// The keys that `values` lacks because they are unknown as a whole.
    pub unknown: Vec<Key>,
    /// Whether code that Strata has not read may declare further keys.
    pub has_unread_code: bool,
}

/// A file that sets variables, or that has their defaults.
#[derive(Clone, Debug)]
pub struct VariableFile {
    /// Its text.
    pub source: Arc<SourceFile>,
    /// One of [`Self::KINDS`], [`Self::INPUTS`] or [`Self::CODE`].
    pub kind: &'static str,
    /// As they are written, also for names that the module does not declare.
    pub values: Map,
}

impl VariableFile {
    /// The kinds of file, the lowest first.
    pub const KINDS: [&str; 4] = ["default", "terraform.tfvars", "*.auto.tfvars", "-var-file"];

    /// The kind of a file with values of Terragrunt's `inputs`. It is between the first two of [`Self::KINDS`].
    pub const INPUTS: &str = "inputs";

    /// The kind of a file with locals or the arguments of calls. Their names are `local.NAME` and `module.CALL.NAME`.
    pub const CODE: &str = "code";
}

/// A variable of the root module.
#[derive(Clone, Debug)]
pub struct DeclaredVariable {
    /// Without `var.`.
    pub name: Key,
    /// Where it is declared.
    pub origin: Origin,
    /// Whether it is sensitive or ephemeral.
    pub is_secret: bool,
}

/// A member of an object that the type of its variable lacks.
#[derive(Clone, Debug)]
pub struct DroppedMember {
    /// The variable.
    pub variable: Key,
    /// The member.
    pub name: Key,
    /// Where its value is written.
    pub origin: Origin,
    /// A similar name that the type has.
    pub meant: Option<String>,
}

impl Module {
    /// Evaluates and validates the variables, with the functions of `scope`.
    pub fn data(&mut self, scope: &Scope<'_>) -> Data {
        let mut files = self.defaults();
        let traces = &self.configuration.traces;
        for mut file in self.configuration.variable_files.iter().cloned() {
            file.values = file.values.map_values(|_, it| traces.with_placeholders(&it.value));
            files.push(file);
        }
        let declared = &self.configuration.modules[0].declarations.variables;
        let mut run = Run::new(&self.configuration, &mut self.state, scope);
        let mut variables = Vec::new();
        let mut values = Vec::new();
        let mut errors = Diagnostics::new();
        let mut dropped = Vec::new();
        let mut unknown = Vec::new();
        let unit = self.configuration.unit.as_ref();
        let undeclared = Variable::new(Span::NONE);
        for name in self.configuration.variables.keys() {
            let variable = declared.get(name).unwrap_or(&undeclared);
            let name = Key::new(name);
            let is_secret = !variable.marks.is_empty();
            variables.push(DeclaredVariable { name, origin: origin(variable.span), is_secret });
            for written in files.iter().filter_map(|it| it.values.get(name)) {
                add_dropped(name, written, variable.ty(), &mut dropped);
            }
            let is_passed = |file: &VariableFile| {
                file.kind == VariableFile::KINDS[3] && file.values.get(name).is_some()
            };
            if unit.is_some_and(|it| it.has_unread_variables) && !files.iter().any(is_passed) {
                unknown.push(name);
                continue;
            }
            let node = Node { frame: 0, kind: Kind::Variable, name };
            let result = run.node(node);
            let Some(winner) = assignments(run.view(), node, Marks::NONE).into_iter().next() else {
                unknown.push(name);
                continue;
            };
            match result {
                Ok(value) => {
                    let written =
                        Assigned { value: winner.value.unwrap_or(Value::NULL), span: winner.span };
                    let (plain, marks) = value.unmark();
                    let plain =
                        located(&plain, &|path| variable.layout.span_at(&plain, &written, path));
                    let plain = replace_unknown(&plain, &mut |path, unknown| {
                        let causes =
                            Origins::of_variable(run.view(), node, path, winner.span).causes;
                        Value::string(described(&causes)).at(unknown.origin())
                    });
                    let marks = if marks.is_empty() { marks } else { Marks::SENSITIVE };
                    values.push((name, plain.marked(marks)));
                }
                Err(found) => {
                    for mut error in found {
                        // A failed validation points to its condition, but the value is at fault.
                        let is_of_condition = |it: &mut strata_diagnostics::Label| {
                            variable.validations.iter().any(|rule| rule.condition.span == it.span)
                        };
                        if let Some(condition) = error.primary.take_if(is_of_condition) {
                            error.labels.push(condition);
                            error = error.at(winner.span, "");
                        }
                        error.hide_source |= is_secret;
                        errors.push_once(error);
                    }
                }
            }
        }
        let values = if errors.is_empty() { Ok(Map::from_iter(values)) } else { Err(errors) };
        let has_unread_code = unit.is_some_and(|it| it.has_unread_code);
        Data { files, variables, values, dropped, unknown, has_unread_code }
    }

    /// Lists the files of the root module that have defaults.
    fn defaults(&self) -> Vec<VariableFile> {
        let declared = &self.configuration.modules[0].declarations;
        let mut files = Vec::new();
        for (source, _) in &declared.texts {
            let Span { start, end, .. } = source.span(0..source.text().len());
            let mut entries = Vec::new();
            for (name, variable) in &declared.variables {
                if let Some(default) = &variable.default
                    && (start..end).contains(&default.span.start)
                {
                    let key_origin = origin(default.span);
                    entries.push(Entry {
                        key: Key::new(name),
                        key_origin,
                        value: default.value.clone(),
                    });
                }
            }
            if !entries.is_empty() {
                entries.sort_by_key(|it| it.key_origin.address());
                let kind = VariableFile::KINDS[0];
                files.push(VariableFile {
                    source: Arc::clone(source),
                    kind,
                    values: Map::new(entries),
                });
            }
        }
        files
    }
}

/// The depth of the type bounds the recursion.
fn add_dropped(variable: Key, value: &Value, ty: &Type, all: &mut Vec<DroppedMember>) {
    let elements = value.as_seq().into_iter().flat_map(|it| it.iter());
    let entries = value.as_map().into_iter().flatten();
    match ty {
        Type::List(inner) | Type::Set(inner) | Type::Map(inner) => {
            for part in elements.chain(entries.map(|it| &it.value)) {
                add_dropped(variable, part, inner, all);
            }
        }
        Type::Tuple(types) => {
            for (part, inner) in elements.zip(types.iter()) {
                add_dropped(variable, part, inner, all);
            }
        }
        Type::Object(object) => {
            for Entry { key, value: part, .. } in entries {
                if let Some(attribute) = object.get(*key) {
                    add_dropped(variable, part, &attribute.ty, all);
                    continue;
                }
                let names = object.iter().map(|(name, _)| name);
                let unset = names.filter(|it| value.step(Step::Key(*it)).is_none());
                let meant = did_you_mean(&key.to_string(), unset.filter_map(Key::as_str));
                let meant = meant.map(str::to_owned);
                all.push(DroppedMember { variable, name: *key, origin: part.origin(), meant });
            }
        }
        _ => {}
    }
}
