//! Guesses which root modules each variable file is passed to with `-var-file`.
//!
//! A file goes with the root module that it is in, or else with the nearest ones that declare its
//! variables. For example, if `app` and `dns` are root modules, `app/env/live.tfvars` goes with
//! `app`. A file `vars/live.tfvars` that sets only `zone` goes with `dns`, if only `dns` declares
//! that variable.
//!
//! [`labels`] then groups the files of each root module into stacks.

use std::collections::{BTreeMap, BTreeSet};

use strata_files::path::below;

use super::tfvars::TfvarsFile;
use super::{StackDefinition, Survey, labels};

/// The stacks that one root module seems to have.
pub(super) struct StacksOfRoot<'r> {
    pub root: &'r str,
    pub stacks: Vec<StackDefinition>,
}

/// Guesses the stacks of each root module.
pub(super) fn of_roots<'r>(
    survey: &Survey<'_>,
    roots: &BTreeSet<&'r str>,
) -> Vec<StacksOfRoot<'r>> {
    let mut files_by_root: BTreeMap<&str, Vec<&TfvarsFile<'_>>> = BTreeMap::new();
    for file in &survey.tfvars_files {
        for root in roots_of_file(survey, file, roots) {
            files_by_root.entry(root).or_default().push(file);
        }
    }
    let mut guesses = Vec::new();
    for &root in roots {
        let mut files = files_by_root.remove(root).unwrap_or_default();
        // If some files have the name of the root, the files with another name are for another root.
        if files.iter().any(|file| file.names_root(root)) {
            files.retain(|file| file.names_root(root) || file.is_common() || is_inside(file, root));
        }
        add_files_for_required_variables(survey, root, roots, &mut files);
        guesses.push(StacksOfRoot { root, stacks: labels::stacks_of(survey, root, &files) });
    }
    guesses
}

/// For each required variable that no file of a root sets yet, adds the nearest files that do.
fn add_files_for_required_variables<'f>(
    survey: &'f Survey<'f>,
    root: &str,
    roots: &BTreeSet<&str>,
    files: &mut Vec<&'f TfvarsFile<'f>>,
) {
    for (name, has_default) in survey.variables(root) {
        if has_default {
            continue;
        }
        let mut loaded = files.iter().copied().chain(survey.automatic_files(root));
        if loaded.any(|file| file.scan.variables.contains(name)) {
            continue;
        }
        let mut candidates = Vec::new();
        for file in &survey.tfvars_files {
            if file.scan.variables.contains(name)
                && file.may_be_passed(survey)
                && !is_in_other_root(file, root, roots)
            {
                candidates.push(file);
            }
        }
        keep_best(&mut candidates, |file| nearness(root, file));
        files.extend(candidates);
    }
}

/// Whether a file is inside a root module that does not contain `root`.
fn is_in_other_root(file: &TfvarsFile<'_>, root: &str, roots: &BTreeSet<&str>) -> bool {
    roots.iter().any(|other| is_inside(file, other) && below(other, root).is_none())
}

/// Lists the root modules that a file goes with.
///
/// In doubt it lists more, because a stack that lacks a file would miss its changes.
fn roots_of_file<'r>(
    survey: &Survey<'_>,
    file: &TfvarsFile<'_>,
    roots: &BTreeSet<&'r str>,
) -> Vec<&'r str> {
    if !file.may_be_passed(survey) {
        return Vec::new();
    }
    let mut candidates: Vec<_> =
        roots.iter().copied().filter(|root| fits(survey, file, root)).collect();
    if let Some(module) = enclosing_module(survey, file, roots) {
        // The module may have others below it, which share its files.
        candidates.retain(|root| below(module, root).is_some());
        if candidates.is_empty() && !file.sets_backend_setting() {
            return Vec::from_iter(roots.get(module).copied());
        }
    }
    // A file such as `common.tfvars` is for all the roots below its directory.
    if file.is_common() {
        let is_below_file = |root: &&str| below(file.directory(), root).is_some();
        if candidates.iter().any(is_below_file) {
            candidates.retain(is_below_file);
            return candidates;
        }
    }
    nearest_roots(survey, file, candidates)
}

/// Whether a root module declares a variable that a file sets. An empty file fits the root that it names.
fn fits(survey: &Survey<'_>, file: &TfvarsFile<'_>, root: &str) -> bool {
    if file.scan.variables.is_empty() {
        return file.names_root(root);
    }
    let Some(module) = survey.modules.get(root) else { return false };
    file.scan.variables.iter().any(|name| module.declared.variables.contains_key(name))
}

/// Finds the innermost module around a file, among the roots and the modules that declare anything.
fn enclosing_module<'s>(
    survey: &Survey<'s>,
    file: &TfvarsFile<'_>,
    roots: &BTreeSet<&str>,
) -> Option<&'s str> {
    let mut innermost = None;
    let mut longest = 0;
    for (&directory, module) in &survey.modules {
        if (module.declares_anything() || roots.contains(directory)) && is_inside(file, directory) {
            let length = if directory == "." { 0 } else { directory.len() };
            if length >= longest {
                innermost = Some(directory);
                longest = length;
            }
        }
    }
    innermost
}

/// Chooses the nearest candidates for a file, and then further ones for the variables that these would ignore.
fn nearest_roots<'r>(
    survey: &Survey<'_>,
    file: &TfvarsFile<'_>,
    mut candidates: Vec<&'r str>,
) -> Vec<&'r str> {
    let mut chosen = Vec::new();
    let mut unclaimed: BTreeSet<_> = file.scan.variables.iter().map(String::as_str).collect();
    while !candidates.is_empty() {
        let mut best = candidates.clone();
        keep_best(&mut best, |root| nearness(root, file));
        // In a tie, prefer the roots that contain the file or that it names.
        keep_best(&mut best, |root| usize::from(is_inside(file, root) || file.names_root(root)));
        for root in &best {
            for (name, _) in survey.variables(root) {
                unclaimed.remove(name);
            }
        }
        candidates.retain(|root| {
            !best.contains(root) && survey.variables(root).any(|(name, _)| unclaimed.contains(name))
        });
        chosen.extend(best);
    }
    chosen
}

fn is_inside(file: &TfvarsFile<'_>, directory: &str) -> bool {
    below(directory, file.path).is_some()
}

/// Counts the leading directories that the paths of a root and a file share.
fn nearness(root: &str, file: &TfvarsFile<'_>) -> usize {
    let pairs = root.split('/').zip(file.directory().split('/'));
    pairs.take_while(|(of_root, of_file)| of_root == of_file).count()
}

/// Keeps the items that have the highest score.
fn keep_best<T: Copy>(items: &mut Vec<T>, score: impl Fn(T) -> usize) {
    let Some(best) = items.iter().copied().map(&score).max() else { return };
    items.retain(|item| score(*item) == best);
}
