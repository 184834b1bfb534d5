//! Templates (specification, "Templates").

use super::builder::Wrapping;
use super::{MAX_DEPTH, Parser};
use crate::SyntaxKind::{self, *};
use crate::error::ErrorKind;

/// A directive that is not closed yet.
struct Open {
    wrap: Wrapping,
    range: (u32, u32),
    kind: Directive,
}

#[derive(Clone, Copy, PartialEq)]
enum Directive {
    If,
    /// An `if` after its `else`.
    Else,
    For,
}

/// The state of the template being parsed.
struct Template {
    closing: SyntaxKind,
    /// The range of the first token.
    first: (u32, u32),
    directives: Vec<Open>,
}

impl Parser<'_> {
    /// `"…"`
    #[inline(never)]
    pub(super) fn quoted_template(&mut self) {
        if self.plain_string(QuotedTemplate) {
            return;
        }
        let mark = self.open();
        let open = (self.start, self.end);
        self.bump();
        self.parts(open, (self.start, self.end), QuoteClose);
        self.close(mark, QuotedTemplate);
    }

    /// The fast path for strings and labels, most of which are a single literal.
    #[inline(always)]
    pub(super) fn plain_string(&mut self, kind: SyntaxKind) -> bool {
        let Some(close) = self.lexer.plain_string() else { return false };
        let tokens = [(QuoteOpen, self.start), (QuotedText, self.end), (QuoteClose, close)];
        self.build.phrase(kind, tokens);
        self.advance();
        true
    }

    /// `<<EOT … EOT`
    #[inline(never)]
    pub(super) fn heredoc(&mut self) {
        let mark = self.open();
        let open = (self.start, self.end);
        self.bump();
        self.parts(open, (self.start, self.end), HeredocClose);
        self.close(mark, Heredoc);
    }

    pub(super) fn whole_template(&mut self) {
        let first = (self.start, self.end);
        self.parts((self.start, self.start), first, EndOfFile);
    }

    /// Parses the template's parts and its closing token.
    #[inline(never)]
    fn parts(&mut self, open: (u32, u32), first: (u32, u32), closing: SyntaxKind) {
        let mut template = Template { closing, first, directives: Vec::new() };
        let newlines = self.newlines;
        loop {
            match self.current {
                kind if kind == closing => break,
                QuotedText => self.quoted_text(),
                PlainText => self.bump(),
                InterpolationOpen => self.interpolation(&template),
                DirectiveOpen => self.directive(&mut template),
                QuotedNewline if closing == QuoteClose => {
                    self.leave_quotes();
                    break;
                }
                _ => {
                    self.unclosed |= self.at(EndOfFile);
                    if !self.recovery {
                        self.error_here_with(unclosed(closing), open);
                    }
                    self.skip_to(closing);
                    break;
                }
            }
        }
        while let Some(open) = template.directives.pop() {
            self.error_here_with(ErrorKind::UnclosedDirective, open.range);
            self.close_directive(&open);
        }
        if self.at(closing) {
            self.bump_closing(newlines);
        }
    }

    /// Skips up to the closing token without consuming it.
    fn skip_to(&mut self, closing: SyntaxKind) {
        self.set_recovery();
        let mark = self.open();
        while !self.at(closing) && !self.at(EndOfFile) {
            self.bump();
        }
        if !self.build.cancel_empty(mark) {
            self.close(mark, Error);
        }
    }

    /// `${ Expression }`
    fn interpolation(&mut self, template: &Template) {
        let mark = self.open();
        let open = (self.start, self.end);
        let newlines = self.set_newlines(false);
        self.bump();
        self.expression();
        if self.at(SequenceClose) {
            self.bump_closing(newlines);
        } else {
            let reported = !self.recovery;
            if reported {
                self.unclosed_interpolation(template, open);
            } else {
                self.ends_within(open);
            }
            if reported && self.at(QuoteOpen) && template.closing == QuoteClose {
                // The quote was probably meant to close the template.
                self.set_recovery();
                self.newlines = newlines;
                self.lexer.leave_template_at_quote();
                self.current = QuoteClose;
            } else {
                self.recover_to(SequenceClose, newlines);
            }
        }
        self.close(mark, Interpolation);
    }

    fn unclosed_interpolation(&mut self, template: &Template, open: (u32, u32)) {
        let in_quotes = template.closing == QuoteClose;
        match self.current {
            EndOfFile => self.error_with(ErrorKind::UnclosedInterpolation, template.first, open),
            QuoteOpen | QuoteClose if in_quotes => {
                self.error_with(ErrorKind::UnclosedInterpolation, template.first, open);
            }
            Colon => self.error_here_with(ErrorKind::InterpolationColon, open),
            _ => self.error_here_with(ErrorKind::InterpolationExtra, open),
        }
    }

    /// Parses one `%{ … }` marker.
    #[inline(never)]
    fn directive(&mut self, template: &mut Template) {
        let marker = self.mark();
        let mark = self.open();
        let range = (self.start, self.end);
        let newlines = self.set_newlines(false);
        self.bump();
        let Some((kind, ok)) = self.directive_head(range) else {
            self.recover_to(SequenceClose, newlines);
            return self.close(mark, Error);
        };
        if !ok {
            self.recover_to(SequenceClose, newlines);
            return self.close(mark, Error);
        }
        let begun = match kind {
            IfMarker => Some(Directive::If),
            ForMarker => Some(Directive::For),
            _ => None,
        };
        if self.at(SequenceClose) {
            self.bump_closing(newlines);
        } else {
            if !self.recovery {
                self.error_here_with(ErrorKind::DirectiveExtra, range);
            }
            self.recover_to(SequenceClose, newlines);
        }
        self.close(mark, kind);
        match begun {
            Some(_) if template.directives.len() as u32 + self.depth >= MAX_DEPTH => {
                if !self.recovery {
                    self.error(ErrorKind::TooDeep, range.0, range.1);
                }
                self.skip_to(template.closing);
            }
            Some(kind) => {
                let wrap = self.build.wrap(marker);
                template.directives.push(Open { wrap, range, kind });
            }
            None => self.match_directive(template, kind, range),
        }
    }

    /// Parses the keyword and its operands. The flag is `false` if they are malformed.
    fn directive_head(&mut self, open: (u32, u32)) -> Option<(SyntaxKind, bool)> {
        let kind = match (self.current, self.current_bytes()) {
            (Ident, b"if") => IfMarker,
            (Ident, b"else") => ElseMarker,
            (Ident, b"endif") => EndIfMarker,
            (Ident, b"for") => ForMarker,
            (Ident, b"endfor") => EndForMarker,
            (kind, _) => {
                if !self.recovery {
                    self.error_here_with(
                        match kind {
                            Ident => ErrorKind::UnknownDirective,
                            _ => ErrorKind::DirectiveExpected,
                        },
                        open,
                    );
                }
                return None;
            }
        };
        self.bump_as(Keyword);
        let mut ok = true;
        match kind {
            IfMarker => self.expression(),
            ForMarker => {
                ok = self.for_names(ErrorKind::ForVariable, ErrorKind::ForIn, open);
                if ok {
                    self.expression();
                }
            }
            _ => {}
        }
        Some((kind, ok))
    }

    /// Matches an `else`, `endif` or `endfor` with the open directive.
    fn match_directive(&mut self, template: &mut Template, kind: SyntaxKind, range: (u32, u32)) {
        let Some(open) = template.directives.last_mut() else {
            return self.error(ErrorKind::StrayDirective, range.0, range.1);
        };
        if kind == ElseMarker && open.kind == Directive::If {
            open.kind = Directive::Else;
            return;
        }
        let fits = match kind {
            EndIfMarker => open.kind != Directive::For,
            EndForMarker => open.kind == Directive::For,
            _ => false,
        };
        let other = open.range;
        if !fits {
            self.error_with(ErrorKind::UnexpectedDirective, range, other);
        }
        if let Some(open) = template.directives.pop() {
            self.close_directive(&open);
        }
    }

    fn close_directive(&mut self, open: &Open) {
        let kind = match open.kind {
            Directive::For => ForDirective,
            Directive::If | Directive::Else => IfDirective,
        };
        self.build.close_wrap(open.wrap, kind);
    }
}

fn unclosed(closing: SyntaxKind) -> ErrorKind {
    match closing {
        HeredocClose => ErrorKind::UnclosedHeredoc,
        QuoteClose => ErrorKind::UnclosedQuote,
        _ => ErrorKind::UnexpectedInTemplate,
    }
}
