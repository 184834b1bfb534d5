//! Applies the fixes of a Hiera tree, for `--fix` and for editors, and proves that nothing else changes.
//!
//! The proof is a parse: the edited text must give the old data, except for the keys that were meant to
//! be removed or renamed.

pub(super) mod doubt;
mod entry;

use std::sync::Arc;

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, SourceFile};
use strata_site::lint::fix::steps::{self, Step};
use strata_site::lint::{Change, Rule, location};
use strata_value::{Entry, Key, Map};

use crate::Site;
use crate::data_file::DataFile;
pub(super) use entry::{remove, remove_at, rename};

/// What a fix is meant to do to one root key of a file.
struct Intent<'a> {
    file: &'a DataFile,
    key: Key,
    /// The root key afterwards, or `None` if it is removed. Its value never changes.
    becomes: Option<Key>,
}

/// Applies the fixes of findings in memory. The caller lints the result again until nothing changes.
///
/// It leaves out a fix that would change other data or an external module, and a file that no longer
/// has the contents that were linted. Their findings remain.
pub fn changes(site: &Site, findings: &[Diagnostic]) -> Vec<Change> {
    let files = site.hierarchy.files_in_use().map(|file| (file.text.name(), file)).collect();
    let (mut renames, removals): (Vec<_>, Vec<_>) = findings
        .iter()
        .filter_map(|finding| step(site, &files, finding))
        .partition(|Step { intent, .. }| intent.becomes.is_some_and(|new| new != intent.key));
    // If two keys would get the same name, only the first is renamed.
    let mut claimed = HashMap::new();
    renames.retain(|Step { intent, .. }| {
        *claimed.entry(intent.becomes).or_insert(intent.key) == intent.key
    });
    let round =
        |all| steps::changes(site.tree.files(), all, |_, tried, new| is_intended(tried, new));
    // A rename changes what hosts get. So if there is one, the removals wait until the next run has judged them again.
    let changed = round(&renames);
    if changed.is_empty() { round(&removals) } else { changed }
}

/// Returns the step of a finding that has a fix. `files` are the data files by name.
fn step<'a>(
    site: &Site,
    files: &HashMap<&str, &'a DataFile>,
    finding: &'a Diagnostic,
) -> Option<Step<'a, Intent<'a>>> {
    let fix = finding.fix.as_ref()?;
    let (source, at) = site.sources().resolve(location(finding))?;
    let file = *files.get(source.name())?;
    if file.is_sops() || site.code.is_external(source.name()) {
        return None;
    }
    let key = file.outline().root(at.start)?;
    let becomes = match (Rule::named(finding.code)?, fix.edits.first()?.text.trim()) {
        (Rule::DuplicateKey, _) => Some(key),
        (_, "") => None,
        (_, name) => Some(Key::new(name)),
    };
    Step::new(Arc::clone(&file.text), fix, site.sources(), Intent { file, key, becomes })
}

/// Whether the new text of a file has the old data, except for what its steps remove or rename.
fn is_intended(steps: &[&Step<'_, Intent<'_>>], text: &str) -> bool {
    let file = steps[0].intent.file;
    let mut changed = HashMap::new();
    for Step { intent, .. } in steps {
        if intent.becomes != Some(intent.key) {
            changed.insert(intent.key, intent.becomes);
        }
    }
    let expected = file.map.iter().filter_map(|entry| {
        let key = changed.get(&entry.key).copied().unwrap_or(Some(entry.key))?;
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
