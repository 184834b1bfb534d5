//! Converts the expressions in the tree of `minijinja`, and notes what they mention.

use std::sync::Arc;

use minijinja::machinery::ast::{self, BinOpKind, CallArg, CompareOpKind, Stmt, UnaryOpKind};
use strata_value::Value;

use super::{Body, Call, Callee, Expr, Macro, Mutations, Template, skim};
use crate::jinja::{Mentions, filters, functions, is_template, methods, special};

pub(super) const RARE_SYNTAX: &str = "Strata does not evaluate this form of Jinja";
pub(super) const TOO_DEEP: &str = "it is nested too deeply";

const MAX_DEPTH: usize = 64;

/// The error is the reason why the template is unknown.
pub(super) type Lowered<T> = Result<T, &'static str>;

#[derive(Default)]
pub(super) struct Lowering<'s> {
    pub source: &'s str,
    /// The offset of each line break in the source.
    pub line_ends: Vec<usize>,
    pub mentions: Mentions,
    missing_plugin: Option<String>,
    pub macros: Vec<Macro>,
    pub mutations: Mutations,
    /// For each `set`, its name, and whether that gets a new, empty collection.
    pub assignments: Vec<(&'s str, bool)>,
    /// The names that are certainly set at this point.
    pub bound: Vec<&'s str>,
    /// The number of loops, macros and `set` blocks around this point.
    pub frame: usize,
    /// The variables that such frames have read, each with its frame.
    pub read_in_frames: Vec<(&'s str, usize)>,
    pub is_conditional: bool,
    depth: usize,
}

pub(super) fn template<'s>(tree: &Stmt<'s>, source: &'s str) -> Lowered<Template> {
    let Stmt::Template(root) = tree else { return Err(RARE_SYNTAX) };
    let line_ends = source.match_indices('\n').map(|(at, _)| at).collect();
    let mut lowering = Lowering { source, line_ends, ..Lowering::default() };
    let body = Body::Statements(lowering.statements(&root.children)?);
    let mut mutations = lowering.mutations;
    for name in &mutations.names {
        let mut own = lowering.assignments.iter().filter(|(other, _)| other == name).peekable();
        mutations.is_open |= own.peek().is_none() || own.any(|(_, is_new)| !is_new);
    }
    Ok(Template {
        body,
        mentions: Arc::new(lowering.mentions),
        missing_plugin: lowering.missing_plugin,
        macros: lowering.macros,
        mutations,
    })
}

