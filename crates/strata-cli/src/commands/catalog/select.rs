//! Selects resources by their references or their ids.

use strata_site::ResourceGlob;

/// Returns the resources that some glob matches, and whether each glob matches any. No glob selects all.
pub(super) fn among<'r, R>(
    all: &'r [R],
    globs: &[ResourceGlob],
    matches: impl Fn(&ResourceGlob, &R) -> bool,
) -> (Vec<&'r R>, Vec<bool>) {
    if globs.is_empty() {
        return (all.iter().collect(), Vec::new());
    }
    let mut selected = Vec::new();
    let mut is_used = vec![false; globs.len()];
    for resource in all {
        let mut is_selected = false;
        for (glob, is_used) in globs.iter().zip(&mut is_used) {
            if matches(glob, resource) {
                is_selected = true;
                *is_used = true;
            }
        }
        if is_selected {
            selected.push(resource);
        }
    }
    (selected, is_used)
}
