//! Compares two revisions of all stacks of a repository.
//!
//! Each side has its own stacks, which are paired by name. A stack is evaluated only if the text of its files
//! shows a way to a changed one. Each such stack gives its differences, and a verdict on each changed file.
//! The files that no stack has read are judged last.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::Files;
use strata_files::path::{self, PathExt as _};
use strata_site::diff::{Diff, Evidence, Gap, Ledger};
use strata_site::layered::host_of_stack;
use strata_site::parallel;
use strata_terraform::stacks::{
    ATLANTIS_FILE, Listing, Reach, Repository, StackDefinition, Survey, below,
};
use strata_terraform::{ParsedModules, is_same_code};

use super::account::{AllStacks, aliases, is_incidental, is_of_terraform};
use super::continuity::carry_over;
use super::pair::{Outcome, Pair, Revised};
use super::site::{FoundStacks, StackSite};
use crate::{Select, Sides};

/// The differences between two revisions of a Terraform repository.
#[derive(Debug)]
#[non_exhaustive]
pub struct StacksComparison {
    /// The differences, without secrets. Its hosts are the stacks.
    pub diff: Diff,
    /// Those of both sides.
    pub stacks: Vec<StackDefinition>,
    /// The positions of those that exist on the new side, and that change or may.
    pub to_plan: Vec<usize>,
    /// The paths of the stacks start at its top.
    pub repository: Repository,
    /// Says what was guessed.
    pub notes: Diagnostics,
}

/// Says which stacks are the hosts of a diff.
#[derive(Clone, Copy)]
pub(crate) enum Chosen<'c> {
    By(&'c Select),
    /// These, in this order. Any other one that may change is a gap.
    Exactly(&'c [&'c str]),
}

/// A stack as each side defines it.
#[derive(Clone, Copy)]
struct Paired<'p> {
    name: &'p str,
    stacks: [Option<&'p StackDefinition>; 2],
}

/// The changed files, each by all its paths from the top.
struct ChangedPaths<'c>(Vec<(&'c str, Vec<String>)>);

impl StackSite {
    pub(crate) fn compare(
        &self,
        revisions: &Sides,
        chosen: Chosen<'_>,
        is_wanted: &(dyn Fn(&str) -> bool + Sync),
        sources: &Arc<SourceMap>,
    ) -> Result<StacksComparison, Diagnostics> {
        let files = revisions.files();
        let changed = ChangedPaths::of(revisions);
        let [old, new] = files.each_ref().map(|files| Listing::read(&**files, &self.repository));
        let listings = [old?, new?];
        let parsed: [Arc<ParsedModules>; 2] = Default::default();
        for directory in listings[1].modules.iter().filter(|it| !changed.has_file_in(it)) {
            parsed[0].share(&self.repository.locate(directory), &parsed[1]);
        }
        let surveys = [0, 1].map(|at| self.survey(&files[at], &listings[at], &parsed[at], sources));
        let [old, new] = [0, 1].map(|at| self.stacks_in(&*files[at], &surveys[at]));
        let mut found = [old?, new?];
        if found[1].note.is_some() && changed.all().all(|it| it != ATLANTIS_FILE) {
            let [old, new] = found.each_mut().map(|it| &mut it.stacks);
            // A new workspace or root is a new stack, but a file that is repaired is not.
            let has_files =
                |it: &StackDefinition| !it.var_files.is_empty() && it.workspace.is_none();
            carry_over(new, old, &*files[0], &self.repository, has_files);
            carry_over(old, new, &*files[1], &self.repository, |_| true);
        }
        let all = paired(&found);

        let mut reached = BTreeSet::new();
        let mut open = BTreeSet::new();
        for Paired { name, stacks } in &all {
            for (stack, survey) in
                stacks.iter().zip(&surveys).filter_map(|(it, survey)| Some(((*it)?, survey)))
            {
                let reach = survey.reach(stack);
                if stacks[0] != stacks[1] || changed.may_reach(stack, &reach) {
                    open.insert(*name);
                }
                reached.extend(reach.directories);
            }
        }
        let revised = Revised {
            site: self,
            revisions,
            parsed: &parsed,
            all: paths_of(&found, &revisions.changes.root),
            is_wanted,
            sources,
        };
        let selected = chosen.among(&all, &self.repository, sources)?;
        let mut outcomes = parallel::map_deep(&selected, |Paired { name, stacks }| {
            if open.contains(name) {
                Pair { revised: &revised, stacks: *stacks }.compare()
            } else {
                Outcome::default()
            }
        });
        revisions.check()?;
        Outcome::add_doubts(&mut outcomes);

        let needs_plan = |at: &usize| {
            selected[*at].stacks[1].is_some() && !outcomes[*at].changes.planned.is_empty()
        };
        let to_plan = (0..selected.len()).filter(needs_plan).collect();
        let names: Vec<_> = selected.iter().map(|it| it.name).collect();
        let mut ledger = Ledger::of_changes(&revisions.changes, &names);
        if let Chosen::Exactly(names) = chosen {
            for name in open.iter().filter(|it| !names.contains(it)) {
                ledger.add_gap(Gap::OtherHost, *name);
            }
        }
        let is_partial = matches!(chosen, Chosen::By(select) if select.is_given());
        let rest = Rest { site: self, files: &files, listings: &listings, reached, is_partial };
        rest.enter(&changed, &revised, &mut ledger);
        let of_stacks = outcomes.into_iter().map(|it| it.enter(&mut ledger)).collect();
        Ok(StacksComparison {
            diff: ledger.settle_stacks(of_stacks),
            stacks: selected.iter().map(Paired::newest).collect(),
            to_plan,
            repository: self.repository.clone(),
            notes: found[1].note.clone().map(Diagnostics::from).unwrap_or_default(),
        })
    }

