//! Finds the [slips](super::slips) in a document, and warns about what is only probably wrong.

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Severity, did_you_mean};
use strata_value::{Entry, Key, Kind, Map, Value};

use super::hierarchy::Hierarchy;
use super::reference::Search;
use super::{KEY, NUMBER, SECTION};
use crate::interpolate::may_hold_expression;
use crate::message::Locator;

/// The unused-section check is skipped, with a note, above this many (section, level) pairs.
const MAX_PAIRS: usize = 100_000;

pub(super) struct Linter<'d> {
    pub(super) root: &'d Map,
    pub(super) data_key: &'d str,
    pub(super) hierarchy: &'d Hierarchy,
    pub(super) locator: &'d Locator,
}

impl Linter<'_> {
    pub(super) fn findings(&self) -> Vec<Diagnostic> {
        let mut found = self.keys();
        found.extend(self.sections());
        found.extend(self.values());
        found
    }

    /// Finds misspelled or missing sections, and unknown keys in `hierarchy`. In a manifest, the
    /// schema check reports the latter.
    fn keys(&self) -> Vec<Diagnostic> {
        let sections = [self.data_key, "hierarchy", "overrides", "ccm"];
        let has = |name: &&str| Key::known(name).is_some_and(|key| self.root.get(key).is_some());
        let mut found = unknown_keys(self.root, &sections, "the document", Report::Typos);
        if let Some(error) = misspelled_hierarchy(self.root)
            && found.iter().all(|other| other.primary != error.primary)
        {
            found.push(error);
        }
        if !sections.iter().any(has) && found.is_empty() {
            found.extend(self.root.entries().first().map(|first| self.no_sections(first)));
        }
        let hierarchy = self.root.get(Key::new("hierarchy")).and_then(Value::as_map);
        if let (Some(hierarchy), false) = (hierarchy, has(&"ccm")) {
            found.extend(unknown_keys(hierarchy, &["order", "merge"], "`hierarchy`", Report::All));
        }
        found
    }

    fn no_sections(&self, first: &Entry) -> Diagnostic {
        let data_key = self.data_key;
        let hint = match self.root.get(Key::new("layers")) {
            Some(_) => "for a layered manifest, use `strata validate --data-hierarchy`".to_owned(),
            None => format!("put the values under `{data_key}:`"),
        };
        Diagnostic::error(KEY, format!("the document has no `{data_key}`, so the result is empty"))
            .at(span(first.key_origin), "")
            .hint(hint)
            .hide_source()
    }

    /// Sections of `overrides` that no host can select. Names such as `x-common` are for anchors.
    fn sections(&self) -> Vec<Diagnostic> {
        let sections = self.root.get(Key::new("overrides")).and_then(Value::as_map);
        let order = &self.hierarchy.order;
        let mut found = Vec::new();
        if let Some(sections) = sections
            && sections.len().saturating_mul(order.len()) > MAX_PAIRS
        {
            let message =
                format!("the {} sections are not checked for unused ones", sections.len());
            let hint = format!("Strata checks at most {MAX_PAIRS} pairs of a section and a level");
            let first = sections.entries().first().map(|entry| span(entry.key_origin));
            let note = Diagnostic::info(SECTION, message).at(first.unwrap_or_default(), "");
            return vec![note.hint(hint).hide_source()];
        }
        let has_idle_level = sections.is_some_and(|sections| self.has_idle_level(sections));
        for entry in sections.into_iter().flatten() {
            let Some(name) = entry.key.as_str() else { continue };
            if holds_anchors(name) || order.iter().any(|level| level.may_select(name)) {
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
            let mut finding = Diagnostic::warning(SECTION, message).at(span(entry.key_origin), "");
            // Either this name or an entry of the order is misspelled. Any other section may be parked.
            if has_idle_level || order.iter().any(|level| level.resembles(name)) {
                finding.severity = Severity::Error;
            }
            found.push(finding.hint(hint).hide_source());
        }
        found
    }

    /// Whether an entry of the order fits no section. `default` and the data's key often stand for the data.
    fn has_idle_level(&self, sections: &Map) -> bool {
        let names: Vec<&str> = sections.iter().filter_map(|entry| entry.key.as_str()).collect();
        self.hierarchy.order.iter().any(|level| {
            !["default", self.data_key].contains(&level.text.as_str())
                && !names.iter().any(|name| level.may_select(name))
        })
    }

    /// Expressions that are always empty, and octal numbers.
    fn values(&self) -> Vec<Diagnostic> {
        let mut search = Search::new(self.locator);
        self.hierarchy.order.iter().for_each(|level| search.level(level));
        let sections = ["overrides", self.data_key].map(|name| self.root.get(Key::new(name)));
        let mut pending: Vec<&Value> = sections.into_iter().flatten().collect();
        while let Some(value) = pending.pop() {
            match value.kind() {
                Kind::String(text) => search.text(text, value.origin()),
                Kind::List(list) => pending.extend(list.iter().rev()),
                Kind::Map(map) => pending.extend(map.iter().rev().map(|entry| &entry.value)),
                _ => search.found.extend(octal_number(value, self.locator)),
            }
        }
        search.found
    }
}

