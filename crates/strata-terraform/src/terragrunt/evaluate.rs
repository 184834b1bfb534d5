//! Evaluates a file of Terragrunt with its includes (Terragrunt, "Configuration parsing order").
//!
//! 1. The paths of the includes, which can use no variable.
//! 2. The locals of each include, and then those of the file, which can use an include that is exposed.
//! 3. The `dependency` blocks of all, merged. Every file sees all of them.
//! 4. All else in each include, and then in the file. The results merge from the last include to the first.

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile};
use strata_files::path;
use strata_value::{Key, Map, Value};

use super::file::{Block, error};
use super::frame::Frame;
use super::functions::Place;
use super::merge::{Members, Merger, Strategy, span_of};
use super::session::Session;
use super::{member, resolved, text_at};
use crate::configuration::object;
use crate::traces::Trace;
use crate::{Cause, Source};

/// The result of a file.
#[derive(Clone, Debug, Default)]
pub(super) struct Config {
    pub locals: Map,
    pub inputs: Members,
    /// What the inputs were merged from, the lowest first, each with the file that has `inputs`.
    pub layers: Vec<(Arc<SourceFile>, Map)>,
    /// All other attributes and blocks.
    pub settings: Map,
    /// If `source` is unknown, the local ones that it may be, and some others.
    pub sources: Vec<String>,
    /// Whether the path of an include is unknown.
    pub lacks_include: bool,
}

struct Include {
    name: String,
    path: Value,
    /// `None` if the path is unknown.
    frame: Option<Frame>,
    is_exposed: bool,
    /// `None` for `no_merge`.
    strategy: Option<Strategy>,
    config: Config,
}

pub(super) fn config(session: &Arc<Session>, path: &str) -> Result<Config, Diagnostics> {
    let directory = path::parent(path);
    let mut own = Frame::new(path, place(session, directory, Vec::new()))?;
    let file = Arc::clone(&own.file);
    let includes = file.includes.iter().map(|it| Include::open(it, &own, directory));
    let mut includes = includes.collect::<Result<Vec<_>, _>>()?;
    own.set_includes(includes.iter().map(Include::name_and_directory).collect());
    own.define("include", exposed(session, &includes));
    let locals = own.locals()?;

    let mut blocks = own.blocks(&file.dependencies)?;
    for Include { frame, strategy, .. } in includes.iter().rev() {
        if let (Some(frame), Some(strategy)) = (frame, *strategy) {
            let lower = frame.blocks(&frame.file.dependencies)?;
            let traces = &mut session.notes().traces;
            blocks = Merger { strategy, traces }.settings(&lower, &blocks)?;
        }
    }
    let lacks_include = includes.iter().any(|it| it.frame.is_none());
    let dependency = if lacks_include { Value::dynamic() } else { dependencies(session, &blocks) };
    for Include { frame, config, strategy, .. } in &mut includes {
        let Some(frame) = frame else { continue };
        // One that is not merged keeps the dependencies that it has declared for itself.
        if strategy.is_some() {
            frame.define("dependency", dependency.clone());
            *config = rest_of(frame, config.locals.clone())?;
        }
        note_outputs(frame, &blocks, directory);
    }
    own.define("include", exposed(session, &includes));
    own.define("dependency", dependency);
    note_outputs(&own, &blocks, directory);

    let mut config = rest_of(&own, locals.as_map().cloned().unwrap_or_default())?;
    for include in includes.into_iter().rev() {
        include.merge_into(&mut config, session)?;
    }
    Ok(Config { lacks_include, ..config })
}

/// Returns the result of `read_terragrunt_config`.
pub(super) fn for_reader(session: &Arc<Session>, path: &str) -> Result<Value, Diagnostics> {
    let config = config(session, path)?;
    // The reader may take any output.
    for (_, directory) in awaited(&config.settings, path::parent(path)) {
        session.notes().footprint.outputs.insert((directory, None));
    }
    Ok(config.to_value(session))
}

/// Lists the names and the directories of the dependencies whose real outputs count.
pub(super) fn awaited(settings: &Map, start: &str) -> Vec<(Key, String)> {
    let real = dependency_paths(settings, start).into_iter().filter(|(_, it, _)| !is_mocked(it));
    real.map(|(name, _, directory)| (name, directory)).collect()
}

