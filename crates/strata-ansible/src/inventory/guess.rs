//! Tells inventories from other files by their text.

use strata_diagnostics::{Diagnostics, SourceFile};
use strata_value::Value;

use super::{address, ini};
use crate::store;

/// Whether a text is an INI inventory with hosts, or a YAML inventory with hosts or children.
pub(crate) fn looks_like_inventory(text: &str) -> bool {
    let lines = Lines::count(text);
    if lines.hosts > lines.others && (lines.is_certain || lines.headers > 0 && lines.settings == 0)
    {
        return true;
    }
    if !text.contains("hosts") && !text.contains("children") {
        return false;
    }
    let file = SourceFile::without_place("", text.into());
    let Ok(root) = store::parse(&file, &mut Diagnostics::new()) else { return false };
    let Some(groups) = root.as_map() else { return false };
    is_map_of(&root, is_group) && groups.iter().any(|group| has_members(&group.value))
}

/// Whether a text is meant as a YAML inventory, but does not parse.
pub(crate) fn looks_like_broken_inventory(text: &str) -> bool {
    let has_members =
        |line: &str| line.starts_with(' ') && matches!(line.trim(), "hosts:" | "children:");
    let file = SourceFile::without_place("", text.into());
    // A template of an inventory has statements.
    text.lines().any(has_members)
        && !text.contains("{%")
        && store::parse(&file, &mut Diagnostics::new()).is_err()
}

fn is_map_of(value: &Value, fits: fn(&Value) -> bool) -> bool {
    value.is_null() || value.as_map().is_some_and(|map| map.iter().all(|entry| fits(&entry.value)))
}

fn is_group(value: &Value) -> bool {
    let Some(parts) = value.as_map() else { return value.is_null() };
    parts.iter().all(|part| match part.key.as_str() {
        Some("hosts" | "children") => {
            part.value.as_str().is_some() || is_map_of(&part.value, is_map)
        }
        Some("vars") => is_map(&part.value),
        _ => false,
    })
}

fn is_map(value: &Value) -> bool {
    value.is_null() || value.as_map().is_some()
}

fn has_members(group: &Value) -> bool {
    let has = |key: &str| group.member(key).and_then(Value::as_map).is_some();
    has("hosts") || has("children")
}

/// Whether a text is prose, or has the settings of another program.
pub(super) fn is_plainly_other(text: &str) -> bool {
    let lines = Lines::count(text);
    let others = if lines.headers > 0 { lines.settings } else { lines.settings + lines.others };
    !lines.is_certain && others > lines.hosts
}

/// Whether the first line is one that only YAML or JSON has.
pub(super) fn starts_like_yaml(text: &str) -> bool {
    let first = ini::lines(text).next().unwrap_or_default();
    first.starts_with(['-', '{']) || first.split(' ').next().is_some_and(|word| word.ends_with(':'))
}

/// The numbers of the kinds of line in a text that is read as INI.
#[derive(Default)]
struct Lines {
    headers: usize,
    hosts: usize,
    /// `key = value` where a host should be.
    settings: usize,
    others: usize,
    /// Whether it has something that only an inventory has.
    is_certain: bool,
}

impl Lines {
    fn count(text: &str) -> Self {
        let mut lines = Self::default();
        let mut kind = "hosts";
        for line in ini::lines(text) {
            if let Some((_, written_kind)) = ini::header(line) {
                let is_special = matches!(written_kind, "vars" | "children");
                kind = if is_special { written_kind } else { "hosts" };
                lines.headers += 1;
                lines.is_certain |= is_special;
            } else if kind == "hosts" {
                lines.add(line);
            }
        }
        lines
    }

    fn add(&mut self, line: &str) {
        let words = ini::words(line).unwrap_or_default();
        if let Some((host, variables)) = words.split_first()
            && address::split(&host.text).is_some()
            && variables.iter().all(|word| word.text.find('=').is_some_and(|at| at > 0))
        {
            self.hosts += 1;
            self.is_certain |= variables.iter().any(|word| word.text.starts_with("ansible_"));
        } else if line.split_once('=').is_some_and(|(key, _)| !key.trim_end().contains(' ')) {
            self.settings += 1;
        } else {
            self.others += 1;
        }
    }
}
