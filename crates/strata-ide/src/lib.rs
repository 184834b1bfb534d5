//! Answers the questions of an editor about a file and a byte offset.
//!
//! An [`Analysis`] has the texts of the open files, and one [`Workspace`](strata_workspace::Workspace) for each site
//! that they belong to. The workspace has all rules about names, values and secrets. This crate finds the name at
//! an offset, asks about it, and words the answer. [`symbols`] and [`format()`] need only the text.
//!
//! ```
//! use strata_ide::Analysis;
//!
//! # let site = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples/puppet");
//! let path = strata_repository::real(site.join("manifests/site.pp"));
//! let mut analysis = Analysis::new(Default::default());
//! analysis.set_text(&path, "include profile::web\nfile { 'half".into());
//!
//! assert!(analysis.definition(&path, 10)[0].path.ends_with("manifests/web.pp"));
//! assert_eq!(analysis.findings(&path)[0].message.lines().next(), Some("unclosed string"));
//! ```

mod analysis;
mod answers;
mod data;
mod disclosure;
mod findings;
mod hcl;
mod kind;
mod outline;
mod puppet;
mod repair;
mod request;
mod settings;
mod sites;
mod values;

pub use strata_kind_puppet::catalog::Rendering;
pub use strata_site::parallel::interruptible;

pub use analysis::Analysis;
pub use answers::{
    Completion, Completions, Finding, Fix, Hint, Hover, Place, Symbol, SymbolKind, TextEdit,
};
pub use kind::path_in_module;
pub use outline::{format, symbols};
