//! Converts the tree of `minijinja`, and notes what it mentions.

use std::sync::Arc;

use minijinja::machinery::ast::{self, BinOpKind, CallArg, CompareOpKind, Stmt, UnaryOpKind};
use strata_value::Value;

use super::{Body, Call, Callee, Expr, Loop, Statement, Target, Template, skim};
use crate::jinja::{Mentions, PeerUse, filters, functions, is_template, special};

pub(super) const RARE_SYNTAX: &str = "Strata does not evaluate this form of Jinja";
pub(super) const TOO_DEEP: &str = "it is nested too deeply";

/// Python compiles at most 20 nested loops.
const MAX_FRAMES: usize = 12;
const MAX_DEPTH: usize = 64;

/// The error is the reason why the template is unknown.
type Lowered<T> = Result<T, &'static str>;

#[derive(Default)]
struct Lowering<'s> {
    mentions: Mentions,
    missing_plugin: Option<String>,
    /// The names that are certainly set at this point.
    bound: Vec<&'s str>,
    /// The number of loops and `set` blocks around this point.
    frame: usize,
    /// The variables that such frames have read, each with its frame.
    read_in_frames: Vec<(&'s str, usize)>,
    is_conditional: bool,
    depth: usize,
}

pub(super) fn template(tree: &Stmt<'_>) -> Lowered<Template> {
    let Stmt::Template(root) = tree else { return Err(RARE_SYNTAX) };
    let mut lowering = Lowering::default();
    let body = Body::Statements(lowering.statements(&root.children)?);
    Ok(Template {
        body,
        mentions: Arc::new(lowering.mentions),
        missing_plugin: lowering.missing_plugin,
    })
}

