//! HCL to and from other notations, without evaluation.
//!
//! [`hcl_to_data`] and [`json_to_data`] make a value of a file, [`data_to_hcl`] a file of a value; the readers and writers
//! of JSON and YAML do the rest. [`body_to_data`] leaves open what the value of an expression is. Between HCL and JSON the JSON profile of HCL
//! ([`Texts::Templates`]) keeps every expression; plain data holds literals only.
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

mod from_data;
mod json;
mod number;
mod refusal;
mod structure;
mod template;
mod to_data;
mod value;

pub use crate::edit::ValueError;
pub use crate::quote::quote;
pub use from_data::{Options, data_to_hcl};
pub use json::{from_json, json_to_data};
pub use strata_diagnostics::messages::CONVERT as PAGES;
pub use structure::body_to_data;
pub use to_data::{Texts, from_hcl, hcl_to_data};
pub use value::{map_to_body, value_to_expression};
