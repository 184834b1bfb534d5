//! Resolves a document for a host.

use std::sync::OnceLock;

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_expr::ExprError;
use strata_merge::{Decision, DecisionLog, Fold, Lists, Log, NoLog, Strategy};
use strata_value::{Entry, Key, Map, Origin, Step, Value};

use super::explain::{OrderEntry, Outcome, Trace};
use super::fact_names::{FactNames, Use};
use super::hierarchy::{Hierarchy, Level, Merge};
use super::lint::{Linter, misspelled_hierarchy};
use super::read::{self, Parsed};
use super::rules::{self, Rules};
use super::{hierarchy_error, slips};
use crate::environment::{Environment, Scope};
use crate::interpolate::{Expansion, ExpansionError};
use crate::message::Locator;

/// A document, read once and resolved for any number of hosts.
#[derive(Debug)]
pub struct Document {
    root: Map,
    data_key: Key,
    /// `None` unless the data key holds a map.
    data: Option<Section>,
    pub(super) hierarchy: Hierarchy,
    overrides: HashMap<Key, Section>,
    rules: Rules,
    /// Warnings and [`slips`].
    findings: Diagnostics,
    /// The same, with each slip as a warning.
    warnings: Diagnostics,
    locator: Locator,
}

impl Document {
    /// The default name of the data section.
    pub const DATA_KEY: &'static str = "data";

    /// Reads a document as JSON if it starts with `{` or `[`, and as YAML otherwise.
    ///
    /// Fails if the structure is invalid. Comments may declare [`Rules`].
    pub fn read(file: &SourceFile, data_key: &str) -> Result<Self, Diagnostics> {
        let Parsed { root, comments, mut findings } = read::read(file)?;
        let data_key = Key::new(data_key);
        let rules = rules::read(&root, data_key, &comments, file);
        findings.extend(rules.findings.iter().cloned());
        let root = root.as_map().cloned().unwrap_or_default();
        let hierarchy = Hierarchy::read(&root, &mut findings)?;
        let overrides = overrides(&root)?;
        let data = root.get(data_key).filter(|data| data.as_map().is_some());
        let data = data.cloned().map(Section::new);
        let locator = Locator::of(file);
        let data_name = data_key.as_str().unwrap_or(Self::DATA_KEY);
        let linter =
            Linter { root: &root, data_key: data_name, hierarchy: &hierarchy, locator: &locator };
        findings.extend(linter.findings());
        let warnings = slips::as_warnings(&findings);
        Ok(Self { root, data_key, data, hierarchy, overrides, rules, findings, warnings, locator })
    }

    /// Returns all sections, unrendered.
    pub fn root(&self) -> &Map {
        &self.root
    }

    /// Lists the entries of `hierarchy.order`.
    pub fn order(&self) -> Vec<OrderEntry> {
        self.hierarchy.order.iter().map(Level::outline).collect()
    }

    /// Returns where the document says `merge: deep`. `None` if only the first matching section applies.
    pub fn deep_merge(&self) -> Option<Origin> {
        (self.hierarchy.merge == Merge::Deep).then_some(self.hierarchy.merge_origin)
    }

    /// Returns the rules declared in comments.
    pub fn rules(&self) -> &Rules {
        &self.rules
    }

    /// Returns warnings about likely errors, such as misspelled keys or rules.
    pub fn warnings(&self) -> &Diagnostics {
        &self.warnings
    }

    /// Fails if CCM would ignore a part of the document that somebody meant to apply. Adds the other warnings.
    pub fn refuse_slips(&self, warnings: &mut Diagnostics) -> Result<(), Diagnostics> {
        slips::refuse(&self.findings, warnings)
    }

    /// Fails if a host would miss its sections, because `hierarchy` or a fact in its `order` is misspelled.
    pub fn refuse_misspelled_levels(&self, names: FactNames<'_>) -> Result<(), Diagnostics> {
        let mut errors = Diagnostics::new();
        errors.extend(misspelled_hierarchy(&self.root));
        for level in &self.hierarchy.order {
            let written = &Value::text(&level.text).at(level.origin);
            errors
                .extend(names.check(&[Use { written, reads: level.fact_reads() }], &self.locator));
        }
        if errors.is_empty() { Ok(()) } else { Err(errors) }
    }

