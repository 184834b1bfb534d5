//! Evaluates named values when an expression first needs them.
//!
//! So an error elsewhere does not matter, and a large module answers as fast as a small one. For
//! `module.net[0].cidr`, the nodes are computed in this order:
//!
//! 1. the instances of `module.net`, from its `count`, which makes a frame for each;
//! 2. the variables that the output `cidr` needs in those frames, from the arguments of the call;
//! 3. the locals between them and the output, and then the output.
//!
//! No other argument of the call is evaluated, so two modules may use each other's outputs.

use hashbrown::HashSet;
use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_eval::{Scope, secrets};
use strata_value::{Marks, Type, Value, convert, secret_content};

use crate::configuration::Configuration;
use crate::instances::{Instance, check_number, collected, instances};
use crate::limits::MAX_MODULE_DEPTH;
use crate::sketch::stand_in;
use crate::state::{Frame, Kind, Node, Place, State, View};
use crate::variable::Assigned;
use crate::{Expression, Purpose};

/// One evaluation. Its values only count once their variables have passed their validations.
pub(crate) struct Run<'c, 's> {
    pub(crate) configuration: &'c Configuration,
    pub(crate) state: &'s mut State,
    /// Only its functions are used.
    pub(crate) scope: &'s Scope<'s>,
    /// The nodes that were computed since the last validation.
    fresh: Vec<Node>,
}

impl<'c, 's> Run<'c, 's> {
    pub(crate) fn new(
        configuration: &'c Configuration,
        state: &'s mut State,
        scope: &'s Scope<'s>,
    ) -> Self {
        Self { configuration, state, scope, fresh: Vec::new() }
    }

