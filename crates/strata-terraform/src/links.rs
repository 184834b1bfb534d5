//! Follows a value back to what it is computed from.
//!
//! A link carries a path, so that it follows only the part of a value that is asked for:
//!
//! ```hcl
//! locals {
//!   web = { id = aws_instance.web.id, zone = var.zone }
//! }
//! ```
//!
//! `local.web` at the path `id` links to the node of `web` at the path `id`. That links to
//! `aws_instance.web.id`, but not to `var.zone`.

use std::sync::{Arc, PoisonError};

use strata_diagnostics::SourceFile;
use strata_eval::Scope;
use strata_syntax::Parsed;
use strata_value::{Key, Step, Value};

use crate::Expression;
use crate::expression::Reference;
use crate::functions::text_of_file;
use crate::resolve::{Object, Target};
use crate::state::{Kind, Node, Place, View};

pub(crate) enum Link<'c> {
    /// A part of a variable, a local or an output.
    Value(Node, Vec<Step>),
    /// A block whose values only Terraform knows, and the steps into it.
    Block(Node, Object<'c>, Vec<Step>),
    /// A part of `count`, `each` or an iterator.
    Own(Value),
}

impl<'c> View<'c> {
    /// Lists what the value at `path` in the result of an expression comes from. It must have been evaluated.
    pub(crate) fn links<'e>(
        self,
        place: &Place<'_>,
        expression: &'e Expression,
        path: &'e [Step],
    ) -> Vec<(Link<'c>, &'e Reference)> {
        self.links_of(place, expression.references_at(path))
    }

    /// Like [`Self::links`], for some references, each with the path into its value.
    pub(crate) fn links_of<'e>(
        self,
        place: &Place<'_>,
        references: impl Iterator<Item = (&'e Reference, &'e [Step])>,
    ) -> Vec<(Link<'c>, &'e Reference)> {
        let mut links = Vec::new();
        for (reference, rest) in references {
            let steps = [&reference.steps[..], rest].concat();
            let mut add = |link| links.push((link, reference));
            if let Some(value) = place.names.get(reference.root) {
                add(Link::Own(part_of(value, &steps).0));
            }
            match self.target(place, reference) {
                Ok(Target::Values(kind, names)) => {
                    for name in names {
                        let node = Node { frame: place.frame, kind, name };
                        link_by_name(node, &steps).into_iter().for_each(&mut add);
                    }
                }
                Ok(Target::Objects(objects)) => {
                    for object in objects {
                        self.links_to_object(place.frame, object, &steps)
                            .into_iter()
                            .for_each(&mut add);
                    }
                }
                Ok(Target::Other) | Err(_) => {}
            }
        }
        links
    }

    /// Evaluates a piece of an expression that has been evaluated.
    pub(crate) fn value_of(
        self,
        scope: &Scope<'_>,
        place: &Place<'_>,
        piece: &Expression,
    ) -> Option<Value> {
        piece.evaluate(&scope.isolated(self.names(place, piece, &|_| None))).ok()
    }

    /// Compiles the template whose `path` is a known expression. Returns `None` if it cannot be read.
    pub(crate) fn template(
        self,
        scope: &Scope<'_>,
        place: &Place<'_>,
        path: &Expression,
    ) -> Option<Arc<Expression>> {
        let path = self.value_of(scope, place, path)?;
        let path = path.as_str()?;
        let compile = || {
            let parsed =
                Parsed::template(SourceFile::new("", text_of_file(scope, path)?.as_str()?));
            let is_valid = parsed.errors().is_empty();
            is_valid.then(|| Arc::new(Expression::of_tree(&parsed, parsed.file())))
        };
        let mut known = self.state.templates.lock().unwrap_or_else(PoisonError::into_inner);
        known.entry_ref(path).or_insert_with(compile).clone()
    }

    fn links_to_object(self, frame: usize, object: Object<'c>, steps: &[Step]) -> Vec<Link<'c>> {
        let block = Node { frame, kind: Kind::Instances, name: object.key };
        let has_known_instances = self.state.values.get(&block).is_some_and(Value::is_known)
            || self.frames_of(block).next().is_some();
        let Some(child) = self.child(frame, &object).filter(|_| has_known_instances) else {
            let inside = object.steps_inside(steps).to_vec();
            return vec![Link::Block(block, object, inside)];
        };
        let mut steps = object.steps_inside(steps);
        let mut key = None;
        if self.is_repeated(block)
            && let Some((first, rest)) = steps.split_first()
        {
            (key, steps) = (Some(*first), rest);
        }
        // A module may have hundreds of outputs, so look a named one up.
        let outputs = &child.declarations.outputs;
        let names: Vec<Key> = match steps.first() {
            Some(Step::Key(name)) if outputs.contains_key(name.as_str().unwrap_or_default()) => {
                vec![*name]
            }
            Some(_) => Vec::new(),
            None => outputs.keys().map(|name| Key::new(name)).collect(),
        };
        let mut links = Vec::new();
        for (_, frame) in
            self.frames_of(block).filter(|(it, _)| key.is_none_or(|key| it.is_at(key)))
        {
            for name in &names {
                links.extend(link_by_name(Node { frame, kind: Kind::Output, name: *name }, steps));
            }
        }
        links
    }
}

/// `steps` start at the object that has the node, such as `local`. Without any, all its nodes count.
fn link_by_name<'c>(node: Node, steps: &[Step]) -> Option<Link<'c>> {
    match steps.split_first() {
        Some((first, _)) if *first != Step::Key(node.name) => None,
        Some((_, inside)) => Some(Link::Value(node, inside.to_vec())),
        None => Some(Link::Value(node, Vec::new())),
    }
}

/// Follows `path` as far as it goes, because an unknown object has no attributes to step into. Returns the
/// part with the marks around it, and the number of steps to it.
pub(crate) fn part_of(value: &Value, path: &[Step]) -> (Value, usize) {
    let mut part = value.clone();
    for (taken, step) in path.iter().enumerate() {
        let (plain, marks) = part.unmark();
        match plain.step(*step) {
            Some(inner) => part = inner.clone().marked(marks),
            None => return (part, taken),
        }
    }
    (part, path.len())
}
