//! Finds the errors in a module that hold for any values of its variables.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap, did_you_mean};
use strata_eval::Scope;
use strata_eval::static_analysis::{StepKind, Traversal, variables};
use strata_files::{Files, path};
use strata_syntax::schema::{Body, Expression};

use crate::blocks::{Block, Switch, members};
use crate::declarations::{Declarations, with_body};
use crate::resolve::undeclared;
use crate::review::{malformed_blocks, malformed_call};
use crate::{ParsedModules, early};

/// These name things that are gone, or that are not declared yet.
const WITH_FOREIGN_ADDRESSES: [&str; 3] = ["moved", "removed", "import"];

/// The addresses in these are not those of the module's resources, or a `check` declares them itself.
const WITH_OWN_ADDRESSES: [&str; 4] = ["check", "provider", "providers", "terraform"];

/// Checks the syntax, the form of the blocks, and the references to variables, locals, calls and resources.
///
/// For a call of a local module, it also checks the names of the arguments and the outputs.
pub fn check_module(
    files: &dyn Files,
    directory: &str,
    parsed: &ParsedModules,
    sources: &SourceMap,
) -> Diagnostics {
    let (declared, mut errors) = parsed.get(files, directory, sources);
    for block in malformed_blocks(&declared) {
        for error in &block.errors {
            errors.push_once(error.clone());
        }
    }
    // A file with a syntax error may declare anything.
    if declared.texts.len() < declared.paths.len() {
        return errors;
    }
    let mut calls = BTreeMap::new();
    for (name, source) in &declared.module_sources {
        if let Ok(source) = source.evaluate(&Scope::new())
            && let Some(source) = source.as_str().filter(|it| early::is_local(it))
            && let Some(block) = declared.blocks().by_address.get(&format!("module.{name}"))
            && let (child, invalid) = parsed.get(files, &path::join(directory, source), sources)
            && invalid.is_empty()
            && !child.paths.is_empty()
        {
            let call = LocalCall { block, child };
            errors.extend(call.wrong_arguments());
            calls.insert(name.as_str(), call);
        }
    }
    for (file, _) in &declared.texts {
        let mut check = Check {
            file,
            declared: &declared,
            calls: &calls,
            iterators: Vec::new(),
            errors: &mut errors,
        };
        if let Err(more) = with_body(file, |body| check.body(&body, &WITH_FOREIGN_ADDRESSES, true))
        {
            errors.extend(more);
        }
    }
    errors
}

struct LocalCall<'c> {
    block: &'c Block,
    child: Arc<Declarations>,
}

impl LocalCall<'_> {
    /// The `path` of each error is the name of the argument.
    fn wrong_arguments(&self) -> Vec<Diagnostic> {
        let mut all = Vec::new();
        for (name, errors) in malformed_call(self.block, &self.child, false) {
            all.extend(errors.into_iter().map(|it| it.path(&name)));
        }
        for (name, variable) in &self.child.variables {
            if variable.default.is_none()
                && self.block.body.argument(name.as_str().into()).is_none()
            {
                all.push(variable.unset_in(self.block.span, name).path(name));
            }
        }
        all
    }
}

struct Check<'c> {
    file: &'c SourceFile,
    declared: &'c Declarations,
    calls: &'c BTreeMap<&'c str, LocalCall<'c>>,
    /// Those of the `dynamic` blocks around the present place. They hide other names.
    iterators: Vec<String>,
    errors: &'c mut Diagnostics,
}

impl Check<'_> {
    /// The parser's limit on nesting bounds the recursion.
    fn body(&mut self, body: &Body<'_>, skipped: &[&str], has_resources: bool) {
        for member in members(body).iter().filter(|it| !skipped.contains(&&*it.name)) {
            let has_resources = has_resources && !WITH_OWN_ADDRESSES.contains(&&*member.name);
            // In JSON, a block looks like an object, and a description like a template.
            if let Some(expression @ Expression::Native(_)) = member.expression {
                // These two catch an output that is missing.
                let code = &self.file.text()[expression.range()];
                let may_catch = code.contains("try(") || code.contains("can(");
                for reference in variables(expression) {
                    self.reference(&reference, has_resources);
                    if !may_catch {
                        self.output(&reference);
                    }
                }
            }
            let Some(inner) = &member.body else { continue };
            let outer = self.iterators.len();
            if member.name == "dynamic" {
                self.iterators.extend(member.labels.iter().cloned());
                let renamed = members(inner).into_iter().find(|it| it.name == "iterator");
                for name in renamed.and_then(|it| it.expression).map_or_default(variables) {
                    self.iterators.extend(name.root().map(str::to_owned));
                }
            }
            self.body(inner, &["ignore_changes"], has_resources);
            self.iterators.truncate(outer);
        }
    }

    fn output(&mut self, reference: &Traversal) {
        let name = |at: usize| match &reference.steps.get(at)?.kind {
            StepKind::Attribute(name) => Some(name.as_str()),
            _ => None,
        };
        let call = name(1).and_then(|it| self.calls.get(it));
        let Some(LocalCall { block, child }) = call.filter(|_| reference.root() == Some("module"))
        else {
            return;
        };
        // The key of an instance comes first.
        let at =
            if matches!(block.switch, Some(Switch::Count(_) | Switch::ForEach(_))) { 3 } else { 2 };
        let Some(output) = name(at).filter(|it| !child.outputs.contains_key(*it)) else { return };
        let hint = match did_you_mean(output, child.outputs.keys().map(String::as_str)) {
            Some(close) => format!("did you mean `{close}`?"),
            None => "declare the output in that module".to_owned(),
        };
        let end = reference.steps[at].range.end;
        let error =
            Diagnostic::error("module-undeclared", format!("the module has no output `{output}`"));
        self.errors
            .push(error.at(self.file.span(end - output.len()..end), "").path(output).hint(hint));
    }

    fn reference(&mut self, reference: &Traversal, has_resources: bool) {
        let Some(root) = reference.root().filter(|it| !self.iterators.iter().any(|own| own == it))
        else {
            return;
        };
        let length = match root {
            "var" | "local" | "module" => 2,
            "data" if has_resources => 3,
            // The name of a type starts with that of its provider.
            _ if has_resources && root.contains('_') => 2,
            _ => return,
        };
        let mut address = vec![root.to_owned()];
        for step in 1..length {
            let Some(StepKind::Attribute(name)) = reference.steps.get(step).map(|it| &it.kind)
            else {
                return;
            };
            address.push(name.clone());
        }
        let Declarations { variables, locals, objects, .. } = self.declared;
        let with_root = |name: &String| format!("{root}.{name}");
        let all: Vec<_> = match root {
            "var" if !variables.contains_key(&address[1]) => {
                variables.keys().map(with_root).collect()
            }
            "local" if !locals.contains_key(&address[1]) => locals.keys().map(with_root).collect(),
            "var" | "local" => return,
            _ if objects.contains_key(&address) => return,
            _ => objects.keys().map(|it| it.join(".")).collect(),
        };
        let span = self.file.span(reference.range.start..reference.steps[length - 1].range.end);
        self.errors.extend(undeclared(span, &address.join("."), &all));
    }
}
