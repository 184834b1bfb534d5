//! Hides the secrets in a diff of Terraform, and the inputs that go unchanged into them.
//!
//! Only a provider knows which arguments are secrets. So here, names such as `password` count for any audience.
//!
//! 1. Show a filter all values of both sides, so that it learns which are secrets.
//! 2. Let the filter hide these wherever they appear in the diff.
//! 3. Hide the secret numbers, for which the filter does not search.
//! 4. If the stacks still show something that may be a secret, hide the secrets of each stack in all others.

use std::collections::{BTreeSet, HashSet};
use std::convert::Infallible;
use std::sync::OnceLock;

use strata_files::{DiffSide, OldAndNew};
use strata_repository::Settings;
use strata_site::State;
use strata_site::diff::{Change, Diff, Edit};
use strata_site::secrets::{
    EncryptedKeys, PublishingFilter, has_kubernetes_data, is_harmless_part, may_be_secret,
    secrets_with_sources,
};
use strata_terraform::Item;
use strata_terraform::stacks::{Checkout, StackDefinition};
use strata_value::{Key, Map, Marks, Path, Step, Value};

use super::addresses::{is_module_call, without_keys};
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

/// Collects the secrets of both sides of a stack. Also returns the plain values of those that `sops` sets elsewhere.
fn filter_for<'s>(
    sides: &OldAndNew<EvaluatedSide>,
    settings: &'s Settings,
    secret_inputs: &SecretInputs<'_>,
) -> (PublishingFilter<'s>, OldAndNew<Vec<Value>>) {
    let mut filter = settings.publishing_filter();
    let mut secret_variables = &sides.old.secret_variables | &sides.new.secret_variables;
    if has_unread_code(sides) {
        secret_variables.extend(secret_inputs.sensitive_variables().iter().cloned());
    }
    add_secrets(&mut filter, sides, &secret_variables);
    let of_sops = plain_values_of_sops(sides, secret_inputs.encrypted_keys());
    for values in &of_sops {
        add_value(&mut filter, "sensitive", &Value::tuple(values.clone()).marked(Marks::SENSITIVE));
    }
    let marker = filter.marker().with_marked(&of_sops.old).with_marked(&of_sops.new);
    for side in sides {
        filter.add_computed(&side.marked_values(&marker));
    }
    (filter, of_sops)
}

