//! Compiling syntax trees into programs.

use std::ops::Range;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, SourceFile, Span};
use strata_syntax::{SyntaxKind, Tree, ast, schema};
use strata_value::{Key, Value};

use super::Program;
use super::code::TypeArgument;
use super::code::{Call, Code, For, Instruction, InstructionId, List, Operations, Pairs};
use crate::message;
use crate::type_expression::{Mode, read_native};

/// Compiles the expressions of one file.
///
/// The programs share their storage, so many small expressions cost no more than one large one.
#[derive(Debug)]
pub struct Compiler<'f> {
    pub(super) file: &'f SourceFile,
    pub(super) code: Code,
    /// The local variables in scope, by slot. A splat's element has no name.
    bound: Vec<Option<Key>>,
    pub(super) location: Location,
    /// Whether JSON strings are templates.
    pub(super) templates: bool,
    /// The number of enclosing splats.
    pub(super) splats: u32,
    /// The number of enclosing expressions.
    level: u32,
}

/// The location of the compiled source within the file.
#[derive(Clone, Copy, Debug)]
pub(super) enum Location {
    /// A byte offset from the start of the file.
    Offset(usize),
    /// Inside a string with escapes, where every location is the whole string.
    Within(Span),
}

/// A handle to an expression that was added to a [`Compiler`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Root(pub(super) InstructionId);

impl<'f> Compiler<'f> {
    /// Creates a compiler for expressions that were parsed from `file`.
    pub fn new(file: &'f SourceFile) -> Self {
        let (code, bound, location) = (Code::default(), Vec::new(), Location::Offset(0));
        Self { file, code, bound, location, templates: true, splats: 0, level: 0 }
    }

    /// Treats JSON strings as literals instead of templates.
    #[must_use]
    pub fn without_templates(self) -> Self {
        Self { templates: false, ..self }
    }

    /// Adds an expression in native or JSON syntax.
    pub fn add(&mut self, expression: schema::Expression<'_>) -> Root {
        Root(match expression {
            schema::Expression::Native(expression) => self.expression(expression),
            schema::Expression::Json(value) => self.json(value),
        })
    }

    /// Adds a tree that holds one expression or one template.
    pub fn add_tree(&mut self, tree: &Tree) -> Root {
        let root = tree.root();
        let expression =
            ast::Expression::cast(root).or_else(|| root.children().find_map(ast::Expression::cast));
        Root(self.optional(expression, root.range()))
    }

    /// Adds a template that yields a string even if it is a single interpolation.
    pub(super) fn add_template_file(&mut self, tree: &Tree) -> Root {
        let Root(id) = self.add_tree(tree);
        if !matches!(self.code.instruction(id), Instruction::Wrap(_)) {
            return Root(id);
        }
        let node = Instruction::Template(self.list([id]));
        Root(self.push(node, self.code.span(id)))
    }

    /// Returns the program for one expression.
    pub fn finish(self, root: Root) -> Program {
        Program::parts(Arc::new(self.code), root.0)
    }

    /// Returns a program for each root, in order.
    pub fn finish_all(self, roots: impl IntoIterator<Item = Root>) -> Vec<Program> {
        let code = Arc::new(self.code);
        roots.into_iter().map(|root| Program::parts(Arc::clone(&code), root.0)).collect()
    }

    pub(super) fn expression(&mut self, expression: ast::Expression<'_>) -> InstructionId {
        self.deeper(|compiler| compiler.lowered(expression))
    }

    /// Tracks the nesting depth while `inner` runs.
    pub(super) fn deeper(
        &mut self,
        inner: impl FnOnce(&mut Self) -> InstructionId,
    ) -> InstructionId {
        self.level += 1;
        self.code.depth = self.code.depth.max(self.level);
        let id = inner(self);
        self.level -= 1;
        id
    }

