//! String interpolation with `{{ expression }}` and `${ expression }`.
//!
//! Compile a [`Template`] once, then render it as a typed value, a string or a hierarchy entry. An
//! [`Expansion`] renders all strings in a value. A [`Condition`] is a boolean expression.
//!
//! ```
//! use strata_ccm::environment::{Environment, Scope};
//! use strata_ccm::interpolate::Template;
//! use strata_value::{Key, Map, Value};
//!
//! let facts: Map = [(Key::new("cpus"), Value::int(8))].into_iter().collect();
//! let environment = Environment::of_facts(facts);
//!
//! let workers = Template::compile("{{ Facts.cpus * 2 }}", Scope::Resolution)?;
//! assert_eq!(workers.value(&environment)?, Value::int(16));
//! let text = Template::compile("${ lookup('facts.cpus') } cores", Scope::Resolution)?;
//! assert_eq!(text.value(&environment)?, Value::string("8 cores"));
//! # Ok::<(), strata_expr::ExprError>(())
//! ```

mod expansion;
mod scan;
mod template;

use strata_expr::{Environment, ExprError, FieldReads, FieldSource, Program, Stage, Type, compile};
use strata_value::Kind;

use crate::environment::Scope;

pub use expansion::{Expansion, ExpansionError};
pub(crate) use scan::may_hold_expression;
pub use template::{Entry, Template};

/// A boolean expression without delimiters, such as a resource's `if` or `unless`.
#[derive(Clone, Debug)]
pub struct Condition {
    program: Program,
    len: usize,
}

impl Condition {
    /// Compiles a condition. Fails if the result can never be a boolean.
    pub fn compile(text: &str, scope: Scope) -> Result<Self, ExprError> {
        let program = compile(text, scope.names())?;
        match program.result_type() {
            Type::Bool | Type::Any => Ok(Self { program, len: text.len() }),
            other => Err(not_boolean(Stage::Type, text.len(), &other.to_string())),
        }
    }

    /// Returns the paths that the condition reads from the facts or the data.
    pub(crate) fn reads(&self, source: FieldSource) -> FieldReads {
        self.program.field_reads(source)
    }

    /// Evaluates the condition. Null is false, and any other non-boolean is an error.
    ///
    /// The result drops marks, since it reveals only one bit.
    pub fn holds(&self, environment: &dyn Environment) -> Result<bool, ExprError> {
        let (value, _) = self.program.evaluate(environment)?.unmark();
        match value.kind() {
            Kind::Bool(holds) => Ok(holds),
            Kind::Null => Ok(false),
            _ => Err(not_boolean(Stage::Runtime, self.len, &value.kind_phrase())),
        }
    }
}

fn not_boolean(stage: Stage, len: usize, found: &str) -> ExprError {
    ExprError {
        stage,
        message: format!("a condition must be true or false, not {found}"),
        range: 0..len,
        hint: Some("use a comparison, for example `x != nil`, `x > 0` or `x != \"\"`".to_owned()),
    }
}
