//! Splits a template into tokens, and applies comments and trim markers.

use strata_value::Value;

use super::{Error, Result, literal};
use crate::jet::Delimiters;

const SPACES: [char; 4] = [' ', '\t', '\r', '\n'];

#[derive(PartialEq)]
pub(super) enum Symbol<'t> {
    Text(&'t str),
    Open,
    Close,
    /// A keyword or the name of a function.
    Word(&'t str),
    /// Without its dot.
    Field(&'t str),
    /// With its `$`.
    Variable(&'t str),
    Dot,
    Literal(Value),
    Declare,
    Assign,
    Comma,
    Pipe,
    LeftParenthesis,
    RightParenthesis,
    EndOfFile,
}

pub(super) struct Token<'t> {
    pub(super) symbol: Symbol<'t>,
    pub(super) at: usize,
    /// `.a.b` is one operand, but `.a .b` is two.
    pub(super) follows_space: bool,
}

/// The last token is [`Symbol::EndOfFile`].
pub(super) fn tokens<'t>(
    text: &'t str,
    delimiters: &Delimiters,
) -> std::result::Result<Vec<Token<'t>>, Error> {
    let (left, right) = delimiters.pair();
    let mut lexer = Lexer { length: text.len(), rest: text, left, right, tokens: Vec::new() };
    match lexer.file() {
        Ok(()) => Ok(lexer.tokens),
        Err(message) => Err(Error { at: lexer.at(), message }),
    }
}

struct Lexer<'t, 'd> {
    length: usize,
    rest: &'t str,
    left: &'d str,
    right: &'d str,
    tokens: Vec<Token<'t>>,
}

impl<'t> Lexer<'t, '_> {
    const fn at(&self) -> usize {
        self.length - self.rest.len()
    }

    fn push(&mut self, symbol: Symbol<'t>) {
        self.tokens.push(Token { symbol, at: self.at(), follows_space: false });
    }

    fn file(&mut self) -> Result<()> {
        while let Some((mut text, mut inside)) = self.rest.split_once(self.left) {
            // The marker needs its space: `{{-3}}` is a number.
            if let Some(after) = inside.strip_prefix('-').and_then(|it| it.strip_prefix(SPACES)) {
                text = text.trim_end_matches(SPACES);
                inside = after;
            }
            self.push(Symbol::Text(text));
            self.rest = inside;
            match inside.strip_prefix("/*") {
                Some(comment) => self.comment(comment)?,
                None => self.action()?,
            }
        }
        self.push(Symbol::Text(self.rest));
        self.rest = "";
        self.push(Symbol::EndOfFile);
        Ok(())
    }

    fn comment(&mut self, comment: &'t str) -> Result<()> {
        (_, self.rest) = comment.split_once("*/").ok_or("the comment has no `*/`")?;
        if self.close() { Ok(()) } else { Err(format!("expected `{}` after `*/`", self.right)) }
    }

    /// Consumes the right delimiter and its trim marker, if they come next.
    fn close(&mut self) -> bool {
        let after_marker = self.rest.strip_prefix(SPACES).and_then(|rest| rest.strip_prefix('-'));
        if let Some(rest) = after_marker.and_then(|rest| rest.strip_prefix(self.right)) {
            self.rest = rest.trim_start_matches(SPACES);
        } else if let Some(rest) = self.rest.strip_prefix(self.right) {
            self.rest = rest;
        } else {
            return false;
        }
        true
    }

    fn action(&mut self) -> Result<()> {
        self.push(Symbol::Open);
        let start = self.rest;
        let mut follows_space = false;
        loop {
            let at = self.at();
            if self.close() {
                self.tokens.push(Token { symbol: Symbol::Close, at, follows_space });
                return Ok(());
            }
            if self.rest.is_empty() {
                self.rest = start;
                return Err(format!("the action has no `{}`", self.right));
            }
            if let Some(rest) = self.rest.strip_prefix(SPACES) {
                self.rest = rest;
                follows_space = true;
                continue;
            }
            let (symbol, length) = self.symbol()?;
            self.tokens.push(Token { symbol, at, follows_space });
            self.rest = &self.rest[length..];
            follows_space = false;
        }
    }

    /// Returns the next symbol of an action, and its length.
    fn symbol(&self) -> Result<(Symbol<'t>, usize)> {
        let rest = self.rest;
        Ok(match rest.as_bytes() {
            [b':', b'=', ..] => (Symbol::Declare, 2),
            [b'=', ..] => (Symbol::Assign, 1),
            [b',', ..] => (Symbol::Comma, 1),
            [b'|', ..] => (Symbol::Pipe, 1),
            [b'(', ..] => (Symbol::LeftParenthesis, 1),
            [b')', ..] => (Symbol::RightParenthesis, 1),
            [b'"' | b'\'' | b'`', ..] => {
                let (value, length) = literal::quoted(rest)?;
                (Symbol::Literal(value), length)
            }
            [b'+' | b'-' | b'0'..=b'9', ..] | [b'.', b'0'..=b'9', ..] => {
                let (value, length) = literal::number(rest)?;
                (Symbol::Literal(value), length)
            }
            [b'$', ..] => {
                let length = 1 + self.name(&rest[1..])?.len();
                (Symbol::Variable(&rest[..length]), length)
            }
            [b'.', ..] => match self.name(&rest[1..])? {
                "" => (Symbol::Dot, 1),
                name => (Symbol::Field(name), 1 + name.len()),
            },
            _ => match self.name(rest)? {
                "" => return Err("unexpected character".into()),
                "true" => (Symbol::Literal(Value::bool(true)), 4),
                "false" => (Symbol::Literal(Value::bool(false)), 5),
                "nil" => (Symbol::Literal(Value::NULL), 3),
                name => (Symbol::Word(name), name.len()),
            },
        })
    }

    /// Returns the name at the start of `text`, which may be empty.
    fn name(&self, text: &'t str) -> Result<&'t str> {
        let after = text.trim_start_matches(literal::is_name_character);
        let may_follow = |c| SPACES.contains(&c) || ".,|:()".contains(c);
        match after.chars().next() {
            Some(c) if may_follow(c) || after.starts_with(self.right) => {}
            Some('-') => {
                return Err("a name cannot contain `-` (write `index .data \"my-key\"`)".into());
            }
            Some(c) => return Err(format!("unexpected character `{}`", c.escape_debug())),
            None => {}
        }
        Ok(&text[..text.len() - after.len()])
    }
}
