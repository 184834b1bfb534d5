//! The parser, which builds a flat tree from tokens.

mod call;
mod collection;
mod expression;
mod node;
mod operator;
mod postfix;

use std::ops::Range;

use strata_value::{Key, Value};

pub(crate) use node::{
    ExprId, ExprKind, ExprNode, Keys, List, PREDICATES, Pointer, Predicate, Tree,
};
pub(crate) use operator::{Binary, Unary};

use crate::lexer::number::{Literal, literal};
use crate::lexer::{Token, TokenKind, tokens};
use crate::{ExprError, Names, Stage};

/// The maximum depth of the tree. A deeper one is an error.
pub(crate) const MAX_DEPTH: u16 = 200;

/// The maximum nesting of brackets, calls and unary operators. Deeper nesting is an error.
pub(crate) const MAX_NESTING: u16 = 100;

/// The nodes of an expression's tree. More are an error.
pub(crate) const MAX_NODES: usize = 10_000;

pub(crate) fn parse(text: &str, names: &Names) -> Result<Tree, ExprError> {
    let mut parser = Parser {
        text,
        names,
        tokens: tokens(text)?,
        at: 0,
        depth: 0,
        tree: Tree::default(),
        locals: Vec::new(),
        predicates: Vec::new(),
    };
    let root = parser.sequence()?;
    if parser.token().kind != TokenKind::End {
        return Err(parser.unexpected("an operator or the end of the expression"));
    }
    parser.tree.root = root;
    Ok(parser.tree)
}

struct Parser<'t> {
    text: &'t str,
    names: &'t Names,
    tokens: Vec<Token>,
    at: usize,
    depth: u16,
    tree: Tree,
    /// The `let` variables in scope, with their slots and values.
    locals: Vec<(&'t str, u32, ExprId)>,
    /// The enclosing predicates, with the arrays they iterate over.
    predicates: Vec<(Predicate, ExprId)>,
}

impl<'t> Parser<'t> {
    fn token(&self) -> &Token {
        // The parser never advances past the final `End` token.
        &self.tokens[self.at]
    }

    fn range(&self) -> Range<usize> {
        self.token().range.clone()
    }

