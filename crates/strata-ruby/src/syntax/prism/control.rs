//! Lowers conditions, loops and `rescue`.

use ruby_prism::{ArgumentsNode, BeginNode, CaseNode, ElseNode, IfNode, Node as Prism};

use super::lowering::Lowering;
use crate::syntax::{Begin, Jump, Kind, Node, Rescue, Span, When};

/// An `if` with more tests becomes a `case` without a subject, which does not nest.
const MOST_NESTED_TESTS: usize = 16;

impl Lowering<'_> {
    pub(super) fn control(&mut self, node: &Prism<'_>, span: Span) -> Option<Kind> {
        Some(by_type!(node as it {
            as_if_node => self.conditional(&it, span),
            as_unless_node => Kind::If {
                test: self.node(&it.predicate()).into(),
                otherwise: self.statements(it.statements(), span).into(),
                then: self.otherwise(it.else_clause(), span).into(),
            },
            as_and_node => Kind::And(self.node(&it.left()).into(), self.node(&it.right()).into()),
            as_or_node => Kind::Or(self.node(&it.left()).into(), self.node(&it.right()).into()),
            as_case_node => self.case(&it, span),
            as_while_node | as_until_node => Kind::While {
                test: self.node(&it.predicate()).into(),
                goes_on_if: node.as_while_node().is_some(),
                runs_first: it.is_begin_modifier(),
                body: self.statements(it.statements(), span).into(),
            },
            as_for_node => Kind::For {
                target: self.node(&it.index()).into(),
                collection: self.node(&it.collection()).into(),
                body: self.statements(it.statements(), span).into(),
            },
            as_begin_node => self.begin(&it, span),
            as_rescue_modifier_node => {
                let body = self.node(&it.expression());
                let handler = self.node(&it.rescue_expression());
                let rescues = vec![Rescue { classes: Vec::new(), target: None, body: handler }];
                Kind::Begin(Begin { body, rescues, otherwise: None, ensure: None }.into())
            },
            as_return_node => self.jump(Jump::Return, it.arguments(), span),
            as_break_node => self.jump(Jump::Break, it.arguments(), span),
            as_next_node => self.jump(Jump::Next, it.arguments(), span),
            as_defined_node => self.defined(&it.value()),
        } else {
            node.as_retry_node()?;
            self.jump(Jump::Retry, None, span)
        }))
    }

    fn conditional(&mut self, node: &IfNode<'_>, span: Span) -> Kind {
        let elsifs = || {
            let first = node.subsequent().and_then(|it| it.as_if_node());
            std::iter::successors(first, |it| it.subsequent()?.as_if_node())
        };
        let test = self.node(&node.predicate());
        let then = self.statements(node.statements(), span);
        if elsifs().count() < MOST_NESTED_TESTS {
            let otherwise = self.or_nil(node.subsequent(), span).into();
            return Kind::If { test: test.into(), then: then.into(), otherwise };
        }
        let mut arms = vec![When { values: vec![test], body: then }];
        let mut rest = None;
        for elsif in elsifs() {
            let values = vec![self.node(&elsif.predicate())];
            arms.push(When { values, body: self.statements(elsif.statements(), span) });
            rest = elsif.subsequent();
        }
        Kind::Case { subject: None, arms, otherwise: self.or_nil(rest, span).into() }
    }

    fn otherwise(&mut self, clause: Option<ElseNode<'_>>, span: Span) -> Node {
        self.statements(clause.and_then(|it| it.statements()), span)
    }

    fn case(&mut self, node: &CaseNode<'_>, span: Span) -> Kind {
        let subject = self.optional(node.predicate()).map(Box::new);
        let mut arms = Vec::new();
        for arm in node.conditions().iter().filter_map(|it| it.as_when_node()) {
            let values = self.nodes(&arm.conditions());
            arms.push(When { values, body: self.statements(arm.statements(), span) });
        }
        Kind::Case { subject, arms, otherwise: self.otherwise(node.else_clause(), span).into() }
    }

    fn begin(&mut self, node: &BeginNode<'_>, span: Span) -> Kind {
        let body = self.statements(node.statements(), span);
        let mut rescues = Vec::new();
        for clause in
            std::iter::successors(node.rescue_clause(), ruby_prism::RescueNode::subsequent)
        {
            rescues.push(Rescue {
                classes: self.nodes(&clause.exceptions()),
                target: self.optional(clause.reference()),
                body: self.statements(clause.statements(), span),
            });
        }
        let otherwise = node.else_clause().map(|it| self.statements(it.statements(), span));
        let ensure = node.ensure_clause().map(|it| self.statements(it.statements(), span));
        Kind::Begin(Begin { body, rescues, otherwise, ensure }.into())
    }

    fn jump(&mut self, jump: Jump, arguments: Option<ArgumentsNode<'_>>, span: Span) -> Kind {
        let mut values = arguments.map_or_default(|it| self.nodes(&it.arguments()));
        let value = match &values[..] {
            [] => Kind::Nil.at(span),
            [only] if !matches!(only.kind, Kind::Splat(_)) => values.remove(0),
            _ => Kind::Array(values).at(span),
        };
        Kind::Jump(jump, value.into())
    }

    fn defined(&mut self, operand: &Prism<'_>) -> Kind {
        match operand {
            // These are calls only in the lowered tree.
            Prism::InterpolatedSymbolNode { .. }
            | Prism::XStringNode { .. }
            | Prism::InterpolatedXStringNode { .. } => {
                Kind::String { text: arcstr::literal!("expression"), is_frozen: true }
            }
            _ => Kind::Defined(self.node(operand).into()),
        }
    }
}
