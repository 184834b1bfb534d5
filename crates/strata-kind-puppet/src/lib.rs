//! A Hiera tree, the Puppet code next to it, and its hosts.
//!
//! A [`Site`] is built once and then asked about all hosts together. Hosts share work three times:
//!
//! 1. A level is resolved once for all hosts that agree on its variables.
//! 2. A file is read once, however many hosts and levels name it.
//! 3. A key is looked up once for all hosts that agree on the files and variables it depends on.
//!
//! Files cannot tell everything: Puppet code sets variables, some levels call Vault, and there may be
//! no facts at all. Results that depend on such things are [`Outcome::Unknown`], never a guess.
//! A [`Fleet`] shares work in the same way, but takes the facts as complete. It lists who gets which
//! value, compares two states, and evaluates [`catalog`]s.
//!
//! ```
//! use std::sync::Arc;
//! use strata_hiera::{Facts, LookupKey, Tree, Value, files::Memory};
//! use strata_kind_puppet::{Outcome, Site};
//!
//! let files = Memory::from_iter([
//!     ("hiera.yaml", "{version: 5, hierarchy: [{name: Role, path: '%{role}.yaml'}]}"),
//!     ("data/web.yaml", "port: 443"),
//! ]);
//! let hosts = ["web", "db", "web"].map(|role| Facts::from([("role", role)]));
//! let site = Site::new(Tree::open_in(".", Arc::new(files))?, &hosts);
//!
//! let answers = site.answers(&LookupKey::root_only("port"));
//! assert_eq!(answers[0].hosts, [0, 2]);
//! assert_eq!(answers[0].outcome, Outcome::Value(Value::int(443)));
//! assert_eq!(answers[1].outcome, Outcome::Missing);
//! # Ok::<(), strata_hiera::Report>(())
//! ```

#![allow(missing_docs, reason = "only other crates of Strata use most items")]

mod builder;
pub mod catalog;
mod code;
pub mod data_file;
mod diff;
mod fleet;
mod hierarchy;
mod hosts;
mod keys;
mod legacy_facts;
pub mod lint;
mod question;
#[cfg(feature = "repository")]
pub mod repository;
pub mod samples;
pub mod secrets;
mod site;
mod test;
mod variables_in_use;

pub use strata_hiera::index::Outcome;

pub use builder::Builder;
pub use code::puppetfile::{missing_modules, missing_modules_warning};
pub use code::{CodeIndex, CodePlace, has_code, is_own_module, module_directories};
pub use fleet::{File, Fleet, HostLevel, notes};
pub use site::{Answer, Site};

/// Reads the type aliases in a tree's module path, without its data. Broken files define none.
pub fn type_aliases(tree: &strata_hiera::Tree) -> strata_hiera::types::Aliases {
    let code = code::Code::read(&code::LazyCode::of(tree), |text| text.contains("type"));
    // Only code after an edit shares its aliases with another version, so this `Arc` has one owner.
    std::sync::Arc::into_inner(code.aliases).expect("fresh code has its own aliases")
}
