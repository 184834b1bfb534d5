//! Compiles an expression of Terragrunt, and keeps the facts about its syntax that help if its
//! result is unknown.
//!
//! For example, `file("${local.region}.yaml")` does not run if the region is unknown. The syntax
//! still shows that it reads a file whose name ends with `.yaml`.

use strata_diagnostics::SourceFile;
use strata_syntax::ast;

use super::probe::Selection;
use crate::Expression;

pub(super) const READ_CONFIG: &str = "read_terragrunt_config";

/// The expression of an attribute, or of an argument of `merge` in it.
#[derive(Debug)]
pub(super) struct AttributeCode {
    pub expression: Expression,
    /// The arguments, if the expression is a call of `merge`.
    ///
    /// An unknown argument makes that whole call unknown, but the arguments after it still decide
    /// their members.
    pub merge_arguments: Vec<Self>,
    /// The first argument, if the expression is a call of `try` that only picks a value or reads a file.
    ///
    /// One unknown member makes that whole call unknown, although the argument has not failed.
    pub tried: Option<Box<Self>>,
    /// Whether the expression only returns what another file has computed.
    pub only_reads_config: bool,
    pub file_reads: Vec<FileRead>,
    pub selections: Vec<Selection>,
}

/// A call of a function that reads files.
#[derive(Debug)]
pub(super) struct FileRead {
    pub function: String,
    /// The first argument.
    pub path: Expression,
    pub branches: Vec<PathBranch>,
}

/// One of the expressions that a path may come from, such as one arm of a conditional.
#[derive(Debug)]
pub(super) struct PathBranch {
    pub expression: Expression,
    /// The text that the path is sure to end with.
    pub ending: String,
    /// Whether `find_in_parent_folders` decides where the path starts.
    pub is_searched_upwards: bool,
}

impl AttributeCode {
    /// Compiles an expression. The parser's limit on nesting bounds the recursion.
    pub(super) fn new(syntax: ast::Expression<'_>, file: &SourceFile) -> Self {
        let mut merge_arguments = Vec::new();
        if let ast::Expression::Call(call) = syntax
            && call.name() == "merge"
            && !call.is_expanding()
        {
            for argument in call.arguments() {
                merge_arguments.push(Self::new(argument, file));
            }
        }
        let mut file_reads = Vec::new();
        for inner in syntax.node().descendants().filter_map(ast::Expression::cast) {
            if let ast::Expression::Call(call) = inner
                && reads_files(&call.name())
                && let Some(path) = call.arguments().next()
            {
                file_reads.push(FileRead {
                    function: call.name().into_owned(),
                    branches: PathBranch::split(path, file),
                    path: Expression::of_native(path, file),
                });
            }
        }
        Self {
            expression: Expression::of_native(syntax, file),
            merge_arguments,
            tried: tried(syntax).map(|argument| Box::new(Self::new(argument, file))),
            only_reads_config: only_reads_config(syntax),
            file_reads,
            selections: Selection::all_in(syntax, file),
        }
    }
}

impl PathBranch {
    /// Splits the expression of a path into its branches.
    ///
    /// For example, `"${live ? "a.yaml" : "${name}.json"}"` gives `"a.yaml"` and `"${name}.json"`.
    pub(super) fn split(syntax: ast::Expression<'_>, file: &SourceFile) -> Vec<Self> {
        let split_inner = |inner: Option<_>| match inner {
            Some(inner) => Self::split(inner, file),
            None => Vec::new(),
        };
        let mut ending = String::new();
        match syntax {
            ast::Expression::Parenthesised(group) => return split_inner(group.expression()),
            ast::Expression::Conditional(conditional) => {
                let mut branches = split_inner(conditional.if_true());
                branches.extend(split_inner(conditional.if_false()));
                return branches;
            }
            ast::Expression::Call(call) if call.name() == "find_in_parent_folders" => {
                let mut arguments = call.arguments();
                let mut branches = split_inner(arguments.next());
                for branch in &mut branches {
                    branch.is_searched_upwards = true;
                }
                // The second argument is a fallback, which the function returns as it is.
                branches.extend(split_inner(arguments.next()));
                return branches;
            }
            ast::Expression::Template(template) => match template.parts().collect::<Vec<_>>()[..] {
                [ast::Part::Interpolation(only)] => return split_inner(only.expression()),
                [.., ast::Part::Text(last)] => ending = last.value().into_owned(),
                _ => {}
            },
            _ => {}
        }
        vec![Self {
            expression: Expression::of_native(syntax, file),
            ending,
            is_searched_upwards: false,
        }]
    }
}

fn tried(syntax: ast::Expression<'_>) -> Option<ast::Expression<'_>> {
    let ast::Expression::Call(call) = syntax else { return None };
    let first = call.arguments().next().filter(|_| call.name() == "try")?;
    (matches!(first, ast::Expression::Traversal(_)) || only_reads_config(first)).then_some(first)
}

fn reads_files(function: &str) -> bool {
    function.starts_with("file")
        || matches!(
            function,
            "templatefile" | "read_tfvars_file" | "sops_decrypt_file" | READ_CONFIG
        )
}

/// Whether an expression is `read_terragrunt_config(…)`, perhaps with one step such as `.locals`.
fn only_reads_config(syntax: ast::Expression<'_>) -> bool {
    let base = match syntax {
        ast::Expression::Traversal(traversal) if traversal.steps().count() == 1 => traversal.base(),
        other => Some(other),
    };
    matches!(base, Some(ast::Expression::Call(call)) if call.name() == READ_CONFIG)
}