    /// Whether each side has no stack but the directory of the site itself.
    pub(super) fn has_only_own_module(&self, sides: &[Arc<dyn Files>]) -> bool {
        let is_own = |stack: StackDefinition| {
            stack.seen_from(&self.repository.scope) == StackDefinition::new(".")
        };
        sides.iter().all(|files| {
            let found = self.find(files, &Arc::default(), &Arc::default());
            found.is_ok_and(|it| it.stacks.into_iter().all(is_own))
        })
    }

    /// A revision from before the site file has the stacks that it lists today.
    fn stacks_in(
        &self,
        files: &dyn Files,
        survey: &Survey<'_>,
    ) -> Result<FoundStacks, Diagnostics> {
        let Some(today) = self.listed(&self.settings) else { return self.guessed(survey) };
        let own = self.settings.in_version(files).and_then(|it| self.listed(&it));
        Ok(FoundStacks { stacks: own.unwrap_or(today), note: None })
    }
}

fn paths_of(found: &[FoundStacks; 2], top: &str) -> AllStacks {
    let mut all = AllStacks::default();
    for stack in found.iter().flat_map(|it| &it.stacks) {
        all.roots.insert(path::join(top, &stack.directory).into());
        all.var_files.extend(stack.var_files.iter().map(|it| path::join(top, it).into()));
    }
    all
}

fn paired(found: &[FoundStacks; 2]) -> Vec<Paired<'_>> {
    let mut by_name: BTreeMap<&str, [Option<&StackDefinition>; 2]> = BTreeMap::new();
    for (side, FoundStacks { stacks, .. }) in found.iter().enumerate() {
        for stack in stacks {
            by_name.entry(&stack.name).or_default()[side] = Some(stack);
        }
    }
    let mut all: Vec<_> =
        by_name.into_iter().map(|(name, stacks)| Paired { name, stacks }).collect();
    all.sort_by_cached_key(|it| crate::hosts::natural_order(it.name));
    all
}

impl Paired<'_> {
    fn newest(&self) -> StackDefinition {
        self.stacks[1]
            .or(self.stacks[0])
            .cloned()
            .unwrap_or_else(|| StackDefinition::new(self.name))
    }
}

impl<'c> Chosen<'c> {
    fn among(
        self,
        all: &[Paired<'c>],
        repository: &Repository,
        sources: &SourceMap,
    ) -> Result<Vec<Paired<'c>>, Diagnostics> {
        match self {
            Self::Exactly(names) => {
                let absent = |name| Paired { name, stacks: [None; 2] };
                let find = |name: &&'c str| {
                    all.iter().find(|it| it.name == *name).map_or(absent(*name), |it| *it)
                };
                Ok(names.iter().map(find).collect())
            }
            Self::By(select) if select.is_given() => {
                let hosts: Vec<_> =
                    all.iter().map(|it| host_of_stack(&it.newest(), repository)).collect();
                Ok(select
                    .compile(sources)?
                    .with_noun("stack")
                    .of(&hosts, None)?
                    .into_iter()
                    .map(|at| all[at])
                    .collect())
            }
            Self::By(_) => Ok(all.to_vec()),
        }
    }
}

impl<'c> ChangedPaths<'c> {
    fn of(revisions: &'c Sides) -> Self {
        let changes = &revisions.changes;
        let from_top =
            |path: &Path| Some(path.strip_prefix(&changes.root).ok()?.slashed().into_owned());
        let with_aliases = |path: &'c String| {
            let all = aliases(Path::new(path), changes);
            (path.as_str(), all.iter().filter_map(|it| from_top(it)).collect())
        };
        Self(changes.changed.iter().map(with_aliases).collect())
    }

    fn all(&self) -> impl Iterator<Item = &str> {
        self.0.iter().flat_map(|(_, aliases)| aliases).map(String::as_str)
    }

    fn has_file_in(&self, directory: &str) -> bool {
        self.all().any(|it| path::parent(it) == directory)
    }

    fn may_reach(&self, stack: &StackDefinition, reach: &Reach) -> bool {
        // A changed link or submodule may be above a directory.
        let is_related = |one: &str, other: &str| below(one, other).or(below(other, one)).is_some();
        self.all().any(|path| {
            let is_for_people = is_incidental(Path::new(path));
            reach.may_leave
                || reach.reads_files && !is_for_people && !is_of_terraform(path)
                || reach.directories.iter().chain(&stack.var_files).any(|it| is_related(it, path))
        })
    }
}

