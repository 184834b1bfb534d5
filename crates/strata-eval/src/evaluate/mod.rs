//! The evaluator.
//!
//! A failed operation yields an unknown value of dynamic type, which every operation accepts.
//! Evaluation therefore continues and finds several errors at once, as Go HCL does. If
//! there is any error, the result is discarded.
//!
//! Local variables and call arguments live on small inline stacks, so an evaluation normally
//! allocates only for its result.

mod access;
mod budget;
mod call;
mod collection;
mod conditional;
mod describe;
mod errors;
mod for_expression;
mod iterate;
mod operation;
mod special;
mod splat;
mod template;
mod template_string;
mod tracing;

use std::sync::atomic::Ordering;

use smallvec::SmallVec;
use strata_diagnostics::{Diagnostic, Span};
use strata_value::{Key, Value};

use crate::TemplateTrace;
use crate::limits::{MAX_STEPS, MAX_VALUE_DEPTH};
use crate::program::{Code, Instruction, InstructionId, Program};
use crate::{Scope, message};
pub(crate) use access::IndexProblem;
pub(crate) use budget::Budget;
#[cfg(feature = "functions")]
pub(crate) use budget::spend_in_function;
use errors::Errors;

/// The number of locals and pending arguments that fit without allocating.
const INLINE: usize = 6;

const STEPS_PER_INTERRUPT_CHECK: u64 = 4096;

pub(crate) struct Evaluation<'e> {
    code: &'e Code,
    scope: &'e Scope<'e>,
    /// Loop variables and splat elements, indexed by slot.
    locals: SmallVec<Value, INLINE>,
    /// The arguments of all calls in progress.
    arguments: SmallVec<Value, INLINE>,
    /// The output of all templates in progress.
    buffer: String,
    errors: Errors,
    /// Whether `try` or `can` will discard the errors, so that they need no helpful message.
    discards_errors: bool,
    budget: Budget,
    /// The number of enclosing evaluations.
    depth: u32,
    trace: Option<&'e TemplateTrace>,
    /// With a trace, the arguments of the calls since the innermost part of a template began.
    traced_arguments: Vec<Value>,
    trail: Option<strata_value::SecretTrail>,
}

impl<'e> Evaluation<'e> {
    pub(crate) fn new(code: &'e Code, scope: &'e Scope<'e>, budget: Budget) -> Self {
        Self {
            code,
            scope,
            locals: std::iter::repeat_n(Value::NULL, code.locals()).collect(),
            arguments: SmallVec::new(),
            buffer: String::new(),
            errors: Errors::default(),
            discards_errors: false,
            budget,
            depth: 0,
            trace: scope.trace(),
            traced_arguments: Vec::new(),
            trail: crate::secrets::followed(),
        }
    }

    /// Evaluates another program on this budget. A fatal error is reported at `span`.
    fn nested(
        &mut self,
        program: &Program,
        scope: &Scope<'_>,
        span: Span,
    ) -> Result<Value, Vec<Diagnostic>> {
        let (code, root) = program.code();
        let mut inner = Evaluation::new(code, scope, self.budget);
        inner.depth = self.depth + 1;
        let value = inner.value(root);
        self.budget = inner.budget;
        if let Some(limit) = inner.errors.limit() {
            self.errors.exhaust(limit.clone().at(span, ""));
        }
        let errors = inner.errors.into_list();
        if errors.is_empty() { Ok(value) } else { Err(errors) }
    }

    pub(crate) fn run(mut self, root: InstructionId) -> Result<Value, Vec<Diagnostic>> {
        let value = self.value_charging_caller(root);
        if self.budget.steps == 0 {
            // A function may have used the last step.
            self.exhausted(self.code.span(root), message::too_many_steps);
        }
        let errors = self.errors.into_list();
        if errors.is_empty() { Ok(value) } else { Err(errors) }
    }

    /// Evaluates an instruction. The result is unknown after an error.
    fn value(&mut self, id: InstructionId) -> Value {
        if self.budget.steps == 0 {
            return self.exhausted(self.code.span(id), message::too_many_steps);
        }
        self.budget.steps -= 1;
        if self.budget.steps.is_multiple_of(STEPS_PER_INTERRUPT_CHECK) && self.is_interrupted() {
            return self.exhausted(self.code.span(id), message::interrupted);
        }
        match self.code.instruction(id) {
            Instruction::Constant(at) => {
                let value = self.code.constant(at).clone();
                if let Some(trace) = self.trace {
                    self.trace_constant(trace, id, &value);
                }
                value
            }
            Instruction::Local(slot, _) => self.locals[slot as usize].clone(),
            Instruction::Variable(name) => self.variable(id, name, true),
            Instruction::Path { base, steps } => self.path(base, self.code.steps(steps)),
            Instruction::Tuple(elements) => self.tuple(id, elements),
            Instruction::Object(pairs) => self.object(id, pairs),
            Instruction::For(at) => self.for_expression(id, at),
            Instruction::Call(at) => self.call(id, at),
            Instruction::Unary(operator, operand) => self.unary(id, operator, operand),
            Instruction::Binary { first, rest } => self.binary(first, self.code.operations(rest)),
            Instruction::Conditional(parts) => self.conditional(parts),
            Instruction::Template(parts) => self.template(id, parts),
            Instruction::Join(each) => self.join(id, each),
            Instruction::Parenthesised(inner) | Instruction::Wrap(inner) => self.value(inner),
            Instruction::AmbiguousKey => self.fail(message::ambiguous_key(self.code.span(id))),
            Instruction::JsonObject(pairs) => self.json_object(id, pairs),
            Instruction::Broken(at) => {
                for error in self.code.broken(at) {
                    self.errors.push(error.clone());
                }
                Value::dynamic()
            }
        }
    }

    fn is_interrupted(&self) -> bool {
        self.scope.interrupt().is_some_and(|flag| flag.load(Ordering::Relaxed))
    }

    /// `is_whole` is true if no attribute or index follows the name.
    fn variable(&mut self, id: InstructionId, name: Key, is_whole: bool) -> Value {
        match self.scope.variable(name) {
            Some(value) => value.clone(),
            None => {
                self.fail(message::unknown_variable(self.scope, name, is_whole, self.code.span(id)))
            }
        }
    }

    fn fail(&mut self, error: Diagnostic) -> Value {
        self.spend_on_error();
        self.errors.push(error);
        Value::dynamic()
    }

    /// Stops the evaluation because it exceeded a limit.
    fn exhausted(&mut self, span: Span, message: fn(Span) -> Diagnostic) -> Value {
        self.budget.steps = 0;
        if !self.errors.is_exhausted() {
            self.errors.exhaust(message(span));
        }
        Value::dynamic()
    }

    /// Checks the depth and size of a new collection.
    fn check_collection(&mut self, value: Value, id: InstructionId) -> Value {
        let span = self.code.span(id);
        if value.depth() > MAX_VALUE_DEPTH {
            return self.fail(message::too_deep(span));
        }
        // Shared elements take no extra memory, but a traversal still visits each one.
        if u64::from(value.content_len()) > MAX_STEPS {
            return self.exhausted(span, message::too_large);
        }
        value
    }
}
