//! Small questions about one node of Ruby.

use strata_ruby::Program;
use strata_ruby::syntax::{Call, Jump, Kind, Node};
use strata_value::Key;

pub(crate) fn word(name: Key) -> &'static str {
    name.as_str().unwrap_or_default()
}

/// Returns a string without interpolation, or a symbol.
pub(crate) fn literal(node: &Node) -> Option<&str> {
    match &node.kind {
        Kind::String { text, .. } => Some(text),
        Kind::Symbol(name) => name.as_str(),
        _ => None,
    }
}

pub(crate) fn call_of<'n>(node: &'n Node, method: &str) -> Option<&'n Call> {
    match &node.kind {
        Kind::Call(call) if word(call.name) == method => Some(call),
        _ => None,
    }
}

/// Whether a call has no receiver, or `self`.
pub(crate) fn is_own(call: &Call) -> bool {
    call.receiver.as_ref().is_none_or(|it| matches!(it.kind, Kind::This))
}

/// Returns the name of a variable or a constant, or that of the method of a call.
pub(crate) fn name_of(node: &Node) -> &'static str {
    match &node.kind {
        Kind::Call(call) => word(call.name),
        Kind::Local(local) => word(local.name),
        Kind::InstanceVariable { name, .. } | Kind::Constant { name, .. } => word(*name),
        _ => "",
    }
}

pub(crate) fn source<'p>(program: &'p Program, node: &Node) -> &'p str {
    program.text.get(node.span.start as usize..node.span.end as usize).unwrap_or_default()
}

/// Returns `template` for `function_template`.
pub(crate) fn called_function(method: &str) -> Option<&str> {
    method.trim_prefix("real_").strip_prefix("function_")
}

/// Lists the expressions that may give a node its value: `b`, `c` and `d` for `a ? b : c || d`.
pub(crate) fn alternatives(node: &Node) -> Vec<&Node> {
    let mut found = Vec::new();
    let mut pending = vec![node];
    while let Some(node) = pending.pop() {
        match &node.kind {
            Kind::Sequence(statements) => pending.extend(statements.last()),
            Kind::And(first, second)
            | Kind::Or(first, second)
            | Kind::If { then: first, otherwise: second, .. } => pending.extend([&**second, first]),
            Kind::Case { arms, otherwise, .. } => {
                pending.push(otherwise);
                pending.extend(arms.iter().map(|it| &it.body));
            }
            Kind::Begin(begin) => {
                pending.push(begin.otherwise.as_ref().unwrap_or(&begin.body));
                pending.extend(begin.rescues.iter().map(|it| &it.body));
            }
            Kind::Assign { value, .. } | Kind::Jump(Jump::Next, value) => pending.push(value),
            _ => found.push(node),
        }
    }
    found
}
