//! An expression of Terragrunt, with what its form says about a result that is unknown.

use strata_diagnostics::SourceFile;
use strata_syntax::{ast, schema};

use crate::Expression;

pub(super) const READ_CONFIG: &str = "read_terragrunt_config";

#[derive(Debug)]
pub(super) struct Code {
    pub expression: Expression,
    /// The arguments, if it is a call of `merge`. Those after an unknown one still decide their members.
    pub merged: Vec<Self>,
    /// Whether it only returns what another file has computed.
    pub passes_on: bool,
    pub reads: Vec<Read>,
}

/// A call of a function that reads files.
#[derive(Debug)]
pub(super) struct Read {
    pub function: String,
    pub path: Expression,
    pub branches: Vec<Branch>,
}

/// One of the expressions that a path may come from.
#[derive(Debug)]
pub(super) struct Branch {
    pub expression: Expression,
    /// The text that its value is sure to end with.
    pub ending: String,
    /// Whether `find_in_parent_folders` decides where it starts.
    pub is_searched: bool,
}

impl Code {
    /// The parser's limit on nesting bounds the recursion.
    pub(super) fn new(syntax: ast::Expression<'_>, file: &SourceFile) -> Self {
        let mut merged = Vec::new();
        if let ast::Expression::Call(call) = syntax
            && call.name() == "merge"
            && !call.is_expanding()
        {
            merged.extend(call.arguments().map(|it| Self::new(it, file)));
        }
        let mut reads = Vec::new();
        for inner in syntax.node().descendants().filter_map(ast::Expression::cast) {
            if let ast::Expression::Call(call) = inner
                && reads_files(&call.name())
                && let Some(path) = call.arguments().next()
            {
                let (function, branches) = (call.name().into_owned(), Branch::all(path, file));
                reads.push(Read { function, path: compiled(path, file), branches });
            }
        }
        Self { expression: compiled(syntax, file), merged, passes_on: passes_on(syntax), reads }
    }
}

impl Branch {
    /// Turns `"${live ? "a.yaml" : "${name}.json"}"` into `"a.yaml"` and `"${name}.json"`.
    pub(super) fn all(syntax: ast::Expression<'_>, file: &SourceFile) -> Vec<Self> {
        let all_of = |inner: Option<_>| inner.map(|it| Self::all(it, file)).unwrap_or_default();
        let mut ending = String::new();
        match syntax {
            ast::Expression::Parenthesised(it) => return all_of(it.expression()),
            ast::Expression::Conditional(it) => {
                return all_of(it.if_true()).into_iter().chain(all_of(it.if_false())).collect();
            }
            ast::Expression::Call(call) if call.name() == "find_in_parent_folders" => {
                let mut arguments = call.arguments();
                let mut all = all_of(arguments.next());
                for name in &mut all {
                    name.is_searched = true;
                }
                all.extend(all_of(arguments.next()));
                return all;
            }
            ast::Expression::Template(it) => match it.parts().collect::<Vec<_>>()[..] {
                [ast::Part::Interpolation(only)] => return all_of(only.expression()),
                [.., ast::Part::Text(last)] => ending = last.value().into_owned(),
                _ => {}
            },
            _ => {}
        }
        vec![Self { expression: compiled(syntax, file), ending, is_searched: false }]
    }
}

fn compiled(syntax: ast::Expression<'_>, file: &SourceFile) -> Expression {
    Expression::new(schema::Expression::Native(syntax), file)
}

fn reads_files(function: &str) -> bool {
    function.starts_with("file")
        || matches!(
            function,
            "templatefile" | "read_tfvars_file" | "sops_decrypt_file" | READ_CONFIG
        )
}

/// Whether it is `read_terragrunt_config(…)`, perhaps with a step such as `.locals`.
fn passes_on(syntax: ast::Expression<'_>) -> bool {
    let call = match syntax {
        ast::Expression::Traversal(it) if it.steps().count() == 1 => it.base(),
        other => Some(other),
    };
    matches!(call, Some(ast::Expression::Call(it)) if it.name() == READ_CONFIG)
}
