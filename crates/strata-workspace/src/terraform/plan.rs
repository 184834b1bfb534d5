//! Evaluates one state of a stack, and notes the files that this takes.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_eval::{Functions, Scope};
use strata_files::Files;
use strata_files::path;
use strata_site::secrets::InputMarker;
use strata_terraform::stacks::{Checkout, OpenStack, StackDefinition};
use strata_terraform::{
    Footprint, Host, Inputs, InstalledModule, Item, ItemKind, Module, Moves, Purpose, RemoteCall,
    Review, Unreached, altered_functions, has_module,
};
use strata_value::Value;

use super::account::aliases;
use super::no_module;
use crate::{Sides, real};

/// One side of a comparison.
#[derive(Default)]
pub(super) struct Side {
    /// In the workspace that the user has chosen, or in `default`.
    pub plan: Plan,
    /// With an unknown workspace, if the code uses it and the user has not chosen one.
    pub in_any_workspace: Option<Plan>,
    /// The names of the sensitive variables in its modules, if it leaves out one of these for the sake of the other side.
    pub secret_variables: BTreeSet<String>,
    recipe: Option<Recipe>,
    /// The [sketch](Self::sketch), once a comparison has needed it.
    pub sketched: OnceLock<Vec<Item>>,
}

/// All that it takes to load one state of a stack.
#[derive(Clone)]
pub(super) struct Recipe {
    /// What it was made from, if it is one of the stacks of a repository.
    pub stack: Option<OpenStack>,
    pub directory: String,
    pub machine: Arc<dyn Host>,
    /// Without it, the files are those of the machine.
    pub revision: Option<Arc<dyn Files>>,
    /// The absolute paths of the submodules whose files are unknown.
    pub absent: Vec<String>,
    pub inputs: Inputs,
    pub sources: Arc<SourceMap>,
}

/// What a plan would start from, without a provider or a state. Its paths are absolute, both as written and with links resolved.
#[derive(Default)]
pub(super) struct Plan {
    pub items: Vec<Item>,
    pub review: Review,
    pub moves: Moves,
    pub warnings: Diagnostics,
    /// The directory of the root module.
    pub home: BTreeSet<PathBuf>,
    /// Those of the root and its local modules.
    pub directories: BTreeSet<PathBuf>,
    /// The files of code and variables.
    pub loaded: BTreeSet<PathBuf>,
    /// The files and directories that functions have looked at.
    pub looked_at: BTreeSet<PathBuf>,
    pub calls: Vec<RemoteCall>,
    /// What Terragrunt has read, if it is a unit.
    pub unit: Option<Footprint>,
    pub has_unread_code: bool,
}

/// A module that is ready to be evaluated.
pub(super) struct Loaded {
    pub module: Module,
    functions: Arc<Functions>,
    host: Arc<PlanHost>,
}

/// The machine with the files of a revision. Time and chance are unknown, as in a plan.
struct PlanHost {
    machine: Arc<dyn Host>,
    revision: Option<Arc<dyn Files>>,
    absent: Vec<String>,
    /// Functions may read the directories of all modules.
    directories: OnceLock<Vec<String>>,
    looked_at: Mutex<BTreeSet<String>>,
}

impl Recipe {
    pub(super) fn of_stack(
        stack: &StackDefinition,
        checkout: &Checkout,
    ) -> Result<Self, Diagnostics> {
        let stack = checkout.open(stack)?;
        Ok(Self {
            directory: stack.directory.clone(),
            machine: Arc::clone(&stack.host),
            revision: None,
            absent: Vec::new(),
            inputs: stack.inputs.clone(),
            sources: Arc::clone(&checkout.sources),
            stack: Some(stack),
        })
    }

    /// Returns the same for the stack as `open` makes it.
    fn reopened(
        &self,
        open: impl FnOnce(&OpenStack) -> Result<OpenStack, Diagnostics>,
    ) -> Result<Self, Diagnostics> {
        let Some(stack) = self.stack.as_ref().map(open).transpose()? else {
            return Ok(self.clone());
        };
        let mut inputs = stack.inputs.clone();
        inputs.installed.clone_from(&self.inputs.installed);
        inputs.purpose = self.inputs.purpose;
        let (directory, machine) = (stack.directory.clone(), Arc::clone(&stack.host));
        Ok(Self { stack: Some(stack), directory, machine, inputs, ..self.clone() })
    }

