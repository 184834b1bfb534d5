//! Tells which stacks a change may reach, without evaluating them.
//!
//! A survey finds the [`Reach`] of each stack in the text of its files: the directories of its modules, the files that
//! Terragrunt reads for it, and the paths that it may name. A stack is evaluated only if that leads to a changed file.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use strata_files::OldAndNew;
use strata_files::path::{self, PathExt as _, below};
use strata_repository::Sides;
use strata_site::parallel;
use strata_terraform::stacks::{Reach, StackDefinition, Survey};

use super::pairing::PairedStack;
use super::paths::{aliases, defines_units, is_in_any, is_incidental, is_terraform_file};
use super::unseen::may_read_unseen;

pub(super) struct ChangedPaths<'c> {
    pub files: Vec<ChangedPath<'c>>,
    /// The absolute path of the top of the repository.
    pub top: &'c str,
}

pub(super) struct ChangedPath<'c> {
    pub absolute: &'c str,
    /// Its own path and those that lead to it through links, from the top of the repository.
    pub aliases: Vec<String>,
}

/// How a change may reach a stack.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Way {
    /// Only through its variables, and what else Terragrunt gives it. Its modules can read no changed file.
    Inputs,
    /// Also through its code, or the files that its modules read.
    Any,
}

impl<'c> ChangedPaths<'c> {
    pub(super) fn of(revisions: &'c Sides) -> Self {
        let changes = &revisions.changes;
        let mut files = Vec::with_capacity(changes.changed.len());
        for absolute in &changes.changed {
            let mut file = ChangedPath { absolute, aliases: Vec::new() };
            for alias in aliases(Path::new(absolute), changes) {
                if let Ok(from_top) = alias.strip_prefix(&changes.root) {
                    file.aliases.push(from_top.slashed().into_owned());
                }
            }
            files.push(file);
        }
        Self { files, top: &changes.root }
    }

    /// Yields every alias of every changed file.
    pub(super) fn all(&self) -> impl Iterator<Item = &str> {
        self.files.iter().flat_map(|file| &file.aliases).map(String::as_str)
    }

    pub(super) fn contains(&self, path: &str) -> bool {
        self.all().any(|changed| changed == path)
    }

    pub(super) fn has_file_in(&self, directory: &str) -> bool {
        self.all().any(|changed| path::parent(changed) == directory)
    }

    /// Whether a changed file belongs to a stack, or is in one of its directories.
    pub(super) fn touches(&self, stack: &StackDefinition, reach: &Reach) -> bool {
        self.touches_any(reach.directories.iter().chain(&reach.files).chain(&stack.var_files))
    }

    fn touches_any<'p>(&self, mut paths: impl Iterator<Item = &'p String>) -> bool {
        // A changed link or submodule may also be above a directory, so test both directions.
        let are_nested = |one, other| below(one, other).is_some() || below(other, one).is_some();
        paths.any(|own| self.all().any(|changed| are_nested(own, changed)))
    }

    /// Names the stacks that the change may reach, each with the way.
    ///
    /// `module_directories` are the directories of the modules of all stacks.
    pub(super) fn reached_stacks<'p>(
        &self,
        all: &[PairedStack<'p>],
        module_directories: &BTreeSet<String>,
        new_survey: &Survey<'_>,
    ) -> BTreeMap<&'p str, Way> {
        let (data, others): (Vec<_>, Vec<_>) = self.all().partition(|path| is_data(path));
        // A file in no stack's directory is there to be shared, so any stack that reads files may read it.
        let has_shared_data = data.iter().any(|file| !is_in_any(module_directories, file));

        let ways = parallel::map(all, |paired| {
            // A stack that comes, goes or gets another definition is always compared in full.
            let OldAndNew { old: Some(old_reach), new: Some(new_reach) } = &paired.reach else {
                return Some(Way::Any);
            };
            let Some(stack) = paired.stacks.new.filter(|new| paired.stacks.old == Some(new)) else {
                return Some(Way::Any);
            };
            if self.is_reached_by_code(old_reach) || self.is_reached_by_code(new_reach) {
                return Some(Way::Any);
            }
            // The files that lead to the first changed one are equal in both revisions, so check only the new one.
            let is_reached_by_data = new_reach.reads_files
                && (has_shared_data && !new_reach.is_broken
                    || new_survey.may_name_in_data(stack, new_reach, &data, &others));
            if is_reached_by_data {
                Some(Way::Any)
            } else if self.reaches_inputs(stack, old_reach) || self.reaches_inputs(stack, new_reach)
            {
                Some(Way::Inputs)
            } else {
                None
            }
        });
        all.iter().zip(ways).filter_map(|(paired, way)| Some((paired.name, way?))).collect()
    }

    /// Whether the code of a stack shows a way from its modules to a changed file.
    fn is_reached_by_code(&self, reach: &Reach) -> bool {
        self.all().any(|changed| reach.may_name(changed))
            || self.touches_any(reach.directories.iter().chain(&reach.passed))
    }

    /// Whether a changed file has variables of a stack, or Terragrunt may read it for them.
    fn reaches_inputs(&self, stack: &StackDefinition, reach: &Reach) -> bool {
        let mut absolute = self.all().map(|changed| path::join(self.top, changed));
        self.touches(stack, reach)
            || absolute.any(|changed| may_read_unseen(&reach.unseen, &changed, self.top))
    }
}

/// Whether a file is meant for a function such as `file`. Code, variables and documents are not.
fn is_data(path: &str) -> bool {
    !is_incidental(Path::new(path)) && !is_terraform_file(path) && !defines_units(path)
}
