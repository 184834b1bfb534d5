//! Questions that need only a part of the code: one variable, or the classes that one body declares.

use std::sync::{Arc, OnceLock, PoisonError};

use hashbrown::HashSet;
use strata_diagnostics::{Diagnostics, Span};
use strata_value::{Key, Origin, Value};

use super::shared_runs::SharedRuns;
use super::{Environment, MainManifest, Reads};
use crate::ast::{DefinitionKind, Expr};
use crate::eval::Evaluator;
use crate::eval::nodes::{ChosenNode, NodeChoice, unknown_node};
use crate::eval::outline::{Outline, undeclared};
use crate::eval::scopes::TOP;
use crate::eval::stop::{Outcome, Stop};
use crate::eval::variables::RESERVED;
use crate::functions::is_builtin;
use crate::slice::{Effects, Needs};
use crate::value::text_of;
use crate::{Host, NodeMatch};

/// A piece of code that can declare classes.
#[derive(Clone, Copy, Debug)]
pub enum Body<'b> {
    /// The main manifest, and then the node definition at this [position](Environment::node_of).
    Main(Option<usize>),
    /// The class with this name in lower case. Its parameters are opaque.
    Class(&'b str),
}

/// A class that some code is certain to declare.
#[derive(Clone, Debug)]
pub struct Declared {
    /// In lower case.
    pub name: String,
    /// Where the name is written, which may be in the data.
    pub origin: Origin,
    /// The statement.
    pub span: Span,
}

/// A variable that the main manifest or a node definition has set.
#[derive(Clone, Debug)]
pub struct GlobalVariable {
    /// Without the `$`.
    pub name: Key,
    /// It may be opaque.
    pub value: Value,
    /// The assignment.
    pub span: Span,
}

/// Whether each statement must run: those of the main manifest, and those of a node or a class.
pub(super) struct Selection {
    top: Vec<bool>,
    body: Vec<bool>,
    needs: Needs,
    /// The variables whose values these statements give.
    served: OnceLock<Vec<Key>>,
    runs: SharedRuns<Result<Vec<GlobalVariable>, Diagnostics>>,
}

/// The variables that the main manifest may set.
#[derive(Default)]
pub(super) struct Assigned {
    names: HashSet<Key>,
    /// Those of the names that node definitions set.
    of_nodes: HashSet<Key>,
    /// Those that a node definition may set in the top scope, through a function such as `role`.
    raised: HashSet<Key>,
    reads_data: bool,
}

impl GlobalVariable {
    fn of(evaluator: &Evaluator<'_>, name: Key) -> Option<Self> {
        let value = evaluator.scopes.nearest(name)?.value.clone();
        let (_, span) = evaluator.log.assignments.iter().rfind(|it| it.0 == name)?;
        Some(Self { name, value, span: *span })
    }
}

impl Selection {
    fn new(top: Vec<bool>, body: Vec<bool>, needs: Needs) -> Arc<Self> {
        Arc::new(Self { top, body, needs, served: OnceLock::new(), runs: SharedRuns::default() })
    }

    fn runs_like(&self, other: &Self) -> bool {
        self.top == other.top
            && self.body == other.body
            && self.needs.classes == other.needs.classes
    }
}

impl Environment {
    /// Whether the main manifest or a node definition has an assignment to a variable, or cannot be read.
    pub fn may_set(&self, name: Key) -> bool {
        self.assigned().names.contains(&name) || self.main().is_err()
    }

    /// Lists the variables of those assignments, in any order.
    pub fn global_variables(&self) -> impl Iterator<Item = Key> {
        self.assigned().names.iter().copied()
    }

    /// Whether a node definition has such an assignment.
    pub fn may_set_in_node(&self, name: Key) -> bool {
        self.assigned().of_nodes.contains(&name)
    }

    /// Whether such an assignment may depend on a lookup.
    pub fn may_set_from_data(&self) -> bool {
        self.assigned().reads_data
    }

    /// Whether the main manifests of two versions are certain to give a variable the same value for the same facts.
    pub fn sets_alike(&self, other: &Self, name: Key) -> bool {
        let (Ok(main), Ok(other_main)) = (self.main(), other.main()) else { return false };
        if main.texts != other_main.texts
            || self.layout.is_strict != other.layout.is_strict
            || self.may_set_in_node(name)
        {
            return false;
        }
        let needs = &self.select(main, Some(name), None).needs;
        let is_same_function = |function: &Key| {
            let text_in = |environment: &Self| {
                let script = environment.script(*function, &mut Reads::new()).ok()?;
                Some(script.map(|script| script.file.text().to_owned()))
            };
            function.as_str().is_some_and(is_builtin) && text_in(self) == text_in(other)
        };
        !needs.scope && !needs.classes && needs.functions.iter().all(is_same_function)
    }