/// Lists the name, the block and the directory of each dependency that is enabled.
pub(super) fn dependency_paths<'s>(
    settings: &'s Map,
    start: &str,
) -> Vec<(Key, &'s Value, String)> {
    let blocks = settings.get(Key::new("dependency")).and_then(Value::as_map);
    let mut all = Vec::new();
    for entry in blocks.into_iter().flatten().filter(|it| !is_disabled(&it.value)) {
        let path = text_at(&entry.value, "config_path").map(|it| resolved(start, it));
        all.extend(path.map(|it| (entry.key, &entry.value, it)));
    }
    all
}

impl Config {
    pub(super) fn source(&self) -> Option<&Value> {
        member(self.settings.get(Key::new("terraform"))?, "source")
    }

    fn to_value(&self, session: &Session) -> Value {
        let inputs = self.inputs.to_value(&mut session.notes().traces);
        let own = [
            ("locals", Value::object(self.locals.clone())),
            ("inputs", inputs),
            ("dependency", dependencies(session, &self.settings)),
        ];
        let settings = self.settings.iter().map(|it| (it.key, it.value.clone()));
        Value::object(settings.chain(own.map(|(name, it)| (Key::new(name), it))).collect::<Map>())
    }
}

impl Include {
    fn open(block: &Block, unit: &Frame, directory: &str) -> Result<Self, Diagnostics> {
        let settings = Value::object(unit.body(&block.body)?);
        let invalid = |message: &str, hint: &str| error(message).at(block.span, "").hint(hint);
        let strategy = match text_at(&settings, "merge_strategy").unwrap_or("shallow") {
            "shallow" => Some(Strategy::Shallow),
            "deep" => Some(Strategy::Deep),
            "no_merge" => None,
            _ => {
                let hint = "write `shallow`, `deep` or `no_merge`";
                return Err(invalid("the `merge_strategy` is not valid", hint).into());
            }
        };
        let path = member(&settings, "path")
            .filter(|it| !it.is_known() || it.as_str().is_some())
            .ok_or_else(|| invalid("the include has no `path`", "name a file"))?;
        let mut include = Self {
            name: block.label.map(|it| it.to_string()).unwrap_or_default(),
            path: path.as_str().map_or(path.clone(), |it| Value::string(resolved(directory, it))),
            frame: None,
            is_exposed: member(&settings, "expose").and_then(Value::as_bool) == Some(true),
            strategy,
            config: Config::default(),
        };
        let Some(path) = include.path.as_str() else {
            block.branches.iter().for_each(|it| unit.may_evaluate(it));
            include.config.inputs.rest = Some(Value::dynamic().at(include.path.origin()));
            return Ok(include);
        };
        let place = place(&unit.session, directory, vec![include.name_and_directory()]);
        let mut frame = Frame::new(path, place)?;
        if frame.file.has_includes() {
            let hint = "includes do not nest; put both into the unit";
            return Err(invalid("the included file has an `include` itself", hint).into());
        }
        include.config.locals = frame.locals()?.as_map().cloned().unwrap_or_default();
        if include.is_exposed {
            let blocks = frame.blocks(&frame.file.dependencies)?;
            frame.define("dependency", dependencies(&unit.session, &blocks));
            note_outputs(&frame, &blocks, directory);
            match rest_of(&frame, include.config.locals.clone()) {
                Ok(config) => include.config = config,
                Err(errors) if strategy.is_none() => return Err(errors),
                // It may need a dependency of the unit. The last step reports what still fails with these.
                Err(_) => {}
            }
        }
        include.frame = Some(frame);
        Ok(include)
    }

    fn name_and_directory(&self) -> (String, Option<String>) {
        (self.name.clone(), self.path.as_str().map(|it| path::parent(it).to_owned()))
    }

    fn merge_into(self, upper: &mut Config, session: &Session) -> Result<(), Diagnostics> {
        let Some(strategy) = self.strategy else { return Ok(()) };
        if upper.source().is_none() {
            upper.sources = self.config.sources;
        }
        let mut merger = Merger { strategy, traces: &mut session.notes().traces };
        upper.inputs = merger.inputs(&self.config.inputs, &upper.inputs)?;
        upper.settings = merger.settings(&self.config.settings, &upper.settings)?;
        upper.layers.splice(..0, self.config.layers);
        Ok(())
    }
}

