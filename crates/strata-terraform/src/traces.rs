//! Remembers where the unknown values come from that a root module gets from outside.
//!
//! `dependency.net.outputs.id` and `dependency.net.outputs.arn` are both just unknown. To tell them apart, each such
//! value has a *trace* under its origin. Two revisions give it the same identity only if its code and all
//! that this reads are the same.

use std::collections::HashMap;

use strata_value::{Origin, Value};

use crate::unknown::described;
use crate::{Cause, digest, replace_unknown};

#[derive(Clone, Debug, Default)]
pub(crate) struct Trace {
    pub identity: u64,
    pub causes: Vec<Cause>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Traces(HashMap<Option<u32>, Trace>);

impl Trace {
    pub(crate) fn add(&mut self, other: Self) {
        self.identity = digest::of((self.identity, other.identity));
        for cause in other.causes {
            if self.causes.iter().all(|it| it.address != cause.address) {
                self.causes.push(cause);
            }
        }
    }
}

impl Traces {
    /// Digests the known parts of a value, and the traces of the others.
    pub(crate) fn of(&self, value: &Value) -> Trace {
        let mut trace = Trace { identity: digest::of_value(value), causes: Vec::new() };
        let mut pending = vec![value.clone()];
        while let Some(value) = pending.pop() {
            let plain = value.unmark().0;
            if !plain.is_known() {
                trace.add(self.0.get(&value.origin().address()).cloned().unwrap_or_default());
            } else if plain.contains_unknown() {
                pending.extend(plain.as_seq().into_iter().flatten().cloned());
                pending.extend(plain.as_map().into_iter().flatten().map(|it| it.value.clone()));
            }
        }
        trace
    }

    /// Like [`Self::of`], if each unknown part has come from outside as it is.
    pub(crate) fn of_passed_on(&self, value: &Value) -> Option<Trace> {
        let mut has_traces = true;
        replace_unknown(value, &mut |_, unknown| {
            let origin = unknown.origin().address();
            has_traces &= origin.is_some() && self.0.contains_key(&origin);
            unknown.clone()
        });
        has_traces.then(|| self.of(value))
    }

    pub(crate) fn with_placeholders(&self, value: &Value) -> Value {
        replace_unknown(value, &mut |_, unknown| {
            Value::string(described(&self.of(unknown).causes)).at(unknown.origin())
        })
    }

    /// Gives an unknown value an origin with a trace. Values with one origin share all their traces.
    pub(crate) fn attach(&mut self, unknown: Value, origin: Origin, trace: Trace) -> Value {
        self.0.entry(origin.address()).or_default().add(trace);
        unknown.at(origin)
    }

    /// Returns an unknown value that follows from some others. It has the origin of the first.
    pub(crate) fn joined(&mut self, values: &[&Value]) -> Value {
        let mut trace = Trace::default();
        let mut unknown = Value::dynamic();
        for value in values {
            trace.add(self.of(value));
            unknown = unknown.marked(value.all_marks());
        }
        self.attach(unknown, values.first().map_or(Origin::NONE, |it| it.origin()), trace)
    }
}