    fn assigned(&self) -> &Assigned {
        self.assigned.get_or_init(|| {
            let mut assigned = Assigned::default();
            let Ok(main) = self.main() else { return assigned };
            let of_nodes = main.nodes.iter().flat_map(|(_, node)| node.code.statements());
            let statements = main.statements().map(|it| (it, false));
            for (statement, is_of_node) in statements.chain(of_nodes.map(|it| (it, true))) {
                let effects = Effects::of(statement, self);
                if is_of_node {
                    assigned.raised.extend(effects.assigned_by_ruby);
                    assigned.of_nodes.extend(effects.assigned.iter().copied());
                }
                assigned.reads_data |=
                    !effects.assigned.is_empty() && (effects.reads_scope || effects.reads_class);
                assigned.names.extend(effects.assigned);
            }
            assigned
        })
    }

    /// Like [`Self::variables`], but returns only the value and the assignment of `name`.
    pub fn variable(
        &self,
        host: &mut dyn Host,
        name: Key,
        is_top: bool,
    ) -> Result<Option<(Value, Span)>, Diagnostics> {
        let found = self.variables(host, name, is_top)?.into_iter().find(|it| it.name == name);
        Ok(found.map(|it| (it.value, it.span)))
    }

    /// Runs as much of the main manifest as one variable needs. Returns it, unless it stays unset.
    ///
    /// One `case` often sets several variables. Those that need exactly the same statements come with it.
    /// Unless `is_top`, a variable of the host's node definition wins.
    pub fn variables(
        &self,
        host: &mut dyn Host,
        name: Key,
        is_top: bool,
    ) -> Result<Vec<GlobalVariable>, Diagnostics> {
        let failure = |stop: Stop| Diagnostics::from(stop.into_diagnostic());
        let main = self.main().map_err(|error| failure(error.into()))?;
        let mut node = NodeChoice::None;
        if !is_top || self.assigned().raised.contains(&name) {
            node = Evaluator::new(self, host, false).choose_node(main).map_err(failure)?;
        }
        let has_unknown_node = matches!(node, NodeChoice::Unknown);
        let is_unknown = |name| has_unknown_node && self.assigned().of_nodes.contains(&name);
        if is_unknown(name) {
            return Ok(vec![GlobalVariable { name, value: unknown_node(), span: Span::NONE }]);
        }
        let node = node.known();
        let position = node.as_ref().map(|node| node.position);
        let selection = self.select(main, Some(name), position);
        let Needs { groups: reads_groups, scope, classes, .. } = selection.needs;
        let groups = node.as_ref().filter(|_| reads_groups || scope || classes);
        let groups = groups.and_then(|it| it.groups.clone()).unwrap_or(Value::NULL);
        let given = Value::list(vec![Value::bool(is_top), groups]);
        let mut all = selection.runs.get(host, given, |host| {
            let mut evaluator = if classes {
                Evaluator::new(self, host, false)
            } else {
                Evaluator::in_outline(self, host, Outline::default())
            };
            let ending = run_main(&mut evaluator, main, &selection, node);
            let all_reads = self.read_for_variables.lock();
            all_reads.unwrap_or_else(PoisonError::into_inner).extend(&evaluator.log.reads);
            ending.map_err(failure)?;
            if is_top {
                evaluator.scopes.current = TOP;
            }
            let names = selection.served.get_or_init(|| self.served(main, name, position));
            Ok(names.iter().filter_map(|name| GlobalVariable::of(&evaluator, *name)).collect())
        })?;
        all.retain(|it| !is_unknown(it.name));
        Ok(all)
    }

    /// Lists a variable, and the others that need the same statements. The last of those assigns to each.
    fn served(&self, main: &MainManifest, name: Key, node: Option<usize>) -> Vec<Key> {
        let own = self.select(main, Some(name), node);
        let body = node.map_or(&[][..], |at| main.nodes[at].1.code.statements());
        let statements =
            selected(main.statements(), &own.top).chain(selected(body.iter(), &own.body));
        let mut seen: HashSet<_> = [name].into();
        let mut names = vec![name];
        for other in statements.last().map_or_default(|it| Effects::of(it, self).assigned) {
            if seen.insert(other) && self.select(main, Some(other), node).runs_like(&own) {
                names.push(other);
            }
        }
        names
    }

    /// Returns the number of names and patterns in all node definitions.
    pub fn node_count(&self) -> usize {
        self.main().map_or(0, |main| main.nodes.len())
    }

    /// Lists those names and patterns in their order.
    pub fn nodes(&self) -> impl Iterator<Item = &NodeMatch> {
        self.main().into_iter().flat_map(|main| &main.nodes).map(|(node, _)| node)
    }

    /// Lists the same, each with the place of its body.
    pub fn node_bodies(&self) -> impl Iterator<Item = (&NodeMatch, Span)> {
        let nodes = self.main().into_iter().flat_map(|main| &main.nodes);
        nodes.map(|(node, definition)| (node, definition.code.body.span))
    }

