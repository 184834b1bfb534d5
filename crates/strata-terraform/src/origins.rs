//! Follows an unknown value back to its [causes](Cause), and digests the way there.
//!
//! Two revisions give a value the same *identity* only if it has the same code, and the same known inputs. The search
//! takes only the inputs that the value needs. For one key of a `merge`, those are that key of each argument. For a
//! `templatefile`, they are the variables that the template names. A known condition takes only one of its results.

use std::collections::{BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;

use hashbrown::HashSet;
use strata_diagnostics::Span;
use strata_eval::Scope;
use strata_value::{Key, Step, Value};

use crate::expression::{Code, Reference};
use crate::links::{Link, part_of};
use crate::part::{Part, Shape};
use crate::resolve::Object;
use crate::state::{Node, Place, View};
use crate::traces::Trace;
use crate::{Cause, Expression, Source, digest};

/// All that an unknown value comes from.
#[derive(Clone, Debug, Default)]
pub(crate) struct Origins {
    pub(crate) causes: Vec<Cause>,
    /// Digests the code and the known values on the way to the causes.
    pub(crate) identity: u64,
    /// The addresses of the blocks among the causes, each with whether it is a resource.
    pub(crate) blocks: BTreeSet<(String, bool)>,
    /// The addresses of the causes from outside the root module, each with that of the variable that brings it in.
    pub(crate) variables: Vec<(String, String)>,
    /// Whether an unknown value chooses the result somewhere on the way, as in a condition.
    pub(crate) is_chosen: bool,
    /// The code on the way, which names the attributes that it reads and the functions that it calls.
    code: Vec<Arc<Code>>,
}

/// An expression, and the path of the unknown value in its result.
pub(crate) type Visit<'e> = (Place<'e>, &'e Expression, Vec<Step>);

/// A breadth-first search along the [links](crate::links) that lead to unknown values.
struct Search<'c, 's> {
    view: View<'c>,
    /// Its functions read the templates.
    scope: &'s Scope<'s>,
    queue: VecDeque<Visit<'c>>,
    /// The nodes that were queued, with their paths. Many references can lead to the same one.
    visited: HashSet<(Node, Vec<Step>)>,
    /// The addresses of the causes. Only the nearest reference to each is listed.
    addresses: HashSet<String>,
    /// The blocks among the causes.
    blocks: HashSet<Node>,
    hasher: DefaultHasher,
    found: Origins,
}

/// The expression that the search has reached.
#[derive(Clone, Copy)]
struct Stop<'v, 'c> {
    place: &'v Place<'c>,
    expression: &'v Expression,
    /// Whether a template chooses by the piece of it that is being visited.
    chooses: bool,
}

impl Origins {
    pub(crate) fn of<'c>(
        view: View<'c>,
        scope: &Scope<'_>,
        starts: impl IntoIterator<Item = Visit<'c>>,
    ) -> Self {
        let mut search = Search {
            view,
            scope,
            queue: starts.into_iter().collect(),
            visited: HashSet::new(),
            addresses: HashSet::new(),
            blocks: HashSet::new(),
            hasher: DefaultHasher::new(),
            found: Self::default(),
        };
        while let Some((place, expression, path)) = search.queue.pop_front() {
            let stop = Stop { place: &place, expression, chooses: false };
            search.visit(stop, &expression.whole, &path);
        }
        Self { identity: search.hasher.finish(), ..search.found }
    }

    pub(crate) fn words(&self) -> impl Iterator<Item = &str> {
        self.code.iter().flat_map(|it| it.text.split(|c: char| !c.is_alphanumeric() && c != '_'))
    }

    /// Whether the code on the way may put strings together.
    pub(crate) fn may_join_text(&self) -> bool {
        let signs = ["${", "format", "join("];
        self.code.iter().any(|code| signs.iter().any(|sign| code.text.contains(sign)))
    }

    /// Returns those of a variable that no call sets.
    pub(crate) fn of_variable(view: View<'_>, node: Node, path: &[Step], span: Span) -> Self {
        let trace = view.configuration.trace_of(node, path);
        let is_input = trace.is_some() && view.configuration.unit.is_some();
        let mut trace = trace.unwrap_or_default();
        let variable = view.state.address(node);
        if trace.causes.is_empty() && is_input {
            trace.causes.push(Cause { source: Source::Name, address: "inputs".to_owned(), span });
        } else if trace.causes.is_empty() {
            trace.causes.push(Cause::of_unset(variable.clone(), span));
        }
        let variables = trace.causes.iter().map(|it| (it.address.clone(), variable.clone()));
        Self { variables: variables.collect(), ..Self::of_trace(trace) }
    }

    pub(crate) fn of_trace(Trace { identity, causes }: Trace) -> Self {
        Self { causes, identity, ..Self::default() }
    }
}

