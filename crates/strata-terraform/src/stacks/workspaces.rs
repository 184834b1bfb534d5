//! Reads the names of workspaces from the code of a root module and its children.
//!
//! `terraform.workspace == "live"` names one, and leaves the rest to a stack without a workspace. `local.sizes[terraform.workspace]`
//! names all that can work.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::SourceFile;
use strata_eval::Scope;
use strata_syntax::ast::{self, BinaryOperator};
use strata_syntax::{Parsed, schema};
use strata_value::Value;

use super::{RepositoryHost, StackDefinition, Survey};
use crate::declarations::Declarations;
use crate::{Expression, Module, functions};

#[derive(Default)]
struct Workspaces {
    names: BTreeSet<String>,
    /// Whether any other name is an error.
    are_all: bool,
}

/// The code of one module.
struct Reader<'r> {
    /// The expressions that stand for the workspace.
    aliases: BTreeSet<String>,
    evaluate: &'r mut dyn FnMut(&Expression) -> Option<Value>,
    found: &'r mut Workspaces,
}

/// Gives the stacks of a root module their workspaces. One without a label becomes one stack for each.
pub(super) fn add(
    survey: &Survey<'_>,
    root: &str,
    mut stacks: Vec<StackDefinition>,
) -> Vec<StackDefinition> {
    let Some(first) = stacks.first().filter(|it| survey.reach(it).uses_workspace) else {
        return stacks;
    };
    let Workspaces { names, are_all } = read(survey, first);
    if first.name != root || stacks.len() > 1 {
        for stack in &mut stacks {
            let mut words = stack.name.rsplit([':', '/']);
            stack.workspace = words.find(|it| names.contains(*it)).map(str::to_owned);
        }
        return stacks;
    }
    let in_workspace = |name: String| StackDefinition {
        workspace: Some(name.clone()),
        ..first.clone().labeled(&name)
    };
    let named: Vec<_> = names.into_iter().map(in_workspace).collect();
    if are_all {
        return named;
    }
    stacks.extend(named);
    stacks
}

fn read(survey: &Survey<'_>, stack: &StackDefinition) -> Workspaces {
    let mut found = Workspaces::default();
    let host = Arc::new(RepositoryHost::new(Arc::clone(survey.files), survey.repository));
    let directory = survey.repository.locate(&stack.directory);
    let inputs = stack.inputs(&**survey.files, survey.repository, survey.parsed, survey.sources);
    // The stack reports why it does not load.
    let Ok(mut module) =
        inputs.and_then(|it| Module::load(&*host, &directory, &it, survey.sources))
    else {
        return found;
    };
    let functions = functions(host, &directory, Arc::clone(survey.sources));
    let scope = Scope::new().with_functions(&functions);
    let all: Vec<_> =
        module.configuration.modules.iter().map(|it| Arc::clone(&it.declarations)).collect();
    for (at, declared) in all.iter().enumerate() {
        // The names of a child differ from call to call, so only its constants count.
        let mut evaluate = |expression: &Expression| match at {
            0 => module.evaluate(expression, &scope).ok(),
            _ => expression.evaluate(&scope).ok(),
        };
        let mut reader =
            Reader { aliases: aliases(declared), evaluate: &mut evaluate, found: &mut found };
        for (file, _) in &declared.texts {
            reader.file(file);
        }
    }
    found
}

fn aliases(declared: &Declarations) -> BTreeSet<String> {
    let mut all = BTreeSet::from(["terraform.workspace".to_owned(), "tofu.workspace".to_owned()]);
    for (name, expression) in &declared.locals {
        // `lower(replace(terraform.workspace, "_", "-"))` leaves usual names as they are.
        let mut code = bare(expression.source_at(&[]));
        while let Some(inner) =
            code.strip_prefix("lower(").or_else(|| code.strip_prefix("replace("))
        {
            code = inner.split([',', ')']).next().unwrap_or(inner);
        }
        if all.contains(code) {
            all.insert(format!("local.{name}"));
        }
    }
    all
}

/// Turns `"${a}"` into `a`.
fn bare(code: &str) -> &str {
    code.strip_prefix("\"${").and_then(|it| it.strip_suffix("}\"")).unwrap_or(code)
}

impl Reader<'_> {
    fn file(&mut self, file: &Arc<SourceFile>) {
        if !self.aliases.iter().any(|it| file.text().contains(it)) {
            return;
        }
        let parsed = Parsed::body(Arc::clone(file));
        for expression in parsed.root().descendants().filter_map(ast::Expression::cast) {
            match expression {
                ast::Expression::Binary(it) => self.comparison(it, file),
                ast::Expression::Call(it) => self.call(it, file),
                ast::Expression::Traversal(it) => self.index(it, file),
                _ => {}
            }
        }
    }

    fn is_workspace(&self, code: &str) -> bool {
        self.aliases.contains(bare(code))
    }

    fn comparison(&mut self, chain: ast::Binary<'_>, file: &SourceFile) {
        let Some(mut left) = chain.first() else { return };
        for (operator, _, right) in chain.rest() {
            if matches!(operator, BinaryOperator::Equal | BinaryOperator::NotEqual) {
                for [one, other] in [[left, right], [right, left]] {
                    if self.is_workspace(one.node().text()) {
                        self.add(&Expression::new(schema::Expression::Native(other), file));
                    }
                }
            }
            left = right;
        }
    }

    fn call(&mut self, call: ast::Call<'_>, file: &SourceFile) {
        let arguments: Vec<_> = call.arguments().collect();
        if let ("lookup" | "contains", [collection, key, default @ ..]) =
            (&*call.name(), &arguments[..])
            && self.is_workspace(key.node().text())
        {
            let has_names =
                self.add(&Expression::new(schema::Expression::Native(*collection), file));
            self.found.are_all |= has_names && call.name() == "lookup" && default.is_empty();
        }
    }

    fn index(&mut self, traversal: ast::Traversal<'_>, file: &SourceFile) {
        for (node, step) in traversal.steps() {
            if matches!(step, ast::Step::Index(key) if self.is_workspace(key.text())) {
                let before = &file.text()[traversal.range().start..node.range().start];
                let parsed = Parsed::expression(SourceFile::new("", format!("({before}\n)")));
                let line = file.text()[..traversal.range().start].rsplit('\n').next();
                let is_tried = line.is_some_and(|it| it.contains("try("));
                let has_names = parsed.errors().is_empty()
                    && self.add(&Expression::of_tree(&parsed, parsed.file()));
                self.found.are_all |= has_names && !is_tried;
            }
        }
    }

    /// Adds a string, the strings of a list or the keys of a map. Returns whether there are any.
    fn add(&mut self, expression: &Expression) -> bool {
        let Some(value) = (self.evaluate)(expression) else { return false };
        let elements = value.as_seq().into_iter().flat_map(|it| it.iter());
        let keys = value.as_map().into_iter().flatten().filter_map(|it| it.key.as_str());
        let names: Vec<_> =
            elements.chain([&value]).filter_map(Value::as_str).chain(keys).collect();
        self.found.names.extend(names.iter().map(|it| (*it).to_owned()));
        !names.is_empty()
    }
}
