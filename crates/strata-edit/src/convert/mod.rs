//! Converts between HCL and data, without evaluating anything.
//!
//! [`from_hcl`] and [`from_json`] turn a file into a value, and [`data_to_hcl`] does the reverse.
//! Any JSON or YAML reader or writer can do the rest. [`body_to_data`] lets the caller supply each
//! expression's value.
//!
//! HCL JSON ([`Texts::Templates`]) preserves every expression. Plain data can only hold literals.
//! A [`Conversion`] also knows the files of Terraform and other programs.
//!
//! ```
//! use strata_edit::convert::{Options, Texts, data_to_hcl, from_hcl};
//! use strata_syntax::{Parsed, SourceFile};
//! use strata_value::json;
//!
//! let text = "port = 80\nhost = upper(var.host)\nlog \"a\" {\n}\n";
//! let parsed = Parsed::body(SourceFile::new("main.hcl", text));
//!
//! let value = from_hcl(&parsed, Texts::Templates)?;
//! let written = json::write(&value, &json::Options::default())?;
//! assert_eq!(written, r#"{"port":80,"host":"${upper(var.host)}","log":{"a":{}}}"#);
//!
//! let options = Options { texts: Texts::Templates, blocks: [("log".to_owned(), 1)].into() };
//! let back = data_to_hcl(&value, &options).map_err(|errors| parsed.report(errors))?;
//! assert_eq!(back, "port = 80\nhost = upper(var.host)\n\nlog \"a\" {\n}\n");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod dialect;
mod from_data;
mod hints;
mod json;
mod nomad;
mod schema;
mod structure;
mod template;
mod to_data;
mod value;

pub use crate::edit::ValueError;
pub use crate::quote::quote;
pub use dialect::Dialect;
pub use from_data::{Options, data_to_hcl};
pub use json::{from_json, json_to_data};
pub use schema::{Conversion, Converted};
pub use strata_diagnostics::messages::CONVERT as PAGES;
pub use structure::body_to_data;
pub use to_data::{Constant, Texts, from_hcl, hcl_to_data};
pub use value::{map_to_body, value_to_expression};
#[cfg(feature = "select")]
pub(crate) use {to_data::expression_to_data, to_data::source_or_text, value::key};