impl<'s> Lowering<'s> {
    fn statements(&mut self, nodes: &[Stmt<'s>]) -> Lowered<Vec<Statement>> {
        let outer_names = self.bound.len();
        let mut statements = Vec::with_capacity(nodes.len());
        for node in nodes {
            if !matches!(node, Stmt::EmitRaw(data) if data.raw.is_empty()) {
                statements.push(self.statement(node)?);
            }
        }
        self.bound.truncate(outer_names);
        Ok(statements)
    }

    fn statement(&mut self, node: &Stmt<'s>) -> Lowered<Statement> {
        Ok(match node {
            Stmt::EmitRaw(data) => Statement::Print(Expr::Constant(Value::string(data.raw))),
            Stmt::EmitExpr(print) => {
                let printed = self.expr(&print.expr)?;
                if printed.has_whole_peers() {
                    self.mentions.add_peer_use(PeerUse::All);
                }
                Statement::Print(printed)
            }
            Stmt::IfCond(branch) => {
                let was_conditional = std::mem::replace(&mut self.is_conditional, true);
                let condition = self.expr(&branch.expr)?;
                let then = self.statements(&branch.true_body)?;
                let otherwise = self.statements(&branch.false_body)?;
                self.is_conditional = was_conditional;
                Statement::If { condition, then, otherwise }
            }
            Stmt::ForLoop(node) if !node.recursive => {
                Statement::For(Box::new(self.for_loop(node)?))
            }
            Stmt::Set(set) => {
                let value = self.expr(&set.expr)?;
                Statement::Set(self.target(&set.target)?, value)
            }
            Stmt::SetBlock(set) if set.filter.is_none() => {
                let was_conditional = self.enter_frame()?;
                let body = self.statements(&set.body)?;
                self.leave_frame(was_conditional);
                Statement::SetBlock(self.target(&set.target)?, body)
            }
            _ => return Err("Strata evaluates only the statements `if`, `for` and `set`"),
        })
    }

    fn for_loop(&mut self, node: &ast::ForLoop<'s>) -> Lowered<Loop> {
        let source = self.expr(&node.iter)?;
        let was_conditional = self.enter_frame()?;
        let outer_names = self.bound.len();
        let target = self.target(&node.target)?;
        let condition = match &node.filter_expr {
            Some(condition) => Some(self.expr(condition)?),
            None => None,
        };
        self.bound.push("loop");
        let body = self.statements(&node.body)?;
        self.bound.truncate(outer_names);
        let otherwise = self.statements(&node.else_body)?;
        self.leave_frame(was_conditional);
        Ok(Loop { target, source, condition, body, otherwise })
    }

    fn enter_frame(&mut self) -> Lowered<bool> {
        self.frame += 1;
        if self.frame > MAX_FRAMES {
            return Err(TOO_DEEP);
        }
        Ok(std::mem::take(&mut self.is_conditional))
    }

    fn leave_frame(&mut self, was_conditional: bool) {
        self.frame -= 1;
        self.is_conditional = was_conditional;
    }

    fn target(&mut self, node: &ast::Expr<'s>) -> Lowered<Target> {
        match node {
            ast::Expr::Var(name) => {
                // A later `set` outside of a loop hides the variable from that loop.
                if self
                    .read_in_frames
                    .iter()
                    .any(|&(read, frame)| read == name.id && frame > self.frame)
                {
                    return Err(RARE_SYNTAX);
                }
                self.bound.push(name.id);
                Ok(Target::Name(name.id.to_owned()))
            }
            ast::Expr::List(list) if !list.items.is_empty() => {
                let mut targets = Vec::new();
                for item in &list.items {
                    targets.push(self.target(item)?);
                }
                Ok(Target::Several(targets))
            }
            ast::Expr::GetAttr(get) => match &get.expr {
                ast::Expr::Var(owner) => Ok(Target::Attribute {
                    namespace: owner.id.to_owned(),
                    name: get.name.to_owned(),
                }),
                _ => Err(RARE_SYNTAX),
            },
            _ => Err(RARE_SYNTAX),
        }
    }

    fn expr(&mut self, node: &ast::Expr<'s>) -> Lowered<Expr> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(TOO_DEEP);
        }
        let expr = match node {
            ast::Expr::Var(variable) => self.name(variable.id),
            ast::Expr::Const(constant) => self.constant(&constant.value),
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
        if name == "self" || (name == "loop" && (is_bound || self.frame > 0)) {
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

    fn constant(&mut self, constant: &minijinja::Value) -> Lowered<Expr> {
        let value = if let Some(text) = constant.as_str() {
            self.mentions.add_string(text);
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
        self.mentions.words.insert(get.name.to_owned());
        Ok(Expr::Attribute(Box::new(self.owner(&get.expr, Some(get.name))?), get.name.to_owned()))
    }

    fn item(&mut self, get: &ast::GetItem<'s>) -> Lowered<Expr> {
        let is_own_host =
            is_name(&get.expr, "hostvars") && is_name(&get.subscript_expr, "inventory_hostname");
        let owner = if is_own_host {
            self.mentions.add_peer_use(PeerUse::Nothing);
            Expr::Name("hostvars".to_owned())
        } else {
            self.owner(&get.expr, string_of(&get.subscript_expr))?
        };
        Ok(Expr::Item(Box::new([owner, self.expr(&get.subscript_expr)?])))
    }

    /// Converts the `a` of `a.key`. For `groups` it mentions only that group, and for `hostvars` none.
    fn owner(&mut self, node: &ast::Expr<'s>, key: Option<&str>) -> Lowered<Expr> {
        match key {
            Some(group) if is_name(node, "groups") && !self.bound.contains(&"groups") => {
                self.mentions.groups.insert(group.to_owned());
                Ok(Expr::Name("groups".to_owned()))
            }
            _ if is_name(node, "hostvars") && !self.bound.contains(&"hostvars") => {
                self.mentions.add_peer_use(PeerUse::Named);
                Ok(Expr::Name("hostvars".to_owned()))
            }
            _ => self.expr(node),
        }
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

    fn call(
        &mut self,
        callee: Callee,
        name: &'s str,
        subject: Option<&ast::Expr<'s>>,
        arguments: &[CallArg<'s>],
    ) -> Lowered<Expr> {
        let mut call =
            Call { callee, name: name.to_owned(), positional: Vec::new(), named: Vec::new() };
        if let Some(subject) = subject {
            call.positional.push(match (callee, name, arguments) {
                (Callee::Method, "get", [CallArg::Pos(key), ..]) => {
                    self.owner(subject, string_of(key))?
                }
                _ => self.expr(subject)?,
            });
        }
        for argument in arguments {
            match argument {
                // The filter `extract` takes an item of its argument.
                CallArg::Pos(value) => call.positional.push(self.owner(value, None)?),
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
            Callee::Function if !functions::NAMES.contains(&name) => drop(self.name(name)?),
            Callee::Function if matches!(name, "lookup" | "query" | "q") => {
                self.mention_lookup(&call.positional);
            }
            _ => {}
        }
        Ok(Expr::Call(Box::new(call)))
    }

    fn mention_lookup(&mut self, arguments: &[Expr]) {
        let plugin = arguments.first().and_then(Expr::as_str).map(filters::short_name);
        self.mentions.reads_by_name |=
            matches!(plugin, None | Some("vars" | "varnames" | "template"));
        for term in arguments.iter().filter_map(Expr::as_str) {
            if is_template(term) {
                skim::skim(term, &mut self.mentions);
            }
        }
        if let (Some("file" | "template"), [_, terms @ ..]) = (plugin, arguments) {
            self.mentions.paths.extend(terms.iter().filter_map(Expr::as_str).map(str::to_owned));
        }
    }
}

impl Expr {
    /// Returns the content of a string constant.
    pub(in crate::jinja) fn as_str(&self) -> Option<&str> {
        if let Self::Constant(value) = self { value.as_str() } else { None }
    }

    /// Whether its result may have all variables of another host.
    fn has_whole_peers(&self) -> bool {
        match self {
            Self::Attribute(owner, _) => owner.is_name("hostvars"),
            Self::Item(parts) => {
                parts[0].is_name("hostvars") && !parts[1].is_name("inventory_hostname")
            }
            Self::Call(call) if call.callee == Callee::Filter => match &call.positional[..] {
                // As in `map('extract', hostvars)`. Any other `map` picks a part.
                [.., last] if filters::short_name(&call.name) == "map" => last.is_name("hostvars"),
                [subject, ..] => subject.has_whole_peers(),
                [] => false,
            },
            _ => self.is_name("hostvars"),
        }
    }

    fn is_name(&self, name: &str) -> bool {
        matches!(self, Self::Name(own) if own == name)
    }
}

fn is_name(node: &ast::Expr<'_>, name: &str) -> bool {
    matches!(node, ast::Expr::Var(variable) if variable.id == name)
}

fn string_of<'n>(node: &'n ast::Expr<'_>) -> Option<&'n str> {
    if let ast::Expr::Const(constant) = node { constant.value.as_str() } else { None }
}
