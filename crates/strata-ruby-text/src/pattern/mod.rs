//! Ruby regular expressions.

mod search;
mod sieve;
mod syntax;
mod traits;

use std::fmt;
use std::sync::{Arc, OnceLock};

use arcstr::ArcStr;
use fancy_regex::{BytesMode, Regex, RegexBuilder, RegexInput};

pub use self::search::Search;
pub use self::sieve::{Need, Sieve};
use self::syntax::{translate, translate_for_ascii};
pub use self::traits::Fidelity;
use self::traits::Traits;

/// A regular expression in Ruby's syntax.
///
/// `^` and `$` match at line boundaries, and the `m` flag lets `.` match a newline. `\d`, `\s` and
/// `\w` are ASCII-only; POSIX classes such as `[[:alpha:]]` cover Unicode.
#[derive(Clone, Debug)]
pub struct Pattern {
    source: ArcStr,
    shared: Arc<Shared>,
}

#[derive(Debug, Default)]
struct Shared {
    traits: OnceLock<Traits>,
    is_unsupported: OnceLock<bool>,
    /// For each limit, and for strings without and with a final newline.
    compiled: [[Compiled; 2]; BACKTRACK_LIMITS.len()],
}

/// The forms of a pattern, each compiled on first use.
#[derive(Debug, Default)]
struct Compiled {
    /// For strings of ASCII characters, if the pattern names no others. It compiles several times faster.
    ascii: OnceLock<Option<Box<Regex>>>,
    unicode: OnceLock<Result<Box<Regex>, BadPattern>>,
}

/// The bytes of a match, and then those of each group that took part in it.
pub type Groups = Vec<Option<std::ops::Range<usize>>>;

/// The reason why a regular expression is invalid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadPattern(pub String);

/// The backtracking steps of one search. Past the last, the search has no result.
///
/// A [`Search`] tries these in turn. All other searches have the last.
const BACKTRACK_LIMITS: [usize; 4] = [256, 4096, 65_536, 1_000_000];

/// The maximum length of a pattern, in bytes. A longer one does not compile.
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

    /// Escapes each `/` of a pattern that is not escaped yet, as in a literal.
    pub fn escape_slashes(source: &str) -> String {
        let mut out = String::with_capacity(source.len());
        let mut is_escaped = false;
        for c in source.chars() {
            if c == '/' && !is_escaped {
                out.push('\\');
            }
            is_escaped = c == '\\' && !is_escaped;
            out.push(c);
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
        if self.traits().rules_out(text) {
            return Ok(None);
        }
        groups(regex, RegexInput::new(text).from_pos(from)).map_err(|it| BadPattern(it.to_string()))
    }

    /// Lists text that every match contains, for a [`Sieve`]. The list is empty if that is unknown.
    pub fn needs(&self) -> &[Need] {
        self.traits().needs()
    }

    /// Lists the names of its groups.
    pub fn names(&self) -> &[String] {
        &self.traits().names
    }

    /// Whether it has a character beyond ASCII or a property, which ties it to UTF-8.
    pub fn names_unicode(&self) -> bool {
        self.traits().names_unicode
    }

    /// Whether its searches follow Ruby. This does not compile it.
    pub fn fidelity(&self) -> Fidelity {
        self.traits().fidelity
    }

    /// Whether it has a construct that only Ruby runs: `\X`, `(?~…)`, or an option such as `(?a)`.
    pub fn is_unsupported(&self) -> bool {
        *self.shared.is_unsupported.get_or_init(|| {
            // This search spares most patterns the parse.
            let mut groups = self.source.split("(?").skip(1);
            let has_option = groups
                .any(|it| it.trim_start_matches(['i', 'm', 'x']).starts_with(['a', 'd', 'u', '~']));
            (has_option || self.source.contains(r"\X")) && self.fidelity() == Fidelity::Doubtful
        })
    }

    /// Whether the form that a [`Search`] starts with compiles.
    pub fn is_searchable(&self) -> bool {
        self.form(true, false, 0).is_ok()
    }

    fn traits(&self) -> &Traits {
        self.shared.traits.get_or_init(|| Traits::of(&self.source))
    }

    /// Returns `None` if the pattern is unsupported, does not compile or exceeds the backtracking limit.
    pub fn try_match(&self, text: &str) -> Option<bool> {
        if self.is_unsupported() {
            return None;
        }
        self.regex(text).ok()?.is_match(text).ok()
    }

    /// Takes a pattern that is compiled on first use.
    pub fn lazy(source: &str) -> Self {
        Self { source: source.into(), shared: Arc::default() }
    }

    /// Returns the form that suits a string.
    fn regex(&self, text: &str) -> Result<&Regex, &BadPattern> {
        self.form(text.is_ascii(), text.ends_with('\n'), BACKTRACK_LIMITS.len() - 1)
    }

    fn form(
        &self,
        is_ascii: bool,
        final_newline: bool,
        effort: usize,
    ) -> Result<&Regex, &BadPattern> {
        let Compiled { ascii, unicode } = &self.shared.compiled[effort][usize::from(final_newline)];
        let is_short = self.source.len() <= MAX_SOURCE;
        let compile_for_ascii = || {
            compile(&translate_for_ascii(&self.source, final_newline)?, BytesMode::Ascii, effort)
                .ok()
        };
        if is_short
            && is_ascii
            && let Some(regex) = ascii.get_or_init(compile_for_ascii)
        {
            return Ok(regex);
        }
        let compile_for_unicode = || {
            if !is_short {
                return Err(BadPattern(format!("longer than {MAX_SOURCE} bytes")));
            }
            compile(&translate(&self.source, final_newline), BytesMode::Unicode, effort)
        };
        unicode.get_or_init(compile_for_unicode).as_deref()
    }
}

fn groups(regex: &Regex, input: RegexInput<'_, str>) -> fancy_regex::Result<Option<Groups>> {
    if regex.captures_len() == 1 {
        return Ok(regex.find_input(input)?.map(|whole| vec![Some(whole.range())]));
    }
    let Some(found) = regex.captures_input(input)? else { return Ok(None) };
    Ok(Some(found.iter().map(|group| group.map(|it| it.range())).collect()))
}

fn compile(translated: &str, mode: BytesMode, effort: usize) -> Result<Box<Regex>, BadPattern> {
    RegexBuilder::new(translated)
        .multi_line(true)
        .oniguruma_mode(true)
        .bytes_mode(mode)
        .backtrack_limit(BACKTRACK_LIMITS[effort])
        .ignore_numbered_groups_when_named_groups_exist(true)
        .build()
        .map(Box::new)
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
                let ascii = compile(&ascii, BytesMode::Ascii, 3).expect(&source);
                let unicode = compile(&translate(&source, false), BytesMode::Unicode, 3).unwrap();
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
