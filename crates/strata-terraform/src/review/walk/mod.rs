//! Visits every statement of every instance of every local module.

mod record;

use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::spelling_set::Spellings;
use super::spellings::Memo;
use super::{Address, Review, form};
use crate::blocks::{Block, Body, Nested};
use crate::declarations::Output;
use crate::instances::{Instance, InstanceKey, iterator};
use crate::items::iterators;
use crate::run::Run;
use crate::state::{Frame, Kind, Node, Place};
use crate::variable::Variable;
use crate::{EPHEMERAL, MentionKind, digest};

pub(super) fn review<'s>(run: Run<'_, 's>, on_enter: &'s dyn Fn(&str)) -> Review {
    let mut walk = Walk {
        review: Review { skipped: run.state.skipped.clone(), ..Review::default() },
        run,
        on_enter,
        spellings: Memo::default(),
        independent: HashSet::new(),
        mentioned: HashMap::new(),
    };
    walk.module(&Position {
        address: Address::default(),
        place: Place::default(),
        presence: Presence::Certain,
        is_skipped: false,
        instance: 0,
    });
    walk.review
}

struct Walk<'c, 's> {
    run: Run<'c, 's>,
    on_enter: &'s dyn Fn(&str),
    review: Review,
    spellings: Memo,
    /// The nodes that are known to need no resource.
    independent: HashSet<Node>,
    /// The paths as they are written. Each instance of a module repeats most of them.
    mentioned: HashMap<MentionKind, HashSet<String>>,
}

/// One instance of a module, a block or a statement.
#[derive(Clone)]
struct Position<'c> {
    address: Address,
    place: Place<'c>,
    presence: Presence,
    /// Whether it is in a `dynamic` block without repetitions. Terraform checks no reference there.
    is_skipped: bool,
    /// Digests the keys and the nested blocks on the way here, which the address leaves out.
    instance: u64,
}

/// Whether a plan has an instance.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Presence {
    Certain,
    Possible,
    /// The block has no instance. Terraform still validates it.
    Absent,
}

impl Position<'_> {
    /// Goes from a module to one of its blocks or values.
    fn member(&self, name: &str) -> Self {
        let module = &self.address.block;
        let block = if module.is_empty() { name.to_owned() } else { format!("{module}.{name}") };
        Self { address: Address { block: block.into(), part: Arc::default() }, ..self.clone() }
    }

    /// Goes to an argument or a nested block. All of a nested block is one statement.
    fn part(&self, name: &str) -> Self {
        let mut inner = self.clone();
        inner.instance = digest::of((self.instance, name));
        if inner.address.part.is_empty() {
            inner.address.part = name.into();
        }
        inner
    }

    fn node(&self, kind: Kind, name: &str) -> Node {
        Node { frame: self.place.frame, kind, name: Key::new(name) }
    }
}

