//! Reads the `dependency` blocks of a unit, each of which names another unit by its `config_path`.
//!
//! Only the state of the other unit has its outputs, so they are unknown. The exception is a *mocked*
//! dependency: one that is disabled or sets `skip_outputs`. Its outputs are its `mock_outputs`.

use strata_files::path::file_name;
use strata_value::{Entry, Key, Map, Value};

use super::frame::Frame;
use super::merge::span_of;
use super::session::Session;
use super::{UNIT_FILE, bool_member, cloned_entries, entries_of, resolved, string_member};
use crate::boundary::{Fallback, OutputRead, OutputSource};
use crate::configuration::object;
use crate::traces::Trace;
use crate::{Cause, Source};

/// The only member of an expanded block, which has its instances by their keys.
pub(super) const INSTANCES: &str = "instances";

/// An evaluated `dependency` block, or one instance of it.
pub(super) struct DependencyBlock<'s> {
    name: Key,
    instance: Option<Key>,
    pub block: &'s Value,
    /// The `config_path`, made absolute. It may also name a file, unless that is `terragrunt.hcl`.
    pub directory: String,
}

impl DependencyBlock<'_> {
    /// Returns the path of the other unit's file.
    pub(super) fn into_unit_file(self) -> String {
        let last_name = file_name(&self.directory);
        if last_name.contains(".hcl") {
            self.directory
        } else {
            resolved(&self.directory, UNIT_FILE)
        }
    }
}

/// Lists the dependencies that are enabled and have a known path. A relative path starts at `start`.
pub(super) fn enabled<'s>(settings: &'s Map, start: &str) -> Vec<DependencyBlock<'s>> {
    let mut dependencies = Vec::new();
    for entry in entries_of(settings.get(Key::new("dependency"))) {
        for (instance, block) in instances_of(&entry.value) {
            if !is_disabled(block)
                && let Some(path) = string_member(block, "config_path")
            {
                let directory = directory_of(start, path);
                dependencies.push(DependencyBlock { name: entry.key, instance, block, directory });
            }
        }
    }
    dependencies
}

/// Lists the known instances of a block with their keys. One without `expansion` is its own instance.
pub(super) fn instances_of(block: &Value) -> Vec<(Option<Key>, &Value)> {
    match block.member(INSTANCES) {
        Some(all) => entries_of(Some(all)).iter().map(|it| (Some(it.key), &it.value)).collect(),
        None => vec![(None, block)],
    }
}

/// Lists the known paths of the `dependencies` block, which orders units without reading their outputs.
pub(super) fn only_ordering<'s>(settings: &'s Map, start: &str) -> Vec<DependencyBlock<'s>> {
    let name = Key::new("dependencies");
    let Some(block) = settings.get(name) else { return Vec::new() };
    let Some(paths) = block.member("paths").and_then(Value::as_seq) else { return Vec::new() };
    let mut dependencies = Vec::new();
    for path in paths.iter().filter_map(Value::as_str) {
        let directory = directory_of(start, path);
        dependencies.push(DependencyBlock { name, instance: None, block, directory });
    }
    dependencies
}

/// Resolves the path of a unit, which may name either its directory or its file.
fn directory_of(start: &str, path: &str) -> String {
    let absolute = resolved(start, path);
    absolute.trim_suffix("/terragrunt.hcl").to_owned()
}

/// Lists the dependencies whose real outputs are used.
pub(super) fn unmocked<'s>(settings: &'s Map, start: &str) -> Vec<DependencyBlock<'s>> {
    let mut dependencies = enabled(settings, start);
    dependencies.retain(|dependency| !is_mocked(dependency.block));
    dependencies
}

/// Returns the value of the variable `dependency`.
pub(super) fn variable(session: &Session, settings: &Map) -> Value {
    let Some(blocks) = settings.get(Key::new("dependency")).and_then(Value::as_map) else {
        return Value::object(Map::default());
    };
    Value::object(blocks.map_values(|_, entry| {
        let name = entry.key.to_string();
        let Some(all) = entry.value.member(INSTANCES) else {
            return with_outputs(session, &name, &entry.value);
        };
        let Some(instances) = all.as_map() else { return all.clone() };
        let of_instance =
            |it: &Entry| with_outputs(session, &format!("{name}.{}", it.key), &it.value);
        Value::object(instances.map_values(|_, instance| of_instance(instance)))
    }))
}

