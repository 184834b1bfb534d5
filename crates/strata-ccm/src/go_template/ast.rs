//! The syntax tree of a Go template.

use std::collections::BTreeMap;

use strata_value::Value;

use super::functions::Function;

/// A file and its `define` and `block` actions, by name.
pub(super) type Templates<'t> = BTreeMap<String, Vec<Node<'t>>>;

pub(super) enum Node<'t> {
    Text(&'t str),
    Action(Pipeline<'t>),
    /// An `if` or a `with`, with one branch for each `else if` or `else with`.
    Choice {
        sets_dot: bool,
        branches: Vec<Branch<'t>>,
        otherwise: Vec<Self>,
    },
    Range {
        branch: Branch<'t>,
        otherwise: Vec<Self>,
    },
    Template {
        at: usize,
        name: String,
        data: Option<Pipeline<'t>>,
    },
    Break,
    Continue,
}

pub(super) struct Branch<'t> {
    pub(super) pipeline: Pipeline<'t>,
    pub(super) body: Vec<Node<'t>>,
}

pub(super) struct Pipeline<'t> {
    pub(super) at: usize,
    /// The variables before `:=` or `=`. Only `range` can have two.
    pub(super) variables: Vec<&'t str>,
    /// Whether the operator is `=`.
    pub(super) is_assignment: bool,
    pub(super) commands: Vec<Command<'t>>,
}

pub(super) struct Command<'t> {
    pub(super) head: Operand<'t>,
    pub(super) arguments: Vec<Operand<'t>>,
}

/// A term and the fields after it: `$host.disk.size`.
pub(super) struct Operand<'t> {
    pub(super) at: usize,
    pub(super) term: Term<'t>,
    pub(super) fields: Vec<&'t str>,
}

pub(super) enum Term<'t> {
    Dot,
    Literal(Value),
    Variable(&'t str),
    Function(&'static Function),
    Parenthesized(Pipeline<'t>),
}
