//! The Jet lexer.
//!
//! It alternates between literal text and actions. A trim marker (`[[- `, ` -]]`) drops the
//! adjacent whitespace.

mod action;
mod number;
mod token;

use super::Delimiters;
use super::error::{Error, ErrorKind, Location};

pub(super) use number::number;
pub(super) use token::{Keyword, Token, TokenKind};

pub(super) struct Tokens {
    /// All tokens; the last is [`TokenKind::End`] or [`TokenKind::Error`].
    pub(super) list: Vec<Token>,
    /// The error for [`TokenKind::Error`].
    pub(super) error: Option<Error>,
}

/// Stops at the first error.
pub(super) fn tokens(text: &str, delimiters: &Delimiters) -> Tokens {
    let mut lexer = Lexer {
        text,
        delimiters,
        trimmed_right: format!(" -{}", delimiters.right),
        pos: 0,
        tokens: Vec::new(),
    };
    let error = lexer.run().err();
    let end = if error.is_some() { TokenKind::Error } else { TokenKind::End };
    lexer.push(end, lexer.pos, false);
    Tokens { list: lexer.tokens, error }
}

const LEFT_COMMENT: &str = "{*";
const RIGHT_COMMENT: &str = "*}";
const LEFT_TRIM: &str = "- ";
const RIGHT_TRIM: &str = " -";

struct Lexer<'a> {
    text: &'a str,
    delimiters: &'a Delimiters,
    trimmed_right: String,
    pos: usize,
    tokens: Vec<Token>,
}

impl<'a> Lexer<'a> {
    fn run(&mut self) -> Result<(), Error> {
        while self.pos < self.text.len() {
            self.text_mode()?;
        }
        Ok(())
    }

    /// Lexes literal text and the action or comment after it.
    fn text_mode(&mut self) -> Result<(), Error> {
        let start = self.pos;
        let Some(at) = self.next_mark() else {
            self.pos = self.text.len();
            self.push_text(start, self.pos);
            return Ok(());
        };
        self.pos = at;
        if !self.rest().starts_with(&self.delimiters.left) {
            self.push_text(start, at);
            return self.comment();
        }
        let begin = at + self.delimiters.left.len();
        let trims = self.text[begin..].starts_with(LEFT_TRIM);
        let text = &self.text[start..at];
        let kept = if trims { text.trim_end_matches(is_space).len() } else { text.len() };
        self.push_text(start, start + kept);
        self.pos = begin;
        self.push(TokenKind::Left, at, false);
        self.pos += if trims { LEFT_TRIM.len() } else { 0 };
        self.action()
    }

    /// Finds the next action or comment.
    fn next_mark(&self) -> Option<usize> {
        let bytes = self.text.as_bytes();
        let left = self.delimiters.left.as_bytes();
        (self.pos..bytes.len()).find(|&at| {
            let here = &bytes[at..];
            here.starts_with(left) || here.starts_with(LEFT_COMMENT.as_bytes())
        })
    }

    /// Skips a comment. CCM prints it if no left delimiter follows.
    fn comment(&mut self) -> Result<(), Error> {
        let start = self.pos;
        let begin = start + LEFT_COMMENT.len();
        let Some(length) = self.text[begin..].find(RIGHT_COMMENT) else {
            self.pos = begin;
            return Err(self.error(start, "unclosed comment").hint("close it with `*}`"));
        };
        self.pos = begin + length + RIGHT_COMMENT.len();
        Ok(())
    }

    fn rest(&self) -> &'a str {
        &self.text[self.pos..]
    }

    fn peek(&self) -> Option<char> {
        self.rest().chars().next()
    }

    fn push_text(&mut self, start: usize, end: usize) {
        if start < end {
            let location = location(start, end);
            self.tokens.push(Token { kind: TokenKind::Text, location, spaced: false });
        }
    }

    /// Adds a token from `start` to the current position.
    fn push(&mut self, kind: TokenKind, start: usize, spaced: bool) {
        self.tokens.push(Token { kind, location: location(start, self.pos), spaced });
    }

    fn error(&self, start: usize, message: impl Into<String>) -> Error {
        Error::new(ErrorKind::Syntax, location(start, self.pos), message)
    }
}

/// The casts are safe because [`super::Template::parse`] rejects sources over 4 GiB.
fn location(start: usize, end: usize) -> Location {
    Location { start: start as u32, end: end as u32 }
}

fn is_space(c: char) -> bool {
    matches!(c, ' ' | '\t' | '\r' | '\n')
}

fn is_name(c: char) -> bool {
    c == '_' || c.is_alphanumeric()
}