impl<'c> Search<'c, '_> {
    /// Visits the code that gives the value at `path` in a part. The parser's limit on nesting bounds the recursion.
    fn visit(&mut self, stop: Stop<'_, 'c>, part: &Part, path: &[Step]) {
        let (part, path) = part.at(path);
        match (&part.shape, path.first()) {
            // The object lacks that key.
            (Shape::Object, Some(Step::Key(_))) => {}
            (Shape::Merge(arguments), Some(Step::Key(_))) => {
                for argument in arguments {
                    self.visit(stop, argument, path);
                }
            }
            (Shape::Choice { condition, results }, _)
                if let Some(value) = self.view.value_of(self.scope, stop.place, condition)
                    && let Some(holds) = value.as_bool() =>
            {
                // The code of the other result still has a say in the type.
                (stop.expression.code_of(part).digest, holds).hash(&mut self.hasher);
                self.visit(stop, &results[usize::from(!holds)], path);
            }
            (Shape::Template { path: file, variables }, None)
                if let Some(template) = self.view.template(self.scope, stop.place, file) =>
            {
                self.visit(Stop { expression: file, ..stop }, &file.whole, &[]);
                self.found.code.push(Arc::clone(template.code_at(&[])));
                template.provided_functions().for_each(|function| self.add(function));
                for reference in &template.references {
                    let path = [&[Step::Key(reference.root)], &reference.steps[..]].concat();
                    let chooses = stop.chooses || template.chooses_by(reference);
                    self.visit(Stop { chooses, ..stop }, variables, &path);
                }
            }
            _ => self.visit_references(stop, part, path),
        }
    }

    fn visit_references(&mut self, stop: Stop<'_, 'c>, part: &Part, path: &[Step]) {
        let Stop { place, expression, .. } = stop;
        let code = expression.code_of(part);
        code.digest.hash(&mut self.hasher);
        self.found.code.push(Arc::clone(code));
        for function in expression.provided_functions() {
            self.add(function);
        }
        for (link, reference) in self.view.links_of(place, expression.references_in(part, path)) {
            let is_unknown = match link {
                Link::Value(node, path) => self.follow(node, path, reference.span),
                Link::Block(node, object, _) => {
                    self.add_block(node, &object, reference, expression);
                    true
                }
                Link::Own(value) => self.follow_iterator(place, reference.root, &value),
            };
            self.found.is_chosen |=
                is_unknown && (stop.chooses || expression.chooses_by(reference));
        }
    }

    /// Follows a part of `count`, `each` or an iterator. Returns whether it has an unknown value.
    fn follow_iterator(&mut self, place: &Place<'c>, name: Key, value: &Value) -> bool {
        digest::of_value(value).hash(&mut self.hasher);
        if !value.contains_unknown() {
            return false;
        }
        let Some((outside, switch)) = place.switch_of(name) else { return true };
        if let Some(trace) = self.view.configuration.traces.of_passed_on(value) {
            // The other elements of the collection do not matter to it.
            (switch.code(), trace.identity).hash(&mut self.hasher);
            trace.causes.into_iter().for_each(|cause| self.add(cause));
        } else {
            // An instance gets only its own entry of a map.
            let key = place.names.get(name).and_then(|it| it.member("key")?.as_str());
            let path = Vec::from_iter(key.map(|it| Step::Key(Key::new(it))));
            self.queue.push_back((outside, switch, path));
        }
        true
    }

    /// Follows a part of a variable, a local or an output. Returns whether it has an unknown value.
    fn follow(&mut self, node: Node, path: Vec<Step>, span: Span) -> bool {
        let View { configuration, state } = self.view;
        let Some((value, taken)) = state.values.get(&node).map(|it| part_of(it, &path)) else {
            return false;
        };
        if matches!(path.get(taken), Some(Step::Key(_))) && value.unmark().0.as_map().is_some() {
            // The map lacks that key, whatever its others are.
            taken.hash(&mut self.hasher);
            return false;
        }
        state.digest(node, &path).hash(&mut self.hasher);
        if !value.contains_unknown() {
            return false;
        }
        if !self.visited.insert((node, path.clone())) {
            return true;
        }
        if let Some((place, expression)) = state.definition(configuration, node) {
            self.queue.push_back((place, expression, path));
            return true;
        }
        let Origins { causes, identity, variables, .. } =
            Origins::of_variable(self.view, node, &path, span);
        identity.hash(&mut self.hasher);
        self.found.variables.extend(variables);
        for cause in causes {
            self.add(cause);
        }
        true
    }

    fn add_block(
        &mut self,
        node: Node,
        object: &Object<'_>,
        reference: &Reference,
        expression: &Expression,
    ) {
        let state = self.view.state;
        let mut cause = Cause::of_reference(object.source, reference);
        cause.address.insert_str(0, &state.frames[node.frame].prefix);
        self.add(cause);

        if self.blocks.insert(node) {
            self.found.blocks.insert((state.address(node), object.source == Source::Resource));
        }
        // With one instance chosen, it does not matter which others there are.
        let after = expression.source_after(reference);
        let is_chosen = reference.steps.len() > object.steps
            || after.starts_with('[') && !after.starts_with("[*");
        if !is_chosen {
            state.values.get(&node).hash(&mut self.hasher);
        }
    }

    fn add(&mut self, cause: Cause) {
        if !self.addresses.contains(&cause.address) {
            self.addresses.insert(cause.address.clone());
            self.found.causes.push(cause);
        }
    }
}
