//! Loads modules and builds their call tree.

mod files;
mod library;
mod load;
mod lock;
mod source;
mod tree;

pub use files::SharedModules;
pub(crate) use files::{Alone, ModuleFiles};
pub(crate) use load::{Loaded, NOT_FETCHED, is_configuration, joined, load};
pub use lock::Lock;
pub use source::GitSource;
pub(crate) use source::{Source, is_fetched};
pub(crate) use tree::Tree;
