//! Reads the names of workspaces from the code of a root module and its children.
//!
//! * `terraform.workspace == "live"` names one workspace. Others may exist, so a stack without a workspace stays.
//! * `local.sizes[terraform.workspace]` names all workspaces that can work: the keys of that map.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::SourceFile;
use strata_eval::Scope;
use strata_syntax::{Parsed, ast};
use strata_value::Value;

use super::{RepositoryHost, StackDefinition, Survey};
use crate::declarations::Declarations;
use crate::terragrunt::keys_and_choices;
use crate::{Expression, Module, functions};

/// The workspaces that the code names.
#[derive(Default)]
struct FoundWorkspaces {
    names: BTreeSet<String>,
    /// Whether any other name is an error.
    is_complete: bool,
}

/// Searches the code of one module for the names of workspaces.
struct NameFinder<'r> {
    /// The expressions that stand for the workspace, such as `terraform.workspace` and a local with that value.
    aliases: BTreeSet<String>,
    evaluate: &'r mut dyn FnMut(&Expression) -> Option<Value>,
    found: &'r mut FoundWorkspaces,
}

/// Gives the stacks of a root module their workspaces.
///
/// A stack with a label, such as `app:live`, gets the workspace with that name. If the root has only one stack,
/// without a label, that becomes one stack for each workspace.
pub(super) fn add(
    survey: &Survey<'_>,
    root: &str,
    mut stacks: Vec<StackDefinition>,
) -> Vec<StackDefinition> {
    let Some(first) = stacks.first() else { return stacks };
    if !survey.reach(first).uses_workspace {
        return stacks;
    }
    let FoundWorkspaces { names, is_complete } = find_workspaces(survey, first);
    let has_labels = first.name != root || stacks.len() > 1;
    if has_labels {
        for stack in &mut stacks {
            let mut words = stack.name.rsplit([':', '/']);
            stack.workspace = words.find(|word| names.contains(*word)).map(str::to_owned);
        }
        return stacks;
    }
    let mut in_workspaces = Vec::new();
    for name in names {
        let mut stack = first.clone().labeled(&name);
        stack.workspace = Some(name);
        in_workspaces.push(stack);
    }
    if is_complete {
        return in_workspaces;
    }
    stacks.extend(in_workspaces);
    stacks
}

/// Loads a stack, and searches all its modules. If it does not load, the stack itself reports why.
fn find_workspaces(survey: &Survey<'_>, stack: &StackDefinition) -> FoundWorkspaces {
    let mut found = FoundWorkspaces::default();
    let host = Arc::new(RepositoryHost::new(Arc::clone(survey.files), survey.repository));
    let directory = survey.repository.locate(&stack.directory);
    let Ok(inputs) =
        stack.inputs(&**survey.files, survey.repository, survey.parsed, survey.sources)
    else {
        return found;
    };
    let Ok(mut root) = Module::load(&*host, &directory, &inputs, survey.sources) else {
        return found;
    };
    let functions = functions(host, &directory, Arc::clone(survey.sources));
    let scope = Scope::new().with_functions(&functions);
    let mut all_declarations = Vec::new();
    for module in &root.configuration.modules {
        all_declarations.push(Arc::clone(&module.declarations));
    }
    for (position, declared) in all_declarations.iter().enumerate() {
        let is_root = position == 0;
        // The variables and locals of a child differ from call to call, so only its constants count.
        let mut evaluate = |expression: &Expression| {
            if is_root {
                root.evaluate(expression, &scope).ok()
            } else {
                expression.evaluate(&scope).ok()
            }
        };
        let workspace = ["terraform.workspace", "tofu.workspace"].map(str::to_owned);
        let mut finder = NameFinder {
            aliases: aliases(declared, workspace.into()),
            evaluate: &mut evaluate,
            found: &mut found,
        };
        for (file, _) in &declared.texts {
            finder.search_file(file);
        }
    }
    found
}

