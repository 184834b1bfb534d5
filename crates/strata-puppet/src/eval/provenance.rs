//! Where a computed value comes from.
//!
//! A value has room for one origin. So for an explanation, each step of a computation gets a record, and
//! the value's origin is an address at the far end that stands for it. `"${host}:${port}"` gets one
//! that names the string and the origins of both variables.

use std::ops::Range;

use hashbrown::HashSet;
use strata_diagnostics::Span;
use strata_value::{Key, Origin, Value};

/// Source files never reach this address, because an evaluation reads far less.
const FIRST_ADDRESS: u32 = 0xF000_0000;

/// One thing that a value was computed from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Cause {
    /// A place in code or in a template.
    Code(Origin),
    /// A value in the data, and the key by which it was looked up.
    Data(Key, Origin),
    /// The default of the parameter with this name.
    Default(Key, Origin),
    /// A variable of the host, such as `facts.os.family`.
    Host(Key),
}

#[derive(Default)]
pub(crate) struct Provenance {
    /// `None` if no explanation is wanted.
    steps: Option<Vec<(Cause, Range<u32>)>>,
    /// The inputs of all steps. Each step has a range of them.
    inputs: Vec<Origin>,
    /// Stands for the tests of `if` and `case` that have led to the running code.
    pub(super) guard: Origin,
}

impl Provenance {
    pub(super) fn new(explains: bool) -> Self {
        Self { steps: explains.then(Vec::new), inputs: Vec::new(), guard: Origin::NONE }
    }

    pub(super) fn reserve(&mut self, count: usize) {
        if let Some(steps) = &mut self.steps {
            steps.reserve(count);
            self.inputs.reserve(2 * count);
        }
    }

    /// The number of steps so far.
    pub(super) fn count(&self) -> usize {
        self.steps.as_ref().map_or(0, Vec::len)
    }

    pub(crate) const fn is_kept(&self) -> bool {
        self.steps.is_some()
    }

    /// Gives a result the origin of the expression that has computed it from some inputs.
    #[inline]
    pub(crate) fn computed(
        &mut self,
        value: Value,
        span: Span,
        inputs: impl IntoIterator<Item = Origin>,
    ) -> Value {
        let place = Origin::at(span.start);
        if !self.is_kept() {
            return value.at(place);
        }
        self.step(value.at(place), Cause::Code(place), inputs)
    }

    /// Adds a test to the guard.
    #[inline]
    pub(super) fn tested(&mut self, test: &Value, span: Span) {
        if self.is_kept() {
            self.guard = self.computed(Value::NULL, span, [test.origin(), self.guard]).origin();
        }
    }

    pub(crate) fn of_data(&mut self, value: Value, key: &str) -> Value {
        if !self.is_kept() {
            return value;
        }
        let cause = Cause::Data(Key::new(key), value.origin());
        self.step(value, cause, [])
    }

    #[inline]
    pub(super) fn of_default(&mut self, value: Value, parameter: Key, span: Span) -> Value {
        let place = Origin::at(span.start);
        let input = Some(value.origin()).filter(|origin| *origin != place);
        self.step(value, Cause::Default(parameter, place), input)
    }

    pub(super) fn of_host(&mut self, value: Value, variable: Key) -> Value {
        self.step(value, Cause::Host(variable), [])
    }

    /// Lets an element keep the key or the fact that its collection came by.
    #[inline]
    pub(crate) fn part_of(&mut self, element: Value, collection: &Value) -> Value {
        match self.record(collection.origin()) {
            _ if self.record(element.origin()).is_some() => element,
            Some((Cause::Data(key, _), _)) => {
                let cause = Cause::Data(*key, element.origin());
                self.step(element, cause, [])
            }
            Some(_) if element.origin() == Origin::NONE => element.at(collection.origin()),
            _ => element,
        }
    }

    pub(crate) fn causes(&self, origin: Origin) -> Vec<Cause> {
        let mut causes = Vec::new();
        let mut seen = HashSet::new();
        let mut pending = vec![origin];
        while let Some(origin) = pending.pop() {
            if origin == Origin::NONE || !seen.insert(origin) {
                continue;
            }
            match self.record(origin) {
                Some((cause, inputs)) => {
                    causes.push(*cause);
                    pending.extend(
                        self.inputs[inputs.start as usize..inputs.end as usize].iter().rev(),
                    );
                }
                None => causes.push(Cause::Code(origin)),
            }
        }
        causes
    }

    #[inline]
    fn step(
        &mut self,
        value: Value,
        cause: Cause,
        inputs: impl IntoIterator<Item = Origin>,
    ) -> Value {
        let Some(steps) = &mut self.steps else { return value };
        let origin = Origin::at(FIRST_ADDRESS.saturating_add(steps.len() as u32));
        let start = self.inputs.len() as u32;
        self.inputs.extend(inputs);
        steps.push((cause, start..self.inputs.len() as u32));
        value.at(origin)
    }

    fn record(&self, origin: Origin) -> Option<&(Cause, Range<u32>)> {
        self.steps.as_ref()?.get(origin.address()?.checked_sub(FIRST_ADDRESS)? as usize)
    }
}
