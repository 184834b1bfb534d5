//! Blocks, assignments and conditionals.

use super::{Item, Parsed, Parser, TrailingComma, chain};
use crate::error::Result;
use crate::tree::{Expr, Kind};

/// The functions that need no parentheses ("Statement calls" in Puppet's "Function calls").
const STATEMENT_FUNCTIONS: [&str; 15] = [
    "break", "contain", "debug", "err", "fail", "import", "include", "info", "next", "notice",
    "realize", "require", "return", "tag", "warning",
];

pub(super) fn is_statement_function(expr: &Expr<'_>) -> bool {
    expr.kind == Kind::Name && STATEMENT_FUNCTIONS.contains(&&*expr.text)
}

impl<'a> Parser<'a> {
    pub(super) fn block(&mut self) -> Parsed<'a> {
        let opening = self.expect("{")?;
        let block = self.statements()?;
        self.close("}", opening)?;
        Ok(block)
    }

    pub(super) fn statements(&mut self) -> Parsed<'a> {
        let start = self.start();
        let mut statements = Vec::new();
        while !self.at("}") && self.peek().kind != Kind::Absent {
            self.item(None, |parser| parser.statement(&mut statements))?;
            statements.append(&mut self.take_strays());
        }
        Ok(self.node(Kind::Block, start, statements))
    }

    /// Appends to `statements`, or makes a call of their last one.
    fn statement(&mut self, statements: &mut Vec<Expr<'a>>) -> Result<()> {
        if !statements.is_empty() {
            self.eat(";");
        }
        let mut statement = self.assignment()?;
        if let Some(function) = statements.pop_if(|last| is_statement_function(last)) {
            statement = self.node(Kind::Call, function.range.start, vec![function, statement]);
            while self.eat(",") {
                statement.push(self.assignment()?);
            }
        } else if self.at(",") {
            let error = self.error("unexpected `,` after a statement");
            self.tolerate(error.hint("remove it, or put the arguments of a call in parentheses"))?;
            self.skip();
        }
        statements.push(statement);
        Ok(())
    }

    pub(super) fn assignment(&mut self) -> Parsed<'a> {
        let mut left = self.resource()?;
        while matches!(self.peek().symbol(), "->" | "~>" | "<-" | "<~") {
            left = chain(Kind::Relationship, left, self.take(), self.resource()?);
        }
        if matches!(self.peek().symbol(), "=" | "+=" | "-=") {
            left = chain(Kind::Assignment, left, self.take(), self.nested(Self::assignment)?);
        }
        Ok(left)
    }

    pub(super) fn conditional(&mut self) -> Parsed<'a> {
        let keyword = self.take();
        let mut children = vec![self.expression()?, self.block()?];
        while keyword.text == "if" && self.eat("elsif") {
            children.extend([self.expression()?, self.block()?]);
        }
        if self.eat("else") {
            if self.at("if") {
                return Err(self.expected("`{`").hint("did you mean `elsif`?"));
            }
            children.push(self.block()?);
        }
        Ok(self.node(Kind::If, keyword.range.start, children))
    }

    pub(super) fn case(&mut self) -> Parsed<'a> {
        let start = self.take().range.start;
        let mut children = vec![self.expression()?];
        let opening = self.expect("{")?;
        loop {
            match self.item(Some(opening), Self::case_arm)? {
                Item::Read(arm) => children.push(arm),
                Item::Skipped if matches!(self.peek().symbol(), "," | ")" | "]") => self.skip(),
                Item::Skipped => {}
                Item::Outside => break,
            }
            if self.at("}") {
                break;
            }
        }
        if children.len() == 1 && self.at("}") {
            self.tolerate(self.expected("an expression"))?;
        }
        self.close("}", opening)?;
        Ok(self.node(Kind::Case, start, children))
    }

    fn case_arm(&mut self) -> Parsed<'a> {
        let mut arm = vec![self.expression()?];
        while self.eat(",") {
            arm.push(self.expression()?);
        }
        self.expect(":")?;
        arm.push(self.block()?);
        Ok(self.node_of(Kind::Arm, arm))
    }

    pub(super) fn selector(&mut self, subject: Expr<'a>) -> Parsed<'a> {
        self.skip();
        let mut children = match (self.peek().symbol(), self.second().symbol()) {
            ("{", "}") => return Err(self.error("a selector needs at least one case")),
            ("{", _) => self.list("}", TrailingComma::Allowed, Self::selector_arm)?,
            _ => vec![self.selector_arm()?],
        };
        children.insert(0, subject);
        Ok(self.node_of(Kind::Selector, children))
    }

    fn selector_arm(&mut self) -> Parsed<'a> {
        let value = self.expression()?;
        self.expect("=>")?;
        let result = self.expression()?;
        Ok(self.node(Kind::Arm, value.range.start, vec![value, result]))
    }

    pub(super) fn apply(&mut self) -> Parsed<'a> {
        let start = self.take().range.start;
        if !self.peek().is(Kind::Symbol, "(") || self.second().symbol() == ")" {
            return Err(self.expected("targets in parentheses"));
        }
        let mut children = self.arguments(TrailingComma::Allowed)?;
        children.push(self.block()?);
        Ok(self.node(Kind::Apply, start, children))
    }

    pub(super) fn render(&mut self) -> Parsed<'a> {
        let start = self.take().range.start;
        let value = if self.at("{") && !self.at_hash() { self.block() } else { self.expression() }?;
        self.close("%>", start)?;
        let is_single = value.kind == Kind::Block && value.children.len() == 1;
        Ok(self.node(Kind::Render, start, if is_single { value.children } else { vec![value] }))
    }

    /// Tells a hash from a block, where both may follow.
    fn at_hash(&self) -> bool {
        let (mut depth, mut selectors) = (0_usize, 0_usize);
        for pair in self.tokens[self.index + 1..].windows(2) {
            match pair[0].symbol() {
                // A selector without braces has an arrow of its own.
                "?" if depth == 0 && pair[1].symbol() != "{" => selectors += 1,
                "=>" if depth == 0 && selectors > 0 => selectors -= 1,
                "=>" if depth == 0 => return true,
                "}" | "]" | ")" if depth == 0 => break,
                "}" | "]" | ")" => depth -= 1,
                "{" | "[" | "(" => depth += 1,
                _ => {}
            }
        }
        self.second().symbol() == "}"
    }
}