    pub(super) fn remote_calls(&self) -> Vec<RemoteCall> {
        self.load().map(|it| it.module.remote_calls().to_vec()).unwrap_or_default()
    }

    /// Lists the places of the modules that it cannot enter.
    fn unread_modules(&self) -> BTreeSet<String> {
        let calls = self.remote_calls().into_iter().filter(|it| it.read.is_none());
        calls.map(|it| it.place).chain(self.inputs.opaque.iter().cloned()).collect()
    }

    fn plan(&self) -> Result<Plan, Diagnostics> {
        let mut plan = self.load()?.into_plan();
        plan.has_unread_code = self.stack.as_ref().is_some_and(OpenStack::has_unread_code);
        plan.unit = self.stack.as_ref().and_then(|it| it.unit.clone());
        if let Some(unit) = &plan.unit {
            plan.directories.insert(unit.directory.clone().into());
            plan.loaded.extend(unit.loaded.iter().map(PathBuf::from));
            plan.looked_at.extend(unit.looked_at.difference(&unit.loaded).map(PathBuf::from));
        }
        Ok(plan)
    }

    pub(super) fn load(&self) -> Result<Loaded, Diagnostics> {
        let host = Arc::new(PlanHost {
            machine: Arc::clone(&self.machine),
            revision: self.revision.clone(),
            absent: self.absent.clone(),
            directories: OnceLock::new(),
            looked_at: Mutex::default(),
        });
        let name = &self.directory;
        let is_unit = self.stack.as_ref().is_some_and(|it| it.unit.is_some());
        if !is_unit && !has_module(host.files(), name) {
            return Err(no_module(name));
        }
        let module = Module::load(&*host, name, &self.inputs, &self.sources)?;
        let _ = host.directories.set(module.directories());
        let functions = strata_terraform::functions(host.clone(), name, Arc::clone(&self.sources));
        Ok(Loaded { module, functions, host })
    }

    /// Lists the installed modules that its calls would enter.
    fn matching_modules(&self) -> Vec<InstalledModule> {
        let mut trial = self.clone();
        let files = self.revision.as_deref().unwrap_or_else(|| self.machine.files());
        trial.inputs.installed = InstalledModule::list(files, &self.directory);
        if trial.inputs.installed.is_empty() {
            return Vec::new();
        }
        let entered = trial.load().map(|it| it.module.directories()).unwrap_or_default();
        let is_entered =
            |it: &InstalledModule| entered.contains(&path::join(&self.directory, &it.directory));
        trial.inputs.installed.into_iter().filter(is_entered).collect()
    }
}

impl Side {
    /// Evaluates both sides. One without a recipe is empty. Without `revisions`, they have the same files.
    ///
    /// They enter only the installed or fetched modules that both have, or else all of a module would seem to come or go.
    pub(super) fn pair(
        mut recipes: [Option<Result<Recipe, Diagnostics>>; 2],
        revisions: Option<&Sides>,
    ) -> [Result<Self, Diagnostics>; 2] {
        let mut installed = Vec::new();
        if let [Some(Ok(old)), Some(Ok(new))] = &recipes {
            let of_old = old.matching_modules();
            installed = new.matching_modules();
            installed.retain(|it| of_old.iter().any(|other| other.directory == it.directory));
        }
        for recipe in recipes.iter_mut().flatten().flatten() {
            recipe.inputs.installed.clone_from(&installed);
            recipe.inputs.purpose = Purpose::Comparison;
            recipe.absent = revisions.map(|it| it.changes.absent.clone()).unwrap_or_default();
        }
        Self::alike(recipes, &|new| revisions.is_none_or(|it| !new.may_read_change(it)))
    }

