//! Puts a stack in doubt if a change may reach it in a way that its own evaluation does not show.
//!
//! Each rule here covers a guess or an unknown value. If it is wrong, that costs a plan that shows nothing.
//!
//! For example, a root may change if it declares a variable that changes in another file, and gets
//! it from no file of its own. Against the `terraform.tfvars` of another root, a default is enough.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use strata_terraform::stacks::{StackDefinition, Survey};
use strata_terraform::{Footprint, Mention, MentionKind, changed_names};

use super::account::{is_incidental, is_of_terraform, is_variable_file};
use super::pair::{Outcome, Revised};
use super::revisions::Paired;

/// A changed file of variables.
pub(super) struct ChangedValues {
    /// From the top.
    pub path: String,
    /// `None` stands for any, because the file cannot be read.
    names: Option<BTreeSet<String>>,
    /// Whether Terraform loads it by itself, or a unit reads it. Then a variable with a default is hardly for it.
    has_owner: bool,
    /// Whether any stack gets it.
    is_taken: bool,
}

impl ChangedValues {
    pub(super) fn among<'p>(
        paths: impl Iterator<Item = &'p str>,
        revised: &Revised<'_>,
        surveys: &[Survey<'_>; 2],
        stacks: [&[StackDefinition]; 2],
    ) -> Vec<Self> {
        let files = revised.revisions.files();
        let mut all = Vec::new();
        for path in paths.filter(|it| is_variable_file(it) && !is_incidental(Path::new(it))) {
            if revised.site.is_in_inner_site(path) {
                continue;
            }
            let names =
                changed_names([&*files[0], &*files[1]], &revised.site.repository.locate(path));
            let all_stacks = || {
                surveys
                    .iter()
                    .zip(stacks)
                    .flat_map(|(survey, all)| all.iter().map(move |it| (survey, it)))
            };
            let is_passed = all_stacks().any(|(_, it)| it.var_files.iter().any(|it| it == path));
            let has_owner = !is_passed
                && all_stacks().any(|(survey, stack)| {
                    survey.assignments(stack).any(|(it, _)| it == path)
                        || survey.reach(stack).files.contains(path)
                });
            let is_taken = is_passed || has_owner;
            all.push(Self { path: path.to_owned(), names, has_owner, is_taken });
        }
        all
    }

    /// Puts the stacks of each root in doubt that may get a changed value from it. Returns whether there are any.
    pub(super) fn add_doubts(
        &self,
        all: &[Paired<'_>],
        units: &[Option<Footprint>],
        survey: &Survey<'_>,
        outcomes: &mut [Outcome],
    ) -> bool {
        let mut has_any = false;
        // The files of a unit say which others it gets.
        let roots =
            || all.iter().zip(units).map(|(it, unit)| it.stacks[1].filter(|_| unit.is_none()));
        for (stack, outcome) in
            roots().zip(outcomes).filter_map(|(it, outcome)| Some((it?, outcome)))
        {
            let of_root: Vec<_> =
                roots().flatten().filter(|it| it.directory == stack.directory).collect();
            if let Some(reason) = self.doubt(survey, &of_root) {
                outcome.add_doubt(&reason);
                has_any = true;
            }
        }
        has_any
    }

    fn doubt(&self, survey: &Survey<'_>, of_root: &[&StackDefinition]) -> Option<String> {
        let own: BTreeMap<_, _> = of_root.iter().flat_map(|it| survey.assignments(it)).collect();
        if own.contains_key(&*self.path) {
            return None;
        }
        let is_open = |&(name, has_default): &(&str, bool)| {
            let is_unset = own.values().all(|it| !it.contains(name));
            self.names.as_ref().is_none_or(|it| it.contains(name))
                && (!self.is_taken || is_unset && !(has_default && self.has_owner))
        };
        let (name, _) = survey.variables(&of_root.first()?.directory).find(is_open)?;
        Some(format!("it may get `var.{name}` from `{}`", self.path))
    }
}

/// Whether a unit may read a changed file through a command, a key or an unknown path. Both paths are absolute.
pub(super) fn unseen_read(unseen: &BTreeSet<Mention>, changed: &str, top: &str) -> bool {
    let is_for_people = Path::new(changed).strip_prefix(top).is_ok_and(is_incidental);
    let is_hcl = Path::new(changed).extension().is_some_and(|it| it == "hcl");
    let is_code = is_of_terraform(changed) && !is_variable_file(changed)
        || changed.ends_with("/terragrunt.hcl")
        || changed.ends_with("/.terraform.lock.hcl");
    unseen.iter().any(|it| {
        // A path that says nothing about its file is not for one that has another use.
        let has_other_use = if it.kind == MentionKind::Module { is_hcl } else { is_code };
        it.covers(changed, top) && !(it.is_vague && (is_for_people || has_other_use))
    })
}

/// Puts the units in doubt that read an output which may change, and then those that read theirs.
pub(super) fn follow_outputs(
    all: &[Paired<'_>],
    units: &[Option<Footprint>],
    outcomes: &mut [Outcome],
) {
    let mut pending: Vec<_> = (0..outcomes.len()).filter(|it| outcomes[*it].changes()).collect();
    while let Some(changed) = pending.pop() {
        let (name, Some(unit)) = (all[changed].name, &units[changed]) else { continue };
        for (reader, other) in units.iter().enumerate() {
            let read = other.iter().flat_map(|it| &it.outputs);
            let mut of_changed = read.filter(|(it, _)| *it == unit.directory);
            if !outcomes[reader].changes()
                && of_changed.any(|(_, it)| outcomes[changed].may_change_output(it.as_deref()))
            {
                outcomes[reader]
                    .add_doubt(&format!("it reads an output of `{name}` that may change"));
                pending.push(reader);
            }
        }
    }
}
