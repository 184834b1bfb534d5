//! Strings that are only partly known without evaluation.

use std::fmt;

/// Stands for an interpolation in text that is scanned again. It is a valid name in Puppet and Ruby.
pub(crate) const HOLE: &str = "strata0computed0part";

/// A key or class name. It displays with `*` for each run of parts that are not literal.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Pattern(Vec<Part>);

/// A piece of a [`Pattern`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Part {
    /// Never empty, and never next to another literal.
    Literal(String),
    /// A variable in Hiera's notation: `$facts['os']['family']` is `facts.os.family`. It may be
    /// local to the owner, but not to a lambda or a function.
    Variable(String),
    /// Any other expression.
    Computed,
}

impl Part {
    /// Splits a string at each [`HOLE`].
    pub(crate) fn split(text: &str) -> impl Iterator<Item = Self> {
        text.split(HOLE).flat_map(|piece| [Self::Computed, Self::Literal(piece.into())]).skip(1)
    }
}

impl Pattern {
    /// The pieces, from left to right.
    pub fn parts(&self) -> &[Part] {
        &self.0
    }

    /// The whole string, if nothing in it is computed.
    pub fn as_literal(&self) -> Option<&str> {
        match self.parts() {
            [] => Some(""),
            [Part::Literal(text)] => Some(text),
            _ => None,
        }
    }

    /// Removes a leading `::`, and makes the literal parts lower case.
    pub(crate) fn as_class_name(&self) -> Self {
        let normal = |(at, part): (usize, &Part)| match part {
            Part::Literal(text) if at == 0 => {
                Part::Literal(text.trim_start_matches("::").to_lowercase())
            }
            Part::Literal(text) => Part::Literal(text.to_lowercase()),
            other => other.clone(),
        };
        self.0.iter().enumerate().map(normal).collect()
    }
}

impl FromIterator<Part> for Pattern {
    fn from_iter<I: IntoIterator<Item = Part>>(parts: I) -> Self {
        let mut joined = Vec::new();
        for part in parts {
            match (joined.last_mut(), part) {
                (_, Part::Literal(text)) if text.is_empty() => {}
                (Some(Part::Literal(last)), Part::Literal(text)) => last.push_str(&text),
                (_, part) => joined.push(part),
            }
        }
        Self(joined)
    }
}

impl From<Part> for Pattern {
    fn from(part: Part) -> Self {
        Self::from_iter([part])
    }
}

impl fmt::Display for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(text) = self.as_literal() {
            return f.write_str(text);
        }
        let pieces =
            self.0.iter().map(|part| if let Part::Literal(text) = part { text } else { "*" });
        let mut chars: Vec<char> = pieces.flat_map(str::chars).collect();
        chars.dedup_by(|a, b| (*a, *b) == ('*', '*'));
        f.write_str(&String::from_iter(chars))
    }
}
