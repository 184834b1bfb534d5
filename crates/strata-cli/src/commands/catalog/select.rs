//! Selects resources by their references.

use std::fmt;

use globset::{GlobBuilder, GlobMatcher};
use strata_site::catalog::Resource;

/// A reference in which `*` stands for any characters. A type alone stands for all of its resources.
#[derive(Clone, Debug)]
pub(super) struct ResourceGlob {
    written: String,
    matcher: GlobMatcher,
}

impl ResourceGlob {
    pub(super) fn parse(written: &str) -> Result<Self, String> {
        let (ty, title) = match written.split_once('[') {
            Some((ty, rest)) => {
                (ty, rest.strip_suffix(']').ok_or("the title needs a closing `]`")?)
            }
            None => (written, "*"),
        };
        // Code has the title in quotes.
        let unquoted = ['\'', '"'].iter().find_map(|it| title.strip_prefix(*it)?.strip_suffix(*it));
        let reference = format!("{ty}[{}]", unquoted.unwrap_or(title));
        let literals: Vec<_> = reference.split('*').map(globset::escape).collect();
        let mut pattern = literals.join("*");
        while pattern.contains("**") {
            pattern = pattern.replace("**", "*");
        }
        let glob =
            GlobBuilder::new(&pattern).case_insensitive(true).backslash_escape(false).build();
        let matcher = glob.map_err(|error| error.kind().to_string())?.compile_matcher();
        Ok(Self { written: written.to_owned(), matcher })
    }
}

impl fmt::Display for ResourceGlob {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&crate::report::one_line(&self.written))
    }
}

/// Returns the resources that some glob matches, and whether each glob matches any. No glob selects all.
pub(super) fn among<'r>(
    all: &'r [Resource],
    globs: &[ResourceGlob],
) -> (Vec<&'r Resource>, Vec<bool>) {
    if globs.is_empty() {
        return (all.iter().collect(), Vec::new());
    }
    let mut selected = Vec::new();
    let mut is_used = vec![false; globs.len()];
    for resource in all {
        // A secret title is hidden here, so that no glob can probe it.
        let reference = resource.reference();
        let mut is_selected = false;
        for (glob, is_used) in globs.iter().zip(&mut is_used) {
            if glob.matcher.is_match(&reference) {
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
