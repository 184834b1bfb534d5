//! Decides which environments a `[[settings]]` table has, from the files that its patterns match.
//!
//! A *binding* gives values to some variables, such as `cluster = eu, hub = shop`. Each file has one, and so has each
//! environment.
//!
//! The patterns with the most variables decide. With `{cluster}/common.yaml` and
//! `{cluster}/{hub}.yaml`, each file of a hub is an environment. If neither of two such patterns has
//! all variables of the other, as with `{stage}.yaml` and `regions/{region}.yaml`, their files
//! combine in every way that agrees on the shared variables.
//!
//! No file is lost. A cluster without hubs is a *partial* environment, which lacks the variable `hub`.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostic, Diagnostics};

use super::pattern::{Binding, ValueLists};

/// The most environments that one table gives by combining values. More are an error.
const MAX_COMBINATIONS: usize = 100_000;

/// Some bindings, by the variables that they have.
type BindingGroups<'b> = BTreeMap<BTreeSet<&'b String>, Vec<&'b Binding>>;

/// Lists the bindings of the environments. Each value in `always` needs no file.
pub(super) fn of_environments(
    of_files: &BTreeSet<Binding>,
    always: &ValueLists,
) -> Result<BTreeSet<Binding>, Diagnostics> {
    let groups = grouped(of_files);
    let mut combined = vec![Binding::new()];
    for (variables, bindings) in &groups {
        let is_part_of_another =
            groups.keys().any(|other| other != variables && other.is_superset(variables));
        if !is_part_of_another {
            combined = join(&combined, variables, bindings)?;
        }
    }
    let mut all = of_files.clone();
    all.extend(combined);

    for (variable, values) in always {
        for mut binding in all.clone() {
            for value in values {
                binding.insert(variable.clone(), value.clone());
                all.insert(binding.clone());
            }
            check_size(all.len())?;
        }
    }
    Ok(most_specific(all))
}

/// Keeps only the values of some variables.
pub(super) fn restricted(binding: &Binding, variables: &BTreeSet<&String>) -> Binding {
    let mut part = binding.clone();
    part.retain(|variable, _| variables.contains(variable));
    part
}

fn grouped(bindings: &BTreeSet<Binding>) -> BindingGroups<'_> {
    let mut groups = BindingGroups::new();
    for binding in bindings {
        groups.entry(binding.keys().collect()).or_default().push(binding);
    }
    groups
}

/// Combines each binding on the left with each on the right that agrees with it.
///
/// All on the left have the same variables, and all on the right have `right_variables`.
fn join(
    left: &[Binding],
    right_variables: &BTreeSet<&String>,
    right: &[&Binding],
) -> Result<Vec<Binding>, Diagnostics> {
    let Some(first) = left.first() else { return Ok(Vec::new()) };
    let left_variables = first.keys().collect();
    let mut by_shared_values: BTreeMap<Binding, Vec<&Binding>> = BTreeMap::new();
    for binding in right {
        by_shared_values.entry(restricted(binding, &left_variables)).or_default().push(binding);
    }
    let mut joined = Vec::new();
    for binding in left {
        let partners = by_shared_values.get(&restricted(binding, right_variables));
        for &partner in partners.into_iter().flatten() {
            let mut both = binding.clone();
            both.extend(partner.clone());
            joined.push(both);
        }
        check_size(joined.len())?;
    }
    Ok(joined)
}

/// Drops each binding that is a part of another.
fn most_specific(mut all: BTreeSet<Binding>) -> BTreeSet<Binding> {
    let mut parts = BTreeSet::new();
    for variables in grouped(&all).keys() {
        for binding in &all {
            let part = restricted(binding, variables);
            if part.len() < binding.len() {
                parts.insert(part);
            }
        }
    }
    all.retain(|binding| !parts.contains(binding));
    all
}

fn check_size(combinations: usize) -> Result<(), Diagnostics> {
    if combinations <= MAX_COMBINATIONS {
        return Ok(());
    }
    let message =
        format!("a table of `[[settings]]` gives more than {MAX_COMBINATIONS} environments");
    let hint = "use the same variable in paths whose files belong together";
    Err(Diagnostic::error("site-setting", message).hint(hint).into())
}
