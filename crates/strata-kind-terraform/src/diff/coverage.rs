//! Finds the changed files of a Terraform repository that no stack covers.
//!
//! Each evaluated stack judges the changed files for itself, in `account`. This file judges them for the repository as
//! a whole. It leaves a *gap* in the ledger where a file may have an effect that no stack shows, for example a
//! variable file that no stack gets. Paths start at the top of the repository, unless they are called absolute.

use std::collections::BTreeSet;
use std::path::Path;

use strata_files::path::{self, below};
use strata_site::diff::{Evidence, Gap, Ledger};
use strata_terraform::Mention;

use super::changed::ChangedPath;
use super::pairing::PairedStack;
use super::paths::{
    CODE_SUFFIXES, defines_units, has_suffix, is_absent_submodule, is_incidental,
    is_terraform_file, is_terraform_or_terragrunt_file,
};
use super::revisions::DiffContext;
use super::unseen::may_read_unseen;
use super::wrappers::WrapperFiles;
use super::{gaps, hidden_directories};

/// The paths that any stack reads on either side.
#[derive(Default)]
pub(super) struct CombinedReach {
    /// The directories of the modules of all stacks.
    pub module_directories: BTreeSet<String>,
    /// The files and directories that some unit of Terragrunt reads.
    unit_files: BTreeSet<String>,
    /// The paths that some unit may read without Strata seeing the effect. A change there puts that unit in doubt.
    unseen: BTreeSet<Mention>,
}

impl CombinedReach {
    pub(super) fn of(all: &[PairedStack<'_>]) -> Self {
        let mut combined = Self::default();
        for reach in all.iter().flat_map(|paired| &paired.reach).flatten() {
            combined.module_directories.extend(reach.directories.iter().cloned());
            combined.unit_files.extend(reach.files.iter().cloned());
            combined.unseen.extend(reach.unseen.iter().cloned());
        }
        combined
    }

    /// Whether a file is in a module of some stack, or some unit reads it.
    fn has(&self, path: &str) -> bool {
        self.module_directories.contains(path::parent(path)) || self.unit_files.contains(path)
    }
}

/// Enters each changed file in the ledger.
///
/// Returns the files and directories that may need a plan, and that belong to no stack.
pub(super) fn enter_files(
    context: &DiffContext<'_>,
    reach: &CombinedReach,
    ledger: &mut Ledger<'_>,
) -> BTreeSet<String> {
    let wrappers = WrapperFiles::of(context);
    let mut coverage = StackCoverage { context, reach, wrappers, unplanned: BTreeSet::new() };
    for file in &context.changed.files {
        coverage.enter_file(file, ledger);
    }
    coverage.unplanned
}

/// Judges the changed files by what all stacks together cover.
struct StackCoverage<'r> {
    context: &'r DiffContext<'r>,
    reach: &'r CombinedReach,
    wrappers: WrapperFiles,
    /// The result of [`enter_files`] so far.
    unplanned: BTreeSet<String>,
}

impl StackCoverage<'_> {
    fn enter_file(&mut self, file: &ChangedPath<'_>, ledger: &mut Ledger<'_>) {
        let DiffContext { site, select, revisions, .. } = self.context;
        let absolute = file.absolute;
        // This is the weakest evidence, so any gap or other evidence replaces it.
        ledger.close(absolute, Evidence::NoInput);

        let is_read = file.aliases.iter().any(|alias| self.reach.has(alias));
        let is_read_as_code = is_read && is_terraform_or_terragrunt_file(Path::new(absolute));
        let has_same_code = self.context.differs_only_in_comments(absolute);
        // Mark these here, because a stack that is not selected says nothing about its own files.
        if is_read_as_code || has_same_code || self.is_var_file_of_a_stack(absolute) {
            ledger.mark_read(absolute);
        }

        let Some(path) = file.aliases.first() else { return };
        if self.wrappers.contains(path) && !has_same_code {
            ledger.leave_open(absolute, gaps::WRAPPER);
            self.unplanned.insert(path.clone());
        }
        if select.is_given() {
            return;
        }
        if is_absent_submodule(absolute, &revisions.changes) {
            ledger.leave_open(absolute, Gap::SUBMODULE);
        }
        if has_same_code || is_read || !site.is_in_scope(path) {
            return;
        }
        if is_incidental(Path::new(path)) {
            self.enter_hidden_file(absolute, path, ledger);
        } else {
            self.enter_unread_file(absolute, path, ledger);
        }
    }

    /// Adds a gap for a file of a module or a unit in a hidden directory, which the guess has left out.
    fn enter_hidden_file(&mut self, absolute: &str, path: &str, ledger: &mut Ledger<'_>) {
        let Some(hidden) = hidden_directories::around(path) else { return };
        // A stack that uses this part of the directory has judged the file.
        let mut used = self.reach.module_directories.iter().chain(&self.reach.unit_files);
        let is_judged =
            used.any(|used| below(hidden, used).is_some() && below(used, path).is_some());
        if is_judged || self.is_var_file_of_a_stack(absolute) {
            return;
        }
        let Some(gap) = hidden_directories::gap_for(path, hidden, self.context) else { return };
        let directory = path::parent(path);
        ledger.add_gap(gap, directory);
        if gap == gaps::TERRAGRUNT {
            self.unplanned.insert(directory.to_owned());
        }
    }

    /// Adds the gap, if any, for a file of the site that is within the reach of no stack.
    fn enter_unread_file(&mut self, absolute: &str, path: &str, ledger: &mut Ledger<'_>) {
        let directory = path::parent(path);
        if defines_units(path) {
            ledger.add_gap(gaps::TERRAGRUNT, directory);
            self.unplanned.insert(directory.to_owned());
        } else if self.reach.unit_files.contains(directory) {
            // The unit in that directory has judged the file.
        } else if self.is_module(directory) {
            ledger.add_gap(Gap::UNCALLED_MODULE, directory);
            if has_suffix(path, &CODE_SUFFIXES) {
                ledger.mark_read(absolute);
            }
        } else if is_terraform_file(path)
            && !self.is_var_file_of_a_stack(absolute)
            && !may_read_unseen(&self.reach.unseen, absolute, self.context.changed.top)
        {
            ledger.leave_open(absolute, gaps::VARIABLE_FILE);
            self.unplanned.insert(path.to_owned());
        }
    }

    fn is_var_file_of_a_stack(&self, absolute: &str) -> bool {
        self.context.stack_paths.var_files.contains(Path::new(absolute))
    }

    /// Whether a directory has a module in either revision.
    fn is_module(&self, directory: &str) -> bool {
        let mut modules = self.context.listings.iter().flat_map(|listing| &listing.modules);
        modules.any(|module| module == directory)
    }
}