impl<'c> Walk<'c, '_> {
    /// The limit on the depth of modules bounds the recursion.
    fn module(&mut self, at: &Position<'c>) {
        let module = self.run.state.frames[at.place.frame].module;
        let declared = &self.run.configuration.modules[module].declarations;
        for block in form::of_module(declared) {
            let statement = self.review.statement(&at.member(&block.address).address, Span::NONE);
            statement.observe(block.code);
            statement.fail(&block.errors, !block.errors.is_empty());
        }
        for (name, variable) in &declared.variables {
            if let Some(at) = self.enter(at, &format!("var.{name}")) {
                self.variable(&at, name, variable);
            }
        }
        for (name, expression) in &declared.locals {
            if let Some(at) = self.enter(at, &format!("local.{name}")) {
                self.local(&at, at.node(Kind::Local, name), expression);
            }
        }
        for (name, block) in &declared.blocks().by_address {
            if let Some(at) = self.enter(at, name) {
                self.block(&at, name, block);
            }
        }
        for (name, output) in &declared.outputs {
            let address = format!("output.{name}");
            if let Some(at) = self.enter(at, &address) {
                self.output(&at, output);
                self.texts_of(&at, &address);
            }
        }
        for (name, text) in &declared.blocks().texts {
            if text.owner.is_none()
                && let Some(at) = self.enter(at, name)
            {
                self.text(&at, text);
            }
        }
    }

    /// Goes from a module to one of its blocks or values, unless that is skipped.
    fn enter(&self, module: &Position<'c>, address: &str) -> Option<Position<'c>> {
        let frame = module.place.frame;
        if self.run.state.skips(frame, address) {
            return None;
        }
        if frame == 0 {
            (self.on_enter)(address);
        }
        Some(module.member(address))
    }

    fn variable(&mut self, at: &Position<'c>, name: &str, variable: &'c Variable) {
        let node = at.node(Kind::Variable, name);
        let result = self.run.node(node);
        let definition = self.run.state.definition(self.run.configuration, node);
        let statement = self.review.statement(&at.address, variable.span);
        if let Err(errors) = &result {
            let is_missing = definition.is_none() && variable.default.is_none();
            statement.fail(errors, is_missing || at.presence == Presence::Certain);
        }
        if let Some(trace) = self.run.configuration.trace_of(node, &[]) {
            statement.observe(trace.identity);
        }
        // Only a variable that is declared as ephemeral takes such a value.
        if result.as_ref().is_ok_and(|it| it.unmark_deep().1.contains(EPHEMERAL)) {
            statement.observe(variable.marks);
        }
        // Terraform checks a default even if a value replaces it.
        if let Err(errors) = variable.value(name, None) {
            statement.fail(&errors, true);
        }
        if let Some((place, argument)) = definition
            && !variable.marks.is_empty()
        {
            self.add_secret(&place, argument);
        }
        for rule in &variable.validations {
            let at = at.part("validation");
            self.expression(&at, &rule.condition);
            let is_about_it =
                rule.condition.references.iter().any(|it| it.name(0) == Some(node.name));
            let message = self.expression(&at, &rule.message);
            // Terraform refuses these, even if the condition holds.
            if !is_about_it || message.is_some_and(|it| it.as_str().is_none()) {
                self.observe(&at, rule.condition.span, is_about_it);
            }
        }
        self.declaration(at, variable, result.is_ok_and(|value| !value.contains_unknown()));
    }

    /// Records what a variable does to its value. If that is known, the result says it all.
    fn declaration(&mut self, at: &Position<'c>, variable: &Variable, is_known: bool) {
        let mut parts = vec![
            ("type", variable.type_code),
            ("nullable", u64::from(variable.is_nullable)),
            ("sensitive", digest::of(variable.marks)),
        ];
        // The default replaces null.
        if let Some(default) = &variable.default
            && !variable.is_nullable
        {
            parts.push(("default", digest::of_value(&default.value)));
        }
        for rule in &variable.validations {
            parts.push(("validation", rule.message.code()));
        }
        for (name, code) in parts {
            let statement = self.review.statement(&at.address.with_part(name), variable.span);
            statement.code.insert(code, Span::NONE);
            if !is_known {
                statement.observe((at.instance, code));
                statement.is_open |= at.presence != Presence::Absent;
            }
        }
    }

    fn output(&mut self, at: &Position<'c>, output: &'c Output) {
        let Some(expression) = &output.value else { return };
        let value = self.expression(at, expression).unwrap_or_else(Value::dynamic);
        if output.type_code != 0 {
            self.observe(at, expression.span, output.type_code);
            if let Err(errors) = output.finish(&value) {
                let is_certain = at.presence == Presence::Certain;
                self.review.statement(&at.address, expression.span).fail(&errors, is_certain);
            }
        }
        // The caller of a child sees an output's value, unless the instances of the call are unknown.
        if at.place.frame == 0 || at.presence != Presence::Certain {
            self.observe_value(at, expression.span, &value);
        }
        // Terraform refuses a secret in an output that is not declared as one.
        let (_, marks) = value.unmark_deep();
        if !(marks | output.marks).is_empty() {
            self.observe(at, expression.span, (marks, output.marks));
        }
        if !output.marks.is_empty() {
            self.add_secret(&at.place, expression);
        }
    }

    fn block(&mut self, at: &Position<'c>, name: &str, block: &'c Block) {
        let node = at.node(Kind::Instances, name);
        if let Some(switch) = &block.switch {
            self.expression(&at.part(switch.name()), switch.expression());
        }
        let any = || vec![Instance::any(block.switch.as_ref())];
        let (instances, presence) = match self.run.node(node) {
            Ok(_) => match &self.run.state.instances[&node][..] {
                [] => (any(), Presence::Absent),
                all @ [Instance { key: InstanceKey::Unknown, .. }] => {
                    (all.to_vec(), Presence::Possible)
                }
                all => (all.to_vec(), Presence::Certain),
            },
            Err(errors) => {
                self.review
                    .statement(&at.address, block.span)
                    .fail(&errors, at.presence == Presence::Certain);
                (any(), Presence::Possible)
            }
        };
        let children = &self.run.state.module(self.run.configuration, node.frame).children;
        let child = name.strip_prefix("module.").map(|name| children.get(name));
        for instance in instances {
            let at = Position {
                address: at.address.clone(),
                place: Place::within(node.frame, block, &instance.names),
                presence: presence.max(at.presence),
                is_skipped: false,
                instance: digest::of((at.instance, instance.key.to_string())),
            };
            self.observe(&at, block.span, at.presence);
            match child {
                Some(Some(module)) => self.local_call(&at, (node, block), instance, *module),
                Some(None) => {
                    self.body(&at, &block.body, block.span);
                    self.mention_source(&at, block);
                }
                None => self.body(&at, &block.body, block.span),
            }
            self.texts_of(&at, name);
        }
    }

    fn local_call(
        &mut self,
        at: &Position<'c>,
        (node, block): (Node, &'c Block),
        instance: Instance,
        module: usize,
    ) {
        for (name, expression) in &block.body.arguments {
            let value = self.expression(&at.part(name.as_str().unwrap_or_default()), expression);
            let value = value.unwrap_or_else(Value::dynamic);
            let mut spellings = Spellings::default();
            if !value.unmark().0.is_known() {
                spellings = self.spell_unknown(at, expression, &value);
            }
            self.add_argument(at, (*name, expression), value, &spellings);
        }
        let depth = self.run.state.frames[node.frame].depth + 1;
        let checked = self.run.check_child(module, depth, block.span);
        if let Err(errors) = checked.and_then(|()| self.run.count_instances(1, block.span)) {
            self.review.statement(&at.address, block.span).fail(&errors, true);
            return;
        }
        let installed = &self.run.state.module(self.run.configuration, node.frame).installed;
        let is_installed = installed.contains(node.text().trim_start_matches("module."));
        let child = &self.run.configuration.modules[module].declarations;
        for (name, errors) in form::of_call(block, child, is_installed) {
            self.review.statement(&at.address.with_part(&name), block.span).fail(&errors, true);
        }
        let state = &mut *self.run.state;
        let frame = instance.frame.unwrap_or(state.frames.len());
        if instance.frame.is_none() {
            let prefix = format!("{}{}.", state.address(node), instance.key);
            state.frames.push(Frame { module, prefix, call: Some((node, instance.names)), depth });
        }
        self.module(&Position { place: Place::of(frame), ..at.clone() });
    }

    /// Records the arguments that go to a provider. The parser's limit on nesting bounds the recursion.
    fn body(&mut self, at: &Position<'c>, body: &'c Body, span: Span) {
        for (name, expression) in &body.arguments {
            let at = at.part(name.as_str().unwrap_or_default());
            let value = self.expression(&at, expression).unwrap_or_else(Value::dynamic);
            self.observe_value(&at, expression.span, &value);
            let spellings = self.spell_unknown(&at, expression, &value);
            self.mention_argument(&at, (*name, expression), &value, &spellings);
            if value.contains_unknown() || at.presence != Presence::Certain {
                self.add_argument(&at, (*name, expression), value, &spellings);
            }
        }
        // Only the order among the blocks of one type counts.
        let mut counts: HashMap<Key, usize> = HashMap::new();
        for block in &body.blocks {
            let count = counts.entry(block.name).or_default();
            let of_type = at.part(&block.name.to_string());
            for mut inner in self.repetitions(&of_type.part(&count.to_string()), block) {
                inner.instance = digest::of((of_type.instance, *count));
                *count += 1;
                self.observe(&inner, span, inner.presence);
                self.body(&inner, &block.body, span);
            }
        }
    }

    fn repetitions(&mut self, at: &Position<'c>, block: &'c Nested) -> Vec<Position<'c>> {
        let Some((name, for_each)) = &block.repetition else { return vec![at.clone()] };
        let collection = self.expression(at, for_each).unwrap_or_else(Value::dynamic);
        let counted = iterators(&collection.unmark().0, for_each).and_then(|all| {
            self.run.count_instances(all.as_ref().map_or(0, Vec::len), for_each.span)?;
            Ok(all)
        });
        let any = vec![iterator(Value::dynamic(), Value::dynamic())];
        let (values, presence) = match counted {
            Ok(Some(all)) if all.is_empty() => (any, Presence::Absent),
            Ok(Some(all)) => (all, Presence::Certain),
            Ok(None) => (any, Presence::Possible),
            Err(errors) => {
                self.review
                    .statement(&at.address, for_each.span)
                    .fail(&errors, at.presence == Presence::Certain);
                (any, Presence::Possible)
            }
        };
        let position = |value| Position {
            place: at.place.with_iterator(*name, value, for_each),
            presence: presence.max(at.presence),
            is_skipped: at.is_skipped || presence == Presence::Absent,
            ..at.clone()
        };
        values.into_iter().map(position).collect()
    }

    /// Records the parts of a block such as `lifecycle` and `provisioner`.
    fn texts_of(&mut self, at: &Position<'c>, block: &str) {
        let module = self.run.state.module(self.run.configuration, at.place.frame);
        let start = format!("{block}.");
        for (name, text) in module.declarations.blocks().texts.range(start.clone()..) {
            let Some(part) = name.strip_prefix(&start) else { break };
            self.text(&at.part(part), text);
        }
    }
}
