//! Records one expression: its code, inputs and errors, the paths that it names, and its secrets.

use std::collections::BTreeSet;
use std::hash::Hash;

use hashbrown::HashSet;
use strata_diagnostics::{Diagnostics, Span};
use strata_value::{Key, Marks, Value};

use super::{Position, Presence, Walk};
use crate::blocks::{Block, Text};
use crate::links::{Link, part_of};
use crate::origins::Origins;
use crate::resolve::Target;
use crate::review::mentions::{ArgumentKind, names_path, paths_in};
use crate::review::spelling_set::{Spellings, Use};
use crate::review::spellings::{self, ANY, Speller};
use crate::state::{Kind, Node, Place};
use crate::{Expression, Mention, MentionKind, Source, digest, early};

impl<'c> Walk<'c, '_> {
    /// Evaluates and records an expression. Returns `None` if it fails.
    pub(super) fn expression(
        &mut self,
        at: &Position<'c>,
        expression: &Expression,
    ) -> Option<Value> {
        let result = self.run.evaluate(&at.place, expression);
        self.record(at, expression, result, true)
    }

    /// Records a local. If it has its value already, it runs again only to report a secret or a read.
    pub(super) fn local(&mut self, at: &Position<'c>, node: Node, expression: &Expression) {
        let result = match self.run.state.values.get(&node) {
            Some(value) if !expression.may_report() => Ok(value.clone()),
            _ => self.run.evaluate(&at.place, expression),
        };
        self.record(at, expression, result, true);
    }

    /// Records a part such as `lifecycle`. Strata does not know which of its attributes are values, so no error is certain.
    pub(super) fn text(&mut self, at: &Position<'c>, text: &'c Text) {
        self.observe(at, text.span, text.digest);
        for (name, expression) in &text.expressions {
            let at =
                &Position { instance: digest::of((at.instance, expression.code())), ..at.clone() };
            // A name such as `tags` in `ignore_changes` is not a value, so skip the error message for it.
            let result = if self.run.view().resolves(&at.place, expression) {
                self.run.evaluate(&at.place, expression)
            } else {
                Err(Diagnostics::new())
            };
            let value = self.record(at, expression, result, false).unwrap_or_else(Value::dynamic);
            self.observe_value(at, text.span, &value);
            let spellings = self.spell_unknown(at, expression, &value);
            if name.as_str() != Some("error_message") {
                self.mention_argument(at, (*name, expression), &value, &spellings);
            }
            self.add_argument(at, (*name, expression), value, &spellings);
        }
    }

    pub(super) fn observe(&mut self, at: &Position<'c>, span: Span, evidence: impl Hash) {
        self.review.statement(&at.address, span).observe((at.instance, evidence));
    }

    /// Records a value that leaves the module. Without an instance, only its type is checked.
    pub(super) fn observe_value(&mut self, at: &Position<'c>, span: Span, value: &Value) {
        if at.presence == Presence::Absent {
            let (plain, marks) = value.unmark_deep();
            self.observe(at, span, (std::mem::discriminant(&plain.ty()), marks));
        } else {
            self.observe(at, span, digest::of_value(value));
        }
    }

    pub(super) fn add_secret(&mut self, place: &Place<'c>, expression: &Expression) {
        let value = match self.run.evaluate(place, expression) {
            Ok(value) if value.unmark().0.is_known() => value,
            _ => choices(self.spell(place, expression).iter()),
        };
        self.review.secrets.push(value.marked(Marks::SENSITIVE));
    }

    /// Notes an argument whose name may say that it is a secret.
    pub(super) fn add_argument(
        &mut self,
        at: &Position<'c>,
        (name, expression): (Key, &Expression),
        value: Value,
        spellings: &Spellings,
    ) {
        // The spellings of `each.value.password` have all strings of the collection, not only its passwords.
        let is_of_element =
            || expression.references.iter().any(|it| at.place.switch_of(it.root).is_some());
        if value.unmark().0.is_known() {
            self.review.arguments.push((name, value));
        } else if !is_of_element() {
            self.review.arguments.push((name, choices(spellings.new_to(Use::Secret(name)))));
        }
    }

    /// Spells a value that has an unknown part. Without an instance, most have one, and spelling them all is slow.
    pub(super) fn spell_unknown(
        &mut self,
        at: &Position<'c>,
        expression: &Expression,
        value: &Value,
    ) -> Spellings {
        if at.presence == Presence::Absent || !value.contains_unknown() {
            return Spellings::default();
        }
        self.spell(&at.place, expression)
    }

    pub(super) fn mention_argument(
        &mut self,
        at: &Position<'c>,
        (name, expression): (Key, &Expression),
        value: &Value,
        spellings: &Spellings,
    ) {
        if at.presence == Presence::Absent {
            return;
        }
        let name = name.as_str().unwrap_or_default();
        // A provider's path is usually that of a file that it makes, but the user's can be any.
        if !spellings.is_empty()
            && names_path(name)
            && !self.waits_for_provider(&at.place, expression)
        {
            for text in spellings.iter().filter(|it| !it.is_empty()) {
                self.mention(MentionKind::Argument, text);
            }
        }
        let known = spellings::of_value(value);
        let kind = ArgumentKind::of(name);
        for text in spellings.new_to(Use::Path(kind)).into_iter().chain(known.iter()) {
            for path in paths_in(kind, text) {
                self.mention(MentionKind::Argument, &path);
            }
        }
    }

    /// A local module that Strata has not entered may call any other, and read any file.
    pub(super) fn mention_source(&mut self, at: &Position<'c>, call: &Block) {
        let Some(source) = call.body.argument(Key::new("source")) else { return };
        let may_be_local =
            |it: &String| early::is_local(it) || it.trim_start_matches('.').starts_with(ANY);
        if self.spell(&at.place, source).iter().any(may_be_local) {
            self.mention(MentionKind::Module, &ANY.to_string());
        }
    }

    fn record(
        &mut self,
        at: &Position<'c>,
        expression: &Expression,
        result: Result<Value, Diagnostics>,
        is_value: bool,
    ) -> Option<Value> {
        let is_present = at.presence != Presence::Absent;
        let is_open = self.has_open_input(at, expression)
            || !result.as_ref().is_ok_and(|it| !(is_present && it.contains_unknown()));
        if is_open && is_present {
            let inputs = self.inputs(&at.place, expression);
            self.observe(at, expression.span, (expression.code(), inputs));
        } else if is_open || self.follows_block(&at.place, expression) {
            // Without an instance, Terraform only validates it.
            let code = if is_present { expression.code() } else { expression.shape() };
            self.observe(at, expression.span, (code, is_open));
        }
        let mut reads = Vec::new();
        if is_open && is_present {
            for path in
                Speller::new(&mut self.run, &mut self.spellings).files(&at.place, expression)
            {
                reads.push(Mention::new(MentionKind::Function, &path, self.run.configuration));
            }
        }
        self.review.mentions.extend(reads.iter().cloned());
        let statement = self.review.statement(&at.address, expression.span);
        statement.reads.extend(reads);
        statement.has_secret |= result.as_ref().is_ok_and(Value::contains_marks);
        statement.code.entry(expression.code()).or_insert(expression.span);
        statement.is_open |= is_open && is_present;
        if let Err(errors) = &result {
            // Terraform checks references whatever the instances are.
            let is_undeclared =
                !at.is_skipped && errors.iter().all(|it| it.code == "module-undeclared");
            statement.fail(errors, is_value && (is_undeclared || at.presence == Presence::Certain));
        }
        result.ok()
    }

    /// Whether an expression may fail in Terraform although it has a value here, as `length([var.unset.a])` may.
    fn has_open_input(&mut self, at: &Position<'c>, expression: &Expression) -> bool {
        let view = self.run.view();
        let is_present = at.presence != Presence::Absent;
        // A provider may lack a function, and only the console has `type`.
        let mut is_open = !expression.namespaced.is_empty() || expression.calls().has_type;
        for reference in &expression.references {
            if matches!(reference.root.as_str(), Some("terraform" | "tofu"))
                && reference.name(0) != Some(Key::new("applying"))
            {
                self.review.has_open_workspace = !view.configuration.has_chosen_workspace;
            }
            is_open |= match view.target(&at.place, reference) {
                // Only Strata has `output.NAME`, and `var` or `local` alone.
                Ok(Target::Values(kind, _)) => kind == Kind::Output || reference.name(0).is_none(),
                // Terraform refuses a name such as `path.modul` even in a branch that is not taken.
                Ok(Target::Other) if at.place.names.get(reference.root).is_none() => {
                    let root = view.module(at.place.frame).names.get(reference.root);
                    let value =
                        root.zip(reference.steps.first()).and_then(|(it, step)| it.step(*step));
                    value.is_none_or(Value::contains_unknown)
                }
                Ok(Target::Other) => {
                    let own = at.place.names.get(reference.root).zip(reference.steps.first());
                    own.is_none_or(|(it, step)| it.step(*step).is_none())
                }
                _ => false,
            };
        }
        for (link, _) in view.links(&at.place, expression, &[]) {
            is_open |= match link {
                Link::Value(node, path) => {
                    is_present && part_of(&view.value(node), &path).0.contains_unknown()
                }
                Link::Own(value) => is_present && value.contains_unknown(),
                // The attribute may not exist, or the reference may close a cycle.
                Link::Block(..) => true,
            };
        }
        is_open
    }

    /// Whether Terraform evaluates an expression only after some resource. Then a new reference can close a
    /// cycle even if its value is known, as that of `length(aws_instance.web)` is.
    fn follows_block(&mut self, place: &Place<'c>, expression: &Expression) -> bool {
        let view = self.run.view();
        let Ok(mut pending) = view.needs(place, expression) else { return true };
        let mut visited = HashSet::new();
        while let Some((node, _)) = pending.pop() {
            if self.independent.contains(&node) || !visited.insert(node) {
                continue;
            }
            if node.kind == Kind::Instances {
                let module = view.module(node.frame);
                let is_local_call = node
                    .text()
                    .strip_prefix("module.")
                    .is_some_and(|it| module.children.contains_key(it));
                let texts = &module.declarations.blocks().texts;
                if !is_local_call || texts.contains_key(&format!("{}.depends_on", node.name)) {
                    return true;
                }
            }
            let Ok(more) = view.needs_of_node(node) else { return true };
            pending.extend(more);
        }
        self.independent.extend(visited);
        false
    }

    /// Digests the values that an expression refers to. A block has its own statements.
    fn inputs(&mut self, place: &Place<'c>, expression: &Expression) -> u64 {
        let view = self.run.view();
        let mut inputs = Vec::new();
        for reference in &expression.references {
            if matches!(reference.root.as_str(), Some("path" | "terraform" | "tofu")) {
                inputs.extend(
                    view.module(place.frame).names.get(reference.root).map(digest::of_value),
                );
            }
        }
        let links = view.links(place, expression, &[]);
        let mut nodes = Vec::new();
        for (link, _) in links {
            match link {
                Link::Value(node, path) => nodes.push((node, path)),
                Link::Own(value) => inputs.push(digest::of_value(&value)),
                Link::Block(..) => {}
            }
        }
        for (node, path) in nodes {
            // An error in the expression may have kept the node from being computed. Its own errors have their record.
            let digest = self.run.node(node).ok().and_then(|_| self.run.state.digest(node, &path));
            inputs.push(digest::of((node.name, digest)));
        }
        digest::of(inputs)
    }

    fn waits_for_provider(&self, place: &Place<'c>, expression: &Expression) -> bool {
        let origins =
            Origins::of(self.run.view(), self.run.scope, [(place.clone(), expression, Vec::new())]);
        origins.causes.iter().any(|it| it.source != Source::Variable)
    }

    fn spell(&mut self, place: &Place<'c>, expression: &Expression) -> Spellings {
        Speller::new(&mut self.run, &mut self.spellings).result(place, expression, &[])
    }

    fn mention(&mut self, kind: MentionKind, path: &str) {
        let mentioned = self.mentioned.entry(kind).or_default();
        if !mentioned.contains(path) {
            mentioned.insert(path.to_owned());
            self.review.mentions.insert(Mention::new(kind, path, self.run.configuration));
        }
    }
}

/// Lists the whole strings that an unknown value can be, as those of `var.unset ? var.a : var.b`.
fn choices<'s>(spellings: impl IntoIterator<Item = &'s String>) -> Value {
    let whole = spellings.into_iter().filter(|it| !it.contains(ANY)).collect::<BTreeSet<_>>();
    Value::tuple(whole.into_iter().map(|it| Value::text(it)).collect::<Vec<_>>())
}
