//! Renders explanations as text and JSON.

use std::fmt::Write as _;
use std::sync::Arc;

use strata_value::{Key, Map, Path, Step, Value};

use super::{Explanation, Input};
use crate::types::json_path;

/// Paths longer than this do not widen the first column.
const WIDEST: usize = 60;
const WHY_SKIPPED: &str = "the file does not exist";

impl Explanation {
    /// Renders one line per path, sorted: the path as a JSON array, then the selected, removing and
    /// shadowed sources. Skipped layers come last.
    pub fn to_text(&self) -> String {
        let paths: Vec<String> = self.inputs.iter().map(|input| shown(&input.path)).collect();
        let width = paths.iter().map(|path| path.chars().count()).filter(|n| *n <= WIDEST).max();
        let width = width.unwrap_or_default();
        let mut text = String::new();
        for (path, input) in paths.iter().zip(&self.inputs) {
            let line = format!("{path:width$}{}", sources(input));
            text.push_str(line.trim_end());
            text.push('\n');
        }
        for layer in &self.skipped {
            let _ = writeln!(text, "skipped {layer}: {WHY_SKIPPED}");
        }
        text
    }
}

impl Explanation {
    /// Lists the input paths in order. A secret has no sources.
    pub fn paths(&self) -> impl Iterator<Item = ExplainedPath<'_>> {
        self.inputs.iter().map(|input| ExplainedPath {
            path: input.path.iter().copied().map(Step::Key).collect(),
            selected: input.selected.as_deref(),
            removed_by: input.removed_by.as_deref(),
            shadowed: input.shadowed.iter().map(|source| &**source).collect(),
        })
    }

    /// Lists the optional layers that have no file, if they were asked for.
    pub fn skipped_layers(&self) -> impl Iterator<Item = &str> {
        self.skipped.iter().map(|layer| &**layer)
    }
}

/// The sources of one input path.
#[derive(Clone, Debug)]
pub struct ExplainedPath<'e> {
    /// It starts with the variable.
    pub path: Path,
    /// The source of the value.
    pub selected: Option<&'e str>,
    /// The layer that removes the path.
    pub removed_by: Option<&'e str>,
    /// The other sources, highest first.
    pub shadowed: Vec<&'e str>,
}

fn sources(input: &Input) -> String {
    let mut text = String::new();
    if let Some(selected) = &input.selected {
        let _ = write!(text, "  selected {selected}");
    }
    if let Some(by) = &input.removed_by {
        let _ = write!(text, "  removed by {by}");
    }
    if !input.shadowed.is_empty() {
        let _ = write!(text, "  shadowed {}", input.shadowed.join(", "));
    }
    text
}

fn shown(path: &[Key]) -> String {
    let Some((name, below)) = path.split_first() else { return "[]".to_owned() };
    let below: Path = below.iter().copied().map(Step::Key).collect();
    json_path(&name.to_string(), &below)
}

impl Explanation {
    /// `{"inputs": [{"path", "selected", "shadowed", "removed_by"}, …], "skipped_layers": [{"path", "reason"}, …]}`.
    pub fn to_json(&self) -> Value {
        object([
            ("inputs", list(self.inputs.iter().map(input))),
            ("skipped_layers", list(self.skipped_layers().map(skipped))),
        ])
    }
}

fn input(input: &Input) -> Value {
    object([
        ("path", list(input.path.iter().map(|key| key.to_value()))),
        ("selected", name(input.selected.as_ref())),
        ("shadowed", list(input.shadowed.iter().map(|source| Value::string(&**source)))),
        ("removed_by", name(input.removed_by.as_ref())),
    ])
}

fn skipped(layer: &str) -> Value {
    object([("path", Value::string(layer)), ("reason", Value::string(WHY_SKIPPED))])
}

fn name(source: Option<&Arc<str>>) -> Value {
    source.map_or(Value::NULL, |source| Value::string(&**source))
}

fn list(elements: impl Iterator<Item = Value>) -> Value {
    Value::list(elements.collect::<Vec<_>>())
}

fn object<const N: usize>(members: [(&str, Value); N]) -> Value {
    Value::map(members.into_iter().map(|(name, value)| (Key::new(name), value)).collect::<Map>())
}