/// Lists the secrets of a stack, which the others must hide too.
pub(super) fn secrets_of(
    sides: &OldAndNew<EvaluatedSide>,
    settings: &Settings,
    secret_inputs: &SecretInputs<'_>,
) -> Vec<Value> {
    filter_for(sides, settings, secret_inputs).0.secrets()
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
pub(super) fn hide_of_others(changes: &mut StackChanges, secrets: &Value, settings: &Settings) {
    for list in [&mut changes.inputs, &mut changes.planned] {
        if list.is_empty() {
            continue;
        }
        let mut filter = settings.publishing_filter();
        add_value(&mut filter, "sensitive", secrets);
        let mut diff = Diff::of_changes(std::mem::take(list));
        filter.hide(&mut diff);
        list.extend(diff.groups.into_iter().flat_map(|group| group.changes));
    }
}

/// Hides the secrets of both sides in their diff, and returns them. An empty diff needs no search for them.
pub(crate) fn hide(
    diff: &mut Diff,
    sides: &OldAndNew<EvaluatedSide>,
    settings: &Settings,
    secret_inputs: &SecretInputs<'_>,
) -> Option<Vec<Value>> {
    if diff.is_empty() {
        return None;
    }
    let (filter, of_sops) = filter_for(sides, settings, secret_inputs);
    let secrets = filter.secrets();
    let numbers_before: Vec<_> = edits(diff).map(|edit| numbers_in(edit)).collect();
    filter.hide(diff);

    // The filter does not search for small numbers, because they equal too many counts.
    // But a number that changes together with a secret is that secret.
    let sensitive = sides.as_ref().map(sensitive_numbers);
    let mut secret_numbers = &sensitive.old ^ &sensitive.new;
    secret_numbers.extend(&numbers(of_sops.old.iter()) ^ &numbers(of_sops.new.iter()));
    // A number that the filter has hidden in one edit is a secret in the others too.
    for (edit, before) in edits(diff).zip(numbers_before) {
        secret_numbers.extend(&before - &numbers_in(edit));
    }
    for edit in edits(diff) {
        hide_numbers(&mut edit.old, &secret_numbers);
        hide_numbers(&mut edit.new, &secret_numbers);
    }
    Some(secrets)
}

/// Shows the filter the values of both sides, and then the parts of them that are known to be secrets.
fn add_secrets(
    filter: &mut PublishingFilter<'_>,
    sides: &OldAndNew<EvaluatedSide>,
    secret_variables: &BTreeSet<String>,
) {
    // The plans have most of their values in common, so skip repetitions.
    let mut seen_items = HashSet::new();
    let mut seen_arguments = HashSet::new();
    let mut secrets = Vec::new();
    for plan in all_plans(sides) {
        let unmarked = unmarked_strings(plan);
        for Item { address, written, value, .. } in &plan.items {
            if !seen_items.insert((address, written, value.as_ref().ok())) {
                continue;
            }
            if let Some(written) = written {
                add_value(filter, address, written);
            }
            if let Ok(value) = value {
                if address.starts_with("var.") {
                    add_value(filter, address, &without_harmless_parts(value));
                } else {
                    add_value(filter, address, &without_borrowed_marks(value, &unmarked));
                }
                secrets.push(secrets_in(address, value));
                secrets.push(secret_arguments(address, value, secret_variables));
            }
        }
        for (name, value) in &plan.review.arguments {
            // The `key` of a backend is not a secret, but the path of the state.
            let is_state_path = name.as_str() == Some("key") && is_in_backend(plan, value);
            if !is_state_path && seen_arguments.insert((name, value)) {
                add_value(
                    filter,
                    &format!("var.{name}"),
                    &without_borrowed_marks(value, &unmarked),
                );
            }
        }
        secrets.extend(plan.review.secrets.iter().map(without_harmless_parts));
    }
    // A sketch shows the known parts of a string that is unknown as a whole.
    for side in sides {
        for item in side.sketch_if_made() {
            if let Ok(value) = &item.value {
                secrets.push(secrets_in(&item.address, value));
            }
        }
        for secret in side.sketched_secrets() {
            for (_, leaf) in secret.unmark_deep().0.leaves() {
                // The plan has the literals, and a stand-in alone is no secret.
                if leaf.as_str().is_some_and(|text| !is_literal_or_reference(text)) {
                    secrets.push(leaf.clone().marked(Marks::SENSITIVE));
                }
            }
        }
    }
    add_value(filter, "sensitive", &Value::tuple(secrets));
}

/// Drops the versions, ports and addresses from each map or list that is sensitive as a whole.
///
/// They stay hidden there. But a version does not become a secret elsewhere by going into such an output.
fn without_harmless_parts(value: &Value) -> Value {
    let Ok(rest) = value.replace_leaves::<Infallible>(&mut |_: &Path, part| {
        let (whole, marks) = part.unmark();
        if marks.is_empty() || whole.depth() == 0 {
            return Ok(None);
        }
        let secrets = whole
            .leaves()
            .map(|(_, leaf)| leaf)
            .filter(|leaf| leaf.contains_marks() || !is_harmless_part(leaf));
        Ok(Some(Value::tuple(secrets.cloned().collect::<Vec<_>>()).marked(marks)))
    });
    rest
}

/// Moves each mark to the leaves below it, except to the strings that are `unmarked` elsewhere.
///
/// `lookup` in a map with one password marks its result, and so all that a `for` selects by it. Its other strings are
/// no secrets for that. What the code itself declares is in a variable, or in the secrets of the review.
fn without_borrowed_marks(value: &Value, unmarked: &HashSet<&str>) -> Value {
    let Ok(rest) = value.replace_leaves::<Infallible>(&mut |_: &Path, part| {
        if part.marks().is_empty() {
            return Ok(None);
        }
        let (plain, marks) = part.unmark_deep();
        let is_whole = plain.depth() > 0;
        let marked = plain.replace_leaves(&mut |_: &Path, leaf| {
            let is_shown = leaf.as_str().is_some_and(|text| unmarked.contains(text));
            let is_harmless = is_shown || is_whole && is_harmless_part(leaf);
            Ok((!is_harmless).then(|| leaf.clone().marked(marks)))
        });
        marked.map(Some)
    });
    rest
}

/// Lists the strings that a plan has somewhere without a mark.
fn unmarked_strings(plan: &Plan) -> HashSet<&str> {
    let values = plan.items.iter().filter_map(|item| item.value.as_ref().ok());
    values.flat_map(Value::leaves).filter_map(|(_, leaf)| leaf.as_str()).collect()
}

/// Lists the values that each side has in plain text, although `sops` sets them on the other side or for another stack.
fn plain_values_of_sops(
    sides: &OldAndNew<EvaluatedSide>,
    keys: &EncryptedKeys,
) -> OldAndNew<Vec<Value>> {
    OldAndNew::from_fn(|side: DiffSide| {
        let mut values = Vec::new();
        for plan in sides[side].plans() {
            add_encrypted_variables(plan, keys, &mut values);
            add_replaced_by_sops(plan, &sides[side.other()].plan, &mut values);
        }
        values
    })
}

fn add_encrypted_variables(plan: &Plan, keys: &EncryptedKeys, found: &mut Vec<Value>) {
    for item in &plan.items {
        if let Some(name) = item.address.strip_prefix("var.")
            && let Ok(value) = &item.value
        {
            for (_, leaf) in keys.mark(name, value).leaves() {
                if leaf.contains_marks() {
                    found.push(leaf.clone());
                }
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
        let own = plan.items.iter().find(|own| own.address == item.address);
        let Some(Ok(whole)) = own.map(|own| &own.value) else { continue };
        for path in paths {
            found.extend(part_at(whole, path).cloned());
        }
    }
}

fn part_at<'v>(whole: &'v Value, path: &[Step]) -> Option<&'v Value> {
    path.iter().try_fold(whole, |value, step| value.step(*step))
}

fn add_value(filter: &mut PublishingFilter<'_>, key: &str, value: &Value) {
    filter.add_resources(&Map::from_iter([(Key::new(key), value.clone())]));
}

/// Lists the secret arguments of a module that was not read, as a sensitive tuple.
///
/// An argument is secret if another copy of the module, or another module, declares a sensitive variable of its name.
fn secret_arguments(
    address: &str,
    arguments: &Value,
    secret_variables: &BTreeSet<String>,
) -> Value {
    let is_call = address == "inputs" || is_module_call(&without_keys(address));
    let mut secrets = Vec::new();
    if is_call && let Some(arguments) = arguments.as_map() {
        for argument in arguments {
            if let Some(name) = argument.key.as_str()
                && secret_variables.contains(name)
            {
                secrets.push(argument.value.clone());
            }
        }
    }
    Value::tuple(secrets).marked(Marks::SENSITIVE)
}

/// Whether a `backend` block of a plan contains a value.
fn is_in_backend(plan: &Plan, value: &Value) -> bool {
    for item in &plan.items {
        if let Some(block) = item.written.as_ref().and_then(Value::as_map)
            && let Some(backend) = block.get(Key::new("backend"))
            && backend.leaves().any(|(_, leaf)| leaf == value)
        {
            return true;
        }
    }
    false
}

/// Lists the secrets of providers in a value, and each whole string with a secret of Kubernetes, as a sensitive tuple.
fn secrets_in(address: &str, value: &Value) -> Value {
    let mut secrets = secrets_with_sources(address, value);
    for (_, leaf) in value.leaves() {
        if leaf.as_str().is_some_and(has_kubernetes_data) {
            secrets.push(leaf.clone());
        }
    }
    Value::tuple(secrets).marked(Marks::SENSITIVE)
}

fn edits(diff: &mut Diff) -> impl Iterator<Item = &mut Edit> {
    diff.groups.iter_mut().flat_map(|group| &mut group.changes).map(|change| &mut change.edit)
}

/// Lists the numbers in the values that the code of a side declares sensitive.
fn sensitive_numbers(side: &EvaluatedSide) -> BTreeSet<String> {
    let secrets = side.plans().flat_map(|plan| &plan.review.secrets);
    numbers(secrets.map(without_harmless_parts).collect::<Vec<_>>().iter())
}

fn numbers_in(edit: &Edit) -> BTreeSet<String> {
    numbers(edit.old.value().into_iter().chain(edit.new.value()))
}

/// Lists the numbers in some values, as text. Strings count too, because a variable's type can turn a number into one.
fn numbers<'v>(values: impl Iterator<Item = &'v Value>) -> BTreeSet<String> {
    let mut texts = BTreeSet::new();
    for value in values {
        let (plain, _) = value.unmark_deep();
        for (_, leaf) in plain.leaves() {
            if let Some(number) = leaf.number_text() {
                texts.insert(number);
            } else if let Some(string) = leaf.as_str() {
                texts.insert(string.to_owned());
            }
        }
    }
    texts
}

fn hide_numbers(state: &mut State, secret_numbers: &BTreeSet<String>) {
    let State::Value(value) = state else { return };
    let Ok(hidden) = value.replace_leaves::<Infallible>(&mut |_: &Path, leaf| {
        Ok(match leaf.number_text() {
            Some(number) if secret_numbers.contains(&number) => {
                Some(Value::NULL.marked(Marks::SENSITIVE))
            }
            _ => None,
        })
    });
    *value = hidden;
}
