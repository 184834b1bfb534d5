//! Loads a configuration and compiles it for hosts.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, PoisonError};

use strata_diagnostics::{Diagnostic, SourceMap, Span};
use strata_eval::Functions;
use strata_guess::Secrets;
use strata_value::{Key, Map, Path, Step, Value};

use crate::declaration::{DeclaredNames, Module};
use crate::failure::{failure, noting_limit};
use crate::functions::{self, FileCache};
use crate::graph::{self, PathTask};
use crate::limits::MAX_ERRORS;
use crate::module::{self, Alone, Loaded, NOT_FETCHED, Tree};
use crate::reference::{Resolver, Target, message};
use crate::{
    Asset, Catalog, Draft, Failure, Files, GitSource, Inventory, Lock, Resource, SharedModules,
    Variables, evaluate, inventory,
};

/// A root module and the modules it calls. Load it once, then compile it for any number of hosts.
#[derive(Debug)]
pub struct Configuration {
    pub(crate) modules: Vec<Module>,
    pub(crate) tree: Tree,
    pub(crate) order: Vec<PathTask>,
    pub(crate) cache: Arc<FileCache>,
    /// Each module's host-independent functions.
    pub(crate) functions: Vec<Arc<Functions>>,
    pub(crate) inventory: Option<Arc<Inventory>>,
    pub(crate) secrets: Option<Secrets>,
    /// By the address of the content, which each entry keeps alive.
    assets_with_credentials: Mutex<BTreeMap<usize, (Asset, bool)>>,
    variables: Arc<Variables>,
    usage: Usage,
}

/// What the expressions of all modules refer to.
#[derive(Debug, Default)]
struct Usage {
    facts: Vec<Vec<Key>>,
    /// The first call of `hosts`.
    hosts: Option<Span>,
    unused_variables: Vec<(Key, Span)>,
}

impl Configuration {
    /// Loads the root module and the modules it calls.
    ///
    /// Reports all errors that do not depend on a host: syntax, declarations, types, undefined
    /// references and cycles. A missing root directory is a [`Cause::Operation`](crate::Cause)
    /// failure. A missing module directory is a configuration error.
    pub fn new(sources: &SourceMap, files: Arc<dyn Files>) -> Result<Self, Failure> {
        Self::with_shared_modules(sources, files, &Alone)
    }

    /// Like [`Self::new`], but modules may also come from elsewhere in the repository, and from git.
    pub fn with_shared_modules(
        sources: &SourceMap,
        files: Arc<dyn Files>,
        shared: &dyn SharedModules,
    ) -> Result<Self, Failure> {
        let mut errors = Vec::new();
        let Loaded { mut modules, is_complete, files, .. } =
            module::load(sources, files, shared, None, &mut errors);
        if !is_complete || modules.is_empty() {
            return Err(failure(errors));
        }
        check_calls(&modules, &mut errors);
        resolve(&mut modules, &mut errors);
        let tree = Tree::new(&modules).map_err(|error| errors.push(*error)).ok();
        let Some(tree) = tree.filter(|_| errors.is_empty()) else {
            return Err(failure(noting_limit(errors, MAX_ERRORS)));
        };
        let order = graph::order(&modules, &tree, sources).map_err(failure)?;
        let usage = Usage::of(&mut modules);
        let cache = Arc::new(FileCache::new(files));
        let shared = |module: &Module| Arc::new(functions::shared(&cache, &module.directory));
        let functions = modules.iter().map(shared).collect();
        let variables = modules[0].variables.iter().map(|variable| variable.declared.clone());
        let variables = Arc::new(Variables::new(variables.collect()));
        Ok(Self {
            modules,
            tree,
            order,
            cache,
            functions,
            inventory: None,
            secrets: None,
            assets_with_credentials: Mutex::default(),
            variables,
            usage,
        })
    }