/// Finds the constants that a module compares some of its variables with, in the same places as for a workspace.
pub(super) fn names_for_variables(
    declared: &Declarations,
    variables: &BTreeSet<String>,
) -> BTreeSet<String> {
    let mut found = FoundWorkspaces::default();
    let mut evaluate = |expression: &Expression| {
        let code = expression.source_at(&[]).trim_matches(['(', ')', '\n']);
        let mut locals = declared.locals.iter();
        let local = locals.find(|(name, _)| code.strip_prefix("local.") == Some(name.as_str()));
        local.map_or(expression, |(_, local)| local).evaluate(&Scope::new()).ok()
    };
    let references = variables.iter().map(|name| format!("var.{name}")).collect();
    let aliases = aliases(declared, references);
    let mut finder = NameFinder { aliases, evaluate: &mut evaluate, found: &mut found };
    for (file, _) in &declared.texts {
        finder.search_file(file);
    }
    found.names
}

/// Adds to some expressions the locals of a module that stand for them.
fn aliases(declared: &Declarations, mut all: BTreeSet<String>) -> BTreeSet<String> {
    for (name, expression) in &declared.locals {
        // `lower(replace(terraform.workspace, "_", "-"))` leaves usual names as they are.
        let mut code = without_quotes(expression.source_at(&[]));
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
fn without_quotes(code: &str) -> &str {
    let Some(rest) = code.strip_prefix("\"${") else { return code };
    rest.strip_suffix("}\"").unwrap_or(code)
}

/// Without a default, `lookup` fails for any other name.
fn is_lookup_without_default(expression: ast::Expression<'_>) -> bool {
    let ast::Expression::Call(call) = expression else { return false };
    call.name() == "lookup" && call.arguments().count() == 2
}

impl NameFinder<'_> {
    fn search_file(&mut self, file: &Arc<SourceFile>) {
        if !self.aliases.iter().any(|alias| file.text().contains(alias)) {
            return;
        }
        let parsed = Parsed::body(Arc::clone(file));
        for expression in parsed.root().descendants().filter_map(ast::Expression::cast) {
            // As in `terraform.workspace == "live"` or `lookup(MAP, terraform.workspace)`.
            for (key, choices) in keys_and_choices(expression) {
                if self.is_workspace(key.node().text()) {
                    let has_names = self.add_names(&Expression::of_native(choices, file));
                    self.found.is_complete |= has_names && is_lookup_without_default(expression);
                }
            }
            if let ast::Expression::Traversal(traversal) = expression {
                self.search_index(traversal, file);
            }
        }
    }

    fn is_workspace(&self, code: &str) -> bool {
        self.aliases.contains(without_quotes(code))
    }

    /// Finds the names in `MAP[terraform.workspace]`.
    fn search_index(&mut self, traversal: ast::Traversal<'_>, file: &SourceFile) {
        for (node, step) in traversal.steps() {
            if !matches!(step, ast::Step::Index(key) if self.is_workspace(key.text())) {
                continue;
            }
            // The syntax tree has no node for the part before the index, so parse that text again.
            let start = traversal.range().start;
            let collection = &file.text()[start..node.range().start];
            let has_names = Expression::parse(collection).is_some_and(|it| self.add_names(&it));
            // The index fails for any other name, unless `try` catches that.
            let start_of_line = file.text()[..start].rsplit('\n').next().unwrap_or_default();
            self.found.is_complete |= has_names && !start_of_line.contains("try(");
        }
    }

    /// Adds a string, the strings of a list or the keys of a map. Returns whether there are any.
    fn add_names(&mut self, expression: &Expression) -> bool {
        let Some(value) = (self.evaluate)(expression) else { return false };
        let names: Vec<&str> = if let Some(list) = value.as_seq() {
            list.iter().filter_map(Value::as_str).collect()
        } else if let Some(map) = value.as_map() {
            map.iter().filter_map(|entry| entry.key.as_str()).collect()
        } else {
            Vec::from_iter(value.as_str())
        };
        self.found.names.extend(names.iter().copied().map(str::to_owned));
        !names.is_empty()
    }
}
