//! The walk over Prism's tree.

use ruby_prism::{ConstantId, Location, Node as Prism, NodeList, StatementsNode, Visit};
use strata_value::Key;

use super::erb::SourceMap;
use super::scopes::Scopes;
use crate::limits::MAX_SYNTAX_DEPTH;
use crate::syntax::{Kind, Node, Span};

pub(super) struct Lowering<'m> {
    pub(super) map: Option<&'m SourceMap>,
    pub(super) freezes_strings: bool,
    pub(super) scopes: Scopes,
    depth: u32,
    /// The first node beyond the limit. The tree is incomplete then.
    pub(super) too_deep: Option<Span>,
}

pub(super) fn key(name: &ConstantId<'_>) -> Key {
    key_of(name.as_slice())
}

pub(super) fn key_of(name: &[u8]) -> Key {
    Key::new(&String::from_utf8_lossy(name))
}

impl<'m> Lowering<'m> {
    pub(super) fn new(map: Option<&'m SourceMap>, freezes_strings: bool) -> Self {
        Self { map, freezes_strings, scopes: Scopes::default(), depth: 0, too_deep: None }
    }

    pub(super) fn span(&self, location: &Location<'_>) -> Span {
        let span = Span { start: location.start(), end: location.end() };
        self.map.map_or(span, |map| map.span(span))
    }

    /// Runs `lower` one level further down in the tree.
    fn below(&mut self, span: Span, lower: impl FnOnce(&mut Self) -> Node) -> Node {
        if self.depth >= MAX_SYNTAX_DEPTH {
            self.too_deep.get_or_insert(span);
            return Kind::Nil.at(span);
        }
        self.depth += 1;
        let node = stacker::maybe_grow(128 << 10, 4 << 20, || lower(self));
        self.depth -= 1;
        node
    }

    pub(super) fn node(&mut self, node: &Prism<'_>) -> Node {
        let span = self.span(&node.location());
        by_type!(node as it {
            as_statements_node => self.statements(Some(it), span),
            as_program_node => self.statements(Some(it.statements()), span),
            as_implicit_node => self.node(&it.value()),
            as_embedded_variable_node => self.node(&it.variable()),
            as_embedded_statements_node | as_else_node => self.statements(it.statements(), span),
            as_parentheses_node => self.below(span, |this| this.or_nil(it.body(), span)),
        } else {
            self.below(span, |this| this.kind(node, span).at(span))
        })
    }

    fn kind(&mut self, node: &Prism<'_>, span: Span) -> Kind {
        self.invocation(node, span)
            .or_else(|| self.literal(node, span))
            .or_else(|| self.control(node, span))
            .or_else(|| self.variable_or_assignment(node, span))
            .or_else(|| self.definition(node, span))
            .unwrap_or_else(|| self.unsupported(node))
    }

    pub(super) fn nodes(&mut self, nodes: &NodeList<'_>) -> Vec<Node> {
        let mut lowered = Vec::with_capacity(nodes.len());
        lowered.extend(nodes.iter().map(|it| self.node(&it)));
        lowered
    }

    pub(super) fn optional(&mut self, node: Option<Prism<'_>>) -> Option<Node> {
        node.map(|it| self.node(&it))
    }

    pub(super) fn or_nil(&mut self, node: Option<Prism<'_>>, parent: Span) -> Node {
        self.optional(node).unwrap_or(Kind::Nil.at(parent))
    }

    pub(super) fn statements(&mut self, list: Option<StatementsNode<'_>>, parent: Span) -> Node {
        let Some(list) = list else { return Kind::Nil.at(parent) };
        let body = list.body();
        if body.len() <= 1 {
            return self.or_nil(body.first(), parent);
        }
        Kind::Sequence(self.nodes(&body)).at(self.span(&list.location()))
    }

    fn unsupported(&mut self, node: &Prism<'_>) -> Kind {
        let construct = match node {
            Prism::CaseMatchNode { .. }
            | Prism::MatchPredicateNode { .. }
            | Prism::MatchRequiredNode { .. } => "pattern matching",
            Prism::FlipFlopNode { .. } => "a flip-flop",
            Prism::RationalNode { .. } => "a rational number",
            Prism::ImaginaryNode { .. } => "a complex number",
            Prism::MatchLastLineNode { .. } | Prism::InterpolatedMatchLastLineNode { .. } => {
                "a regular expression as a condition"
            }
            Prism::AliasGlobalVariableNode { .. } | Prism::AliasMethodNode { .. } => "this `alias`",
            Prism::RedoNode { .. } => "`redo`",
            Prism::UndefNode { .. } => "`undef`",
            Prism::PreExecutionNode { .. } => "`BEGIN`",
            Prism::PostExecutionNode { .. } => "`END`",
            Prism::SourceEncodingNode { .. } => "`__ENCODING__`",
            _ => "this syntax",
        };
        let mut children = Children { lowering: self, nodes: Vec::new() };
        by_type!(node as it {
            as_alias_method_node => children.visit_alias_method_node(&it),
            as_alternation_pattern_node => children.visit_alternation_pattern_node(&it),
            as_array_pattern_node => children.visit_array_pattern_node(&it),
            as_assoc_node => children.visit_assoc_node(&it),
            as_assoc_splat_node => children.visit_assoc_splat_node(&it),
            as_capture_pattern_node => children.visit_capture_pattern_node(&it),
            as_case_match_node => children.visit_case_match_node(&it),
            as_find_pattern_node => children.visit_find_pattern_node(&it),
            as_flip_flop_node => children.visit_flip_flop_node(&it),
            as_hash_pattern_node => children.visit_hash_pattern_node(&it),
            as_in_node => children.visit_in_node(&it),
            as_interpolated_match_last_line_node => children.visit_interpolated_match_last_line_node(&it),
            as_match_predicate_node => children.visit_match_predicate_node(&it),
            as_match_required_node => children.visit_match_required_node(&it),
            as_pinned_expression_node => children.visit_pinned_expression_node(&it),
            as_pinned_variable_node => children.visit_pinned_variable_node(&it),
            as_post_execution_node => children.visit_post_execution_node(&it),
            as_pre_execution_node => children.visit_pre_execution_node(&it),
            as_shareable_constant_node => children.visit_shareable_constant_node(&it),
            as_undef_node => children.visit_undef_node(&it),
        } else {});
        Kind::Unsupported { construct, children: children.nodes }
    }
}

/// Lowers the direct children of a node.
struct Children<'l, 'm> {
    lowering: &'l mut Lowering<'m>,
    nodes: Vec<Node>,
}

impl<'p> Visit<'p> for Children<'_, '_> {
    fn visit(&mut self, node: &Prism<'p>) {
        self.nodes.push(self.lowering.node(node));
    }
}
