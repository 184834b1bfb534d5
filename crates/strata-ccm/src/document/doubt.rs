//! Warnings about a document that is valid but hardly means what it says.

use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_value::{Entry, Key, Kind, Map, Value};

use super::error::{KEY, SECTION, span};
use super::hierarchy::Hierarchy;
use super::keys::{self, Tell};
use super::notation;
use super::place::Places;
use super::reference::Search;

/// So many pairs of a section and a level are compared; beyond that, unused sections are not reported.
const MAX_PAIRS: usize = 100_000;

/// A document to check.
pub(super) struct Doubt<'d> {
    pub(super) root: &'d Map,
    pub(super) data_key: &'d str,
    pub(super) hierarchy: &'d Hierarchy,
    pub(super) places: &'d Places,
}

impl Doubt<'_> {
    /// All warnings.
    pub(super) fn warnings(&self) -> Vec<Diagnostic> {
        let mut found = self.keys();
        found.extend(self.sections());
        found.extend(self.values());
        found
    }

    /// Keys that look like a misspelt section, unknown keys of `hierarchy` (the schema of manifests refuses
    /// these), and documents without any section.
    fn keys(&self) -> Vec<Diagnostic> {
        let sections = [self.data_key, "hierarchy", "overrides", "ccm"];
        let has = |name: &&str| Key::known(name).is_some_and(|key| self.root.get(key).is_some());
        let mut found = keys::skipped(self.root, &sections, "the document", Tell::NearlyKnown);
        if !sections.iter().any(has) && found.is_empty() {
            found.extend(self.root.entries().first().map(|first| self.nothing_read(first)));
        }
        let hierarchy = self.root.get(Key::new("hierarchy")).and_then(Value::as_map);
        if let (Some(hierarchy), false) = (hierarchy, has(&"ccm")) {
            found.extend(keys::skipped(hierarchy, &["order", "merge"], "`hierarchy`", Tell::All));
        }
        found
    }

    fn nothing_read(&self, first: &Entry) -> Diagnostic {
        let data_key = self.data_key;
        let hint = match self.root.get(Key::new("layers")) {
            Some(_) => "a manifest of layers is for `strata validate --data-hierarchy`".to_owned(),
            None => format!("write the values below `{data_key}:`"),
        };
        Diagnostic::warning(
            KEY,
            format!("the document has no `{data_key}`, so the result is empty"),
        )
        .at(span(first.key_origin), "")
        .hint(hint)
        .hide_source()
    }

    /// Sections of `overrides` that no host can select. Names such as `x-common` are for anchors.
    fn sections(&self) -> Vec<Diagnostic> {
        let sections = self.root.get(Key::new("overrides")).and_then(Value::as_map);
        let order = &self.hierarchy.order;
        let mut found = Vec::new();
        if sections.is_some_and(|sections| sections.len().saturating_mul(order.len()) > MAX_PAIRS) {
            return found;
        }
        for entry in sections.into_iter().flatten() {
            let Some(name) = entry.key.as_str() else { continue };
            let holds_anchors = ["x-", "_", "."].iter().any(|start| name.starts_with(start));
            if holds_anchors || order.iter().any(|level| level.may_select(name)) {
                continue;
            }
            let message = format!("no level selects the section `{name}`");
            let close = did_you_mean(name, order.iter().map(|level| level.text.as_str()));
            let hint = match close {
                _ if self.root.get(Key::new("hierarchy")).is_none() => {
                    format!("add `hierarchy: {{order: [{name}]}}`")
                }
                Some(close) => format!("did you mean `{close}`?"),
                None => {
                    "rename it to match an entry of `hierarchy.order`, or add an entry".to_owned()
                }
            };
            let warning = Diagnostic::warning(SECTION, message).at(span(entry.key_origin), "");
            found.push(warning.hint(hint).hide_source());
        }
        found
    }

    /// Expressions that are always empty, and octal numbers.
    fn values(&self) -> Vec<Diagnostic> {
        let mut search = Search::new(self.places);
        self.hierarchy.order.iter().for_each(|level| search.level(level));
        let sections = ["overrides", self.data_key].map(|name| self.root.get(Key::new(name)));
        let mut pending: Vec<&Value> = sections.into_iter().flatten().collect();
        while let Some(value) = pending.pop() {
            match value.kind() {
                Kind::String(text) => search.text(text, value.origin()),
                Kind::List(list) => pending.extend(list.iter().rev()),
                Kind::Map(map) => pending.extend(map.iter().rev().map(|entry| &entry.value)),
                _ => search.found.extend(notation::octal(value, self.places)),
            }
        }
        search.found
    }
}
