//! The compiled form of expressions.

use strata_diagnostics::{Diagnostic, Span};
use strata_value::{Key, Type, Value};

use super::{Binary, Unary};
use crate::type_expression::TypeExpression;

/// An index into the instructions of [`Code`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct InstructionId(pub(super) u32);

/// A range of children in [`Code`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct List {
    pub(super) start: u32,
    pub(super) len: u32,
}

/// A range of alternating keys and values in [`Code`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct Pairs(pub(super) List);

/// A range of steps in [`Code`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct Steps {
    pub(super) start: u32,
    pub(super) len: u32,
}

/// A range of operators and their right operands in [`Code`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct Operations {
    pub(super) start: u32,
    pub(super) len: u32,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Step {
    /// `.name`
    Attribute(Key),
    /// `[0]`, `["name"]`, `.0`: the key is a constant.
    Element(u32),
    /// `[key]`
    Index(InstructionId),
    /// `.*`, `[*]`: `each` reads the element from the local variable `slot`.
    Splat { each: InstructionId, slot: u32 },
}

/// One operation. Its operands precede it in the array.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Instruction {
    Constant(u32),
    /// A variable from the scope.
    Variable(Key),
    /// The slot and name of a loop variable. A splat's element has no name.
    Local(u32, Option<Key>),
    /// `base.name[0].*`
    Path {
        base: InstructionId,
        steps: Steps,
    },
    /// `[a, b]`
    Tuple(List),
    /// `{ a = b }`
    Object(Pairs),
    /// `[for …]`, `{for …}`
    For(u32),
    /// `name(…)`
    Call(u32),
    /// `-a`, `!a`
    Unary(Unary, InstructionId),
    /// `a + b - c`, evaluated from left to right.
    Binary {
        first: InstructionId,
        rest: Operations,
    },
    /// `a ? b : c`, as a list of three.
    Conditional(List),
    Template(List),
    /// Concatenates the results of a `for` directive.
    Join(InstructionId),
    /// `(a)`
    Parenthesised(InstructionId),
    /// `"${a}"`, which yields `a` without converting it to a string.
    Wrap(InstructionId),
    /// An object key such as `a.b` without parentheses.
    AmbiguousKey,
    /// A JSON object, which has different rules for keys.
    JsonObject(Pairs),
    /// Reports compile errors when it is evaluated.
    Broken(u32),
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct For {
    pub(crate) collection: InstructionId,
    /// The local variable for the key or index, if one is declared.
    pub(crate) key_slot: Option<u32>,
    pub(crate) value_slot: u32,
    /// The key expression, if the result is an object.
    pub(crate) key: Option<InstructionId>,
    pub(crate) value: InstructionId,
    pub(crate) condition: Option<InstructionId>,
    /// Whether `...` groups values by key.
    pub(crate) grouping: bool,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Call {
    pub(crate) name: Key,
    pub(crate) arguments: List,
    /// Whether `...` follows the last argument.
    pub(crate) expanding: bool,
    pub(crate) name_span: Span,
    /// From the name to the opening parenthesis.
    pub(crate) start_span: Span,
    pub(crate) close_span: Span,
    /// The type argument, if this calls `convert`.
    pub(super) ty: Option<u32>,
}

/// The storage shared by all programs from one compiler.
#[derive(Debug, Default)]
pub(crate) struct Code {
    pub(super) nodes: Vec<Instruction>,
    /// One location per instruction.
    pub(super) spans: Vec<Span>,
    pub(super) steps: Vec<(Step, Span)>,
    pub(super) operations: Vec<(Binary, InstructionId)>,
    /// The start of each template's content, after its quote or heredoc marker, sorted by
    /// instruction.
    pub(super) starts: Vec<(InstructionId, Span)>,
    pub(super) constants: Vec<Value>,
    pub(super) children: Vec<InstructionId>,
    pub(super) fors: Vec<For>,
    pub(super) calls: Vec<Call>,
    pub(super) broken: Vec<Vec<Diagnostic>>,
    /// The type arguments of `convert` calls.
    pub(super) types: Vec<TypeArgument>,
    /// The maximum number of live local variables.
    pub(super) locals: u32,
    /// The maximum nesting depth of expressions.
    pub(super) depth: u32,
}

impl Code {
    pub(crate) fn instruction(&self, id: InstructionId) -> Instruction {
        self.nodes[id.0 as usize]
    }

    pub(crate) fn span(&self, id: InstructionId) -> Span {
        self.spans[id.0 as usize]
    }

    /// Returns the part to underline when the whole expression would be too long (Go:
    /// `Expression.StartRange`).
    pub(crate) fn start_span(&self, mut id: InstructionId) -> Span {
        loop {
            id = match self.instruction(id) {
                Instruction::Parenthesised(inner) => inner,
                Instruction::Binary { first, .. } => first,
                Instruction::Conditional(list) => self.list(list)[0],
                Instruction::Call(call) => return self.call(call).start_span,
                Instruction::Path { steps, .. } => {
                    return match self.steps(steps).last() {
                        Some((Step::Index(_) | Step::Splat { .. }, span)) => *span,
                        _ => self.span(id),
                    };
                }
                _ => {
                    let found = self.starts.binary_search_by_key(&id.0, |(node, _)| node.0);
                    return found.map_or_else(|_| self.span(id), |at| self.starts[at].1);
                }
            }
        }
    }

    pub(crate) fn steps(&self, steps: Steps) -> &[(Step, Span)] {
        &self.steps[steps.start as usize..(steps.start + steps.len) as usize]
    }

    pub(crate) fn operations(&self, rest: Operations) -> &[(Binary, InstructionId)] {
        &self.operations[rest.start as usize..(rest.start + rest.len) as usize]
    }

    pub(crate) fn constant(&self, at: u32) -> &Value {
        &self.constants[at as usize]
    }

    pub(crate) fn list(&self, list: List) -> &[InstructionId] {
        &self.children[list.start as usize..(list.start + list.len) as usize]
    }

    pub(crate) fn pairs(
        &self,
        pairs: Pairs,
    ) -> impl ExactSizeIterator<Item = (InstructionId, InstructionId)> {
        self.list(pairs.0).as_chunks::<2>().0.iter().map(|pair| (pair[0], pair[1]))
    }

    pub(crate) fn for_(&self, at: u32) -> &For {
        &self.fors[at as usize]
    }

    pub(crate) fn call(&self, at: u32) -> &Call {
        &self.calls[at as usize]
    }

    pub(crate) fn type_argument(&self, call: &Call) -> Option<&TypeArgument> {
        call.ty.map(|at| &self.types[at as usize])
    }

    pub(crate) fn broken(&self, at: u32) -> &[Diagnostic] {
        &self.broken[at as usize]
    }

    pub(crate) fn locals(&self) -> usize {
        self.locals as usize
    }
}

/// The second argument of `convert`, in both of its dialects.
#[derive(Clone, Debug)]
pub(crate) struct TypeArgument {
    pub(crate) plain: Result<Type, Vec<Diagnostic>>,
    pub(crate) with_defaults: Result<TypeExpression, Vec<Diagnostic>>,
}

#[cfg(test)]
mod tests {
    use super::Instruction;

    #[test]
    fn an_instruction_takes_16_bytes() {
        assert_eq!(size_of::<Instruction>(), 16);
    }
}
