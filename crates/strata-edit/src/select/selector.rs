//! Paths with wildcards.

use std::fmt;
use std::str::FromStr;

/// A path such as `resource.aws_instance.*.tags["k8s.io/role"]`.
///
/// | step | selects |
/// | --- | --- |
/// | `name`, `"any text"`, `["any text"]` | a block type, label, attribute or key |
/// | `aws_*` | the names that match; `*` alone also selects the elements of a list |
/// | `**` | any number of steps; it may appear once |
/// | `[0]`, `[*]` | elements of a list, repeated blocks, or the documents of a file |
/// | `[name=web]`, `[meta.name="a b"]` | those that have this value at this path; after a map, the map if it has |
/// | `[+]` | a new last element |
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selector(pub(super) Vec<Segment>);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Segment {
    Name(String),
    Pattern(String),
    Deep,
    Index(usize),
    EachIndex,
    /// The names that lead to a value, and the text that it must have.
    Having(Vec<String>, String),
    Append,
}

impl Selector {
    /// Returns the first steps, if there are that many and each is a name without wildcards.
    pub fn leading_names(&self, count: usize) -> Option<Vec<&str>> {
        let steps = self.0.get(..count)?.iter();
        steps
            .map(|step| if let Segment::Name(name) = step { Some(name.as_str()) } else { None })
            .collect()
    }
}

/// The reason a string is not a [`Selector`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SelectorError(&'static str);

impl fmt::Display for SelectorError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}

impl std::error::Error for SelectorError {}

impl FromStr for Selector {
    type Err = SelectorError;

    fn from_str(text: &str) -> Result<Self, SelectorError> {
        // People who know `jq` start with a dot.
        let (mut rest, mut segments) = (text.strip_prefix('.').unwrap_or(text), Vec::new());
        loop {
            let segment;
            (segment, rest) = match rest.strip_prefix('[') {
                Some(inner) => bracketed(inner)?,
                None if rest.starts_with('"') => {
                    quoted(rest).map(|(name, rest)| (Segment::Name(name), rest))?
                }
                None => word(rest)?,
            };
            if segment == Segment::Deep && segments.contains(&segment) {
                return Err(SelectorError("`**` may appear only once"));
            }
            segments.push(segment);
            rest = match rest.as_bytes().first() {
                None => return Ok(Self(segments)),
                Some(b'[') => rest,
                Some(b'.') => &rest[1..],
                _ => return Err(SelectorError("expected `.` or `[` after a step")),
            };
        }
    }
}

fn word(text: &str) -> Result<(Segment, &str), SelectorError> {
    let (word, rest) = text.split_at(text.find(['.', '[', '"']).unwrap_or(text.len()));
    let segment = match word {
        "" => {
            return Err(SelectorError("a name is missing; write for example `module.web.source`"));
        }
        "**" => Segment::Deep,
        _ if word.contains('*') => Segment::Pattern(word.to_owned()),
        _ => Segment::Name(word.to_owned()),
    };
    Ok((segment, rest))
}

/// A backslash makes the next character literal.
fn quoted(text: &str) -> Result<(String, &str), SelectorError> {
    let (mut chars, mut name) = (text[1..].chars(), String::new());
    loop {
        match chars.next().ok_or(SelectorError("a quote is not closed"))? {
            '"' => return Ok((name, chars.as_str())),
            '\\' => name.extend(chars.next()),
            other => name.push(other),
        }
    }
}

fn bracketed(text: &str) -> Result<(Segment, &str), SelectorError> {
    let invalid =
        SelectorError("brackets hold an index, `*`, `+`, `NAME=VALUE` or a name in quotes");
    if let Some((names, rest)) = names_before_sign(text) {
        let (value, rest) = match rest.split_once(']') {
            _ if rest.starts_with('"') => {
                let (value, rest) = quoted(rest)?;
                (value, rest.strip_prefix(']').ok_or(invalid)?)
            }
            Some((value, _)) if value.starts_with(['=', '\'']) => {
                return Err(SelectorError("write `[name=web]` or `[name=\"web\"]`"));
            }
            Some((value, rest)) => (value.to_owned(), rest),
            None => return Err(invalid),
        };
        return Ok((Segment::Having(names, value), rest));
    }
    if text.starts_with('"') {
        let (name, rest) = quoted(text)?;
        return Ok((Segment::Name(name), rest.strip_prefix(']').ok_or(invalid)?));
    }
    match text.split_once(']') {
        Some(("*" | "", rest)) => Ok((Segment::EachIndex, rest)),
        Some(("+", rest)) => Ok((Segment::Append, rest)),
        Some((digits, rest)) => Ok((Segment::Index(digits.parse().map_err(|_| invalid)?), rest)),
        None => Err(invalid),
    }
}

/// Reads `meta.name=` at the start of a text, and returns the names and the rest.
fn names_before_sign(mut text: &str) -> Option<(Vec<String>, &str)> {
    let mut names = Vec::new();
    loop {
        let (name, rest) = if text.starts_with('"') {
            quoted(text).ok()?
        } else {
            // A space or `!` before the sign would silently become a part of the name.
            let end = text.find(['.', '=', ']', '"', '*', '!', ' ']).filter(|end| *end > 0)?;
            (text[..end].to_owned(), &text[end..])
        };
        names.push(name);
        if let Some(value) = rest.strip_prefix('=') {
            return Some((names, value));
        }
        text = rest.strip_prefix('.')?;
    }
}

fn in_quotes(text: &str) -> String {
    format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
}

impl Segment {
    /// Whether it can select several parts.
    pub(super) const fn is_wildcard(&self) -> bool {
        matches!(self, Self::Pattern(_) | Self::Deep | Self::EachIndex | Self::Having(..))
    }

    /// Appends the step to a path, in a form that parses back to it.
    pub(super) fn write(&self, path: &mut String) {
        let dot = if path.is_empty() { "" } else { "." };
        match self {
            Self::Name(name) if name.is_empty() || name.contains(['.', '[', '"', '*']) => {
                path.extend([dot, &in_quotes(name)]);
            }
            Self::Name(text) | Self::Pattern(text) => path.extend([dot, text]),
            Self::Deep => path.extend([dot, "**"]),
            Self::Index(index) => path.extend(["[", &index.to_string(), "]"]),
            Self::EachIndex => path.push_str("[*]"),
            Self::Having(names, value) => {
                let written = |text: &String| {
                    let is_plain = |c: char| c.is_alphanumeric() || "_-:/".contains(c);
                    let is_plain = !text.is_empty() && text.chars().all(is_plain);
                    if is_plain { text.clone() } else { in_quotes(text) }
                };
                let names: Vec<_> = names.iter().map(written).collect();
                path.extend(["[", &names.join("."), "=", &written(value), "]"]);
            }
            Self::Append => path.push_str("[+]"),
        }
    }

    pub(super) fn matches(&self, name: &str) -> bool {
        match self {
            Self::Name(wanted) => wanted == name,
            Self::Pattern(pattern) => {
                let mut parts = pattern.split('*');
                let ends = name.strip_prefix(parts.next().unwrap_or_default());
                let middle = ends.and_then(|it| it.strip_suffix(parts.next_back()?));
                middle
                    .and_then(|it| parts.try_fold(it, |rest, part| Some(rest.split_once(part)?.1)))
                    .is_some()
            }
            _ => false,
        }
    }
}

impl fmt::Display for Selector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut path = String::new();
        self.0.iter().for_each(|segment| segment.write(&mut path));
        f.write_str(&path)
    }
}
