//! The HOCON parser.

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_value::Value;

use super::lexer::{Kind as T, Token};
use super::path;
use super::tree::{Kind, Object, Text, Unresolved};
use super::{SYNTAX, error};
use crate::limits::Budget;
use crate::source::{ReadError, Source};

mod fields;

pub(super) struct Parsed {
    pub(super) root: Unresolved,
    pub(super) warnings: Diagnostics,
}

pub(super) fn parse(
    tokens: &[Token<'_>],
    source: Source<'_>,
    budget: &mut Budget,
) -> Result<Parsed, ReadError> {
    let mut parser =
        Parser { tokens, at: 0, source, budget, depth: 0, lists: 0, warnings: Diagnostics::new() };
    let root = parser.root()?;
    Ok(Parsed { root, warnings: parser.warnings })
}

struct Parser<'p, 't> {
    tokens: &'p [Token<'t>],
    at: usize,
    source: Source<'t>,
    budget: &'p mut Budget,
    depth: usize,
    /// How many lists are open.
    lists: usize,
    warnings: Diagnostics,
}

impl<'p, 't> Parser<'p, 't> {
    fn token(&self) -> &'p Token<'t> {
        &self.tokens[self.at.min(self.tokens.len() - 1)]
    }

    fn kind(&self) -> &'p T<'t> {
        &self.token().kind
    }

    fn skip_newlines(&mut self) {
        while matches!(self.kind(), T::Newline) {
            self.at += 1;
        }
    }

    #[cold]
    fn unexpected(&self, expected: &str, hint: &str) -> ReadError {
        let token = self.token();
        let found = match token.kind {
            T::End => "the end of the file".to_owned(),
            T::Newline => "the end of the line".to_owned(),
            _ => format!("`{}`", &self.source.text()[token.start..token.end]),
        };
        let message = format!("expected {expected}, found {found}");
        error(SYNTAX, token.start..token.end, message, hint, self.source)
    }

    /// The root object's braces are optional.
    fn root(&mut self) -> Result<Unresolved, ReadError> {
        self.skip_newlines();
        let at = self.token().start;
        let object = match self.kind() {
            T::OpenBracket => {
                return Err(self
                    .unexpected("a key", "the top level must be a map: put the list under a key"));
            }
            T::OpenBrace => {
                self.at += 1;
                let object = self.object(Some(at))?;
                self.skip_newlines();
                object
            }
            _ => self.object(None)?,
        };
        if !matches!(self.kind(), T::End) {
            return Err(
                self.unexpected("the end of the file", "remove everything after the closing brace")
            );
        }
        let is_open = object.fields.iter().any(|f| f.layers.iter().any(|l| l.is_open));
        Ok(Unresolved { kind: Kind::Object(object), at, is_open })
    }

    /// Parses fields up to the closing brace or the end of the file.
    fn object(&mut self, open: Option<usize>) -> Result<Object, ReadError> {
        let mut object = Object::default();
        loop {
            self.skip_newlines();
            match self.kind() {
                T::CloseBrace if open.is_some() => {
                    self.at += 1;
                    return Ok(object);
                }
                T::End if open.is_none() => return Ok(object),
                T::Unquoted("include") => self.include()?,
                _ => self.field(&mut object)?,
            }
            if self.separator() {
                continue;
            }
            match (self.kind(), open) {
                (T::CloseBrace, Some(_)) | (T::End, None) => {}
                (T::End, Some(open)) => return Err(self.unclosed("map", '}', open)),
                _ => {
                    let hint = "start a new line or add `,`; put values with special characters in double quotes";
                    return Err(self.unexpected("`,`, a new line or `}`", hint));
                }
            }
        }
    }

    #[cold]
    fn unclosed(&self, what: &str, close: char, open: usize) -> ReadError {
        Diagnostic::error(SYNTAX, format!("the {what} is never closed"))
            .at(self.source.span(open..open + 1), "opened here")
            .hint(format!(
                "add `{close}` where the {what} ends; it was opened on line {}",
                self.source.line(open)
            ))
            .into()
    }

    /// Skips line breaks and at most one comma. Returns whether it skipped anything.
    fn separator(&mut self) -> bool {
        let before = self.at;
        self.skip_newlines();
        if matches!(self.kind(), T::Comma) {
            self.at += 1;
            return true;
        }
        self.at > before
    }

    /// Skips line breaks, then parses a value or a concatenation on one line.
    fn value(&mut self) -> Result<Unresolved, ReadError> {
        self.skip_newlines();
        let first = self.single()?;
        let mut nodes = vec![first];
        while matches!(
            self.kind(),
            T::Quoted(_)
                | T::Literal(..)
                | T::Unquoted(_)
                | T::Space(_)
                | T::Substitution { .. }
                | T::OpenBrace
                | T::OpenBracket
        ) {
            nodes.push(self.single()?);
        }
        if nodes.len() == 1 {
            return Ok(nodes.swap_remove(0));
        }
        let (at, is_open) = (nodes[0].at, nodes.iter().any(|n| n.is_open));
        Ok(Unresolved { kind: Kind::Concat(nodes), at, is_open })
    }

    fn single(&mut self) -> Result<Unresolved, ReadError> {
        let token = self.token();
        let at = token.start;
        self.budget.count(1, at, self.source)?;
        let text = |text: &str, own| Kind::Scalar(Value::string(text), own);
        let kind = match &token.kind {
            T::Quoted(quoted) => text(quoted, Text::Own),
            T::Unquoted(unquoted) => text(unquoted, Text::Own),
            T::Space(space) => text(space, Text::Space),
            T::Literal(value, written) => {
                Kind::Scalar(value.clone(), Text::Written((*written).into()))
            }
            T::Substitution { optional, path } => {
                let parts = path::of(path, token.start..token.end, self.source)?;
                let path = parts.into_iter().map(|part| part.key).collect();
                Kind::Reference { path, optional: *optional }
            }
            T::OpenBrace | T::OpenBracket => return self.collection(),
            _ => {
                let hint = "add a value; put strings with special characters in double quotes";
                return Err(self.unexpected("a value", hint));
            }
        };
        self.at += 1;
        let is_open = matches!(kind, Kind::Reference { .. });
        Ok(Unresolved { kind, at, is_open })
    }

    fn collection(&mut self) -> Result<Unresolved, ReadError> {
        let at = self.token().start;
        let is_list = matches!(self.kind(), T::OpenBracket);
        self.depth += 1;
        self.budget.depth(self.depth, at, self.source)?;
        self.at += 1;
        let (kind, is_open) = if is_list {
            let elements = self.list(at)?;
            let is_open = elements.iter().any(|e| e.is_open);
            (Kind::List(elements), is_open)
        } else {
            let object = self.object(Some(at))?;
            let is_open = object.fields.iter().any(|f| f.layers.iter().any(|l| l.is_open));
            (Kind::Object(object), is_open)
        };
        self.depth -= 1;
        Ok(Unresolved { kind, at, is_open })
    }

    fn list(&mut self, open: usize) -> Result<Vec<Unresolved>, ReadError> {
        let mut elements = Vec::new();
        self.lists += 1;
        loop {
            self.skip_newlines();
            match self.kind() {
                T::CloseBracket => break,
                T::End => return Err(self.unclosed("list", ']', open)),
                _ => elements.push(self.value()?),
            }
            if !self.separator() && !matches!(self.kind(), T::CloseBracket | T::End) {
                let hint = "add `,` between the elements; put strings with special characters in double quotes";
                return Err(self.unexpected("`,`, a new line or `]`", hint));
            }
        }
        self.lists -= 1;
        self.at += 1;
        Ok(elements)
    }
}
