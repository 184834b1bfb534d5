//! Evaluates references (Terraform, "References to named values").
//!
//! A local is evaluated when an expression first needs it, so an error elsewhere in the module does
//! not matter, and a large module answers as fast as a small one.

use std::collections::{BTreeMap, HashMap, HashSet};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, did_you_mean};
use strata_eval::Scope;
use strata_files::path;
use strata_value::{Key, Map, Type, Value, convert};

use crate::declarations::{Declarations, names};
use crate::expression::Reference;
use crate::inputs::Assignments;
use crate::{EPHEMERAL, Expression, Host, Inputs, Source};

/// A root module, with values for its variables.
#[derive(Debug)]
pub struct Module {
    pub(crate) declared: Declarations,
    pub(crate) variables: BTreeMap<String, Result<Value, Diagnostics>>,
    /// The locals so far, whose variables have all passed their validations.
    pub(crate) locals: HashMap<Key, Value>,
    validated: HashSet<Key>,
    /// Every name but `local`.
    names: Map,
    given: Map,
    warnings: Diagnostics,
}

/// What a reference is to.
pub(crate) enum Target {
    Variables(Vec<Key>),
    Locals(Vec<Key>),
    Unknown(Source),
    /// A constant, or something that evaluation will report.
    Other,
}

impl Module {
    /// Reads the module in `directory`, and adds its files to `sources`.
    pub fn load(
        host: &dyn Host,
        directory: &str,
        inputs: &Inputs,
        sources: &SourceMap,
    ) -> Result<Self, Diagnostics> {
        let (declared, errors) = Declarations::read(host.files(), directory, sources);
        if !errors.is_empty() {
            return Err(errors);
        }
        let entries = names(host.files(), directory)?;
        let Assignments { mut values, messages, .. } =
            Assignments::read(&declared.variables, host, (directory, &entries), inputs, sources);
        if messages.has_errors() {
            return Err(messages);
        }
        let mut variables = BTreeMap::new();
        for (name, variable) in &declared.variables {
            let assigned = values.remove(name).transpose();
            variables
                .insert(name.clone(), assigned.and_then(|it| variable.value(name, it.as_ref())));
        }
        variables.extend(values.into_iter().map(|(name, given)| (name, given.map(|it| it.value))));
        let var = variables
            .iter()
            .map(|(name, it)| (&**name, it.clone().unwrap_or_else(|_| Value::dynamic())));
        let here = || Value::string(".");
        let paths =
            [("module", here()), ("root", here()), ("cwd", Value::text(&host.working_directory()))];
        let applying = Value::bool(false).marked(EPHEMERAL);
        let run = object([
            ("workspace", Value::text(&workspace(host, directory))),
            ("applying", applying),
        ]);
        let addresses: Vec<&[String]> = declared.objects.keys().map(Vec::as_slice).collect();
        let unknown = tree(&addresses);
        let own = [
            ("resource", Value::object(unknown.clone())),
            ("path", object(paths)),
            ("terraform", run.clone()),
            ("tofu", run),
        ];
        let given = inputs.given.iter().map(|entry| (entry.key, entry.value.clone()));
        let names = unknown.iter().map(|entry| (entry.key, entry.value.clone()));
        let names = names.chain(own.map(|(name, value)| (Key::new(name), value))).chain(given);
        let names = names.chain([(Key::new("var"), object(var))]).collect();
        let (locals, validated, given) = (HashMap::new(), HashSet::new(), inputs.given.clone());
        Ok(Self { declared, variables, locals, validated, names, given, warnings: messages })
    }

    /// Returns the warnings from loading, such as a value for a variable that does not exist.
    pub fn warnings(&self) -> &Diagnostics {
        &self.warnings
    }

    /// Returns the names that expressions can use, with unknown values for the locals that none has
    /// needed yet.
    pub fn names(&self) -> Map {
        let value =
            |name: &str| self.locals.get(&Key::new(name)).cloned().unwrap_or_else(Value::dynamic);
        let local = object(self.declared.locals.keys().map(|name| (&**name, value(name))));
        let names = self.names.iter().map(|entry| (entry.key, entry.value.clone()));
        std::iter::once((Key::new("local"), local)).chain(names).collect()
    }

    /// Evaluates an expression in the module, with the functions of `scope`.
    ///
    /// Only the expression itself sees the variables of `scope`, which hide the module's names.
    pub fn evaluate(
        &mut self,
        expression: &Expression,
        scope: &Scope<'_>,
    ) -> Result<Value, Diagnostics> {
        let is_own =
            |it: &Reference| it.root.as_str() == Some("var") || scope.variable(it.root).is_none();
        let references: Vec<&Reference> =
            expression.references.iter().filter(|it| is_own(it)).collect();
        let mut run = Run { module: self, scope, locals: HashMap::new(), variables: Vec::new() };
        let local = run.prepare(&references)?;
        let validated = run.validate()?;
        let locals = run.locals;
        self.locals.extend(locals);
        self.validated.extend(validated);
        let names = self.names.iter().chain(&local).map(|entry| (entry.key, entry.value.clone()));
        let names = names
            .filter(|(name, _)| name.as_str() == Some("var") || scope.variable(*name).is_none());
        expression.evaluate(&scope.child().with_variables(names.collect()))
    }

