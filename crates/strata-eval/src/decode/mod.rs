//! Decode a body into a value, as Go HCL's `hcldec` does.
//!
//! A [`Spec`] declares a body's attributes and blocks and the value to build from them. The
//! [schema](Spec::schema), the [result type](Spec::implied_type) and a body's
//! [references](Spec::variables) are all derived from it.
//!
//! ```
//! use strata_eval::{Scope, body::Body, decode::Spec};
//! use strata_syntax::{Parsed, SourceFile};
//! use strata_value::{Key, Type};
//!
//! let spec = Spec::object([
//!     ("name", Spec::required_attribute("name", Type::String)),
//!     ("ports", Spec::block_list("port", Spec::required_attribute("number", Type::Number))),
//! ]);
//!
//! let file = SourceFile::new("main.hcl", "name = \"web\"\nport {\n  number = \"80\"\n}\n");
//! let parsed = Parsed::body(file);
//! let (value, errors) = spec.decode(&Body::from(&parsed), &Scope::new());
//! assert!(errors.is_empty());
//! let ports = value.as_map().unwrap().get(Key::new("ports")).unwrap();
//! assert_eq!(ports.as_seq().unwrap()[0].as_int(), Some(80));
//! ```

mod attribute;
mod blocks;
mod decoder;
mod file;
mod labelled;
mod schema;
mod span;
mod spec;
mod transform;
mod variables;

pub use file::SpecFile;
pub use spec::{BlockSpec, LabelledSpec, Spec};
pub use strata_diagnostics::messages::HCL_DECODING as PAGES;
pub use transform::{ExpressionSpec, Transform, Validation};
