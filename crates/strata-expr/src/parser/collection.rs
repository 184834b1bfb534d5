//! List and map literals.

use strata_value::Value;

use super::{ExprId, ExprKind, Parser};
use crate::ExprError;
use crate::lexer::TokenKind;

impl Parser<'_> {
    /// Allows a trailing comma.
    pub(super) fn list(&mut self) -> Result<ExprId, ExprError> {
        let at = self.range();
        self.next();
        let mut elements = Vec::new();
        while !self.is_bracket("]") {
            elements.push(self.expression(0)?);
            if !self.take_operator(",") {
                break;
            }
        }
        self.expect_bracket("]")?;
        let elements = self.tree.add_list(&elements);
        self.add(ExprKind::List(elements), at)
    }

    /// Allows a trailing comma.
    pub(super) fn map(&mut self) -> Result<ExprId, ExprError> {
        let at = self.range();
        self.next();
        let mut entries = Vec::new();
        while !self.is_bracket("}") {
            entries.push(self.map_key()?);
            self.expect_operator(":")?;
            entries.push(self.expression(0)?);
            if !self.take_operator(",") {
                break;
            }
        }
        self.expect_bracket("}")?;
        let entries = self.tree.add_list(&entries);
        self.add(ExprKind::Map(entries), at)
    }

    /// A name or number used as a key becomes a string, as written.
    fn map_key(&mut self) -> Result<ExprId, ExprError> {
        let at = self.range();
        let text = match &self.token().kind {
            TokenKind::Identifier | TokenKind::Number => self.word().to_owned(),
            TokenKind::String(text) => text.clone(),
            _ if self.is_bracket("(") => return self.expression(0),
            _ => {
                let expected = "a key (a name, string, number or parenthesized expression)";
                return Err(self.unexpected(expected));
            }
        };
        self.next();
        self.constant(Value::string(text), at)
    }
}
