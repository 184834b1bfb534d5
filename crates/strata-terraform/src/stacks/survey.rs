//! Tells the root modules from the others, and says what a stack can read without evaluating it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_eval::Scope;
use strata_files::{Files, path};

use super::variants::{self, DataFile};
use super::{Listing, Repository, StackDefinition, atlantis, below, workspaces};
use crate::declarations::Declarations;
use crate::{ParsedModules, early};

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
}

pub(super) struct SurveyedModule {
    pub declared: Arc<Declarations>,
    /// The directories of its local calls.
    calls: Vec<String>,
    errors: Diagnostics,
    may_leave: bool,
    reads_files: bool,
    uses_workspace: bool,
}

/// What a stack can read, as far as the text of its files tells.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Reach {
    /// Those of its root module and its local modules.
    pub directories: BTreeSet<String>,
    /// Whether it may name a path outside them, as with `..`.
    pub may_leave: bool,
    /// Whether it may call a function that reads files, which may name further ones.
    pub reads_files: bool,
    pub(super) uses_workspace: bool,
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
        for directory in &listing.modules {
            let (declared, errors) = parsed.get(&**files, &repository.locate(directory), sources);
            let mut module = SurveyedModule::new(directory, declared);
            // A broken file may have any call.
            module.may_leave |= !errors.is_empty();
            module.errors = errors;
            modules.insert(directory.as_str(), module);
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
        }
    }

    /// Guesses the stacks, or takes them from `atlantis.yaml`. The flag says whether that file had any.
    pub fn stacks(&self) -> Result<(Vec<StackDefinition>, bool), Diagnostics> {
        let projects = atlantis::projects(self)?;
        let mut roots = self.roots();
        roots.extend(projects.iter().map(|it| it.directory.as_str()));
        let mut stacks = Vec::new();
        for (root, guessed) in variants::of_roots(self, &roots) {
            let own: Vec<_> = projects.iter().filter(|it| it.directory == root).collect();
            if own.is_empty() {
                stacks.extend(workspaces::add(self, root, guessed));
            } else {
                stacks.extend(atlantis::completed(&own, &guessed));
            }
        }
        Ok((stacks, !projects.is_empty()))
    }

    /// Says what a stack can read.
    pub fn reach(&self, stack: &StackDefinition) -> Reach {
        let mut reach = Reach::default();
        let mut pending = vec![&stack.directory];
        while let Some(directory) = pending.pop() {
            if !reach.directories.insert(directory.clone()) {
                continue;
            }
            // The listing lacks a module that is hidden, or behind a link.
            let Some(module) = self.modules.get(directory.as_str()) else {
                reach.may_leave = true;
                continue;
            };
            pending.extend(&module.calls);
            reach.may_leave |= module.may_leave;
            reach.reads_files |= module.reads_files;
            reach.uses_workspace |= module.uses_workspace;
        }
        let is_read = |it: &&DataFile<'_>| {
            path::parent(it.path) == stack.directory
                || stack.var_files.iter().any(|own| own == it.path)
        };
        reach.may_leave |= self.data_files.iter().filter(is_read).any(|it| it.may_leave);
        reach
    }

    /// A module with a backend is a root. So is one that no other calls, unless it lies among shared modules.
    fn roots(&self) -> BTreeSet<&'s str> {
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
        let units = &self.listing.terragrunt_units;
        let mut likely = BTreeSet::new();
        let mut others = BTreeSet::new();
        for (&directory, module) in &self.modules {
            let Declarations { has_backend, has_provider, .. } = *module.declared;
            if units.iter().any(|it| it == directory) || called.contains(directory) && !has_backend
            {
                continue;
            }
            let is_shared =
                directory.split('/').any(|it| it.ends_with("modules") || it == "module");
            let has_data = self.data_files.iter().any(|it| below(directory, it.path).is_some());
            let is_configured = has_backend || has_provider && units.is_empty() || has_data;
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
        if likely.is_empty() && units.is_empty() { others } else { likely }
    }
}

impl SurveyedModule {
    /// Others have only variables or settings, which modules share through links.
    pub(super) fn declares_anything(&self) -> bool {
        !self.errors.is_empty()
            || !self.declared.objects.is_empty()
            || !self.declared.outputs.is_empty()
    }

    fn new(directory: &str, declared: Arc<Declarations>) -> Self {
        let mut calls = Vec::new();
        let mut steps_in_sources = 0;
        let mut has_computed_source = false;
        for expression in declared.module_sources.values() {
            let value = expression.evaluate(&Scope::new()).ok();
            match value.as_ref().and_then(|it| it.as_str()).map(|it| it.replace('\\', "/")) {
                Some(source) if early::is_local(&source) => {
                    steps_in_sources += steps_up(expression.source_at(&[]));
                    calls.push(path::join(directory, &source));
                }
                Some(_) => {}
                None => has_computed_source = true,
            }
        }
        let texts = || declared.texts.iter().map(|(file, _)| &**file.text());
        let has = |word: &str| texts().any(|text| text.contains(word));
        Self {
            calls,
            errors: Diagnostics::new(),
            may_leave: has_computed_source
                || has("dirname(")
                || texts().map(steps_up).sum::<usize>() > steps_in_sources,
            reads_files: has("file"),
            uses_workspace: has("terraform.workspace") || has("tofu.workspace"),
            declared,
        }
    }
}

/// Counts the `..` in a text. The `...` of HCL is none.
pub(super) fn steps_up(text: &str) -> usize {
    text.matches("..").count() - text.matches("...").count()
}
