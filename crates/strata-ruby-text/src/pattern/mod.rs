//! Ruby regular expressions.

mod syntax;

use std::fmt;
use std::sync::{Arc, OnceLock};

use arcstr::ArcStr;
use fancy_regex::{BytesMode, Regex, RegexBuilder};

use self::syntax::{translate, translate_for_ascii};

/// A regular expression in Ruby's syntax.
///
/// `^` and `$` match at line boundaries, and the `m` flag lets `.` match a newline. `\d`, `\s` and
/// `\w` are ASCII-only; POSIX classes such as `[[:alpha:]]` cover Unicode.
#[derive(Clone, Debug)]
pub struct Pattern {
    source: ArcStr,
    /// For strings without and with a final newline.
    compiled: Arc<[Compiled; 2]>,
}

/// The forms of a pattern, each compiled on first use.
#[derive(Debug, Default)]
struct Compiled {
    /// For strings of ASCII characters, if the pattern names no others. It compiles several times faster.
    ascii: OnceLock<Option<Regex>>,
    unicode: OnceLock<Result<Regex, BadPattern>>,
}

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
        pattern.check()?;
        Ok(pattern)
    }

    /// Ruby's `Regexp.escape`.
    pub fn escape(text: &str) -> String {
        let mut out = String::with_capacity(text.len() + 8);
        for c in text.chars() {
            let letter = match c {
                '\n' => 'n',
                '\t' => 't',
                '\r' => 'r',
                '\u{c}' => 'f',
                '\u{b}' => 'v',
                ' ' | '#' | '$' | '(' | ')' | '*' | '+' | '-' | '.' | '?' | '[' | '\\' | ']'
                | '^' | '{' | '|' | '}' => c,
                c => {
                    out.push(c);
                    continue;
                }
            };
            out.push('\\');
            out.push(letter);
        }
        out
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
        self.regex("").map(drop).map_err(Clone::clone)
    }

    /// Finds the first match at or after an offset. It fails like [`Self::try_match`].
    pub fn search(&self, text: &str, from: usize) -> Result<Option<Groups>, BadPattern> {
        let regex = self.regex(text).map_err(Clone::clone)?;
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
        let position = self.regex("").ok()?.capture_names().flatten().position(|it| it == name);
        position.map(|at| at + 1)
    }

    /// Returns `None` if the pattern does not compile or exceeds the backtracking limit.
    pub fn try_match(&self, text: &str) -> Option<bool> {
        self.regex(text).ok()?.is_match(text).ok()
    }

    /// Takes a pattern that is compiled on first use.
    pub fn lazy(source: &str) -> Self {
        Self { source: source.into(), compiled: Arc::default() }
    }

    /// Returns the form that suits a string.
    fn regex(&self, text: &str) -> Result<&Regex, &BadPattern> {
        let final_newline = text.ends_with('\n');
        let Compiled { ascii, unicode } = &self.compiled[usize::from(final_newline)];
        let is_short = self.source.len() <= MAX_SOURCE;
        let compile_for_ascii =
            || compile(&translate_for_ascii(&self.source, final_newline)?, BytesMode::Ascii).ok();
        if is_short
            && text.is_ascii()
            && let Some(regex) = ascii.get_or_init(compile_for_ascii)
        {
            return Ok(regex);
        }
        let compile_for_unicode = || {
            if !is_short {
                return Err(BadPattern(format!("longer than {MAX_SOURCE} bytes")));
            }
            compile(&translate(&self.source, final_newline), BytesMode::Unicode)
        };
        unicode.get_or_init(compile_for_unicode).as_ref()
    }
}

fn compile(translated: &str, mode: BytesMode) -> Result<Regex, BadPattern> {
    RegexBuilder::new(translated)
        .multi_line(true)
        .oniguruma_mode(true)
        .bytes_mode(mode)
        .backtrack_limit(BACKTRACK_LIMIT)
        .build()
        .map_err(|error| BadPattern(error.to_string()))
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
    use super::*;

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
    fn the_form_for_ascii_finds_what_that_for_unicode_does() {
        let classes =
            "alnum alpha ascii blank cntrl digit graph lower print punct space upper word xdigit";
        let classes =
            classes.split(' ').flat_map(|it| ["", "^"].map(|not| format!("[[:{not}{it}:]]")));
        let others =
            [".", "(?m).", r"\W", r"\S", r"\H", r"[^\0/]", r"\b.", r".\B", "(?i)[^k]", r"(?<!\d)."];
        for source in classes.chain(others.map(str::to_owned)) {
            for source in [format!("(?i){source}"), source] {
                let ascii = translate_for_ascii(&source, false).expect(&source);
                let ascii = compile(&ascii, BytesMode::Ascii).expect(&source);
                let unicode = compile(&translate(&source, false), BytesMode::Unicode).unwrap();
                let all: String = ('\0'..='\x7f').collect();
                let [found, expected] = [ascii, unicode].map(|regex| {
                    regex.find_iter(all.as_str()).map(|it| it.unwrap().range()).collect::<Vec<_>>()
                });
                assert_eq!(found, expected, "{source}");
            }
        }
        // The Kelvin sign is a capital `k`.
        assert!(Pattern::new(r"(?i)\u212a").unwrap().is_match("k"));
    }

    #[test]
    fn invalid_ruby_patterns_are_rejected() {
        for source in ["(", "[a", "*", "a(?<n>b", r"\p{NoSuch}"] {
            assert!(Pattern::new(source).is_err(), "{source}");
        }
    }
}