/// Returns the attributes of a block, with the `outputs` and the `inputs` of the other unit.
fn with_outputs(session: &Session, name: &str, block: &Value) -> Value {
    let traces = &mut session.notes().traces;
    let address = format!("dependency.{name}.outputs");
    let cause = Cause { source: Source::Name, address, span: span_of(block) };
    // Mocks apply only while the other unit has no outputs, so the path alone identifies the outputs.
    // But a setting that is unknown may turn the mocks on, and then the whole block matters.
    let identifying = match block.member("config_path") {
        Some(path) if !block.contains_unknown() => path,
        _ => block,
    };
    let trace = Trace { causes: vec![cause], ..traces.of(identifying) };
    let unknown = traces.attach(Value::dynamic(), block.origin(), trace);
    let outputs = if is_mocked(block) {
        block.member("mock_outputs").cloned().unwrap_or_else(|| object([]))
    } else {
        unknown.clone()
    };
    let added = [(Key::new("outputs"), outputs), (Key::new("inputs"), unknown)];
    Value::object(cloned_entries(entries_of(Some(block))).chain(added).collect::<Map>())
}

/// Notes the outputs of other units that the file of a frame reads.
pub(super) fn note_outputs(frame: &Frame, blocks: &Map, start: &str) {
    for DependencyBlock { block, directory, .. } in enabled(blocks, start) {
        if block.member("enabled").is_some_and(|flag| !flag.is_known()) {
            frame.session.notes().footprint.optional_dependencies.insert(directory);
        }
    }
    let dependencies = unmocked(blocks, start);
    for reference in frame.file.references() {
        if reference.root != Key::new("dependency") {
            continue;
        }
        // A full reference is `dependency.NAME.outputs.OUTPUT`. A part that is missing may be any.
        let name = reference.name(0);
        for dependency in &dependencies {
            // The key of an instance comes after the name.
            let keys = usize::from(dependency.instance.is_some());
            let key = reference.steps.get(1).map(|step| Key::new(&step.to_string()));
            let is_other = dependency.instance.zip(key).is_some_and(|(own, key)| own != key);
            let is_output = reference.name(1 + keys) == Some(Key::new("outputs"));
            let output = if is_output { reference.name(2 + keys) } else { None };
            if name.is_none() || name == Some(dependency.name) && !is_other {
                let read = (dependency.directory.clone(), output.as_ref().map(Key::to_string));
                let footprint = &mut frame.session.notes().footprint;
                footprint.outputs.insert(read);
                if let Some(output) = output {
                    footprint.named_reads.push(OutputRead {
                        address: format!("dependency.{}", dependency.name),
                        source: OutputSource::Unit(dependency.directory.clone()),
                        name: Some(output.to_string()),
                        span: reference.span,
                        fallback: fallback_for(dependency.block, output),
                    });
                }
            }
        }
    }
}

/// Says when the mocks of a block stand in for a missing output in `terragrunt apply`.
fn fallback_for(block: &Value, output: Key) -> Fallback {
    if block.contains_unknown() {
        return Fallback::Always;
    }
    let is_mocked = entries_of(block.member("mock_outputs")).iter().any(|mock| mock.key == output);
    let is_for_apply =
        match block.member("mock_outputs_allowed_terraform_commands").and_then(Value::as_seq) {
            Some(commands) => {
                commands.is_empty()
                    || commands.iter().any(|command| command.as_str() == Some("apply"))
            }
            None => true,
        };
    let is_merged = match string_member(block, "mock_outputs_merge_strategy_with_state") {
        Some(strategy) => strategy != "no_merge",
        None => bool_member(block, "mock_outputs_merge_with_state") == Some(true),
    };
    if !is_mocked || !is_for_apply {
        Fallback::Never
    } else if is_merged {
        Fallback::Always
    } else {
        Fallback::WithoutOutputs
    }
}

fn is_disabled(block: &Value) -> bool {
    bool_member(block, "enabled") == Some(false)
}

fn is_mocked(block: &Value) -> bool {
    is_disabled(block) || bool_member(block, "skip_outputs") == Some(true)
}
