//! A Hiera tree, with the Puppet code beside it.

pub(crate) mod builder;
pub mod catalog;
pub(crate) mod code;
pub(crate) mod data_file;
pub(crate) mod fleet;
pub(crate) mod hierarchy;
pub(crate) mod hosts;
pub(crate) mod keys;
pub(crate) mod legacy_facts;
pub(crate) mod question;
pub mod samples;
pub(crate) mod secrets;
pub(crate) mod site;
pub(crate) mod variables_in_use;

pub use builder::Builder;
pub use code::puppetfile::{missing_modules, missing_modules_warning};
pub use code::{CodeIndex, CodePlace, has_code, is_own_module, module_directories};
pub use fleet::{Call, Fate, File, Fleet, HostLevel, Parameter, merging_call};
pub use site::{Answer, Site};

/// Reads the type aliases in a tree's module path, without its data. Broken files define none.
pub fn type_aliases(tree: &strata_hiera::Tree) -> strata_hiera::types::Aliases {
    let code = code::Code::read(&code::LazyCode::of(tree), |text| text.contains("type"));
    // Only code that was edited shares them.
    std::sync::Arc::into_inner(code.aliases).expect("fresh code has its own aliases")
}