    /// Evaluates both sides again without the defaults of `get_env`. Returns `None` if they took none.
    pub(super) fn in_any_environment(sides: &[Self; 2]) -> Option<[Result<Self, Diagnostics>; 2]> {
        let units = || sides.iter().filter_map(|it| it.plan.unit.as_ref());
        units().find(|it| !it.assumed.is_empty())?;
        let recipes = sides.each_ref().map(|it| it.recipe.as_ref());
        let recipes = recipes.map(|it| Some(it?.reopened(OpenStack::in_any_environment)));
        Some(Self::alike(recipes, &|_| false))
    }

    /// `may_lend` says whether the old side may take items from the new one.
    fn alike(
        recipes: [Option<Result<Recipe, Diagnostics>>; 2],
        may_lend: &dyn Fn(&Self) -> bool,
    ) -> [Result<Self, Diagnostics>; 2] {
        let unread =
            recipes.each_ref().map(|it| it.iter().flatten().map(Recipe::unread_modules).next());
        let opaque = match &unread {
            [Some(old), Some(new)] if old != new => Some(old | new),
            _ => None,
        };
        let evaluate = |recipe: Option<Result<Recipe, Diagnostics>>, newer: Option<&Self>| {
            let Some(mut recipe) = recipe.transpose()? else { return Ok(Self::default()) };
            let Some(opaque) = &opaque else { return Self::new(recipe, newer) };
            let secrets = recipe.load()?.module.secret_variables();
            recipe = recipe.reopened(|it| it.without_modules(opaque.clone()))?;
            recipe.inputs.opaque.clone_from(opaque);
            Ok(Self {
                secret_variables: secrets.into_iter().flatten().collect(),
                ..Self::new(recipe, newer)?
            })
        };
        let [old, new] = recipes;
        let new = evaluate(new, None);
        [evaluate(old, new.as_ref().ok().filter(|it| it.is_whole() && may_lend(it))), new]
    }

    /// Evaluates only the blocks that its differences from a `newer` side can reach, and takes the others from there.
    fn new(mut recipe: Recipe, newer: Option<&Self>) -> Result<Self, Diagnostics> {
        if let Some(other) = newer.and_then(|it| it.recipe.as_ref()) {
            recipe.inputs.skipped = other.load()?.module.unreached_since(&recipe.load()?.module);
        }
        let evaluate = |recipe: &Recipe, newer: Option<&Plan>| {
            let mut plan = recipe.plan()?;
            plan.items.extend(recipe.inputs.skipped.items_in(newer.map_or(&[], |it| &it.items)));
            Ok::<_, Diagnostics>(plan)
        };
        let plan = evaluate(&recipe, newer.map(|it| &it.plan))?;
        let mut in_any_workspace = None;
        if plan.review.has_open_workspace || newer.is_some_and(|it| it.in_any_workspace.is_some()) {
            recipe.inputs.is_any_workspace = true;
            in_any_workspace = Some(evaluate(&recipe, newer.and_then(|it| it.plans().last()))?);
            recipe.inputs.is_any_workspace = false;
        }
        Ok(Self { plan, in_any_workspace, recipe: Some(recipe), ..Self::default() })
    }

    /// Past the limit on instances, an item fails because of other blocks.
    fn is_whole(&self) -> bool {
        let items = self.plans().flat_map(|it| &it.items);
        items.filter_map(|it| it.value.as_ref().err()).flatten().all(|it| it.code != "module-limit")
    }

    /// Whether its functions may get other results from the files of the old revision.
    fn may_read_change(&self, revisions: &Sides) -> bool {
        let [old_files, _] = revisions.files();
        revisions.changes.changed.iter().any(|path| {
            aliases(Path::new(path), &revisions.changes).iter().any(|alias| {
                // A function that lists a directory sees whether a file is there.
                let is_on_both_sides = self.plan.loaded.contains(alias) && old_files.exists(path);
                let mut looked_at = self.plans().flat_map(|it| &it.looked_at);
                looked_at
                    .any(|it| it.starts_with(alias) || !is_on_both_sides && alias.starts_with(it))
            })
        })
    }

    pub(super) fn plans(&self) -> impl Iterator<Item = &Plan> {
        [&self.plan].into_iter().chain(&self.in_any_workspace)
    }

