//! Collections, numbers, keywords and whitespace.

use std::borrow::Cow;

use super::{Builder, ErrorKind, Extensions, SyntaxError, parse_string};
use crate::{Entry, Key, Value};

/// Parses one JSON value, stopping at the first error.
///
/// The parser does not recurse, so `max_depth` only has to protect the code that uses the value.
pub fn parse<B: Builder>(
    text: &str,
    extensions: Extensions,
    max_depth: usize,
    builder: &mut B,
) -> Result<Value, B::Error> {
    Parser { text, at: 0, extensions, max_depth, builder }.document()
}

struct Parser<'t, 'b, B> {
    text: &'t str,
    at: usize,
    extensions: Extensions,
    max_depth: usize,
    builder: &'b mut B,
}

/// A collection whose closing bracket is still to come.
struct Open {
    start: usize,
    content: Content,
}

enum Content {
    Array(Vec<Value>),
    /// `key` belongs to the value being parsed.
    Object {
        entries: Vec<Entry>,
        key: Key,
        key_at: usize,
    },
}

impl<'t, B: Builder> Parser<'t, '_, B> {
    fn document(&mut self) -> Result<Value, B::Error> {
        self.whitespace()?;
        if self.peek().is_none() {
            return Err(self.error(ErrorKind::Empty));
        }
        let mut stack = Vec::new();
        loop {
            let Some(mut value) = self.value(&mut stack)? else { continue };
            loop {
                self.whitespace()?;
                let Some(open) = stack.last_mut() else { return self.end().map(|()| value) };
                let is_closed = self.append(open, value)?;
                let Some(Open { start, content }) = stack.pop_if(|_| is_closed) else { break };
                let collection = match content {
                    Content::Array(elements) => self.builder.array(elements),
                    Content::Object { entries, .. } => self.builder.object(entries)?,
                };
                value = collection.at(self.builder.origin(start));
            }
        }
    }

    fn end(&self) -> Result<(), B::Error> {
        match self.peek() {
            None => Ok(()),
            Some(b']' | b'}') if self.extensions.trailing_bracket => Ok(()),
            Some(_) => Err(self.error(ErrorKind::TrailingContent)),
        }
    }

    /// Returns a scalar or an empty collection. Any other collection is pushed on `stack` instead.
    fn value(&mut self, stack: &mut Vec<Open>) -> Result<Option<Value>, B::Error> {
        let start = self.at;
        self.builder.on_value(start)?;
        let value = match self.peek() {
            Some(b'"') => {
                let content = self.string()?;
                self.builder.string(&content)
            }
            Some(b'[') => {
                self.enter(stack.len())?;
                if !self.eat(b']') {
                    stack.push(Open { start, content: Content::Array(Vec::new()) });
                    return Ok(None);
                }
                self.builder.array(Vec::new())
            }
            Some(b'{') => {
                self.enter(stack.len())?;
                if !self.eat(b'}') {
                    let (key, key_at) = self.key()?;
                    let content = Content::Object { entries: Vec::new(), key, key_at };
                    stack.push(Open { start, content });
                    return Ok(None);
                }
                self.builder.object(Vec::new())?
            }
            Some(b'-' | b'0'..=b'9') => self.number()?,
            Some(b't') => self.keyword("true", Value::bool(true))?,
            Some(b'f') => self.keyword("false", Value::bool(false))?,
            Some(b'n') => self.keyword("null", Value::NULL)?,
            Some(_) => return Err(self.error(ErrorKind::ExpectedValue)),
            None => return Err(self.error(ErrorKind::UnexpectedEnd)),
        };
        Ok(Some(value.at(self.builder.origin(start))))
    }

    fn enter(&mut self, depth: usize) -> Result<(), B::Error> {
        if depth >= self.max_depth {
            return Err(self.error(ErrorKind::TooDeep));
        }
        self.at += 1;
        self.whitespace()
    }

    /// Adds `value` and advances to the next one. Returns `true` if the collection ends instead.
    fn append(&mut self, open: &mut Open, value: Value) -> Result<bool, B::Error> {
        let (close, no_separator) = match &mut open.content {
            Content::Array(elements) => {
                elements.push(value);
                (b']', ErrorKind::ExpectedArraySeparator)
            }
            Content::Object { entries, key, key_at } => {
                entries.push(Entry { key: *key, key_origin: self.builder.origin(*key_at), value });
                (b'}', ErrorKind::ExpectedObjectSeparator)
            }
        };
        if self.eat(close) {
            return Ok(true);
        }
        let comma = self.at;
        if !self.eat(b',') {
            return Err(self.error_in(open.start, no_separator));
        }
        self.whitespace()?;
        if self.eat(close) {
            if !self.extensions.trailing_commas {
                return Err(self.builder.error(ErrorKind::TrailingComma.at(comma)));
            }
            return Ok(true);
        }
        if let Content::Object { key, key_at, .. } = &mut open.content {
            (*key, *key_at) = self.key()?;
        }
        Ok(false)
    }

    fn key(&mut self) -> Result<(Key, usize), B::Error> {
        let start = self.at;
        if self.peek() != Some(b'"') {
            return Err(self.error(ErrorKind::ExpectedKey));
        }
        let content = self.string()?;
        let key = self.builder.key(&content, start);
        self.whitespace()?;
        if !self.eat(b':') {
            return Err(self.error(ErrorKind::ExpectedColon));
        }
        self.whitespace()?;
        Ok((key, start))
    }

    fn string(&mut self) -> Result<Cow<'t, str>, B::Error> {
        let (content, end) = parse_string(self.text, self.at, self.extensions)
            .map_err(|error| self.builder.error(error))?;
        self.at = end;
        Ok(content)
    }

    fn keyword(&mut self, word: &str, value: Value) -> Result<Value, B::Error> {
        if !self.text.as_bytes()[self.at..].starts_with(word.as_bytes()) {
            return Err(self.error(ErrorKind::ExpectedValue));
        }
        self.at += word.len();
        Ok(value)
    }

    fn number(&mut self) -> Result<Value, B::Error> {
        let start = self.at;
        self.eat(b'-');
        let first = self.peek();
        if self.digits(start, ErrorKind::MissingInteger)? > 1 && first == Some(b'0') {
            return Err(self.builder.error(ErrorKind::LeadingZero.at(start)));
        }
        let integer_end = self.at;
        if self.eat(b'.') {
            self.digits(start, ErrorKind::MissingFraction)?;
        }
        if self.eat(b'e') || self.eat(b'E') {
            let _sign = self.eat(b'+') || self.eat(b'-');
            self.digits(start, ErrorKind::MissingExponent)?;
        }
        self.builder.number(&self.text[start..self.at], self.at == integer_end, start)
    }

    fn digits(&mut self, start: usize, missing: ErrorKind) -> Result<usize, B::Error> {
        let rest = &self.text.as_bytes()[self.at..];
        let count = rest.iter().take_while(|b| b.is_ascii_digit()).count();
        self.at += count;
        if count == 0 { Err(self.error_in(start, missing)) } else { Ok(count) }
    }

    #[inline]
    fn whitespace(&mut self) -> Result<(), B::Error> {
        loop {
            match self.peek() {
                Some(b' ' | b'\n' | b'\r' | b'\t') => self.at += 1,
                Some(b'/') if self.extensions.comments => self.comment()?,
                _ => return Ok(()),
            }
        }
    }

    #[cold]
    fn comment(&mut self) -> Result<(), B::Error> {
        let (start, rest) = (self.at, &self.text[self.at..]);
        self.at += if rest.starts_with("//") {
            let line = rest.split_once('\n').map_or(rest, |(line, _)| line);
            line.trim_suffix('\r').len()
        } else if let Some(body) = rest.strip_prefix("/*") {
            body.find("*/").ok_or_else(|| self.error(ErrorKind::UnclosedComment))? + "/**/".len()
        } else {
            return Err(self.error(ErrorKind::StraySlash));
        };
        self.builder.on_comment(start..self.at)
    }

    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    fn eat(&mut self, byte: u8) -> bool {
        let found = self.peek() == Some(byte);
        self.at += usize::from(found);
        found
    }

    fn error(&self, kind: ErrorKind) -> B::Error {
        self.error_in(self.at, kind)
    }

    #[cold]
    fn error_in(&self, context: usize, kind: ErrorKind) -> B::Error {
        self.builder.error(SyntaxError { kind, offset: self.at, context })
    }
}
