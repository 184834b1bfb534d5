//! `SemVerRange.new` and version ranges, in Puppet's variant of the node-semver grammar.

use std::cmp::Ordering;

use strata_value::Value;

use super::convert::{capsule, no_such_arguments};
use super::error::Reason;
use super::semver::{Version, is_qualifier, number};
use super::view::View;

/// A version range such as `>=1.0.0 <2.0.0 || ~3.1`.
#[derive(Clone, Debug, PartialEq)]
pub struct VersionRange {
    text: String,
    /// A version must satisfy every limit of at least one alternative.
    alternatives: Vec<Vec<Limit>>,
}

#[derive(Clone, Debug, PartialEq)]
struct Limit {
    /// The allowed results of comparing a version with the limit: less, equal, greater.
    allowed: [bool; 3],
    version: Version,
}

const AT_LEAST: [bool; 3] = [false, true, true];
const ABOVE: [bool; 3] = [false, false, true];
const AT_MOST: [bool; 3] = [true, true, false];
const BELOW: [bool; 3] = [true, false, false];
const EXACT: [bool; 3] = [false, true, false];

const SHAPE: &str = "the string is not a version range such as `>=1.0.0 <2.0.0`, `1.x` or `~1.2`";

/// The maximum length of a range, in bytes. A longer one is invalid.
const MAX_LEN: usize = 4096;

impl VersionRange {
    /// Parses a range. The error describes the problem.
    pub fn parse(text: &str) -> Result<Self, &'static str> {
        let lead = text.starts_with(|c: char| c.is_ascii_whitespace());
        if text.len() > MAX_LEN || lead && !text.trim().is_empty() {
            return Err(SHAPE);
        }
        let joined = join_operators(text);
        let filled = joined.trim_end_matches(|c: char| c.is_ascii_whitespace() || c == '|');
        if filled.is_empty() && joined.contains("||") {
            return Ok(Self { text: "*".to_owned(), alternatives: vec![vec![]] });
        }
        let alternatives = filled
            .split("||")
            .map(|part| alternative(part.trim_matches(|c: char| c.is_ascii_whitespace())))
            .collect::<Result<_, _>>()?;
        Ok(Self { text: text.to_owned(), alternatives })
    }

    /// The range as written.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Whether the range includes the version.
    ///
    /// A pre-release only matches `*`, or a range that names a pre-release of the same version.
    pub fn includes(&self, version: &Version) -> bool {
        self.alternatives.iter().any(|limits| {
            let named = limits.is_empty()
                || limits.iter().any(|limit| {
                    !limit.version.is_stable() && limit.version.numbers == version.numbers
                });
            (version.is_stable() || named) && limits.iter().all(|limit| limit.allows(version))
        })
    }
}

impl Limit {
    const fn new(allowed: [bool; 3], version: Version) -> Self {
        Self { allowed, version }
    }

    fn allows(&self, version: &Version) -> bool {
        match version.precedence(&self.version) {
            Ordering::Less => self.allowed[0],
            Ordering::Equal => self.allowed[1],
            Ordering::Greater => self.allowed[2],
        }
    }
}

/// Removes spaces, and a `v` that follows them, after each operator.
fn join_operators(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(c) = rest.chars().next() {
        out.push(c);
        rest = &rest[c.len_utf8()..];
        if matches!(c, '<' | '>' | '=' | '~' | '^') {
            let spaces = rest.trim_start_matches(|c: char| c.is_ascii_whitespace());
            rest =
                spaces.strip_prefix('v').filter(|_| spaces.len() == rest.len()).unwrap_or(spaces);
        }
    }
    out
}

/// Parses space-separated limits or a hyphen range.
fn alternative(text: &str) -> Result<Vec<Limit>, &'static str> {
    let words: Vec<&str> = text.split_ascii_whitespace().collect();
    if let [low, "-", high] = words.as_slice() {
        let (low, high) = (Partial::parse(low)?, Partial::parse(high)?);
        return Ok(vec![Limit::new(AT_LEAST, low.filled()), Limit::new(AT_MOST, high.filled())]);
    }
    if words.is_empty() {
        return Ok(vec![nothing()]);
    }
    let mut limits = vec![];
    for word in words {
        limits.extend(simple(word)?);
    }
    Ok(limits)
}

/// A limit that no version satisfies.
const fn nothing() -> Limit {
    Limit::new([false; 3], Version::stable(0, 0, 0))
}

/// A version whose parts may be missing or a wildcard.
struct Partial {
    parts: [Option<u64>; 3],
    version: Version,
}

impl Partial {
    fn parse(text: &str) -> Result<Self, &'static str> {
        let core_end = text.find(['-', '+']).unwrap_or(text.len());
        let (core, qualifiers) = text.split_at(core_end);
        let mut parts = [None; 3];
        let mut count = 0;
        for part in core.split('.') {
            let slot = parts.get_mut(count).ok_or(SHAPE)?;
            *slot = match part {
                "x" | "X" | "*" => None,
                digits => Some(number(digits).ok_or(SHAPE)?),
            };
            count += 1;
        }
        let (prerelease, build) = match qualifiers.split_once('+') {
            Some((prerelease, build)) => (prerelease, Some(build)),
            None => (qualifiers, None),
        };
        let prerelease = prerelease.strip_prefix('-');
        if !qualifiers.is_empty() && count < 3
            || !prerelease.is_none_or(is_qualifier)
            || !build.is_none_or(is_qualifier)
        {
            return Err(SHAPE);
        }
        let version = Version {
            numbers: parts.map(Option::unwrap_or_default),
            prerelease: prerelease.unwrap_or_default().to_owned(),
            build: build.unwrap_or_default().to_owned(),
        };
        Ok(Self { parts, version })
    }

    /// Fills missing parts with zeros.
    fn filled(self) -> Version {
        self.version
    }
}

