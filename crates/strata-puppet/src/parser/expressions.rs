//! Operators, calls and literals.

use super::{Parsed, Parser, TrailingComma, chain};
use crate::error::{Error, Result};
use crate::tree::{Expr, Kind, group_pairs};

const UNARY: u8 = 11;

/// "Operator Precedence" in the Puppet language specification. Zero ends the expression.
fn precedence(token: &Expr<'_>) -> u8 {
    match token.symbol() {
        "or" => 1,
        "and" => 2,
        "?" => 3,
        "<" | "<=" | ">" | ">=" => 4,
        "==" | "!=" => 5,
        "<<" | ">>" => 6,
        "+" | "-" => 7,
        "*" | "/" | "%" => 8,
        "=~" | "!~" => 9,
        "in" => 10,
        "[" | "(" | "." | "<|" | "<<|" if token.kind != Kind::Detached => UNARY + 1,
        _ => 0,
    }
}

impl<'a> Parser<'a> {
    pub(super) fn expression(&mut self) -> Parsed<'a> {
        self.operand(0)
    }

    /// Reads the operators that bind tighter than `outer`.
    fn operand(&mut self, outer: u8) -> Parsed<'a> {
        self.nested(|parser| {
            let mut left = parser.primary()?;
            while precedence(parser.peek()) > outer {
                left = parser.operation(left)?;
                parser.check_height(&left)?;
            }
            Ok(left)
        })
    }

    fn operation(&mut self, left: Expr<'a>) -> Parsed<'a> {
        match self.peek().symbol() {
            "[" => self.access(left, TrailingComma::Allowed),
            "(" => self.call(left.range.start, vec![left], TrailingComma::Allowed),
            "." => self.method(left),
            "?" => self.selector(left),
            "<|" => self.collector(left, "|>"),
            "<<|" => self.collector(left, "|>>"),
            _ => {
                let level = precedence(self.peek());
                Ok(chain(Kind::Binary, left, self.take(), self.operand(level)?))
            }
        }
    }

    pub(super) fn primary(&mut self) -> Parsed<'a> {
        match self.peek().kind {
            Kind::Keyword => self.keyword(),
            Kind::StringStart => self.interpolated(),
            Kind::Symbol | Kind::Detached | Kind::StringMiddle | Kind::StringEnd | Kind::Absent => {
                self.punctuation()
            }
            _ => Ok(self.take()),
        }
    }

    fn keyword(&mut self) -> Parsed<'a> {
        match self.peek().symbol() {
            "default" | "undef" | "attr" | "private" => Ok(self.take()),
            word if self.second().symbol() == "=>" => {
                Err(self.expected("a key").hint(format!("quote it: `'{word}'`")))
            }
            "if" | "unless" => self.conditional(),
            "case" => self.case(),
            "class" => self.definition(Kind::Class),
            "define" => self.definition(Kind::Define),
            "function" | "plan" => self.definition(Kind::Function),
            "node" => self.node_definition(),
            "apply" => self.apply(),
            "type" if self.second().is(Kind::Symbol, "(") => Ok(self.take_as_name()),
            "type" => self.type_definition(),
            _ => Err(self.expected("an expression")),
        }
    }

    pub(super) fn take_as_name(&mut self) -> Expr<'a> {
        Expr { kind: Kind::Name, ..self.take() }
    }

    fn punctuation(&mut self) -> Parsed<'a> {
        let start = self.start();
        let (kind, children) = match self.peek().symbol() {
            "[" => (Kind::List, group_pairs(self.list("]", TrailingComma::Allowed, Self::entry)?)),
            "{" => (Kind::Hash, self.list("}", TrailingComma::Allowed, Self::pair)?),
            "(" => {
                self.skip();
                let inner = self.assignment()?;
                self.close(")", start)?;
                (Kind::Parentheses, vec![inner])
            }
            "!" | "-" | "*" => {
                let mut unary = Expr { kind: Kind::Unary, ..self.take() };
                unary.push(self.operand(UNARY)?);
                return Ok(unary);
            }
            "<%=" => return self.render(),
            _ => return Err(self.expected("an expression")),
        };
        Ok(self.node(kind, start, children))
    }

    fn interpolated(&mut self) -> Parsed<'a> {
        let mut parts = vec![Expr { kind: Kind::String, ..self.take() }];
        loop {
            parts.push(self.assignment()?);
            let mut text = self.expect_kind(&[Kind::StringMiddle, Kind::StringEnd], "`}`")?;
            let kind = std::mem::replace(&mut text.kind, Kind::String);
            parts.push(text);
            if kind == Kind::StringEnd {
                return Ok(self.node_of(Kind::Interpolated, parts));
            }
        }
    }

    pub(super) fn access(&mut self, target: Expr<'a>, trailing: TrailingComma) -> Parsed<'a> {
        if self.second().symbol() == "]" {
            self.skip();
            return Err(self.expected("an expression"));
        }
        let mut children = group_pairs(self.list("]", trailing, Self::argument)?);
        let is_statement = |key: &&Expr<'_>| {
            use Kind::{Assignment, Block, Defaults, Override, Relationship, Resource};
            matches!(key.kind, Assignment | Block | Defaults | Override | Relationship | Resource)
        };
        if let Some(key) = children.iter().find(is_statement) {
            return Err(Error::new(key.range.clone(), "expected an expression, found a statement"));
        }
        children.insert(0, target);
        Ok(self.node_of(Kind::Access, children))
    }

    fn method(&mut self, receiver: Expr<'a>) -> Parsed<'a> {
        self.skip();
        if self.peek().kind != Kind::Name && !self.at("type") {
            return Err(self.expected("a function name after `.`"));
        }
        let function = self.take_as_name();
        self.call(receiver.range.start, vec![function, receiver], TrailingComma::Rejected)
    }

    fn call(
        &mut self,
        start: usize,
        mut children: Vec<Expr<'a>>,
        trailing: TrailingComma,
    ) -> Parsed<'a> {
        if self.peek().is(Kind::Symbol, "(") {
            children.extend(self.arguments(trailing)?);
        }
        if self.at("|") {
            children.push(self.lambda()?);
        }
        Ok(self.node(Kind::Call, start, children))
    }

    pub(super) fn arguments(&mut self, trailing: TrailingComma) -> Result<Vec<Expr<'a>>> {
        self.list(")", trailing, Self::argument).map(group_pairs)
    }

    fn argument(&mut self) -> Parsed<'a> {
        if self.at_bare_keyword() { self.pair() } else { self.entry() }
    }

    fn pair(&mut self) -> Parsed<'a> {
        let entry = self.entry()?;
        if entry.kind == Kind::Pair { Ok(entry) } else { Err(self.expected("`=>`")) }
    }

    /// Reads a value or a pair.
    fn entry(&mut self) -> Parsed<'a> {
        let key = self.element()?;
        if !self.eat("=>") {
            return Ok(key);
        }
        let value = self.element()?;
        Ok(self.node(Kind::Pair, key.range.start, vec![key, value]))
    }

    fn element(&mut self) -> Parsed<'a> {
        if self.at_bare_keyword() { Ok(self.take_as_name()) } else { self.assignment() }
    }

    /// These two keywords are plain words in lists and hashes.
    fn at_bare_keyword(&self) -> bool {
        matches!(self.peek().symbol(), "type" | "function")
            && matches!(self.second().symbol(), "=>" | "," | "]" | "}" | ")")
    }
}
