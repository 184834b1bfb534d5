//! Judges the changed files of a Terraform repository apart from the stacks that read them.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use strata_files::Files;
use strata_files::path::{self, PathExt as _};
use strata_site::diff::{Evidence, Gap, Ledger};
use strata_terraform::stacks::{Listing, Reach, StackDefinition, below};
use strata_terraform::{Mention, is_same_code};

use super::account::{aliases, is_incidental, is_of_terraform, is_own_file};
use super::pair::Revised;
use super::unseen::unseen_read;
use super::wrappers::Wrappers;
use crate::Sides;

/// The changed files, each by all its paths from the top.
pub(super) struct ChangedPaths<'c> {
    files: Vec<(&'c str, Vec<String>)>,
    top: &'c str,
}

impl<'c> ChangedPaths<'c> {
    pub(super) fn of(revisions: &'c Sides) -> Self {
        let changes = &revisions.changes;
        let from_top =
            |path: &Path| Some(path.strip_prefix(&changes.root).ok()?.slashed().into_owned());
        let with_aliases = |path: &'c String| {
            let all = aliases(Path::new(path), changes);
            (path.as_str(), all.iter().filter_map(|it| from_top(it)).collect())
        };
        Self { files: changes.changed.iter().map(with_aliases).collect(), top: &changes.root }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &str> {
        self.files.iter().flat_map(|(_, aliases)| aliases).map(String::as_str)
    }

    pub(super) fn has_file_in(&self, directory: &str) -> bool {
        self.all().any(|it| path::parent(it) == directory)
    }

    /// Lists those that a function such as `file` may read.
    pub(super) fn data(&self) -> impl Iterator<Item = &str> {
        self.all().filter(|it| {
            !is_incidental(Path::new(it)) && !is_of_terraform(it) && !is_of_terragrunt(it)
        })
    }

    /// Whether the code of a stack shows a way to a changed file.
    pub(super) fn may_reach(&self, stack: &StackDefinition, reach: &Reach) -> bool {
        let is_unseen = |path| unseen_read(&reach.unseen, &path::join(self.top, path), self.top);
        self.all().any(|it| reach.may_name(it) || is_unseen(it)) || self.touches(stack, reach)
    }

    /// Whether a changed file is one of a stack, or in one of its directories.
    pub(super) fn touches(&self, stack: &StackDefinition, reach: &Reach) -> bool {
        // A changed link or submodule may be above a directory.
        let is_related = |one: &str, other: &str| below(one, other).or(below(other, one)).is_some();
        let mut own = reach.directories.iter().chain(&reach.files).chain(&stack.var_files);
        own.any(|it| self.all().any(|path| is_related(it, path)))
    }
}

pub(super) struct Rest<'r> {
    pub revised: &'r Revised<'r>,
    pub listings: &'r [Listing; 2],
    /// The directories of the modules that some stack has.
    pub directories: BTreeSet<String>,
    /// The files that some unit reads.
    pub files: BTreeSet<String>,
    /// What some unit may read. A change there puts that one in doubt.
    pub unseen: BTreeSet<Mention>,
    /// The directories with `terragrunt.stack.hcl`.
    pub generating: BTreeSet<String>,
    /// Whether only some stacks are selected.
    pub is_partial: bool,
}

impl Rest<'_> {
    /// Returns the files and directories that may need a plan, and that belong to no stack.
    pub(super) fn enter(
        &self,
        changed: &ChangedPaths<'_>,
        ledger: &mut Ledger<'_>,
    ) -> BTreeSet<String> {
        let Revised { site, revisions, all, .. } = self.revised;
        let is_in_scope = |path: &str| site.is_in_scope(path);
        let wrappers = Wrappers::of(self.listings, &revisions.files(), &site.repository);
        let mut unplanned = BTreeSet::new();
        for (identity, aliases) in &changed.files {
            ledger.close(identity, Evidence::NoInput);
            let is_read = aliases
                .iter()
                .any(|it| self.directories.contains(path::parent(it)) || self.files.contains(it));
            let has_same_code = self.revised.differs_only_in_comments(identity);
            // A stack that is not selected says nothing about its own files.
            if is_read && is_own_file(identity.as_ref())
                || has_same_code
                || all.var_files.contains(Path::new(identity))
            {
                ledger.mark_read(identity);
            }
            let Some(path) = aliases.first() else { continue };
            if wrappers.passes(path) && !has_same_code {
                ledger.leave_open(identity, Gap::Wrapper);
                unplanned.insert(path.clone());
            }
            if self.is_partial {
                continue;
            }
            if revisions.changes.absent.iter().any(|it| it == identity) {
                ledger.leave_open(identity, Gap::Submodule);
            }
            if is_incidental(Path::new(path)) || has_same_code {
                continue;
            }
            for directory in self.generating.iter().filter(|it| is_in_scope(it)) {
                ledger.add_gap(Gap::Terragrunt, directory);
                unplanned.insert(directory.clone());
            }
            let directory = path::parent(path);
            if is_read || !is_in_scope(path) {
                continue;
            }
            if is_of_terragrunt(path) {
                ledger.add_gap(Gap::Terragrunt, directory);
                unplanned.insert(directory.to_owned());
            } else if self.files.contains(directory) {
                // The unit in that directory has judged it.
            } else if self.listings.iter().any(|it| it.modules.iter().any(|it| it == directory)) {
                ledger.add_gap(Gap::UncalledModule, directory);
            } else if is_of_terraform(path)
                && !all.var_files.contains(Path::new(identity))
                && !unseen_read(&self.unseen, identity, changed.top)
            {
                ledger.leave_open(identity, Gap::VariableFile);
                unplanned.insert(path.clone());
            }
        }
        unplanned
    }
}

impl Revised<'_> {
    pub(super) fn differs_only_in_comments(&self, path: &str) -> bool {
        let is_hcl = Path::new(path)
            .extension()
            .is_some_and(|it| ["tf", "tofu", "tfvars", "hcl"].iter().any(|known| it == *known));
        let text = |files: Arc<dyn Files>| {
            String::from_utf8(files.read(path, u64::MAX).ok()??.into_vec()).ok()
        };
        is_hcl
            && matches!(self.revisions.files().map(text), [Some(old), Some(new)] if is_same_code(&old, &new))
    }
}

/// Whether a file makes its directory a unit, or generates some.
fn is_of_terragrunt(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    name.starts_with("terragrunt.") && name.contains(".hcl")
}
