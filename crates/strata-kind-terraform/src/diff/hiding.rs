//! Hides the secrets in a diff of Terraform, and the inputs that go unchanged into them.
//!
//! Only a provider knows which arguments are secrets. So here, names such as `password` count for any audience.
//!
//! Secrets are found in three ways:
//!
//! * *Guessed* ones have a telling name or form. The evaluation has followed them on a *trail*, which records each
//!   line that is computed from one.
//! * *Declared* ones are `sensitive` in the code.
//! * *Used* ones go into a place for secrets, as `var.seed` does in `password = var.seed`.
//!
//! If a stack still shows something that may be a secret, the secrets of all other stacks are hidden in it too.

use std::collections::{BTreeSet, HashSet};
use std::sync::OnceLock;

use strata_files::{DiffSide, OldAndNew};
use strata_repository::Settings;
use strata_site::diff::{Change, Diff};
use strata_site::secrets::{
    EncryptedKeys, PublishingFilter, SecretTexts, Secrets, is_distinctive,
    lines_of_kubernetes_secrets, looks_random, may_be_secret, scalar_text, secrets_with_sources,
};
use strata_terraform::Item;
use strata_terraform::stacks::{Checkout, StackDefinition};
use strata_value::{Origin, SecretLine, SecretTrail, Value};

use super::addresses::{is_module_call, value_at, without_keys};
use super::illustrate::is_literal_or_reference;
use super::plan::{LoadRecipe, Plan};
use super::side::{EvaluatedSide, all_plans, has_unread_code};
use crate::StackChanges;
use crate::fleet::add_encrypted_inputs;

/// The secrets that other stacks declare. Finding them takes time, so that waits for the first stack that changes.
#[derive(Default)]
pub(crate) struct SecretInputs<'s> {
    /// The stacks of each revision, the newest last. A single module has none.
    revisions: Vec<(&'s [StackDefinition], &'s Checkout)>,
    sensitive_variables: OnceLock<BTreeSet<String>>,
    encrypted_keys: OnceLock<EncryptedKeys>,
}

impl<'s> SecretInputs<'s> {
    pub(crate) fn of(revisions: &[(&'s [StackDefinition], &'s Checkout)]) -> Self {
        Self { revisions: revisions.to_vec(), ..Self::default() }
    }

    /// Lists the variables that the root module of any stack declares sensitive.
    ///
    /// Units of Terragrunt often share their inputs, so these names also count for a unit whose module was not read.
    fn sensitive_variables(&self) -> &BTreeSet<String> {
        self.sensitive_variables.get_or_init(|| {
            let mut names = BTreeSet::new();
            let Some((stacks, checkout)) = self.revisions.last() else { return names };
            for stack in *stacks {
                let Ok(recipe) = LoadRecipe::of_stack(stack, checkout) else { continue };
                let Ok(loaded) = recipe.load() else { continue };
                // There is a list for each module, and the root module is the first.
                names.extend(loaded.module.secret_variables().swap_remove(0));
            }
            names
        })
    }

    /// Returns the variables that `sops` sets for any stack of any revision.
    fn encrypted_keys(&self) -> &EncryptedKeys {
        self.encrypted_keys.get_or_init(|| {
            let mut keys = EncryptedKeys::default();
            for (stacks, checkout) in &self.revisions {
                add_encrypted_inputs(&mut keys, stacks, checkout);
            }
            keys
        })
    }
}

/// The secrets of one stack.
struct StackSecrets {
    filter: PublishingFilter,
    /// The values that the stack declares or uses as secrets. An equal input is one too.
    used: Vec<Value>,
}

