//! Expressions with operators (specification, "Operations" and "Conditional Operator").

use super::{MAX_DEPTH, Mark, Parser};
use crate::SyntaxKind::{self, *};
use crate::error::ErrorKind;

impl Parser<'_> {
    pub(super) fn whole_expression(&mut self) {
        self.expression();
        if !self.at(EndOfFile) && !self.recovery {
            self.error_here(ErrorKind::ExtraCharacters);
        }
    }

    /// `Expression = ExprTerm | Operation | Conditional`.
    pub(super) fn expression(&mut self) {
        if self.depth >= MAX_DEPTH {
            return self.too_deep();
        }
        self.depth += 1;
        let mark = self.mark();
        let count = self.error_count;
        self.operand();
        // Fast path: most expressions are a single term.
        if (precedence(self.current) > 0 || self.at(Question)) && !self.out_of_sync(count) {
            self.operation(mark, 1);
            if self.at(Question) && !self.out_of_sync(count) {
                self.conditional(mark);
            }
        }
        self.depth -= 1;
    }

    /// Reports and skips an expression that exceeds the depth limit.
    pub(super) fn too_deep(&mut self) {
        if !self.recovery {
            self.error_here(ErrorKind::TooDeep);
        }
        self.set_recovery();
        self.build.empty(Missing);
    }

    /// `Conditional = Expression "?" Expression ":" Expression`, starting after the condition. The
    /// last expression may be another conditional.
    #[inline(never)]
    fn conditional(&mut self, mark: Mark) {
        let question = (self.start, self.end);
        let wrap = self.build.wrap(mark);
        self.bump();
        let count = self.error_count;
        self.expression();
        if !self.out_of_sync(count) {
            if self.eat(Colon) {
                self.expression();
            } else {
                self.error_here_with(ErrorKind::ConditionalColon, question);
            }
        }
        self.build.close_wrap(wrap, Conditional);
    }

    /// Parses operators with a precedence of at least `least`, starting after the first operand.
    ///
    /// A run of operators with equal precedence becomes one left-associative node.
    fn operation(&mut self, mark: Mark, least: u8) {
        loop {
            let level = precedence(self.current);
            if level < least {
                return;
            }
            let wrap = self.build.wrap(mark);
            while precedence(self.current) == level {
                self.bump();
                let mark = self.mark();
                let count = self.error_count;
                self.operand();
                if !self.out_of_sync(count) {
                    self.operation(mark, level + 1);
                }
                if self.out_of_sync(count) {
                    return self.build.close_wrap(wrap, Binary);
                }
            }
            self.build.close_wrap(wrap, Binary);
        }
    }

    /// Parses a term and its steps, with any leading `-` or `!`.
    #[inline]
    fn operand(&mut self) {
        if matches!(self.current, Minus | Bang) { self.unary() } else { self.term_with_steps() }
    }

    fn unary(&mut self) {
        if self.depth >= MAX_DEPTH {
            return self.too_deep();
        }
        self.depth += 1;
        let mark = self.open();
        self.bump();
        self.operand();
        self.close(mark, Unary);
        self.depth -= 1;
    }
}

/// Returns a binary operator's precedence (specification, "Operations"), or 0 for other tokens.
#[inline]
fn precedence(kind: SyntaxKind) -> u8 {
    match kind {
        OrOr => 1,
        AndAnd => 2,
        EqualEqual | BangEqual => 3,
        Less | LessEqual | Greater | GreaterEqual => 4,
        Plus | Minus => 5,
        Star | Slash | Percent => 6,
        _ => 0,
    }
}
