//! A recursive-descent parser for the language of Puppet's `egrammar.ra`.
//!
//! The grammar is irregular in places, such as where a trailing comma is allowed. The parser follows
//! it exactly; `conformance/puppet/manifests/trap` has the cases.

mod definitions;
mod expressions;
mod recovery;
mod resources;
mod statements;

use crate::error::{Error, Result};
use crate::tree::{Expr, Kind};
use crate::{Language, MAX_DEPTH, lexer};
use recovery::{Item, Recovery};
pub(crate) use recovery::{Recovered, parse_leniently};

/// The height of an expression's tree. A higher one is an error.
///
/// One level of nesting adds up to four nodes, and a chain such as `$a.b.c` adds one for each link.
const MAX_HEIGHT: u32 = 4 * MAX_DEPTH;

/// Returns a `Block` or a `Template`, or the first error.
pub(crate) fn parse(text: &str, language: Language) -> Result<Expr<'_>> {
    Parser { tokens: lexer::tokenize(text, language)?, ..Parser::default() }.file(language)
}

#[derive(Default)]
struct Parser<'a> {
    tokens: Vec<Expr<'a>>,
    index: usize,
    /// Where the previous token ends.
    end: usize,
    depth: u32,
    /// The name of the enclosing class, followed by `::`.
    namespace: String,
    /// Without it, the first error ends the parse.
    recovery: Option<Recovery<'a>>,
}

type Parsed<'a> = Result<Expr<'a>>;

#[derive(Clone, Copy, PartialEq)]
enum TrailingComma {
    Allowed,
    Rejected,
}

impl<'a> Parser<'a> {
    fn file(&mut self, language: Language) -> Parsed<'a> {
        let mut parameters = Expr::ABSENT;
        if language == Language::Epp && self.at("|") {
            parameters = self.parameters("|")?;
        }
        let mut body = self.statements()?;
        while self.peek().kind != Kind::Absent {
            let mut error = self.error("unmatched `}`").hint("remove it, or add the missing `{`");
            error.is_of_balance = true;
            self.tolerate(error)?;
            self.skip();
            for statement in self.statements()?.children {
                body.push(statement);
            }
        }
        Ok(match language {
            Language::Epp => self.node(Kind::Template, 0, vec![parameters, body]),
            _ => body,
        })
    }

    fn peek(&self) -> &Expr<'a> {
        &self.tokens[self.index]
    }

    fn second(&self) -> &Expr<'a> {
        self.tokens.get(self.index + 1).unwrap_or(self.peek())
    }

    fn start(&self) -> usize {
        self.peek().range.start
    }

    /// The caller has checked the token, so it is not the final one.
    fn take(&mut self) -> Expr<'a> {
        self.skip();
        let token = &mut self.tokens[self.index - 1];
        // A recovery may read it again.
        if self.recovery.is_some() { token.clone() } else { std::mem::replace(token, Expr::ABSENT) }
    }

    fn skip(&mut self) {
        self.end = self.peek().range.end;
        self.index += 1;
    }

    #[inline]
    fn at(&self, symbol: &str) -> bool {
        self.peek().symbol() == symbol
    }

    #[inline]
    fn eat(&mut self, symbol: &str) -> bool {
        let found = self.at(symbol);
        if found {
            self.skip();
        }
        found
    }

    /// Returns the offset of the symbol.
    fn expect(&mut self, symbol: &str) -> Result<usize> {
        let start = self.start();
        if self.eat(symbol) { Ok(start) } else { Err(self.expected(&format!("`{symbol}`"))) }
    }

    fn expect_kind(&mut self, kinds: &[Kind], what: &str) -> Parsed<'a> {
        if kinds.contains(&self.peek().kind) { Ok(self.take()) } else { Err(self.expected(what)) }
    }

    fn close(&mut self, symbol: &str, opening: usize) -> Result<()> {
        self.expect(symbol).map(drop).or_else(|error| self.tolerate(error.opened_at(opening)))
    }

    fn node(&self, kind: Kind, start: usize, children: Vec<Expr<'a>>) -> Expr<'a> {
        Expr::node(kind, start..self.end.max(start), children)
    }

    /// Makes a node that starts with its first child.
    fn node_of(&self, kind: Kind, children: Vec<Expr<'a>>) -> Expr<'a> {
        self.node(kind, children.first().map_or(self.end, |first| first.range.start), children)
    }

    /// Reads the opening bracket, items with commas between them, and `closing`.
    fn list(
        &mut self,
        closing: &str,
        trailing: TrailingComma,
        item: fn(&mut Self) -> Parsed<'a>,
    ) -> Result<Vec<Expr<'a>>> {
        let opening = self.take().range.start;
        let mut items = Vec::new();
        while !self.eat(closing) {
            let count = items.len();
            match self.item(Some(opening), item)? {
                Item::Read(item) => items.push(item),
                Item::Skipped => {}
                Item::Outside => return self.close(closing, opening).map(|()| items),
            }
            if trailing == TrailingComma::Rejected
                && self.at(",")
                && self.second().symbol() == closing
            {
                self.tolerate(
                    self.error("a trailing comma is not allowed here").hint("remove it"),
                )?;
            }
            if self.eat(",") || self.at(closing) {
                continue;
            }
            if items.len() > count {
                self.tolerate(self.expected(&format!("`,` or `{closing}`")).opened_at(opening))?;
            }
            if !self.resume(opening) {
                break;
            }
        }
        Ok(items)
    }

    /// Every cycle of the grammar passes through here.
    fn nested(&mut self, rule: impl FnOnce(&mut Self) -> Parsed<'a>) -> Parsed<'a> {
        if self.depth == MAX_DEPTH {
            return Err(Error::too_deep(self.start()));
        }
        self.depth += 1;
        let parsed = rule(self);
        self.depth -= 1;
        parsed
    }

    /// Every loop that wraps its own result calls this.
    fn check_height(&self, expr: &Expr<'_>) -> Result<()> {
        if expr.height <= MAX_HEIGHT {
            return Ok(());
        }
        let message = format!("the expression chains or nests more than {MAX_HEIGHT} operations");
        Err(Error::limit(self.start()..self.start(), message).hint("move parts of it to variables"))
    }

    fn error(&self, message: impl Into<String>) -> Error {
        Error::new(self.peek().range.clone(), message)
    }

    fn expected(&self, what: &str) -> Error {
        let token = self.peek();
        let found = match token.kind {
            Kind::Absent => "the end of the file",
            Kind::String | Kind::StringStart => "a string",
            Kind::StringMiddle | Kind::StringEnd => "`}`",
            Kind::Number => "a number",
            Kind::Regex => "a regular expression",
            Kind::TemplateText => "template text",
            Kind::Name | Kind::Word => "a bare word",
            Kind::Type => "a type",
            Kind::Variable => "a variable",
            Kind::Keyword => &format!("the keyword `{}`", token.text),
            _ => &format!("`{}`", token.text),
        };
        self.error(format!("expected {what}, found {found}"))
    }
}

/// Joins two operands. A run of one operator stays flat, so that it can have any length.
fn chain<'a>(kind: Kind, mut left: Expr<'a>, operator: Expr<'a>, right: Expr<'a>) -> Expr<'a> {
    if left.kind == Kind::Relationship && kind == Kind::Relationship {
        // Its text lists all arrows.
        left.text.to_mut().push_str(&operator.text);
    } else if left.kind != kind || kind == Kind::Binary && left.text != operator.text {
        left = Expr { range: left.range.clone(), ..operator }.into_node(kind, vec![left]);
    }
    left.push(right);
    left
}