    fn word(&self) -> &'t str {
        &self.text[self.range()]
    }

    fn next(&mut self) {
        self.at = (self.at + 1).min(self.tokens.len() - 1);
    }

    fn is_operator(&self, text: &str) -> bool {
        self.token().kind == TokenKind::Operator && self.word() == text
    }

    fn is_bracket(&self, text: &str) -> bool {
        self.token().kind == TokenKind::Bracket && self.word() == text
    }

    fn take_operator(&mut self, text: &str) -> bool {
        let found = self.is_operator(text);
        if found {
            self.next();
        }
        found
    }

    fn take_bracket(&mut self, text: &str) -> bool {
        let found = self.is_bracket(text);
        if found {
            self.next();
        }
        found
    }

    fn expect_operator(&mut self, text: &str) -> Result<(), ExprError> {
        if self.take_operator(text) { Ok(()) } else { Err(self.unexpected(&format!("`{text}`"))) }
    }

    fn expect_bracket(&mut self, text: &str) -> Result<(), ExprError> {
        if self.take_bracket(text) { Ok(()) } else { Err(self.unexpected(&format!("`{text}`"))) }
    }

    fn expect_name(&mut self) -> Result<(&'t str, Range<usize>), ExprError> {
        if self.token().kind != TokenKind::Identifier {
            return Err(self.unexpected("a name"));
        }
        let name = (self.word(), self.range());
        self.next();
        Ok(name)
    }

    fn unexpected(&self, expected: &str) -> ExprError {
        let found = match self.token().kind {
            TokenKind::End => "the end of the expression".to_owned(),
            _ => format!("`{}`", self.word()),
        };
        error(self.range(), format!("expected {expected}, found {found}"))
    }

    fn add(&mut self, kind: ExprKind, at: Range<usize>) -> Result<ExprId, ExprError> {
        if self.tree.nodes.len() >= MAX_NODES {
            return Err(error(
                at,
                format!("the expression exceeds the limit of {MAX_NODES} nodes"),
            ));
        }
        let (id, depth) = self.tree.add(kind, at.clone());
        if depth > MAX_DEPTH { Err(Self::too_deep(at, MAX_DEPTH)) } else { Ok(id) }
    }

    fn too_deep(at: Range<usize>, limit: u16) -> ExprError {
        let message = format!("the expression is nested more than {limit} levels deep");
        error(at, message).hint("split it up with `let part = …; …`")
    }

    fn constant(&mut self, value: Value, at: Range<usize>) -> Result<ExprId, ExprError> {
        self.add(ExprKind::Constant(value), at)
    }

    /// Parses an operand.
    fn primary(&mut self) -> Result<ExprId, ExprError> {
        let at = self.range();
        if self.token().kind == TokenKind::Operator {
            if let Some((operator, precedence)) = Unary::of(self.word()) {
                self.next();
                let of = self.expression(precedence)?;
                let node = self.add(ExprKind::Unary(operator, of), at)?;
                return self.postfix(node);
            }
            if let Some(&(predicate, over)) = self.predicates.last()
                && (self.is_operator("#") || self.is_operator("."))
            {
                let pointer = self.pointer();
                let pointer = if predicate.provides(pointer) { pointer } else { Pointer::Unknown };
                let node = self.add(ExprKind::Pointer { pointer, over }, at)?;
                return self.postfix(node);
            }
            if self.take_operator("::") {
                let (name, at) = self.expect_name()?;
                let node = self.call(name, at, Vec::new(), false)?;
                return self.postfix(node);
            }
        }
        if self.take_bracket("(") {
            let inner = self.sequence()?;
            self.expect_bracket(")")?;
            return self.postfix(inner);
        }
        self.secondary()
    }

    /// Consumes `#` and an optional name. A `.` is left to be parsed as field access.
    fn pointer(&mut self) -> Pointer {
        if !self.take_operator("#") || self.token().kind != TokenKind::Identifier {
            return Pointer::Element;
        }
        let name = self.word();
        self.next();
        match name {
            "index" => Pointer::Index,
            "acc" => Pointer::Accumulator,
            _ => Pointer::Unknown,
        }
    }

    /// Parses a literal, a name or a call.
    fn secondary(&mut self) -> Result<ExprId, ExprError> {
        let at = self.range();
        let node = match self.token().kind.clone() {
            TokenKind::Identifier => {
                let name = self.word();
                self.next();
                match name {
                    "true" | "false" => return self.constant(Value::bool(name == "true"), at),
                    "nil" => return self.constant(Value::NULL, at),
                    _ if self.is_bracket("(") => self.call(name, at, Vec::new(), true)?,
                    _ => self.name(name, at)?,
                }
            }
            TokenKind::Number => {
                let number = literal(self.word()).map_err(|reason| error(at.clone(), reason))?;
                self.next();
                let value = match number {
                    Literal::Int(n) => Value::int(n),
                    Literal::Float(n) => Value::float(n),
                };
                return self.constant(value, at);
            }
            TokenKind::String(text) => {
                self.next();
                self.constant(Value::string(text), at)?
            }
            TokenKind::Bytes(bytes) => {
                self.next();
                self.constant(crate::value::bytes(bytes), at)?
            }
            _ if self.is_bracket("[") => self.list()?,
            _ if self.is_bracket("{") => self.map()?,
            _ => return Err(self.unexpected("a value")),
        };
        self.postfix(node)
    }

    /// Resolves a name that is not followed by arguments.
    fn name(&mut self, name: &'t str, at: Range<usize>) -> Result<ExprId, ExprError> {
        let local = self.locals.iter().rev().find(|(known, ..)| *known == name);
        let kind = if let Some(&(_, slot, value)) = local {
            ExprKind::Local { slot, value }
        } else if name == "$env" {
            ExprKind::Environment
        } else if self.names.has_variable(name) {
            ExprKind::Variable(Key::new(name))
        } else if self.names.has_function(name) || crate::builtins::is_function(name) {
            ExprKind::FunctionName
        } else {
            ExprKind::Variable(Key::new(name))
        };
        self.add(kind, at)
    }
}

fn error(range: Range<usize>, message: impl Into<String>) -> ExprError {
    ExprError::new(Stage::Syntax, range, message)
}
