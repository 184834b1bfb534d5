//! What is known about a configuration so far, and what an expression needs beyond that.
//!
//! Each instance of a module is a *frame*, and each variable, local, output and block of a frame is a *node*.

use std::sync::{Arc, Mutex, PoisonError};

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostics, Span};
use strata_value::{Key, Map, Step, Value};

use crate::blocks::{Block, Switch};
use crate::configuration::{Configuration, Declared, nested};
use crate::expression::Reference;
use crate::instances::{Instance, InstanceKey, collected};
use crate::links::part_of;
use crate::resolve::{Object, Target, Undeclared};
use crate::{Expression, Purpose, Source, Unreached, digest};

/// What has been computed so far.
#[derive(Debug)]
pub(crate) struct State {
    pub(crate) purpose: Purpose,
    /// The blocks and values of the root that are left to the evaluation of another version.
    pub(crate) skipped: Unreached,
    /// The root comes first.
    pub(crate) frames: Vec<Frame>,
    /// They depend only on variables that have passed their validations.
    pub(crate) values: HashMap<Node, Value>,
    /// Those of the parts of the values. Each instance of a block may read the same large map.
    digests: Mutex<HashMap<(Node, Vec<Step>), u64>>,
    /// The templates behind unknown values, by their paths.
    pub(crate) templates: Mutex<HashMap<String, Option<Arc<Expression>>>>,
    /// For each node of [`Kind::Instances`] that has a value.
    pub(crate) instances: HashMap<Node, Vec<Instance>>,
    pub(crate) failures: HashMap<Node, Diagnostics>,
    /// All instances that were made, for their limit.
    pub(crate) instance_count: usize,
}

#[derive(Debug)]
pub(crate) struct Frame {
    /// The position of its module.
    pub(crate) module: usize,
    /// The start of its addresses, such as `module.net[0].`.
    pub(crate) prefix: String,
    /// The block that calls it, and the `count` or `each` of that instance.
    pub(crate) call: Option<(Node, Map)>,
    pub(crate) depth: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Node {
    pub(crate) frame: usize,
    pub(crate) kind: Kind,
    /// The name of a value, or the address of a block.
    pub(crate) name: Key,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Kind {
    Variable,
    Local,
    Output,
    /// A block with an unknown value for each instance.
    Instances,
    /// A call of a local module with all its outputs.
    Call,
}

/// Where an expression stands.
#[derive(Clone, Debug, Default)]
pub(crate) struct Place<'c> {
    pub(crate) frame: usize,
    /// `count`, `each` and iterators. They hide the names of the module.
    pub(crate) names: Map,
    /// Each of those with the expression that it comes from, outermost first.
    pub(crate) switches: Vec<(Key, &'c Expression)>,
}

/// A configuration with what is known about it.
#[derive(Clone, Copy)]
pub(crate) struct View<'c> {
    pub(crate) configuration: &'c Configuration,
    pub(crate) state: &'c State,
}

impl Default for State {
    fn default() -> Self {
        Self {
            purpose: Purpose::default(),
            skipped: Unreached::default(),
            frames: vec![Frame { module: 0, prefix: String::new(), call: None, depth: 0 }],
            values: HashMap::new(),
            digests: Mutex::default(),
            templates: Mutex::default(),
            instances: HashMap::new(),
            failures: HashMap::new(),
            instance_count: 0,
        }
    }
}

impl State {
    /// Whether a block, a text or a value of a frame is left to the evaluation of another version.
    pub(crate) fn skips(&self, frame: usize, address: &str) -> bool {
        frame == 0 && self.skipped.has(address)
    }

    /// Digests a part of the value of a node. Returns `None` if the node has no value.
    pub(crate) fn digest(&self, node: Node, path: &[Step]) -> Option<u64> {
        let value = self.values.get(&node)?;
        let mut digests = self.digests.lock().unwrap_or_else(PoisonError::into_inner);
        let known = digests.entry((node, path.to_vec()));
        Some(*known.or_insert_with(|| digest::of_value(&part_of(value, path).0)))
    }

    pub(crate) fn forget(&mut self, node: Node) {
        self.values.remove(&node);
        self.digests = Mutex::default();
    }

