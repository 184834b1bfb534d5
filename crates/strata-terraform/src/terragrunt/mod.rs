//! Evaluates a *unit* of Terragrunt: a directory whose `terragrunt.hcl` names a module and gives it inputs.
//!
//! `file` and `code` compile each file once. `evaluate` takes the steps of Terragrunt, with a `frame` for each file
//! and the `functions`; `result` and `merge` keep the origins of the values. The `session` notes what was read.
//! `handover` turns the result into what the module gets.
//!
//! Nothing runs, and no cloud is asked. Such results are unknown, as are the outputs of other units.

mod code;
mod evaluate;
mod file;
mod frame;
mod functions;
mod handover;
mod merge;
mod parsed;
mod result;
mod session;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};

use strata_diagnostics::Diagnostics;
use strata_files::path;
use strata_value::{Key, Map, Value};

use crate::review::ANY;
use crate::stacks::{Checkout, RepositoryHost};
use crate::traces::Traces;
use crate::{Mention, MentionKind, RemoteSource};
use evaluate::Config;
use file::{File, error};
pub(crate) use handover::{Argument, Handover};
use merge::span_of;
pub(crate) use parsed::ParsedUnits;
use session::Session;

pub(crate) const UNIT_FILE: &str = "terragrunt.hcl";

/// What `get_env` returns for a variable that the stack does not set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Guess {
    /// Its default, if the call has one.
    Defaults,
    /// An unknown value.
    Nothing,
}

/// What a unit of Terragrunt has read, apart from its module. The paths are absolute.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct Footprint {
    /// Its own.
    pub directory: String,
    /// The files of Terragrunt.
    pub loaded: BTreeSet<String>,
    /// The files and directories that functions have looked at.
    pub looked_at: BTreeSet<String>,
    /// What it may read without Strata seeing the effect: through a command, a key or an unknown path.
    pub unseen: BTreeSet<Mention>,
    /// The environment variables for which it has taken the default.
    pub assumed: BTreeSet<String>,
    /// Whether its source depends on an unknown condition, and it has taken the local one.
    pub has_assumed_source: bool,
    /// The directories of other units, each with an output that it reads, or else for all.
    pub outputs: BTreeSet<(String, Option<String>)>,
}

/// The result of a unit.
pub(crate) struct Unit {
    file: Result<Arc<File>, Diagnostics>,
    config: Result<Config, Diagnostics>,
    traces: Traces,
    pub(crate) module: ModuleOfUnit,
    pub(crate) footprint: Footprint,
}

pub(crate) enum ModuleOfUnit {
    /// The absolute path of its directory.
    Local(String),
    Remote(RemoteSource),
    Unknown,
}

impl Unit {
    /// `directory` starts at the top of the repository.
    pub(crate) fn of(
        checkout: &Checkout,
        directory: &str,
        environment: &BTreeMap<String, String>,
        guess: Guess,
    ) -> Arc<Self> {
        let key = (directory.to_owned(), environment.clone(), guess);
        checkout.parsed.terragrunt.unit(key, || {
            let machine = RepositoryHost::new(Arc::clone(&checkout.files), &checkout.repository);
            Self::evaluate(&Arc::new(Session {
                unit: resolved(&machine.top, directory),
                checkout: checkout.clone(),
                machine,
                environment: environment.clone(),
                guess,
                notes: Mutex::default(),
            }))
        })
    }

    fn evaluate(session: &Arc<Session>) -> Self {
        let path = resolved(&session.unit, UNIT_FILE);
        let (file, config) = (session.file(&path), evaluate::config(session, &path));
        let config = config.and_then(|it| handover::check(&it).map(|()| it));
        let mut module = ModuleOfUnit::Unknown;
        if let Ok(config) = &config {
            module = module_of(config, session);
            handover::note_files(config, session);
        }
        let notes = std::mem::take(&mut *session.notes());
        let footprint = Footprint { directory: session.unit.clone(), ..notes.footprint };
        Self { file, config, traces: notes.traces, module, footprint }
    }

    pub(crate) const fn fails(&self) -> bool {
        self.config.is_err()
    }

