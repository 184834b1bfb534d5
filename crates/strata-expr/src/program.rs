//! Compiled expressions and the names they refer to.

use std::ops::Range;

use strata_value::{Key, Kind, Value};

use crate::check::{check, fold};
use crate::element_reads::{ElementRead, element_reads};
use crate::evaluate::evaluate;
use crate::field_reads::{FieldReads, FieldSource, field_reads};
use crate::parser::{ExprId, ExprKind, Tree, parse};
use crate::{Environment, ExprError, Names, Type};

/// A compiled expression, which may be evaluated any number of times.
#[derive(Clone, Debug)]
pub struct Program {
    tree: Tree,
    ty: Type,
}

/// Compiles an expression against the names it may use.
///
/// Returns the first syntax, name or type error. An expression may have 10,000 nodes, a tree depth
/// of 200, and 100 levels of nested brackets, calls and unary operators.
pub fn compile(text: &str, names: &Names) -> Result<Program, ExprError> {
    let mut tree = parse(text, names)?;
    let ty = check(&mut tree, names)?;
    fold(&mut tree)?;
    Ok(Program { tree, ty })
}

impl Program {
    /// Returns the static type of the result.
    pub const fn result_type(&self) -> &Type {
        &self.ty
    }

    /// Evaluates the expression.
    ///
    /// The result inherits the marks of the values it depends on. Exceeding one of the
    /// [`limits`](crate::limits) is an error that names the limit.
    pub fn evaluate(&self, environment: &dyn Environment) -> Result<Value, ExprError> {
        evaluate(&self.tree, environment)
    }
}

/// A reference to a variable or function from the environment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reference {
    /// A variable, with the field if its name is a literal: `Facts.os`.
    Variable {
        /// The name of the variable.
        name: Key,
        /// The name of the field.
        field: Option<Key>,
        /// The byte range of the variable and field in the source.
        range: Range<usize>,
    },
    /// A call, with the first argument if it is a literal string: `lookup('facts.os')`.
    Call {
        /// The name of the function.
        name: Key,
        /// The first argument.
        argument: Option<Key>,
        /// The byte range of that argument in the source, or else of the function name.
        range: Range<usize>,
    },
}

impl Program {
    /// Returns all references to variables and functions, including those in branches that never
    /// run.
    pub fn references(&self) -> Vec<Reference> {
        let tree = &self.tree;
        let range = |id: ExprId| tree.node(id).at.start as usize..tree.node(id).at.end as usize;
        let mut found: Vec<(ExprId, Reference)> = Vec::new();
        for id in 0..tree.nodes.len() as ExprId {
            match &tree.node(id).kind {
                ExprKind::Variable(name) => {
                    found.push((
                        id,
                        Reference::Variable { name: *name, field: None, range: range(id) },
                    ));
                }
                // A field's node follows its variable's node.
                ExprKind::Field { of, name, .. } => {
                    if let Some((variable, Reference::Variable { field, range: whole, .. })) =
                        found.last_mut()
                        && variable == of
                    {
                        (*field, whole.end) = (Some(*name), range(id).end);
                    }
                }
                ExprKind::Call { name, arguments } => {
                    let argument = tree.list(*arguments).first().and_then(|first| {
                        let ExprKind::Constant(value) = &tree.node(*first).kind else {
                            return None;
                        };
                        let Kind::String(text) = value.kind() else { return None };
                        Some((Key::new(text), range(*first)))
                    });
                    let (argument, range) = match argument {
                        Some((text, range)) => (Some(text), range),
                        None => (None, range(id)),
                    };
                    found.push((id, Reference::Call { name: *name, argument, range }));
                }
                _ => {}
            }
        }
        found.into_iter().map(|(_, reference)| reference).collect()
    }

    /// Returns the paths that the expression reads from a variable, including those in branches that never run.
    pub fn field_reads(&self, source: FieldSource) -> FieldReads {
        field_reads(&self.tree, source)
    }

    /// Returns the fields that the expression reads from the elements of the lists that a function returns.
    pub fn element_reads(&self, function: Key) -> Vec<ElementRead> {
        element_reads(&self.tree, function)
    }

    /// Returns the literal fields after each use of a variable: `[os, family]` for `facts.os.family`.
    ///
    /// The program reads nothing else of the variable, except through `$env`.
    pub fn paths_into(&self, variable: Key) -> Vec<Vec<Key>> {
        let mut paths: Vec<Vec<Key>> = Vec::new();
        // The node whose value the last path leads to.
        let mut end = None;
        for id in 0..self.tree.nodes.len() as ExprId {
            match (&self.tree.node(id).kind, paths.last_mut()) {
                (ExprKind::Variable(name), _) if *name == variable => paths.push(Vec::new()),
                (ExprKind::Field { of, name, .. }, Some(path)) if end == Some(*of) => {
                    path.push(*name);
                }
                _ => continue,
            }
            end = Some(id);
        }
        paths
    }
}

#[cfg(test)]
mod tests {
    use super::Reference;
    use crate::{Names, compile};

    #[test]
    fn references_include_fields_and_arguments() {
        let text = r#"Data.web.host + Facts["os"] + lookup('env', Environ) ?? Data?.port"#;
        let program = compile(text, &Names::open()).expect("an expression");
        let found: Vec<String> = program
            .references()
            .into_iter()
            .map(|reference| match reference {
                Reference::Variable { name, field, range } => {
                    format!("{name} {field:?} {}", &text[range])
                }
                Reference::Call { name, argument, range } => {
                    format!("{name} {argument:?} {}", &text[range])
                }
            })
            .collect();
        assert_eq!(
            found,
            [
                "Data Some(\"web\") Data.web",
                "Facts Some(\"os\") Facts[",
                "Environ None Environ",
                "lookup Some(\"env\") 'env'",
                "Data Some(\"port\") Data?.port",
            ]
        );
    }
}