impl StackSecrets {
    fn find(
        sides: &OldAndNew<EvaluatedSide>,
        settings: &Settings,
        secret_inputs: &SecretInputs<'_>,
    ) -> Self {
        let mut secret_variables = &sides.old.secret_variables | &sides.new.secret_variables;
        if has_unread_code(sides) {
            secret_variables.extend(secret_inputs.sensitive_variables().iter().cloned());
        }
        let mut found =
            Self { filter: PublishingFilter::new(settings.guesses()), used: Vec::new() };
        found.filter.has_resources = true;
        for plan in all_plans(sides) {
            found.add_plan(plan, &secret_variables, settings.secrets());
        }
        for side in sides {
            found.used.extend(side.late_secrets(&side.plan, settings.secrets()));
            found.add_sketch(side, settings.secrets());
        }
        // A small sensitive number, such as 3, equals many inputs by chance. So follow it only if it changes.
        let numbers = sides.as_ref().map(sensitive_numbers);
        for number in numbers.old.symmetric_difference(&numbers.new) {
            found.used.push(Value::text(number));
        }
        for value in plain_values_of_sops(sides, secret_inputs.encrypted_keys()) {
            found.filter.texts.add_declared("", &value);
            found.used.push(value);
        }
        // The items that the old side has borrowed have the origins of the new side.
        if found.needs_origins()
            && let Some(plan) = sides.old.own_plan()
        {
            found.add_plan(&plan, &secret_variables, settings.secrets());
            found.used.extend(sides.old.late_secrets(&plan, settings.secrets()));
        }
        found.follow(sides);
        found
    }

    /// Adds the secrets of a plan. `secret_variables` are the names that some module declares sensitive.
    fn add_plan(&mut self, plan: &Plan, secret_variables: &BTreeSet<String>, judge: &Secrets) {
        // The other side has the borrowed items too.
        for item in plan.items.iter().filter(|item| !plan.skipped.has(&item.address)) {
            self.add_item(item, secret_variables, judge);
        }
        for secret in &plan.review.secrets {
            self.add_used("", secret, judge);
        }
    }

    /// Whether one of the used secrets is followed by its origin.
    fn needs_origins(&self) -> bool {
        self.used.iter().any(|secret| origin_to_follow(secret) != Origin::NONE)
    }

    fn add_item(&mut self, item: &Item, secret_variables: &BTreeSet<String>, judge: &Secrets) {
        if let Some(written) = &item.written {
            self.filter.add("", written);
        }
        let Ok(value) = &item.value else { return };
        // A mark on any other item comes from a variable, or from one of the `review.secrets`.
        if let Some(name) = item.address.strip_prefix("var.") {
            for (_, part) in value.leaves().filter(|(_, part)| part.contains_marks()) {
                self.add_used(name, part, judge);
            }
        }
        self.add_secret_arguments(&item.address, value, judge);
        // Strata has not read the module that gets these arguments. So go by the names that are sensitive elsewhere.
        if item.address == "inputs" || is_module_call(&without_keys(&item.address)) {
            for argument in value.as_map().into_iter().flatten() {
                let name = argument.key.to_string();
                if secret_variables.contains(&name) {
                    self.add_in_place(&name, &argument.value, judge);
                }
            }
        }
    }

    /// Adds the arguments that providers take as secrets, and each string with a secret of Kubernetes.
    fn add_secret_arguments(&mut self, address: &str, value: &Value, judge: &Secrets) {
        let label = without_keys(address);
        let label = label.rsplit('.').next().unwrap_or_default();
        for secret in secrets_with_sources(address, value) {
            self.add_in_place(label, &secret, judge);
        }
        for text in value.leaves().filter_map(|(_, leaf)| leaf.as_str()) {
            for line in lines_of_kubernetes_secrets(text).into_iter().flat_map(str::lines) {
                let secret = line.trim().to_owned();
                if !secret.is_empty() {
                    self.filter.add_line(SecretLine { name: label.into(), line: None, secret });
                }
            }
        }
    }

    /// Adds the secrets in the sketch of a side, if the diff has one. It shows the known parts of unknown strings.
    fn add_sketch(&mut self, side: &EvaluatedSide, judge: &Secrets) {
        let Some(sketch) = side.sketched.get() else { return };
        for item in &sketch.items {
            if let Ok(value) = &item.value {
                self.add_secret_arguments(&item.address, value, judge);
            }
        }
        for secret in &sketch.secrets {
            for (_, leaf) in secret.unmark_deep().0.leaves() {
                // Add only a mix of text and stand-ins: the plan already has the literals, and a stand-in alone is not a secret.
                if leaf.as_str().is_some_and(|text| !is_literal_or_reference(text)) {
                    self.filter.texts.add_declared("", leaf);
                }
            }
        }
    }

