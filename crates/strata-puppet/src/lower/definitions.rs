//! Classes, defined types, functions, nodes and type aliases.

use std::sync::{Arc, OnceLock};

use hashbrown::HashMap;
use strata_value::Key;

use super::Lowering;
use crate::NodeMatch;
use crate::ast::{Callable, Definition, DefinitionKind, Parameter};
use crate::tree::{Expr as Node, Kind, nodes};

/// How many variables a scope has room for besides its parameters.
const USUAL_VARIABLES: usize = 16;

impl Lowering<'_> {
    /// Returns whether the node is a definition.
    pub(super) fn add_definition(&mut self, node: &Node<'_>) -> bool {
        let lower_case = |node: &Node<'_>| Key::new(&node.name().to_ascii_lowercase());
        let (kind, mut code) = match node.kind {
            Kind::Class => (DefinitionKind::Class, self.callable(node)),
            Kind::Define => (DefinitionKind::Define, self.callable(node)),
            Kind::Function => (DefinitionKind::Function, self.callable(node)),
            Kind::Node => {
                let matches = nodes::Node(node).names().iter().map(node_match).collect();
                let body = self.expr(nodes::Definition(node).body());
                (DefinitionKind::Node(matches), Callable { parameters: None, body, returns: None })
            }
            Kind::Alias => {
                let name = nodes::Alias(node).name().name().to_owned();
                self.manifest.aliases.push((name, self.source(nodes::Alias(node).ty()).to_owned()));
                return true;
            }
            _ => return false,
        };
        if kind != DefinitionKind::Function {
            super::discard(&mut code.body);
        }
        let parent = nodes::Definition(node).parent().map(lower_case);
        let name = lower_case(node);
        let span = self.span(node);
        let mut positions = HashMap::with_capacity(code.parameters().len() + USUAL_VARIABLES);
        positions.extend(code.parameters().iter().map(|it| it.name).zip(0..));
        let definition = Definition {
            kind,
            name,
            module: self.module,
            parent,
            code,
            span,
            positions,
            keys: OnceLock::new(),
        };
        self.manifest.definitions.push(Arc::new(definition));
        true
    }

    /// The node has parameters and a block.
    pub(super) fn callable(&mut self, node: &Node<'_>) -> Callable {
        let written = nodes::Definition(node).parameter_list();
        let mut parameters = Vec::with_capacity(written.children.len());
        for parameter in &written.children {
            parameters.push(Parameter {
                name: Key::new(&parameter.text),
                ty: self.optional(nodes::Parameter(parameter).ty()),
                default: self.optional(nodes::Parameter(parameter).default()),
                is_rest: parameter.kind == Kind::Rest,
                default_fits: OnceLock::new(),
            });
        }
        Callable {
            parameters: if written.kind == Kind::Absent { None } else { Some(parameters) },
            body: self.expr(nodes::Definition(node).body()),
            returns: nodes::Definition(node).return_type().map(|ty| self.expr(ty)),
        }
    }
}

fn node_match(name: &Node<'_>) -> NodeMatch {
    match name.kind {
        Kind::Regex => NodeMatch::Regex(name.text.to_string()),
        _ if name.text == "default" => NodeMatch::Default,
        _ => NodeMatch::Name(name.text.to_lowercase()),
    }
}