    pub(crate) fn view(&self) -> View<'_> {
        View { configuration: self.configuration, state: self.state }
    }

    /// Evaluates an expression with all that it needs, and validates the variables among that.
    pub(crate) fn evaluate(
        &mut self,
        place: &Place<'_>,
        expression: &Expression,
    ) -> Result<Value, Diagnostics> {
        self.validated(|run| run.prepare(place, expression))?;
        self.value(place, expression)
    }

    /// Like [`Self::evaluate`], for a node.
    pub(crate) fn node(&mut self, node: Node) -> Result<Value, Diagnostics> {
        self.validated(|run| run.compute(vec![node]))?;
        Ok(self.view().value(node))
    }

    pub(crate) fn validated(
        &mut self,
        work: impl FnOnce(&mut Self) -> Result<(), Diagnostics>,
    ) -> Result<(), Diagnostics> {
        let result = work(self);
        let validation = if self.is_sketch() { Ok(()) } else { self.validate() };
        for node in std::mem::take(&mut self.fresh) {
            if validation.is_err() {
                self.state.forget(node);
            }
        }
        result.and(validation)
    }

    /// Computes the nodes that an expression needs. The instances of a call bring further ones.
    pub(crate) fn prepare(
        &mut self,
        place: &Place<'_>,
        expression: &Expression,
    ) -> Result<(), Diagnostics> {
        loop {
            let needs = self.view().needs(place, expression)?;
            let missing: Vec<_> = self.missing(needs).map(|(node, _)| node).collect();
            if missing.is_empty() {
                return Ok(());
            }
            self.compute(missing)?;
        }
    }

    fn missing(&self, needs: Vec<(Node, Span)>) -> impl DoubleEndedIterator<Item = (Node, Span)> {
        needs.into_iter().filter(|(node, _)| !self.state.values.contains_key(node))
    }

    /// Computes nodes, and returns the errors of all that fail.
    ///
    /// This has its own stack, because a chain of locals can be as long as the module.
    fn compute(&mut self, goals: Vec<Node>) -> Result<(), Diagnostics> {
        let mut stack: Vec<Node> = goals.iter().rev().copied().collect();
        // The nodes that wait for others, outermost first.
        let mut open: Vec<Node> = Vec::new();
        let mut is_open = HashSet::new();
        while let Some(&node) = stack.last() {
            if self.state.values.contains_key(&node) || self.state.failures.contains_key(&node) {
                stack.pop();
                continue;
            }
            if is_open.insert(node) {
                open.push(node);
            }
            let result = match self.waits_for(node, &open, &is_open) {
                Ok(others) if others.is_empty() && self.is_sketch() => self.sketch_of(node),
                Ok(others) if others.is_empty() => self.value_of(node),
                Ok(others) => {
                    stack.extend(others);
                    continue;
                }
                Err(errors) => Err(errors),
            };
            is_open.remove(&node);
            open.pop();
            match result {
                Ok(value) => {
                    if !matches!(node.kind, Kind::Instances | Kind::Call) {
                        secrets::visit(node.text(), &value);
                    }
                    self.state.values.insert(node, value);
                    self.fresh.push(node);
                }
                Err(errors) => drop(self.state.failures.insert(node, errors)),
            }
        }
        self.failures_among(goals.into_iter())
    }

    /// Lists the nodes that must be computed before this one, in reverse order.
    fn waits_for(
        &self,
        node: Node,
        open: &[Node],
        is_open: &HashSet<Node>,
    ) -> Result<Vec<Node>, Diagnostics> {
        let missing: Vec<_> = self.missing(self.view().needs_of_node(node)?).collect();
        if let Some((first, span)) = missing.iter().find(|(it, _)| is_open.contains(it)) {
            let members = open.iter().skip_while(|it| *it != first);
            return Err(cycle(
                &members.map(|it| self.state.address(*it)).collect::<Vec<_>>(),
                *span,
            ));
        }
        let nodes = missing.iter().map(|(node, _)| *node);
        let untried: Vec<_> =
            nodes.clone().rev().filter(|it| !self.state.failures.contains_key(it)).collect();
        if untried.is_empty() {
            self.failures_among(nodes)?;
        }
        Ok(untried)
    }

    fn failures_among(&self, nodes: impl Iterator<Item = Node>) -> Result<(), Diagnostics> {
        let mut errors = Diagnostics::new();
        for error in nodes.filter_map(|node| self.state.failures.get(&node)).flatten() {
            errors.push_once(error.clone());
        }
        if errors.is_empty() { Ok(()) } else { Err(errors) }
    }

    /// All that the expression needs must be computed.
    fn value(&self, place: &Place<'_>, expression: &Expression) -> Result<Value, Diagnostics> {
        if self.view().reads_unread_code(place, expression) {
            return Ok(Value::dynamic());
        }
        expression.evaluate(&self.scope.isolated(self.view().names(place, expression, &|_| None)))
    }

    fn value_of(&mut self, node: Node) -> Result<Value, Diagnostics> {
        let definition = self.state.definition(self.configuration, node);
        let assigned = definition.map(|(place, expression)| {
            self.value(&place, expression).map(|value| Assigned { value, span: expression.span })
        });
        let assigned = assigned.transpose()?;
        let declared = &self.state.module(self.configuration, node.frame).declarations;
        match node.kind {
            Kind::Variable if node.frame == 0 => self.configuration.variables[node.text()].clone(),
            Kind::Variable => self.argument(node, assigned.as_ref()),
            Kind::Local => Ok(assigned.map_or(Value::NULL, |it| it.value)),
            // The attribute of a missing output is an error where it is used, which `try` can catch.
            Kind::Output => {
                let value = assigned.map_or(Value::NULL, |it| it.value);
                declared.outputs.get(node.text()).map_or(Ok(Value::NULL), |it| it.finish(&value))
            }
            Kind::Instances => self.expand(node, assigned.map(|it| it.value)),
            Kind::Call => Ok(self.view().outputs(node)),
        }
    }

    pub(crate) fn is_sketch(&self) -> bool {
        self.state.purpose == Purpose::Sketch
    }

    /// A stand-in often has the wrong type, so a node that fails gets one too.
    fn sketch_of(&mut self, node: Node) -> Result<Value, Diagnostics> {
        match self.value_of(node) {
            Ok(value) if node.kind == Kind::Instances => Ok(value),
            Ok(value) if value.unmark().0.is_known() => {
                Ok(self.view().with_stand_ins_for_traces(node, &value))
            }
            _ if node.kind == Kind::Instances => self.expand(node, Some(Value::dynamic())),
            result => {
                let marks = result.map_or(Marks::NONE, |it| it.marks());
                Ok(stand_in(&self.state.address(node)).marked(marks))
            }
        }
    }

    /// Returns the value of a child module's variable.
    fn argument(&self, node: Node, assigned: Option<&Assigned>) -> Result<Value, Diagnostics> {
        let variable = &self.view().module(node.frame).declarations.variables[node.text()];
        if assigned.is_some() || variable.default.is_some() {
            return variable.value(node.text(), assigned);
        }
        let call = self.state.frames[node.frame].call.as_ref();
        let call = call.and_then(|(call, _)| self.state.block(self.configuration, *call));
        Err(variable.unset_in(call.map_or(Span::NONE, |it| it.span), node.text()).into())
    }

    /// Makes the instances of a block from the value of its switch, and their frames if it calls a local module.
    fn expand(&mut self, node: Node, value: Option<Value>) -> Result<Value, Diagnostics> {
        let block = self.state.block(self.configuration, node);
        let span = block.map_or(Span::NONE, |it| it.span);
        let switch = block.and_then(|it| it.switch.as_ref());
        let mut all = match switch.zip(value) {
            Some((switch, value)) => instances(switch, &value)?,
            None => vec![Instance::only()],
        };
        self.count_instances(all.len(), span)?;
        let children = &self.state.module(self.configuration, node.frame).children;
        if let Some(&module) = node.text().strip_prefix("module.").and_then(|it| children.get(it)) {
            let depth = self.state.frames[node.frame].depth + 1;
            self.check_child(module, depth, span)?;
            for instance in &mut all {
                let prefix = format!("{}{}.", self.state.address(node), instance.key);
                instance.frame = Some(self.state.frames.len());
                let call = Some((node, instance.names.clone()));
                self.state.frames.push(Frame { module, prefix, call, depth });
            }
        }
        let shape = collected(switch, all.iter().map(|it| (it.key, Value::dynamic())).collect());
        self.state.instances.insert(node, all);
        Ok(shape)
    }

    pub(crate) fn count_instances(&mut self, more: usize, span: Span) -> Result<(), Diagnostics> {
        self.state.instance_count += more;
        check_number(self.state.instance_count, span)
    }

    pub(crate) fn check_child(
        &self,
        module: usize,
        depth: usize,
        call: Span,
    ) -> Result<(), Diagnostics> {
        let errors = &self.configuration.modules[module].errors;
        if !errors.is_empty() {
            return Err(errors.clone());
        }
        if depth > MAX_MODULE_DEPTH {
            let message = format!("modules call each other more than {MAX_MODULE_DEPTH} deep");
            let error = Diagnostic::error("module-limit", message).at(call, "");
            return Err(error.hint("check whether a module calls itself").into());
        }
        Ok(())
    }

    /// Validates the fresh variables, and those that their conditions need. An unknown condition passes.
    fn validate(&mut self) -> Result<(), Diagnostics> {
        let mut at = 0;
        while let Some(&node) = self.fresh.get(at) {
            at += 1;
            let variables =
                &self.state.module(self.configuration, node.frame).declarations.variables;
            let Some(variable) = variables.get(node.text()).filter(|_| node.kind == Kind::Variable)
            else {
                continue;
            };
            let place = Place::of(node.frame);
            for rule in &variable.validations {
                self.prepare(&place, &rule.condition)?;
                let holds = convert(&self.value(&place, &rule.condition)?.unmark().0, &Type::Bool);
                if holds.is_ok_and(|it| !it.is_known() || it.as_bool() == Some(true)) {
                    continue;
                }
                let message = format!("invalid value for `{}`", self.state.address(node));
                let error = Diagnostic::error("module-variable", message)
                    .at(rule.condition.span, "this does not hold");
                self.prepare(&place, &rule.message)?;
                let read = self.view().needs(&place, &rule.message)?;
                if read.iter().any(|(it, _)| secret_content::is_in(&self.view().value(*it))) {
                    return Err(error
                        .note("its message is not shown, because it may quote a secret")
                        .into());
                }
                // A message with a secret in it is marked, and so not a string.
                let message = self.value(&place, &rule.message)?;
                let lines = message.as_str().unwrap_or_default().lines().map(str::trim);
                return Err(lines.fold(error, Diagnostic::note).into());
            }
        }
        Ok(())
    }
}

fn cycle(addresses: &[String], last: Span) -> Diagnostics {
    let names: Vec<String> = addresses.iter().map(|address| format!("`{address}`")).collect();
    let error = Diagnostic::error("module-cycle", format!("{} depends on itself", names[0]));
    let chain = names.iter().take(10).chain(&names[..1]).cloned().collect::<Vec<_>>().join(" → ");
    error.at(last, "").note(chain).hint("remove one of these references").into()
}
