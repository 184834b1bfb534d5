//! Finds the few of many patterns that may match a string, without trying each of them.
//!
//! Most patterns contain text that every match has too. One search finds all such literals in the string,
//! and only their patterns are candidates. Take these three:
//!
//! ```text
//! ^web\d+\.example      waits for `web`, because the next pattern has `.example` too
//! ^(db|dns)\.example    waits for `db` and for `dns`
//! ^[a-z]+$              has no literal
//! ```
//!
//! For `dns.example`, the last two are candidates. For `mail.example`, only the last is.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use aho_corasick::{AhoCorasick, AhoCorasickKind};
use fancy_regex::Expr;

/// Strings of which every match of a pattern contains at least one.
pub type Need = Vec<String>;

/// An index of patterns by the literals that they need.
#[derive(Debug, Default)]
pub struct Sieve {
    /// The positions of the patterns that are candidates for every string.
    always: Vec<usize>,
    /// For each literal of `searcher`, the patterns that wait for it.
    by_literal: Vec<Vec<usize>>,
    searcher: Option<AhoCorasick>,
}

impl Sieve {
    /// Takes the needs of each pattern. A pattern waits for the one that it shares with the fewest others.
    pub fn new(patterns: &[Vec<Need>]) -> Self {
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for literal in patterns.iter().flatten().flatten() {
            *counts.entry(literal).or_default() += 1;
        }
        let rank = |need: &&Need| {
            let most_shared = need.iter().map(|literal| counts[literal.as_str()]).max();
            (most_shared, Reverse(shortest(need)))
        };

        let mut sieve = Self::default();
        let mut waiting: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        for (position, needs) in patterns.iter().enumerate() {
            let Some(rarest) = needs.iter().min_by_key(rank) else {
                sieve.always.push(position);
                continue;
            };
            for literal in rarest {
                waiting.entry(literal).or_default().push(position);
            }
        }

        // This kind is the fastest to build, and the strings are short.
        let kind = AhoCorasickKind::NoncontiguousNFA;
        match AhoCorasick::builder().kind(Some(kind)).build(waiting.keys()) {
            Ok(searcher) => {
                sieve.searcher = Some(searcher);
                sieve.by_literal = waiting.into_values().collect();
            }
            // The literals are too many for one searcher.
            Err(_) => sieve.always.extend(waiting.into_values().flatten()),
        }
        sieve
    }

    /// Lists the positions of the patterns that may match, in ascending order.
    pub fn candidates(&self, text: &str) -> Vec<usize> {
        let mut candidates = self.always.clone();
        if let Some(searcher) = &self.searcher {
            for found in searcher.find_overlapping_iter(text) {
                candidates.extend(&self.by_literal[found.pattern().as_usize()]);
            }
        }
        // A string can contain a literal twice.
        candidates.sort_unstable();
        candidates.dedup();
        candidates
    }
}

/// Returns `[[web], [1, 2]]` for `/^web(1|2)/`.
pub(super) fn needs_of(expr: &Expr) -> Vec<Need> {
    match expr {
        Expr::Literal { .. } => needs_of_sequence(std::slice::from_ref(expr)),
        Expr::Concat(parts) => needs_of_sequence(parts),
        Expr::Group(_) | Expr::Repeat { lo: 1.., .. } => {
            expr.children_iter().flat_map(needs_of).collect()
        }
        Expr::Alt(options) => {
            let mut joined = Need::new();
            for option in options {
                let Some(longest) = needs_of(option).into_iter().max_by_key(shortest) else {
                    return Vec::new();
                };
                joined.extend(longest);
            }
            vec![joined]
        }
        _ => Vec::new(),
    }
}

fn needs_of_sequence(parts: &[Expr]) -> Vec<Need> {
    let mut needs = Vec::new();
    let mut letters = String::new();
    for part in parts {
        match part {
            // The engine may take it for the start of a repetition.
            Expr::Literal { val, .. } if val == "{" => return Vec::new(),
            Expr::Literal { val, casei: false } if val.is_ascii() => letters.push_str(val),
            _ => {
                if !letters.is_empty() {
                    needs.push(vec![std::mem::take(&mut letters)]);
                }
                if !matches!(part, Expr::Literal { .. }) {
                    needs.extend(needs_of(part));
                }
            }
        }
    }
    if !letters.is_empty() {
        needs.push(vec![letters]);
    }
    needs
}

fn shortest(need: &Need) -> Option<usize> {
    need.iter().map(String::len).min()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Pattern;

    fn sieve_of(sources: &[&str]) -> Sieve {
        let needs = sources.iter().map(|it| Pattern::new(it).unwrap().needs().to_vec());
        Sieve::new(&needs.collect::<Vec<_>>())
    }

    #[test]
    fn a_pattern_waits_for_its_rarest_literal() {
        let sieve = sieve_of(&[r"^web\d+\.example", r"^(db|dns)\.example", "^[a-z]+$"]);
        assert_eq!(sieve.candidates("dns.example"), [1, 2]);
        assert_eq!(sieve.candidates("mail.example"), [2]);
    }

    #[test]
    fn each_pattern_that_matches_is_a_candidate() {
        let pieces =
            ["a", "b", "ab?", "(ab)*", "(a|b)", "(ab|)", "(?i:A)", "(?!b)", "b{0,1}", "|", "(ba)+"];
        let mut sources = Vec::new();
        for first in pieces {
            for second in pieces {
                sources.extend(pieces.map(|third| [first, second, third].concat()));
            }
        }
        let sieve = sieve_of(&sources.iter().map(String::as_str).collect::<Vec<_>>());
        // `Pattern` uses the same literals, so the engine itself is the judge.
        let engines = sources.iter().map(|it| fancy_regex::Regex::new(it).unwrap());
        let engines: Vec<_> = engines.collect();
        for text in ["", "a", "b", "A", "aa", "ab", "ba", "bb", "aab", "aba", "bab", "Aba", "baba"]
        {
            let candidates = sieve.candidates(text);
            for (at, engine) in engines.iter().enumerate() {
                let is_missed = engine.is_match(text).unwrap() && !candidates.contains(&at);
                assert!(!is_missed, "/{}/ on `{text}`", sources[at]);
            }
        }
    }
}