/// Finds the key that stands for a missing `hierarchy`: one with a similar name, or one that has an `order`.
pub(super) fn misspelled_hierarchy(root: &Map) -> Option<Diagnostic> {
    if root.get(Key::new("hierarchy")).is_some() {
        return None;
    }
    let has_overrides = root.get(Key::new("overrides")).is_some();
    let is_meant = |entry: &&Entry| {
        let name = entry.key.as_str().unwrap_or_default();
        // Without `overrides`, an order has nothing to select.
        let order = entry.value.member("order");
        let has_order = has_overrides
            && order.and_then(Value::as_seq).is_some_and(|list| list.iter().any(has_expression))
            && !["data", "overrides", "ccm"].contains(&name);
        !holds_anchors(name) && (has_order || did_you_mean(name, ["hierarchy"]).is_some())
    };
    let entry = root.iter().find(is_meant)?;
    let error = Diagnostic::error(KEY, format!("unknown key `{}` in the document", entry.key));
    Some(error.at(span(entry.key_origin), "").hint("did you mean `hierarchy`?"))
}

fn has_expression(value: &Value) -> bool {
    value.as_str().is_some_and(may_hold_expression)
}

fn holds_anchors(name: &str) -> bool {
    ["x-", "_", "."].iter().any(|start| name.starts_with(start))
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Report {
    All,
    /// Only near misses of known keys. Other keys may hold notes or anchors.
    Typos,
}

/// Returns a slip for each key that CCM silently ignores. `owner` names the map in the message.
pub(crate) fn unknown_keys(
    map: &Map,
    known: &[&str],
    owner: &str,
    report: Report,
) -> Vec<Diagnostic> {
    let slip = |entry: &Entry| {
        let name = entry.key.as_str()?;
        if known.contains(&name) {
            return None;
        }
        let near = did_you_mean(name, known.iter().copied());
        if report == Report::Typos && (near.is_none() || holds_anchors(name)) {
            return None;
        }
        let hint = match near {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("remove it; {owner} accepts {}", known.join(", ")),
        };
        let message = format!("unknown key `{name}` in {owner}");
        Some(Diagnostic::error(KEY, message).at(span(entry.key_origin), "").hint(hint))
    };
    map.iter().filter_map(slip).collect()
}

const NUMBER_NOTE: &str = "without quotes, YAML reads `0644` as 420 and `1.10` as 1.1";

/// Warns if a leading zero makes a number octal. The value is not shown, since it may be a secret.
fn octal_number(value: &Value, locator: &Locator) -> Option<Diagnostic> {
    let Kind::Int(_) = value.kind() else { return None };
    let digits = locator.word(value.origin())?.trim_start_matches(['+', '-']);
    let after = digits.strip_prefix('0')?;
    after.starts_with(|c: char| c.is_ascii_digit()).then(|| {
        number_warning("a leading zero makes this number octal", value)
            .hint("put it in quotes, or write `0o…` for an octal number")
    })
}

/// Warns if a number in a string field converts to a `text` that differs from its source.
pub(crate) fn lost_notation(
    field: &str,
    value: &Value,
    text: &str,
    locator: &Locator,
) -> Option<Diagnostic> {
    let (Kind::Int(_) | Kind::Float(_) | Kind::Big(_)) = value.kind() else { return None };
    let written = locator.word(value.origin())?;
    (!written.is_empty() && written != text).then(|| {
        number_warning(
            &format!("`{field}` is read as a number, which changes how it is written"),
            value,
        )
        .hint("put it in quotes")
    })
}

fn number_warning(message: &str, value: &Value) -> Diagnostic {
    Diagnostic::warning(NUMBER, message)
        .at(span(value.origin()), "")
        .note(NUMBER_NOTE)
        .hide_source()
}
