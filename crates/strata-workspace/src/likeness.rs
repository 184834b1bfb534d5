//! Judges whether a data file that no site reads could be a layer or an input all the same.
//!
//! It could if it is like what the sites read: it is in the same directory as such a file, or has one of their root
//! keys. So `config/lvie.yaml` and a far `values.yaml` could be layers, and `locales/en.yml` could not.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_files::path::PathExt as _;
use strata_repository::{OpenSite, Settings, Sides, SiteDiff, real};
use strata_site::diff::FileClass;

/// What the sites of a repository read.
#[derive(Default)]
pub(crate) struct ReadData {
    directories: BTreeSet<PathBuf>,
    /// The directories of the sites that could not be compared. Any file below them may be theirs.
    unopened: Vec<PathBuf>,
    /// The [first word](first_word) of each root key, and of each host. Some files have a section for each host.
    words: BTreeSet<String>,
    /// The changed files among the data of a site, by their paths from the top of the repository.
    strays: BTreeSet<String>,
}

impl ReadData {
    pub(crate) fn add(&mut self, result: &SiteDiff) {
        let mut keys: Vec<_> =
            result.names.iter().chain(&result.inputs.keys).map(String::as_str).collect();
        self.directories.extend(result.inputs.directories.iter().cloned());
        for fleet in result.fleets.iter().flatten() {
            let directories: BTreeSet<_> =
                fleet.files().into_iter().filter_map(|file| Path::new(file).parent()).collect();
            self.directories.extend(directories.into_iter().map(|it| real(it.join("."))));
            keys.extend(fleet.keys());
        }
        self.words.extend(keys.into_iter().filter_map(first_word));
        self.strays.extend(result.diff.unread.strays.keys().cloned());
    }

    pub(crate) fn add_unopened(&mut self, site: &OpenSite) {
        self.unopened.push(real(site.label.as_deref().unwrap_or(".")));
    }

    /// `name` is the path of a changed file from the top of the repository.
    pub(crate) fn resembles(&self, name: &str, sides: &Sides) -> bool {
        let path = Path::new(&sides.changes.root).join(name);
        if self.directories.is_empty()
            || self.strays.contains(name)
            || self.unopened.iter().any(|home| path.starts_with(home))
            || path.ends_with(Settings::FILE_NAME)
            || FileClass::is_always_input(name)
            || path.parent().is_some_and(|directory| self.directories.contains(directory))
        {
            return true;
        }
        sides.files().iter().any(|files| match files.read(&path.slashed(), u64::MAX) {
            Ok(None) => false,
            Ok(Some(bytes)) => root_words(&bytes).is_none_or(|own| !own.is_disjoint(&self.words)),
            Err(_) => true,
        })
    }
}

/// Finds the first words of the root keys of a file, in any format. Returns `None` if it may have any key.
fn root_words(bytes: &[u8]) -> Option<BTreeSet<String>> {
    let text = strata_codec::decode_borrowed(bytes)?.trim_start();
    if text.is_empty() || text.starts_with('<') {
        return Some(BTreeSet::new());
    }
    if let Ok(json) = serde_json::from_str::<serde_json::Value>(text) {
        let keys = json.as_object().into_iter().flat_map(serde_json::Map::keys);
        return Some(keys.filter_map(|key| first_word(key)).collect());
    }
    // YAML, TOML, INI and properties start a line with each root key. JSON with comments indents them.
    let is_indented = text.starts_with(['{', '/']);
    let lines = text.lines().map(|line| if is_indented { line.trim_start() } else { line });
    let words: BTreeSet<_> =
        lines.filter_map(|line| first_word(line.trim_start_matches(['"', '\'', '[']))).collect();
    (!words.is_empty()).then_some(words)
}

/// Returns `ntp` for `ntp::servers`, and `server` for `Server.port=80`.
fn first_word(text: &str) -> Option<String> {
    let word = text.split(|c: char| !c.is_alphanumeric() && c != '_').next()?;
    (!word.is_empty()).then(|| word.to_lowercase())
}
