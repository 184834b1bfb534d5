//! The parts of a fix that depend on the language of a layer: finding an entry, and parsing the result.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use strata_codec::span;
use strata_codec::yaml::{self, Flavor, Outline};
use strata_codec::{Limits, json};
use strata_diagnostics::{Fix, SourceFile};
use strata_settings::shared::Format;
use strata_syntax::ast::Body;
use strata_syntax::{SyntaxKind, parse_body};
use strata_value::Value;

use crate::layers::LayeredFleet;
use crate::lint::fix::edit::{remove_attribute, remove_from_map};
use crate::model::source::{offset, outline};

#[derive(Clone, Copy)]
pub(super) enum Syntax {
    Yaml(Flavor),
    Json,
    Hcl,
}

/// The positions of a file's keys and comments.
pub(super) enum Layout {
    /// YAML or JSON.
    Data(Outline),
    Hcl {
        /// For the start of each attribute, its end.
        attributes: BTreeMap<usize, usize>,
        comments: Vec<Range<usize>>,
    },
}

impl Syntax {
    pub(super) fn of(fleet: &LayeredFleet, file: &SourceFile) -> Self {
        if Format::of(file) == Format::Json {
            Self::Json
        } else if fleet.table.rules.has_hcl_layers {
            Self::Hcl
        } else {
            Self::Yaml(fleet.about.flavor)
        }
    }

    pub(super) fn layout(self, file: &SourceFile) -> Layout {
        match self {
            Self::Yaml(_) => Layout::Data(outline(file, false)),
            Self::Json => Layout::Data(outline(file, true)),
            Self::Hcl => Layout::of_hcl(file),
        }
    }

    /// Whether a new text has the data of a file, except for the entries whose keys start at the `removed` offsets.
    pub(super) fn lacks_only(
        self,
        file: &SourceFile,
        text: &str,
        removed: &BTreeSet<usize>,
    ) -> bool {
        if matches!(self, Self::Hcl) {
            let kept = attributes(file.text(), removed);
            return kept.is_some() && kept == attributes(text, &BTreeSet::new());
        }
        let Some(old) = self.data(file) else { return false };
        let Some(new) = self.data(&SourceFile::new(file.name(), text)) else { return false };
        is_same_without(file, &old, &new, removed)
    }

    /// Parses YAML or JSON.
    fn data(self, file: &SourceFile) -> Option<Value> {
        let document = match self {
            Self::Yaml(flavor) => yaml::read(file, flavor, &Limits::default()).ok()?,
            Self::Json => {
                json::read_like_yaml(file, json::Mode::Lenient, &Limits::default()).ok()?
            }
            Self::Hcl => return None,
        };
        Some(document.value)
    }
}

impl Layout {
    fn of_hcl(file: &SourceFile) -> Self {
        let tree = parse_body(Arc::clone(file.text()));
        let mut attributes = BTreeMap::new();
        for attribute in Body::cast(tree.root()).into_iter().flat_map(Body::attributes) {
            attributes.insert(attribute.name_range().start, attribute.range().end);
        }
        let mut comments = Vec::new();
        for leaf in tree.leaves() {
            if matches!(leaf.kind(), SyntaxKind::LineComment | SyntaxKind::BlockComment) {
                comments.push(leaf.range());
            }
        }
        Self::Hcl { attributes, comments }
    }

    /// Removes the entry whose key starts at an offset.
    pub(super) fn remove(&self, file: &SourceFile, at: usize) -> Option<Fix> {
        match self {
            Self::Data(outline) => remove_from_map(file, outline, at),
            Self::Hcl { attributes, comments } => {
                remove_attribute(file, at..*attributes.get(&at)?, comments)
            }
        }
    }
}

/// Lists the text of each attribute of an HCL file that is not removed. Returns `None` for a syntax error.
fn attributes(text: &str, removed: &BTreeSet<usize>) -> Option<Vec<String>> {
    let tree = parse_body(text);
    if !tree.errors().is_empty() {
        return None;
    }
    let mut texts = Vec::new();
    for attribute in Body::cast(tree.root())?.attributes() {
        if !removed.contains(&attribute.name_range().start) {
            texts.push(attribute.node().text().to_owned());
        }
    }
    Some(texts)
}

/// Whether `new` is `old` without the entries at the `removed` offsets of `file`, which `old` was read from.
fn is_same_without(file: &SourceFile, old: &Value, new: &Value, removed: &BTreeSet<usize>) -> bool {
    let (Some(old_map), Some(new_map)) = (old.as_map(), new.as_map()) else { return old == new };
    let mut kept = 0;
    for entry in old_map {
        if removed.contains(&offset(file, span(entry.key_origin))) {
            continue;
        }
        let Some(new_value) = new_map.get(entry.key) else { return false };
        if !is_same_without(file, &entry.value, new_value, removed) {
            return false;
        }
        kept += 1;
    }
    kept == new_map.len()
}
