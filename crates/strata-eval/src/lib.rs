//! Evaluate HCL expressions, templates and bodies. Most programs use this crate through
//! `strata-hcl`.
//!
//! Parse with `strata-syntax`, compile once into a [`Program`], and evaluate it in any number of
//! scopes. A [`Scope`] provides variables and [`Functions`]. Errors are diagnostics with locations,
//! and never contain marked values.
//!
//! The Cargo features `serde`, `functions`, `hashes`, `regex` and `yaml` are all on by default.
//! "Go HCL" in these docs is the reference implementation, `hashicorp/hcl`, and go-cty is its value
//! library.
//!
//! ```
//! use strata_eval::{Program, Scope, functions};
//! use strata_syntax::{Parsed, SourceFile};
//! use strata_value::{Key, Map, Value};
//!
//! let file = SourceFile::new("expression", "upper(name) == \"WEB\" ? 2 * 3 : 0");
//! let program = Program::from(&Parsed::expression(file));
//!
//! let scope = |name: &str| {
//!     let variables: Map = [(Key::new("name"), Value::string(name))].into_iter().collect();
//!     Scope::new().with_variables(variables).with_functions(functions::standard())
//! };
//! assert_eq!(program.evaluate(&scope("web")), Ok(Value::int(6)));
//! assert_eq!(program.evaluate(&scope("db")), Ok(Value::int(0)));
//!
//! let errors = program.evaluate(&Scope::new()).expect_err("no functions in scope");
//! assert_eq!(errors[0].code, "hcl-functions-not-allowed");
//! ```

pub mod body;
mod data;
pub mod decode;
mod evaluate;
mod function;
#[cfg(feature = "functions")]
pub mod functions;
pub mod limits;
mod message;
mod program;
mod scope;
pub mod secrets;
#[cfg(feature = "serde")]
pub mod serde;
pub mod static_analysis;
mod trace;
pub mod type_expression;
pub mod user_functions;

#[cfg(feature = "serde")]
pub use self::serde::{from_str, from_value, to_string, to_value};
pub use data::{DataError, DataProblem, of_data};
pub use function::{
    Accepts, Body, Builtin, Computation, Custom, Function, FunctionError, Functions,
    OwnedParameter, Parameter, ParameterType, Special,
};
pub use program::{Compiler, Program, Root};
pub use scope::Scope;
pub use strata_diagnostics::messages::HCL_EVALUATION as PAGES;
pub use trace::{TemplatePiece, TemplateTrace};