/// Judges the changed files apart from the stacks that read them.
struct Rest<'r> {
    site: &'r StackSite,
    files: &'r [Arc<dyn Files>; 2],
    listings: &'r [Listing; 2],
    /// The directories of the modules that some stack has.
    reached: BTreeSet<String>,
    /// Whether only some stacks are selected.
    is_partial: bool,
}

impl Rest<'_> {
    fn enter(&self, changed: &ChangedPaths<'_>, revised: &Revised<'_>, ledger: &mut Ledger<'_>) {
        for (identity, aliases) in &changed.0 {
            ledger.close(identity, Evidence::NoInput);
            let Some(path) = aliases.first().filter(|_| !self.is_partial) else { continue };
            if revised.revisions.changes.absent.iter().any(|it| it == identity) {
                ledger.leave_open(identity, Gap::Submodule);
            }
            if is_incidental(Path::new(path)) || self.differs_only_in_comments(identity) {
                continue;
            }
            let is_of_root =
                Path::new(identity).parent().is_some_and(|it| revised.all.roots.contains(it));
            for unit in self.units_of(path, is_of_root) {
                ledger.add_gap(Gap::Terragrunt, unit);
            }
            let directory = path::parent(path);
            let is_read = aliases.iter().any(|it| self.reached.contains(path::parent(it)));
            if is_read
                || below(&self.site.repository.scope, path).is_none()
                || self.is_unit(directory)
            {
                continue;
            }
            if self.listings.iter().any(|it| it.modules.iter().any(|module| module == directory)) {
                ledger.add_gap(Gap::UncalledModule, directory);
            } else if is_of_terraform(path) && !revised.all.var_files.contains(Path::new(identity))
            {
                ledger.leave_open(identity, Gap::VariableFile);
            }
        }
    }

    /// A `terragrunt.hcl` above others has only what they share.
    fn units(&self) -> impl Iterator<Item = &String> {
        let all = || self.listings.iter().flat_map(|it| &it.terragrunt_units);
        all().filter(move |unit| all().all(|it| it == *unit || below(unit, it).is_none()))
    }

    fn is_unit(&self, directory: &str) -> bool {
        self.units().any(|it| it == directory)
    }

    /// A file in a unit is for it, and one above units for those. Any other may be the source of the units that name it.
    fn units_of(&self, path: &str, is_of_root: bool) -> Vec<&String> {
        let directory = path::parent(path);
        let mut units: Vec<_> = self.units().filter(|it| below(directory, it).is_some()).collect();
        if units.is_empty() {
            units.extend(
                self.units().filter(|it| below(it, directory).is_some()).max_by_key(|it| it.len()),
            );
        }
        let is_shared =
            is_of_terraform(path) || Path::new(path).extension().is_some_and(|it| it == "hcl");
        // A stack may just have the name of some unit's module.
        if units.is_empty() {
            let name_count = if is_of_root { 2 } else { 1 };
            units.extend(self.units().filter(|it| self.names_part_of(it, directory, name_count)));
        }
        if units.is_empty() && is_shared && !self.reached.contains(directory) {
            units.extend(self.units());
        }
        units.retain(|it| below(&self.site.repository.scope, it).is_some());
        units
    }

    /// Whether the file of a unit has the last names of a directory, or of a module above it.
    fn names_part_of(&self, unit: &str, directory: &str, name_count: usize) -> bool {
        let file = self.site.repository.locate(&path::join(unit, "terragrunt.hcl"));
        let Ok(Some(bytes)) = self.files[1].read(&file, u64::MAX) else { return false };
        let text = String::from_utf8_lossy(&bytes);
        let modules = self.listings[1].modules.iter().map(String::as_str);
        let mut around = modules.filter(|it| below(it, directory).is_some()).chain([directory]);
        around.any(|it| {
            let mut names = it.rsplit('/').take(name_count);
            names.all(|name| text.split(['/', '"', '?']).any(|word| word == name))
        })
    }

    fn differs_only_in_comments(&self, path: &str) -> bool {
        let is_hcl = Path::new(path)
            .extension()
            .is_some_and(|it| ["tf", "tofu", "tfvars", "hcl"].iter().any(|known| it == *known));
        let text = |files: &Arc<dyn Files>| {
            String::from_utf8(files.read(path, u64::MAX).ok()??.into_vec()).ok()
        };
        is_hcl
            && matches!(self.files.each_ref().map(text), [Some(old), Some(new)] if is_same_code(&old, &new))
    }
}
