//! Makes a stack ready to be loaded, whether it is a root module or a unit of Terragrunt.
//!
//! Terragrunt copies the files of a unit over its module, and generates further files there. Strata
//! does the same in an [`Overlay`], without writing to disk.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::Files;
use strata_files::path::{self, below};
use strata_value::{Map, Value};

use super::{Repository, RepositoryHost, StackDefinition};
use crate::declarations::has_module;
use crate::overlay::Overlay;
use crate::terragrunt::{
    EnvFallback, Expansion, Footprint, ModuleOfUnit, STACK_DIRECTORY, UNIT_FILE, Unit,
};
use crate::{FetchedPackages, Host, Inputs, Mention, MentionKind, ParsedModules, RemoteCall};

/// The directory in a unit where Terragrunt puts the source.
pub(crate) const PLACE_OF_SOURCE: &str = ".terragrunt-cache";

/// The result of looking for the module of a unit.
#[derive(Default)]
struct ModuleSearch {
    /// The directory of the module, if Strata can and should read it.
    directory: Option<String>,
    /// The source, if it is remote.
    call: Option<RemoteCall>,
    /// The absolute path of a local source that has no module in the repository.
    missing_path: Option<String>,
}

/// One version of the files of a repository.
#[derive(Clone)]
pub struct Checkout {
    /// The files.
    pub files: Arc<dyn Files>,
    /// Where the repository is among them.
    pub repository: Repository,
    /// The cache of the files that were parsed before.
    pub parsed: Arc<ParsedModules>,
    /// The map that gets each file that is read.
    pub sources: Arc<SourceMap>,
    /// The remote modules that were fetched. Without them, calls enter only local and installed modules.
    pub fetched: Option<Arc<dyn FetchedPackages>>,
}

/// The arguments of [`Module::load`](crate::Module::load) for a stack.
#[derive(Clone)]
pub struct OpenStack {
    /// The host, which has the files that Terraform would see, and the environment of the stack.
    pub host: Arc<dyn Host>,
    /// The directory of the root module.
    pub directory: String,
    /// The options, and the values that a unit passes.
    pub inputs: Inputs,
    /// The files that Terragrunt has read, if the stack is a unit.
    pub unit: Option<Footprint>,
    /// The [places](RemoteCall::place) of the `generate` blocks of a unit whose code is unknown.
    pub unknown_code: BTreeSet<String>,
    checkout: Checkout,
    stack: StackDefinition,
    env_fallback: EnvFallback,
}

impl Checkout {
    /// Creates a checkout without fetched modules.
    pub fn new(
        files: &Arc<dyn Files>,
        repository: &Repository,
        parsed: &Arc<ParsedModules>,
        sources: &Arc<SourceMap>,
    ) -> Self {
        Self {
            files: Arc::clone(files),
            repository: repository.clone(),
            parsed: Arc::clone(parsed),
            sources: Arc::clone(sources),
            fetched: None,
        }
    }

    /// Reads the variable files of a stack. For a unit, it evaluates the files of Terragrunt.
    pub fn open(&self, stack: &StackDefinition) -> Result<OpenStack, Diagnostics> {
        self.open_with(stack, EnvFallback::Default, BTreeSet::new())
    }

    /// Opens a unit that fails, with an unknown value for each error and for each unset environment variable.
    pub fn open_despite_errors(&self, stack: &StackDefinition) -> Result<OpenStack, Diagnostics> {
        self.open_with(stack, EnvFallback::Tolerant, BTreeSet::new())
    }

    /// Whether a stack is a unit of Terragrunt.
    pub fn is_unit(&self, stack: &StackDefinition) -> bool {
        self.files.exists(&self.repository.locate(&path::join(&stack.directory, UNIT_FILE)))
            || self.expansion_of(stack).is_some()
    }

    /// Finds the expansion of a stack file that has a component for a stack.
    pub(super) fn expansion_of(&self, stack: &StackDefinition) -> Option<Arc<Expansion>> {
        Expansion::around(self, &stack.directory, &stack.environment, EnvFallback::Default)
    }

