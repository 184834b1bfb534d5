//! Warns if a `*` in a `[[settings]]` table merges files that look like the settings of separate services.
//!
//! With `live/*.yaml`, the `replicas` of `live/worker.yaml` replace those of `live/api.yaml`. A diff
//! would then miss a change of the latter.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, SourceFile, one_line};
use strata_files::Files;
use strata_value::{Map, Value};

use super::SiteFiles;
use super::listed::FilesByBinding;
use super::pattern::Pattern;
use crate::{Utf16, merge_settings, probe};

/// The check reads at most this many files for each of this many environments of a pattern. Every
/// command pays for it, and the environments of one pattern are alike.
const SAMPLE_SIZE: usize = 8;

/// The keys whose values say which service a file is for.
const IDENTIFYING_KEYS: [&str; 6] =
    ["name", "nameOverride", "fullnameOverride", "chart", "image.name", "image.repository"];

/// The values of a file that are not maps, by their dotted keys.
type Leaves = BTreeMap<String, Value>;

/// Returns at most one warning for a pattern.
pub(super) fn warning(
    pattern: &Pattern,
    matches: &FilesByBinding,
    site: SiteFiles<'_>,
) -> Option<Diagnostic> {
    for merged in matches.values().filter(|paths| paths.len() > 1).take(SAMPLE_SIZE) {
        let mut earlier: Vec<(String, Leaves)> = Vec::new();
        for file in merged.iter().filter(|file| !is_numbered(file)).take(SAMPLE_SIZE) {
            let file = site.locate(file);
            let Some(leaves) = read_leaves(&file, site.files) else { continue };
            for (other_file, other_leaves) in &earlier {
                if are_separate_services(other_leaves, &leaves) {
                    let message = format!(
                        "`{}` merges `{}` and `{}`, which look like separate services",
                        one_line(&pattern.text),
                        one_line(other_file),
                        one_line(&file)
                    );
                    let hint = "replace the `*` with a variable such as `{service}`";
                    return Some(Diagnostic::warning("settings-services", message).hint(hint));
                }
            }
            earlier.push((file, leaves));
        }
    }
    None
}

/// Whether a name such as `10-db.yaml` shows that the order of the files is intended.
fn is_numbered(file: &str) -> bool {
    probe::file_name(file).starts_with(|first: char| first.is_ascii_digit())
}

/// Whether two files name different services, or mostly set the same keys and disagree on one.
fn are_separate_services(first: &Leaves, second: &Leaves) -> bool {
    let mut shared = 0;
    let mut disagree = false;
    for (key, value) in first {
        let Some(other) = second.get(key) else { continue };
        shared += 1;
        if value != other {
            if IDENTIFYING_KEYS.contains(&key.as_str()) {
                return true;
            }
            disagree = true;
        }
    }
    disagree && 2 * shared >= first.len().max(second.len())
}

/// Returns `None` for a broken file. Its environment reports the error.
fn read_leaves(file: &str, files: &dyn Files) -> Option<Leaves> {
    let bytes = probe::contents(files, file)?;
    let text = Utf16::of_plain_file(file).decode(file, bytes.into_vec()).ok()?;
    let (values, _) =
        merge_settings(&[Arc::new(SourceFile::without_place(file, text))], None).ok()?;
    let mut leaves = Leaves::new();
    add_leaves(&values, "", &mut leaves);
    Some(leaves)
}

fn add_leaves(map: &Map, prefix: &str, leaves: &mut Leaves) {
    for entry in map {
        let key = format!("{prefix}{}", entry.key);
        match entry.value.as_map() {
            // Go only two levels deep. That tells services apart, and aliases could make deeper ones very large.
            Some(inner) if prefix.is_empty() => add_leaves(inner, &format!("{key}."), leaves),
            _ => {
                leaves.insert(key, entry.value.clone());
            }
        }
    }
}
