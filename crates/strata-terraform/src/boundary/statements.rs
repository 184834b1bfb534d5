//! Lists the expressions of a module with their places, to find what refers to a name.

use std::collections::BTreeSet;

use strata_value::Key;

use crate::Expression;
use crate::blocks::Body;
use crate::declarations::Declarations;

/// A local, an output, or an argument of a block.
pub(super) struct Statement<'d> {
    /// For example `local.size` or `aws_instance.web.ami`.
    pub path: String,
    pub expression: &'d Expression,
    /// The address of the block whose instances evaluate it.
    pub block: Option<&'d str>,
    /// Whether it is in a `dynamic` block, which may have no repetition.
    pub is_dynamic: bool,
}

pub(super) fn of_module(declared: &Declarations) -> Vec<Statement<'_>> {
    let mut statements = Vec::new();
    for (name, expression) in &declared.locals {
        statements.push(Statement::outside_blocks(format!("local.{name}"), expression));
    }
    for (name, output) in &declared.outputs {
        if let Some(expression) = &output.value {
            statements.push(Statement::outside_blocks(format!("output.{name}"), expression));
        }
    }
    for (address, block) in &declared.blocks().by_address {
        if let Some(switch) = &block.switch {
            let path = format!("{address}.{}", switch.name());
            statements.push(Statement::outside_blocks(path, switch.expression()));
        }
        add_body(&mut statements, address, address, &block.body, false);
    }
    statements
}

/// Lists the paths of the statements that refer to a variable.
pub(super) fn uses_of_variable(declared: &Declarations, name: &str) -> BTreeSet<String> {
    let mut paths = BTreeSet::new();
    for statement in of_module(declared) {
        for reference in &statement.expression.references {
            if reference.root == Key::new("var") && reference.name(0) == Some(Key::new(name)) {
                paths.insert(statement.path.clone());
            }
        }
    }
    paths
}

impl<'d> Statement<'d> {
    const fn outside_blocks(path: String, expression: &'d Expression) -> Self {
        Self { path, expression, block: None, is_dynamic: false }
    }
}

/// The parser's limit on nesting bounds the recursion.
fn add_body<'d>(
    statements: &mut Vec<Statement<'d>>,
    address: &'d str,
    start: &str,
    body: &'d Body,
    is_dynamic: bool,
) {
    let block = Some(address);
    for (name, expression) in &body.arguments {
        statements.push(Statement {
            path: format!("{start}.{name}"),
            expression,
            block,
            is_dynamic,
        });
    }
    for nested in &body.blocks {
        let path = format!("{start}.{}", nested.name);
        add_body(
            statements,
            address,
            &path,
            &nested.body,
            is_dynamic || nested.repetition.is_some(),
        );
        if let Some((_, expression)) = &nested.repetition {
            statements.push(Statement { path, expression, block, is_dynamic });
        }
    }
}
