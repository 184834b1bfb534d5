//! Finds the errors in a module that hold for any values of its variables.

use strata_diagnostics::{Diagnostics, SourceFile, SourceMap};
use strata_eval::static_analysis::{StepKind, Traversal, variables};
use strata_files::Files;
use strata_syntax::schema::{Body, Expression};

use crate::ParsedModules;
use crate::blocks::members;
use crate::declarations::{Declarations, with_body};
use crate::resolve::undeclared;
use crate::review::malformed_blocks;

/// These name things that are gone, or that are not declared yet.
const WITH_FOREIGN_ADDRESSES: [&str; 3] = ["moved", "removed", "import"];

/// Checks the syntax, the form of the blocks, and the references to variables, locals and calls.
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
    for (file, _) in &declared.texts {
        let mut check = Check { file, declared: &declared, errors: &mut errors };
        if let Err(more) = with_body(file, |body| check.body(&body, &WITH_FOREIGN_ADDRESSES)) {
            errors.extend(more);
        }
    }
    errors
}

struct Check<'c> {
    file: &'c SourceFile,
    declared: &'c Declarations,
    errors: &'c mut Diagnostics,
}

impl Check<'_> {
    /// The parser's limit on nesting bounds the recursion.
    fn body(&mut self, body: &Body<'_>, skipped: &[&str]) {
        for member in members(body).iter().filter(|it| !skipped.contains(&&*it.name)) {
            // In JSON, a block looks like an object, and a description like a template.
            if let Some(expression @ Expression::Native(_)) = member.expression {
                for reference in variables(expression) {
                    self.reference(&reference);
                }
            }
            // The iterator of a `dynamic` block may hide one of the roots.
            let hides_root = member.name == "dynamic"
                && member.labels.iter().any(|it| ["var", "local", "module"].contains(&&**it));
            if let Some(inner) = member.body.as_ref().filter(|_| !hides_root) {
                self.body(inner, &["ignore_changes"]);
            }
        }
    }

    fn reference(&mut self, reference: &Traversal) {
        let (Some(root), Some(StepKind::Attribute(name))) =
            (reference.root(), reference.steps.get(1).map(|it| &it.kind))
        else {
            return;
        };
        let Declarations { variables, locals, objects, .. } = self.declared;
        let names: Vec<_> = match root {
            "var" if !variables.contains_key(name) => variables.keys().collect(),
            "local" if !locals.contains_key(name) => locals.keys().collect(),
            "module" => {
                objects.keys().filter(|it| it[0] == root).filter_map(|it| it.get(1)).collect()
            }
            _ => return,
        };
        if !names.contains(&name) {
            let all: Vec<_> = names.iter().map(|it| format!("{root}.{it}")).collect();
            let span = self.file.span(reference.range.start..reference.steps[1].range.end);
            self.errors.extend(undeclared(span, &format!("{root}.{name}"), &all));
        }
    }
}
