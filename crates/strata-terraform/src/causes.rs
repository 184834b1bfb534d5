//! Says why a value is unknown.

use std::collections::{BTreeSet, VecDeque};
use std::fmt;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;

use hashbrown::HashSet;
use strata_diagnostics::Span;
use strata_eval::Scope;
use strata_value::{Key, Path, Step};

use crate::expression::{Code, Reference};
use crate::links::{Link, part_of};
use crate::resolve::Object;
use crate::state::{Node, Place, View};
use crate::traces::Trace;
use crate::{Expression, Module, digest};

/// Something that only a plan, or a value from the user, would make known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cause {
    /// What kind of thing it is.
    pub source: Source,
    /// The reference to it, such as `aws_instance.web.id`.
    pub address: String,
    /// The location of that reference.
    pub span: Span,
}

/// The kind of a [`Cause`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// A managed or ephemeral resource.
    Resource,
    /// A data source.
    Data,
    /// The output of a module that is not local, or whose instances are unknown.
    Module,
    /// A variable without a value.
    Variable,
    /// A function of a provider.
    Function,
    /// A name that the caller defined as unknown, such as `each` or `self`.
    Name,
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = match self.source {
            Source::Resource => "resource",
            Source::Data => "data source",
            Source::Module => "module output",
            Source::Variable => "unset variable",
            Source::Function => "function",
            Source::Name => return f.write_str(&self.address),
        };
        write!(f, "{kind} {}", self.address)
    }
}

impl Expression {
    /// Lists the unknown variables of `scope` that the value at `path` in its result refers to, and
    /// the functions of providers that it may call.
    pub fn causes(&self, path: &[Step], scope: &Scope<'_>) -> Vec<Cause> {
        let mut causes = Vec::new();
        for (reference, _) in self.references_at(path) {
            let value = scope.variable(reference.root);
            if value.is_some_and(|value| part_of(value, &reference.steps).0.contains_unknown()) {
                causes.push(Cause::of_reference(Source::Name, reference));
            }
        }
        causes.extend(self.provided_functions());
        causes.dedup_by(|a, b| a.address == b.address);
        causes
    }

    fn provided_functions(&self) -> impl Iterator<Item = Cause> {
        let names = self.namespaced.iter().filter(|name| crate::functions::is_provided(name));
        names.map(|name| Cause { source: Source::Function, address: name.clone(), span: self.span })
    }
}

impl Module {
    /// Lists what the unknown value at `path` in the result of `expression` may depend on, nearest
    /// first. The expression must have been evaluated.
    pub fn causes(&self, expression: &Expression, path: &[Step]) -> Vec<Cause> {
        Origins::of(self.view(), [(Place::default(), expression, path.to_vec())]).causes
    }
}

/// All that an unknown value comes from.
#[derive(Clone, Debug, Default)]
pub(crate) struct Origins {
    pub(crate) causes: Vec<Cause>,
    /// Digests the code and the known values on the way to the causes.
    pub(crate) identity: u64,
    /// The addresses of the blocks among the causes, each with whether it is a resource.
    pub(crate) blocks: BTreeSet<(String, bool)>,
    /// The code on the way, which names the attributes that it reads and the functions that it calls.
    code: Vec<Arc<Code>>,
}

/// An expression, and the path of the unknown value in its result.
pub(crate) type Visit<'e> = (Place<'e>, &'e Expression, Vec<Step>);

/// A breadth-first search along the [links](crate::links) that lead to unknown values.
struct Search<'c> {
    view: View<'c>,
    queue: VecDeque<Visit<'c>>,
    /// The nodes that were queued, with their paths. Many references can lead to the same one.
    visited: HashSet<(Node, Vec<Step>)>,
    /// The addresses of the causes. Only the nearest reference to each is listed.
    addresses: HashSet<String>,
    hasher: DefaultHasher,
    found: Origins,
}

