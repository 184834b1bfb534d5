//! The evaluator.
//!
//! Reading a marked value taints the evaluation with its marks ([`Evaluator::open`]). Marks
//! collected while computing a list or map element go on that element. All others go on the result.

mod access;
mod budget;
mod call;
mod compare;
mod number;
mod operator;
mod power;
mod predicate;
mod sort;

use std::borrow::Cow;

use strata_value::{Kind, Map, Marks, Value};

pub(crate) use access::{entry, may_have};
pub(crate) use budget::Budget;
pub use budget::limits;
pub(crate) use compare::{Pattern, equal, less};
pub(crate) use number::Num;
pub(crate) use sort::{Order, sort};

use crate::parser::{ExprId, ExprKind, Pointer, Tree};
use crate::{Environment, ExprError, Stage};

static NULL: Value = Value::NULL;

pub(crate) fn evaluate(tree: &Tree, environment: &dyn Environment) -> Result<Value, ExprError> {
    let mut evaluation = Evaluator::new(tree, environment);
    let value = match evaluation.operand(tree.root) {
        Ok(Cow::Borrowed(value)) => value.clone(),
        Ok(Cow::Owned(value)) => evaluation.finished(value)?,
        // The enclosing chain normally catches this.
        Err(Stop::Missing) => Value::NULL,
        Err(Stop::Error(error)) => return Err(*error),
    };
    let marks = value.marks() | evaluation.taint;
    Ok(if marks.is_empty() { value } else { value.marked(marks) })
}

/// Evaluates a node that needs no environment. Returns `None` on error.
pub(crate) fn constant(tree: &Tree, id: ExprId) -> Option<Value> {
    Evaluator::new(tree, &()).value(id).ok()
}

/// Why evaluation unwinds.
pub(crate) enum Stop {
    /// `?.` found nil, so the enclosing chain evaluates to nil.
    Missing,
    Error(Box<ExprError>),
}

pub(crate) type EvalResult<T> = Result<T, Stop>;

pub(crate) struct Evaluator<'e> {
    tree: &'e Tree,
    environment: &'e dyn Environment,
    locals: Vec<Value>,
    scopes: Vec<Scope>,
    /// The marks of everything read since the innermost element started.
    taint: Marks,
    budget: Budget,
}

/// The values of `#`, `#index` and `#acc` in a predicate.
struct Scope {
    element: Value,
    index: i64,
    accumulator: Value,
}

impl<'e> Evaluator<'e> {
    fn new(tree: &'e Tree, environment: &'e dyn Environment) -> Self {
        Self {
            tree,
            environment,
            locals: vec![Value::NULL; tree.slots as usize],
            scopes: Vec::new(),
            taint: Marks::NONE,
            budget: Budget::new(),
        }
    }

    pub(crate) fn value(&mut self, id: ExprId) -> EvalResult<Value> {
        self.operand(id).map(Cow::into_owned)
    }