    /// Lists the repositories that a root module needs, each with the first `source` that names it.
    ///
    /// A module from git may name others. They appear once its commit is in `lock` and in `shared`.
    pub fn repositories(
        sources: &SourceMap,
        files: Arc<dyn Files>,
        shared: &dyn SharedModules,
        lock: &Lock,
    ) -> Result<BTreeMap<GitSource, Span>, Failure> {
        let mut errors = Vec::new();
        let loaded = module::load(sources, files, shared, Some(lock), &mut errors);
        errors.retain(|error| error.code != NOT_FETCHED);
        if errors.is_empty() { Ok(loaded.repositories) } else { Err(failure(errors)) }
    }

    /// Whether an expression calls `hosts`. Then evaluation needs an [inventory](Self::set_inventory).
    pub const fn lists_hosts(&self) -> bool {
        self.usage.hosts.is_some()
    }

    /// Sets the hosts that `hosts` lists.
    pub fn set_inventory(&mut self, inventory: Arc<Inventory>) {
        self.inventory = Some(inventory);
    }

    /// Sets the judge whose guesses each catalog [lists](Catalog::guessed).
    pub fn set_secrets(&mut self, secrets: Option<Secrets>) {
        self.secrets = secrets;
    }

    /// Whether a file of the project has a password in a URL, or a token of a known form. Hosts share the answer.
    pub fn has_credential(&self, asset: &Asset) -> bool {
        let address = asset.content.as_ptr().addr();
        let known = || self.assets_with_credentials.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, answer)) = known().get(&address) {
            return *answer;
        }
        let answer = asset.has_credential();
        known().insert(address, (asset.clone(), answer));
        answer
    }

    /// The argument of [`Self::set_inventory`].
    pub const fn inventory(&self) -> Option<&Arc<Inventory>> {
        self.inventory.as_ref()
    }

    /// Fails if the configuration lists hosts, and has none. An empty list would be a wrong answer, also inside `try`.
    pub fn check_inventory(&self) -> Result<(), Failure> {
        let (Some(call), None) = (self.usage.hosts, &self.inventory) else { return Ok(()) };
        let error =
            Diagnostic::error(inventory::CODE, "`hosts` needs the saved facts of all hosts");
        let hint = "pass their directory with `--facts`, or set `facts` in strata.toml";
        Err(Failure::of_configuration(error.at(call, "").hint(hint)))
    }

    /// The variables of the root module.
    pub fn variables(&self) -> Arc<Variables> {
        Arc::clone(&self.variables)
    }

    /// Lists the paths into `facts` that expressions can read. An empty one stands for all facts.
    pub fn fact_paths(&self) -> &[Vec<Key>] {
        &self.usage.facts
    }

    /// Lists the variables of all modules that only their own validations refer to, if anything does.
    pub fn unused_variables(&self) -> &[(Key, Span)] {
        &self.usage.unused_variables
    }

    /// Lists the type of each `resource` block in all modules, whichever hosts get it.
    pub fn resource_types(&self) -> impl Iterator<Item = &'static str> {
        let resources = self.modules.iter().flat_map(|module| &module.resources);
        resources.filter_map(|resource| resource.ty.as_str())
    }

    /// Computes the desired state of a host. `values` must be complete, with sensitive values
    /// marked, as [`Inputs::resolve`](crate::Inputs::resolve) returns them.
    ///
    /// Set `interrupt` to cancel. The running time is linear in the number of declarations and
    /// instances, which the [limits](crate::limits) bound. An asset from a server is an error; see [`Self::draft`].
    pub fn compile(
        &self,
        facts: &Value,
        values: &Map,
        interrupt: &AtomicBool,
    ) -> Result<Catalog, Failure> {
        self.draft(facts, values, interrupt)?.finish(|asset| {
            let message = format!("this program cannot fetch {asset}");
            let error = Diagnostic::error("config-asset-fetch", message);
            Err(Failure::of_operation(error.hint("put the file into the module")))
        })
    }

    /// Like [`Self::compile`], but leaves it to the caller to fetch the assets from servers.
    pub fn draft(
        &self,
        facts: &Value,
        values: &Map,
        interrupt: &AtomicBool,
    ) -> Result<Draft, Failure> {
        self.check_inventory()?;
        evaluate::run(self, facts, values, interrupt).map_err(failure)
    }

    /// Returns the location of the block that declares a compiled resource.
    pub fn locate(&self, resource: &Resource) -> Option<Span> {
        let mut module = &self.modules[0];
        for step in resource.module.iter() {
            let name = step.split('[').next();
            let at = module.calls.binary_search_by(|call| call.name.as_str().cmp(&name)).ok()?;
            module = &self.modules[module.calls[at].module];
        }
        let blocks = &module.resources;
        let at = blocks.binary_search_by(|block| {
            block.ty.cmp_text(resource.ty).then(block.name.cmp_text(resource.name))
        });
        Some(blocks[at.ok()?].span)
    }
}