impl Origins {
    pub(crate) fn of<'c>(view: View<'c>, starts: impl IntoIterator<Item = Visit<'c>>) -> Self {
        let mut search = Search {
            view,
            queue: starts.into_iter().collect(),
            visited: HashSet::new(),
            addresses: HashSet::new(),
            hasher: DefaultHasher::new(),
            found: Self::default(),
        };
        while let Some((place, expression, path)) = search.queue.pop_front() {
            search.visit(&place, expression, &path);
        }
        Self { identity: search.hasher.finish(), ..search.found }
    }

    pub(crate) fn words(&self) -> impl Iterator<Item = &str> {
        self.code.iter().flat_map(|it| it.text.split(|c: char| !c.is_alphanumeric() && c != '_'))
    }

    /// Whether the code on the way may have a condition.
    pub(crate) fn may_compare(&self) -> bool {
        let signs = [" ? ", " if ", "==", "!=", "%{"];
        self.code.iter().any(|code| signs.iter().any(|sign| code.text.contains(sign)))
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
        if trace.causes.is_empty() && is_input {
            trace.causes.push(Cause { source: Source::Name, address: "inputs".to_owned(), span });
        } else if trace.causes.is_empty() {
            trace.causes.push(Cause::of_unset(view.state.address(node), span));
        }
        Self::of_trace(trace)
    }

    pub(crate) fn of_trace(Trace { identity, causes }: Trace) -> Self {
        Self { causes, identity, ..Self::default() }
    }
}

impl<'c> Search<'c> {
    fn visit(&mut self, place: &Place<'c>, expression: &Expression, path: &[Step]) {
        let code = expression.code_at(path);
        code.digest.hash(&mut self.hasher);
        self.found.code.push(Arc::clone(code));
        for function in expression.provided_functions() {
            self.add(function);
        }
        for (link, reference) in self.view.links(place, expression, path) {
            match link {
                Link::Value(node, path) => self.follow(node, path, reference.span),
                Link::Block(node, object, _) => {
                    self.add_block(node, &object, reference, expression);
                }
                Link::Own(value) => {
                    digest::of_value(&value).hash(&mut self.hasher);
                    if !value.contains_unknown() {
                        continue;
                    }
                    let Some((outside, switch)) = place.switch_of(reference.root) else { continue };
                    if let Some(trace) = self.view.configuration.traces.of_passed_on(&value) {
                        // The other elements of the collection do not matter to it.
                        (switch.code(), trace.identity).hash(&mut self.hasher);
                        trace.causes.into_iter().for_each(|cause| self.add(cause));
                    } else {
                        // An instance gets only its own entry of a map.
                        let iterator = place.names.get(reference.root);
                        let key =
                            iterator.and_then(|it| it.as_map()?.get(Key::new("key"))?.as_str());
                        let path = Vec::from_iter(key.map(|it| Step::Key(Key::new(it))));
                        self.queue.push_back((outside, switch, path));
                    }
                }
            }
        }
    }

    fn follow(&mut self, node: Node, path: Vec<Step>, span: Span) {
        let View { configuration, state } = self.view;
        let Some((value, _)) = state.values.get(&node).map(|it| part_of(it, &path)) else { return };
        state.digest(node, &path).hash(&mut self.hasher);
        if !value.contains_unknown() || !self.visited.insert((node, path.clone())) {
            return;
        }
        if let Some((place, expression)) = state.definition(configuration, node) {
            return self.queue.push_back((place, expression, path));
        }
        let Origins { causes, identity, .. } = Origins::of_variable(self.view, node, &path, span);
        identity.hash(&mut self.hasher);
        for cause in causes {
            self.add(cause);
        }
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

        self.found.blocks.insert((state.address(node), object.source == Source::Resource));
        // With one instance chosen, it does not matter which others there are.
        let after = expression.source_after(reference);
        let is_chosen = reference.steps.len() > object.steps
            || after.starts_with('[') && !after.starts_with("[*");
        if !is_chosen {
            state.values.get(&node).hash(&mut self.hasher);
        }
    }

    fn add(&mut self, cause: Cause) {
        if self.addresses.insert(cause.address.clone()) {
            self.found.causes.push(cause);
        }
    }
}

impl Cause {
    pub(crate) const fn of_unset(address: String, span: Span) -> Self {
        Self { source: Source::Variable, address, span }
    }

    pub(crate) fn of_reference(source: Source, reference: &Reference) -> Self {
        let mut path = Path::ROOT;
        path.push(Step::Key(reference.root));
        for step in &reference.steps {
            path.push(*step);
        }
        Self { source, address: path.to_string(), span: reference.span }
    }
}
