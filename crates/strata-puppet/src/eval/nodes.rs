//! Chooses the node definition, and declares the classes of a node classifier.

use std::sync::Arc;

use strata_diagnostics::Span;
use strata_ruby_text::Sieve;
use strata_value::{Key, Value};

use super::Evaluator;
use super::declarations::Attributes;
use super::matching::groups_of;
use super::resource_types::{ResourceType, TypeKind};
use super::resources::{NAMES, Resource};
use super::scopes::{Scope, TOP};
use super::stop::{Outcome, Stop};
use crate::environment::MainManifest;
use crate::environment::main_manifest::node_name;
use crate::{NodeMatch, opaque};

pub(crate) struct ChosenNode {
    /// In [`MainManifest::nodes`].
    pub position: usize,
    /// The groups, if a pattern has matched.
    pub groups: Option<Value>,
}

/// The node definition of a host.
pub(crate) enum NodeChoice {
    One(ChosenNode),
    None,
    /// The host is a sample, and does not say.
    Unknown,
}

impl ChosenNode {
    /// For a host whose name is unknown.
    pub(crate) fn at(position: usize) -> Self {
        Self { position, groups: Some(opaque::value("it depends on the host's name", &[])) }
    }
}

impl NodeChoice {
    pub(crate) fn known(self) -> Option<ChosenNode> {
        if let Self::One(node) = self { Some(node) } else { None }
    }
}

pub(crate) fn unknown_node() -> Value {
    opaque::value("the sample does not choose a node definition", &[])
}

impl Evaluator<'_> {
    pub(super) fn run_node(&mut self, main: &MainManifest) -> Outcome<()> {
        let Some((_, first)) = main.nodes.first() else { return Ok(()) };
        let node = match self.choose_node(main)? {
            NodeChoice::One(node) => node,
            NodeChoice::None => {
                let name = self.host.node().unwrap_or_default();
                return Err(Stop::error(
                    first.span,
                    format!("no node definition matches `{name}`"),
                )
                .hint("add one for the host, or `node default { }`"));
            }
            NodeChoice::Unknown => {
                self.add_wide_gap(unknown_node(), Span::NONE);
                self.add_unseen_code(unknown_node(), Span::NONE);
                return Ok(());
            }
        };
        let code = &main.nodes[node.position].1.code;
        self.note_entry(&code.body);
        self.enter_node(main, node)?;
        self.run_statements(code.statements())?;
        self.scopes.current_mut().local.groups = None;
        Ok(())
    }

    pub(crate) fn choose_node(&mut self, main: &MainManifest) -> Outcome<NodeChoice> {
        let written = |wanted: NodeMatch| {
            let position = *main.node_names.get(&node_name(&wanted))?;
            (main.nodes[position].0 == wanted).then_some(position)
        };
        let position = match self.host.node() {
            None if main.nodes.is_empty() => return Ok(NodeChoice::None),
            None => written(NodeMatch::Default).filter(|_| main.nodes.len() == 1),
            Some(pattern) if pattern.starts_with('/') => {
                let source = pattern[1..].strip_suffix('/');
                source.and_then(|it| written(NodeMatch::Regex(it.to_owned())))
            }
            Some("default") if self.host.is_sample() => match written(NodeMatch::Default) {
                None => return Ok(NodeChoice::None),
                position => position,
            },
            Some(name) => {
                let chosen = match self.node_for(main, &name.to_lowercase())? {
                    None => self.node_for(main, "default")?,
                    chosen => chosen,
                };
                return Ok(chosen.map_or(NodeChoice::None, NodeChoice::One));
            }
        };
        Ok(position.map_or(NodeChoice::Unknown, |at| NodeChoice::One(ChosenNode::at(at))))
    }

    /// Starts the scope of a node definition.
    pub(crate) fn enter_node(&mut self, main: &MainManifest, node: ChosenNode) -> Outcome<()> {
        let (pattern, definition) = &main.nodes[node.position];
        let title = Value::string(node_name(pattern));
        self.log.node_block = Some(pattern.to_string());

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
        let (sieve, positions) = main.patterns.get_or_init(|| self.node_patterns(main));
        for candidate in sieve.candidates(name) {
            let at = positions[candidate];
            if let (NodeMatch::Regex(source), definition) = &main.nodes[at]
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

    fn node_patterns(&self, main: &MainManifest) -> (Sieve, Vec<usize>) {
        let mut needs = Vec::new();
        let mut positions = Vec::new();
        for (position, (node, _)) in main.nodes.iter().enumerate() {
            let NodeMatch::Regex(source) = node else { continue };
            let pattern = self.environment.reader.pattern(source);
            // An invalid pattern must be tried, so that it gets its error.
            needs.push(if pattern.check().is_ok() { pattern.needs().to_vec() } else { Vec::new() });
            positions.push(position);
        }
        (Sieve::new(&needs), positions)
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
            if let Err(stop) = declared {
                self.tolerate(stop.with(|error| error.note("the node classifier declares it")))?;
            }
        }
        Ok(())
    }
}
