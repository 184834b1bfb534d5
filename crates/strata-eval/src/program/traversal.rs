//! Compiling traversals (HCL spec, "Index Operator", "Attribute Access Operator", "Splat
//! Operators").

use strata_diagnostics::Span;
use strata_syntax::NodeRef;
use strata_syntax::ast::{self, Expression, Traversal};
use strata_value::{Key, Value};

use super::code::{Instruction, Step, Steps};
use super::compile::{Compiler, literal_value};
use crate::limits::MAX_SPLATS;
use crate::message;

/// Returns whether a traversal is a name followed only by constant steps.
pub(super) fn is_reference(traversal: Traversal<'_>) -> bool {
    let named = matches!(traversal.base(), Some(Expression::Variable(_)));
    named
        && traversal.steps().all(|(_, step)| match step {
            ast::Step::Attribute(_) | ast::Step::LegacyIndex(_) => true,
            ast::Step::Index(key) => constant_key(key).is_some(),
            ast::Step::AttributeSplat | ast::Step::FullSplat => false,
        })
}

pub(crate) fn constant_key(key: NodeRef<'_>) -> Option<Value> {
    match Expression::cast(key)? {
        Expression::Literal(view) => literal_value(view),
        Expression::Template(view) => Some(Value::text(&view.literal()?)),
        _ => None,
    }
}

impl Compiler<'_> {
    pub(super) fn traversal(&mut self, traversal: Traversal<'_>) -> Instruction {
        let base = self.optional(traversal.base(), traversal.range());
        let steps: Vec<_> = traversal.steps().collect();
        Instruction::Path { base, steps: self.steps(&steps) }
    }

    /// `.*` applies the following attributes and legacy indexes to each element. `[*]` applies all
    /// following steps.
    fn steps(&mut self, steps: &[(NodeRef<'_>, ast::Step<'_>)]) -> Steps {
        let mut compiled = Vec::with_capacity(steps.len());
        let mut rest = steps;
        while let [(node, step), following @ ..] = rest {
            let span = self.span(node.range());
            let (step, taken) = self.step(*step, span, following);
            compiled.push((step, span));
            rest = &following[taken..];
        }
        let (start, len) = (self.code.steps.len() as u32, compiled.len() as u32);
        self.code.steps.extend(compiled);
        Steps { start, len }
    }

    /// Also returns how many of the following steps this one consumed.
    fn step(
        &mut self,
        step: ast::Step<'_>,
        span: Span,
        following: &[(NodeRef<'_>, ast::Step<'_>)],
    ) -> (Step, usize) {
        let taken = match step {
            ast::Step::Attribute(name) => {
                return (Step::Attribute(Key::text(name.text())), 0);
            }
            ast::Step::LegacyIndex(number) => {
                let step = match Value::parse_number(number.text()).ok() {
                    Some(number) => Step::Element(self.add_constant(number)),
                    None => Step::Index(self.number_or(None, span)),
                };
                return (step, 0);
            }
            ast::Step::Index(key) => {
                let step = match constant_key(key) {
                    Some(key) => Step::Element(self.add_constant(key)),
                    None => Step::Index(self.optional(Expression::cast(key), key.range())),
                };
                return (step, 0);
            }
            ast::Step::AttributeSplat => {
                let attributes = |(_, step): &&(NodeRef<'_>, ast::Step<'_>)| {
                    matches!(step, ast::Step::Attribute(_) | ast::Step::LegacyIndex(_))
                };
                following.iter().take_while(attributes).count()
            }
            ast::Step::FullSplat => following.len(),
        };
        (self.splat(span, &following[..taken]), taken)
    }

    fn splat(&mut self, marker: Span, each: &[(NodeRef<'_>, ast::Step<'_>)]) -> Step {
        if self.splats == MAX_SPLATS {
            return Step::Index(self.broken(vec![message::too_many_splats(marker)], marker));
        }
        self.splats += 1;
        let slot = self.bind(None);
        let base = self.push(Instruction::Local(slot, None), marker);
        let steps = self.steps(each);
        self.unbind();
        self.splats -= 1;
        let mut span = marker;
        span.end = self.code.steps(steps).last().map_or(span.end, |(_, last)| last.end);
        Step::Splat { each: self.push(Instruction::Path { base, steps }, span), slot }
    }
}
