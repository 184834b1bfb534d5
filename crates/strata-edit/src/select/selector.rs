//! Paths with wildcards.

use std::fmt;
use std::str::FromStr;

use strata_value::written_path::{WrittenPath, WrittenStep};

/// A path such as `resource.aws_instance.*.tags["k8s.io/role"]`.
///
/// | step | selects |
/// | --- | --- |
/// | `name`, `'any text'`, `"any text"`, `["any text"]` | a block type, label, attribute or key |
/// | `aws_*` | the names that match; `*` alone also selects the elements of a list |
/// | `**` | any number of steps; it may appear once |
/// | `[0]`, `[*]` | elements of a list, repeated blocks, or the documents of a file |
/// | `[web]` | the element with this name |
/// | `[name=web]`, `[meta.name="a b"]` | those that have this value at this path; after a map, the map if it has |
/// | `[+]` | a new last element |
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selector(pub(super) Vec<Segment>);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Segment {
    Name(String),
    /// One digit without quotes. It selects like a name, but is probably a position in a list.
    Digit(String),
    Pattern(String),
    Deep,
    Index(usize),
    EachIndex,
    /// The name or the label of one element.
    Member(String),
    /// The names that lead to a value, and the text that it must have.
    Having(Vec<String>, String),
    Append,
}

impl Selector {
    /// Returns the first steps, if there are that many and each is a name without wildcards.
    pub fn leading_names(&self, count: usize) -> Option<Vec<&str>> {
        let steps = self.0.get(..count)?.iter();
        steps.map(Segment::name).collect()
    }

    /// Lists the steps that are names without wildcards.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.0.iter().filter_map(Segment::name)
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
        let path = WrittenPath::from_str(text).map_err(|error| SelectorError(error.message()))?;
        let segments: Vec<_> = path.steps().iter().map(Segment::of).collect();
        if segments.iter().filter(|segment| **segment == Segment::Deep).count() > 1 {
            return Err(SelectorError("`**` may appear only once"));
        }
        Ok(Self(segments))
    }
}

fn in_quotes(text: &str) -> String {
    format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
}

impl Segment {
    fn of(step: &WrittenStep) -> Self {
        match step {
            WrittenStep::Word(word) if word == "**" => Self::Deep,
            WrittenStep::Word(word) if word.contains('*') => Self::Pattern(word.clone()),
            WrittenStep::Word(word) if matches!(word.as_bytes(), [b'0'..=b'9']) => {
                Self::Digit(word.clone())
            }
            WrittenStep::Index(index) => Self::Index(*index),
            WrittenStep::Member(name) => Self::Member(name.clone()),
            WrittenStep::Having(names, text) => Self::Having(names.clone(), text.clone()),
            WrittenStep::Each => Self::EachIndex,
            WrittenStep::Append => Self::Append,
            key => Self::Name(key.key().unwrap_or_default().to_owned()),
        }
    }

    /// Returns the one name that it selects.
    pub(super) fn name(&self) -> Option<&str> {
        match self {
            Self::Name(name) | Self::Digit(name) => Some(name),
            _ => None,
        }
    }

    /// Whether it can select several parts.
    pub(super) const fn is_wildcard(&self) -> bool {
        matches!(self, Self::Pattern(_) | Self::Deep | Self::EachIndex | Self::Having(..))
    }

    /// Appends the step to a path, in a form that parses back to it.
    pub(super) fn write(&self, path: &mut String) {
        let dot = if path.is_empty() { "" } else { "." };
        match self {
            Self::Name(name) if name.is_empty() || name.contains(['.', '[', '"', '\'', '*']) => {
                path.extend([dot, &in_quotes(name)]);
            }
            Self::Name(text) | Self::Digit(text) | Self::Pattern(text) => path.extend([dot, text]),
            Self::Deep => path.extend([dot, "**"]),
            Self::Index(index) => path.extend(["[", &index.to_string(), "]"]),
            Self::EachIndex => path.push_str("[*]"),
            Self::Member(name) => path.extend(["[", name, "]"]),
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
            Self::Name(wanted) | Self::Digit(wanted) => wanted == name,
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
