//! Evaluates a file of Terragrunt with its includes (Terragrunt, "Configuration parsing order").
//!
//! 1. The paths of the includes, which can use no variable.
//! 2. The locals of each include, and then the locals of the file, which can use an exposed include.
//! 3. The `dependency` blocks of all files, merged. Every file sees all of them.
//! 4. Everything else in each include, and then in the file. The results merge from the last include to the first.
//! 5. The autoinclude, which wins over all. Its `dependency` blocks already count in step 3.

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile};
use strata_files::path;
use strata_value::{Key, Map, Value};

use super::frame::Frame;
use super::functions::FunctionContext;
use super::include::{self, Include, IncludeLocation};
use super::merge::{Merger, PartialObject, Strategy};
use super::session::Session;
use super::{autoinclude, cloned_entries, dependency, entries_of};

/// An evaluated file of Terragrunt.
#[derive(Clone, Debug, Default)]
pub(super) struct Config {
    pub locals: Map,
    pub inputs: PartialObject,
    /// The objects that the inputs were merged from, lowest first, each with the file that has `inputs`.
    pub layers: Vec<(Arc<SourceFile>, Map)>,
    /// All other attributes and blocks.
    pub settings: Map,
    /// Patterns for a `source` that is unknown. They cover each local source that it may be, and
    /// some remote ones.
    pub possible_sources: Vec<String>,
    /// Whether the path of an include is unknown, so that its file was not read.
    pub has_unknown_include: bool,
}

/// Evaluates the file at `path`, and merges its includes into the result.
pub(super) fn config(session: &Arc<Session>, path: &str) -> Result<Config, Diagnostics> {
    let directory = path::parent(path);
    let mut own_frame = Frame::new(path, FunctionContext::new(session, directory, Vec::new()))?;
    let file = Arc::clone(&own_frame.file);

    // Steps 1 and 2: the paths of the includes, and the locals.
    let mut includes = Vec::new();
    for block in &file.includes {
        includes.push(Include::open(block, &own_frame, directory)?);
    }
    own_frame.set_includes(includes.iter().map(Include::location).collect());
    own_frame.define("include", include::variable(session, &includes));
    let locals = own_frame.locals()?;

    // Step 3: the dependencies.
    let autoinclude = autoinclude::frame(session, directory)?;
    let mut dependency_blocks = merged_dependency_blocks(&own_frame, &includes)?;
    if let Some(frame) = &autoinclude {
        let upper = frame.blocks(&frame.file.dependencies)?;
        let traces = &mut session.notes().traces;
        let mut merger = Merger { strategy: Strategy::Shallow, traces };
        dependency_blocks = merger.settings(&dependency_blocks, &upper)?;
    }
    let has_unknown_include = includes.iter().any(|include| include.frame.is_none());
    let dependencies = if has_unknown_include {
        Value::dynamic()
    } else {
        dependency::variable(session, &dependency_blocks)
    };

    // Step 4: everything else.
    for Include { frame, config, strategy, .. } in &mut includes {
        let Some(frame) = frame else { continue };
        // An include that is not merged keeps the dependencies that it has declared for itself.
        if strategy.is_some() {
            frame.define("dependency", dependencies.clone());
            *config = inputs_and_settings(frame, config.locals.clone())?;
        }
        dependency::note_outputs(frame, &dependency_blocks, directory);
    }
    own_frame.define("include", include::variable(session, &includes));
    own_frame.define("dependency", dependencies.clone());
    dependency::note_outputs(&own_frame, &dependency_blocks, directory);

    let mut config = inputs_and_settings(&own_frame, locals)?;
    for include in includes.into_iter().rev() {
        if let Some(strategy) = include.strategy {
            config.merge_over(include.config, strategy, session)?;
        }
    }
    if let Some(mut frame) = autoinclude {
        frame.define("dependency", dependencies);
        dependency::note_outputs(&frame, &dependency_blocks, directory);
        config = under_autoinclude(config, &frame)?;
    }
    Ok(Config { has_unknown_include, ..config })
}

/// Merges the autoinclude of a frame over a unit.
pub(super) fn under_autoinclude(lower: Config, frame: &Frame) -> Result<Config, Diagnostics> {
    let mut config = inputs_and_settings(frame, lower.locals.clone())?;
    config.merge_over(lower, Strategy::Shallow, &frame.session)?;
    Ok(config)
}

/// Evaluates the file at `path` as the only include of the session's unit, which has nothing else.
pub(super) fn config_of_include(session: &Arc<Session>, path: &str) -> Result<Config, Diagnostics> {
    let location =
        IncludeLocation { name: "root".to_owned(), directory: Some(path::parent(path).to_owned()) };
    let context = FunctionContext::new(session, &session.unit_directory, vec![location]);
    let mut frame = Frame::new(path, context)?;
    let locals = frame.locals()?;
    let dependency_blocks = frame.blocks(&frame.file.dependencies)?;
    frame.define("dependency", dependency::variable(session, &dependency_blocks));
    dependency::note_outputs(&frame, &dependency_blocks, &session.unit_directory);
    Ok(Config { locals: Map::default(), ..inputs_and_settings(&frame, locals)? })
}

