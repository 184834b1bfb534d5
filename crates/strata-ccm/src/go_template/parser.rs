//! Builds the syntax tree, and rejects unknown functions and variables.

use super::ast::{Branch, Command, Node, Operand, Pipeline, Templates, Term};
use super::lexer::{Symbol, Token};
use super::{Error, Result, functions};
use crate::jet::MAX_NESTING;

pub(super) fn parse<'t>(
    name: &str,
    tokens: &[Token<'t>],
) -> std::result::Result<Templates<'t>, Error> {
    let mut parser =
        Parser { tokens, templates: Templates::new(), variables: vec!["$"], ranges: 0, depth: 0 };
    match parser.file(name) {
        Ok(()) => Ok(parser.templates),
        Err(message) => Err(Error { at: parser.peek().at, message }),
    }
}

struct Parser<'p, 't> {
    /// The remaining tokens. The end of the file is never consumed.
    tokens: &'p [Token<'t>],
    templates: Templates<'t>,
    /// The variables in scope.
    variables: Vec<&'t str>,
    /// The number of enclosing `range` bodies.
    ranges: u32,
    depth: u32,
}

impl<'p, 't> Parser<'p, 't> {
    fn peek(&self) -> &'p Token<'t> {
        &self.tokens[0]
    }

    fn advance(&mut self) {
        self.tokens = &self.tokens[1..];
    }

    fn take(&mut self, symbol: &Symbol<'_>) -> bool {
        let is_next = self.peek().symbol == *symbol;
        if is_next {
            self.advance();
        }
        is_next
    }

    fn close(&mut self) -> Result<()> {
        if self.take(&Symbol::Close) {
            Ok(())
        } else {
            Err("expected the end of the action".into())
        }
    }

    fn end(&mut self) -> Result<()> {
        if self.take(&Symbol::Word("end")) { self.close() } else { Err("expected `end`".into()) }
    }

    fn enter(&mut self) -> Result<()> {
        self.depth += 1;
        if self.depth > MAX_NESTING {
            return Err(format!("the template is nested more than {MAX_NESTING} levels deep"));
        }
        Ok(())
    }

    fn file(&mut self, name: &str) -> Result<()> {
        let nodes = self.nodes()?;
        if self.peek().symbol != Symbol::EndOfFile {
            return Err("there is no open `if`, `with` or `range` here".into());
        }
        self.define(name.to_owned(), nodes)
    }

