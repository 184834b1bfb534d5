//! Evaluates a *unit* of Terragrunt: a directory whose `terragrunt.hcl` names a module and gives it inputs.
//!
//! 1. `file` and `code` compile each file, and `parsed` caches the result.
//! 2. `evaluate` follows the steps of Terragrunt, with help from `include`, `autoinclude`, `dependency` and `merge`.
//!    A `frame` evaluates the expressions of one file, and calls the `functions`. The `tracer` gives
//!    each value its origin, and the `session` records what was read.
//! 3. `handover` turns the result into what the module gets, with `generate` and `extra_arguments`.
//!
//! `stack_file` and `declaration` list the units of a `terragrunt.stack.hcl`. `copies` has their files, and `generated` evaluates them.
//! `probe` finds the values that a unit expects in its environment variables.
//!
//! Strata runs no command and asks no cloud. Such results are unknown, as are the outputs of other units.

mod autoinclude;
mod code;
mod copies;
mod declaration;
mod dependency;
mod evaluate;
mod extra_arguments;
mod file;
mod frame;
mod functions;
mod generate;
mod generated;
mod generated_text;
mod handover;
mod include;
mod instances;
mod merge;
mod parsed;
mod probe;
mod session;
mod sops;
mod stack_file;
mod tracer;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path;
use strata_value::{Entry, Key, Map, Origin, Value};

use crate::review::ANY;
use crate::stacks::Checkout;
use crate::traces::Traces;
use crate::{Mention, MentionKind, Package, RemoteSource};
pub(crate) use copies::Copies;
use dependency::DependencyBlock;
use evaluate::Config;
pub(crate) use extra_arguments::Argument;
pub use file::is_terragrunt_setting;
use file::{TerragruntFile, invalid};
pub use generated::Generation;
pub(crate) use handover::Handover;
use merge::span_of;
use parsed::UnitKey;
pub(crate) use parsed::{OnceMap, ParsedUnits};
pub(crate) use probe::{FoundValues, keys_and_choices};
use session::{Session, SessionNotes};
pub(crate) use stack_file::{Component, Expansion, STACK_DIRECTORY, STACK_FILE};

pub(crate) const UNIT_FILE: &str = "terragrunt.hcl";

/// The file that gives the `values` to the files beside it.
pub(crate) const VALUES_FILE: &str = "terragrunt.values.hcl";

/// The result of `get_env` for a variable that the stack does not set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum EnvFallback {
    /// The default of the call, if it has one.
    Default,
    /// An unknown value.
    Unknown,
    /// An unknown value. So is any expression that fails, and any file that is missing.
    ///
    /// This shows what a failing unit would read after its error.
    Tolerant,
    /// The marker of a [`probe`].
    Probe,
}

/// Everything that a unit of Terragrunt has read, apart from its module. The paths are absolute.
#[derive(Clone, Default)]
pub struct Footprint {
    /// The directory of the unit.
    pub directory: String,
    /// The files of Terragrunt that were loaded.
    pub loaded: BTreeSet<String>,
    /// The files and directories that functions have looked at.
    pub looked_at: BTreeSet<String>,
    /// The files that the unit may read without Strata seeing the effect: through a command, a key
    /// or an unknown path.
    pub unseen: BTreeSet<Mention>,
    /// The environment variables for which `get_env` has taken the default.
    pub assumed: BTreeSet<String>,
    /// Whether the `source` depends on an unknown condition, and Strata has taken the local one.
    pub has_assumed_source: bool,
    /// The outputs of other units that the unit reads: a directory and a name. `None` stands for all outputs.
    pub outputs: BTreeSet<(String, Option<String>)>,
    /// Says how `terragrunt.stack.hcl` generates the unit, if it does.
    pub generation: Option<Generation>,
    /// The defaults of the calls of `get_env` for each variable that is not set. `None` is a call without one.
    pub(crate) defaults: BTreeMap<String, BTreeSet<Option<String>>>,
    /// The references to single outputs among them.
    pub(crate) named_reads: Vec<crate::boundary::OutputRead>,
    /// The directories of the dependencies that may be disabled. They need not exist.
    pub(crate) optional_dependencies: BTreeSet<String>,
    /// The variable files that git ignores and that are missing, as `extra_arguments` names them.
    pub(crate) ignored_var_files: BTreeSet<String>,
    /// Whether the unit was evaluated with [`EnvFallback::Tolerant`].
    pub(crate) is_tolerant: bool,
}