    pub(crate) fn target(&self, reference: &Reference) -> Result<Target, Diagnostics> {
        let root = reference.root.as_str().unwrap_or_default();
        match root {
            "var" => named(reference, &self.variables).map(Target::Variables),
            _ if self.given.get(reference.root).is_some() => Ok(Target::Other),
            "local" => named(reference, &self.declared.locals).map(Target::Locals),
            // The names of resource types have a provider's name and `_` at their start.
            "data" | "ephemeral" | "module" | "resource" => self.object(reference),
            _ if root.contains('_') || self.declared.objects.keys().any(|it| it[0] == root) => {
                self.object(reference)
            }
            _ => Ok(Target::Other),
        }
    }

    fn object(&self, reference: &Reference) -> Result<Target, Diagnostics> {
        let steps = (0..2).map_while(|at| reference.name(at));
        let mut address: Vec<String> =
            [reference.root].into_iter().chain(steps).map(|it| it.to_string()).collect();
        match &*address[0] {
            "resource" => drop(address.remove(0)),
            "data" | "ephemeral" => {}
            _ => address.truncate(2),
        }
        let mut from = self.declared.objects.range(address.clone()..);
        if let Some((_, source)) = from.next().filter(|(it, _)| it.starts_with(&address)) {
            return Ok(Target::Unknown(*source));
        }
        if address.len() < 2 {
            return Ok(Target::Other);
        }
        let declared: Vec<String> = self.declared.objects.keys().map(|it| it.join(".")).collect();
        Err(undeclared(reference, &address.join("."), &declared))
    }
}

/// Locals, each with the reference to it.
type Needs<'m> = Vec<(Key, &'m Reference)>;

/// One evaluation. Its locals only count once their variables have passed their validations.
struct Run<'m> {
    module: &'m Module,
    scope: &'m Scope<'m>,
    locals: HashMap<Key, Value>,
    /// The variables in use that still need validating.
    variables: Vec<Key>,
}

impl<'m> Run<'m> {
    /// Evaluates the locals that the references need, and returns the name `local`.
    ///
    /// This has its own stack, because a chain of locals can be as long as the module.
    fn prepare(&mut self, references: &[&'m Reference]) -> Result<Map, Diagnostics> {
        let wanted = self.needs(references.iter().copied())?;
        // Each open local, with the locals it needs and how many of those are done.
        let mut open: Vec<(Key, Needs<'m>, usize)> = Vec::new();
        let mut is_open = HashSet::new();
        let mut roots = wanted.iter().copied();
        loop {
            let next = match open.last_mut() {
                Some((_, needs, done)) => needs.get(std::mem::replace(done, *done + 1)).copied(),
                None => roots.next(),
            };
            if let Some((name, reference)) = next {
                if self.local(name).is_some() {
                    continue;
                }
                if !is_open.insert(name) {
                    return Err(cycle(
                        open.iter().map(|it| it.0).skip_while(|it| *it != name),
                        reference,
                    ));
                }
                open.push((name, self.needs(self.expression(name).references.iter())?, 0));
            } else if let Some((name, needs, _)) = open.pop() {
                let value = self.value(self.expression(name), self.name_local(&needs))?;
                self.locals.insert(name, value);
            } else {
                return Ok(self.name_local(&wanted));
            }
        }
    }

    fn expression(&self, local: Key) -> &'m Expression {
        &self.module.declared.locals[local.as_str().unwrap_or_default()]
    }

    fn local(&self, name: Key) -> Option<&Value> {
        self.locals.get(&name).or_else(|| self.module.locals.get(&name))
    }

    fn name_local(&self, needs: &[(Key, &Reference)]) -> Map {
        let values = needs.iter().filter_map(|(name, _)| Some((*name, self.local(*name)?.clone())));
        let is_hidden = self.module.given.get(Key::new("local")).is_some();
        let local = (Key::new("local"), Value::object(values.collect::<Map>()));
        Some(local).filter(|_| !is_hidden).into_iter().collect()
    }

    /// Checks references, notes their variables, and returns their locals.
    fn needs(
        &mut self,
        references: impl Iterator<Item = &'m Reference>,
    ) -> Result<Needs<'m>, Diagnostics> {
        let (mut locals, mut errors) = (Vec::new(), Diagnostics::new());
        for reference in references {
            match self.module.target(reference) {
                Ok(Target::Locals(names)) => {
                    locals.extend(names.into_iter().map(|it| (it, reference)));
                }
                Ok(Target::Variables(names)) => {
                    let values =
                        names.iter().filter_map(|it| self.module.variables.get(it.as_str()?));
                    let failures = values.filter_map(|it| it.as_ref().err()).flatten();
                    failures.for_each(|error| errors.push_once(error.clone()));
                    self.variables.extend(names);
                }
                Ok(Target::Unknown(_) | Target::Other) => {}
                Err(error) => errors.extend(error),
            }
        }
        if errors.is_empty() { Ok(locals) } else { Err(errors) }
    }