    /// Whether a stack file generates the unit in a directory, or may do so in a stack that Strata cannot list.
    fn may_generate(&self, directory: &str, environment: &BTreeMap<String, String>) -> bool {
        let mut stack = StackDefinition::new(directory);
        stack.environment.clone_from(environment);
        loop {
            if let Some(expansion) = self.expansion_of(&stack) {
                let component = &expansion.components[&stack.directory];
                let is_unlisted_stack = component.is_stack && !component.is_expanded();
                return stack.directory == directory || is_unlisted_stack;
            }
            if stack.directory == "." {
                return false;
            }
            stack.directory = path::join(".", path::parent(&stack.directory));
        }
    }

    /// Whether the directory of a stack has a module or a unit.
    pub fn has(&self, stack: &StackDefinition) -> bool {
        self.is_unit(stack) || has_module(&*self.files, &self.repository.locate(&stack.directory))
    }

    /// Returns the `locals`, the `inputs` and the other settings of a unit, as `terragrunt render` does.
    ///
    /// The result is kept, so that a caller can spread the work over threads.
    pub fn render(&self, stack: &StackDefinition) -> Result<Map, Diagnostics> {
        self.unit(stack, EnvFallback::Default).rendered()
    }

    pub(super) fn unit(&self, stack: &StackDefinition, env_fallback: EnvFallback) -> Arc<Unit> {
        Unit::of(self, &stack.directory, &stack.environment, env_fallback)
    }

    /// Opens a stack without the modules at the [places](RemoteCall::place) in `opaque`.
    fn open_with(
        &self,
        stack: &StackDefinition,
        env_fallback: EnvFallback,
        opaque: BTreeSet<String>,
    ) -> Result<OpenStack, Diagnostics> {
        let mut inputs =
            stack.inputs(&*self.files, &self.repository, &self.parsed, &self.sources)?;
        let mut unit = None;
        if self.is_unit(stack) {
            let evaluate =
                if opaque.contains(STACK_DIRECTORY) { Unit::without_template } else { Unit::of };
            unit = Some(evaluate(self, &stack.directory, &stack.environment, env_fallback));
        }
        let copies = unit.as_ref().and_then(|unit| unit.copies.clone());
        let overlay = Overlay::new(Arc::clone(&self.files), self.fetched.clone());
        let overlay = Arc::new(overlay.with_copies(copies));
        inputs.overlay = Some(Arc::clone(&overlay));
        inputs.opaque = opaque;
        let mut host = RepositoryHost::new(overlay.clone(), &self.repository);
        host.environment.clone_from(&stack.environment);
        let top = host.top.clone();
        let mut open = OpenStack {
            host: Arc::new(host),
            directory: self.repository.locate(&stack.directory),
            inputs,
            unit: None,
            unknown_code: BTreeSet::new(),
            checkout: self.clone(),
            stack: stack.clone(),
            env_fallback,
        };
        if let Some(unit) = unit {
            open.unknown_code = unit.places_of_unknown_code();
            let reduced = unit.without_generated_code(&open.inputs.opaque);
            open.add_unit(reduced.as_ref().unwrap_or(&unit), &overlay, &top)?;
        }
        Ok(open)
    }
}

impl OpenStack {
    /// Whether a unit has code that Strata has not read, such as a module that was not fetched.
    pub fn has_unread_code(&self) -> bool {
        self.inputs.unit.as_ref().is_some_and(|unit| unit.has_unread_code)
    }

    /// Opens the stack again, with an unknown value wherever `get_env` has taken a default.
    pub fn in_any_environment(&self) -> Result<Self, Diagnostics> {
        self.checkout.open_with(&self.stack, EnvFallback::Unknown, self.inputs.opaque.clone())
    }

    /// Opens the stack again, without the modules at some [places](RemoteCall::place).
    pub fn without_modules(&self, places: BTreeSet<String>) -> Result<Self, Diagnostics> {
        self.checkout.open_with(&self.stack, self.env_fallback, places)
    }