    /// Like [`Self::add_used`], for a value without a mark. Also hides each of its lines wherever it appears under `name`.
    fn add_in_place(&mut self, name: &str, secret: &Value, judge: &Secrets) {
        // An argument has the origin of its own expression, which says nothing about the input that it comes from.
        self.add_used(name, &secret.map_leaves(|leaf| Some(leaf.clone().at(Origin::NONE))), judge);
        for text in secret.leaves().filter_map(|(_, leaf)| scalar_text(leaf)) {
            for secret in text.lines().map(|line| line.trim().to_owned()) {
                let line = Some(secret.clone());
                self.filter.add_line(SecretLine { name: name.into(), line, secret });
            }
        }
    }

    /// Adds a declared or a used secret. The public values in it, such as a user or a region, are no secrets elsewhere.
    fn add_used(&mut self, name: &str, secret: &Value, judge: &Secrets) {
        let (secret, _) = secret.unmark_deep();
        self.filter.texts.add_declared(name, &secret);
        self.used.extend(judge.leaves_in(name, &secret));
        for (path, leaf) in secret.leaves() {
            for part in judge.in_text(leaf.as_str().unwrap_or_default()) {
                self.filter.texts.add_guessed(part);
            }
            if may_be_secret(&format!("{name}.{path}"), leaf) {
                self.used.push(leaf.clone());
            }
        }
    }

    /// Adds the random inputs that a secret is made of, as in `password = "${var.seed}-1"`.
    fn add_inputs_inside_secrets(&mut self, plan: &Plan) {
        for (_, item) in plan.variables() {
            for (path, leaf) in item.value.iter().flat_map(Value::leaves) {
                let Some(text) = leaf.as_str().filter(|text| looks_random(text)) else { continue };
                let is_part = |secret: &str| {
                    secret != text && secret.contains(text) && !secret.contains('\n')
                };
                if may_be_secret(&format!("{}.{path}", item.address), leaf)
                    && self.filter.texts.iter().any(is_part)
                {
                    self.used.push(leaf.clone());
                }
            }
        }
    }

    /// Adds what the sides have computed from their secrets.
    ///
    /// Only a finished plan shows which inputs are used as secrets. If there are any, a second evaluation follows them.
    fn follow(&mut self, sides: &OldAndNew<EvaluatedSide>) {
        for side in sides {
            self.filter.add_lines(side.lines_with_secrets());
            self.add_inputs_inside_secrets(&side.plan);
        }
        let of_inputs = trail_of_inputs(&self.used);
        for side in sides {
            let trail = of_inputs.restarted();
            if side.has_input_on(&trail) {
                side.evaluate_again(&trail);
                self.filter.add_lines(trail.lines());
            }
        }
    }
}

/// Returns the origin that a copy of a secret must have, or [`Origin::NONE`] if any will do.
///
/// A common word such as `postgres` may be equal by chance.
fn origin_to_follow(secret: &Value) -> Origin {
    match scalar_text(secret) {
        Some(text) if !is_distinctive(&text) => secret.origin(),
        _ => Origin::NONE,
    }
}

/// Returns a trail that follows each value which equals a used secret.
fn trail_of_inputs(used: &[Value]) -> SecretTrail {
    let mut secrets = HashSet::new();
    for secret in used {
        for (_, leaf) in secret.unmark_deep().0.leaves() {
            let Some(text) = scalar_text(leaf) else { continue };
            secrets.insert((text.into_owned(), origin_to_follow(leaf)));
        }
    }
    let is_used = move |leaf: &Value| {
        let Some(text) = scalar_text(leaf) else { return false };
        [Origin::NONE, leaf.origin()].iter().any(|at| secrets.contains(&(text.to_string(), *at)))
    };
    SecretTrail::new(move |_, value| {
        value.leaves().map(|(_, leaf)| leaf).filter(|leaf| is_used(leaf)).cloned().collect()
    })
}

