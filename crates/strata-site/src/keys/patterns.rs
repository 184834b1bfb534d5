//! Finds the patterns of `lookup_options` that match a key, without trying each of them.
//!
//! Most patterns contain text that every match has too. One search finds all such literals in a key,
//! and only their patterns are run. Take these three:
//!
//! ```text
//! ^profile::.*::users$    waits for `::users`
//! ^profile::db::(a|b)$    waits for `profile::db::`
//! ^(?!test).*             has no known literal
//! ```
//!
//! The key `profile::web::users` runs the first and the last. The key `ntp::servers` runs only the last.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use aho_corasick::{AhoCorasick, AhoCorasickKind};
use hashbrown::HashMap;
use regex_syntax::hir::HirKind;
use strata_value::Key;

use super::Link;
use crate::hierarchy::Hierarchy;

/// The entries of `lookup_options` that can match several keys.
#[derive(Default)]
pub(crate) struct Patterns {
    /// For each pattern, the entries that have it as their name. No list is empty.
    links: Vec<Vec<Link>>,
    /// The patterns that are run for every key, as positions in `links`.
    unfiltered: Vec<usize>,
    /// For each literal of `searcher`, the patterns that wait for it.
    by_literal: Vec<Vec<usize>>,
    searcher: Option<AhoCorasick>,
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
        patterns.add_filter(&literals);
        patterns
    }

    /// Lists the entries that match a key, or may do so, in no particular order.
    pub(crate) fn matching(&self, hierarchy: &Hierarchy, key: &str) -> Vec<Link> {
        let mut candidates = self.unfiltered.clone();
        if let Some(searcher) = &self.searcher {
            for found in searcher.find_overlapping_iter(key) {
                candidates.extend(&self.by_literal[found.pattern().as_usize()]);
            }
        }
        // A key can contain a literal twice.
        candidates.sort_unstable();
        candidates.dedup();

        let mut matching = Vec::new();
        for candidate in candidates {
            let links = &self.links[candidate];
            if let Some((file, position)) = links[0].entry
                && hierarchy.files[file].options[position].matches(key)
            {
                matching.extend(links);
            }
        }
        matching
    }

    /// Makes each pattern wait for the one of its literals that the fewest other patterns have.
    fn add_filter(&mut self, literals: &[Vec<Vec<u8>>]) {
        let mut counts: HashMap<&[u8], usize> = HashMap::new();
        for literal in literals.iter().flatten() {
            *counts.entry(literal).or_default() += 1;
        }
        let mut waiting: BTreeMap<&[u8], Vec<usize>> = BTreeMap::new();
        for (pattern, own) in literals.iter().enumerate() {
            match own.iter().min_by_key(|literal| (counts[&literal[..]], Reverse(literal.len()))) {
                Some(rarest) => waiting.entry(rarest).or_default().push(pattern),
                None => self.unfiltered.push(pattern),
            }
        }
        // This kind is the fastest to build, and keys are short.
        let kind = AhoCorasickKind::NoncontiguousNFA;
        match AhoCorasick::builder().kind(Some(kind)).build(waiting.keys()) {
            Ok(searcher) => {
                self.searcher = Some(searcher);
                self.by_literal = waiting.into_values().collect();
            }
            // The literals are too many for one searcher.
            Err(_) => self.unfiltered.extend(waiting.into_values().flatten()),
        }
    }
}

/// Lists text that every match of a pattern contains. The list is empty if that is unknown.
fn required_literals(pattern: &str) -> Vec<Vec<u8>> {
    // A token stands for any text, including more syntax.
    if !pattern.starts_with('^') || pattern.contains("%{") {
        return Vec::new();
    }
    // This parser refuses what only Ruby has, such as lookahead.
    let Ok(parsed) = regex_syntax::parse(pattern) else { return Vec::new() };
    let HirKind::Concat(parts) = parsed.kind() else { return Vec::new() };
    let mut literals = Vec::new();
    for part in parts {
        if let HirKind::Literal(literal) = part.kind() {
            literals.push(literal.0.to_vec());
        }
    }
    literals
}
