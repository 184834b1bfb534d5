//! Statement lists and control flow.

use super::{Error, ErrorKind, Keyword, Location, Parser, Result, TokenKind, syntax};
use crate::jet::ast::{Branch, Catch, Expression, List, Range, RangeVariables, Set, Statement};

/// The keyword that ends a statement list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Closing {
    End,
    Else,
    Content,
    Catch,
}

impl Closing {
    const fn of(keyword: Keyword) -> Option<Self> {
        Some(match keyword {
            Keyword::End => Self::End,
            Keyword::Else => Self::Else,
            Keyword::Content => Self::Content,
            Keyword::Catch => Self::Catch,
            _ => return None,
        })
    }

    const fn name(self) -> &'static str {
        match self {
            Self::End => "end",
            Self::Else => "else",
            Self::Content => "content",
            Self::Catch => "catch",
        }
    }
}

impl Parser<'_> {
    /// Parses a whole template. Like Jet, drops whitespace before the first action.
    pub(super) fn template(&mut self) -> Result<List> {
        while self.peek().kind == TokenKind::Text && self.text_of(self.peek()).trim().is_empty() {
            self.next();
        }
        if let Some(first) = self.tokens.get(self.at + 1)
            && self.peek().kind == TokenKind::Left
            && let TokenKind::Keyword(Keyword::Extends | Keyword::Import) = first.kind
        {
            let message = format!("`{}` is not supported", self.text_of(*first));
            return Err(Error::new(ErrorKind::NoTemplates, first.location, message)
                .hint("define the blocks in this template"));
        }
        let mut list = List::new();
        while self.peek().kind != TokenKind::End {
            match self.statement()? {
                Ok(statement) => list.push(statement),
                Err((closing, location)) => {
                    return Err(syntax(location, format!("unmatched `{}`", closing.name())));
                }
            }
        }
        Ok(list)
    }

    /// Parses statements up to one of `until`. `open` is the location of the opening keyword.
    pub(super) fn list(&mut self, open: Location, until: &[Closing]) -> Result<(List, Closing)> {
        self.nested(|parser| {
            let mut list = List::new();
            loop {
                if parser.peek().kind == TokenKind::End {
                    let name = &parser.text[open.range()];
                    let (left, right) = (&parser.delimiters.left, &parser.delimiters.right);
                    return Err(syntax(open, format!("unclosed `{name}`"))
                        .hint(format!("close it with `{left} end {right}`")));
                }
                match parser.statement()? {
                    Ok(statement) => list.push(statement),
                    Err((closing, _)) if until.contains(&closing) => return Ok((list, closing)),
                    Err((closing, location)) => {
                        let name = &parser.text[open.range()];
                        let message = format!("unexpected `{}` in `{name}`", closing.name());
                        return Err(syntax(location, message));
                    }
                }
            }
        })
    }

    /// Parses a statement or a closing keyword. For `catch` and `else if`, the caller parses the
    /// rest of the action.
    fn statement(&mut self) -> Result<std::result::Result<Statement, (Closing, Location)>> {
        if let Some(text) = self.take(TokenKind::Text) {
            return Ok(Ok(Statement::Text(text.location)));
        }
        self.expect(TokenKind::Left, "text or an action")?;
        let TokenKind::Keyword(keyword) = self.peek().kind else {
            return Ok(Ok(self.action()?));
        };
        let open = self.peek().location;
        if let Some(closing) = Closing::of(keyword) {
            self.next();
            let continues = closing == Closing::Catch
                || closing == Closing::Else && self.peek().kind == TokenKind::Keyword(Keyword::If);
            if !continues {
                self.expect_right()?;
            }
            return Ok(Err((closing, open)));
        }
        Ok(Ok(match keyword {
            Keyword::If => self.condition(open)?,
            Keyword::Range => self.range(open)?,
            Keyword::Try => self.try_catch(open)?,
            Keyword::Block => self.block(open)?,
            Keyword::Yield => self.yield_statement(open)?,
            Keyword::Include => self.include()?,
            Keyword::Return => {
                self.next();
                let value = self.expression()?;
                self.expect_right()?;
                Statement::Return(value)
            }
            _ => self.action()?,
        }))
    }

    fn condition(&mut self, open: Location) -> Result<Statement> {
        let mut branches = Vec::new();
        loop {
            self.next();
            let (set, condition) = self.assignment_or_expression(false)?;
            let condition = if let Some(condition) = condition {
                condition
            } else {
                self.expect(TokenKind::Semicolon, "`;` and a condition")?;
                self.expression()?
            };
            self.expect_right()?;
            let (body, closing) = self.list(open, &[Closing::Else, Closing::End])?;
            branches.push(Branch { set, condition, body });
            if closing == Closing::End {
                return Ok(Statement::If { branches, otherwise: List::new() });
            }
            if self.peek().kind != TokenKind::Keyword(Keyword::If) {
                let (otherwise, _) = self.list(open, &[Closing::End])?;
                return Ok(Statement::If { branches, otherwise });
            }
        }
    }

    fn range(&mut self, open: Location) -> Result<Statement> {
        self.next();
        let (variables, over) = match self.assignment_or_expression(true)? {
            (Some(set), _) => range_variables(set)?,
            (None, Some(over)) => (None, over),
            (None, None) => return Err(self.unexpected("a value to range over")),
        };
        self.expect_right()?;
        let (body, closing) = self.list(open, &[Closing::Else, Closing::End])?;
        let otherwise = match closing {
            Closing::Else if self.peek().kind == TokenKind::Keyword(Keyword::If) => {
                return Err(self.unexpected("a plain `else` in `range`"));
            }
            Closing::Else => self.list(open, &[Closing::End])?.0,
            _ => List::new(),
        };
        Ok(Statement::Range(Box::new(Range { variables, over, body, otherwise })))
    }

    fn try_catch(&mut self, open: Location) -> Result<Statement> {
        self.next();
        self.expect_right()?;
        let (body, closing) = self.list(open, &[Closing::Catch, Closing::End])?;
        if closing == Closing::End {
            return Ok(Statement::Try { body, catch: None });
        }
        let error = self.take(TokenKind::Identifier).map(|name| self.key_of(name));
        self.expect_right()?;
        let (handler, _) = self.list(open, &[Closing::End])?;
        Ok(Statement::Try { body, catch: Some(Catch { error, body: handler }) })
    }

    fn include(&mut self) -> Result<Statement> {
        self.next();
        let name = self.expression()?;
        if self.peek().kind != TokenKind::Right {
            // The context argument is unused.
            self.expression()?;
        }
        self.expect_right()?;
        Ok(Statement::Include { name })
    }
}

fn range_variables(set: Set) -> Result<(Option<RangeVariables>, Expression)> {
    let location = set.location;
    let mut targets = set.targets.into_iter();
    let mut values = set.values.into_iter();
    match (targets.next(), targets.next(), targets.next(), values.next(), values.next()) {
        (Some(index), element, None, Some(over), None) => {
            Ok((Some(RangeVariables { declares: set.declares, index, element }), over))
        }
        _ => Err(syntax(location, "`range` takes at most two variables and one value")
            .hint("write `range index, element := list`")),
    }
}
