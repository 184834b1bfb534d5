//! Loads modules and builds their call tree.

mod load;
mod source;
mod tree;

pub(crate) use load::{joined, load};
pub(crate) use tree::Tree;