    /// Returns the position of the name or the pattern that a host matches.
    ///
    /// A host whose name is unknown matches only if `node default` is the only definition.
    pub fn node_of(&self, name: Option<&str>) -> Option<usize> {
        let main = self.main().ok()?;
        let Some(name) = name else {
            return main.node_names.get("default").copied().filter(|_| main.nodes.len() == 1);
        };
        let mut host = super::keys::AnyHost(name);
        Some(Evaluator::new(self, &mut host, false).choose_node(main).ok()?.known()?.position)
    }

    /// Lists the classes that some code declares for certain, without running those classes.
    ///
    /// If the code fails, these are the ones before the error.
    pub fn classes_declared_by(&self, body: Body<'_>, host: &mut dyn Host) -> Vec<Declared> {
        let mut evaluator = Evaluator::in_outline(self, host, Outline::default());
        let _ = match body {
            Body::Main(node) => self.outline_main(&mut evaluator, node),
            Body::Class(name) => self.outline_class(&mut evaluator, Key::new(name)),
        };
        let mut declared = Vec::new();
        for (name, span) in evaluator.certain_classes() {
            if let Some(text) = text_of(name).filter(|_| !name.contains_marks()) {
                let origin = name.origin();
                let name = text.trim_start_matches("::").to_lowercase();
                declared.push(Declared { name, origin, span });
            }
        }
        declared
    }

    /// Lists the names that the main manifest may declare as classes for a host. They may be opaque.
    pub fn first_classes(&self, host: &mut dyn Host) -> Vec<Value> {
        let mut evaluator = Evaluator::in_outline(self, host, Outline::default());
        // After an error, the result has the classes before it.
        if let Ok(main) = self.main()
            && let Ok(node) = evaluator.choose_node(main)
        {
            let _ = self.outline_main(&mut evaluator, node.known().map(|it| it.position));
        }
        evaluator.outline.into_iter().flat_map(|it| it.classes).map(|(name, ..)| name).collect()
    }

    fn outline_main(&self, evaluator: &mut Evaluator<'_>, node: Option<usize>) -> Outcome<()> {
        let main = self.main()?;
        let node = node.filter(|at| *at < main.nodes.len());
        run_main(evaluator, main, &self.select(main, None, node), node.map(ChosenNode::at))
    }

    fn outline_class(&self, evaluator: &mut Evaluator<'_>, name: Key) -> Outcome<()> {
        let class = evaluator.definition(name)?.filter(|it| it.kind == DefinitionKind::Class);
        let Some(class) = class else { return Ok(()) };
        let statements = class.code.statements();
        let selection = self.selections.get(name, || {
            let mut needs = Needs { classes: true, ..Needs::default() };
            let body = needs.select(statements.iter(), false, self);
            Selection::new(Vec::new(), body, needs)
        });
        if class.parent.is_some() {
            // Any variable may be that of the parent.
            let top = &mut evaluator.scopes.all[TOP];
            for name in selection.needs.variables.iter().filter(|it| !RESERVED.contains(it)) {
                top.bind(*name, undeclared(*name), true);
            }
        }
        evaluator.enter_undeclared(&class);
        evaluator.run_statements(selected(statements.iter(), &selection.body))
    }

    /// Selects the statements for a variable, or else for the classes.
    fn select(
        &self,
        main: &MainManifest,
        variable: Option<Key>,
        node: Option<usize>,
    ) -> Arc<Selection> {
        let name = variable.and_then(Key::as_str).unwrap_or_default();
        self.selections.get(Key::new(&format!("${name} {node:?}")), || {
            let mut needs = Needs { classes: variable.is_none(), ..Needs::default() };
            needs.variables.extend(variable);
            let body = node.map_or(&[][..], |at| main.nodes[at].1.code.statements());
            let body = needs.select(body.iter(), variable.is_some(), self);
            let top = needs.select(main.statements(), variable.is_some(), self);
            Selection::new(top, body, needs)
        })
    }
}

fn run_main(
    evaluator: &mut Evaluator<'_>,
    main: &MainManifest,
    selection: &Selection,
    node: Option<ChosenNode>,
) -> Outcome<()> {
    evaluator.run_statements(selected(main.statements(), &selection.top))?;
    let Some(node) = node.filter(|_| selection.body.contains(&true)) else { return Ok(()) };
    let statements = main.nodes[node.position].1.code.statements();
    evaluator.enter_node(main, node)?;
    evaluator.run_statements(selected(statements.iter(), &selection.body))
}

fn selected<'s>(
    statements: impl Iterator<Item = &'s Expr>,
    selection: &[bool],
) -> impl Iterator<Item = &'s Expr> {
    statements.zip(selection).filter(|(_, is_selected)| **is_selected).map(|(it, _)| it)
}
