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
                None if rest.starts_with('"') => quoted(rest)?,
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
fn quoted(text: &str) -> Result<(Segment, &str), SelectorError> {
    let (mut chars, mut name) = (text[1..].chars(), String::new());
    loop {
        match chars.next().ok_or(SelectorError("a quote is not closed"))? {
            '"' => return Ok((Segment::Name(name), chars.as_str())),
            '\\' => name.extend(chars.next()),
            other => name.push(other),
        }
    }
}

fn bracketed(text: &str) -> Result<(Segment, &str), SelectorError> {
    let invalid = SelectorError("brackets hold an index, `*`, `+` or a name in quotes");
    if text.starts_with('"') {
        let (name, rest) = quoted(text)?;
        return Ok((name, rest.strip_prefix(']').ok_or(invalid)?));
    }
    match text.split_once(']') {
        Some(("*" | "", rest)) => Ok((Segment::EachIndex, rest)),
        Some(("+", rest)) => Ok((Segment::Append, rest)),
        Some((digits, rest)) => Ok((Segment::Index(digits.parse().map_err(|_| invalid)?), rest)),
        None => Err(invalid),
    }
}

impl Segment {
    /// Appends the step to a path, in a form that parses back to it.
    pub(super) fn write(&self, path: &mut String) {
        let dot = if path.is_empty() { "" } else { "." };
        match self {
            Self::Name(name) if name.is_empty() || name.contains(['.', '[', '"', '*']) => {
                path.extend([dot, "\"", &name.replace('\\', "\\\\").replace('"', "\\\""), "\""]);
            }
            Self::Name(text) | Self::Pattern(text) => path.extend([dot, text]),
            Self::Deep => path.extend([dot, "**"]),
            Self::Index(index) => path.extend(["[", &index.to_string(), "]"]),
            Self::EachIndex => path.push_str("[*]"),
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