    pub(crate) fn add_findings(&mut self, findings: Vec<Diagnostic>) {
        self.findings.extend(findings);
        self.warnings = slips::as_warnings(&self.findings);
    }

    /// Returns the data and each section of `overrides`, as written.
    pub(crate) fn sections(&self) -> Vec<Value> {
        let overrides = self.root.get(Key::new("overrides")).and_then(Value::as_map);
        let overrides = overrides.into_iter().flatten().map(|entry| &entry.value);
        self.data.iter().map(|section| &section.value).chain(overrides).cloned().collect()
    }

    /// Returns the merged data for a host, as a map. Does not check the [`Rules`].
    ///
    /// Expressions can use only the facts and `lookup`.
    pub fn resolve(&self, environment: &Environment<'_>) -> Result<Value, Diagnostics> {
        self.resolution(environment, &mut NoLog, None)
    }

    /// Like [`Document::resolve`], but also returns a trace, even on failure.
    pub fn explain(&self, environment: &Environment<'_>) -> (Result<Value, Diagnostics>, Trace) {
        let mut decisions = DecisionLog::new();
        let mut trace = Trace::default();
        if let Some(section) = &self.data {
            trace.add_layer(self.data_key.to_string(), &section.value);
        }
        let result = self.resolution(environment, &mut decisions, Some(&mut trace));
        trace.decisions = decisions;
        (result, trace)
    }

    fn resolution(
        &self,
        environment: &Environment<'_>,
        log: &mut impl Log,
        mut trace: Option<&mut Trace>,
    ) -> Result<Value, Diagnostics> {
        let mut layers = vec![match &self.data {
            Some(section) => self.expand(section, environment)?,
            None => Value::map(Map::default()),
        }];
        // A level without its fact is skipped, so every command selects the same sections.
        let for_levels = environment.lenient_in(environment.world);
        for level in &self.hierarchy.order {
            let mut record = |name: Option<&Value>, outcome: Outcome| {
                if let Some(trace) = &mut trace {
                    trace.levels.push(level.report(name, outcome));
                }
            };
            if self.hierarchy.merge == Merge::First && layers.len() > 1 {
                record(None, Outcome::Behind);
                continue;
            }
            let name = level.name(&for_levels);
            let Some(name) = name.map_err(|error| self.level_error(level, &error))? else {
                record(None, Outcome::Empty);
                continue;
            };
            // A secret name still selects a section, but the trace omits it.
            let key = name.reveal(name.marks()).as_str().and_then(Key::known);
            if key == Some(self.data_key) && self.data.is_some() {
                record(Some(&name), Outcome::Base);
                continue;
            }
            let Some(section) = key.and_then(|key| self.overrides.get(&key)) else {
                record(Some(&name), Outcome::NoSection);
                continue;
            };
            layers.push(self.expand(section, environment)?);
            if let Merge::Unknown(mode) = &self.hierarchy.merge {
                return Err(self.unknown_mode(mode).into());
            }
            record(Some(&name), Outcome::Applied(section.value.origin()));
            if let Some(trace) = &mut trace {
                trace.add_layer(name.as_str().unwrap_or(&level.text).to_owned(), &section.value);
            }
        }
        match (&self.hierarchy.merge, &layers[..]) {
            (Merge::First, [base, first]) => Ok(replace_keys(base, first, log)),
            _ => merge_layers(&layers, log),
        }
    }

    fn expand(
        &self,
        section: &Section,
        environment: &Environment<'_>,
    ) -> Result<Value, Diagnostics> {
        section.expand(environment).map_err(|error| self.value_error(section, &error))
    }

