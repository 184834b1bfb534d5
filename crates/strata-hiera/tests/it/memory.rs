//! In-memory trees, shared with the fuzz targets.

use std::sync::Arc;

use strata_hiera::Tree;
use strata_hiera::files::Memory;

/// Creates a tree from `/hiera.yaml`, with modules in `/modules`.
pub(crate) fn tree_of(files: &[(&str, &[u8])]) -> Tree {
    let files: Memory = files.iter().copied().collect();
    Tree::open_in("/", Arc::new(files)).expect("the files include hiera.yaml")
}