/// The first version after all those with these leading numbers.
const fn after(major: u64, minor: Option<u64>) -> Version {
    match minor {
        Some(minor) => Version::stable(major, minor.saturating_add(1), 0),
        None => Version::stable(major.saturating_add(1), 0, 0),
    }
}

/// Parses an operator followed by a partial version.
fn simple(word: &str) -> Result<Vec<Limit>, &'static str> {
    let operators = ["<=", ">=", "~>", "~=", "<", ">", "=", "~", "^"];
    let operator = operators.into_iter().find(|op| word.starts_with(op)).unwrap_or("");
    let partial = Partial::parse(&word[operator.len()..])?;
    let [major, minor, patch] = partial.parts;
    let full = |partial: Partial| partial.filled();
    let between = |low, high| vec![Limit::new(AT_LEAST, low), Limit::new(BELOW, high)];
    Ok(match (operator, major, minor, patch) {
        (">=", ..) => vec![Limit::new(AT_LEAST, full(partial))],
        ("<", ..) => vec![Limit::new(BELOW, full(partial))],
        (">", None, ..) => vec![nothing()],
        (">", Some(major), Some(_), Some(_)) if major == partial.version.numbers[0] => {
            vec![Limit::new(ABOVE, full(partial))]
        }
        (">", Some(major), minor, _) => vec![Limit::new(AT_LEAST, after(major, minor))],
        // Puppet fails on a wildcard after these two operators.
        ("<=" | "^", None, ..) => return Err("a bare wildcard cannot follow `<=` or `^`"),
        ("<=", Some(_), Some(_), Some(_)) => vec![Limit::new(AT_MOST, full(partial))],
        ("<=", Some(major), minor, _) => vec![Limit::new(BELOW, after(major, minor))],
        (_, None, ..) => vec![],
        ("^", Some(major), minor, patch) if major > 0 => {
            let low = match (minor, patch) {
                (Some(_), Some(_)) => full(partial),
                (minor, _) => Version::stable(major, minor.unwrap_or(0), 0),
            };
            between(low, after(major, None))
        }
        ("~" | "~>" | "~=" | "^", Some(major), Some(minor), Some(_)) => {
            between(full(partial), after(major, Some(minor)))
        }
        (_, Some(_), Some(_), Some(_)) => vec![Limit::new(EXACT, full(partial))],
        (_, Some(major), minor, _) => {
            between(Version::stable(major, minor.unwrap_or(0), 0), after(major, minor))
        }
    })
}

pub(super) fn new(value: &View<'_>, arguments: &[Value]) -> Result<Value, Reason> {
    match (value, arguments) {
        (View::Text(""), []) => Err(SHAPE.into()),
        (View::Text(text), []) => {
            let range = VersionRange::parse(text)?;
            Ok(capsule("semverrange", range.text()))
        }
        (_, []) => Err("expected a string containing a version range".into()),
        _ => Err(no_such_arguments("none")),
    }
}

#[cfg(test)]
mod tests {
    use super::super::semver::Version;
    use super::VersionRange;

    #[test]
    fn ranges_match_semantic_puppet() {
        // SemanticPuppet::VersionRange.parse(range).include?(version), semantic_puppet 1.0.4.
        for (range, version, expected) in [
            (">=1.0.0 <2.0.0", "1.5.0", true),
            (">=1.0.0 <2.0.0", "2.0.0", false),
            (">= 1.0.0", "1.0.0", true),
            ("1.x", "1.9.9", true),
            ("1.x", "2.0.0", false),
            ("~1.2.3", "1.2.9", true),
            ("~1.2.3", "1.3.0", false),
            ("^1.2.3", "1.9.0", true),
            ("^0.2.3", "0.3.0", false),
            ("1.0.0 - 2.0.0", "2.0.0", true),
            ("1.0.0 || 3.0.0", "3.0.0", true),
            (">1", "1.5.0", false),
            (">1", "2.0.0", true),
            ("<=1.2", "1.2.9", true),
            ("*", "1.0.0-rc1", true),
            (">=1.0.0-rc1", "1.0.0-rc2", true),
            (">=1.0.0-rc1", "1.0.1-rc2", false),
            ("1.0.0", "1.0.0", true),
            (">*", "1.0.0", false),
        ] {
            let parsed = VersionRange::parse(range).expect(range);
            let version = Version::parse(version).expect(version);
            assert_eq!(parsed.includes(&version), expected, "{range} {version}");
        }
        for text in ["abc", "^*", "1.2.3.4", "1.2-rc1", ">="] {
            assert!(VersionRange::parse(text).is_err(), "{text}");
        }
    }
}