/// Merges the `dependency` blocks of a file over the blocks of its includes.
fn merged_dependency_blocks(own_frame: &Frame, includes: &[Include]) -> Result<Map, Diagnostics> {
    let mut blocks = own_frame.blocks(&own_frame.file.dependencies)?;
    for Include { frame, strategy, .. } in includes.iter().rev() {
        if let (Some(frame), Some(strategy)) = (frame, *strategy) {
            let lower = frame.blocks(&frame.file.dependencies)?;
            let traces = &mut own_frame.session.notes().traces;
            blocks = Merger { strategy, traces }.settings(&lower, &blocks)?;
        }
    }
    Ok(blocks)
}

/// Returns the result of `read_terragrunt_config`.
pub(super) fn config_as_value(session: &Arc<Session>, path: &str) -> Result<Value, Diagnostics> {
    let config = config(session, path)?;
    // The caller may take any output of these dependencies.
    for dependency in dependency::unmocked(&config.settings, path::parent(path)) {
        session.notes().footprint.outputs.insert((dependency.directory, None));
    }
    Ok(config.to_value(session))
}

/// Evaluates everything in one file that comes after its locals.
pub(super) fn inputs_and_settings(frame: &Frame, locals: Map) -> Result<Config, Diagnostics> {
    let file = &frame.file;
    let input_layers = frame.inputs()?;
    let settings = frame.settings()?;
    let dependencies = frame.blocks(&file.dependencies)?;
    let settings = cloned_entries(&settings).chain(cloned_entries(&dependencies)).collect();
    let mut inputs = {
        let traces = &mut frame.session.notes().traces;
        Merger { strategy: Strategy::Shallow, traces }.layers(&input_layers)?
    };
    // This experiment of Terragrunt sets inputs too.
    if let Some(block) = Map::get(&settings, Key::new("variables")) {
        inputs.unknown_rest.get_or_insert_with(|| block.clone());
    }
    let mut config = Config { locals, inputs, settings, ..Config::default() };
    for layer in input_layers {
        config.layers.push((Arc::clone(&file.source), layer.known));
    }
    if let Some(source) = config.source()
        && !source.is_known()
    {
        config.possible_sources = possible_sources(frame);
    }
    Ok(config)
}

/// Returns a pattern for each branch of the `source` that may be local.
fn possible_sources(frame: &Frame) -> Vec<String> {
    let mut patterns = Vec::new();
    for block in &frame.file.settings.blocks {
        for branch in &block.path_branches {
            // Only a remote source has a query.
            let is_remote = branch.expression.source_at(&[]).contains("?ref=");
            if !is_remote {
                patterns.extend(frame.pattern(branch));
            }
        }
    }
    patterns
}

impl Config {
    /// Merges another file under this one, which keeps its locals.
    pub(super) fn merge_over(
        &mut self,
        lower: Self,
        strategy: Strategy,
        session: &Session,
    ) -> Result<(), Diagnostics> {
        if self.source().is_none() {
            self.possible_sources = lower.possible_sources;
        }
        let mut merger = Merger { strategy, traces: &mut session.notes().traces };
        self.inputs = merger.inputs(&lower.inputs, &self.inputs)?;
        self.settings = merger.settings(&lower.settings, &self.settings)?;
        self.layers.splice(..0, lower.layers);
        Ok(())
    }

    /// Returns the `source` in the `terraform` block.
    pub(super) fn source(&self) -> Option<&Value> {
        self.in_terraform_block("source")
    }

    /// Lists the labeled blocks of one type in the `terraform` block.
    pub(super) fn terraform_blocks<'c>(
        &'c self,
        kind: &str,
    ) -> impl Iterator<Item = &'c Value> + use<'c> {
        entries_of(self.in_terraform_block(kind)).iter().map(|entry| &entry.value)
    }

    pub(super) fn in_terraform_block(&self, name: &str) -> Option<&Value> {
        self.settings.get(Key::new("terraform"))?.member(name)
    }

    /// Returns the object that another file gets through `include` or `read_terragrunt_config`.
    pub(super) fn to_value(&self, session: &Session) -> Value {
        let inputs = self.inputs.to_value(&mut session.notes().traces);
        let added = [
            (Key::new("locals"), Value::object(self.locals.clone())),
            (Key::new("inputs"), inputs),
            (Key::new("dependency"), dependency::variable(session, &self.settings)),
        ];
        Value::object(cloned_entries(&self.settings).chain(added).collect::<Map>())
    }
}