impl Usage {
    fn of(modules: &mut [Module]) -> Self {
        let mut usage = Self::default();
        for module in modules {
            // For each variable, the references to it.
            let mut counts = vec![0; module.variables.len()];
            module.each_uses(|uses, _| {
                for used in &uses.list {
                    match used.target {
                        Target::Variable(at) => counts[at] += 1,
                        Target::Facts => usage.add_fact(&used.path),
                        Target::Hosts => usage.hosts = usage.hosts.or(Some(used.span)),
                        _ => {}
                    }
                }
            });
            // The user cannot edit those of another repository.
            if module::is_fetched(&module.directory) {
                continue;
            }
            for (at, variable) in module.variables.iter().enumerate() {
                let own = variable.validations.iter().flat_map(|it| &it.uses.list);
                if own.filter(|used| used.target == Target::Variable(at)).count() == counts[at] {
                    usage.unused_variables.push((variable.declared.name, variable.declared.span));
                }
            }
        }
        usage
    }

    fn add_fact(&mut self, path: &Path) {
        let name = |step: &Step| if let Step::Key(key) = step { Some(*key) } else { None };
        let names = path.steps().iter().map_while(name).collect();
        if !self.facts.contains(&names) {
            self.facts.push(names);
        }
    }
}

/// Checks the arguments of each module call against the module's variables.
fn check_calls(modules: &[Module], errors: &mut Vec<Diagnostic>) {
    for call in modules.iter().flat_map(|module| &module.calls) {
        let variables = &modules[call.module].variables;
        for argument in &call.arguments {
            let found = variables.binary_search_by(|v| v.declared.name.cmp_text(argument.name));
            if found.is_err() && errors.len() < MAX_ERRORS {
                let names: Vec<Key> = variables.iter().map(|v| v.declared.name).collect();
                errors.push(message::unknown(
                    "module variable",
                    &argument.name.to_string(),
                    &names,
                    argument.name_span,
                ));
            }
        }
        let declared = variables.iter().map(|variable| &variable.declared);
        let required = declared.filter(|variable| variable.default.is_none());
        for missing in required.filter(|variable| call.argument(variable.name).is_none()) {
            let message = format!("the module argument `{}` is missing", missing.name);
            errors.push(
                Diagnostic::error("config-module-argument", message)
                    .at(call.missing_item, "required in this block")
                    .label(missing.span, "the variable has no default")
                    .hint(format!("add `{} = …`, or give the variable a default", missing.name)),
            );
        }
    }
}

fn resolve(modules: &mut [Module], errors: &mut Vec<Diagnostic>) {
    let declared: Vec<DeclaredNames> = modules.iter().map(Module::names).collect();
    for (module, names) in modules.iter_mut().zip(&declared) {
        let kind = |expansion: &Option<crate::declaration::Expansion>| {
            expansion.as_ref().map(|expansion| expansion.kind)
        };
        let resources = module.resources.iter().map(|r| (r.ty, kind(&r.expansion))).collect();
        let calls = module.calls.iter().map(|call| (kind(&call.expansion), &declared[call.module]));
        let calls = calls.collect();
        let mut resolver = Resolver { declared: names, resources, calls, errors };
        let mut whole = Vec::new();
        module.each_uses(|uses, is_depends_on| {
            resolver.resolve(uses, is_depends_on);
            whole.extend(uses.list.iter().filter_map(|used| match used.target {
                Target::Whole(call) => Some(call),
                _ => None,
            }));
        });
        for call in whole {
            module.calls[call].is_used_whole = true;
        }
    }
}
