//! Shows where a value comes from: through locals and modules to the places that set variables.

use std::collections::{HashMap, HashSet};

use strata_diagnostics::Span;
use strata_eval::Scope;
use strata_syntax::is_identifier;
use strata_value::{Marks, Step, Value};

use crate::instances::InstanceKey;
use crate::items::Written;
use crate::links::{Link, part_of};
use crate::located::span_in;
use crate::resolve::Target;
use crate::run::Run;
use crate::state::{Kind, Node, Place, View};
use crate::variable::Assigned;
use crate::{Expression, Module, Source};

/// A named value that an expression uses, directly or through others.
#[derive(Clone, Debug)]
pub struct Dependency {
    /// The number of values between it and the expression. It belongs to the last one with a lower depth.
    pub depth: usize,
    /// The address with the steps into the value, such as `local.tags.Name`.
    pub name: String,
    /// The value. It is marked if a secret is computed from it, and unknown for a resource.
    pub value: Value,
    /// Where it is written.
    pub span: Span,
    /// For a variable, the places that set it. The winner comes first, and the default last.
    pub assignments: Vec<Assignment>,
}

/// One place that sets a variable.
#[derive(Clone, Debug)]
pub struct Assignment {
    /// The kind of place, such as `default` or `-var-file`.
    pub kind: &'static str,
    /// The location of the value.
    pub span: Span,
    /// The value as it is written, unless it is invalid. It has the marks of the variable.
    pub value: Option<Value>,
}

/// Lists dependencies depth first. It has its own stack, because a chain of locals can be as long as the module.
struct Listing<'c> {
    view: View<'c>,
    /// The links that are yet to be listed, each with its depth and the marks of the values above it.
    stack: Vec<(Link<'c>, usize, Marks)>,
    visited: HashSet<(Node, Vec<Step>)>,
    all: Vec<Dependency>,
}

impl Module {
    /// Lists what an expression uses, depth first. It must have been [inspected](Self::inspect) with `scope`.
    ///
    /// A value that is used several times has its own dependencies only below the first.
    pub fn explain(&mut self, expression: &Expression, scope: &Scope<'_>) -> Vec<Dependency> {
        let configuration = &self.configuration;
        let mut arguments = HashMap::new();
        for reference in &expression.references {
            let Ok(Target::Objects(objects)) = configuration.target(0, reference) else { continue };
            for object in objects.iter().filter(|it| it.source != Source::Module) {
                let node = Node { frame: 0, kind: Kind::Instances, name: object.key };
                if let Ok((_, written)) =
                    Run::new(configuration, &mut self.state, scope).arguments_of(node)
                {
                    arguments.insert(node, written);
                }
            }
        }

        let view = View { configuration, state: &self.state };
        let mut listing =
            Listing { view, stack: Vec::new(), visited: HashSet::new(), all: Vec::new() };
        listing.push_links(&Place::default(), expression, &[], 0, Marks::NONE);
        for (link, _, marks) in std::mem::take(&mut listing.stack).into_iter().rev() {
            let count = listing.all.len();
            if let Link::Block(node, _, steps) = &link {
                for argument in arguments.get(node).into_iter().flatten() {
                    listing.add_argument(*node, argument, steps, marks);
                }
            }
            if listing.all.len() == count {
                listing.stack.push((link, 0, marks));
                listing.finish();
            }
        }
        listing.all
    }
}

