//! The time and memory budget of an evaluation.
//!
//! Each instruction costs one step, as does each value that a function or comparison visits. Memory
//! is counted in bytes.

use std::cell::Cell;

use strata_diagnostics::Span;
use strata_value::{Kind, Map, Value};

use super::Evaluation;
#[cfg(feature = "functions")]
use crate::FunctionError;
use crate::limits::MAX_TEXT;
use crate::program::InstructionId;
use crate::{Body, Function, message};

/// The rate for scanning a string's characters.
pub(super) const BYTES_PER_STEP: u64 = 8;

/// The rate for strings inside collections, which are only copied or compared.
const COPIED_BYTES_PER_STEP: u64 = 128;

/// The extra cost of a 512-bit mantissa.
const STEPS_PER_BIG_NUMBER: u64 = 4;

const STEPS_PER_CALL: u64 = 2;
const STEPS_PER_ERROR: u64 = 8;

/// Includes the element's share of the collection's overhead.
const BYTES_PER_ELEMENT: u64 = 32;

/// How much of its arguments and result a function visits.
#[derive(Clone, Copy)]
pub(super) enum Effort {
    /// A single lookup.
    Constant,
    /// Top-level elements only.
    Shallow,
    /// Every nested value.
    Deep,
}

impl Effort {
    pub(super) fn of(function: &Function) -> Self {
        let Function::Builtin(builtin) = function else { return Self::Deep };
        match builtin.name {
            "assertnotnull" | "coalescelist" | "element" | "hasindex" | "issensitive"
            | "length" | "lookup" | "nonsensitive" | "one" | "sensitive" => Self::Constant,
            // HCL's `index` returns one element, while Terraform's searches the list.
            "index" if matches!(builtin.body, Body::Computed { .. }) => Self::Constant,
            "concat" | "keys" | "merge" | "reverse" | "values" => Self::Shallow,
            _ => Self::Deep,
        }
    }

    /// A collection that the embedder's function still holds was not built for this call, however large it is.
    pub(super) fn for_result(self, function: &Function, result: &Value) -> Self {
        let is_held = matches!(function, Function::Custom(_)) && result.owners() > Some(1);
        if is_held { Self::Constant } else { self }
    }
}

/// The remaining steps and bytes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Budget {
    pub(super) steps: u64,
    pub(super) bytes: u64,
}

thread_local! {
    /// The budget of the evaluation that called the running function. Functions receive only their
    /// arguments, but any programs they evaluate must be charged to the caller.
    static CALLER: Cell<Option<Budget>> = const { Cell::new(None) };
}

impl Budget {
    /// Creates a budget, capped by the caller's if there is one.
    pub(crate) fn new(max_steps: u64) -> Self {
        match CALLER.get() {
            Some(caller) => Self { steps: max_steps.min(caller.steps), ..caller },
            None => Self { steps: max_steps, bytes: MAX_TEXT },
        }
    }

    /// Charges the caller for the difference between this initial budget and `left`.
    fn settle(self, left: Self) {
        if let Some(caller) = CALLER.get() {
            let steps = caller.steps - (self.steps - left.steps);
            CALLER.set(Some(Self { steps, bytes: left.bytes }));
        }
    }

    /// Runs a function and charges this budget for its evaluations.
    pub(super) fn lend<T>(&mut self, function: impl FnOnce() -> T) -> T {
        let outer = CALLER.replace(Some(*self));
        let result = function();
        if let Some(left) = CALLER.replace(outer) {
            *self = left;
        }
        result
    }
}