/// An evaluated unit.
#[derive(Clone)]
pub(crate) struct Unit {
    file: Result<Arc<TerragruntFile>, Diagnostics>,
    config: Result<Config, Diagnostics>,
    traces: Traces,
    pub(crate) module: ModuleOfUnit,
    pub(crate) footprint: Footprint,
    /// The `source` in the stack file that generates the unit.
    template_source: Option<Value>,
    /// The files of a generated unit.
    pub(crate) copies: Option<Arc<Copies>>,
    /// The result of a probe, by the name of the variable.
    pub(crate) found_values: BTreeMap<String, FoundValues>,
}

/// The module that the `source` of a unit names.
#[derive(Clone)]
pub(crate) enum ModuleOfUnit {
    /// The absolute path of its directory.
    Local(String),
    Remote(RemoteSource),
    Unknown,
}

impl Unit {
    /// Evaluates a unit, or returns the cached result. `directory` starts at the top of the repository.
    pub(crate) fn of(
        checkout: &Checkout,
        directory: &str,
        environment: &BTreeMap<String, String>,
        env_fallback: EnvFallback,
    ) -> Arc<Self> {
        Self::of_key(checkout, &UnitKey::new(checkout, directory, environment, env_fallback))
    }

    /// Like [`Self::of`], but takes a remote template of a stack file as unread, even if it is fetched.
    pub(crate) fn without_template(
        checkout: &Checkout,
        directory: &str,
        environment: &BTreeMap<String, String>,
        env_fallback: EnvFallback,
    ) -> Arc<Self> {
        let key = UnitKey::new(checkout, directory, environment, env_fallback);
        Self::of_key(checkout, &UnitKey { reads_template: false, ..key })
    }

    fn of_key(checkout: &Checkout, key: &UnitKey) -> Arc<Self> {
        checkout.parsed.terragrunt.unit(key, || {
            if let Some(expansion) =
                Expansion::around(checkout, &key.directory, &key.environment, key.env_fallback)
            {
                let component = &expansion.components[&key.directory];
                return Arc::new(Self::of_component(checkout, key, &expansion, component));
            }
            if let Some(newer) = &checkout.parsed.newer {
                let unit = Self::of_key(&newer.checkout, key);
                if newer.has_same_inputs(&unit.footprint) {
                    return unit;
                }
            }
            Arc::new(Self::evaluate(&Session::new(checkout, key, None, SessionNotes::default())))
        })
    }

    fn evaluate(session: &Arc<Session>) -> Self {
        let path = resolved(&session.unit_directory, UNIT_FILE);
        let file = session.file(&path);
        let config = checked_config(session, &path);
        let mut module = ModuleOfUnit::Unknown;
        if let Ok(config) = &config {
            module = module_of(config, session);
            extra_arguments::note_variable_files(config, session);
            note_files_of_hooks(config, session);
        }
        Self::finish(session, file, config, module)
    }

    /// Ends a session, and takes its notes.
    fn finish(
        session: &Session,
        file: Result<Arc<TerragruntFile>, Diagnostics>,
        config: Result<Config, Diagnostics>,
        module: ModuleOfUnit,
    ) -> Self {
        let mut found_values = BTreeMap::new();
        if session.env_fallback == EnvFallback::Probe {
            let inputs = config.as_ref().map(|config| config.inputs.known.clone());
            found_values = probe::found_values(session, &inputs.unwrap_or_default());
        }
        let notes = std::mem::take(&mut *session.notes());
        let footprint = Footprint {
            directory: session.unit_directory.clone(),
            is_tolerant: session.env_fallback == EnvFallback::Tolerant,
            ..notes.footprint
        };
        Self {
            file,
            config,
            traces: notes.traces,
            module,
            footprint,
            template_source: None,
            copies: session.copies.clone(),
            found_values,
        }
    }

