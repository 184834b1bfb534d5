//! Gives each part of the result of an expression its origin, and each unknown part its [trace](crate::traces).
//!
//! A part that only passes through keeps both. So in `inputs = merge(local.stage.locals, local.zone.locals)`,
//! each input still leads to the file that sets it.

use strata_diagnostics::Span;
use strata_value::{Key, Kind, Map, Origin, Step, Value};

use super::code::{Code, READ_CONFIG};
use crate::links::part_of;
use crate::located::origin;
use crate::traces::{Trace, Traces};
use crate::{Cause, Source, digest};

/// Something that a function has done.
#[derive(Clone)]
pub(super) enum Event {
    /// It has read something with this digest.
    Read(u64),
    /// It has read a file of data with this value, whose parts have origins.
    Data(Value),
    /// The function with this name has returned an unknown value.
    Unknown(&'static str),
    /// `get_env` has, for this variable.
    Unset(String),
}

pub(super) struct Tracer<'t> {
    pub traces: &'t mut Traces,
    pub code: &'t Code,
    /// The variables of the expression.
    pub names: &'t Map,
    pub events: &'t [Event],
}

impl Tracer<'_> {
    /// The limit on the depth of values bounds the recursion.
    pub(super) fn traced(&mut self, value: &Value, path: &mut Vec<Step>) -> Value {
        if !value.contains_unknown() {
            if value.origin() != Origin::NONE {
                return value.clone();
            }
            if let Some(written) = self.in_data(value, path) {
                return written;
            }
        }
        let (plain, marks) = value.unmark();
        let mut inner = |step: Step, value: &Value| {
            path.push(step);
            let value = self.traced(value, path);
            path.pop();
            value
        };
        let mut elements = |all: &[Value]| -> Vec<_> {
            all.iter().enumerate().map(|(at, it)| inner(at.into(), it)).collect()
        };
        let rebuilt = match plain.kind() {
            Kind::Tuple(all) => Value::tuple(elements(all)),
            Kind::List(all) if !all.is_empty() => Value::list(elements(all)),
            Kind::Object(all) => {
                Value::object(all.map_values(|_, it| inner(Step::Key(it.key), &it.value)))
            }
            Kind::Map(all) if !all.is_empty() => {
                Value::map(all.map_values(|_, it| inner(Step::Key(it.key), &it.value)))
            }
            _ if plain.contains_unknown() => return self.unknown(value, path),
            _ => plain.clone(),
        };
        rebuilt.marked(marks).at(value.origin().or(origin(self.code.expression.span_at(path))))
    }

    /// Finds the result, or one of its members, in the last file of data that has it.
    fn in_data(&self, value: &Value, path: &[Step]) -> Option<Value> {
        if path.len() > 1 {
            return None;
        }
        self.events.iter().rev().find_map(|event| {
            let Event::Data(data) = event else { return None };
            Some(part_of(data, path).0).filter(|it| it == value)
        })
    }

    fn unknown(&mut self, value: &Value, path: &[Step]) -> Value {
        let is_traced = !value.unmark().0.is_known() && value.origin() != Origin::NONE;
        if is_traced && self.code.passes_on {
            return value.clone();
        }
        let expression = &self.code.expression;
        let (text, span) = (expression.source_at(path), expression.span_at(path));
        let mut trace = self.of_events(text, span);
        for (reference, rest) in expression.references_at(path) {
            let Some(root) = self.names.get(reference.root) else { continue };
            let steps = [&reference.steps[..], rest].concat();
            let (part, taken) = part_of(root, &steps);
            let is_whole = expression.source_of(reference) == text && !text.contains('[');
            if is_traced && is_whole && taken == steps.len() {
                return value.clone();
            }
            let mut read = self.traces.of(&part);
            if reference.root == Key::new("dependency") && part.contains_unknown() {
                read.causes = vec![Cause::of_reference(Source::Name, reference)];
            }
            trace.add(read);
        }
        // The number of elements of a set is unknown if one of them is.
        let is_set = value.unmark().0.is_known();
        let unknown =
            if is_set { Value::dynamic().marked(value.all_marks()) } else { value.clone() };
        self.traces.attach(unknown, origin(span), trace)
    }

    /// Starts a trace with some code, and with the events that this may have caused.
    fn of_events(&self, text: &str, span: Span) -> Trace {
        let mut trace = Trace { identity: digest::of_code(text), causes: Vec::new() };
        let may_read = text.contains("file") || text.contains(READ_CONFIG);
        for event in self.events {
            let (source, address) = match event {
                Event::Read(digest) if may_read => {
                    trace.identity = digest::of((trace.identity, digest));
                    continue;
                }
                Event::Unknown(name) if text.contains(name) => (Source::Name, format!("{name}()")),
                Event::Unset(name) if text.contains(name) => (Source::Variable, format!("${name}")),
                _ => continue,
            };
            if trace.causes.iter().all(|it| it.address != address) {
                trace.causes.push(Cause { source, address, span });
            }
        }
        trace
    }
}