/// Collects the secrets of a stack, which the others must hide too.
pub(super) fn secrets_of(
    sides: &OldAndNew<EvaluatedSide>,
    settings: &Settings,
    secret_inputs: &SecretInputs<'_>,
) -> SecretTexts {
    StackSecrets::find(sides, settings, secret_inputs).filter.texts
}

/// Whether some changes show a value that another stack may use as a secret.
pub(super) fn may_show_secret(changes: &StackChanges) -> bool {
    changes.inputs.iter().chain(&changes.planned).any(|Change { edit, .. }| {
        let values = edit.old.value().into_iter().chain(edit.new.value());
        let mut leaves = values.flat_map(Value::leaves);
        edit.is_excerpt
            || leaves.any(|(path, leaf)| may_be_secret(&format!("{}.{path}", edit.path), leaf))
    })
}

/// Hides the secrets of other stacks in the changes of one.
pub(super) fn hide_of_others(changes: &mut StackChanges, secrets: &SecretTexts) {
    for list in [&mut changes.inputs, &mut changes.planned] {
        if list.is_empty() {
            continue;
        }
        let mut diff = Diff::of_changes(std::mem::take(list));
        secrets.hide_in(&mut diff);
        list.extend(diff.groups.into_iter().flat_map(|group| group.changes));
    }
}

/// Hides the secrets of both sides in their diff, and returns them. An empty diff needs no search for them.
pub(crate) fn hide(
    diff: &mut Diff,
    sides: &OldAndNew<EvaluatedSide>,
    settings: &Settings,
    secret_inputs: &SecretInputs<'_>,
) -> Option<SecretTexts> {
    if diff.is_empty() {
        return None;
    }
    let filter = StackSecrets::find(sides, settings, secret_inputs).filter;
    let texts = filter.texts.clone();
    filter.hide(diff);
    Some(texts)
}

/// Lists the values that each side has in plain text, although `sops` sets them on the other side or for another stack.
fn plain_values_of_sops(sides: &OldAndNew<EvaluatedSide>, keys: &EncryptedKeys) -> Vec<Value> {
    let mut values = Vec::new();
    for side in DiffSide::BOTH {
        for plan in sides[side].plans() {
            add_encrypted_variables(plan, keys, &mut values);
            add_replaced_by_sops(plan, &sides[side.other()].plan, &mut values);
        }
    }
    values
}

/// Adds the parts of a plan's variables that have one of the encrypted `keys`.
fn add_encrypted_variables(plan: &Plan, keys: &EncryptedKeys, found: &mut Vec<Value>) {
    for (name, item) in plan.variables() {
        let Ok(value) = &item.value else { continue };
        for (_, leaf) in keys.mark(name, &value.unmark_deep().0).leaves() {
            if leaf.contains_marks() {
                found.push(leaf.clone());
            }
        }
    }
}

/// Adds the values of a plan in the places where the `other` plan has an unknown value from `sops`.
fn add_replaced_by_sops(plan: &Plan, other: &Plan, found: &mut Vec<Value>) {
    for item in &other.items {
        let mut paths = item.paths_from_sops();
        if other.has_encrypted_names && item.address.starts_with("var.") {
            paths.extend(item.unknown_paths());
        }
        if paths.is_empty() {
            continue;
        }
        let Some(own) = plan.items.iter().find(|own| own.address == item.address) else { continue };
        for path in paths {
            found.extend(value_at(own, path).cloned());
        }
    }
}

/// Lists the numbers in the values that the code of a side declares sensitive.
fn sensitive_numbers(side: &EvaluatedSide) -> BTreeSet<String> {
    let secrets = side.plans().flat_map(|plan| &plan.review.secrets);
    let scalars = secrets.map(|secret| secret.unmark_deep().0);
    // The type of a variable can turn a number into a string, so go by the text.
    let texts = scalars.filter_map(|secret| scalar_text(&secret).map(String::from));
    texts.filter(|text| text.parse::<i64>().is_ok()).collect()
}
