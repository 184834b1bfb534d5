//! The recursive-descent Jet parser.

mod action;
mod control;
mod expression;
mod operand;

use std::collections::HashMap;

use strata_value::Key;

use super::Delimiters;
use super::ast::{Block, List};
use super::error::{Error, ErrorKind, Location, Result};
use super::lexer::{Keyword, Token, TokenKind, tokens};
use super::limits::MAX_NESTING;

#[derive(Debug)]
pub(super) struct Parsed {
    pub(super) list: List,
    /// The last definition of a name wins.
    pub(super) blocks: HashMap<Key, Block>,
}

pub(super) fn parse(text: &str, delimiters: &Delimiters) -> Result<Parsed> {
    let tokens = tokens(text, delimiters);
    let mut parser = Parser {
        text,
        delimiters,
        tokens: tokens.list,
        error: tokens.error,
        at: 0,
        nesting: 0,
        blocks: HashMap::new(),
    };
    let list = parser.template()?;
    Ok(Parsed { list, blocks: parser.blocks })
}

struct Parser<'a> {
    text: &'a str,
    delimiters: &'a Delimiters,
    tokens: Vec<Token>,
    /// The lexer's error, reported when the parser reaches it.
    error: Option<Error>,
    at: usize,
    nesting: u32,
    blocks: HashMap<Key, Block>,
}

impl<'a> Parser<'a> {
    fn peek(&self) -> Token {
        self.tokens[self.at]
    }

    fn next(&mut self) -> Token {
        let token = self.peek();
        // Stay on the final token.
        self.at = (self.at + 1).min(self.tokens.len() - 1);
        token
    }

    fn take(&mut self, kind: TokenKind) -> Option<Token> {
        (self.peek().kind == kind).then(|| self.next())
    }

    fn expect(&mut self, kind: TokenKind, expected: &str) -> Result<Token> {
        self.take(kind).ok_or_else(|| self.unexpected(expected))
    }

    fn expect_right(&mut self) -> Result<Token> {
        self.take(TokenKind::Right).ok_or_else(|| {
            let expected = format!("`{}`", self.delimiters.right);
            self.unexpected(&expected)
        })
    }

    fn text_of(&self, token: Token) -> &'a str {
        &self.text[token.location.range()]
    }

    fn key_of(&self, token: Token) -> Key {
        Key::new(self.text_of(token))
    }

    fn unexpected(&mut self, expected: &str) -> Error {
        let token = self.peek();
        let found = match token.kind {
            TokenKind::Error => {
                if let Some(error) = self.error.take() {
                    return error;
                }
                "an invalid token".to_owned()
            }
            TokenKind::End => "the end of the template".to_owned(),
            TokenKind::Text => "text".to_owned(),
            TokenKind::Keyword(Keyword::Extends | Keyword::Import) => {
                let message = format!("`{}` must be the first action", self.text_of(token));
                return syntax(token.location, message);
            }
            _ => format!("`{}`", self.text_of(token)),
        };
        syntax(token.location, format!("expected {expected}, found {found}"))
    }

    fn nested<T>(&mut self, parse: impl FnOnce(&mut Self) -> Result<T>) -> Result<T> {
        if self.nesting == MAX_NESTING {
            let message = format!("the template is nested more than {MAX_NESTING} levels deep");
            return Err(Error::new(ErrorKind::Nesting, self.peek().location, message)
                .hint("move the inner part into a block"));
        }
        self.nesting += 1;
        let result = parse(self);
        self.nesting -= 1;
        result
    }
}

fn syntax(location: Location, message: impl Into<String>) -> Error {
    Error::new(ErrorKind::Syntax, location, message)
}
