//! Tells which stacks a change may reach, without evaluating them.
//!
//! A survey finds the [`Reach`] of each stack in the text of its files: the directories of its modules, the files that
//! Terragrunt reads for it, and the paths that it may name. A stack is evaluated only if that leads to a changed file.

use std::collections::BTreeSet;
use std::path::Path;

use strata_files::OldAndNew;
use strata_files::path::{self, PathExt as _, below};
use strata_repository::Sides;
use strata_site::parallel;
use strata_terraform::stacks::{Reach, StackDefinition, Survey};

use super::pairing::{PairedStack, ReachBySide};
use super::paths::{aliases, defines_units, is_in_any, is_incidental, is_terraform_file};
use super::unseen::may_read_unseen;

/// The paths of all changed files.
pub(super) struct ChangedPaths<'c> {
    pub files: Vec<ChangedPath<'c>>,
    /// The absolute path of the top of the repository.
    pub top: &'c str,
}

/// The paths of one changed file.
pub(super) struct ChangedPath<'c> {
    pub absolute: &'c str,
    /// Its own path and those that lead to it through links, from the top of the repository.
    pub aliases: Vec<String>,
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
        for own in reach.directories.iter().chain(&reach.files).chain(&stack.var_files) {
            for changed in self.all() {
                // A changed link or submodule may also be above a directory.
                if below(own, changed).is_some() || below(changed, own).is_some() {
                    return true;
                }
            }
        }
        false
    }

    /// Names the stacks that the change may reach. `reaches` is in the order of `all`.
    ///
    /// `module_directories` are the directories of the modules of all stacks.
    pub(super) fn reached_stacks<'p>(
        &self,
        all: &[PairedStack<'p>],
        reaches: &[ReachBySide],
        module_directories: &BTreeSet<String>,
        new_survey: &Survey<'_>,
    ) -> BTreeSet<&'p str> {
        let data_files = self.data_files();
        // A file in no stack's directory is there to be shared, so any stack that reads files may read it.
        let has_shared_data = data_files.iter().any(|file| !is_in_any(module_directories, file));

        let with_reaches: Vec<_> = all.iter().zip(reaches).collect();
        let answers = parallel::map(&with_reaches, |(paired, reaches)| {
            let OldAndNew { old: Some(old), new: Some(new) } = paired.stacks else { return true };
            let OldAndNew { old: Some(old_reach), new: Some(new_reach) } = reaches else {
                return true;
            };
            if old != new
                || self.is_reached_by_code(old, old_reach)
                || self.is_reached_by_code(new, new_reach)
            {
                return true;
            }
            if data_files.is_empty() || !new_reach.reads_files {
                return false;
            }
            // The files that lead to the first changed one are equal in both revisions, so check only the new one.
            has_shared_data || new_survey.may_name_in_data(new, new_reach, &data_files)
        });

        let mut names = BTreeSet::new();
        for (paired, is_reached) in all.iter().zip(answers) {
            if is_reached {
                names.insert(paired.name);
            }
        }
        names
    }

    /// Lists the changed files that a function such as `file` may read: all but code, variables and documents.
    fn data_files(&self) -> Vec<&str> {
        let mut files = Vec::new();
        for path in self.all() {
            if !is_incidental(Path::new(path)) && !is_terraform_file(path) && !defines_units(path) {
                files.push(path);
            }
        }
        files
    }

    /// Whether the code of a stack shows a way to a changed file.
    fn is_reached_by_code(&self, stack: &StackDefinition, reach: &Reach) -> bool {
        for changed in self.all() {
            if reach.may_name(changed)
                || may_read_unseen(&reach.unseen, &path::join(self.top, changed), self.top)
            {
                return true;
            }
        }
        self.touches(stack, reach)
    }
}
