//! Resources, their defaults and overrides, and collectors.

use super::statements::is_statement_function;
use super::{Item, Parsed, Parser};
use crate::error::{Error, Result};
use crate::tree::{Expr, Kind};

impl<'a> Parser<'a> {
    /// Reads an expression, and the braces that make it a resource.
    pub(super) fn resource(&mut self) -> Parsed<'a> {
        let mut left = match self.peek().symbol() {
            "@" | "@@" => return self.virtual_resource(),
            "class" if self.second().symbol() == "{" => self.take_as_name(),
            _ => self.expression()?,
        };
        while self.at("{") {
            left = self.nested(|parser| parser.braces(left))?;
            self.check_height(&left)?;
        }
        Ok(left)
    }

    fn virtual_resource(&mut self) -> Parsed<'a> {
        let form = self.take();
        let inner = self.nested(Self::resource)?;
        if !matches!(inner.kind, Kind::Resource | Kind::Defaults | Kind::Override) {
            return Err(Error::new(
                form.range,
                format!("expected a resource after `{}`", form.text),
            ));
        }
        Ok(Expr { text: form.text, ..inner })
    }

    fn braces(&mut self, head: Expr<'a>) -> Parsed<'a> {
        let opening = self.expect("{")?;
        let untitled = matches!(self.peek().symbol(), "}" | ",")
            || matches!(self.second().symbol(), "=>" | "+>");
        if untitled && !head.is(Kind::Name, "class") {
            return self.without_title(head, opening);
        }
        let mut children = vec![head, self.body(opening)?];
        while self.eat(";") && !self.at("}") {
            children.push(self.body(opening)?);
        }
        self.close("}", opening)?;
        Ok(self.node_of(Kind::Resource, children))
    }

    fn body(&mut self, opening: usize) -> Parsed<'a> {
        let title = self.expression()?;
        if !self.eat(":") {
            self.tolerate(self.expected("`:` after the resource title"))?;
        }
        let children = self.attributes(vec![title], opening)?;
        Ok(self.node_of(Kind::Body, children))
    }

    fn without_title(&mut self, head: Expr<'a>, opening: usize) -> Parsed<'a> {
        let head_kind = head.kind;
        let is_call = is_statement_function(&head);
        let mut children = self.attributes(vec![head], opening)?;
        self.close("}", opening)?;
        let kind = match head_kind {
            Kind::Type => Kind::Defaults,
            Kind::Access => Kind::Override,
            // Puppet reads `name { a => 1 }` as a name followed by a hash.
            Kind::Name if children.iter().all(|child| child.kind != Kind::Append) => {
                let pairs = children.drain(1..).map(attribute_to_pair).collect();
                children.push(self.node(Kind::Hash, opening, pairs));
                if is_call { Kind::Call } else { Kind::Block }
            }
            _ => {
                return Err(Error::new(opening..opening + 1, "unexpected `{`")
                    .hint("a resource looks like `type { 'title': name => value }`"));
            }
        };
        Ok(self.node_of(kind, children))
    }

    pub(super) fn collector(&mut self, head: Expr<'a>, closing: &str) -> Parsed<'a> {
        let (start, bracket) = (head.range.start, self.take());
        let query = if self.at(closing) { Expr::ABSENT } else { self.expression()? };
        self.close(closing, bracket.range.start)?;
        let mut children = vec![head, query];
        let opening = self.start();
        if self.eat("{") {
            children = self.attributes(children, opening)?;
            self.close("}", opening)?;
        }
        Ok(Expr { text: bracket.text, ..self.node(Kind::Collector, start, children) })
    }

    /// Appends to `children`. The grammar allows a comma before the first attribute.
    fn attributes(&mut self, mut children: Vec<Expr<'a>>, opening: usize) -> Result<Vec<Expr<'a>>> {
        let at_end = |parser: &Self| matches!(parser.peek().symbol(), "}" | ";");
        self.eat(",");
        while !at_end(self) {
            let first = self.index;
            let attribute = self.item(Some(opening), Self::attribute)?;
            let is_read = matches!(attribute, Item::Read(_));
            match attribute {
                Item::Read(attribute) => children.push(attribute),
                // An editor completes the name.
                Item::Skipped if self.tokens[first].kind == Kind::Name => {
                    children.push(Expr { kind: Kind::Attribute, ..self.tokens[first].clone() });
                }
                Item::Skipped => {}
                Item::Outside => break,
            }
            if self.eat(",") || at_end(self) {
                continue;
            }
            if is_read {
                self.tolerate(self.expected("`,` or `}` after the attribute"))?;
            }
            if !self.resume(opening) {
                break;
            }
        }
        Ok(children)
    }

    fn attribute(&mut self) -> Parsed<'a> {
        if !matches!(self.peek().kind, Kind::Name | Kind::Keyword) && !self.at("*") {
            return Err(self.expected("an attribute name"));
        }
        let name = self.take();
        let kind = if name.text != "*" && self.eat("+>") {
            Kind::Append
        } else {
            self.expect("=>")?;
            Kind::Attribute
        };
        Ok(name.into_node(kind, vec![self.expression()?]))
    }
}

fn attribute_to_pair(attribute: Expr<'_>) -> Expr<'_> {
    let Expr { text, range, mut children, .. } = attribute;
    children.insert(0, Expr::leaf(Kind::String, text, range.clone()));
    Expr::node(Kind::Pair, range, children)
}
