//! Chooses the node definition, and declares the classes of a node classifier.

use std::sync::Arc;

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Evaluator;
use super::matching::groups_of;
use super::resource_types::{ResourceType, TypeKind};
use super::resources::{NAMES, Resource};
use super::scopes::{Scope, TOP};
use super::stop::{Exit, Outcome, Stop};
use crate::NodeMatch;
use crate::environment::MainManifest;
use crate::environment::main_manifest::node_name;

impl Evaluator<'_> {
    pub(super) fn run_node(&mut self, main: &MainManifest) -> Outcome<()> {
        let Some((_, first)) = main.nodes.first() else { return Ok(()) };
        let name = self.host.name().to_lowercase();
        let chosen = match self.node_for(main, &name)? {
            Some(chosen) => Some(chosen),
            None => self.node_for(main, "default")?,
        };
        let Some((at, groups)) = chosen else {
            let message = format!("no node definition matches `{}`", name.escape_debug());
            return Err(Stop::error(first.span, message)
                .hint("add one for the host, or `node default { }`"));
        };
        let (pattern, definition) = &main.nodes[at];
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
        scope.local.groups = groups;
        let scope = self.scopes.add(scope, TOP, false);
        self.scopes.all[scope].global = scope;
        self.scopes.of_node = scope;
        self.scopes.current = scope;
        self.until(Exit::Return, |this| this.eval(&definition.code.body))?;
        self.scopes.all[scope].local.groups = None;
        Ok(())
    }

    /// Returns the position of the definition, and the groups if a pattern has matched. A name wins over a pattern.
    fn node_for(
        &mut self,
        main: &MainManifest,
        name: &str,
    ) -> Outcome<Option<(usize, Option<Value>)>> {
        if let Some(at) = main.node_names.get(name) {
            return Ok(Some((*at, None)));
        }
        for (at, (pattern, definition)) in main.nodes.iter().enumerate() {
            if let NodeMatch::Regex(source) = pattern
                && let Some(Some(groups)) = self.find_match(source, name, 0, definition.span)?
            {
                return Ok(Some((at, Some(groups_of(&groups, name)))));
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
            let key = Key::new(&name.trim_start_matches("::").to_lowercase());
            // Puppet then looks for the parameters under the name without the colons.
            let attributes = attributes
                .map(|it| if key.as_str() == Some(&name) { it } else { Default::default() });
            let declared = self.add_class(key, attributes, Span::NONE);
            declared
                .map_err(|stop| stop.with(|error| error.note("the node classifier declares it")))?;
        }
        Ok(())
    }
}
