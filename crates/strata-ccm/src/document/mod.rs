//! Documents: `data`, `hierarchy.order`, `overrides`, and rules in comments.
//!
//! Read a [`Document`] once and resolve it for any number of hosts. The `ccm/resolve` and
//! `ccm/validate` vectors define the behavior.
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

mod env;
mod explain;
pub(crate) mod fact_names;
pub(crate) mod fold;
mod hierarchy;
pub(crate) mod lint;
mod output;
mod read;
mod reference;
mod resolve;
mod rules;
pub(crate) mod slips;
mod ungathered;

use strata_codec::span;
use strata_diagnostics::{Code, Diagnostic};
use strata_value::Origin;

pub use env::{Quoting, env};
pub use explain::{LevelReport, OrderEntry, Outcome, Trace};
pub use fact_names::FactNames;
pub use output::{nothing_found, plain_data, query, whole_numbers};
pub use read::{read_checked_data, read_data_with_warnings};
pub use resolve::{Document, put_over};
pub use rules::{Rule, Rules, UnknownDirective, Violation, ViolationKind};
pub use slips::refuse_ciphertext;
pub use strata_diagnostics::messages::DOCUMENTS as PAGES;

// `docs/messages/documents.md` explains these codes.
const DOCUMENT: Code = "document-structure";
const HIERARCHY: Code = "document-hierarchy";
const PLACEHOLDER: Code = "document-placeholder";
const DIRECTIVE: Code = "document-directive";
const KEY: Code = "document-key";
const ENCRYPTED: Code = "document-encrypted";
pub(crate) const REFERENCE: Code = "document-reference";
pub(crate) const NUMBER: Code = "document-number";
const SECTION: Code = "document-section";
const NOTHING: Code = "document-nothing";
const RULE: Code = "document-rule";

const QUERY: Code = "document-query";
const OUTPUT: Code = "output-format";

fn hierarchy_error(message: impl Into<String>, origin: Origin) -> Diagnostic {
    Diagnostic::error(HIERARCHY, message).at(span(origin), "")
}
