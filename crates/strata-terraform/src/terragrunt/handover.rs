//! Turns an evaluated unit into its *handover*: the variables and options that Terragrunt gives the module.

use std::fmt;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile, SourceMap, Span};
use strata_files::Files;
use strata_value::{Key, Map, Value};

use super::evaluate::Config;
use super::extra_arguments::{self, Argument};
use super::{Unit, cloned_entries, dependency, entries_of, generate};
use crate::RemoteCall;
use crate::traces::Traces;

/// Everything that a unit gives its module, apart from generated files.
pub(crate) struct Handover {
    pub inputs: Map,
    /// An unknown value that any variable outside `inputs` may have.
    pub other_inputs: Option<Value>,
    /// The objects that the inputs were merged from, lowest first, each with the file that has `inputs`.
    pub layers: Vec<(Arc<SourceFile>, Map)>,
    /// The variables that `env_vars` sets.
    pub environment: Map,
    pub arguments: Vec<Argument>,
    /// The settings that show nowhere in the module, such as the backend and the hooks.
    pub settings: Value,
    /// Digests the blocks that generate files.
    pub generated: u64,
    /// The `terragrunt.hcl` of the unit.
    pub file: Arc<SourceFile>,
    /// The locals of that file, each with the location of its expression.
    pub locals: Vec<(Key, Span, Value)>,
    pub traces: Traces,
    /// Whether the module has code that Strata has not read. That code may declare and use any variable.
    pub has_unread_code: bool,
    /// Whether the unit generates a file of variables whose contents are unknown.
    pub has_unread_variables: bool,
    /// The remote sources of the module and of the templates.
    pub calls: Vec<RemoteCall>,
}

impl fmt::Debug for Handover {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Handover").finish_non_exhaustive()
    }
}

impl Handover {
    /// Adds a member to `settings`.
    pub(crate) fn add_setting(&mut self, name: &str, value: Value) {
        let others = cloned_entries(entries_of(Some(&self.settings)));
        let settings: Map = others.chain([(Key::new(name), value)]).collect();
        self.settings = Value::object(settings);
    }
}

impl Unit {
    /// Returns the handover for the module in the directory `module`.
    ///
    /// `files` must show the files of the unit copied over that directory.
    pub(crate) fn handover(
        &self,
        files: &dyn Files,
        module: &str,
        sources: &SourceMap,
    ) -> Result<Handover, Diagnostics> {
        let config = self.config.as_ref().map_err(Clone::clone)?;
        let mut traces = self.traces.clone();
        let arguments =
            extra_arguments::read(config, &self.footprint, files, module, sources, &mut traces)?;
        let environment = extra_arguments::environment(config);
        let file = self.file.as_ref().map_err(Clone::clone)?;
        let mut locals = Vec::new();
        for (name, code) in &file.locals {
            if let Some(value) = config.locals.get(*name) {
                locals.push((*name, code.expression.span, value.clone()));
            }
        }
        let generation = self.footprint.generation.as_ref();
        let generated = config.settings.get(Key::new("generate"));
        let mut handover = Handover {
            generated: generated.map_or(0, |blocks| traces.of(blocks).identity),
            inputs: config.inputs.known.clone(),
            other_inputs: config.inputs.unknown_rest.clone(),
            layers: config.layers.clone(),
            environment,
            arguments,
            settings: shown_settings(config),
            file: Arc::clone(&file.source),
            locals,
            traces,
            has_unread_code: config.has_unknown_include || generate::may_write_unknown_code(config),
            has_unread_variables: generate::may_write_unknown_variables(config),
            calls: generation.map_or_default(|generation| generation.calls.clone()),
        };
        if let Some(source) = &self.template_source {
            handover.add_setting("template", source.clone());
        }
        Ok(handover)
    }
}

/// Returns the settings that have an effect of their own. For example, it omits generated files
/// that the module shows.
fn shown_settings(config: &Config) -> Value {
    let mut settings = Vec::new();
    for entry in &config.settings {
        match (entry.key.as_str(), entry.value.as_map()) {
            (Some("generate"), Some(_)) => {
                let blocks = generate::blocks_not_shown_in_module(config);
                if !blocks.is_empty() {
                    settings.push((entry.key, Value::object(blocks)));
                }
            }
            // Keep only the paths. Mocks and similar settings matter only through the inputs.
            (Some("dependency"), Some(blocks)) => {
                let mut paths = Vec::new();
                for (_, block) in blocks.iter().flat_map(|it| dependency::instances_of(&it.value)) {
                    paths.extend(block.member("config_path").cloned());
                }
                settings.push((entry.key, Value::tuple(paths)));
            }
            (Some("catalog"), _) => {}
            // `terragrunt.source` reads better than `terragrunt.terraform.source`.
            (Some("terraform"), Some(members)) => settings.extend(cloned_entries(members)),
            _ => settings.push((entry.key, entry.value.clone())),
        }
    }
    Value::object(Map::from_iter(settings))
}