fn place(
    session: &Arc<Session>,
    directory: &str,
    includes: Vec<(String, Option<String>)>,
) -> Place {
    Place { session: Arc::clone(session), directory: directory.to_owned(), includes }
}

/// Evaluates all of a file that comes after its locals.
fn rest_of(frame: &Frame, locals: Map) -> Result<Config, Diagnostics> {
    let file = &frame.file;
    let layers = frame.inputs()?;
    let parts = [frame.body(&file.settings)?, frame.blocks(&file.dependencies)?];
    let settings = parts.iter().flatten().map(|it| (it.key, it.value.clone())).collect();
    let inputs = {
        let traces = &mut frame.session.notes().traces;
        Merger { strategy: Strategy::Shallow, traces }.all(&layers)?
    };
    let layers = layers.into_iter().map(|it| (Arc::clone(&file.source), it.known)).collect();
    let mut config = Config { locals, inputs, layers, settings, ..Config::default() };
    if config.source().is_some_and(|it| !it.is_known()) {
        let branches = file.settings.blocks.iter().flat_map(|it| &it.branches);
        // Only a remote source has a query.
        let branches = branches.filter(|it| !it.expression.source_at(&[]).contains("?ref="));
        config.sources = branches.filter_map(|it| frame.pattern(it)).collect();
    }
    Ok(config)
}

/// Returns the variable `include`. A single include without a name is that itself.
fn exposed(session: &Session, includes: &[Include]) -> Value {
    let value = |it: &Include| match it.frame {
        Some(_) => it.config.to_value(session),
        None => Value::dynamic().at(it.path.origin()),
    };
    match includes {
        [only] if only.name.is_empty() && only.is_exposed => value(only),
        _ => object(includes.iter().filter(|it| it.is_exposed).map(|it| (&*it.name, value(it)))),
    }
}

/// Returns the variable `dependency`.
fn dependencies(session: &Session, settings: &Map) -> Value {
    let blocks = settings.get(Key::new("dependency")).and_then(Value::as_map);
    let with_outputs = |entry: &strata_value::Entry| {
        let block = &entry.value;
        let traces = &mut session.notes().traces;
        let address = format!("dependency.{}.outputs", entry.key);
        let cause = Cause { source: Source::Name, address, span: span_of(block) };
        // Mocks count only while the other unit has no outputs, or if a setting that is unknown says so.
        let path = member(block, "config_path").filter(|_| !block.contains_unknown());
        let trace = Trace { causes: vec![cause], ..traces.of(path.unwrap_or(block)) };
        let unknown = traces.attach(Value::dynamic(), block.origin(), trace);
        let mocks = || member(block, "mock_outputs").cloned().unwrap_or_else(|| object([]));
        let outputs = if is_mocked(block) { mocks() } else { unknown.clone() };
        let own = block.as_map().into_iter().flatten().map(|it| (it.key, it.value.clone()));
        let more = [(Key::new("outputs"), outputs), (Key::new("inputs"), unknown)];
        Value::object(own.chain(more).collect::<Map>())
    };
    Value::object(blocks.map(|all| all.map_values(|_, it| with_outputs(it))).unwrap_or_default())
}

/// Notes the outputs of other units that a file reads.
fn note_outputs(frame: &Frame, blocks: &Map, start: &str) {
    let awaited = awaited(blocks, start);
    let references = frame.file.all_code().into_iter().flat_map(|it| &it.expression.references);
    for reference in references.filter(|it| it.root == Key::new("dependency")) {
        let output = reference.name(2).filter(|_| reference.name(1) == Some(Key::new("outputs")));
        for (name, directory) in &awaited {
            if reference.name(0).is_none_or(|it| it == *name) {
                let read = (directory.clone(), output.map(|it| it.to_string()));
                frame.session.notes().footprint.outputs.insert(read);
            }
        }
    }
}

fn is_disabled(block: &Value) -> bool {
    member(block, "enabled").and_then(Value::as_bool) == Some(false)
}

fn is_mocked(block: &Value) -> bool {
    is_disabled(block) || member(block, "skip_outputs").and_then(Value::as_bool) == Some(true)
}
