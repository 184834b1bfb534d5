//! Applies the fixes of findings, and proves that nothing else changes.
//!
//! The proof is a parse: the edited text must give the old data, except for the keys that were meant to
//! be removed or renamed.

pub(super) mod doubt;
mod entry;

use std::collections::BTreeMap;

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, SourceFile};
use strata_site::lint::fix::steps::{Edits, TextEdit, apply, disjoint, keep_harmless, text_edits};
use strata_site::lint::{Change, Rule, location};
use strata_value::{Entry, Key, Map};

use crate::Site;
use crate::data_file::DataFile;
pub(super) use entry::{remove, remove_at, rename};

/// A fix with its intended effect.
struct Step<'a> {
    file: &'a DataFile,
    edits: Vec<TextEdit<'a>>,
    key: Key,
    /// The root key afterwards, or `None` if it is removed. Its value never changes.
    becomes: Option<Key>,
}

/// Applies the fixes of findings in memory. Lint the result again until nothing changes.
///
/// It leaves out a fix that would change other data or an external module, and a file that no longer
/// has the contents that were linted. Their findings remain.
pub fn changes(site: &Site, findings: &[Diagnostic]) -> Vec<Change> {
    let files = site.hierarchy.files_in_use().map(|file| (file.text.name(), file)).collect();
    let steps = findings.iter().filter_map(|finding| Step::of(site, &files, finding));
    let (mut renames, removals): (Vec<_>, Vec<_>) =
        steps.partition(|step| step.becomes.is_some_and(|new| new != step.key));
    // If two keys would get the same name, only the first is renamed.
    let mut claimed = HashMap::new();
    renames.retain(|step| *claimed.entry(step.becomes).or_insert(step.key) == step.key);
    // A rename changes what hosts get, so removals must be judged again after it.
    let changed = round(site, &renames);
    if changed.is_empty() { round(site, &removals) } else { changed }
}

impl<'a> Step<'a> {
    fn of(
        site: &Site,
        files: &HashMap<&str, &'a DataFile>,
        finding: &'a Diagnostic,
    ) -> Option<Self> {
        let edits = &finding.fix.as_ref()?.edits;
        let (source, at) = site.sources().resolve(location(finding))?;
        let file = *files.get(source.name())?;
        if file.is_sops() || site.code.is_external(source.name()) {
            return None;
        }
        let key = file.outline().root(at.start)?;
        let becomes = match (Rule::named(finding.code)?, edits.first()?.text.trim()) {
            (Rule::DuplicateKey, _) => Some(key),
            (_, "") => None,
            (_, name) => Some(Key::new(name)),
        };
        Some(Self { file, edits: text_edits(edits, site.sources())?, key, becomes })
    }
}

impl Edits for Step<'_> {
    fn edits(&self) -> &[TextEdit<'_>] {
        &self.edits
    }
}

fn round(site: &Site, steps: &[Step<'_>]) -> Vec<Change> {
    let mut by_file: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for step in steps {
        by_file.entry(step.file.text.name()).or_default().push(step);
    }
    by_file.into_values().filter_map(|steps| change(site, &disjoint(steps))).collect()
}

fn change(site: &Site, steps: &[&Step<'_>]) -> Option<Change> {
    let file = steps.first()?.file;
    let (new, taken) = keep_harmless(steps, |trial| {
        apply(file.text.text(), trial).filter(|text| is_intended(file, trial, text))
    })?;
    Change::new(site.tree.files(), &file.text, &new, taken.len())
}

/// Whether the new text has the old data, except for what the steps remove or rename.
fn is_intended(file: &DataFile, steps: &[&Step<'_>], text: &str) -> bool {
    let changed = steps.iter().filter(|step| step.becomes != Some(step.key));
    let changed: HashMap<_, _> = changed.map(|step| (step.key, step.becomes)).collect();
    let expected = file.map.iter().filter_map(|entry| {
        let key = changed.get(&entry.key).map_or(Some(entry.key), |becomes| *becomes)?;
        Some(Entry { key, ..entry.clone() })
    });
    let (expected, clashes) = Map::with_duplicates(expected.collect());
    let source = SourceFile::new(file.text.name(), text);
    let Some(Ok(new)) = file.reader.map(|reader| reader.parse(&source)) else { return false };
    if !clashes.is_empty() {
        return false;
    }
    let Some(map) = new.value.as_map() else {
        // Puppet 7 and 8 read a YAML file without data as an empty map.
        return new.value.is_null() && expected.is_empty();
    };
    let keeps_order = |entry: &Entry| {
        map.get(entry.key).is_none_or(|value| crate::diff::is_same_order(&entry.value, value))
    };
    *map == expected && expected.iter().all(keeps_order)
}
