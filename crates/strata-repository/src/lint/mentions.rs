//! Withholds the fixes that would remove or rename a key that another file of the repository names.
//!
//! Lint knows the readers that are a site's own code. A script such as `yq .db.port config/live.yaml` is
//! another one, and Strata cannot tell what it needs. So a key stays if such a file has its name as a word.

use std::collections::{BTreeSet, HashMap};
use std::fs;
use std::path::{Path, PathBuf};

use aho_corasick::AhoCorasick;
use ignore::{DirEntry, WalkBuilder};
use strata_diagnostics::{Diagnostic, SourceMap, one_line};
use strata_files::walk;
use strata_site::lint::{Report, Rule, location, withhold};
use strata_site::model::parallel;

use crate::{OpenSite, Repository, Settings, real};

/// A larger file is a dump or a build, not a script.
const MAX_BYTES: u64 = 4 << 20;

/// The search of one run of `--fix`.
pub struct Mentions<'r> {
    repository: &'r Repository,
    /// The files that are not the site's own. It is an error if a directory cannot be listed.
    files: Result<Vec<PathBuf>, String>,
    /// For each name that was searched, the reason to keep it.
    reasons: HashMap<String, Option<String>>,
}

impl<'r> Mentions<'r> {
    /// Lists the files to search. It skips the site file, the facts, the tests, and each [real] path for which
    /// `is_own` holds: the site's layers and code.
    pub fn new(
        site: &OpenSite,
        repository: &'r Repository,
        is_own: &dyn Fn(&Path) -> bool,
    ) -> Self {
        let inputs = inputs_of(site);
        let files = files_around(site, repository).map(|mut files| {
            files.retain(|file| {
                !file.ends_with(Settings::FILE_NAME) && !is_among(file, &inputs) && !is_own(file)
            });
            files
        });
        Self { repository, files, reasons: HashMap::new() }
    }

    /// Withholds the fixes of the keys that another file names. Each name is searched only once in a run.
    pub fn withhold_fixes(&mut self, report: &mut Report, sources: &SourceMap) {
        let mut named = Vec::new();
        for finding in &mut report.findings {
            // Removing a duplicate leaves the key, so that fix needs no search.
            if finding.fix.is_some() && finding.code != Rule::DuplicateKey.code() {
                let root_key = || finding.path.clone().unwrap_or_default();
                let name = key_at(finding, sources).unwrap_or_else(root_key);
                named.push((finding, name));
            }
        }
        let mut new: Vec<&str> = named.iter().map(|(_, name)| name.as_str()).collect();
        new.retain(|name| !self.reasons.contains_key(*name));
        new.sort_unstable();
        new.dedup();
        if !new.is_empty() {
            let reasons = self.search(&new);
            self.reasons.extend(new.into_iter().map(str::to_owned).zip(reasons));
        }
        for (finding, name) in named {
            if let Some(reason) = &self.reasons[&name] {
                withhold(finding, reason);
            }
        }
    }

    /// Returns the reason to keep each name, if there is one.
    fn search(&self, names: &[&str]) -> Vec<Option<String>> {
        let for_all = |reason: &str| vec![Some(reason.to_owned()); names.len()];
        let files = match &self.files {
            Ok(files) => files,
            Err(reason) => return for_all(reason),
        };
        let Ok(searcher) = AhoCorasick::new(names) else {
            return for_all("there are too many keys to search for");
        };
        let found =
            parallel::map(files, |file| text_of(file).map(|text| words_in(&text, &searcher)));

        let mut reasons = vec![None; names.len()];
        for (file, found) in files.iter().zip(found) {
            let path = || one_line(&self.repository.path_of(file));
            let Ok(found) = found else {
                return for_all(&format!("`{}` cannot be read, and may name it", path()));
            };
            for name in found {
                reasons[name]
                    .get_or_insert_with(|| format!("`{}` names it, and may read it", path()));
            }
        }
        reasons
    }
}