    pub(crate) fn module<'c>(
        &self,
        configuration: &'c Configuration,
        frame: usize,
    ) -> &'c Declared {
        &configuration.modules[self.frames[frame].module]
    }

    pub(crate) fn block<'c>(
        &self,
        configuration: &'c Configuration,
        node: Node,
    ) -> Option<&'c Block> {
        self.module(configuration, node.frame).declarations.blocks().by_address.get(node.text())
    }

    /// Returns the expression that gives a node its value. A variable of the root has none.
    pub(crate) fn definition<'c>(
        &self,
        configuration: &'c Configuration,
        node: Node,
    ) -> Option<(Place<'c>, &'c Expression)> {
        let declared = &self.module(configuration, node.frame).declarations;
        let expression = match node.kind {
            Kind::Local => declared.locals.get(node.text())?,
            Kind::Output => declared.outputs.get(node.text())?.value.as_ref()?,
            Kind::Instances => self.block(configuration, node)?.switch.as_ref()?.expression(),
            Kind::Call => return None,
            Kind::Variable => {
                let (call, names) = self.frames[node.frame].call.as_ref()?;
                let block = self.block(configuration, *call)?;
                return Some((
                    Place::within(call.frame, block, names),
                    block.body.argument(node.name)?,
                ));
            }
        };
        Some((Place::of(node.frame), expression))
    }

    pub(crate) fn address(&self, node: Node) -> String {
        let kind = match node.kind {
            Kind::Variable => "var.",
            Kind::Local => "local.",
            // The caller knows the output of a child by its name alone.
            Kind::Output if node.frame == 0 => "output.",
            Kind::Output | Kind::Instances | Kind::Call => "",
        };
        format!("{}{kind}{}", self.frames[node.frame].prefix, node.name)
    }
}

impl Node {
    pub(crate) fn text(self) -> &'static str {
        self.name.as_str().unwrap_or_default()
    }
}

impl<'c> Place<'c> {
    pub(crate) fn of(frame: usize) -> Self {
        Self { frame, ..Self::default() }
    }

    /// The place of the arguments of one instance of a block.
    pub(crate) fn within(frame: usize, block: &'c Block, names: &Map) -> Self {
        let switches =
            names.iter().map(|it| it.key).zip(block.switch.as_ref().map(Switch::expression));
        Self { frame, names: names.clone(), switches: switches.collect() }
    }

    /// Returns the expression that one of the names comes from, with its own place.
    pub(crate) fn switch_of(&self, name: Key) -> Option<(Self, &'c Expression)> {
        let at = self.switches.iter().rposition(|(it, _)| *it == name)?;
        Some((Self { switches: self.switches[..at].to_vec(), ..self.clone() }, self.switches[at].1))
    }
}