    /// Lists the paths among its inputs, which the module may read.
    pub(crate) fn paths_in_inputs(&self, top: &str) -> Vec<String> {
        let inputs = self.config.iter().flat_map(|it| &it.inputs.known);
        let mut paths = Vec::new();
        for input in inputs.map(|it| it.value.unmark_deep().0) {
            let texts = input.leaves().filter_map(|(_, leaf)| leaf.as_str());
            let is_path = |it: &&str| it.starts_with(top) || it.contains("./") && !it.contains(' ');
            paths.extend(texts.filter(is_path).map(|it| resolved(&self.footprint.directory, it)));
        }
        paths
    }

    /// Fails if a chain of dependencies leads back to it. `other` evaluates the unit in a directory.
    pub(crate) fn check_cycle(
        &self,
        other: impl Fn(&str) -> Option<Arc<Self>>,
    ) -> Result<(), Diagnostics> {
        let mut seen = BTreeSet::new();
        for (span, first) in self.dependencies() {
            let mut pending = vec![first];
            while let Some(directory) = pending.pop() {
                if directory == self.footprint.directory {
                    return Err(error("the unit depends on itself through this dependency")
                        .at(span, "")
                        .hint("remove one of the dependencies in the cycle")
                        .into());
                }
                let next = Some(directory).filter(|it| seen.insert(it.clone()));
                let next = next.and_then(|it| other(&it)).map(|it| it.dependencies());
                pending.extend(next.into_iter().flatten().map(|(_, it)| it));
            }
        }
        Ok(())
    }

    /// Lists the files of the units that it depends on.
    pub(crate) fn dependency_files(&self) -> Vec<String> {
        let is_file = |path: &str| path.rsplit('/').next().is_some_and(|it| it.contains(".hcl"));
        let all = self.dependencies().into_iter().map(|(_, path)| path);
        all.map(|it| if is_file(&it) { it } else { resolved(&it, UNIT_FILE) }).collect()
    }

    fn dependencies(&self) -> Vec<(strata_diagnostics::Span, String)> {
        let Ok(config) = &self.config else { return Vec::new() };
        let all = evaluate::dependency_paths(&config.settings, &self.footprint.directory);
        all.into_iter().map(|(_, block, directory)| (span_of(block), directory)).collect()
    }

    /// Returns its `locals`, its `inputs` and its other settings.
    pub(crate) fn rendered(&self) -> Result<Map, Diagnostics> {
        let config = self.config.as_ref().map_err(Clone::clone)?;
        let own = [
            (Key::new("locals"), Value::object(config.locals.clone())),
            (Key::new("inputs"), config.inputs.to_value(&mut self.traces.clone())),
        ];
        Ok(config.settings.iter().map(|it| (it.key, it.value.clone())).chain(own).collect())
    }
}

/// If a condition that is unknown chooses the source, this takes the first one that is local. That shows the most.
fn module_of(config: &Config, session: &Session) -> ModuleOfUnit {
    let of_text = |text: &str| match RemoteSource::of_unit(text) {
        Some(remote) => ModuleOfUnit::Remote(remote),
        None => ModuleOfUnit::Local(resolved(&session.unit, text)),
    };
    let anything = [ANY.to_string()];
    let patterns = match config.source().map(|it| it.unmark().0) {
        Some(source) if source.is_known() => return of_text(source.as_str().unwrap_or(".")),
        Some(_) => &config.sources[..],
        None if config.lacks_include => &anything,
        None => return of_text("."),
    };
    let mut chosen = ModuleOfUnit::Unknown;
    for pattern in patterns.iter().filter(|it| RemoteSource::of_unit(it).is_none()) {
        if !pattern.contains(ANY) && matches!(chosen, ModuleOfUnit::Unknown) {
            chosen = of_text(pattern);
            session.notes().footprint.has_assumed_source = true;
        } else {
            // That module may call any other in the part before `//`.
            let copied = pattern.split("//").next().unwrap_or(pattern).trim_end_matches(ANY);
            let separator = if pattern.contains(ANY) { "" } else { "/" };
            let all = format!("{copied}{separator}{ANY}");
            session.may_read_unseen(MentionKind::Module, &session.unit, &all);
        }
    }
    chosen
}

/// Unlike [`path::join`], this also cleans an absolute path, such as `"${get_terragrunt_dir()}/../a.hcl"`.
fn resolved(start: &str, path: &str) -> String {
    path::clean(&path::join(start, path))
}

fn member<'v>(value: &'v Value, name: &str) -> Option<&'v Value> {
    value.as_map()?.get(Key::new(name))
}

fn text_at<'v>(value: &'v Value, name: &str) -> Option<&'v str> {
    member(value, name)?.as_str()
}
