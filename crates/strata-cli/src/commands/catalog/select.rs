//! Selects resources by their references or their ids.

use std::fmt;

use globset::{GlobBuilder, GlobMatcher};

/// A reference or an id in which `*` stands for any characters. A type alone stands for all of its resources.
#[derive(Clone, Debug)]
pub(super) struct ResourceGlob {
    written: String,
    reference: GlobMatcher,
    id: GlobMatcher,
}

impl ResourceGlob {
    pub(super) fn parse(written: &str) -> Result<Self, String> {
        let (ty, title) = match written.split_once('[') {
            Some((_, rest)) if !rest.contains(']') => {
                return Err("the title needs a closing `]`".to_owned());
            }
            Some((ty, rest)) => (ty, rest.strip_suffix(']').unwrap_or(rest)),
            None => (written, "*"),
        };
        // Code has the title in quotes.
        let unquoted = ['\'', '"'].iter().find_map(|it| title.strip_prefix(*it)?.strip_suffix(*it));
        Ok(Self {
            written: written.to_owned(),
            reference: matcher(&format!("{ty}[{}]", unquoted.unwrap_or(title)))?,
            id: matcher(written)?,
        })
    }

    pub(super) fn matches_reference(&self, reference: &str) -> bool {
        self.reference.is_match(reference)
    }

    /// The start of an id stands for all below it: `module.web` for `module.web["a"].file.config`.
    pub(super) fn matches_id(&self, ty: &str, id: &str) -> bool {
        let starts = id.match_indices(['.', '[']).map(|(end, _)| &id[..end]);
        starts.chain([id, ty]).any(|name| self.id.is_match(name))
    }
}

fn matcher(text: &str) -> Result<GlobMatcher, String> {
    let literals: Vec<_> = text.split('*').map(globset::escape).collect();
    let mut pattern = literals.join("*");
    while pattern.contains("**") {
        pattern = pattern.replace("**", "*");
    }
    let glob = GlobBuilder::new(&pattern).case_insensitive(true).backslash_escape(false).build();
    Ok(glob.map_err(|error| error.kind().to_string())?.compile_matcher())
}

impl fmt::Display for ResourceGlob {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&crate::report::one_line(&self.written))
    }
}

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
