//! The lexer.

mod escape;
pub(crate) mod number;

use std::ops::Range;

use crate::{ExprError, Stage};

#[derive(Clone, Debug)]
pub(crate) struct Token {
    pub(crate) kind: TokenKind,
    pub(crate) range: Range<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum TokenKind {
    /// A name or a literal keyword such as `true` or `nil`.
    Identifier,
    Number,
    String(String),
    Bytes(Vec<u8>),
    /// A symbol or a keyword operator.
    Operator,
    Bracket,
    End,
}

/// Keywords that are lexed as operators instead of names.
const WORDS: [&str; 10] =
    ["in", "or", "and", "not", "matches", "contains", "startsWith", "endsWith", "let", "if"];

/// Tokenizes an expression. The last token is always [`TokenKind::End`].
pub(crate) fn tokens(text: &str) -> Result<Vec<Token>, ExprError> {
    let mut lexer = Lexer { text, at: 0, tokens: Vec::with_capacity(text.len() / 3 + 1) };
    while lexer.token()? {}
    lexer.push(TokenKind::End, text.len());
    Ok(lexer.tokens)
}

pub(crate) struct Lexer<'t> {
    text: &'t str,
    at: usize,
    tokens: Vec<Token>,
}

impl<'t> Lexer<'t> {
    fn rest(&self) -> &'t str {
        &self.text[self.at..]
    }

    fn peek(&self) -> Option<char> {
        self.rest().chars().next()
    }

    fn accept(&mut self, any_of: &str) -> bool {
        let found = self.peek().filter(|c| any_of.contains(*c));
        self.at += found.map_or(0, char::len_utf8);
        found.is_some()
    }

    fn accept_while(&mut self, mut is: impl FnMut(char) -> bool) {
        let rest = self.rest();
        self.at += rest.find(|c| !is(c)).unwrap_or(rest.len());
    }

    fn push(&mut self, kind: TokenKind, start: usize) {
        self.tokens.push(Token { kind, range: start..self.at });
    }

    fn error(&self, start: usize, message: impl Into<String>) -> ExprError {
        ExprError::new(Stage::Syntax, start..self.at.max(start), message)
    }

    /// Consumes a token, whitespace or a comment. Returns `false` at the end of the input.
    fn token(&mut self) -> Result<bool, ExprError> {
        let start = self.at;
        let Some(c) = self.peek() else { return Ok(false) };
        let next = self.rest()[c.len_utf8()..].chars().next();
        match c {
            _ if c.is_whitespace() => self.accept_while(char::is_whitespace),
            '\'' | '"' => {
                let content = self.quoted(c)?;
                let text = escape::text(content, c).map_err(|reason| self.error(start, reason))?;
                self.push(TokenKind::String(text), start);
            }
            '`' => self.raw()?,
            'b' | 'B' if matches!(next, Some('\'' | '"')) => {
                self.at += 1;
                let quote = next.unwrap_or('"');
                let content = self.quoted(quote)?;
                let bytes =
                    escape::bytes(content, quote).map_err(|reason| self.error(start, reason))?;
                self.push(TokenKind::Bytes(bytes), start);
            }
            '0'..='9' => self.number(start)?,
            '.' if next.is_some_and(|c| c.is_ascii_digit()) => {
                self.at += 1;
                self.number(start)?;
            }
            '/' if next == Some('/') => self.accept_while(|c| c != '\n'),
            '/' if next == Some('*') => self.block_comment()?,
            '#' => {
                self.at += 1;
                self.accept("#");
                self.push(TokenKind::Operator, start);
            }
            '(' | '[' | '{' | ')' | ']' | '}' => {
                self.at += 1;
                self.push(TokenKind::Bracket, start);
            }
            _ if is_word(c) => {
                self.accept_while(is_word);
                let word = &self.text[start..self.at];
                let operator = WORDS.contains(&word) || word == "else";
                self.push(
                    if operator { TokenKind::Operator } else { TokenKind::Identifier },
                    start,
                );
            }
            _ => self.sign(c)?,
        }
        Ok(true)
    }

    /// Consumes a symbolic operator.
    fn sign(&mut self, c: char) -> Result<(), ExprError> {
        let start = self.at;
        self.at += c.len_utf8();
        match c {
            '?' => self.accept(".?"),
            '|' => self.accept("|"),
            ':' => self.accept(":"),
            '.' => self.accept("."),
            '&' | '!' | '=' | '*' | '<' | '>' => self.accept("&=*"),
            ',' | ';' | '%' | '+' | '-' | '^' | '/' => false,
            _ => return Err(self.error(start, format!("unexpected character `{c}`"))),
        };
        self.push(TokenKind::Operator, start);
        Ok(())
    }

    /// Consumes a quoted string and returns its content, still escaped.
    fn quoted(&mut self, quote: char) -> Result<&'t str, ExprError> {
        let open = self.at;
        self.at += 1;
        let start = self.at;
        let mut escaped = false;
        for (at, c) in self.rest().char_indices() {
            match c {
                '\n' => break,
                _ if escaped => escaped = false,
                '\\' => escaped = true,
                _ if c == quote => {
                    self.at = start + at + 1;
                    return Ok(&self.text[start..start + at]);
                }
                _ => {}
            }
        }
        let hint = "close the string on the same line, or use backticks for a multi-line string";
        self.at = start;
        self.accept_while(|c| c != '\n');
        Err(self.error(open, format!("unterminated string: missing closing {quote}")).hint(hint))
    }

    /// Consumes a string in backticks. A doubled backtick is a literal one.
    fn raw(&mut self) -> Result<(), ExprError> {
        let start = self.at;
        self.at += 1;
        let mut content = String::new();
        loop {
            let rest = self.rest();
            let Some(end) = rest.find('`') else {
                self.at = self.text.len();
                return Err(self.error(start, "unterminated string: missing closing backtick"));
            };
            content.push_str(&rest[..end]);
            self.at += end + 1;
            if !self.accept("`") {
                break;
            }
            content.push('`');
        }
        self.push(TokenKind::String(content), start);
        Ok(())
    }

    fn block_comment(&mut self) -> Result<(), ExprError> {
        let start = self.at;
        let Some(end) = self.rest()[2..].find("*/") else {
            return Err(self.error(start, "unterminated comment: missing `*/`"));
        };
        self.at += end + 4;
        Ok(())
    }
}

pub(crate) fn is_word(c: char) -> bool {
    c == '_' || c == '$' || c.is_alphanumeric()
}
