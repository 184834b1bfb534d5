//! Single documents: `data`, `hierarchy.order`, `overrides`, and rules in comments.
//!
//! A [`Document`] is read once and resolved for any number of hosts. The rules are those of Choria
//! CCM; source: `conformance/ccm/behaviour.md` sections 3 to 7 and the vectors.
//!
//! ```
//! use strata_diagnostics::SourceMap;
//! use strata_ccm::document::Document;
//! use strata_ccm::environment::Environment;
//! use strata_value::{Key, Map};
//!
//! let sources = SourceMap::default();
//! let text = "\
//! hierarchy: {order: [site], merge: deep}
//! data:
//!   ## @require
//!   log: info
//! overrides:
//!   site: {log: warn}
//! ";
//! let file = sources.add("site.yaml", text.into());
//! let document = Document::read(&file, Document::DATA_KEY).unwrap();
//! let data = document.resolve(&Environment::of_facts(Map::default())).unwrap();
//! assert_eq!(data.as_map().unwrap().get(Key::new("log")).unwrap().as_str(), Some("warn"));
//! assert!(document.rules().check(&data).is_empty());
//! ```

mod doubt;
mod duration;
mod error;
mod explain;
mod fold;
mod hierarchy;
mod keys;
pub mod manifest;
mod notation;
mod output;
mod place;
mod read;
mod reference;
mod resolve;
mod rules;
mod section;

pub use explain::{LevelReport, Outcome, Trace};
pub use output::{Quoting, env, nothing_found, plain_data, query, whole_numbers};
pub use read::{read_data, read_data_with_warnings};
pub use resolve::{Document, put_over};
pub use rules::{Rule, Rules};
pub use strata_diagnostics::messages::DOCUMENTS as PAGES;