impl<'s> Lowering<'s> {
    pub(super) fn expr(&mut self, node: &ast::Expr<'s>) -> Lowered<Expr> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(TOO_DEEP);
        }
        let expr = match node {
            ast::Expr::Var(variable) => self.name(variable.id),
            ast::Expr::Const(constant) => constant_of(&constant.value),
            ast::Expr::List(list) => self.all(&list.items).map(Expr::List),
            ast::Expr::Tuple(tuple) => self.all(&tuple.items).map(Expr::Tuple),
            ast::Expr::Map(map) => self.map(map),
            ast::Expr::GetAttr(get) => self.attribute(get),
            ast::Expr::GetItem(get) => self.item(get),
            ast::Expr::Slice(slice) => self.slice(slice),
            ast::Expr::UnaryOp(unary) => match unary.op {
                UnaryOpKind::Not => self.expr(&unary.expr).map(Box::new).map(Expr::Not),
                UnaryOpKind::Neg => self.expr(&unary.expr).map(Box::new).map(Expr::Negative),
            },
            ast::Expr::BinOp(binary) => self.binary(binary),
            ast::Expr::Compare(chain) => self.chain(chain),
            ast::Expr::IfExpr(branch) => self.conditional(branch),
            ast::Expr::Filter(filter) => {
                self.call(Callee::Filter, filter.name, filter.expr.as_ref(), &filter.args)
            }
            ast::Expr::Test(test) => {
                self.call(Callee::Test, test.name, Some(&test.expr), &test.args)
            }
            ast::Expr::Call(call) => match &call.expr {
                ast::Expr::Var(function) => {
                    self.call(Callee::Function, function.id, None, &call.args)
                }
                ast::Expr::GetAttr(get) => {
                    self.call(Callee::Method, get.name, Some(&get.expr), &call.args)
                }
                _ => Err(RARE_SYNTAX),
            },
        };
        self.depth -= 1;
        expr
    }

    fn all(&mut self, nodes: &[ast::Expr<'s>]) -> Lowered<Vec<Expr>> {
        let mut all = Vec::with_capacity(nodes.len());
        for node in nodes {
            all.push(self.expr(node)?);
        }
        Ok(all)
    }

    fn optional(&mut self, node: Option<&ast::Expr<'s>>, default: Value) -> Lowered<Expr> {
        match node {
            Some(node) => self.expr(node),
            None => Ok(Expr::Constant(default)),
        }
    }

    fn name(&mut self, name: &'s str) -> Lowered<Expr> {
        let is_bound = self.bound.contains(&name);
        if matches!(name, "self" | "caller" | "kwargs" | "varargs")
            || (name == "loop" && (is_bound || self.frame > 0))
        {
            return Err(RARE_SYNTAX);
        }
        if !is_bound {
            self.mentions.add_variable(name);
            if self.frame > 0 && !self.read_in_frames.contains(&(name, self.frame)) {
                self.read_in_frames.push((name, self.frame));
            }
        }
        Ok(Expr::Name(name.to_owned()))
    }

    fn map(&mut self, map: &ast::Map<'s>) -> Lowered<Expr> {
        let mut parts = Vec::new();
        for (key, value) in map.keys.iter().zip(&map.values) {
            parts.push(self.expr(key)?);
            parts.push(self.expr(value)?);
        }
        Ok(Expr::Map(parts))
    }

    fn attribute(&mut self, get: &ast::GetAttr<'s>) -> Lowered<Expr> {
        if is_name(&get.expr, "loop") && self.bound.contains(&"loop") {
            return Ok(Expr::Loop(get.name.to_owned()));
        }
        Ok(Expr::Attribute(Box::new(self.expr(&get.expr)?), get.name.to_owned()))
    }

    fn item(&mut self, get: &ast::GetItem<'s>) -> Lowered<Expr> {
        Ok(Expr::Item(Box::new([self.expr(&get.expr)?, self.expr(&get.subscript_expr)?])))
    }

    fn slice(&mut self, slice: &ast::Slice<'s>) -> Lowered<Expr> {
        Ok(Expr::Slice(Box::new([
            self.expr(&slice.expr)?,
            self.optional(slice.start.as_ref(), Value::NULL)?,
            self.optional(slice.stop.as_ref(), Value::NULL)?,
            self.optional(slice.step.as_ref(), Value::NULL)?,
        ])))
    }

    fn binary(&mut self, binary: &ast::BinOp<'s>) -> Lowered<Expr> {
        let operands = Box::new([self.expr(&binary.left)?, self.expr(&binary.right)?]);
        let symbol = match binary.op {
            BinOpKind::ScAnd => return Ok(Expr::And(operands)),
            BinOpKind::ScOr => return Ok(Expr::Or(operands)),
            BinOpKind::Concat => {
                return Ok(match *operands {
                    [Expr::Concat(mut parts), last] => {
                        parts.push(last);
                        Expr::Concat(parts)
                    }
                    pair => Expr::Concat(pair.into()),
                });
            }
            BinOpKind::Eq => "==",
            BinOpKind::Ne => "!=",
            BinOpKind::Lt => "<",
            BinOpKind::Lte => "<=",
            BinOpKind::Gt => ">",
            BinOpKind::Gte => ">=",
            BinOpKind::In => "in",
            BinOpKind::Add => "+",
            BinOpKind::Sub => "-",
            BinOpKind::Mul => "*",
            BinOpKind::Div => "/",
            BinOpKind::FloorDiv => "//",
            BinOpKind::Rem => "%",
            BinOpKind::Pow => "**",
        };
        Ok(Expr::Binary(symbol, operands))
    }

    /// Reads `a < b < c` as `a < b and b < c`. Each further level of chains in `b` would double the work.
    fn chain(&mut self, chain: &ast::Compare<'s>) -> Lowered<Expr> {
        let [first, second] = &chain.ops[..] else { return Err(RARE_SYNTAX) };
        let symbol = |step: &ast::CompareOp<'_>| match step.op {
            CompareOpKind::Eq => Ok("=="),
            CompareOpKind::Lt => Ok("<"),
            CompareOpKind::Lte => Ok("<="),
            CompareOpKind::Gt => Ok(">"),
            CompareOpKind::Gte => Ok(">="),
            _ => Err(RARE_SYNTAX),
        };
        let left = Box::new([self.expr(&chain.expr)?, self.expr(&first.expr)?]);
        let right = Box::new([self.expr(&first.expr)?, self.expr(&second.expr)?]);
        Ok(Expr::And(Box::new([
            Expr::Binary(symbol(first)?, left),
            Expr::Binary(symbol(second)?, right),
        ])))
    }

    fn conditional(&mut self, branch: &ast::IfExpr<'s>) -> Lowered<Expr> {
        let was_conditional = std::mem::replace(&mut self.is_conditional, true);
        let parts = [
            self.expr(&branch.test_expr)?,
            self.expr(&branch.true_expr)?,
            self.optional(branch.false_expr.as_ref(), special::new(special::BLANK, ""))?,
        ];
        self.is_conditional = was_conditional;
        Ok(Expr::If(Box::new(parts)))
    }

    pub(super) fn call(
        &mut self,
        callee: Callee,
        name: &'s str,
        subject: Option<&ast::Expr<'s>>,
        arguments: &[CallArg<'s>],
    ) -> Lowered<Expr> {
        let mut call =
            Call { callee, name: name.to_owned(), positional: Vec::new(), named: Vec::new() };
        if let Some(subject) = subject {
            call.positional.push(self.expr(subject)?);
        }
        for argument in arguments {
            match argument {
                CallArg::Pos(value) => call.positional.push(self.expr(value)?),
                CallArg::Kwarg(name, value)
                    if !call.named.iter().any(|(other, _)| other == name) =>
                {
                    call.named.push(((*name).to_owned(), self.expr(value)?));
                }
                _ => return Err(RARE_SYNTAX),
            }
        }
        match callee {
            Callee::Filter | Callee::Test
                if !self.is_conditional && self.missing_plugin.is_none() =>
            {
                self.missing_plugin = filters::missing(callee, name);
            }
            Callee::Method if methods::is_mutation(name) => match &call.positional[0] {
                Expr::Name(own) => self.mutations.names.push(own.clone()),
                _ => self.mutations.is_open = true,
            },
            Callee::Function if !functions::NAMES.contains(&name) => drop(self.name(name)?),
            Callee::Function if matches!(name, "lookup" | "query" | "q") => {
                self.mention_lookup(&call.positional);
            }
            _ => {}
        }
        Ok(Expr::Call(Box::new(call)))
    }

    fn mention_lookup(&mut self, arguments: &[Expr]) {
        self.mentions.is_open = true;
        for term in arguments.iter().filter_map(Expr::as_str) {
            if is_template(term) {
                skim::skim(term, &mut self.mentions);
            }
        }
    }
}

impl Expr {
    /// Returns the content of a string constant.
    pub(in crate::jinja) fn as_str(&self) -> Option<&str> {
        if let Self::Constant(value) = self { value.as_str() } else { None }
    }
}

fn constant_of(constant: &minijinja::Value) -> Lowered<Expr> {
    let value = if let Some(text) = constant.as_str() {
        Value::string(text)
    } else if constant.is_none() {
        Value::NULL
    } else if constant.is_integer() {
        Value::int(constant.as_i64().ok_or(RARE_SYNTAX)?)
    } else if constant.is_number() {
        let number = f64::try_from(constant.clone()).ok().filter(|number| number.is_finite());
        Value::float(number.ok_or(RARE_SYNTAX)?)
    } else {
        Value::bool(constant.is_true())
    };
    Ok(Expr::Constant(value))
}

fn is_name(node: &ast::Expr<'_>, name: &str) -> bool {
    matches!(node, ast::Expr::Var(variable) if variable.id == name)
}