/// Returns the key at which a finding points, without the keys that lead to it. A key with spaces gives its first word.
fn key_at(finding: &Diagnostic, sources: &SourceMap) -> Option<String> {
    let (file, range) = sources.resolve(location(finding))?;
    let rest = file.text()[range.start..].trim_start_matches(['"', '\'']);
    let mut words = rest.split(|c: char| !c.is_alphanumeric() && !"_-./:".contains(c));
    let name = words.next()?.trim_matches(':');
    (!name.is_empty()).then(|| name.to_owned())
}

/// Lists the [real] paths at which a site has its hosts and its tests.
fn inputs_of(site: &OpenSite) -> Vec<PathBuf> {
    let mut paths = vec![site.settings.home().join("tests")];
    paths.extend(site.kind().beside("tests"));
    paths.extend(site.facts_path());
    paths.extend(site.options.classified.clone());
    paths.extend(site.options.scope.clone());
    paths.into_iter().map(real).collect()
}

/// Whether a file is one of the `inputs`, or a data file inside one. A script in such a directory is still searched.
fn is_among(file: &Path, inputs: &[PathBuf]) -> bool {
    let is_data = ["yaml", "yml", "json"].iter().any(|end| file.extension() == Some(end.as_ref()));
    inputs.iter().any(|input| file == input || is_data && file.starts_with(input))
}

/// Lists the files of the repository, and those of a site in a directory that git ignores.
fn files_around(site: &OpenSite, repository: &Repository) -> Result<Vec<PathBuf>, String> {
    let mut files = list(&repository.root)?;
    let home = real(site.settings.home());
    if home.starts_with(&repository.root) && !files.iter().any(|file| file.starts_with(&home)) {
        files.extend(list(&home)?);
    }
    Ok(files)
}

/// Lists the [real] paths of the files that git does not ignore. Hidden ones count, as `.github` has scripts.
fn list(root: &Path) -> Result<Vec<PathBuf>, String> {
    let mut walk = WalkBuilder::new(root);
    walk.hidden(false).require_git(false).git_global(false).ignore(false).parents(false);
    walk.filter_entry(|entry| !is_foreign(entry));
    let mut files = Vec::new();
    for entry in walk.build() {
        let entry = entry.map_err(|error| format!("the repository cannot be searched: {error}"))?;
        if entry.path().is_file() {
            let is_link = entry.path_is_symlink();
            files.push(if is_link { real(entry.path()) } else { entry.into_path() });
        }
    }
    files.sort_unstable();
    Ok(files)
}

/// Whether an entry is git's own, or a directory with the files of other people or of a build.
fn is_foreign(entry: &DirEntry) -> bool {
    let name = entry.file_name().to_string_lossy();
    let is_directory = entry.file_type().is_some_and(|kind| kind.is_dir());
    let is_skipped = !name.starts_with('.') && !walk::enters(&name);
    name == ".git" || is_directory && (is_skipped || entry.path().join(walk::CACHE_TAG).exists())
}

/// Reads a file to search it. A large or binary one counts as empty.
fn text_of(file: &Path) -> std::io::Result<Vec<u8>> {
    if fs::metadata(file)?.len() > MAX_BYTES {
        return Ok(Vec::new());
    }
    let mut bytes = fs::read(file)?;
    // Windows PowerShell saves scripts as UTF-16. Without its zeros, that has the same ASCII.
    if let [0xFF, 0xFE, ..] | [0xFE, 0xFF, ..] = bytes[..] {
        bytes.retain(|byte| *byte != 0);
    }
    Ok(if memchr::memchr(0, &bytes).is_some() { Vec::new() } else { bytes })
}

/// Returns the positions of the searcher's names that a text has as whole words.
fn words_in(text: &[u8], searcher: &AhoCorasick) -> BTreeSet<usize> {
    let is_in_word = |byte: &u8| byte.is_ascii_alphanumeric() || *byte == b'_';
    let mut names = BTreeSet::new();
    for found in searcher.find_overlapping_iter(text) {
        let before = text[..found.start()].last();
        let after = text.get(found.end());
        if !before.is_some_and(is_in_word) && !after.is_some_and(is_in_word) {
            names.insert(found.pattern().as_usize());
        }
    }
    names
}