    /// Parses up to the word `else` or `end`, or to the end of the file.
    fn nodes(&mut self) -> Result<Vec<Node<'t>>> {
        self.enter()?;
        let mut nodes = Vec::new();
        loop {
            if let Symbol::Text(text) = self.peek().symbol {
                self.advance();
                nodes.push(Node::Text(text));
            } else if !self.take(&Symbol::Open)
                || matches!(self.peek().symbol, Symbol::Word("else" | "end"))
            {
                break;
            } else if self.depth == 1 && self.take(&Symbol::Word("define")) {
                let name = self.template_name()?;
                self.close()?;
                self.definition(name)?;
            } else {
                nodes.push(self.action()?);
            }
        }
        self.depth -= 1;
        Ok(nodes)
    }

    fn action(&mut self) -> Result<Node<'t>> {
        let Symbol::Word(
            keyword @ ("if" | "with" | "range" | "template" | "block" | "break" | "continue"),
        ) = self.peek().symbol
        else {
            return self.closed_pipeline(1).map(Node::Action);
        };
        self.advance();
        match keyword {
            "if" | "with" => self.choice(keyword),
            "range" => self.range(),
            "template" | "block" => self.template(keyword == "block"),
            _ if self.ranges == 0 => Err(format!("`{keyword}` is only allowed inside `range`")),
            "break" => self.close().map(|()| Node::Break),
            _ => self.close().map(|()| Node::Continue),
        }
    }

    fn choice(&mut self, keyword: &str) -> Result<Node<'t>> {
        let outer = self.variables.len();
        let mut branches = Vec::new();
        let mut otherwise = Vec::new();
        loop {
            let pipeline = self.closed_pipeline(1)?;
            branches.push(Branch { pipeline, body: self.nodes()? });
            if !self.take(&Symbol::Word("else")) {
                break;
            }
            if !self.take(&Symbol::Word(keyword)) {
                self.close()?;
                otherwise = self.nodes()?;
                break;
            }
        }
        self.end()?;
        self.variables.truncate(outer);
        Ok(Node::Choice { sets_dot: keyword == "with", branches, otherwise })
    }

    fn range(&mut self) -> Result<Node<'t>> {
        let outer = self.variables.len();
        let pipeline = self.closed_pipeline(2)?;
        self.ranges += 1;
        let body = self.nodes()?;
        self.ranges -= 1;
        let mut otherwise = Vec::new();
        if self.take(&Symbol::Word("else")) {
            self.close()?;
            otherwise = self.nodes()?;
        }
        self.end()?;
        self.variables.truncate(outer);
        Ok(Node::Range { branch: Branch { pipeline, body }, otherwise })
    }

    /// A `block` defines a template and includes it.
    fn template(&mut self, is_block: bool) -> Result<Node<'t>> {
        let at = self.peek().at;
        let name = self.template_name()?;
        let has_no_data = !is_block && self.take(&Symbol::Close);
        let data = if has_no_data { None } else { Some(self.closed_pipeline(1)?) };
        if is_block {
            self.definition(name.clone())?;
        }
        Ok(Node::Template { at, name, data })
    }

    fn template_name(&mut self) -> Result<String> {
        if let Symbol::Literal(literal) = &self.peek().symbol
            && let Some(name) = literal.as_str()
        {
            self.advance();
            return Ok(name.to_owned());
        }
        Err("expected the name of a template, in quotes".into())
    }

    /// Parses a body that sees none of the enclosing variables and loops.
    fn definition(&mut self, name: String) -> Result<()> {
        let variables = std::mem::replace(&mut self.variables, vec!["$"]);
        let ranges = std::mem::take(&mut self.ranges);
        let body = self.nodes()?;
        self.variables = variables;
        self.ranges = ranges;
        self.define(name, body)?;
        self.end()
    }

    /// A blank definition gives way to any other.
    fn define(&mut self, name: String, body: Vec<Node<'t>>) -> Result<()> {
        let is_blank = |nodes: &[Node<'_>]| {
            nodes.iter().all(|node| matches!(node, Node::Text(text) if text.trim().is_empty()))
        };
        if self.templates.get(&name).is_none_or(|earlier| is_blank(earlier)) {
            self.templates.insert(name, body);
        } else if !is_blank(&body) {
            return Err(format!("the template `{name}` is defined twice"));
        }
        Ok(())
    }

    fn closed_pipeline(&mut self, most_variables: usize) -> Result<Pipeline<'t>> {
        let pipeline = self.pipeline(most_variables)?;
        self.close()?;
        Ok(pipeline)
    }

    fn pipeline(&mut self, most_variables: usize) -> Result<Pipeline<'t>> {
        self.enter()?;
        let at = self.peek().at;
        let mut variables = Vec::new();
        let mut is_assignment = false;
        while let [Token { symbol: Symbol::Variable(name), .. }, operator, ..] = self.tokens
            && matches!(operator.symbol, Symbol::Declare | Symbol::Assign | Symbol::Comma)
        {
            variables.push(*name);
            self.variables.push(name);
            self.advance();
            if variables.len() < most_variables && self.take(&Symbol::Comma) {
                continue;
            }
            is_assignment = self.take(&Symbol::Assign);
            if !is_assignment && !self.take(&Symbol::Declare) {
                return Err("too many variables".into());
            }
            break;
        }
        let mut commands = vec![self.command()?];
        // Go allows a `|` at the end.
        while self.take(&Symbol::Pipe) && !self.is_at_pipeline_end() {
            let command = self.command()?;
            if matches!(command.head.term, Term::Literal(_) | Term::Dot)
                && command.head.fields.is_empty()
            {
                return Err("expected a function after `|`".into());
            }
            commands.push(command);
        }
        self.depth -= 1;
        Ok(Pipeline { at, variables, is_assignment, commands })
    }

    fn is_at_pipeline_end(&self) -> bool {
        matches!(self.peek().symbol, Symbol::Close | Symbol::RightParenthesis)
    }

    fn command(&mut self) -> Result<Command<'t>> {
        let head = self.operand()?;
        let mut arguments = Vec::new();
        while !self.is_at_pipeline_end() && self.peek().symbol != Symbol::Pipe {
            if !self.peek().follows_space {
                return Err("expected a space before the argument".into());
            }
            arguments.push(self.operand()?);
        }
        Ok(Command { head, arguments })
    }

    fn operand(&mut self) -> Result<Operand<'t>> {
        let at = self.peek().at;
        let mut fields = Vec::new();
        let term = match &self.peek().symbol {
            Symbol::Dot => Term::Dot,
            Symbol::Field(name) => {
                fields.push(*name);
                Term::Dot
            }
            Symbol::Literal(value) => Term::Literal(value.clone()),
            Symbol::Variable(name) if self.variables.contains(name) => Term::Variable(name),
            Symbol::Variable(name) => return Err(format!("unknown variable `{name}`")),
            Symbol::Word("define") => return Err("`define` must be at the top level".into()),
            Symbol::Word(name) => Term::Function(functions::named(name)?),
            Symbol::LeftParenthesis => {
                self.advance();
                let pipeline = self.pipeline(1)?;
                if self.peek().symbol != Symbol::RightParenthesis {
                    return Err("expected `)`".into());
                }
                Term::Parenthesized(pipeline)
            }
            _ => return Err("expected a value".into()),
        };
        let takes_fields = !matches!(self.peek().symbol, Symbol::Dot | Symbol::Literal(_));
        self.advance();
        while let Token { symbol: Symbol::Field(name), follows_space: false, .. } = self.peek()
            && takes_fields
        {
            fields.push(name);
            self.advance();
        }
        Ok(Operand { at, term, fields })
    }
}
