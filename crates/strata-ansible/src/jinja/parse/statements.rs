//! Converts the statements in the tree of `minijinja`.

use minijinja::machinery::ast::{self, Stmt};
use strata_value::Value;

use super::lower::{Lowered, Lowering, RARE_SYNTAX, TOO_DEEP};
use super::{Action, Callee, Expr, Loop, Macro, Statement, Target};
use crate::jinja::methods;

/// Python compiles at most 20 nested loops.
const MAX_FRAMES: usize = 12;

impl<'s> Lowering<'s> {
    pub(super) fn statements(&mut self, nodes: &[Stmt<'s>]) -> Lowered<Vec<Statement>> {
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
        let (span, action) = match node {
            Stmt::EmitRaw(data) => {
                let offset = data.raw.as_ptr().addr().wrapping_sub(self.source.as_ptr().addr());
                let action = Action::Print(Expr::Constant(Value::string(data.raw)));
                return Ok(Statement { action, line: self.line_at(offset), tag: String::new() });
            }
            Stmt::EmitExpr(print) => (print.span(), Action::Print(self.expr(&print.expr)?)),
            Stmt::IfCond(branch) => (branch.span(), self.branch(branch)?),
            Stmt::ForLoop(node) if !node.recursive => {
                (node.span(), Action::For(Box::new(self.for_loop(node)?)))
            }
            Stmt::Set(set) => (set.span(), self.set(set)?),
            // Ansible may lack the extension, but the result of a mutation is unknown anyway.
            Stmt::Do(node)
                if let ast::Expr::GetAttr(get) = &node.call.expr
                    && methods::is_mutation(get.name) =>
            {
                let call = self.call(Callee::Method, get.name, Some(&get.expr), &node.call.args)?;
                (node.span(), Action::Set(Target::Name(String::new()), call))
            }
            Stmt::SetBlock(set) if set.filter.is_none() => {
                let was_conditional = self.enter_frame()?;
                let body = self.statements(&set.body)?;
                self.leave_frame(was_conditional);
                (set.span(), Action::SetBlock(self.target(&set.target)?, body))
            }
            Stmt::Macro(node) if self.frame == 0 => (node.span(), self.definition(node)?),
            Stmt::Include(node)
                if !self.tag_at(node.span().start_offset).ends_with("without context") =>
            {
                self.mentions.is_open = true;
                let name = self.expr(&node.name)?;
                (node.span(), Action::Include { name, is_optional: node.ignore_missing })
            }
            Stmt::Import(node) => {
                let targets = vec![(self.target(&node.name)?, None)];
                (node.span(), self.import(&node.expr, targets, node.span().start_offset)?)
            }
            Stmt::FromImport(node) => {
                let mut targets = Vec::new();
                for (name, alias) in &node.names {
                    let ast::Expr::Var(exported) = name else { return Err(RARE_SYNTAX) };
                    let target = self.target(alias.as_ref().unwrap_or(name))?;
                    targets.push((target, Some(exported.id.to_owned())));
                }
                (node.span(), self.import(&node.expr, targets, node.span().start_offset)?)
            }
            _ => return Err(RARE_SYNTAX),
        };
        let line = self.line_at(span.start_offset as usize);
        Ok(Statement { action, line, tag: self.tag_at(span.start_offset) })
    }

    fn line_at(&self, offset: usize) -> usize {
        self.line_ends.partition_point(|end| *end < offset) + 1
    }

    /// Returns the inside of the tag that starts at or just before an offset, in one line.
    fn tag_at(&self, offset: u32) -> String {
        let rest = self.source.get(offset as usize..).unwrap_or_default();
        let rest = rest.strip_prefix("{{").or(rest.strip_prefix("{%")).unwrap_or(rest);
        let mut ends = rest.match_indices('}').map(|(at, _)| at);
        let end = ends.find(|at| rest[..*at].ends_with(['}', '%'])).map_or(0, |at| at - 1);
        let words: Vec<_> = rest[..end].trim_matches(['-', '+']).split_whitespace().collect();
        if words.is_empty() { "…".to_owned() } else { words.join(" ") }
    }

    fn branch(&mut self, branch: &ast::IfCond<'s>) -> Lowered<Action> {
        let was_conditional = std::mem::replace(&mut self.is_conditional, true);
        let condition = self.expr(&branch.expr)?;
        let then = self.statements(&branch.true_body)?;
        let otherwise = self.statements(&branch.false_body)?;
        self.is_conditional = was_conditional;
        Ok(Action::If { condition, then, otherwise })
    }

    fn set(&mut self, set: &ast::Set<'s>) -> Lowered<Action> {
        let value = self.expr(&set.expr)?;
        if let ast::Expr::Var(name) = &set.target {
            let is_new = matches!(&value, Expr::List(parts) | Expr::Map(parts) if parts.is_empty());
            self.assignments.push((name.id, is_new));
        }
        Ok(Action::Set(self.target(&set.target)?, value))
    }

    fn definition(&mut self, node: &ast::Macro<'s>) -> Lowered<Action> {
        self.bound.push(node.name);
        let outer_names = self.bound.len();
        let outer_reads = self.read_in_frames.len();
        let was_conditional = self.enter_frame()?;
        let first_default = node.args.len() - node.defaults.len();
        let mut parameters = Vec::new();
        for (position, argument) in node.args.iter().enumerate() {
            let ast::Expr::Var(name) = argument else { return Err(RARE_SYNTAX) };
            let default =
                position.checked_sub(first_default).map(|at| self.expr(&node.defaults[at]));
            parameters.push((name.id.to_owned(), default.transpose()?));
            self.bound.push(name.id);
            self.assignments.push((name.id, false));
        }
        let body = self.statements(&node.body)?;
        self.leave_frame(was_conditional);
        self.bound.truncate(outer_names);
        // A macro reads its names only when it is called.
        self.read_in_frames.truncate(outer_reads);
        self.macros.push(Macro { parameters, body });
        Ok(Action::Macro(Target::Name(node.name.to_owned()), self.macros.len() - 1))
    }

    fn import(
        &mut self,
        name: &ast::Expr<'s>,
        targets: Vec<(Target, Option<String>)>,
        offset: u32,
    ) -> Lowered<Action> {
        self.mentions.is_open = true;
        let has_context = self.tag_at(offset).ends_with(" with context");
        Ok(Action::Import { name: self.expr(name)?, targets, has_context })
    }

    fn for_loop(&mut self, node: &ast::ForLoop<'s>) -> Lowered<Loop> {
        let source = self.expr(&node.iter)?;
        let was_conditional = self.enter_frame()?;
        let outer_names = self.bound.len();
        let target = self.target(&node.target)?;
        let condition = node.filter_expr.as_ref().map(|it| self.expr(it)).transpose()?;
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
                ast::Expr::Var(owner) => {
                    self.mutations.has_attributes = true;
                    Ok(Target::Attribute {
                        namespace: owner.id.to_owned(),
                        name: get.name.to_owned(),
                    })
                }
                _ => Err(RARE_SYNTAX),
            },
            _ => Err(RARE_SYNTAX),
        }
    }
}
