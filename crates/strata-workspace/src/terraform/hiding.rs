//! Hides the secrets in a diff of Terraform, and the inputs that go unchanged into them.
//!
//! Only a provider knows which arguments are secrets. So here, names such as `password` count in any format.

use std::collections::{BTreeSet, HashSet};
use std::convert::Infallible;

use strata_site::State;
use strata_site::diff::{Diff, Edit};
use strata_site::secrets::{PublishingFilter, has_kubernetes_data, secrets_with_sources};
use strata_terraform::Item;
use strata_terraform::stacks::{Checkout, StackDefinition};
use strata_value::{Key, Map, Marks, Path, Value};

use super::compare::without_keys;
use super::plan::{Plan, Recipe, Side};
use crate::Settings;

/// Gives the result of [`secret_inputs_of`], which takes time.
pub(super) type SecretInputs<'s> = dyn Fn() -> BTreeSet<String> + Sync + 's;

/// Lists the variables that the module of any stack declares sensitive. Units often share their inputs.
pub(super) fn secret_inputs_of(
    stacks: &[StackDefinition],
    checkout: &Checkout,
) -> BTreeSet<String> {
    let modules = stacks.iter().filter_map(|it| Recipe::of_stack(it, checkout).ok()?.load().ok());
    modules.flat_map(|it| it.module.secret_variables().swap_remove(0)).collect()
}

pub(super) fn hide(
    diff: &mut Diff,
    sides: &[Side; 2],
    settings: &Settings,
    of_others: &SecretInputs<'_>,
) {
    if diff.is_empty() {
        return;
    }
    let mut filter = PublishingFilter::new(settings.secret_names());
    let mut secret_names = &sides[0].secret_variables | &sides[1].secret_variables;
    if sides.iter().any(|it| it.plan.has_unread_code) {
        secret_names.extend(of_others());
    }
    add_secrets(&mut filter, sides, &secret_names);
    let marker = filter.marker();
    for side in sides {
        filter.add_computed(&side.marked_values(&marker));
    }
    let before: Vec<_> = edits(diff).map(|edit| numbers_in(edit)).collect();
    filter.hide(diff);

    // A filter does not search for small numbers, which equal too many counts. One that changes with a secret is that secret.
    let [old, new] =
        sides.each_ref().map(|side| numbers(side.plans().flat_map(|it| &it.review.secrets)));
    let mut secret = &old ^ &new;
    for (edit, before) in edits(diff).zip(before) {
        secret.extend(&before - &numbers_in(edit));
    }
    for edit in edits(diff) {
        hide_numbers(&mut edit.old, &secret);
        hide_numbers(&mut edit.new, &secret);
    }
}

fn add_secrets(filter: &mut PublishingFilter<'_>, sides: &[Side; 2], names: &BTreeSet<String>) {
    let mut add = |key: &str, value: &Value| {
        filter.add_resources(&Map::from_iter([(Key::new(key), value.clone())]));
    };
    // The plans have most of their values in common.
    let mut items = HashSet::new();
    let mut arguments = HashSet::new();
    let mut secrets = Vec::new();
    for plan in sides.iter().flat_map(Side::plans) {
        for Item { address, written, value, .. } in &plan.items {
            if !items.insert((address, written, value.as_ref().ok())) {
                continue;
            }
            if let Some(written) = written {
                add(address, written);
            }
            if let Ok(value) = value {
                add(address, value);
                secrets.push(secrets_in(address, value));
                secrets.push(secret_arguments(address, value, names));
            }
        }
        for (name, value) in &plan.review.arguments {
            let is_state = name.as_str() == Some("key") && is_in_backend(plan, value);
            if !is_state && arguments.insert((name, value)) {
                add(&format!("var.{name}"), value);
            }
        }
        secrets.extend(plan.review.secrets.iter().cloned());
    }
    // A sketch shows the known parts of a string that is unknown as a whole.
    for item in sides.iter().filter_map(|side| side.sketched.get()).flatten() {
        secrets.extend(item.value.iter().map(|it| secrets_in(&item.address, it)));
    }
    add("sensitive", &Value::tuple(secrets));
}

/// Lists those arguments of a module that was not read which another copy of it, or another module, declares secret.
fn secret_arguments(address: &str, arguments: &Value, names: &BTreeSet<String>) -> Value {
    let is_call = address == "inputs" || without_keys(address).rsplit('.').nth(1) == Some("module");
    let all = arguments.as_map().filter(|_| is_call).into_iter().flatten();
    let secret = all.filter(|it| it.key.as_str().is_some_and(|name| names.contains(name)));
    Value::tuple(secret.map(|it| it.value.clone()).collect::<Vec<_>>()).marked(Marks::SENSITIVE)
}

/// The `key` of a backend is the path of the state.
fn is_in_backend(plan: &Plan, value: &Value) -> bool {
    let blocks =
        plan.items.iter().filter_map(|it| it.written.as_ref()?.as_map()?.get(Key::new("backend")));
    blocks.flat_map(Value::leaves).any(|(_, leaf)| leaf == value)
}

/// Lists the secrets of providers, and each whole string that has a secret of Kubernetes.
fn secrets_in(address: &str, value: &Value) -> Value {
    let mut secrets = secrets_with_sources(address, value);
    let leaves = value.leaves().map(|(_, leaf)| leaf);
    secrets.extend(leaves.filter(|it| it.as_str().is_some_and(has_kubernetes_data)).cloned());
    Value::tuple(secrets).marked(Marks::SENSITIVE)
}

fn edits(diff: &mut Diff) -> impl Iterator<Item = &mut Edit> {
    diff.groups.iter_mut().flat_map(|group| &mut group.changes).map(|change| &mut change.edit)
}

fn numbers_in(edit: &Edit) -> BTreeSet<String> {
    numbers(edit.old.value().into_iter().chain(edit.new.value()))
}

/// Strings count too, because the type of a variable can make one of a number.
fn numbers<'v>(values: impl Iterator<Item = &'v Value>) -> BTreeSet<String> {
    let mut all = BTreeSet::new();
    for value in values {
        for (_, leaf) in value.unmark_deep().0.leaves() {
            all.extend(leaf.number_text().or_else(|| leaf.as_str().map(str::to_owned)));
        }
    }
    all
}

fn hide_numbers(state: &mut State, secret: &BTreeSet<String>) {
    let State::Value(value) = state else { return };
    let Ok(hidden) = value.replace_leaves::<Infallible>(&mut |_: &Path, leaf| {
        let is_secret = leaf.number_text().is_some_and(|it| secret.contains(&it));
        Ok(is_secret.then(|| Value::NULL.marked(Marks::SENSITIVE)))
    });
    *value = hidden;
}