    pub(crate) const fn fails(&self) -> bool {
        self.config.is_err()
    }

    /// Lists the inputs that look like paths, because the module may read those files.
    pub(crate) fn paths_in_inputs(&self, top: &str) -> Vec<String> {
        let Ok(config) = &self.config else { return Vec::new() };
        let mut paths = Vec::new();
        for input in &config.inputs.known {
            let (value, _) = input.value.unmark_deep();
            for (_, leaf) in value.leaves() {
                let Some(text) = leaf.as_str() else { continue };
                if text.starts_with(top) || looks_like_relative_path(text) {
                    paths.push(resolved(&self.footprint.directory, text));
                }
            }
        }
        paths
    }

    /// Lists the strings that the module gets: those of the inputs, the generated files and the extra arguments.
    pub(crate) fn passed_texts(&self) -> Vec<String> {
        let Ok(config) = &self.config else { return Vec::new() };
        let inputs = config.inputs.known.iter().map(|input| &input.value);
        let generated = config.settings.get(Key::new("generate"));
        let mut texts = Vec::new();
        for value in inputs.chain(generated).chain(config.terraform_blocks("extra_arguments")) {
            let (value, _) = value.unmark_deep();
            texts.extend(value.leaves().filter_map(|(_, leaf)| Some(leaf.as_str()?.to_owned())));
        }
        texts
    }

    /// Fails if a chain of dependencies leads back to this unit. `unit_in` evaluates the unit in a directory.
    pub(crate) fn check_cycle(
        &self,
        unit_in: impl Fn(&str) -> Option<Arc<Self>>,
    ) -> Result<(), Diagnostics> {
        let mut seen = BTreeSet::new();
        for direct in self.dependencies() {
            let mut pending = vec![direct.directory];
            while let Some(directory) = pending.pop() {
                if directory == self.footprint.directory {
                    let message = "the unit depends on itself through this dependency";
                    let hint = "remove one of the dependencies in the cycle";
                    return Err(invalid(span_of(direct.block), message, hint));
                }
                if seen.insert(directory.clone())
                    && let Some(unit) = unit_in(&directory)
                {
                    for indirect in unit.dependencies() {
                        pending.push(indirect.directory);
                    }
                }
            }
        }
        Ok(())
    }

    /// Lists the files of the units that this one depends on, each with the origin of its block.
    pub(crate) fn dependency_files(&self) -> Vec<(String, Origin)> {
        let with_origin = |dependency: DependencyBlock<'_>| {
            let origin =
                dependency.block.member("config_path").unwrap_or(dependency.block).origin();
            (dependency.into_unit_file(), origin)
        };
        self.dependencies().into_iter().map(with_origin).collect()
    }

    /// Returns where the `source` of its template or its module is written.
    pub(crate) fn origin_of_source(&self) -> Origin {
        let source = self.config.as_ref().ok().and_then(Config::source);
        source.or(self.template_source.as_ref()).map_or(Origin::NONE, Value::origin)
    }

    fn dependencies(&self) -> Vec<DependencyBlock<'_>> {
        let Ok(config) = &self.config else { return Vec::new() };
        let mut dependencies = dependency::enabled(&config.settings, &self.footprint.directory);
        dependencies.extend(dependency::only_ordering(&config.settings, &self.footprint.directory));
        dependencies
    }

    /// Returns the `locals`, the `inputs` and the other settings of the unit.
    pub(crate) fn rendered(&self) -> Result<Map, Diagnostics> {
        let config = self.config.as_ref().map_err(Clone::clone)?;
        let locals_and_inputs = [
            (Key::new("locals"), Value::object(config.locals.clone())),
            (Key::new("inputs"), config.inputs.to_value(&mut self.traces.clone())),
        ];
        Ok(cloned_entries(&config.settings).chain(locals_and_inputs).collect())
    }
}

fn checked_config(session: &Arc<Session>, path: &str) -> Result<Config, Diagnostics> {
    let config = evaluate::config(session, path)?;
    generate::check_if_exists(&config)?;
    Ok(config)
}

fn looks_like_relative_path(text: &str) -> bool {
    text.contains("./") && !text.contains(' ')
}

