//! Gives each part of the result of an expression its origin, and each unknown part its [trace](crate::traces).
//!
//! A part that only passes through keeps both. So in `inputs = merge(local.stage.locals, local.zone.locals)`,
//! each input still leads to the file that sets it.

use std::sync::{Arc, OnceLock};

use strata_diagnostics::Span;
use strata_value::{Key, Kind, Map, Origin, Step, Value};

use super::code::{AttributeCode, READ_CONFIG};
use crate::expression::Code;
use crate::links::part_of;
use crate::located::origin;
use crate::traces::{Trace, Traces};
use crate::{Cause, Source, digest};

/// Something that a function has done while an expression was evaluated.
#[derive(Clone)]
pub(super) enum FunctionEvent {
    /// A function has read something with this digest.
    Read(u64),
    /// A function has read a data file.
    Data(Arc<DataFile>),
    /// The function with this name has returned an unknown value.
    Unknown(&'static str),
    /// `get_env` has returned an unknown value for the variable with this name.
    Unset(String),
}

/// The contents of a data file, which all units share.
pub(super) struct DataFile {
    /// The value, whose parts have origins.
    pub written: Value,
    /// The first result that has equaled all of it.
    ///
    /// Most units get this very value from `yamldecode`, and comparing a value with itself visits no part.
    decoded: OnceLock<Value>,
}

impl DataFile {
    pub(super) fn new(written: Value) -> Arc<Self> {
        Arc::new(Self { written, decoded: OnceLock::new() })
    }

    /// Returns the part at `path` with its origins, if it equals `value`.
    fn part_equal_to(&self, value: &Value, path: &[Step]) -> Option<Value> {
        let (part, steps_taken) = part_of(&self.written, path);
        if steps_taken > 0 {
            return (part == *value).then_some(part);
        }
        if self.decoded.get().unwrap_or(&part) != value {
            return None;
        }
        self.decoded.get_or_init(|| value.clone());
        Some(part)
    }
}

/// Adds origins and traces to the result of one expression.
pub(super) struct Tracer<'t> {
    pub traces: &'t mut Traces,
    pub code: &'t AttributeCode,
    /// The variables that the expression can use.
    pub variables: &'t Map,
    /// The events of this evaluation.
    pub events: &'t [FunctionEvent],
}

impl Tracer<'_> {
    /// Returns `value`, which is the part of the result at `path`, with origins and traces.
    ///
    /// The limit on the depth of values bounds the recursion.
    pub(super) fn traced(&mut self, value: &Value, path: &mut Vec<Step>) -> Value {
        if !value.contains_unknown() {
            if value.origin() != Origin::NONE {
                return value.clone();
            }
            if let Some(written) = self.find_in_data_files(value, path) {
                return written;
            }
        }
        let (plain, marks) = value.unmark();
        let rebuilt = match plain.kind() {
            Kind::Tuple(elements) => Value::tuple(self.traced_elements(elements, path)),
            Kind::List(elements) if !elements.is_empty() => {
                Value::list(self.traced_elements(elements, path))
            }
            Kind::Object(members) => Value::object(self.traced_members(members, path)),
            Kind::Map(members) if !members.is_empty() => {
                Value::map(self.traced_members(members, path))
            }
            _ if plain.contains_unknown() => return self.traced_unknown(value, path),
            _ => plain.clone(),
        };
        rebuilt.marked(marks).at(value.origin().or(origin(self.code.expression.span_at(path))))
    }

    fn traced_elements(&mut self, elements: &[Value], path: &mut Vec<Step>) -> Vec<Value> {
        let mut traced = Vec::with_capacity(elements.len());
        for (index, element) in elements.iter().enumerate() {
            traced.push(self.traced_child(element, index.into(), path));
        }
        traced
    }

    fn traced_members(&mut self, members: &Map, path: &mut Vec<Step>) -> Map {
        members.map_values(|_, entry| self.traced_child(&entry.value, Step::Key(entry.key), path))
    }

    fn traced_child(&mut self, child: &Value, step: Step, path: &mut Vec<Step>) -> Value {
        path.push(step);
        let traced = self.traced(child, path);
        path.pop();
        traced
    }

    /// Finds the result, or one of its direct members, in the last data file that has it. That copy
    /// has origins.
    fn find_in_data_files(&self, value: &Value, path: &[Step]) -> Option<Value> {
        if path.len() > 1 {
            return None;
        }
        for event in self.events.iter().rev() {
            let FunctionEvent::Data(data) = event else { continue };
            if let Some(written) = data.part_equal_to(value, path) {
                return Some(written);
            }
        }
        None
    }

    /// Gives a trace to an unknown value, or to a set with an unknown element.
    ///
    /// The trace covers the code at `path` and everything that this code reads.
    fn traced_unknown(&mut self, value: &Value, path: &[Step]) -> Value {
        let (plain, _) = value.unmark();
        let is_set = plain.is_known();
        let has_trace = !is_set && value.origin() != Origin::NONE;
        if has_trace && self.code.only_reads_config {
            return value.clone();
        }
        let expression = &self.code.expression;
        let text = expression.source_at(path);
        let span = expression.span_at(path);
        let mut trace = self.start_trace(expression.code_at(path), span);
        for (reference, rest) in expression.references_at(path) {
            let Some(root) = self.variables.get(reference.root) else { continue };
            let steps = [&reference.steps[..], rest].concat();
            let (part, steps_taken) = part_of(root, &steps);
            let is_only_reference = expression.source_of(reference) == text && !text.contains('[');
            // A value that only passes through keeps its trace.
            if has_trace && is_only_reference && steps_taken == steps.len() {
                return value.clone();
            }
            let mut read = self.traces.of(&part);
            if reference.root == Key::new("dependency") && part.contains_unknown() {
                read.causes = vec![Cause::of_reference(Source::Name, reference)];
            }
            trace.add(read);
        }
        // The number of elements of a set is unknown if one of them is.
        let unknown =
            if is_set { Value::dynamic().marked(value.all_marks()) } else { value.clone() };
        self.traces.attach(unknown, origin(span), trace)
    }

    /// Starts a trace from some code, and from the events that this code may have caused.
    fn start_trace(&self, code: &Code, span: Span) -> Trace {
        let text = &*code.text;
        let mut trace = Trace { identity: code.digest, causes: Vec::new() };
        let may_read = text.contains("file") || text.contains(READ_CONFIG);
        for event in self.events {
            let (source, address) = match event {
                FunctionEvent::Read(digest) if may_read => {
                    trace.identity = digest::of((trace.identity, digest));
                    continue;
                }
                FunctionEvent::Unknown(name) if text.contains(name) => {
                    (Source::Name, format!("{name}()"))
                }
                FunctionEvent::Unset(name) if text.contains(name) => {
                    (Source::Variable, format!("${name}"))
                }
                _ => continue,
            };
            if trace.causes.iter().all(|cause| cause.address != address) {
                trace.causes.push(Cause { source, address, span });
            }
        }
        trace
    }
}
