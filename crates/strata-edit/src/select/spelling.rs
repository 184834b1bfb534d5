//! The other ways in which a file can spell the keys of a path.
//!
//! In any file, the flat key `server.port` stands for two steps. Spring Boot and ASP.NET also take
//! `poolSize` for `poolsize`, so a second spelling would be a duplicate key to them.

use super::selector::Segment;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Spelling {
    Plain,
    Spring,
    AspNet,
}

impl Spelling {
    pub(super) fn of_file(path: &str) -> Self {
        let name = path.rsplit(['/', '\\']).next().unwrap_or_default();
        let (stem, extension) = name.rsplit_once('.').unwrap_or_default();
        match (stem.split(['-', '.']).next(), extension) {
            (Some("application"), "yml" | "yaml") => Self::Spring,
            (Some("appsettings"), "json") => Self::AspNet,
            _ => Self::Plain,
        }
    }

    /// Counts the steps at the start of a path that a key stands for.
    pub(super) fn steps_of(self, key: &str, segments: &[Segment]) -> Option<usize> {
        let key = self.uniform(key);
        let mut rest = key.as_str();
        for (at, segment) in segments.iter().enumerate() {
            rest = rest.strip_prefix(&self.uniform(segment.name()?))?;
            if rest.is_empty() {
                return Some(at + 1);
            }
            rest = rest.strip_prefix(self.separator())?;
        }
        None
    }

    /// Splits the flat names of a path, if the framework takes them for nested keys.
    pub(super) fn split(self, segments: &[Segment]) -> Vec<Segment> {
        let mut steps = Vec::new();
        for segment in segments {
            match segment {
                Segment::Name(name) if self != Self::Plain => {
                    steps
                        .extend(name.split(self.separator()).map(str::to_owned).map(Segment::Name));
                }
                _ => steps.push(segment.clone()),
            }
        }
        steps
    }

    const fn separator(self) -> char {
        match self {
            Self::Plain | Self::Spring => '.',
            Self::AspNet => ':',
        }
    }

    /// Returns the form of a name in which all its spellings are equal.
    fn uniform(self, name: &str) -> String {
        match self {
            Self::Plain => name.to_owned(),
            Self::Spring => name.replace(['-', '_'], "").to_lowercase(),
            Self::AspNet => name.to_lowercase(),
        }
    }
}
