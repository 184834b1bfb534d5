//! Error reporting and recovery.

use super::{MAX_ERRORS, Parser};
use crate::SyntaxKind::{self, *};
use crate::error::{ErrorKind, SyntaxError};
use crate::lexer::is_identifier;
use crate::node::PackedNode;

impl Parser<'_> {
    pub(super) fn error(&mut self, kind: ErrorKind, start: u32, end: u32) {
        self.report(SyntaxError::new(kind, start, end));
    }

    /// Records an error with a related location, such as the opening bracket.
    pub(super) fn error_with(&mut self, kind: ErrorKind, range: (u32, u32), other: (u32, u32)) {
        self.report(SyntaxError { other: Some(other), ..SyntaxError::new(kind, range.0, range.1) });
    }

    fn report(&mut self, error: SyntaxError) {
        self.error_count += 1;
        if self.errors.len() < MAX_ERRORS {
            self.errors.push(error);
        }
    }

    /// Returns the range of the lookahead token. For a newline after a comment, it includes the
    /// comment.
    pub(super) fn here(&self) -> (u32, u32) {
        let last = self.build.last().filter(|last| self.at(Newline) && last.kind() == LineComment);
        (last.and_then(PackedNode::start).unwrap_or(self.start), self.end)
    }

    pub(super) fn error_here(&mut self, kind: ErrorKind) {
        let (start, end) = self.here();
        self.error(self.refined(kind), start, end);
    }

    pub(super) fn error_here_with(&mut self, kind: ErrorKind, other: (u32, u32)) {
        self.error_with(self.refined(kind), self.here(), other);
    }

    /// Picks a more specific error kind where the source allows.
    fn refined(&self, kind: ErrorKind) -> ErrorKind {
        use ErrorKind as E;
        let before = self.start.checked_sub(1).and_then(|at| self.text.as_bytes().get(at as usize));
        match (self.current, kind) {
            // A closed comment would have been a single token.
            (
                Slash,
                E::ItemExpected
                | E::ExpressionExpected
                | E::NewlineAfterAttribute
                | E::NewlineAfterBlock,
            ) if self.byte_after(0) == b'*' => E::UnclosedComment,
            (Star, E::ExpressionExpected) if before == Some(&b'/') => E::UnclosedComment,
            (Less, E::ExpressionExpected) if self.byte_after(0) == b'<' => E::HeredocMarker,
            _ => kind,
        }
    }

    /// Attaches an opening bracket to an unexpected end of input. The innermost bracket calls this
    /// first and wins.
    pub(super) fn ends_within(&mut self, open: (u32, u32)) {
        if let Some(last) = self.errors.last_mut()
            && last.kind == ErrorKind::ExpressionAtEnd
        {
            last.other = last.other.or(Some(open));
        }
    }

    /// Returns whether an error since `count` left the parser out of sync.
    pub(super) fn out_of_sync(&self, count: usize) -> bool {
        self.recovery && self.error_count > count
    }

    pub(super) fn set_recovery(&mut self) {
        self.recovery = true;
        self.recovered = true;
    }

    #[cold]
    pub(super) fn invalid_token(&mut self, kind: SyntaxKind) {
        let error = match kind {
            Ampersand | Pipe | Caret | Tilde => ErrorKind::BitwiseOperator,
            Semicolon => ErrorKind::Semicolon,
            Backtick => ErrorKind::Backtick,
            QuotedNewline => ErrorKind::NewlineInQuotes,
            Apostrophe => {
                self.apostrophe = !self.apostrophe;
                if !self.apostrophe {
                    return;
                }
                ErrorKind::SingleQuote
            }
            _ if matches!(self.current_text(), "“" | "”" | "„" | "‘" | "’" | "«" | "»") => {
                ErrorKind::CurlyQuote
            }
            _ => ErrorKind::InvalidCharacter,
        };
        if self.lexical.len() < MAX_ERRORS {
            self.lexical.push(SyntaxError::new(error, self.start, self.end));
        }
    }

    /// Skips past the matching `closing` token, then restores the newline setting.
    pub(super) fn recover_to(&mut self, closing: SyntaxKind, newlines: bool) {
        self.skip_until(closing);
        self.newlines = newlines;
        if self.at(closing) {
            self.bump();
        }
    }

    /// Skips up to the matching `closing` token without consuming it.
    pub(super) fn skip_until(&mut self, closing: SyntaxKind) {
        self.set_recovery();
        let mark = self.open();
        let mut nested = 0_u32;
        while !self.at(EndOfFile) {
            if self.at(QuotedNewline) {
                self.leave_quotes();
                if closing == QuoteClose {
                    break;
                }
                continue;
            }
            if opens(self.current, closing) {
                nested += 1;
            } else if self.at(closing) {
                if nested == 0 {
                    break;
                }
                nested -= 1;
            }
            self.bump();
        }
        self.unclosed |= self.at(EndOfFile);
        self.close_error(mark);
    }

    /// Treats a newline inside quotes as the end of the string. A missing quote is more likely than
    /// an intended multi-line string.
    pub(super) fn leave_quotes(&mut self) {
        // The token is already among the lexical errors.
        self.error_count += 1;
        self.set_recovery();
        self.lexer.leave_quotes_at(self.start);
        self.advance();
    }

    /// Checks for `name =` at the start of a line. Inside brackets, this suggests a missing closing
    /// bracket.
    pub(super) fn at_attribute_start(&self) -> bool {
        let text = self.text.as_bytes();
        let before = text[..self.start as usize].iter().rev().find(|b| !matches!(b, b' ' | b'\t'));
        let after = text[self.end as usize..].trim_ascii_start();
        let sets = match after {
            [b'=', next, ..] => !matches!(next, b'=' | b'>'),
            [b'='] => true,
            _ => false,
        };
        self.at(Ident) && before == Some(&b'\n') && sets
    }

    /// Skips to the end of the item's line or to the block's closing brace. Bracketed groups are
    /// skipped whole.
    pub(super) fn skip_item(&mut self, in_block: bool) {
        self.set_recovery();
        self.newlines = true;
        let mark = self.open();
        let mut open = Brackets::default();
        loop {
            match self.current {
                EndOfFile => break,
                Newline if open.stack.is_empty() => break,
                RBrace if in_block && !open.waits_for(RBrace) => break,
                QuotedNewline => {
                    self.leave_quotes();
                    open.see(QuoteClose);
                    continue;
                }
                kind => open.see(kind),
            }
            self.bump();
        }
        self.unclosed |= self.at(EndOfFile) && !open.stack.is_empty();
        self.close_error(mark);
    }

    /// Skips the body of a heredoc with a malformed opener, so that it is not parsed as code.
    pub(super) fn skip_heredoc(&mut self) {
        let Some(end) = self.malformed_heredoc_end() else { return };
        let reported = self.lexical.len();
        let mark = self.open();
        while self.start < end && !self.at(EndOfFile) {
            if self.at(QuotedNewline) {
                self.leave_quotes();
            } else {
                self.bump();
            }
        }
        self.lexical.truncate(reported);
        self.close_error(mark);
    }

    /// Finds the closing marker's line, if the last error was a malformed heredoc and the marker is
    /// nearby.
    fn malformed_heredoc_end(&self) -> Option<u32> {
        let last = self.errors.last().filter(|_| self.errors.len() < MAX_ERRORS)?;
        let text = self.text.get(last.start as usize..)?;
        if last.kind != ErrorKind::HeredocMarker {
            return None;
        }
        let mut lines = text.split_inclusive('\n');
        let first = lines.next()?;
        let marker = first.trim_start_matches('<').trim_start_matches('-').trim();
        let mut at = first.len();
        for line in lines.take_while(|_| is_identifier(marker)) {
            if line.trim() == marker {
                return Some(last.start + at as u32);
            }
            at += line.len();
            if at > MAX_MARKER_SEARCH {
                break;
            }
        }
        None
    }

    fn close_error(&mut self, mark: super::Mark) {
        if !self.build.cancel_empty(mark) {
            self.close(mark, Error);
        }
    }

    pub(super) fn skip_rest(&mut self) {
        if !self.at(EndOfFile) {
            let mark = self.open();
            while !self.at(EndOfFile) {
                self.bump();
            }
            self.close(mark, Error);
        }
    }

    /// Sorts errors by position and keeps one per offset, preferring lexical errors.
    pub(super) fn sorted_errors(&mut self) -> Vec<SyntaxError> {
        let mut errors = std::mem::take(&mut self.lexical);
        errors.append(&mut self.errors);
        errors.sort_by_key(|error| error.start);
        errors.dedup_by_key(|error| error.start);
        errors.truncate(MAX_ERRORS);
        errors
    }
}

