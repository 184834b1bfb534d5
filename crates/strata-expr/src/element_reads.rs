//! Lists the fields that an expression reads from the elements of a function's result, to find misspelled ones.

use strata_value::Key;

use crate::parser::{ExprId, ExprKind, Pointer, Predicate, Tree};

/// A field of an element, such as `mode` in `all(resources("file"), .mode == "0644")`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ElementRead {
    /// The string that the function is called with. `None` for a call without arguments.
    pub argument: Option<Key>,
    /// The name of the field.
    pub field: Key,
}

pub(crate) fn element_reads(tree: &Tree, function: Key) -> Vec<ElementRead> {
    let search = Search { tree, function };
    let mut reads = Vec::new();
    for node in &tree.nodes {
        if let ExprKind::Field { of, name, .. } = node.kind
            && let Some(Call { argument }) = search.call_of_element(of)
        {
            reads.push(ElementRead { argument, field: name });
        }
    }
    reads
}

/// A call of the function. One with a computed argument does not count.
struct Call {
    argument: Option<Key>,
}

struct Search<'t> {
    tree: &'t Tree,
    function: Key,
}

impl Search<'_> {
    /// Finds the call whose result has the node's value as an element.
    fn call_of_element(&self, id: ExprId) -> Option<Call> {
        match *self.definition(id) {
            ExprKind::Pointer { pointer: Pointer::Element, over: list }
            | ExprKind::Index { of: list, .. }
            | ExprKind::Predicate {
                function: Predicate::Find | Predicate::FindLast,
                over: list,
                ..
            } => self.call_of_list(list),
            ExprKind::Builtin { function, arguments }
                if matches!(function.name, "first" | "last") =>
            {
                self.call_of_list(*self.tree.list(arguments).first()?)
            }
            _ => None,
        }
    }

    /// Finds the call from whose result the node's list has all its elements.
    fn call_of_list(&self, mut id: ExprId) -> Option<Call> {
        loop {
            id = match *self.definition(id) {
                ExprKind::Predicate {
                    function: Predicate::Filter | Predicate::SortBy,
                    over,
                    ..
                } => over,
                ExprKind::Slice { of, .. } => of,
                ExprKind::Call { name, arguments } if name == self.function => {
                    let Some(first) = self.tree.list(arguments).first() else {
                        return Some(Call { argument: None });
                    };
                    let ExprKind::Constant(text) = self.definition(*first) else { return None };
                    return Some(Call { argument: Some(Key::new(text.as_str()?)) });
                }
                _ => return None,
            };
        }
    }

    /// Looks through the variables of `let`, and the extent of `?.`.
    fn definition(&self, mut id: ExprId) -> &ExprKind {
        while let ExprKind::Local { value, .. } | ExprKind::Chain(value) = self.tree.node(id).kind {
            id = value;
        }
        &self.tree.node(id).kind
    }
}
