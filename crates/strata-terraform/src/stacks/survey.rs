//! Tells the root modules from the others, and says what a stack can read without evaluating it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::{Files, path};

use super::outlook::{Exits, Outlook};
use super::variants::{self, DataFile};
use super::{Checkout, Listing, Repository, StackDefinition, atlantis, below, workspaces};
use crate::declarations::Declarations;
use crate::terragrunt::Guess;
use crate::{Mention, ParsedModules};

/// A root module below one of these is for the readers or the tests of the repository.
const ILLUSTRATIONS: [&str; 8] =
    ["example", "examples", "fixtures", "samples", "template", "templates", "testdata", "tests"];

/// What the modules and the variable files of a repository declare.
pub struct Survey<'s> {
    pub(super) files: &'s Arc<dyn Files>,
    pub(super) repository: &'s Repository,
    pub(super) listing: &'s Listing,
    pub(super) parsed: &'s Arc<ParsedModules>,
    pub(super) sources: &'s Arc<SourceMap>,
    pub(super) modules: BTreeMap<&'s str, SurveyedModule>,
    pub(super) data_files: Vec<DataFile<'s>>,
    /// One for each of the other files of the listing.
    pub(super) exits_of_files: Vec<OnceLock<Exits>>,
    pub(super) checkout: Checkout,
}

pub(super) struct SurveyedModule {
    pub declared: Arc<Declarations>,
    /// The directories of its local calls.
    calls: Vec<String>,
    errors: Diagnostics,
}

/// What a stack can read, as far as the text of its files tells.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Reach {
    /// Those of its root module and its local modules.
    pub directories: BTreeSet<String>,
    /// The files and directories that Terragrunt reads or looks for.
    pub files: BTreeSet<String>,
    /// See [`Footprint::unseen`](crate::Footprint::unseen).
    pub unseen: BTreeSet<Mention>,
    /// Whether it may name a path outside them, as with `..`.
    pub may_leave: bool,
    /// Whether it may call a function that reads files, which may name further ones.
    pub reads_files: bool,
    pub(super) uses_workspace: bool,
    pub(super) exits: Exits,
}

impl<'s> Survey<'s> {
    /// Reads the files of a listing.
    pub fn new(
        files: &'s Arc<dyn Files>,
        repository: &'s Repository,
        listing: &'s Listing,
        parsed: &'s Arc<ParsedModules>,
        sources: &'s Arc<SourceMap>,
    ) -> Self {
        let mut modules = BTreeMap::new();
        let mut pending: Vec<_> = listing.modules.iter().rev().collect();
        while let Some(directory) = pending.pop() {
            if modules.contains_key(directory.as_str()) {
                continue;
            }
            let (declared, errors) = parsed.get(&**files, &repository.locate(directory), sources);
            let calls = Outlook::of(&declared).sources.iter().map(|it| path::join(directory, it));
            let calls: Vec<_> = calls.collect();
            pending.extend(listing.distant_modules.iter().filter(|it| calls.contains(it)));
            modules.insert(directory.as_str(), SurveyedModule { declared, calls, errors });
        }
        let data_files =
            listing.variable_files.iter().map(|it| DataFile::read(&**files, repository, it));
        Self {
            files,
            repository,
            listing,
            parsed,
            sources,
            modules,
            data_files: data_files.collect(),
            exits_of_files: vec![OnceLock::new(); listing.other_files.len()],
            checkout: Checkout::new(files, repository, parsed, sources),
        }
    }

    /// Guesses the stacks, or takes them from `atlantis.yaml`. The flag says whether that file had any.
    pub fn stacks(&self) -> Result<(Vec<StackDefinition>, bool), Diagnostics> {
        self.stacks_below(".")
    }

    /// Like [`Self::stacks`], for those at or below a directory.
    pub fn stacks_below(
        &self,
        directory: &str,
    ) -> Result<(Vec<StackDefinition>, bool), Diagnostics> {
        let is_wanted = |it: &str| below(directory, it).is_some();
        let projects = atlantis::projects(self)?;
        let units = self.units();
        let mut roots = self.roots(&units);
        roots.extend(projects.iter().map(|it| it.directory.as_str()));
        let mut stacks = Vec::new();
        for (root, guessed) in variants::of_roots(self, &roots) {
            if !is_wanted(root) {
                continue;
            }
            let own: Vec<_> = projects.iter().filter(|it| it.directory == root).collect();
            if own.is_empty() {
                stacks.extend(workspaces::add(self, root, guessed));
            } else {
                stacks.extend(atlantis::completed(&own, &guessed));
            }
        }
        stacks.extend(units.into_iter().filter(|it| is_wanted(&it.directory)));
        stacks.sort_by(|one, other| one.directory.cmp(&other.directory));
        Ok((stacks, !projects.is_empty()))
    }

