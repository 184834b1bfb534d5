//! Chooses the node definition, and declares the classes of a node classifier.

use std::sync::Arc;

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Evaluator;
use super::declarations::Attributes;
use super::matching::groups_of;
use super::resource_types::{ResourceType, TypeKind};
use super::resources::{NAMES, Resource};
use super::scopes::{Scope, TOP};
use super::stop::{Outcome, Stop};
use crate::NodeMatch;
use crate::environment::MainManifest;
use crate::environment::main_manifest::node_name;

pub(crate) struct ChosenNode {
    /// In [`MainManifest::nodes`].
    pub position: usize,
    /// The groups, if a pattern has matched.
    pub groups: Option<Value>,
}

impl Evaluator<'_> {
    pub(super) fn run_node(&mut self, main: &MainManifest) -> Outcome<()> {
        let Some((_, first)) = main.nodes.first() else { return Ok(()) };
        let Some(node) = self.choose_node(main)? else {
            let message = format!("no node definition matches `{}`", self.host.name());
            return Err(Stop::error(first.span, message)
                .hint("add one for the host, or `node default { }`"));
        };
        let statements = main.nodes[node.position].1.code.statements();
        self.enter_node(main, node)?;
        self.run_statements(statements)?;
        self.scopes.current_mut().local.groups = None;
        Ok(())
    }

    pub(crate) fn choose_node(&mut self, main: &MainManifest) -> Outcome<Option<ChosenNode>> {
        match self.node_for(main, &self.host.name().to_lowercase())? {
            Some(chosen) => Ok(Some(chosen)),
            None => self.node_for(main, "default"),
        }
    }

    /// Starts the scope of a node definition.
    pub(crate) fn enter_node(&mut self, main: &MainManifest, node: ChosenNode) -> Outcome<()> {
        let (pattern, definition) = &main.nodes[node.position];
        let title = Value::string(node_name(pattern));
        self.log.node_block = Some(match pattern {
            NodeMatch::Regex(source) => format!("/{source}/"),
            _ => node_name(pattern),
        });

        let ty = ResourceType {
            name: Key::new("Node"),
            kind: TypeKind::Written(Arc::clone(definition)),
        };
        let source = Key::new("(node)");
        let id = self.add_resource(Resource {
            has_begun: true,
            ..Resource::new(ty, title.clone(), TOP, source, definition.span)
        })?;
        let mut scope = Scope::new(id, source, None);
        scope.bind(NAMES.title, title.clone(), true);
        scope.bind(NAMES.name, title, true);
        scope.local.groups = node.groups;
        let scope = self.scopes.add(scope, TOP, false);
        self.scopes.all[scope].global = scope;
        self.scopes.of_node = scope;
        self.scopes.current = scope;
        Ok(())
    }

    /// A name wins over a pattern.
    fn node_for(&mut self, main: &MainManifest, name: &str) -> Outcome<Option<ChosenNode>> {
        if let Some(at) = main.node_names.get(name) {
            return Ok(Some(ChosenNode { position: *at, groups: None }));
        }
        for (at, (pattern, definition)) in main.nodes.iter().enumerate() {
            if let NodeMatch::Regex(source) = pattern
                && let Some(Some(groups)) = self.find_match(source, name, 0, definition.span)?
            {
                return Ok(Some(ChosenNode {
                    position: at,
                    groups: Some(groups_of(&groups, name)),
                }));
            }
        }
        Ok(None)
    }

    /// These classes run with the first round of defined types, those with parameters first.
    pub(super) fn declare_classified(&mut self) -> Outcome<()> {
        let mut classes = self.host.classes();
        classes.sort_by_key(|(_, parameters)| parameters.is_empty());
        for (name, parameters) in classes {
            let attributes = if parameters.is_empty() {
                None
            } else {
                Some(self.attributes_in(&Value::map(parameters), Span::NONE)?)
            };
            if name.starts_with("::") {
                let message = format!("the node classifier declares `{name}`");
                return Err(Stop::error(Span::NONE, message).hint("remove the leading `::`"));
            }
            let key = Key::new(&name.to_lowercase());
            // Puppet looks for the parameters under the name in lower case.
            let attributes = attributes
                .map(|it| if key.as_str() == Some(&name) { it } else { Attributes::default() });
            let declared = self.add_class(&key.to_value(), attributes, Span::NONE);
            declared
                .map_err(|stop| stop.with(|error| error.note("the node classifier declares it")))?;
        }
        Ok(())
    }
}