    /// See "Expressions" in the HCL spec.
    fn lowered(&mut self, expression: ast::Expression<'_>) -> InstructionId {
        use ast::Expression as E;
        let span = self.span(expression.range());
        let node = match expression {
            E::Literal(literal) => return self.number_or(literal_value(literal), span),
            E::Variable(variable) => self.variable(variable.name()),
            E::Template(template) => return self.template(template),
            E::Tuple(tuple) => {
                let elements: Vec<_> = tuple.elements().map(|e| self.expression(e)).collect();
                Instruction::Tuple(self.list(elements))
            }
            E::Object(object) => self.object(object),
            E::For(view) => self.for_expression(view),
            E::Call(call) => self.call(call),
            E::Traversal(traversal) => self.traversal(traversal),
            E::Unary(unary) => {
                let operand = self.optional(unary.operand(), expression.range());
                match unary.operator() {
                    Some(operator) => Instruction::Unary(operator.into(), operand),
                    None => return operand,
                }
            }
            E::Binary(binary) => self.binary(binary),
            E::Conditional(view) => {
                let parts = [view.condition(), view.if_true(), view.if_false()];
                let parts = parts.map(|part| self.optional(part, expression.range()));
                Instruction::Conditional(self.list(parts))
            }
            E::Parenthesised(view) => {
                Instruction::Parenthesised(self.optional(view.expression(), expression.range()))
            }
        };
        self.push(node, span)
    }

    /// Compiles an expression that may be missing after a syntax error.
    pub(super) fn optional(
        &mut self,
        expression: Option<ast::Expression<'_>>,
        instead: Range<usize>,
    ) -> InstructionId {
        match expression {
            Some(expression) => self.expression(expression),
            None => self.constant(Value::dynamic(), self.span(instead)),
        }
    }

    /// Loop variables shadow those in the scope.
    fn variable(&self, name: &str) -> Instruction {
        let name = Key::new(name);
        match self.bound.iter().rposition(|bound| *bound == Some(name)) {
            Some(slot) => Instruction::Local(slot as u32, Some(name)),
            None => Instruction::Variable(name),
        }
    }

    fn binary(&mut self, binary: ast::Binary<'_>) -> Instruction {
        let first = self.optional(binary.first(), binary.range());
        let rest: Vec<_> =
            binary.rest().map(|(operator, _, e)| (operator.into(), self.expression(e))).collect();
        let start = self.code.operations.len() as u32;
        let len = rest.len() as u32;
        self.code.operations.extend(rest);
        Instruction::Binary { first, rest: Operations { start, len } }
    }

    fn object(&mut self, object: ast::Object<'_>) -> Instruction {
        let mut pairs = Vec::new();
        for item in object.items() {
            pairs.push(self.object_key(item));
            pairs.push(self.optional(item.value(), item.range()));
        }
        Instruction::Object(Pairs(self.list(pairs)))
    }

    /// A bare name is a literal key unless it is in parentheses (HCL spec, "Collection Values").
    fn object_key(&mut self, item: ast::ObjectItem<'_>) -> InstructionId {
        let Some(key) = item.key() else { return self.optional(None, item.range()) };
        let span = self.span(key.range());
        if key.node().text().starts_with('(') {
            return self.expression(key);
        }
        if let Some(name) = item.key_name() {
            return self.constant(Value::text(name), span);
        }
        match key {
            ast::Expression::Traversal(traversal) if super::traversal::is_reference(traversal) => {
                self.push(Instruction::AmbiguousKey, span)
            }
            _ => self.expression(key),
        }
    }

    /// The collection cannot see the loop variables (HCL spec, "`for` Expressions").
    fn for_expression(&mut self, view: ast::For<'_>) -> Instruction {
        let collection = self.optional(view.collection(), view.range());
        self.for_over(collection, view.names(), |this| {
            let key = view.is_object().then(|| this.optional(view.key(), view.range()));
            let value = this.optional(view.value(), view.range());
            let condition = view.condition().map(|condition| this.expression(condition));
            (key, value, condition, view.is_grouping())
        })
    }

