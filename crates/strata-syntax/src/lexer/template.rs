//! Lexing of literal text in quotes, heredocs and standalone templates.

use super::scan::{ENDS_PLAIN_TEXT, ENDS_QUOTED_TEXT, find};
use super::{Lexer, Mode};
use crate::SyntaxKind::{self, *};

impl Lexer<'_> {
    /// Lexes literal text or the delimiter that ends it.
    #[inline(always)]
    pub(super) fn literal(&mut self) -> SyntaxKind {
        let Some(first) = self.bytes.get(self.at).copied() else { return EndOfFile };
        if matches!(first, b'$' | b'%') && self.peek(1) == b'{' {
            return self.sequence_open(first);
        }
        match self.mode {
            Mode::Quoted => self.quoted(first),
            Mode::Heredoc { marker, len, line_start } => {
                let marker = marker as usize..(marker + len) as usize;
                self.heredoc_line(first, marker, line_start)
            }
            _ => self.bare(first),
        }
    }

    /// After an opening quote, consumes plain text and the closing quote if nothing else is between
    /// them. Returns the offset of the closing quote.
    #[inline(always)]
    pub(crate) fn plain_string(&mut self) -> Option<u32> {
        let end = find(self.bytes, self.at, ENDS_QUOTED_TEXT);
        (end > self.at && self.bytes.get(end) == Some(&b'"')).then(|| {
            self.at = end + 1;
            self.pop();
            end as u32
        })
    }

    /// Lexes `${` or `%{`, with an optional `~`.
    #[inline(always)]
    fn sequence_open(&mut self, first: u8) -> SyntaxKind {
        if let Mode::Heredoc { line_start, .. } = &mut self.mode {
            *line_start = false;
        }
        let len = 2 + usize::from(self.peek(2) == b'~');
        self.push(Mode::Sequence { braces: 0 });
        self.take(len, if first == b'$' { InterpolationOpen } else { DirectiveOpen })
    }

    /// Returns the length of `$${` or `%%{` with an optional `~`, or 0 if neither is next.
    fn escape_len(&self, sign: u8) -> usize {
        match (self.peek(1) == sign, self.peek(2), self.peek(3)) {
            (true, b'{', b'~') => 4,
            (true, b'{', _) => 3,
            _ => 0,
        }
    }

    /// Returns the token length for a lone `$` or `%` outside quotes.
    ///
    /// Go HCL includes the next character if it is the last on the line.
    fn sign_len(&self) -> usize {
        let joined = self.peek(1).is_ascii() && matches!(self.peek(2), b'\r' | b'\n');
        if joined { 2 } else { 1 }
    }

    #[inline(always)]
    fn quoted(&mut self, first: u8) -> SyntaxKind {
        match first {
            b'"' => {
                self.pop();
                self.take(1, QuoteClose)
            }
            b'\r' | b'\n' => {
                let rest = &self.bytes[self.at..];
                let len = rest.iter().take_while(|b| matches!(b, b'\r' | b'\n')).count();
                self.take(len, QuotedNewline)
            }
            b'$' | b'%' => {
                let len = self.escape_len(first).max(1);
                let unfinished = len == 1 && self.at + 1 == self.bytes.len();
                self.take(len, if unfinished { Invalid } else { QuotedText })
            }
            _ => self.quoted_text(),
        }
    }

    /// Lexes up to an unescaped quote, `$` or `%`, or up to a newline.
    #[inline(always)]
    fn quoted_text(&mut self) -> SyntaxKind {
        let start = self.at;
        self.unusual = false;
        loop {
            self.at = find(self.bytes, self.at, ENDS_QUOTED_TEXT);
            match self.bytes.get(self.at..) {
                // Skipping one byte is enough, as continuation bytes are never ASCII.
                Some([b'\\', next, ..]) if !matches!(next, b'\r' | b'\n') => self.at += 2,
                _ => break,
            }
            self.unusual = true;
        }
        if self.at == start { self.take(1, Invalid) } else { QuotedText }
    }

    /// Lexes the rest of a heredoc line, or the closing marker.
    fn heredoc_line(
        &mut self,
        first: u8,
        marker: std::ops::Range<usize>,
        line_start: bool,
    ) -> SyntaxKind {
        if matches!(first, b'$' | b'%') {
            return self.heredoc_sign(first);
        }
        let content = find(self.bytes, self.at, ENDS_PLAIN_TEXT) - self.at;
        let rest = &self.bytes[self.at..];
        let newline = line_end(rest, content);
        if newline == 0 {
            self.set_line_start(false);
            // As in Go HCL, a lone carriage return makes the rest of the input invalid.
            let is_stray = content == 0;
            return if is_stray {
                self.take(rest.len(), Invalid)
            } else {
                self.take(content, PlainText)
            };
        }
        if line_start && self.text[self.at..self.at + content].trim() == &self.text[marker] {
            self.pop();
            // Leave the newline after the marker, which ends the enclosing item.
            return self.take(content, HeredocClose);
        }
        self.set_line_start(true);
        self.take(content + newline, PlainText)
    }

    fn heredoc_sign(&mut self, first: u8) -> SyntaxKind {
        let escape = self.escape_len(first);
        if escape == 0 {
            self.set_line_start(false);
            let unfinished = self.at + 1 == self.bytes.len();
            let kind = if unfinished { Invalid } else { PlainText };
            return self.take(self.sign_len(), kind);
        }
        let end = line_end(&self.bytes[self.at..], escape);
        self.set_line_start(end > 0);
        self.take(escape + end, PlainText)
    }

    fn set_line_start(&mut self, value: bool) {
        if let Mode::Heredoc { line_start, .. } = &mut self.mode {
            *line_start = value;
        }
    }

    fn bare(&mut self, first: u8) -> SyntaxKind {
        if let Some(mark) = self.leading_mark() {
            return mark;
        }
        let rest = &self.bytes[self.at..];
        if matches!(first, b'$' | b'%') {
            let len = match self.escape_len(first) {
                0 => self.sign_len(),
                escape => escape + line_end(rest, escape),
            };
            return self.take(len, PlainText);
        }
        let content = find(rest, 0, ENDS_PLAIN_TEXT);
        match content + line_end(rest, content) {
            // As in Go HCL, the rest of the input after a lone carriage return becomes one token.
            0 => self.take(rest.len(), PlainText),
            len => self.take(len, PlainText),
        }
    }
}

/// Returns the length of the line ending at `at`, or 0.
fn line_end(text: &[u8], at: usize) -> usize {
    match text.get(at..) {
        Some([b'\n', ..]) => 1,
        Some([b'\r', b'\n', ..]) => 2,
        _ => 0,
    }
}
