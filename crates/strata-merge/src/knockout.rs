//! Matching of knockout prefixes.

use std::fmt;
use std::sync::Arc;

use fancy_regex::{Regex, RegexBuilder};

use crate::error::{Cause, MergeError};

/// The prefix that marks a value for removal in a deep merge.
///
/// As in the `deep_merge` gem, the prefix is a regular expression after `^`, which matches at the
/// start of every line. So `.` matches any character, and `a|b` matches `b` anywhere. An invalid
/// expression fails only when it is matched against a string. An empty prefix fails whenever two
/// values are merged.
#[derive(Clone)]
pub struct Knockout(Arc<Inner>);

struct Inner {
    prefix: String,
    matcher: Matcher,
}

enum Matcher {
    /// The prefix has no special characters.
    Literal,
    Pattern(Box<Regex>),
    /// The error from compiling the expression.
    Broken(String),
}

/// The backtracking steps allowed per string. Past them, the merge fails.
const BACKTRACK_LIMIT: usize = 100_000;

impl Knockout {
    /// Compiles a prefix. Errors are reported when it is used.
    pub fn new(prefix: impl Into<String>) -> Self {
        let prefix = prefix.into();
        let matcher = if prefix.contains(is_special) { pattern(&prefix) } else { Matcher::Literal };
        Self(Arc::new(Inner { prefix, matcher }))
    }

    /// Returns the prefix as it was given.
    pub fn prefix(&self) -> &str {
        &self.0.prefix
    }

    /// Fails if the prefix is empty.
    pub(crate) fn check(&self) -> Result<(), Cause> {
        if self.0.prefix.is_empty() { Err(Cause::EmptyPrefix) } else { Ok(()) }
    }

    /// An empty match counts.
    pub(crate) fn matches(&self, text: &str) -> Result<bool, Cause> {
        match &self.0.matcher {
            Matcher::Literal => Ok(self.next_literal(text, 0).is_some()),
            Matcher::Pattern(regex) => regex.is_match(text).map_err(|e| self.broken(&e)),
            Matcher::Broken(message) => Err(self.broken(message)),
        }
    }

    /// Removes every match of the prefix. Returns `None` if that changes nothing.
    pub(crate) fn strip(&self, text: &str) -> Result<Option<String>, Cause> {
        let mut rest = String::new();
        let mut copied = 0;
        let mut from = 0;
        while let Some((start, end)) = self.next(text, from)? {
            if end > start {
                rest.push_str(&text[copied..start]);
                copied = end;
                from = end;
            } else if let Some(c) = text[end..].chars().next() {
                from = end + c.len_utf8();
            } else {
                break;
            }
        }
        Ok((copied > 0).then(|| rest + &text[copied..]))
    }

    fn next(&self, text: &str, from: usize) -> Result<Option<(usize, usize)>, Cause> {
        match &self.0.matcher {
            Matcher::Literal => Ok(self.next_literal(text, from)),
            Matcher::Pattern(regex) => match regex.find_from_pos(text, from) {
                Ok(found) => Ok(found.map(|m| (m.start(), m.end()))),
                Err(e) => Err(self.broken(&e)),
            },
            Matcher::Broken(message) => Err(self.broken(message)),
        }
    }

    /// Finds the next line at or after `from` that starts with the prefix.
    fn next_literal(&self, text: &str, from: usize) -> Option<(usize, usize)> {
        let prefix = self.0.prefix.as_bytes();
        let bytes = text.as_bytes();
        let mut start = from;
        if from > 0 && bytes[from - 1] != b'\n' {
            start = from + memchr::memchr(b'\n', &bytes[from..])? + 1;
        }
        loop {
            if bytes[start..].starts_with(prefix) {
                return Some((start, start + prefix.len()));
            }
            start += memchr::memchr(b'\n', &bytes[start..])? + 1;
        }
    }

    fn broken(&self, message: &impl ToString) -> Cause {
        Cause::Prefix { prefix: self.0.prefix.clone(), message: message.to_string() }
    }
}

impl fmt::Debug for Knockout {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Knockout").field(&self.0.prefix).finish()
    }
}

impl From<Cause> for MergeError {
    fn from(cause: Cause) -> Self {
        Self::new(cause, strata_value::Origin::NONE)
    }
}

const fn is_special(c: char) -> bool {
    matches!(c, '\\' | '.' | '*' | '+' | '?' | '^' | '$' | '|' | '(' | ')' | '[' | ']' | '{' | '}')
}

fn pattern(prefix: &str) -> Matcher {
    let (anchor, rest) = anchor(prefix);
    let built = RegexBuilder::new(&(anchor.to_owned() + &with_ascii_classes(rest)))
        .oniguruma_mode(true)
        .multi_line(true)
        .backtrack_limit(BACKTRACK_LIMIT)
        .build();
    match built {
        Ok(regex) => Matcher::Pattern(Box::new(regex)),
        Err(error) => Matcher::Broken(error.to_string()),
    }
}

/// Splits off quantifiers that would apply to the leading `^`. Returns the anchor and the remaining
/// prefix.
///
/// Ruby allows them: `^*a` matches `a` anywhere, and `^+a` is `^a`. `fancy-regex` rejects them.
fn anchor(prefix: &str) -> (&'static str, &str) {
    let (mut anchor, mut rest) = ("^", prefix);
    while let Some((least, after)) = repetition(rest) {
        if least == 0 {
            anchor = "";
        }
        rest = after;
    }
    (anchor, rest)
}

/// Rewrites the character classes that are ASCII-only in Ruby but Unicode-aware in `fancy-regex`.
fn with_ascii_classes(expression: &str) -> String {
    let mut out = String::with_capacity(expression.len());
    let mut chars = expression.chars();
    while let Some(c) = chars.next() {
        let escaped = if c == '\\' { chars.next() } else { None };
        match escaped {
            Some('d') => out.push_str("[0-9]"),
            Some('D') => out.push_str("[^0-9]"),
            Some('w') => out.push_str("[0-9A-Za-z_]"),
            Some('W') => out.push_str("[^0-9A-Za-z_]"),
            Some('s') => out.push_str(r"[ \t\r\n\f\x0b]"),
            Some('S') => out.push_str(r"[^ \t\r\n\f\x0b]"),
            _ => {
                out.push(c);
                out.extend(escaped);
            }
        }
    }
    out
}

/// Parses a leading quantifier. Returns its minimum count and the rest of the expression.
fn repetition(text: &str) -> Option<(usize, &str)> {
    let (least, after) = match text.as_bytes().first()? {
        b'*' | b'?' => (0, &text[1..]),
        b'+' => (1, &text[1..]),
        b'{' => {
            let (range, after) = text[1..].split_once('}')?;
            let (least, most) = range.split_once(',').unwrap_or((range, range));
            let is_number = |digits: &str| digits.bytes().all(|b| b.is_ascii_digit());
            if !is_number(least) || !is_number(most) || least.is_empty() && most.is_empty() {
                return None;
            }
            (usize::from(!least.bytes().all(|b| b == b'0')), after)
        }
        _ => return None,
    };
    // Skip a lazy or possessive suffix.
    Some((least, after.trim_prefix(['?', '+'])))
}