/// Notes the files that the commands of hooks name.
fn note_files_of_hooks(config: &Config, session: &Session) {
    for kind in ["before_hook", "after_hook"] {
        for hook in config.terraform_blocks(kind) {
            if let Some(words) = hook.member("execute").and_then(Value::as_seq) {
                session.may_run(&session.unit_directory, words);
            }
        }
    }
}

/// Finds the module of a unit. Without a `source`, that is the unit's own directory.
fn module_of(config: &Config, session: &Session) -> ModuleOfUnit {
    let Some(source) = config.source() else {
        // An include that was not read may set any `source`.
        return if config.has_unknown_include {
            guess_module(&[ANY.to_string()], session)
        } else {
            module_at(".", session)
        };
    };
    let (source, _) = source.unmark();
    if !source.is_known() {
        return guess_module(&config.possible_sources, session);
    }
    let source = source.as_str().unwrap_or(".");
    let starts_at_original = config.in_terraform_block("update_source_with_cas");
    match (module_at(source, session), &session.copies) {
        (ModuleOfUnit::Remote(mut remote), _) => {
            if let Package::Registry { constraint, .. } = &mut remote.package
                && let Some(version) = config.in_terraform_block("version")
            {
                let Some(version) = version.as_str() else { return ModuleOfUnit::Unknown };
                version.trim().clone_into(constraint);
            }
            ModuleOfUnit::Remote(remote)
        }
        (_, Some(copies)) if starts_at_original.and_then(Value::as_bool) == Some(true) => {
            let original = copies.local_original(&session.user_path(&session.unit_directory));
            original.map_or(ModuleOfUnit::Unknown, |it| ModuleOfUnit::Local(resolved(&it, source)))
        }
        (local, _) => local,
    }
}

fn module_at(source: &str, session: &Session) -> ModuleOfUnit {
    match RemoteSource::of_unit(source) {
        Some(remote) => ModuleOfUnit::Remote(remote),
        None => ModuleOfUnit::Local(resolved(&session.unit_directory, source)),
    }
}

/// Picks the first local source among those that an unknown condition chooses from, because it shows the most.
///
/// Notes the other local sources as unseen. [`ANY`] stands for the unknown part of a source.
fn guess_module(possible_sources: &[String], session: &Session) -> ModuleOfUnit {
    let mut chosen = ModuleOfUnit::Unknown;
    for source in possible_sources {
        if RemoteSource::of_unit(source).is_some() {
            continue;
        }
        let is_known = !source.contains(ANY);
        if is_known && matches!(chosen, ModuleOfUnit::Unknown) {
            chosen = module_at(source, session);
            session.notes().footprint.has_assumed_source = true;
        } else {
            // Terragrunt copies the directory before `//`, so the module may call any other in it.
            let copied = source.split("//").next().unwrap_or(source).trim_end_matches(ANY);
            let separator = if is_known { "/" } else { "" };
            let pattern = format!("{copied}{separator}{ANY}");
            session.may_read_unseen(MentionKind::Module, &session.unit_directory, &pattern);
        }
    }
    chosen
}

/// Joins two paths. Unlike [`path::join`], it also cleans an absolute path, such as
/// `"${get_terragrunt_dir()}/../a.hcl"`.
fn resolved(start: &str, path: &str) -> String {
    path::clean(&path::join(start, path))
}

fn string_member<'v>(value: &'v Value, name: &str) -> Option<&'v str> {
    value.member(name)?.as_str()
}

fn bool_member(value: &Value, name: &str) -> Option<bool> {
    value.member(name)?.as_bool()
}

/// Returns the entries of an object. A missing value, or one of another type, has none.
fn entries_of(value: Option<&Value>) -> &[Entry] {
    value.and_then(Value::as_map).map_or_default(Map::entries)
}

/// Yields the keys and values of a map or of its entries, to build another map from.
fn cloned_entries<'m>(
    entries: impl IntoIterator<Item = &'m Entry>,
) -> impl Iterator<Item = (Key, Value)> {
    entries.into_iter().map(|entry| (entry.key, entry.value.clone()))
}