    /// Makes the module of a unit the root module. `top` is the absolute path of the repository.
    ///
    /// If Strata cannot read that module, the directory of the unit stays the root module.
    fn add_unit(&mut self, unit: &Unit, overlay: &Overlay, top: &str) -> Result<(), Diagnostics> {
        if self.env_fallback != EnvFallback::Tolerant {
            unit.check_cycle(|absolute| {
                let directory = below(top, absolute)?;
                Some(Unit::of(
                    &self.checkout,
                    directory,
                    &self.stack.environment,
                    self.env_fallback,
                ))
            })?;
        }
        let ModuleSearch { directory, call, missing_path } = self.find_module(unit, overlay, top);
        let lacks_module = directory.is_none();
        let module = directory.unwrap_or_else(|| self.directory.clone());
        overlay.copy(&self.directory, &module);
        overlay.generate(unit.generated(overlay, &module)?);

        let mut handover = unit.handover(overlay, &module, &self.checkout.sources)?;
        handover.has_unread_code |= lacks_module || !has_module(overlay, &module);
        handover.calls.extend(call);
        if lacks_module {
            self.inputs.opaque.insert(PLACE_OF_SOURCE.to_owned());
        }
        let lacks_template = missing_path.as_ref().is_some_and(|path| path.ends_with(UNIT_FILE));
        if lacks_template {
            self.inputs.opaque.insert(STACK_DIRECTORY.to_owned());
        }
        // Show missing files as a setting. Terragrunt would fail, unless a submodule or a script brings them.
        let missing = self.missing_paths(unit, missing_path.as_deref(), top);
        if !missing.is_empty() {
            handover.add_setting("missing", Value::tuple(missing));
        }
        let mut footprint = unit.footprint.clone();
        if let Some(path) = &missing_path {
            // A submodule that is not checked out may have the module.
            footprint.unseen.insert(Mention::of_pattern(MentionKind::Module, path));
        }
        if handover.has_unread_code {
            // That code may read any file that an input names.
            for path in unit.paths_in_inputs(top) {
                footprint.unseen.insert(Mention::of_pattern(MentionKind::Function, &path));
            }
        }
        self.inputs.unit = Some(Arc::new(handover));
        self.unit = Some(footprint);
        self.directory = module;
        Ok(())
    }

    /// Looks for the module of a unit. A remote module that was fetched is mounted in the overlay.
    fn find_module(&self, unit: &Unit, overlay: &Overlay, top: &str) -> ModuleSearch {
        let repository = &self.checkout.repository;
        let should_read_source = !self.inputs.opaque.contains(PLACE_OF_SOURCE);
        let mut search = ModuleSearch::default();
        match &unit.module {
            ModuleOfUnit::Local(absolute) => {
                match below(top, absolute).map(|path| repository.locate(path)) {
                    Some(directory) if directory == self.directory => {
                        search.directory = Some(directory);
                    }
                    Some(directory) if has_module(overlay, &directory) => {
                        if should_read_source {
                            search.directory = Some(directory);
                        }
                    }
                    _ => search.missing_path = Some(absolute.clone()),
                }
            }
            ModuleOfUnit::Remote(source) => {
                let place = PLACE_OF_SOURCE.to_owned();
                let mut call = RemoteCall { place, source: source.clone(), read: None };
                if should_read_source
                    && let Some(mounted) = overlay.mount(&self.directory, &mut call)
                {
                    search.directory = Some(path::join(&self.directory, &mounted));
                }
                search.call = Some(call);
            }
            ModuleOfUnit::Unknown => {}
        }
        search
    }

    /// Lists the missing module of a unit, and the files of its dependencies that the repository lacks.
    ///
    /// A path inside the repository starts at its top.
    fn missing_paths(&self, unit: &Unit, missing_module: Option<&str>, top: &str) -> Vec<Value> {
        let Checkout { files, repository, .. } = &self.checkout;
        let mut missing = Vec::new();
        if let Some(module) = missing_module {
            missing.push(
                Value::text(below(top, module).unwrap_or(module)).at(unit.origin_of_source()),
            );
        }
        for (file, origin) in unit.dependency_files() {
            if let Some(path) = below(top, &file)
                && !files.exists(&repository.locate(path))
                && !self.checkout.may_generate(path::parent(path), &self.stack.environment)
            {
                missing.push(Value::text(path).at(origin));
            }
        }
        missing
    }
}
