//! Directories with one facts file per host.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::PathExt as _;

/// The facts file of one host.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct HostFile {
    /// The name of the file without its extension.
    pub name: String,
    /// The subdirectory that the file is in, if any.
    pub(crate) environment: Option<String>,
    /// Where the file is.
    pub path: PathBuf,
}

const EXTENSIONS: [&str; 3] = ["json", "yaml", "yml"];

/// Returns one file per host, from a directory and its immediate subdirectories.
///
/// A top-level file wins over copies such as `old/web1.json`.
pub fn files(directory: &Path) -> Result<Vec<HostFile>, Diagnostics> {
    let files = listed(directory)?;
    let of_host = |files: &[HostFile]| match files {
        [one, other, ..] if one.environment.is_some() || other.environment.is_none() => {
            Err(two_files(one, other, "remove one of them"))
        }
        _ => Ok(files[0].clone()),
    };
    files.chunk_by(|a, b| a.name == b.name).map(of_host).collect()
}

/// Prefers the environment's subdirectory to the top level, and JSON to YAML.
pub(super) fn file(
    directory: &Path,
    wanted: Option<&str>,
    environment: Option<&str>,
) -> Result<HostFile, Diagnostics> {
    let mut files = listed(directory)?;
    let mut names: Vec<&str> = files.iter().map(|file| file.name.as_str()).collect();
    names.dedup();
    strata_facts::choose(&names, wanted, &directory.slashed())
        .map_err(|error| Diagnostics::from(*error))?;
    files.retain(|file| Some(file.name.as_str()) == wanted);
    let of = |environment| files.iter().find(|file| file.environment.as_deref() == environment);
    match (of(environment).or_else(|| of(None)), files.as_slice()) {
        (Some(file), _) => Ok(file.clone()),
        (None, [one, other, ..]) => Err(two_files(one, other, "pass one of them with `--facts`")),
        (None, _) => Ok(files[0].clone()),
    }
}

/// Returns the host's name if `path` is a directory with exactly one.
pub(crate) fn only_host(path: &Path) -> Option<String> {
    let [file] = <[HostFile; 1]>::try_from(files(path).ok()?).ok()?;
    Some(file.name)
}

pub(super) fn listed(directory: &Path) -> Result<Vec<HostFile>, Diagnostics> {
    let mut files = Vec::new();
    add(directory, None, &mut files).map_err(|error| {
        let message = format!("cannot read the directory `{}`: {error}", directory.slashed());
        Diagnostic::error("io", message).hint(crate::input::CHECK_PATH)
    })?;
    if files.is_empty() {
        let message = format!("no facts files in `{}`", directory.slashed());
        return Err(Diagnostic::error("manifest-hosts", message)
            .hint("add a file for each host: `HOST.json`, `HOST.yaml` or `HOST.yml`")
            .into());
    }
    files.sort_unstable();
    Ok(files)
}

fn add(directory: &Path, environment: Option<&str>, files: &mut Vec<HostFile>) -> io::Result<()> {
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        // Skip what systems and editors leave around: `.DS_Store`, `._web1.json`, `.web1.json.swp`.
        if name.starts_with('.') {
            continue;
        }
        let path = entry.path();
        let kind = entry.file_type()?;
        if kind.is_dir() || kind.is_symlink() && path.is_dir() {
            if environment.is_none() {
                add(&path, Some(&name), files)?;
            }
        } else if let Some((host, extension)) = name.rsplit_once('.')
            && EXTENSIONS.iter().any(|known| extension.eq_ignore_ascii_case(known))
        {
            let environment = environment.map(str::to_owned);
            files.push(HostFile { name: host.to_owned(), environment, path });
        }
    }
    Ok(())
}

#[cold]
fn two_files(one: &HostFile, other: &HostFile, hint: &str) -> Diagnostics {
    Diagnostic::error("manifest-hosts", format!("the host `{}` has two facts files", one.name))
        .note(format!("they are `{}` and `{}`", one.path.slashed(), other.path.slashed()))
        .hint(hint)
        .into()
}
