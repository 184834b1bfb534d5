//! Ruby regular expressions.

use std::collections::HashMap;
use std::fmt;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use arcstr::ArcStr;
use fancy_regex::{Regex, RegexBuilder};

use super::pattern_syntax::translate;

/// A regular expression in Ruby's syntax.
///
/// `^` and `$` match at line boundaries, and the `m` flag lets `.` match a newline. `\d`, `\s` and
/// `\w` are ASCII-only; POSIX classes such as `[[:alpha:]]` cover Unicode.
#[derive(Clone, Debug)]
pub struct Pattern {
    source: ArcStr,
    /// Compiled on first use, for strings without and with a final newline.
    compiled: Arc<[OnceLock<Result<Regex, BadPattern>>; 2]>,
}

/// Patterns by source, so that each is compiled at most once.
#[derive(Debug, Default)]
pub(super) struct Patterns(Mutex<HashMap<ArcStr, Pattern>>);

/// The bytes of a match, and then those of each group that took part in it.
pub type Groups = Vec<Option<std::ops::Range<usize>>>;

/// The reason why a regular expression is invalid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadPattern(pub String);

/// A search that backtracks more often than this finds no match.
const BACKTRACK_LIMIT: usize = 1_000_000;

/// The maximum length of a pattern, in bytes.
const MAX_SOURCE: usize = 64 * 1024;

impl Pattern {
    /// Compiles a pattern, given without its delimiters.
    pub fn new(source: &str) -> Result<Self, BadPattern> {
        let pattern = Self::lazy(source);
        pattern.regex(false).map_err(Clone::clone)?;
        Ok(pattern)
    }

    /// The pattern as written, without its delimiters.
    pub fn source(&self) -> &ArcStr {
        &self.source
    }

    /// Whether the pattern matches anywhere in the string. Returns `false` if the search exceeds
    /// the backtracking limit.
    pub fn is_match(&self, text: &str) -> bool {
        self.try_match(text).unwrap_or(false)
    }

    /// Returns the reason if the pattern does not compile.
    pub fn check(&self) -> Result<(), BadPattern> {
        self.regex(false).map(drop).map_err(Clone::clone)
    }

    /// Finds the first match at or after an offset. It fails like [`Self::try_match`].
    pub fn search(&self, text: &str, from: usize) -> Result<Option<Groups>, BadPattern> {
        let regex = self.regex(text.ends_with('\n')).map_err(Clone::clone)?;
        if regex.captures_len() == 1 {
            let found = regex.find_from_pos(text, from).map_err(|it| BadPattern(it.to_string()))?;
            return Ok(found.map(|whole| vec![Some(whole.range())]));
        }
        let found = regex.captures_from_pos(text, from).map_err(|it| BadPattern(it.to_string()))?;
        let Some(found) = found else { return Ok(None) };
        // In Ruby, plain groups capture nothing once a group has a name.
        let has_names = regex.capture_names().any(|name| name.is_some());
        let mut groups = Vec::with_capacity(found.len());
        for (at, name) in regex.capture_names().enumerate() {
            if at == 0 || name.is_some() == has_names {
                groups.push(found.get(at).map(|group| group.range()));
            }
        }
        Ok(Some(groups))
    }

    /// Returns the position of a named group among the [`Groups`].
    pub fn group_named(&self, name: &str) -> Option<usize> {
        let position = self.regex(false).ok()?.capture_names().flatten().position(|it| it == name);
        position.map(|at| at + 1)
    }

    /// Returns `None` if the pattern does not compile or exceeds the backtracking limit.
    pub fn try_match(&self, text: &str) -> Option<bool> {
        self.regex(text.ends_with('\n')).ok()?.is_match(text).ok()
    }

    /// Takes a pattern from the cache without compiling it. Without a cache, it must compile now.
    pub(super) fn read(source: &str, cache: Option<&Patterns>) -> Result<Self, BadPattern> {
        cache.map_or_else(|| Self::new(source), |cache| Ok(cache.get(source)))
    }

    fn lazy(source: &str) -> Self {
        Self { source: source.into(), compiled: Arc::default() }
    }

    fn regex(&self, final_newline: bool) -> Result<&Regex, &BadPattern> {
        let compile = || {
            if self.source.len() > MAX_SOURCE {
                return Err(BadPattern(format!("longer than {MAX_SOURCE} bytes")));
            }
            RegexBuilder::new(&translate(&self.source, final_newline))
                .multi_line(true)
                .oniguruma_mode(true)
                .backtrack_limit(BACKTRACK_LIMIT)
                .build()
                .map_err(|error| BadPattern(error.to_string()))
        };
        self.compiled[usize::from(final_newline)].get_or_init(compile).as_ref()
    }
}

impl Patterns {
    pub(super) fn get(&self, source: &str) -> Pattern {
        let mut cache = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(pattern) = cache.get(source) {
            return pattern.clone();
        }
        cache.entry(source.into()).or_insert(Pattern::lazy(source)).clone()
    }
}

impl PartialEq for Pattern {
    fn eq(&self, other: &Self) -> bool {
        self.source == other.source
    }
}

impl fmt::Display for BadPattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "invalid regular expression: {}", self.0)
    }
}

impl std::error::Error for BadPattern {}

#[cfg(test)]
mod tests {
    use super::Pattern;

    #[test]
    fn patterns_follow_ruby() {
        // Checked with `ruby -e 'p "…" =~ /…/'`.
        for (source, text, expected) in [
            ("^b$", "a\nb\nc", true),
            (r"\Ab\z", "a\nb", false),
            ("a.b", "a\nb", false),
            ("(?m)a.b", "a\nb", true),
            ("(?m-i:a.b)", "a\nb", true),
            (r"\d", "\u{663}", false),
            (r"^\w+$", "é", false),
            (r"\A[[:alpha:]]+\z", "é", true),
            (r"[\d-]", "-", true),
            (r"[\D]", "1", false),
            (r"[]a]", "]", true),
            (r"[^]a]", "]", false),
            (r"a\/b", "a/b", true),
            (r"\A\h+\z", "beef", true),
            (r"\A(?<part>[0-9a-z]+)(?:\.\g<part>)*\Z", "1.a.b", true),
            (r"a\Z", "a\n", true),
            (r"a\Z", "a\n\n", false),
            ("^$", "a\n", false),
            (r"[^\0]\101", "0A", true),
            (r"\<a\>", "a", false),
            (r"[\w-.]", "-", true),
            ("[+--]", ",", true),
            ("a(?i)b|c", "c", false),
            ("(?x) a [ ] # [\n b", "a b", true),
            ("[[:^digit:]]", "1", false),
            ("(?<!a)b", "ab", false),
        ] {
            let pattern = Pattern::new(source).expect(source);
            assert_eq!(pattern.is_match(text), expected, "{source} on {text:?}");
        }
    }

    #[test]
    fn invalid_ruby_patterns_are_rejected() {
        for source in ["(", "[a", "*", "a(?<n>b", r"\p{NoSuch}"] {
            assert!(Pattern::new(source).is_err(), "{source}");
        }
    }
}