    /// Evaluates the items again, with the secret inputs marked. Returns none if there can be no such input.
    pub(super) fn marked_values(&self, marker: &InputMarker) -> Vec<Value> {
        let named = self.plan.items.iter().filter(|it| it.kind == ItemKind::Value);
        let arguments = self.plan.review.arguments.iter().map(|(_, value)| value);
        let mut inputs = named.filter_map(|it| it.value.as_ref().ok()).chain(arguments);
        let is_marked = |value: &Value| marker.mark(value).all_marks() != value.all_marks();
        if self.plan.looked_at.is_empty() && !inputs.any(is_marked) {
            return Vec::new();
        }
        let Some(mut recipe) = self.recipe.clone() else { return Vec::new() };
        recipe.inputs.skipped = Unreached::default();
        let Ok(Loaded { mut module, host, .. }) = recipe.load() else { return Vec::new() };
        let functions = altered_functions(
            host,
            &recipe.directory,
            Arc::clone(&recipe.sources),
            InputMarker::mark_files,
        );
        let scope = Scope::new().with_functions(&functions).keeping_marks();
        let items = module.altered_items(&scope, Some(&|value| marker.mark(value)));
        items.into_iter().filter_map(|it| it.value.ok()).collect()
    }

    /// Evaluates the items again, with stand-ins for the unknown values.
    pub(super) fn sketch(&self) -> &[Item] {
        self.sketched.get_or_init(|| {
            let Some(mut recipe) = self.recipe.clone() else { return Vec::new() };
            recipe.inputs.purpose = Purpose::Sketch;
            recipe.load().map(|mut it| it.items()).unwrap_or_default()
        })
    }
}

impl Loaded {
    pub(super) fn items(&mut self) -> Vec<Item> {
        self.module.items(&Scope::new().with_functions(&self.functions).keeping_marks())
    }

    fn into_plan(mut self) -> Plan {
        let items = self.items();
        let moves = self.module.moves();
        let review =
            self.module.review(&Scope::new().with_functions(&self.functions).keeping_marks());
        let directories = self.module.directories();
        let looked_at = self.host.looked_at.lock().unwrap_or_else(PoisonError::into_inner);
        Plan {
            items,
            review,
            moves,
            warnings: self.module.warnings().clone(),
            home: self.host.absolute(directories.first()),
            directories: self.host.absolute(&directories),
            loaded: self.host.absolute(&self.module.files()),
            looked_at: self.host.absolute(&*looked_at),
            calls: self.module.remote_calls().to_vec(),
            unit: None,
            has_unread_code: false,
        }
    }
}

impl PlanHost {
    fn resolved(&self, path: &str) -> PathBuf {
        real(self.files().identity(path))
    }

    fn absolute<'p>(&self, paths: impl IntoIterator<Item = &'p String>) -> BTreeSet<PathBuf> {
        let base = self.working_directory();
        let mut all = BTreeSet::new();
        for written in paths {
            all.insert(path::join(&base, written).into());
            all.insert(path::join(&base, &self.files().identity(written)).into());
        }
        all
    }
}

impl Host for PlanHost {
    fn files(&self) -> &dyn Files {
        self.revision.as_deref().unwrap_or_else(|| self.machine.files())
    }

    fn may_read(&self, path: &str) -> bool {
        let is_in_module = || {
            let resolved = self.resolved(path);
            self.directories
                .get()
                .into_iter()
                .flatten()
                .any(|it| resolved.starts_with(self.resolved(it)))
        };
        let is_allowed = self.machine.may_read(path) || is_in_module();
        if is_allowed {
            self.looked_at.lock().unwrap_or_else(PoisonError::into_inner).insert(path.to_owned());
        }
        is_allowed
    }

    fn is_unavailable(&self, path: &str) -> bool {
        self.absent.iter().any(|it| self.resolved(path).starts_with(it))
    }

    fn is_repeatable(&self) -> bool {
        true
    }

    fn working_directory(&self) -> String {
        self.machine.working_directory()
    }

    fn home(&self) -> Option<String> {
        self.machine.home()
    }

    fn environment(&self, name: &str) -> Option<String> {
        self.machine.environment(name)
    }

    fn rsa_decrypt(&self, ciphertext: &[u8], key: &str) -> Result<Vec<u8>, String> {
        self.machine.rsa_decrypt(ciphertext, key)
    }
}