impl<'c> View<'c> {
    pub(crate) fn module(self, frame: usize) -> &'c Declared {
        self.state.module(self.configuration, frame)
    }

    pub(crate) fn target(
        self,
        place: &Place<'_>,
        reference: &Reference,
    ) -> Result<Target<'c>, Undeclared> {
        if place.names.get(reference.root).is_some() {
            return Ok(Target::Other);
        }
        self.configuration.target(self.state.frames[place.frame].module, reference)
    }

    /// Whether an expression uses a name that only unread code can declare, such as that of a `generate` block.
    pub(crate) fn reads_unread_code(self, place: &Place<'_>, expression: &Expression) -> bool {
        self.has_unread_code(place)
            && expression.references.iter().any(|reference| self.target(place, reference).is_err())
    }

    fn has_unread_code(self, place: &Place<'_>) -> bool {
        let unit = self.configuration.unit.as_ref();
        place.frame == 0 && unit.is_some_and(|unit| unit.has_unread_code)
    }

    /// Returns the module that an object calls, if that is a local one.
    pub(crate) fn child(self, frame: usize, object: &Object<'_>) -> Option<&'c Declared> {
        if object.source != Source::Module {
            return None;
        }
        let position = self.module(frame).children.get(object.address.last()?.as_str()?)?;
        Some(&self.configuration.modules[*position])
    }

    /// Whether the value of a block has a step for the instance.
    pub(crate) fn is_repeated(self, block: Node) -> bool {
        let switch = self.state.block(self.configuration, block).and_then(|it| it.switch.as_ref());
        matches!(switch, Some(Switch::Count(_) | Switch::ForEach(_)))
    }

    /// Lists the frames of a call. It has none before its instances are computed, or if their number is unknown.
    pub(crate) fn frames_of(self, call: Node) -> impl Iterator<Item = (&'c Instance, usize)> {
        let call = Node { kind: Kind::Instances, ..call };
        let all = self.state.instances.get(&call).filter(|_| self.state.values.contains_key(&call));
        let known = all.into_iter().flatten().filter(|it| it.key != InstanceKey::Unknown);
        known.filter_map(|instance| Some((instance, instance.frame?)))
    }

    /// Lists the nodes that an expression needs, as far as that can be told yet.
    pub(crate) fn needs(
        self,
        place: &Place<'_>,
        expression: &Expression,
    ) -> Result<Vec<(Node, Span)>, Diagnostics> {
        let mut nodes = Vec::new();
        let mut errors = Diagnostics::new();
        for reference in &expression.references {
            let mut add =
                |frame, kind, name| nodes.push((Node { frame, kind, name }, reference.span));
            match self.target(place, reference) {
                Ok(Target::Values(kind, names)) => {
                    for name in names {
                        add(place.frame, kind, name);
                    }
                }
                Ok(Target::Objects(objects)) => {
                    for object in objects {
                        let block =
                            Node { frame: place.frame, kind: Kind::Instances, name: object.key };
                        add(block.frame, block.kind, block.name);
                        if self.child(place.frame, &object).is_none() {
                            continue;
                        }
                        let steps = object.steps_inside(&reference.steps);
                        match steps.get(usize::from(self.is_repeated(block))) {
                            Some(Step::Key(output)) => {
                                self.frames_of(block)
                                    .for_each(|(_, frame)| add(frame, Kind::Output, *output));
                            }
                            _ => add(block.frame, Kind::Call, block.name),
                        }
                    }
                }
                Ok(Target::Other) => {}
                Err(_) if self.has_unread_code(place) => {}
                Err(name) => {
                    let module = self.state.frames[place.frame].module;
                    errors.extend(self.configuration.error_of(module, reference, name));
                }
            }
        }
        if errors.is_empty() { Ok(nodes) } else { Err(errors) }
    }

    pub(crate) fn needs_of_node(self, node: Node) -> Result<Vec<(Node, Span)>, Diagnostics> {
        if let Some((place, expression)) = self.state.definition(self.configuration, node) {
            return self.needs(&place, expression);
        }
        let mut outputs = Vec::new();
        if node.kind == Kind::Call {
            let span = self.state.block(self.configuration, node).map_or(Span::NONE, |it| it.span);
            for (_, frame) in self.frames_of(node) {
                for name in self.module(frame).declarations.outputs.keys() {
                    outputs.push((Node { frame, kind: Kind::Output, name: Key::new(name) }, span));
                }
            }
        }
        Ok(outputs)
    }

    /// Returns the names that an expression uses. `of_object` may give a resource another value.
    pub(crate) fn names(
        self,
        place: &Place<'_>,
        expression: &Expression,
        of_object: &dyn Fn(Key) -> Option<Value>,
    ) -> Map {
        let constants = &self.module(place.frame).names;
        let given = |name: Key| {
            let is_visible = place.frame == 0 && name.as_str() != Some("var");
            self.configuration.given.get(name).filter(|_| is_visible)
        };
        let mut others = Vec::new();
        let mut values: Vec<(Vec<Key>, Value)> = Vec::new();
        for reference in &expression.references {
            let root = reference.root;
            match self.target(place, reference) {
                Ok(Target::Values(kind, names)) if !names.is_empty() => {
                    for name in names {
                        let value = self.value(Node { frame: place.frame, kind, name });
                        values.push((vec![root, name], value));
                    }
                }
                Ok(Target::Objects(objects)) => {
                    for object in objects {
                        let mut address = object.address.to_vec();
                        if root.as_str() == Some("resource") {
                            address.insert(0, root);
                        }
                        let value = || self.object(place.frame, &object, expression);
                        values.push((address, of_object(object.key).unwrap_or_else(value)));
                    }
                }
                _ if place.names.get(root).is_some() => {}
                _ => {
                    let entry =
                        |name| Some((name, given(name).or_else(|| constants.get(name))?.clone()));
                    if let Some(own) = entry(root) {
                        others.push(own);
                    } else {
                        // The error suggests one of all names.
                        let all = constants.iter().chain(&self.configuration.given);
                        others.extend(all.filter_map(|it| entry(it.key)));
                    }
                }
            }
        }
        let used = nested(values);
        let used = used.iter().chain(&place.names).map(|it| (it.key, it.value.clone()));
        others.into_iter().chain(used).collect()
    }

    /// Whether the module declares all that an expression refers to.
    pub(crate) fn resolves(self, place: &Place<'_>, expression: &Expression) -> bool {
        let given = (place.frame == 0).then_some(&self.configuration.given);
        let all = [&place.names, &self.module(place.frame).names].into_iter().chain(given);
        expression.references.iter().all(|reference| match self.target(place, reference) {
            Ok(Target::Other) => all.clone().any(|it| it.get(reference.root).is_some()),
            target => target.is_ok(),
        })
    }

    /// A node that no expression has needed is unknown.
    pub(crate) fn value(self, node: Node) -> Value {
        self.state.values.get(&node).cloned().unwrap_or_else(Value::dynamic)
    }

    fn object(self, frame: usize, object: &Object<'_>, expression: &Expression) -> Value {
        let block = Node { frame, kind: Kind::Instances, name: object.key };
        if self.child(frame, object).is_none() {
            return match self.state.purpose {
                Purpose::Sketch => self.sketch(block, object, expression),
                _ => self.value(block),
            };
        }
        let whole = self.state.values.get(&Node { kind: Kind::Call, ..block });
        whole.cloned().unwrap_or_else(|| self.outputs(block))
    }

    pub(crate) fn outputs(self, call: Node) -> Value {
        let call = Node { kind: Kind::Instances, ..call };
        let outputs = |frame: usize| -> Map {
            let names = self.module(frame).declarations.outputs.keys().map(|it| Key::new(it));
            names.map(|name| (name, self.value(Node { frame, kind: Kind::Output, name }))).collect()
        };
        let instances = self.state.instances.get(&call).into_iter().flatten();
        let values = instances.map(|it| (it.key, Value::object(it.frame.map_or_default(outputs))));
        let switch = self.state.block(self.configuration, call).and_then(|it| it.switch.as_ref());
        collected(switch, values.collect())
    }
}
