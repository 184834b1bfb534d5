//! Finds and changes values by path, in HCL, YAML and JSON. Needs the `select` feature.
//!
//! Each format becomes one [`Outline`] of named ranges. A change replaces as few bytes as it can, and
//! the result is read again before it counts.
//!
//! ```
//! use strata_edit::select::{Change, NewValue, Outline, Selector};
//! use strata_syntax::SourceFile;
//!
//! let file = SourceFile::new("main.tf", "module \"web\" {\n  port = 80 # plain\n}\n");
//! let outline = Outline::hcl(file).expect("valid HCL");
//! let path: Selector = "module.*.port".parse()?;
//! assert_eq!(outline.find(&path)[0].path(), "module.web.port");
//!
//! let changed = outline.change(&path, &Change::Set(NewValue::source("443"))).expect("a change");
//! assert_eq!(changed.text, "module \"web\" {\n  port = 443 # plain\n}\n");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod aliases;
mod anchors;
mod apply;
mod change;
mod check;
mod encrypted;
mod found;
mod hcl;
mod json;
mod json_comments;
mod lines;
mod moves;
mod outline;
mod reading;
mod references;
mod search;
mod selector;
mod set;
mod spelling;
mod surprise;
mod typed;
mod yaml;

pub use change::{Change, Changed, NewValue};
pub use found::Found;
pub use outline::Outline;
pub use selector::{Selector, SelectorError};
