//! Classes, defined types, functions, lambdas, nodes and type aliases.

use super::{Parsed, Parser, TrailingComma};
use crate::error::{Error, Result};
use crate::tree::{Expr, Kind};

/// The length of a definition's name. A longer one is an error.
///
/// Each nested definition repeats the name of its class, so an unlimited name costs quadratic
/// space.
const MAX_NAME_BYTES: usize = 1024;

const NAMES: &[Kind] = &[Kind::Name, Kind::Word, Kind::Type];

impl<'a> Parser<'a> {
    pub(super) fn definition(&mut self, kind: Kind) -> Parsed<'a> {
        let keyword = self.take();
        let mut name = self.expect_kind(NAMES, "a name")?;
        name.range.start = keyword.range.start;
        if keyword.text != "function" {
            name.text.to_mut().insert_str(0, &self.namespace);
        }
        if name.text.len() > MAX_NAME_BYTES {
            let message = format!("the name is longer than {MAX_NAME_BYTES} bytes");
            return Err(Error::limit(name.range, message));
        }
        let outer_len = self.namespace.len();
        if matches!(&*keyword.text, "class" | "plan") {
            self.namespace = format!("{}::", name.text);
        }
        let parameters = if self.at("(") { self.parameters(")")? } else { Expr::ABSENT };
        let last = match &*keyword.text {
            "class" => self.parent()?,
            "function" => self.return_type()?,
            _ => None,
        };
        let mut children = vec![parameters, self.block()?];
        children.extend(last);
        self.namespace.truncate(outer_len);
        Ok(name.into_node(kind, children))
    }

    fn parent(&mut self) -> Result<Option<Expr<'a>>> {
        if !self.eat("inherits") {
            Ok(None)
        } else if self.at("default") {
            Ok(Some(self.take()))
        } else {
            self.expect_kind(NAMES, "a class name").map(Some)
        }
    }

    pub(super) fn lambda(&mut self) -> Parsed<'a> {
        let parameters = self.parameters("|")?;
        let returns = self.return_type()?;
        let mut children = vec![parameters, self.block()?];
        children.extend(returns);
        Ok(self.node_of(Kind::Lambda, children))
    }

    fn return_type(&mut self) -> Result<Option<Expr<'a>>> {
        self.eat(">>").then(|| self.type_reference(TrailingComma::Rejected)).transpose()
    }

    pub(super) fn parameters(&mut self, closing: &str) -> Parsed<'a> {
        let start = self.start();
        let parameters = self.list(closing, TrailingComma::Allowed, Self::parameter)?;
        Ok(self.node(Kind::Parameters, start, parameters))
    }

    fn parameter(&mut self) -> Parsed<'a> {
        let ty = match self.peek().kind {
            Kind::Type => self.type_reference(TrailingComma::Rejected)?,
            _ => Expr::ABSENT,
        };
        let kind = if self.eat("*") { Kind::Rest } else { Kind::Parameter };
        if self.peek().kind != Kind::Variable {
            return Err(self.expected("a parameter").hint(match ty.kind {
                Kind::Type if self.at("[") => "remove the space before `[`",
                _ => "a parameter looks like `String $user = 'root'`",
            }));
        }
        let name = self.take();
        let default = if self.eat("=") { self.expression()? } else { Expr::ABSENT };
        Ok(name.into_node(kind, vec![ty, default]))
    }

    fn type_reference(&mut self, trailing: TrailingComma) -> Parsed<'a> {
        let name = self.expect_kind(&[Kind::Type], "a capitalized type name")?;
        if self.peek().is(Kind::Symbol, "[") { self.access(name, trailing) } else { Ok(name) }
    }

    pub(super) fn type_definition(&mut self) -> Parsed<'a> {
        let start = self.take().range.start;
        let name = self.type_reference(TrailingComma::Rejected)?;
        if name.kind == Kind::Type && (self.at("{") || self.at("inherits")) {
            if self.eat("inherits") {
                self.expect_kind(&[Kind::Type], "a type")?;
            }
            return Ok(name.into_node(Kind::TypeWithBody, vec![self.block()?]));
        }
        self.expect("=")?;
        let mut ty = match self.peek().symbol() {
            "{" | "[" => self.primary(),
            _ => self.type_reference(TrailingComma::Allowed),
        }?;
        if ty.kind == Kind::Type && self.at("{") {
            let members = self.primary()?;
            ty = self.node(Kind::Access, ty.range.start, vec![ty, members]);
        }
        Ok(self.node(Kind::Alias, start, vec![name, ty]))
    }

    pub(super) fn node_definition(&mut self) -> Parsed<'a> {
        let keyword = self.take();
        let mut names = vec![self.host_name()?];
        while self.eat(",") && !self.at("{") && !self.at("inherits") {
            names.push(self.host_name()?);
        }
        let names = self.node_of(Kind::List, names);
        let parent = self.eat("inherits").then(|| self.host_name()).transpose()?;
        let mut children = vec![names, self.block()?];
        children.extend(parent);
        Ok(keyword.into_node(Kind::Node, children))
    }

    fn host_name(&mut self) -> Parsed<'a> {
        const LABELS: &[Kind] = &[Kind::Name, Kind::Number];
        if matches!(self.peek().kind, Kind::String | Kind::StringStart | Kind::Word | Kind::Regex)
            || self.at("default")
        {
            return self.primary();
        }
        let mut name = self.expect_kind(LABELS, "a quoted host name")?;
        while self.eat(".") {
            let label = self.expect_kind(LABELS, "a quoted host name")?;
            name.text.to_mut().extend([".", &label.text]);
        }
        Ok(Expr::leaf(Kind::String, name.text, name.range.start..self.end))
    }
}