impl Evaluation<'_> {
    /// Evaluates `root` and charges the caller for it.
    pub(super) fn value_charging_caller(&mut self, root: InstructionId) -> Value {
        let before = self.budget;
        let value = self.value(root);
        before.settle(self.budget);
        // A shared string is stored once, but takes its full size each time it is written out.
        let is_new = self.budget.bytes < before.bytes && CALLER.get().is_none();
        if is_new && self.budget.steps > 0 && value.text_len() > MAX_TEXT {
            return self.exhausted(self.code.span(root), message::too_much_memory);
        }
        value
    }

    /// Returns false if the budget is exceeded.
    pub(super) fn spend(&mut self, steps: u64, bytes: u64, span: Span) -> bool {
        let Budget { steps: had_steps, bytes: had_bytes } = self.budget;
        if bytes > 0 && bytes >= had_bytes {
            self.exhausted(span, message::too_much_memory);
        } else if steps > 0 && steps >= had_steps {
            self.exhausted(span, message::too_many_steps);
        } else {
            self.budget = Budget { steps: had_steps - steps, bytes: had_bytes - bytes };
            return true;
        }
        false
    }

    /// Charges for the arguments on the stack, starting at `base`.
    pub(super) fn spend_on_arguments(&mut self, effort: Effort, base: usize, span: Span) -> bool {
        let most = self.budget.steps;
        let steps = self.arguments[base..].iter().map(|argument| match effort {
            // Removing marks visits the whole value.
            _ if argument.contains_marks() => content(argument, most),
            Effort::Deep => content(argument, most),
            Effort::Constant if elements(argument).is_some() => 0,
            Effort::Shallow | Effort::Constant => {
                elements(argument).unwrap_or_else(|| content(argument, most))
            }
        });
        let steps = STEPS_PER_CALL + steps.sum::<u64>();
        self.spend(steps, 0, span)
    }

    pub(super) fn spend_on_result(&mut self, effort: Effort, result: &Value, span: Span) -> bool {
        self.spend_on_number(result, span);
        let result = result.reveal(result.marks());
        let len = match (effort, elements(&result)) {
            (Effort::Constant, _) => return true,
            (Effort::Shallow, Some(len)) => return self.spend(len, len * BYTES_PER_ELEMENT, span),
            _ => u64::from(result.content_len()),
        };
        // Charge for the elements before visiting them.
        if !self.spend(len, len * BYTES_PER_ELEMENT, span) {
            return false;
        }
        let text = result.text_len();
        self.spend(text / BYTES_PER_STEP, text, span)
    }

    /// A comparison visits at most the smaller value.
    pub(super) fn spend_on_comparison(&mut self, a: &Value, b: &Value, span: Span) -> bool {
        let smaller = if a.content_len() < b.content_len() { a } else { b };
        self.spend(content(smaller, self.budget.steps), 0, span)
    }

    /// Charges for parsing or computing with a number wider than 64 bits.
    pub(super) fn spend_on_number(&mut self, value: &Value, span: Span) {
        if matches!(value.kind(), Kind::Big(_)) {
            self.spend(STEPS_PER_BIG_NUMBER + value.text_len() / BYTES_PER_STEP, 0, span);
        }
    }

    /// Charges for building a message, since `try` and `can` allow any number of errors.
    pub(super) fn spend_on_error(&mut self) {
        self.budget.steps = self.budget.steps.saturating_sub(STEPS_PER_ERROR);
    }

    /// Charges for hashing a key.
    pub(super) fn spend_on_key(&mut self, key: &Value, span: Span) {
        self.spend(key.as_str().map_or(0, |key| key.len() as u64 / COPIED_BYTES_PER_STEP), 0, span);
    }

    pub(super) fn spend_on_elements(&mut self, len: usize, span: Span) -> bool {
        self.spend(0, len as u64 * BYTES_PER_ELEMENT, span)
    }
}

/// Charges for work that the size of a function's arguments and result does not reflect.
#[cfg(feature = "functions")]
pub(crate) fn spend_in_function(steps: u64) -> Result<(), FunctionError> {
    let Some(caller) = CALLER.get() else { return Ok(()) };
    let left = caller.steps.saturating_sub(steps);
    CALLER.set(Some(Budget { steps: left, ..caller }));
    if left > 0 { Ok(()) } else { Err(FunctionError::new("the step limit was exceeded")) }
}

fn elements(value: &Value) -> Option<u64> {
    let len = value.as_seq().map(|seq| seq.len()).or(value.as_map().map(Map::len));
    len.map(|len| len as u64)
}

/// Returns the cost of visiting a whole value. Beyond `most` values, their sizes are not measured.
fn content(value: &Value, most: u64) -> u64 {
    let len = u64::from(value.content_len());
    match len {
        0 => value.text_len() / BYTES_PER_STEP,
        len if len > most => len,
        len => len + value.text_len() / COPIED_BYTES_PER_STEP,
    }
}