    /// Says what a stack can read.
    pub fn reach(&self, stack: &StackDefinition) -> Reach {
        let mut reach = Reach::default();
        let starts = if self.listing.terragrunt_units.contains(&stack.directory) {
            self.reach_of_unit(stack, &mut reach)
        } else {
            vec![stack.directory.clone()]
        };
        let mut pending: Vec<_> = starts.iter().collect();
        while let Some(directory) = pending.pop() {
            if !reach.directories.insert(directory.clone()) {
                continue;
            }
            // The listing lacks a module that is hidden, or behind a link.
            let Some(module) = self.modules.get(directory.as_str()) else {
                reach.exits.open();
                continue;
            };
            pending.extend(&module.calls);
            // A broken file may have any call.
            if !module.errors.is_empty() {
                reach.exits.open();
            }
            let outlook = Outlook::of(&module.declared);
            reach.exits.extend(&outlook.exits);
            reach.reads_files |= outlook.reads_files;
            reach.uses_workspace |= outlook.uses_workspace;
        }
        let is_read = |it: &&DataFile<'_>| {
            path::parent(it.path) == stack.directory
                || stack.var_files.iter().any(|own| own == it.path)
        };
        for file in self.data_files.iter().filter(is_read) {
            reach.exits.extend(&file.exits);
        }
        reach.may_leave = !reach.exits.is_empty();
        reach
    }

    /// Lists the variables of the module in a directory, each with whether it has a default.
    pub fn variables(&self, directory: &str) -> impl Iterator<Item = (&str, bool)> {
        let all = self.modules.get(directory).into_iter().flat_map(|it| &it.declared.variables);
        all.map(|(name, it)| (name.as_str(), it.default.is_some()))
    }

    /// Lists the files of a stack that set variables, each with their names.
    pub fn assignments(
        &self,
        stack: &StackDefinition,
    ) -> impl Iterator<Item = (&str, &BTreeSet<String>)> {
        let is_own = |it: &&DataFile<'_>| {
            it.is_automatic() && path::parent(it.path) == stack.directory
                || stack.var_files.iter().any(|own| own == it.path)
        };
        self.data_files
            .iter()
            .filter(is_own)
            .map(|it| (it.path, &it.names))
            .collect::<Vec<_>>()
            .into_iter()
    }

    /// Whether the module in a directory says where its state is.
    pub fn has_backend(&self, directory: &str) -> bool {
        self.modules.get(directory).is_some_and(|it| it.declared.has_backend)
    }

    /// A module with a backend is a root. So is one that no other calls, unless it lies among shared modules.
    /// The module of a unit is none.
    ///
    /// Three kinds are roots only if the repository has no others: a module below one of
    /// [`ILLUSTRATIONS`], a module below `modules` that has no backend, no provider and no variable
    /// file, and a directory with only variables and settings.
    fn roots(&self, units: &[StackDefinition]) -> BTreeSet<&'s str> {
        let has_name = |directory: &str, names: &[&str]| {
            self.repository
                .own_part(directory)
                .split('/')
                .any(|it| names.contains(&it.trim_start_matches('_')))
        };
        let is_illustration = |directory: &str| {
            has_name(directory, &ILLUSTRATIONS) || directory.ends_with("-templates")
        };
        let real = self.modules.iter().filter(|(directory, _)| !is_illustration(directory));
        let called: BTreeSet<_> = real.flat_map(|(_, it)| &it.calls).map(String::as_str).collect();
        let mut of_units = self.listing.terragrunt_units.clone();
        of_units.extend(units.iter().filter_map(|it| self.module_of(it, Guess::Defaults)));
        let has_terragrunt = !of_units.is_empty() || !self.generated_units().is_empty();
        let mut likely = BTreeSet::new();
        let mut others = BTreeSet::new();
        for (&directory, module) in &self.modules {
            let Declarations { has_backend, has_provider, .. } = *module.declared;
            if of_units.iter().any(|it| it == directory)
                || called.contains(directory) && !has_backend
            {
                continue;
            }
            let is_shared =
                directory.split('/').any(|it| it.ends_with("modules") || it == "module");
            let has_data = self.data_files.iter().any(|it| below(directory, it.path).is_some());
            let is_configured = has_backend || has_provider && !has_terragrunt || has_data;
            if is_illustration(directory)
                || is_shared && !is_configured
                || !module.declares_anything()
            {
                others.insert(directory);
            } else {
                likely.insert(directory);
            }
        }
        // A library has only modules and examples.
        if likely.is_empty() && !has_terragrunt { others } else { likely }
    }
}

impl SurveyedModule {
    /// Others have only variables or settings, which modules share through links.
    pub(super) fn declares_anything(&self) -> bool {
        !self.errors.is_empty()
            || !self.declared.objects.is_empty()
            || !self.declared.outputs.is_empty()
    }
}

impl Reach {
    /// Whether the text of its files may name a path outside its directories.
    pub fn may_name(&self, path: &str) -> bool {
        self.exits.may_lead_to(path)
    }
}