impl Listing<'_> {
    fn finish(&mut self) {
        while let Some((link, depth, marks)) = self.stack.pop() {
            match link {
                Link::Value(node, path) => self.add_value(node, &path, depth, marks),
                Link::Block(node, _, steps) => self.all.push(Dependency {
                    depth,
                    name: self.name(node, &steps),
                    value: Value::dynamic(),
                    span: declaration(self.view, node),
                    assignments: Vec::new(),
                }),
                Link::Own(_) => {}
            }
        }
    }

    fn add_value(&mut self, node: Node, path: &[Step], depth: usize, marks: Marks) {
        let View { configuration, state } = self.view;
        let Some(whole) = state.values.get(&node) else { return };
        let (value, taken) = part_of(whole, path);
        let path = &path[..taken];
        let marks = marks | value.marks();
        let definition = state.definition(configuration, node);
        let is_new = self.visited.insert((node, path.to_vec()));
        let mut assignments = assignments(self.view, node, marks | value.all_marks());
        let variable = self.view.module(node.frame).declarations.variables.get(node.text());
        for (position, Assignment { span, value, .. }) in assignments.iter_mut().enumerate() {
            let Some(value) = value.clone() else { continue };
            *span = match variable.filter(|_| position == 0) {
                Some(variable) => {
                    variable.layout.span_at(whole, &Assigned { value, span: *span }, path)
                }
                None => span_in(&value, path, *span),
            };
        }
        let span = match (&definition, assignments.first()) {
            (Some((_, expression)), _) => expression.span_at(path),
            (None, Some(winner)) => winner.span,
            (None, None) => declaration(self.view, node),
        };
        if !is_new {
            assignments.clear();
        }
        self.all.push(Dependency {
            depth,
            name: self.name(node, path),
            value: value.marked(marks),
            span,
            assignments,
        });
        if let Some((place, expression)) = definition.filter(|_| is_new) {
            self.push_links(&place, expression, path, depth + 1, marks);
        }
    }

    /// Adds an argument of a block if `steps` lead into it, or to something that has it.
    fn add_argument(&mut self, block: Node, argument: &Written<'_>, steps: &[Step], marks: Marks) {
        let inside = match steps.strip_prefix(&argument.path[..]) {
            Some(inside) => inside,
            None if argument.path.starts_with(steps) => &[],
            None => return,
        };
        let (value, taken) = part_of(&argument.value, inside);
        let inside = &inside[..taken];
        let marks = marks | value.marks();
        self.all.push(Dependency {
            depth: 0,
            name: self.name(block, &[&argument.path[..], inside].concat()),
            value: value.marked(marks),
            span: argument.expression.span_at(inside),
            assignments: Vec::new(),
        });
        self.push_links(&argument.place, argument.expression, inside, 1, marks);
        self.finish();
    }

    fn push_links(
        &mut self,
        place: &Place<'_>,
        expression: &Expression,
        path: &[Step],
        depth: usize,
        mut marks: Marks,
    ) {
        // The inputs of a secret would give it away.
        if expression.source_at(path).contains("sensitive(") {
            marks |= Marks::SENSITIVE;
        }
        let mut links = self.view.links(place, expression, path);
        // `each.value` comes from the `for_each` around it.
        let own = links.iter().filter(|(link, _)| matches!(link, Link::Own(_)));
        let switches: Vec<_> =
            own.filter_map(|(_, reference)| place.switch_of(reference.root)).collect();
        for (outside, switch) in switches {
            links.extend(self.view.links(&outside, switch, &[]));
        }
        let mut seen = HashSet::new();
        links.retain(|(link, _)| match link {
            Link::Value(node, path) | Link::Block(node, _, path) => {
                seen.insert((*node, path.clone()))
            }
            Link::Own(_) => false,
        });
        self.stack.extend(links.into_iter().rev().map(|(link, _)| (link, depth, marks)));
    }

    fn name(&self, node: Node, path: &[Step]) -> String {
        let mut name = self.view.state.address(node);
        for step in path {
            match step {
                Step::Key(key) if key.as_str().is_some_and(is_identifier) => {
                    name = format!("{name}.{key}");
                }
                Step::Key(key) => name += &InstanceKey::Name(*key).to_string(),
                Step::Index(index) => name += &InstanceKey::Index(*index).to_string(),
            }
        }
        name
    }
}

pub(crate) fn declaration(view: View<'_>, node: Node) -> Span {
    let span = match node.kind {
        Kind::Variable => {
            view.module(node.frame).declarations.variables.get(node.text()).map(|it| it.span)
        }
        _ => view.state.block(view.configuration, node).map(|it| it.span),
    };
    span.unwrap_or(Span::NONE)
}

/// Lists the places that set a variable. A child's variable has one only if it takes its default.
pub(crate) fn assignments(view: View<'_>, node: Node, marks: Marks) -> Vec<Assignment> {
    if node.kind != Kind::Variable || view.state.definition(view.configuration, node).is_some() {
        return Vec::new();
    }
    let variable = view.module(node.frame).declarations.variables.get(node.text());
    let settings = view.configuration.settings.get(node.text()).filter(|_| node.frame == 0);
    let settings = settings.map_or(&[][..], Vec::as_slice);
    let shown = |assigned: &Assigned| assigned.value.clone().marked(marks);
    let mut all = Vec::new();
    for setting in settings.iter().rev() {
        let value = setting.assigned.as_ref().ok().map(shown);
        all.push(Assignment { kind: setting.kind, span: setting.span, value });
    }
    if let Some(variable) = variable
        && let Some(default) = &variable.default
    {
        let last = settings.last().and_then(|it| it.assigned.as_ref().ok());
        let wins = last.is_some_and(|assigned| !variable.accepts(assigned));
        let default =
            Assignment { kind: "default", span: default.span, value: Some(shown(default)) };
        all.insert(if wins { 0 } else { all.len() }, default);
    }
    all
}
