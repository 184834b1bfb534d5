//! Terms (specification, "Expression Terms").

use super::Parser;
use crate::SyntaxKind::{self, *};
use crate::error::ErrorKind;

impl Parser<'_> {
    /// `ExprTerm`
    #[inline(always)]
    pub(super) fn term(&mut self) {
        match self.current {
            Ident => self.name(),
            Number => self.number(),
            QuoteOpen => self.quoted_template(),
            HeredocOpen => self.heredoc(),
            LBracket => self.tuple(),
            LBrace => self.object(),
            LParen => self.parenthesized(),
            _ => self.expected_term(),
        }
    }

    #[inline(never)]
    fn expected_term(&mut self) {
        if !self.recovery {
            self.error_here(match self.current {
                EndOfFile => ErrorKind::ExpressionAtEnd,
                _ => ErrorKind::ExpressionExpected,
            });
        }
        self.set_recovery();
        self.build.empty(Missing);
    }

    /// Parses a term that starts with an identifier: a variable, keyword literal or function call.
    #[inline]
    fn name(&mut self) {
        match self.byte_after(0) {
            b'(' => {
                let mark = self.open();
                self.call();
                return self.close(mark, Call);
            }
            b':' if self.byte_after(1) == b':' => {
                let mark = self.open();
                self.call();
                return self.close(mark, Call);
            }
            _ => {}
        }
        let mark = self.mark();
        let name = (self.start, self.end);
        self.bump_as(self.word_kind());
        // Whitespace may separate the name from the parenthesis.
        if matches!(self.current, LParen | ColonColon) {
            let wrap = self.build.wrap(mark);
            self.build.rename_last(Ident);
            self.call_rest(name);
            self.build.close_wrap(wrap, Call);
        }
    }

    /// `"(" Expression ")"`, ignoring newlines.
    #[inline(never)]
    fn parenthesized(&mut self) {
        let mark = self.open();
        let open = (self.start, self.end);
        let newlines = self.set_newlines(false);
        self.bump();
        let count = self.error_count;
        self.expression();
        if self.error_count > count {
            self.ends_within(open);
            self.recover_to(RParen, newlines);
        } else if self.at(RParen) {
            self.bump_closing(newlines);
        } else {
            self.error_here_with(ErrorKind::UnclosedParenthesis, open);
            self.set_recovery();
            self.newlines = newlines;
        }
        self.close(mark, Parenthesised);
    }

    #[inline(always)]
    pub(super) fn word_kind(&self) -> SyntaxKind {
        match self.current_bytes() {
            b"true" => True,
            b"false" => False,
            b"null" => Null,
            _ => Variable,
        }
    }
}
