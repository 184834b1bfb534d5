//! Operands and postfix steps.

use strata_go::strconv::{self, Unquoted};
use strata_value::{Key, Value};

use super::{Keyword, Parser, Result, Token, TokenKind, syntax};
use crate::jet::ast::{Expression, Kind, Step};
use crate::jet::lexer::number;

impl Parser<'_> {
    /// Parses a term followed by fields, indices, slices and calls.
    pub(super) fn operand(&mut self) -> Result<Expression> {
        let term = self.term()?;
        let mut steps = Vec::new();
        loop {
            self.fields(&term, &mut steps)?;
            let may_continue = match steps.last() {
                None => takes_steps(&term.kind),
                Some(step) => !matches!(step, Step::Slice { .. }),
            };
            match self.peek().kind {
                TokenKind::LeftParen if may_continue => {
                    let open = self.next();
                    let arguments = self.arguments()?;
                    let close = self.expect(TokenKind::RightParen, "`,` or `)`")?;
                    steps.push(Step::Call(arguments, open.location.to(close.location)));
                }
                TokenKind::LeftBracket if may_continue => steps.push(self.index_or_slice()?),
                _ => break,
            }
        }
        let Some(last) = steps.last() else { return Ok(term) };
        let location = term.location.to(last.location());
        Ok(Expression { location, kind: join(term, steps) })
    }

    /// Parses `.a.b`. No whitespace may precede the first field.
    fn fields(&mut self, term: &Expression, steps: &mut Vec<Step>) -> Result<()> {
        if self.peek().spaced {
            return Ok(());
        }
        let strict = steps.is_empty() && is_field_of_context(&term.kind);
        while let Some(token) = self.take(TokenKind::Field) {
            if steps.is_empty() && matches!(term.kind, Kind::Nil | Kind::Literal(_)) {
                return Err(syntax(token.location, "a literal has no fields"));
            }
            steps.push(self.field(token, strict));
        }
        Ok(())
    }

    fn field(&self, token: Token, strict: bool) -> Step {
        let name = Key::new(&self.text_of(token)[1..]);
        Step::Field { name, strict, location: token.location }
    }

    fn index_or_slice(&mut self) -> Result<Step> {
        let open = self.next();
        let from = match self.peek().kind {
            TokenKind::Colon => None,
            _ => Some(self.expression()?),
        };
        let from = match (self.take(TokenKind::Colon), from) {
            (None, Some(index)) => {
                self.expect_bracket()?;
                return Ok(Step::Index(index));
            }
            (_, from) => from,
        };
        let to = match self.peek().kind {
            TokenKind::RightBracket => None,
            _ => Some(self.expression()?),
        };
        let close = self.expect_bracket()?;
        Ok(Step::Slice { from, to, location: open.location.to(close.location) })
    }

    fn expect_bracket(&mut self) -> Result<Token> {
        let found = self.peek();
        self.take(TokenKind::RightBracket).ok_or_else(|| {
            let error = self.unexpected("`]`");
            match found.kind {
                TokenKind::Right if self.delimiters.right.starts_with(']') => {
                    error.hint("put a space between the two `]`")
                }
                TokenKind::Number => error.hint("put a space after the operator"),
                _ => error,
            }
        })
    }

    fn term(&mut self) -> Result<Expression> {
        let token = self.peek();
        let text = self.text_of(token);
        let kind = match token.kind {
            TokenKind::Identifier if text == "." => Kind::Context,
            TokenKind::Identifier => Kind::Name(Key::new(text)),
            TokenKind::Underscore => Kind::Underscore,
            TokenKind::Keyword(Keyword::Nil) => Kind::Nil,
            TokenKind::True | TokenKind::False => {
                Kind::Literal(Value::bool(token.kind == TokenKind::True))
            }
            TokenKind::Number => {
                let number = number(text).map_err(|reason| {
                    syntax(token.location, format!("invalid number `{text}`: {reason}"))
                })?;
                Kind::Literal(Value::float(number))
            }
            TokenKind::Character => {
                let c = character(text).map_err(|reason| syntax(token.location, reason))?;
                Kind::Literal(Value::float(f64::from(u32::from(c))))
            }
            TokenKind::String => {
                let text = unquote(text).map_err(|reason| syntax(token.location, reason))?;
                Kind::Literal(Value::string(text))
            }
            // As in Go, raw strings drop carriage returns.
            TokenKind::RawString => {
                Kind::Literal(Value::string(text[1..text.len() - 1].replace('\r', "")))
            }
            TokenKind::Field => {
                self.next();
                let step = self.field(token, true);
                let context = Expression { location: token.location, kind: Kind::Context };
                let kind = Kind::Steps(Box::new(context), vec![step]);
                return Ok(Expression { location: token.location, kind });
            }
            TokenKind::LeftParen => {
                self.next();
                let inner = self.expression()?;
                self.expect(TokenKind::RightParen, "`)`")?;
                return Ok(inner);
            }
            _ => return Err(self.unexpected("a value")),
        };
        self.next();
        Ok(Expression { location: token.location, kind })
    }
}

/// Whether the term can be called or indexed.
fn takes_steps(term: &Kind) -> bool {
    match term {
        Kind::Name(_) | Kind::Context => true,
        Kind::Steps(_, steps) => !matches!(steps.last(), Some(Step::Slice { .. })),
        _ => false,
    }
}

fn is_field_of_context(term: &Kind) -> bool {
    let all_strict =
        |steps: &[Step]| steps.iter().all(|step| matches!(step, Step::Field { strict: true, .. }));
    matches!(term, Kind::Steps(_, steps) if all_strict(steps))
}

/// Appends to the term's own steps, which keeps the tree flat.
fn join(term: Expression, mut steps: Vec<Step>) -> Kind {
    match term.kind {
        Kind::Steps(base, mut own) => {
            own.append(&mut steps);
            Kind::Steps(base, own)
        }
        kind => Kind::Steps(Box::new(Expression { location: term.location, kind }), steps),
    }
}

fn unquote(literal: &str) -> std::result::Result<String, String> {
    let bytes = strconv::unquote(&literal[1..literal.len() - 1]).map_err(|e| e.to_string())?;
    String::from_utf8(bytes).map_err(|_| "the string is not valid UTF-8".to_owned())
}

fn character(literal: &str) -> std::result::Result<char, String> {
    let content = &literal[1..literal.len() - 1];
    match strconv::unquote_char(content, '\'') {
        Ok((Unquoted::Char(c), "")) => Ok(c),
        Ok((Unquoted::Byte(byte), "")) => Ok(char::from(byte)),
        Err(error) if !content.is_empty() => Err(error.to_string()),
        _ => Err("single quotes hold one character; use double quotes for a string".to_owned()),
    }
}