    /// Compiles `body` with the loop variables in scope.
    pub(super) fn for_over(
        &mut self,
        collection: InstructionId,
        names: Option<ast::ForNames<'_>>,
        body: impl FnOnce(
            &mut Self,
        )
            -> (Option<InstructionId>, InstructionId, Option<InstructionId>, bool),
    ) -> Instruction {
        let outside = self.bound.len();
        let key_name = names.and_then(|names| names.key);
        let key_slot = key_name.map(|name| self.bind(Some(Key::new(name.text()))));
        let value_slot = self.bind(names.map(|names| Key::new(names.value.text())));
        let (key, value, condition, grouping) = body(self);
        self.bound.truncate(outside);
        let of = For { collection, key_slot, value_slot, key, value, condition, grouping };
        self.code.fors.push(of);
        Instruction::For(self.code.fors.len() as u32 - 1)
    }

    /// Declares a local variable and returns its slot.
    pub(super) fn bind(&mut self, name: Option<Key>) -> u32 {
        self.bound.push(name);
        self.code.locals = self.code.locals.max(self.bound.len() as u32);
        self.bound.len() as u32 - 1
    }

    pub(super) fn unbind(&mut self) {
        self.bound.pop();
    }

    fn call(&mut self, call: ast::Call<'_>) -> Instruction {
        let ty = call.arguments().nth(1).filter(|_| call.name() == "convert").map(|argument| {
            let ty = self.type_argument(argument);
            self.code.types.push(ty);
            self.code.types.len() as u32 - 1
        });
        let arguments: Vec<_> = call.arguments().map(|a| self.expression(a)).collect();
        let name = call.name_range();
        let open_end = call.open_range().map_or(name.end, |open| open.end);
        let close = call.close_range().unwrap_or(call.range().end..call.range().end);
        let call = Call {
            name: Key::new(&call.name()),
            arguments: self.list(arguments),
            expanding: call.is_expanding(),
            start_span: self.span(name.start..open_end),
            name_span: self.span(name),
            close_span: self.span(close),
            ty,
        };
        self.code.calls.push(call);
        Instruction::Call(self.code.calls.len() as u32 - 1)
    }

    fn type_argument(&self, argument: ast::Expression<'_>) -> TypeArgument {
        let read = |mode| read_native(argument, mode, &|range| self.span(range));
        let plain = read(Mode::Constraint).map(|read| read.ty);
        TypeArgument { plain, with_defaults: read(Mode::Defaults) }
    }

    pub(super) fn push(&mut self, node: Instruction, span: Span) -> InstructionId {
        self.code.nodes.push(node);
        self.code.spans.push(span);
        InstructionId(self.code.nodes.len() as u32 - 1)
    }

    pub(super) fn constant(&mut self, value: Value, span: Span) -> InstructionId {
        let at = self.add_constant(value);
        self.push(Instruction::Constant(at), span)
    }

    /// `None` compiles to an error for a number that is out of range.
    pub(super) fn number_or(&mut self, value: Option<Value>, span: Span) -> InstructionId {
        match value {
            Some(value) => self.constant(value, span),
            None => self.broken(vec![message::number_out_of_range(span)], span),
        }
    }

    pub(super) fn broken(&mut self, errors: Vec<Diagnostic>, span: Span) -> InstructionId {
        self.code.broken.push(errors);
        let node = Instruction::Broken(self.code.broken.len() as u32 - 1);
        self.push(node, span)
    }

    pub(super) fn add_constant(&mut self, value: Value) -> u32 {
        self.code.constants.push(value);
        self.code.constants.len() as u32 - 1
    }

    pub(super) fn list(&mut self, nodes: impl IntoIterator<Item = InstructionId>) -> List {
        let start = self.code.children.len() as u32;
        self.code.children.extend(nodes);
        List { start, len: self.code.children.len() as u32 - start }
    }

    pub(super) fn span(&self, range: Range<usize>) -> Span {
        match self.location {
            Location::Offset(offset) => self.file.span(range.start + offset..range.end + offset),
            Location::Within(span) => span,
        }
    }
}

/// Returns `None` for a number that is out of range.
pub(super) fn literal_value(literal: ast::Literal<'_>) -> Option<Value> {
    match literal.node().kind() {
        SyntaxKind::True => Some(Value::bool(true)),
        SyntaxKind::False => Some(Value::bool(false)),
        SyntaxKind::Null => Some(Value::NULL),
        _ => Value::parse_number(literal.node().text()).ok(),
    }
}