    fn value(&self, expression: &Expression, local: Map) -> Result<Value, Diagnostics> {
        let names = self.scope.isolated(self.module.names.clone());
        expression.evaluate(&names.child().with_variables(local))
    }

    fn evaluate(&mut self, expression: &'m Expression) -> Result<Value, Diagnostics> {
        let local = self.prepare(&expression.references.iter().collect::<Vec<_>>())?;
        self.value(expression, local)
    }

    /// Validates the variables in use, and returns their names. An unknown condition passes.
    fn validate(&mut self) -> Result<HashSet<Key>, Diagnostics> {
        let mut done = HashSet::new();
        while let Some(name) = self.variables.pop() {
            let variable = self.module.declared.variables.get(name.as_str().unwrap_or_default());
            let is_new = !self.module.validated.contains(&name) && done.insert(name);
            for rule in variable.filter(|_| is_new).map_or(&[][..], |it| &it.validations) {
                let holds = convert(&self.evaluate(&rule.condition)?.unmark().0, &Type::Bool);
                if holds.is_ok_and(|it| !it.is_known() || it.as_bool() == Some(true)) {
                    continue;
                }
                let error =
                    Diagnostic::error("module-variable", format!("invalid value for `var.{name}`"))
                        .at(rule.condition.span, "this does not hold");
                // A message with a secret in it is marked, and so not a string.
                let message = self.evaluate(&rule.message)?;
                let lines = message.as_str().unwrap_or_default().lines().map(str::trim);
                return Err(lines.fold(error, Diagnostic::note).into());
            }
        }
        Ok(done)
    }
}

/// Returns the name after `var` or `local`, or all of them if there is none.
fn named(
    reference: &Reference,
    declared: &BTreeMap<String, impl Sized>,
) -> Result<Vec<Key>, Diagnostics> {
    match reference.name(0) {
        None => Ok(declared.keys().map(|name| Key::new(name)).collect()),
        Some(name) if declared.contains_key(name.as_str().unwrap_or_default()) => Ok(vec![name]),
        Some(name) => {
            let all: Vec<String> =
                declared.keys().map(|it| format!("{}.{it}", reference.root)).collect();
            Err(undeclared(reference, &format!("{}.{name}", reference.root), &all))
        }
    }
}

/// As in Terraform, `try` does not catch this.
fn undeclared(reference: &Reference, address: &str, declared: &[String]) -> Diagnostics {
    let error = Diagnostic::error("module-undeclared", format!("the module has no `{address}`"));
    let hint = match did_you_mean(address, declared.iter().map(String::as_str)) {
        Some(close) => format!("did you mean `{close}`?"),
        None => "declare it, or name the directory of the module that has it".to_owned(),
    };
    error.at(reference.span, "").hint(hint).into()
}

fn cycle(locals: impl Iterator<Item = Key>, last: &Reference) -> Diagnostics {
    let names: Vec<String> = locals.map(|name| format!("`local.{name}`")).collect();
    let error = Diagnostic::error("module-cycle", format!("{} depends on itself", names[0]));
    let chain = names.iter().take(10).chain(&names[..1]).cloned().collect::<Vec<_>>().join(" → ");
    error.at(last.span, "").note(chain).hint("remove one of these references").into()
}

fn object<'n>(entries: impl IntoIterator<Item = (&'n str, Value)>) -> Value {
    Value::object(entries.into_iter().map(|(name, value)| (Key::new(name), value)).collect::<Map>())
}

/// Nests sorted addresses in objects, with unknown values at their ends.
fn tree(addresses: &[&[String]]) -> Map {
    let entry = |run: &[&[String]]| {
        let rests: Vec<&[String]> =
            run.iter().map(|it| &it[1..]).filter(|it| !it.is_empty()).collect();
        (
            Key::new(&run[0][0]),
            if rests.is_empty() { Value::dynamic() } else { Value::object(tree(&rests)) },
        )
    };
    addresses.chunk_by(|a, b| a[0] == b[0]).map(entry).collect()
}

/// `terraform workspace select` writes the name to a file.
fn workspace(host: &dyn Host, directory: &str) -> String {
    let variable = |name| host.environment(name).filter(|it| !it.is_empty());
    let selected = || {
        let data =
            path::join(directory, &variable("TF_DATA_DIR").unwrap_or_else(|| ".terraform".into()));
        let name = host.files().read(&path::join(&data, "environment"), 4096).ok()??;
        Some(String::from_utf8_lossy(&name).trim().to_owned()).filter(|it| !it.is_empty())
    };
    variable("TF_WORKSPACE").or_else(selected).unwrap_or_else(|| "default".to_owned())
}
