//! Lists a directory with one facts file per host, such as `facts/web1.json`.
//!
//! A subdirectory stands for an environment, as in `facts/staging/web1.json`. Nothing here parses a file.

use std::io;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics, is_short_for};
use strata_files::path::PathExt as _;

use super::place::{Listed, Place};
use super::with_count_of_others;
use crate::real;

/// The facts file of one host.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct HostFile {
    /// The name of the file without its extension.
    pub name: String,
    /// The subdirectory that the file is in, if any.
    pub(crate) environment: Option<String>,
    pub path: PathBuf,
    pub(super) is_link: bool,
}

/// The files in a directory and in its immediate subdirectories, sorted.
#[derive(Default)]
pub(super) struct DirectoryFiles {
    pub facts: Vec<HostFile>,
    /// The files without a known extension.
    pub others: Vec<HostFile>,
}

/// `FacterDB` uses `facts`. Each can be followed by `.gz`.
const EXTENSIONS: [&str; 5] = ["json", "jsonl", "yaml", "yml", "facts"];

/// Since version 2.19, Ansible puts this before the names in its fact cache.
const ANSIBLE_PREFIX: &str = "s1_";

/// Returns one file per host, from a directory and its immediate subdirectories.
///
/// A top-level file wins over copies such as `old/web1.json`.
pub fn files(directory: &Path) -> Result<Vec<HostFile>, Diagnostics> {
    files_in(directory, Place::Disk)
}

pub fn files_in(directory: &Path, place: Place<'_>) -> Result<Vec<HostFile>, Diagnostics> {
    let files = listed_with_others(directory, place)?.facts;
    let mut chosen = Vec::new();
    for of_host in files.chunk_by(|a, b| a.name == b.name) {
        // Top-level files come first, so the first file wins only if the second is further down.
        if let [first, second, ..] = of_host
            && (first.environment.is_some() || second.environment.is_none())
        {
            return Err(two_files(first, second, "remove one of them"));
        }
        chosen.push(of_host[0].clone());
    }
    Ok(chosen)
}

/// Chooses the file of the wanted host, or of the only one.
///
/// It prefers the environment's subdirectory to the top level, and JSON to YAML.
pub(super) fn file(
    directory: &Path,
    wanted: Option<&str>,
    environment: Option<&str>,
) -> Result<HostFile, Diagnostics> {
    let mut files = listed(directory)?;
    let mut names: Vec<&str> = files.iter().map(|file| file.name.as_str()).collect();
    names.dedup();
    let at = strata_facts::choose(&names, wanted, &directory.slashed())
        .map_err(|error| Diagnostics::from(*error))?;
    let name = names[at].to_owned();
    files.retain(|file| file.name == name);
    let of = |environment| files.iter().find(|file| file.environment.as_deref() == environment);
    match (of(environment).or_else(|| of(None)), files.as_slice()) {
        (Some(file), _) => Ok(file.clone()),
        (None, [one, other, ..]) => Err(two_files(one, other, "pass one of them with `--facts`")),
        (None, _) => Ok(files[0].clone()),
    }
}

/// Returns the entry of a directory that `path` leads to. Several hosts may be links to one file, so its name counts too.
pub fn file_at(directory: &Path, path: &Path) -> Option<HostFile> {
    let mut files = listed(directory).ok()?.into_iter();
    files.find(|file| file.path.file_name() == path.file_name() && real(&file.path) == real(path))
}

/// Returns the host's name if `path` is a directory with exactly one.
pub fn only_host(path: &Path) -> Option<String> {
    let [file] = <[HostFile; 1]>::try_from(files(path).ok()?).ok()?;
    Some(file.name)
}

/// Lists all facts files, even several for one host.
pub fn listed(directory: &Path) -> Result<Vec<HostFile>, Diagnostics> {
    Ok(listed_with_others(directory, Place::Disk)?.facts)
}

/// Fails if the directory has no facts file.
pub(super) fn listed_with_others(
    directory: &Path,
    place: Place<'_>,
) -> Result<DirectoryFiles, Diagnostics> {
    let mut found = DirectoryFiles::default();
    add(directory, place, None, &mut found).map_err(|error| {
        let message = format!("cannot read the directory `{}`: {error}", directory.slashed());
        Diagnostic::error("io", message).hint(crate::input::CHECK_PATH)
    })?;
    if found.facts.is_empty() {
        found.facts = as_ansible_cache(std::mem::take(&mut found.others), place);
    }
    if found.facts.is_empty() {
        let message = format!("no facts files in `{}`", directory.slashed());
        return Err(Diagnostic::error("manifest-hosts", message)
            .hint("add a file for each host: `HOST.json`, `HOST.yaml` or `HOST.yml`")
            .into());
    }
    found.facts.sort_unstable();
    found.others.sort_unstable();
    Ok(found)
}