/// How many bytes to search for the end of a malformed heredoc. The search runs at most
/// [`MAX_ERRORS`] times.
const MAX_MARKER_SEARCH: usize = 1 << 16;

fn opens(kind: SyntaxKind, closing: SyntaxKind) -> bool {
    closing_of(kind) == Some(closing)
}

fn closing_of(kind: SyntaxKind) -> Option<SyntaxKind> {
    Some(match kind {
        LBrace => RBrace,
        LBracket => RBracket,
        LParen => RParen,
        QuoteOpen => QuoteClose,
        HeredocOpen => HeredocClose,
        InterpolationOpen | DirectiveOpen => SequenceClose,
        _ => return None,
    })
}

/// The open brackets, stored as their closing tokens.
#[derive(Default)]
struct Brackets {
    stack: Vec<SyntaxKind>,
    /// The count of each token in `stack`, so that a stray one needs no search.
    waiting: [u32; CLOSING.len()],
}

const CLOSING: [SyntaxKind; 6] =
    [RBrace, RBracket, RParen, QuoteClose, HeredocClose, SequenceClose];

impl Brackets {
    fn see(&mut self, kind: SyntaxKind) {
        if let Some(closing) = closing_of(kind) {
            self.stack.push(closing);
            self.count(closing, 1);
        } else if self.waits_for(kind) {
            // Abandon any inner brackets that are still open.
            while let Some(closed) = self.stack.pop() {
                self.count(closed, u32::MAX);
                if closed == kind {
                    break;
                }
            }
        }
    }

    fn waits_for(&self, kind: SyntaxKind) -> bool {
        CLOSING.iter().zip(self.waiting).any(|(closing, count)| *closing == kind && count > 0)
    }

    fn count(&mut self, kind: SyntaxKind, by: u32) {
        for (closing, count) in CLOSING.iter().zip(&mut self.waiting) {
            if *closing == kind {
                *count = count.wrapping_add(by);
            }
        }
    }
}
