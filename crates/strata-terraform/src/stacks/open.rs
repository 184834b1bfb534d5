//! Makes a stack ready to be loaded, whether it is a root module or a unit of Terragrunt.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::{Files, path};
use strata_value::{Key, Map, Value};

use super::{Repository, RepositoryHost, StackDefinition, below};
use crate::declarations::has_module;
use crate::overlay::Overlay;
use crate::terragrunt::{Footprint, Guess, ModuleOfUnit, UNIT_FILE, Unit};
use crate::{FetchedPackages, Host, Inputs, Mention, MentionKind, ParsedModules, RemoteCall};

/// Where Terragrunt puts the source of a unit.
const PLACE_OF_SOURCE: &str = ".terragrunt-cache";

/// One version of the files of a repository.
#[derive(Clone)]
#[non_exhaustive]
pub struct Checkout {
    /// The files.
    pub files: Arc<dyn Files>,
    /// Where the repository is among them.
    pub repository: Repository,
    /// What was read from them before.
    pub parsed: Arc<ParsedModules>,
    /// Gets each file that is read.
    pub sources: Arc<SourceMap>,
    /// Without it, calls enter only local and installed modules.
    pub fetched: Option<Arc<dyn FetchedPackages>>,
}

/// The arguments of [`Module::load`](crate::Module::load) for a stack.
#[derive(Clone)]
#[non_exhaustive]
pub struct OpenStack {
    /// It has the files that Terraform would see, and the environment of the stack.
    pub host: Arc<dyn Host>,
    /// That of the root module.
    pub directory: String,
    /// The options, and what a unit passes.
    pub inputs: Inputs,
    /// What Terragrunt has read, if the stack is a unit.
    pub unit: Option<Footprint>,
    checkout: Checkout,
    stack: StackDefinition,
    guess: Guess,
}

impl Checkout {
    /// Describes one without fetched modules.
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
        self.open_with(stack, Guess::Defaults, BTreeSet::new())
    }

    /// Whether a stack is a unit of Terragrunt.
    pub fn is_unit(&self, stack: &StackDefinition) -> bool {
        self.files.exists(&self.repository.locate(&path::join(&stack.directory, UNIT_FILE)))
    }

    /// Whether the directory of a stack has a module or a unit.
    pub fn has(&self, stack: &StackDefinition) -> bool {
        self.is_unit(stack) || has_module(&*self.files, &self.repository.locate(&stack.directory))
    }

    /// Returns the `locals`, the `inputs` and the other settings of a unit, as `terragrunt render` does.
    ///
    /// The result is kept, so that a caller can spread the work over threads.
    pub fn render(&self, stack: &StackDefinition) -> Result<Map, Diagnostics> {
        self.unit(stack, Guess::Defaults).rendered()
    }

    pub(super) fn unit(&self, stack: &StackDefinition, guess: Guess) -> Arc<Unit> {
        Unit::of(self, &stack.directory, &stack.environment, guess)
    }

    fn open_with(
        &self,
        stack: &StackDefinition,
        guess: Guess,
        opaque: BTreeSet<String>,
    ) -> Result<OpenStack, Diagnostics> {
        let mut inputs =
            stack.inputs(&*self.files, &self.repository, &self.parsed, &self.sources)?;
        let overlay = Arc::new(Overlay::new(Arc::clone(&self.files), self.fetched.clone()));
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
            checkout: self.clone(),
            stack: stack.clone(),
            guess,
        };
        if self.is_unit(stack) {
            open.add_unit(&overlay, &top)?;
        }
        Ok(open)
    }
}

impl OpenStack {
    /// Whether a unit has code that Strata has not read, such as a module that was not fetched.
    pub fn has_unread_code(&self) -> bool {
        self.inputs.unit.as_ref().is_some_and(|it| it.has_unread_code)
    }

    /// Opens it again, with an unknown value wherever `get_env` has taken a default.
    pub fn in_any_environment(&self) -> Result<Self, Diagnostics> {
        self.checkout.open_with(&self.stack, Guess::Nothing, self.inputs.opaque.clone())
    }

    /// Opens it again, without the modules at some [places](RemoteCall::place).
    pub fn without_modules(&self, places: BTreeSet<String>) -> Result<Self, Diagnostics> {
        self.checkout.open_with(&self.stack, self.guess, places)
    }

    /// Leaves the directory of the unit as the module if there is no other that Strata can read.
    fn add_unit(&mut self, overlay: &Overlay, top: &str) -> Result<(), Diagnostics> {
        let Checkout { files, repository, sources, .. } = &self.checkout;
        let unit = self.checkout.unit(&self.stack, self.guess);
        unit.check_cycle(|it| {
            Some(Unit::of(&self.checkout, below(top, it)?, &self.stack.environment, self.guess))
        })?;
        let is_wanted = !self.inputs.opaque.contains(PLACE_OF_SOURCE);
        let mut call = None;
        let mut missing = Vec::new();
        let module = match &unit.module {
            ModuleOfUnit::Local(directory) => {
                let inside = below(top, directory).map(|it| repository.locate(it));
                let found = inside.filter(|it| *it == self.directory || has_module(&**files, it));
                if found.is_none() {
                    missing.push(directory.clone());
                }
                found.filter(|it| is_wanted || *it == self.directory)
            }
            ModuleOfUnit::Remote(source) => {
                let place = PLACE_OF_SOURCE.to_owned();
                let call = call.insert(RemoteCall { place, source: source.clone(), read: None });
                let inside = is_wanted.then(|| overlay.mount(&self.directory, call)).flatten();
                inside.map(|it| path::join(&self.directory, &it))
            }
            ModuleOfUnit::Unknown => None,
        };
        let lacks_module = module.is_none();
        let module = module.unwrap_or_else(|| self.directory.clone());
        overlay.copy(&self.directory, &module);
        overlay.generate(unit.generated(overlay, &module)?);

        let mut handover = unit.handover(overlay, &module, sources)?;
        handover.has_unread_code |= lacks_module || !has_module(overlay, &module);
        handover.call = call;
        if lacks_module {
            self.inputs.opaque.insert(PLACE_OF_SOURCE.to_owned());
        }
        let is_absent = |path: &String| {
            below(top, path).is_some_and(|it| !files.exists(&repository.locate(it)))
        };
        missing.extend(unit.dependency_files().into_iter().filter(is_absent));
        // Terragrunt would fail, unless a submodule or a script brings them.
        if !missing.is_empty() {
            let paths = missing.iter().map(|it| Value::text(below(top, it).unwrap_or(it)));
            let note = (Key::new("missing"), Value::tuple(paths.collect::<Vec<_>>()));
            let settings = handover.settings.as_map().into_iter().flatten();
            let settings = settings.map(|it| (it.key, it.value.clone()));
            handover.settings = Value::object(settings.chain([note]).collect::<Map>());
        }
        let mut footprint = unit.footprint.clone();
        for path in unit.paths_in_inputs(top).iter().filter(|_| handover.has_unread_code) {
            footprint.unseen.insert(Mention::of_pattern(MentionKind::Function, path));
        }
        self.inputs.unit = Some(Arc::new(handover));
        self.unit = Some(footprint);
        self.directory = module;
        Ok(())
    }
}