/// Warns of the files that seem to have a host's facts, but lack an extension.
pub(super) fn skipped(others: &[HostFile]) -> Option<Diagnostic> {
    let is_backup =
        |name: &str| EXTENSIONS.iter().any(|extension| name.contains(&format!(".{extension}")));
    let has_facts = |file: &&HostFile| {
        !is_backup(&file.name)
            && file.path.is_file()
            && Place::Disk
                .start_of(&file.path)
                .is_ok_and(|start| start.starts_with('{') || start.starts_with("---"))
    };
    let mut skipped = others.iter().filter(has_facts);
    let message = format!("`{}` is not read as a host", skipped.next()?.path.slashed());
    let warning = Diagnostic::warning("facts-file", message)
        .hint("add `.json` or `.yaml` to its name, or move it away");
    Some(with_count_of_others(warning, skipped.count(), "other file"))
}

/// Whether a directory has a file for this host, or for any that the name is short for.
pub fn has_host(directory: &Path, name: &str) -> bool {
    let is_meant = |file: &HostFile| file.name == name || is_short_for(name, &file.name);
    listed(directory).is_ok_and(|files| files.iter().any(is_meant))
}

/// Whether the extension says that a file is YAML.
pub(super) fn is_yaml(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    matches!(split_name(&name), Some((_, "yaml" | "yml")))
}

/// Adds the files of a directory to `found`. `environment` is its name, if it is a subdirectory.
fn add(
    directory: &Path,
    place: Place<'_>,
    environment: Option<&str>,
    found: &mut DirectoryFiles,
) -> io::Result<()> {
    for Listed { name, is_directory, is_link } in place.list(directory)? {
        // Skip what systems and editors leave around: `.DS_Store`, `._web1.json`, `.web1.json.swp`.
        if name.starts_with('.') {
            continue;
        }
        let path = directory.join(&name);
        if is_directory {
            if environment.is_none() {
                add(&path, place, Some(&name), found)?;
            }
            continue;
        }
        let environment = environment.map(str::to_owned);
        match split_name(&name) {
            Some((host, _)) => {
                found.facts.push(HostFile { name: host.to_owned(), environment, path, is_link });
            }
            None => found.others.push(HostFile { name, environment, path, is_link }),
        }
    }
    Ok(())
}

/// Splits `web1.json.gz` into `web1` and `json`, if the extension is known.
fn split_name(name: &str) -> Option<(&str, &str)> {
    let (host, extension) = name.strip_suffix(".gz").unwrap_or(name).rsplit_once('.')?;
    let is_known = EXTENSIONS.iter().any(|known| extension.eq_ignore_ascii_case(known));
    is_known.then_some((host, extension))
}

/// Takes files without an extension as Ansible's fact cache, which names each file after its host.
///
/// If any file has Ansible's facts, this returns all of them, and otherwise none. The file of an unreachable host has
/// no facts, and must stay so that it is reported.
fn as_ansible_cache(mut files: Vec<HostFile>, place: Place<'_>) -> Vec<HostFile> {
    files.retain(|file| place.is_file(&file.path));
    for file in &files {
        let start = place.start_of(&file.path).unwrap_or_default();
        if !start.starts_with('{') {
            continue;
        }
        if start.contains("\"__payload__\"") {
            for file in &mut files {
                if let Some(name) = file.name.strip_prefix(ANSIBLE_PREFIX) {
                    file.name = name.to_owned();
                }
            }
            return files;
        }
        if start.contains("ansible_") {
            return files;
        }
    }
    Vec::new()
}

#[cold]
fn two_files(one: &HostFile, other: &HostFile, hint: &str) -> Diagnostics {
    Diagnostic::error("manifest-hosts", format!("the host `{}` has two facts files", one.name))
        .note(format!("they are `{}` and `{}`", one.path.slashed(), other.path.slashed()))
        .hint(hint)
        .into()
}