    fn value_error(&self, section: &Section, error: &ExpansionError) -> Diagnostics {
        let text = error.path.get(&section.value).and_then(Value::as_str);
        let range = &error.error.range;

        error.diagnostic(self.locator.within(error.origin, text.unwrap_or_default(), range)).into()
    }

    fn level_error(&self, level: &Level, error: &ExprError) -> Diagnostics {
        error.diagnostic(self.locator.within(level.origin, &level.text, &error.range)).into()
    }

    fn unknown_mode(&self, mode: &str) -> Diagnostic {
        hierarchy_error(format!("unknown merge mode `{mode}`"), self.hierarchy.merge_origin)
            .hint("write `merge: first` or `merge: deep`")
    }
}

/// Deep-merges `over` onto `base`. Maps merge, lists concatenate, and other values are replaced.
pub fn put_over(base: &Value, over: &Value, log: &mut impl Log) -> Result<Value, Diagnostics> {
    merge_layers(&[base.clone(), over.clone()], log)
}

/// Like [`put_over`] for any number of layers, lowest priority first.
fn merge_layers(layers: &[Value], log: &mut impl Log) -> Result<Value, Diagnostics> {
    let strategy = Strategy::Overlay(Lists::Append);
    let mut fold = Fold::new(&strategy, layers.len(), log);
    let added = layers.iter().try_for_each(|layer| fold.add_above(layer));
    match added.and_then(|()| fold.finish()) {
        Ok(merged) => Ok(merged.unwrap_or(Value::NULL)),
        Err(failure) => Err(failure.diagnostic().into()),
    }
}

/// A shallow merge: top-level keys in `over` replace those in `base`.
fn replace_keys(base: &Value, over: &Value, log: &mut impl Log) -> Value {
    let (Some(base_map), Some(over_map)) = (base.as_map(), over.as_map()) else {
        return over.clone();
    };
    let mut changes = Vec::new();
    let mut appended: Vec<Entry> = Vec::new();
    for entry in over_map {
        let Some(at) = base_map.position(entry.key) else {
            appended.push(entry.clone());
            continue;
        };
        let (kept, lost) = (entry.value.origin(), base_map.entries()[at].value.origin());
        log.decide(&[Step::Key(entry.key)], Decision::Shadowed { kept, lost });
        changes.push((at, entry.value.clone()));
    }
    Value::map(base_map.with_changes(changes, appended)).at(base.origin())
}

fn overrides(root: &Map) -> Result<HashMap<Key, Section>, Diagnostics> {
    // An empty `overrides:` is common in an unfinished document, so accept it. CCM crashes.
    let entry = root.entry(Key::new("overrides")).filter(|entry| !entry.value.is_null());
    let Some(entry) = entry else { return Ok(HashMap::new()) };
    let Some(sections) = entry.value.as_map() else {
        let found = entry.value.kind_phrase();
        let message = format!("`overrides` must be a map, found {found}");
        return Err(hierarchy_error(message, entry.key_origin)
            .hint("add a section for each entry of `hierarchy.order`, or remove `overrides`")
            .into());
    };
    let maps = sections.iter().filter(|entry| entry.value.as_map().is_some());
    // Traces point at the section's name.
    let section = |entry: &Entry| Section::new(entry.value.clone().at(entry.key_origin));
    Ok(maps.map(|entry| (entry.key, section(entry))).collect())
}

/// The data, or a section of the overrides.
#[derive(Debug)]
struct Section {
    value: Value,
    /// Compiled on first use, so that errors in unselected sections are ignored.
    expansion: OnceLock<Result<Expansion, ExpansionError>>,
}

impl Section {
    fn new(value: Value) -> Self {
        Self { value, expansion: OnceLock::new() }
    }

    fn expand(&self, environment: &Environment<'_>) -> Result<Value, ExpansionError> {
        let compile = || Expansion::compile(self.value.clone(), Scope::Resolution);
        match self.expansion.get_or_init(compile) {
            Ok(expansion) => expansion.expand(environment),
            Err(error) => Err(error.clone()),
        }
    }
}
