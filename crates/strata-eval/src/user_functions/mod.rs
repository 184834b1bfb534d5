//! Functions defined in HCL (Go: `ext/userfunc`).
//!
//! ```hcl
//! function "greet" {
//!   params         = [name]
//!   variadic_param = more       # optional: a tuple of the remaining arguments
//!   result         = "Hello, ${name}!"
//! }
//! ```
//!
//! ```
//! use strata_eval::{Functions, Program, Scope, body::Body, user_functions::{Surroundings, user_functions}};
//! use strata_syntax::{Parsed, SourceFile};
//!
//! let text = "function \"double\" {\n  params = [n]\n  result = 2 * n\n}\n";
//! let file = SourceFile::new("main.hcl", text);
//! let parsed = Parsed::body(file);
//! let body = Body::from(&parsed);
//! let (functions, _, errors) = user_functions(&body, "function", Surroundings::default());
//! assert!(errors.is_empty());
//!
//! let call = SourceFile::new("call", "double(21)");
//! let program = Program::from(&Parsed::expression(call));
//! let scope = Scope::new().with_functions(&functions);
//! assert_eq!(program.evaluate(&scope).unwrap().as_int(), Some(42));
//! ```

mod calls;
mod definition;
mod library;

pub use calls::{MAX_CALL_LEVELS, MAX_CALLS};
pub use library::{Surroundings, user_functions};
pub use strata_diagnostics::messages::HCL_FUNCTIONS as PAGES;
