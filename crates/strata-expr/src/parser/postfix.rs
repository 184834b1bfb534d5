//! Postfix syntax: fields, indexes, slices and method calls.

use strata_value::{Key, Kind};

use super::{ExprId, ExprKind, Keys, Parser};
use crate::ExprError;
use crate::lexer::{TokenKind, is_word};

impl Parser<'_> {
    pub(super) fn postfix(&mut self, mut node: ExprId) -> Result<ExprId, ExprError> {
        loop {
            let optional = self.is_operator("?.");
            if optional || self.is_operator(".") {
                self.next();
                node = if optional && self.is_bracket("[") {
                    self.brackets(node, true)?
                } else {
                    self.field(node, optional)?
                };
            } else if self.is_bracket("[") {
                node = self.brackets(node, false)?;
            } else {
                return Ok(node);
            }
        }
    }

    /// Parses a field access or a method call.
    fn field(&mut self, node: ExprId, optional: bool) -> Result<ExprId, ExprError> {
        let at = self.range();
        // Keyword operators are valid field names.
        let is_name = match self.token().kind {
            TokenKind::Identifier => true,
            TokenKind::Operator => self.word().chars().all(is_word),
            _ => false,
        };
        if !is_name {
            return Err(self.unexpected("a field name"));
        }
        let name = Key::new(self.word());
        self.next();
        // Extend an open `?.` chain so that it short-circuits this access too.
        let (of, in_chain) = match self.tree.node(node).kind {
            ExprKind::Chain(inner) => (inner, true),
            _ => (node, false),
        };
        let kind = if self.is_bracket("(") {
            let arguments = self.arguments(Vec::new())?;
            let arguments = self.tree.add_list(&arguments);
            ExprKind::Method { of, name, arguments, optional }
        } else {
            ExprKind::Field { of, name, optional, keys: Keys::Text }
        };
        let member = self.add(kind, at.clone())?;
        if in_chain || optional { self.add(ExprKind::Chain(member), at) } else { Ok(member) }
    }

    /// Parses an index or a slice.
    fn brackets(&mut self, of: ExprId, optional: bool) -> Result<ExprId, ExprError> {
        let at = self.range();
        self.next();
        let from = if self.is_operator(":") { None } else { Some(self.expression(0)?) };
        if self.take_operator(":") {
            let to = if self.is_bracket("]") { None } else { Some(self.expression(0)?) };
            self.expect_bracket("]")?;
            return self.add(ExprKind::Slice { of, from, to }, at);
        }
        let Some(by) = from else { return Err(self.unexpected("an index")) };
        self.expect_bracket("]")?;
        let name = match &self.tree.node(by).kind {
            ExprKind::Constant(value) => match value.kind() {
                Kind::String(text) => Some(Key::new(text)),
                _ => None,
            },
            _ => None,
        };
        let kind = match name {
            Some(name) => ExprKind::Field { of, name, optional, keys: Keys::Text },
            None => ExprKind::Index { of, by, optional, keys: Keys::Text },
        };
        let member = self.add(kind, at.clone())?;
        if optional { self.add(ExprKind::Chain(member), at) } else { Ok(member) }
    }
}
