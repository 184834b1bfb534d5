//! Layered manifests: from typed HCL variables, layers of data and a host's facts to a bundle.
//!
//! 1. A [`Configuration`] declares [`Variables`], their [`types`], and the resources built from them.
//! 2. [`Inputs`] selects a host's [`layers`], checks them against the types and merges them.
//! 3. [`Configuration::compile`] turns the values into a [`Catalog`], the host's desired state.
//! 4. [`bundle::encode()`] writes the catalog as one reproducible file.
//!
//! ```
//! use std::sync::{Arc, atomic::AtomicBool};
//!
//! use strata_diagnostics::SourceMap;
//! use strata_manifest::{Configuration, Inputs, Memory, bundle, read_facts};
//!
//! let main = r#"
//!     variable "port" { type = number }
//!     output "listen" { value = "${facts.host}:${var.port}" }
//! "#;
//! let manifest = "layers: [{path: common.yaml}, {path: '${facts.stage}.yaml'}]";
//! let files = [("main.hcl", main), ("common.yaml", "port: 8080"), ("live.yaml", "port: 443")];
//! let files = Arc::new(Memory::from_iter(files));
//!
//! // Once for all hosts.
//! let sources = SourceMap::default();
//! let configuration = Configuration::new(&sources, files.clone())?;
//! let manifest = sources.add("hierarchy.yaml", manifest.into());
//! let inputs = Inputs::new(&sources, Some(&manifest), None, configuration.variables(), files)?;
//!
//! // For each host.
//! let facts = read_facts(&sources.add_private("web1.yaml", "{host: web1, stage: live}".into()))?;
//! let resolved = inputs.resolve(&facts)?;
//! let catalog = configuration.compile(&facts, &resolved.values, &AtomicBool::new(false))?;
//! assert_eq!(catalog.outputs[0].value.as_str(), Some("web1:443"));
//!
//! let encoded = bundle::encode(&catalog)?;
//! assert_eq!(bundle::Bundle::read(&encoded.bytes)?.digest(), encoded.digest);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! Work that does not depend on a host happens once, at load time. Work per host is bounded by
//! [`limits`]. The crate does no I/O of its own: it reads through [`Files`].

pub mod bundle;
mod catalog;
mod configuration;
pub mod credentials;
mod declaration;
mod draft;
mod evaluate;
mod expression;
mod failure;
mod footprint;
mod functions;
mod graph;
mod health_check;
mod inventory;
pub mod layers;
pub mod limits;
mod module;
pub mod outline;
mod reference;
mod secret_uses;
pub mod types;
mod variable;

pub use catalog::{Asset, Catalog, InstanceKey, Output, Resource};
pub use configuration::Configuration;
pub use draft::{Draft, RemoteAsset};
pub use evaluate::{Inspection, Step};
pub use failure::Failure;
pub use footprint::Footprint;
pub use inventory::{Inventory, SavedHost};
pub use layers::{
    ExplainedPath, Explanation, FactDigests, Inputs, Resolved, check_facts, read_facts,
};
pub use module::{GitSource, Lock, SharedModules};
pub use secret_uses::SecretUse;
pub use strata_diagnostics::messages::CONFIGURATIONS as PAGES;
pub use strata_eval::{TemplatePiece, TemplateTrace};
pub use strata_files::{Cause, Contents, DecryptSops, Entries, FileError, Files, Memory};
pub use variable::{DefaultValue, Variable, Variables};

/// The mark of a secret by its content, while a configuration is evaluated.
const BY_CONTENT: strata_value::Marks = strata_value::Marks::custom(26).expect("a valid mark");

/// The mark of a command line into which a configuration has put a secret. A bundle does not store it.
pub const IN_ARGUMENTS: strata_value::Marks =
    strata_value::Marks::custom(25).expect("a valid mark");