    /// Evaluates a node, borrowing the result if possible.
    fn operand(&mut self, id: ExprId) -> EvalResult<Cow<'e, Value>> {
        if let Err(reason) = self.budget.step() {
            return Err(self.error(id, reason));
        }
        let tree = self.tree;
        let value = match &tree.node(id).kind {
            ExprKind::Constant(value) => Cow::Borrowed(value),
            ExprKind::Variable(name) => {
                Cow::Borrowed(self.environment.variable(*name).unwrap_or(&NULL))
            }
            ExprKind::Field { of, name, optional, keys } => {
                self.field(id, *of, *name, *optional, *keys)?
            }
            ExprKind::Chain(of) => match self.operand(*of) {
                Err(Stop::Missing) => Cow::Borrowed(&NULL),
                other => other?,
            },
            kind => Cow::Owned(self.computed(id, kind)?),
        };
        // The consumer may hash, parse or compare the whole string.
        self.budget.charge_string(&value);
        Ok(value)
    }

    /// Evaluates a node whose result cannot be borrowed.
    ///
    /// Each level of an expression has this frame on the stack, so the arms keep no values of their own.
    fn computed(&mut self, id: ExprId, kind: &'e ExprKind) -> EvalResult<Value> {
        match kind {
            ExprKind::Constant(_)
            | ExprKind::Variable(_)
            | ExprKind::Field { .. }
            | ExprKind::Chain(_) => self.value(id),
            ExprKind::Environment => Ok(Value::map(self.environment.variables())),
            ExprKind::FunctionName => {
                Err(self.error(id, "a function is not a value; call it with `()`"))
            }
            ExprKind::Local { slot, .. } => Ok(self.locals[*slot as usize].clone()),
            ExprKind::Unary(operator, of) => self.unary(id, *operator, *of),
            ExprKind::Binary(operator, a, b) => self.binary(id, *operator, *a, *b),
            ExprKind::Match(of, pattern) => self.matches(id, *of, pattern),
            ExprKind::Index { of, by, optional, keys } => {
                self.index(id, *of, *by, *optional, *keys)
            }
            ExprKind::Slice { of, from, to } => self.slice(id, *of, *from, *to),
            ExprKind::Method { of, name, arguments, optional } => {
                self.method(id, *of, *name, tree_list(self.tree, *arguments), *optional)
            }
            ExprKind::Call { name, arguments } => {
                self.call(id, *name, tree_list(self.tree, *arguments))
            }
            ExprKind::Builtin { function, arguments } => {
                self.builtin(id, function, tree_list(self.tree, *arguments))
            }
            ExprKind::Predicate { function, over, body, extra } => {
                self.predicate(id, *function, *over, *body, *extra)
            }
            ExprKind::Pointer { pointer, .. } => Ok(self.pointer(*pointer)),
            ExprKind::Let { slot, value, body, .. } => {
                self.with_local(*slot as usize, *value, *body)
            }
            ExprKind::Sequence(all) => self.sequence(self.tree.list(*all)),
            ExprKind::Conditional { condition, yes, no } => self.choose(*condition, *yes, *no),
            ExprKind::List(list) => self.list(id, self.tree.list(*list)),
            ExprKind::Map(list) => self.map(id, self.tree.list(*list)),
        }
    }

    fn with_local(&mut self, slot: usize, value: ExprId, body: ExprId) -> EvalResult<Value> {
        self.locals[slot] = self.element(value)?;
        self.value(body)
    }

    fn sequence(&mut self, steps: &[ExprId]) -> EvalResult<Value> {
        let mut last = Value::NULL;
        for step in steps {
            last = self.value(*step)?;
        }
        Ok(last)
    }

    fn choose(&mut self, condition: ExprId, yes: ExprId, no: ExprId) -> EvalResult<Value> {
        let branch = if self.truth(condition)? { yes } else { no };
        self.value(branch)
    }

    /// Inspects a value and taints the evaluation with its marks.
    pub(crate) fn open<'a>(&mut self, value: &'a Value) -> Kind<'a> {
        match value.kind() {
            Kind::Marked(marked) => {
                self.taint |= marked.marks();
                marked.reveal(marked.marks()).unwrap_or(Kind::Null)
            }
            kind => kind,
        }
    }

    /// Moves a value's top-level marks to the evaluation.
    fn unmarked(&mut self, value: Value) -> Value {
        if value.marks().is_empty() {
            return value;
        }
        let (value, marks) = value.unmark();
        self.taint |= marks;
        value
    }

    /// Evaluates a node and marks the result with everything read to compute it.
    fn element(&mut self, id: ExprId) -> EvalResult<Value> {
        let outer = std::mem::take(&mut self.taint);
        let value = self.value(id);
        let marks = std::mem::replace(&mut self.taint, outer);
        match value {
            Ok(value) if marks.is_empty() => Ok(value),
            Ok(value) => Ok(value.marked(marks)),
            Err(stop) => {
                self.taint |= marks;
                Err(stop)
            }
        }
    }

    fn truth(&mut self, id: ExprId) -> EvalResult<bool> {
        let value = self.operand(id)?;
        match self.open(&value) {
            Kind::Bool(truth) => Ok(truth),
            kind => {
                let what = describe(kind);
                Err(self.error(id, format!("a condition must be true or false, not {what}")))
            }
        }
    }

    fn pointer(&self, pointer: Pointer) -> Value {
        let Some(scope) = self.scopes.last() else { return Value::NULL };
        match pointer {
            Pointer::Index => Value::int(scope.index),
            Pointer::Accumulator => scope.accumulator.clone(),
            Pointer::Element | Pointer::Unknown => scope.element.clone(),
        }
    }

    fn list(&mut self, id: ExprId, elements: &[ExprId]) -> EvalResult<Value> {
        self.charge_elements(id, elements.len())?;
        let mut values = Vec::with_capacity(elements.len());
        for element in elements {
            values.push(self.element(*element)?);
        }
        self.check_depth(id, Value::list(values))
    }

    fn map(&mut self, id: ExprId, entries: &[ExprId]) -> EvalResult<Value> {
        self.charge_elements(id, entries.len() / 2)?;
        let mut values = Vec::with_capacity(entries.len() / 2);
        for entry in entries.as_chunks::<2>().0 {
            let key = self.operand(entry[0])?;
            let key = match self.open(&key) {
                Kind::String(text) => strata_value::Key::new(text),
                kind => {
                    let what = describe(kind);
                    return Err(self.error(entry[0], format!("a key must be a string, not {what}")));
                }
            };
            values.push((key, self.element(entry[1])?));
        }
        // The first duplicate key wins in Expr, but the last wins when collecting a `Map`.
        values.reverse();
        self.check_depth(id, Value::map(values.into_iter().collect::<Map>()))
    }

    fn charge_elements(&mut self, id: ExprId, elements: usize) -> EvalResult<()> {
        self.budget.elements(elements).map_err(|reason| self.error(id, reason))
    }

    fn check_depth(&self, id: ExprId, value: Value) -> EvalResult<Value> {
        if value.depth() <= limits::MAX_VALUE_DEPTH {
            return Ok(value);
        }
        let limit = limits::MAX_VALUE_DEPTH;
        Err(self.error(id, format!("the value is nested more than {limit} levels deep")))
    }

    /// Checks the result's expanded size. Sharing lets a cheap value expand to a huge one.
    fn finished(&self, value: Value) -> Result<Value, ExprError> {
        let mut left = limits::MAX_ELEMENTS;
        let mut open = vec![&value];
        while let Some(value) = open.pop() {
            match value.kind() {
                Kind::List(seq) if value.depth() > 1 => {
                    let Some(rest) = left.checked_sub(seq.len()) else { return Err(self.large()) };
                    left = rest;
                    open.extend(seq.iter().filter(|value| value.depth() > 0));
                }
                Kind::Map(map) if value.depth() > 1 => {
                    let Some(rest) = left.checked_sub(map.len()) else { return Err(self.large()) };
                    left = rest;
                    open.extend(map.iter().map(|e| &e.value).filter(|value| value.depth() > 0));
                }
                _ => {}
            }
        }
        Ok(value)
    }

    #[cold]
    fn large(&self) -> ExprError {
        let limit = limits::MAX_ELEMENTS;
        let message = format!("the result exceeds the limit of {limit} elements");
        ExprError::new(Stage::Runtime, self.place_of(self.tree.root), message)
    }

    fn place_of(&self, id: ExprId) -> std::ops::Range<usize> {
        let at = &self.tree.node(id).at;
        at.start as usize..at.end as usize
    }

    #[cold]
    pub(crate) fn error(&self, id: ExprId, message: impl Into<String>) -> Stop {
        Stop::Error(Box::new(ExprError::new(Stage::Runtime, self.place_of(id), message)))
    }

    #[cold]
    fn error_with_hint(&self, id: ExprId, message: impl Into<String>, hint: String) -> Stop {
        match self.error(id, message) {
            Stop::Error(error) => Stop::Error(Box::new(error.hint(hint))),
            missing @ Stop::Missing => missing,
        }
    }
}

fn tree_list(tree: &Tree, list: crate::parser::List) -> &[ExprId] {
    tree.list(list)
}

/// Returns Expr's name for a value's type, for error messages.
pub(crate) fn describe(kind: Kind<'_>) -> String {
    match kind {
        Kind::Null => "nil",
        Kind::Bool(_) => "bool",
        Kind::Int(_) => "int",
        Kind::Float(_) => "float",
        Kind::Big(_) => "uint",
        Kind::String(_) => "string",
        Kind::List(_) | Kind::Tuple(_) | Kind::Set(_) => "array",
        Kind::Map(_) | Kind::Object(_) => "map",
        Kind::Unknown(_) => crate::UNKNOWN,
        Kind::Marked(_) => "a marked value",
        Kind::Capsule(capsule) => capsule.type_name,
    }
    .to_owned()
}
