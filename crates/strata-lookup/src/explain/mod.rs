//! `--explain`: where a value comes from and why it won, as text and as JSON.

mod json;
mod part;
mod rows;
mod table;
mod text;

use strata_diagnostics::Diagnostics;
use strata_merge::Decision;
use strata_value::{Origin, Path, Step, Value};

use crate::{Answer, Layer, LookupKey, Segment};
pub use table::{PlaceRow, Standing};
pub use text::{Detail, TextOptions};

/// The steps that led to a key's value. Its text and JSON forms redact secrets.
#[derive(Debug)]
pub struct Explanation {
    /// The requested key.
    pub key: String,
    /// The result of the lookup.
    pub result: Result<Option<Answer>, Diagnostics>,
    /// The name of the merge strategy.
    pub strategy: &'static str,
    /// Where the strategy was set.
    pub strategy_source: StrategySource,
    /// The `convert_to` option and its location.
    pub convert_to: Option<(String, Origin)>,
    /// The levels, in search order.
    pub levels: Vec<LevelReport>,
    /// The merge decisions, each with its path in the merged value.
    pub decisions: Vec<(Path, Decision)>,
    /// The keys that tokens in the value looked up.
    pub references: Vec<Reference>,
    /// Puppet 8's result, if the dialect is `hiera` and the results differ.
    pub difference: Option<String>,
}

/// Chooses the words of an explanation, which other kinds of site use too.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Terms {
    /// Levels are in Hiera's layers, and `lookup_options` set the strategy.
    #[default]
    Hiera,
    /// Each level is a file, and the section `merge` sets the strategy.
    Layers,
    /// Likewise, but each level is a section of one document.
    Document,
}

/// Where a strategy was set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StrategySource {
    /// It was not set, so the first value wins.
    Default,
    /// In the query.
    Query,
    /// In `lookup_options`.
    LookupOptions {
        /// The key or pattern.
        pattern: String,
        /// The location of the entry.
        origin: Origin,
    },
}

/// The outcome for one file or URI of a level.
#[derive(Clone, Debug)]
pub struct LevelReport {
    /// The layer that contains the level.
    pub layer: Layer,
    /// The directory of the layer's configuration.
    pub root: String,
    /// Whether the level belongs to a module's `default_hierarchy`.
    pub is_default: bool,
    /// The name of the level.
    pub name: String,
    /// The resolved path or URI, if any.
    pub place: Option<String>,
    /// The path or URI as written in `hiera.yaml`.
    pub template: String,
    /// The location of the template.
    pub template_origin: Origin,
    /// The level's part in the result.
    pub outcome: Outcome,
}

/// A level's part in the result of a lookup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It has the key, and its value is the answer.
    Won(Origin),
    /// It has the key, and its value was merged with others.
    Merged(Origin),
    /// It has the key, but a higher level won.
    Shadowed(Origin),
    /// It has the key, but the lookup failed.
    Present(Origin),
    /// It does not have the key.
    NoSuchKey,
    /// The file exists but has no keys.
    NoKeys,
    /// The file does not exist.
    Missing,
    /// The pattern matches no file, or the variable of `mapped_paths` is empty.
    NoMatch,
    /// The file does not exist, and its path uses these undefined variables.
    Undefined(Vec<String>),
    /// The level cannot be read, for this one-line reason.
    Failed(String),
}

/// A key that a token looked up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reference {
    /// The key, as written in the token.
    pub key: String,
    /// The location of the string that contains the token.
    pub asked_at: Origin,
    /// The location of the value, or `None` if the key was not found.
    pub found_at: Option<Origin>,
}

/// The origin of one leaf of an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leaf {
    /// The path, beginning with the key of the lookup.
    pub path: String,
    /// The location of the leaf's value.
    pub origin: Origin,
}

impl Explanation {
    /// Returns the origin of every leaf in the result, in order.
    pub fn leaves(&self) -> Vec<Leaf> {
        let Ok(Some(answer)) = &self.result else { return Vec::new() };
        let leaf = |(path, value): (Path, &Value)| Leaf {
            path: below(&self.key, &path),
            origin: value.origin().or(answer.value.origin()),
        };
        answer.value.leaves().map(leaf).collect()
    }
}

impl LookupKey {
    /// Strips the segments after the root from a path into the root's value. Returns `None` if the two diverge.
    pub fn below(&self, path: &Path) -> Option<Path> {
        let segments = self.segments();
        // Without the value, there is no telling which member a name stands for.
        if !self.further_steps().is_empty() && path.len() > segments.len() {
            return None;
        }
        let is_there = |(step, segment): (&Step, &Segment)| match (step, segment) {
            (Step::Key(key), Segment::Name(name)) => key == name,
            (Step::Key(key), Segment::Number(number)) => key.to_string() == number.to_string(),
            (Step::Index(at), Segment::Number(number)) => i64::try_from(*at) == Ok(*number),
            (Step::Index(_), Segment::Name(_)) => false,
        };
        let rest = || path.steps().iter().skip(segments.len()).copied().collect();
        path.steps().iter().zip(segments).all(is_there).then(rest)
    }
}

/// Appends a path to a key.
pub(super) fn below(key: &str, path: &Path) -> String {
    if path.is_empty() { key.to_owned() } else { format!("{key}.{path}") }
}

/// The placeholder for a secret.
pub(super) const HIDDEN: &str = "(sensitive)";

/// Formats a value on one line of at most `width` characters, with secrets redacted.
pub fn brief(value: &Value, width: usize) -> String {
    let options = strata_value::json::Options {
        redact: Some(HIDDEN.into()),
        ..strata_value::json::Options::default()
    };
    let text = strata_value::json::write(value, &options).unwrap_or_else(|_| value.kind_phrase());
    let text = strata_value::json::printable(&text);
    if text.chars().count() <= width {
        return text.into_owned();
    }
    let cut: String = text.chars().take(width.saturating_sub(1)).collect();
    format!("{cut}…")
}
