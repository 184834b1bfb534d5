//! Reads the modules and the variable files of a repository without evaluating them, and lists its stacks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::Files;
use strata_files::path::{self, below};

use super::outlook::{Exits, ModuleTextScan};
use super::tfvars::TfvarsFile;
use super::variants::{self, StacksOfRoot};
use super::{Checkout, Listing, Repository, StackDefinition, atlantis, workspaces};
use crate::declarations::Declarations;
use crate::terragrunt::OnceMap;
use crate::{FetchedPackages, ParsedModules};

/// The declarations in the modules and the variable files of a repository.
pub struct Survey<'s> {
    pub(super) files: &'s Arc<dyn Files>,
    pub(super) repository: &'s Repository,
    pub(super) listing: &'s Listing,
    pub(super) parsed: &'s Arc<ParsedModules>,
    pub(super) sources: &'s Arc<SourceMap>,
    /// The modules by directory.
    pub(super) modules: BTreeMap<&'s str, SurveyedModule>,
    pub(super) tfvars_files: Vec<TfvarsFile<'s>>,
    /// The exits of each of [`Listing::other_files`], in the same order. They are read on first use.
    pub(super) exits_of_files: Vec<OnceLock<Exits>>,
    /// For a directory, the positions of the other files below it.
    pub(super) files_below: OnceMap<String, Arc<[usize]>>,
    /// For an exit, the positions of the other files that it may lead to.
    pub(super) files_behind: OnceMap<String, Arc<[usize]>>,
    pub(super) checkout: Checkout,
}

pub(super) struct SurveyedModule {
    pub declared: Arc<Declarations>,
    /// The directories of the local modules that it calls.
    pub calls: Vec<String>,
    pub errors: Diagnostics,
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
            let mut calls = Vec::new();
            for source in &ModuleTextScan::of(&declared).local_sources {
                calls.push(path::join(directory, source));
            }
            pending.extend(listing.distant_modules.iter().filter(|module| calls.contains(module)));
            modules.insert(directory.as_str(), SurveyedModule { declared, calls, errors });
        }
        let checkout = Checkout::new(files, repository, parsed, sources);
        let mut tfvars_files = Vec::new();
        for path in &listing.variable_files {
            tfvars_files.push(TfvarsFile::read(&checkout, path));
        }
        Self {
            files,
            repository,
            listing,
            parsed,
            sources,
            modules,
            tfvars_files,
            exits_of_files: vec![OnceLock::new(); listing.other_files.len()],
            files_below: OnceMap::default(),
            files_behind: OnceMap::default(),
            checkout,
        }
    }

    /// Lets the survey read the fetched templates of `terragrunt.stack.hcl`.
    #[must_use]
    pub fn with_fetched(mut self, fetched: Option<Arc<dyn FetchedPackages>>) -> Self {
        self.checkout.fetched = fetched;
        self
    }

    /// Guesses the stacks, or takes them from `atlantis.yaml`. The flag says whether that file had any.
    pub fn stacks(&self) -> Result<(Vec<StackDefinition>, bool), Diagnostics> {
        self.stacks_below(".")
    }

    /// Like [`Self::stacks`], for the stacks at or below a directory.
    pub fn stacks_below(
        &self,
        directory: &str,
    ) -> Result<(Vec<StackDefinition>, bool), Diagnostics> {
        let projects = atlantis::projects(self)?;
        let units = self.units();
        let mut roots = self.roots(&units);
        for project in &projects {
            roots.insert(&project.directory);
        }
        let mut stacks = Vec::new();
        for StacksOfRoot { root, stacks: guessed } in variants::of_roots(self, &roots) {
            if below(directory, root).is_none() {
                continue;
            }
            let listed: Vec<_> =
                projects.iter().filter(|project| project.directory == root).collect();
            if listed.is_empty() {
                stacks.extend(workspaces::add(self, root, guessed));
            } else {
                stacks.extend(atlantis::with_guessed_files(&listed, &guessed));
            }
        }
        for unit in units {
            if below(directory, &unit.directory).is_some() {
                stacks.push(unit);
            }
        }
        stacks.sort_by(|one, other| one.directory.cmp(&other.directory));
        Ok((stacks, !projects.is_empty()))
    }

    /// Lists the variables of the module in a directory, each with whether it has a default.
    pub fn variables(&self, directory: &str) -> impl Iterator<Item = (&str, bool)> {
        let module = self.modules.get(directory);
        let variables = module.into_iter().flat_map(|module| &module.declared.variables);
        variables.map(|(name, variable)| (name.as_str(), variable.default.is_some()))
    }

    /// Lists the variable files of a stack, each with the names that it sets.
    pub fn assignments(
        &self,
        stack: &StackDefinition,
    ) -> impl Iterator<Item = (&str, &BTreeSet<String>)> {
        let mut assignments = Vec::new();
        for file in &self.tfvars_files {
            if file.is_automatic_for(&stack.directory) || stack.has_var_file(file.path) {
                assignments.push((file.path, &file.scan.variables));
            }
        }
        assignments.into_iter()
    }

    /// Whether the module in a directory says where its state is.
    pub fn has_backend(&self, directory: &str) -> bool {
        self.modules.get(directory).is_some_and(|module| module.declared.has_backend)
    }

    /// Lists the variable files that Terraform loads automatically for a root module.
    pub(super) fn automatic_files(&self, root: &str) -> impl Iterator<Item = &TfvarsFile<'s>> {
        self.tfvars_files.iter().filter(move |file| file.is_automatic_for(root))
    }
}

impl SurveyedModule {
    /// Whether the module has objects or outputs. A broken one may have them.
    ///
    /// Other directories have only variables or settings, which modules share through links.
    pub(super) fn declares_anything(&self) -> bool {
        !self.errors.is_empty()
            || !self.declared.objects.is_empty()
            || !self.declared.outputs.is_empty()
    }
}
