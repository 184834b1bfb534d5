//! Finds the patterns of `lookup_options` that match a key.
//!
//! `^profile::.*::users$` can only match a key that contains `profile::` and `::users`. A [`Sieve`] looks for such
//! text of all patterns at once, so that few regular expressions have to run.

use hashbrown::HashMap;
use regex_syntax::hir::HirKind;
use strata_ruby_text::{Need, Sieve};
use strata_value::Key;

use super::Link;
use crate::hierarchy::Hierarchy;

/// The entries of `lookup_options` that can match several keys.
#[derive(Default)]
pub(crate) struct Patterns {
    /// For each pattern, the entries that have it as their name. No list is empty.
    links: Vec<Vec<Link>>,
    sieve: Sieve,
}

impl Patterns {
    /// Takes the name of each entry, and the link to it.
    pub(super) fn new(entries: &[(Key, Link)]) -> Self {
        let mut patterns = Self::default();
        let mut positions = HashMap::new();
        let mut literals = Vec::new();
        for &(name, link) in entries {
            let position = *positions.entry(name).or_insert(patterns.links.len());
            if position == patterns.links.len() {
                patterns.links.push(Vec::new());
                literals.push(required_literals(name.as_str().unwrap_or_default()));
            }
            patterns.links[position].push(link);
        }
        patterns.sieve = Sieve::new(&literals);
        patterns
    }

    /// Lists the entries that match a key, or may do so, in no particular order.
    pub(crate) fn matching(&self, hierarchy: &Hierarchy, key: &str) -> Vec<Link> {
        let mut matching = Vec::new();
        for candidate in self.sieve.candidates(key) {
            let links = &self.links[candidate];
            if let Some((file, position)) = links[0].entry
                && hierarchy.files[file].options[position].matches(key)
            {
                matching.extend(links);
            }
        }
        matching
    }
}

/// Lists text that every match of a pattern contains. The list is empty if that is unknown.
///
/// The pattern may be one of Ruby or of Go, so this reads only the syntax that they share.
fn required_literals(pattern: &str) -> Vec<Need> {
    // A name without `^` is not a regular expression, but a key with a token. A token stands for any text, including more syntax.
    if !pattern.starts_with('^') || pattern.contains("%{") {
        return Vec::new();
    }
    // This parser refuses syntax that only Ruby has, such as lookahead. Such a pattern is then tried for every key.
    let Ok(parsed) = regex_syntax::parse(pattern) else { return Vec::new() };
    let HirKind::Concat(parts) = parsed.kind() else { return Vec::new() };
    let mut literals = Vec::new();
    for part in parts {
        if let HirKind::Literal(literal) = part.kind()
            && let Ok(text) = str::from_utf8(&literal.0)
        {
            literals.push(vec![text.to_owned()]);
        }
    }
    literals
}
