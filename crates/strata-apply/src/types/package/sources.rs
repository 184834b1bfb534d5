//! Keeps a repository from breaking the package manager's other sources.
//!
//! apt refuses all work if two entries for one repository differ in an option such as `Signed-By`.
//! Only apt knows which addresses and options it takes for the same, so it reads the new file beside
//! the others before that file gets its name. dnf refuses all work if it cannot fetch one repository,
//! so it fetches the new one first. It also needs unique ids, which Strata checks itself.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::manager::hide_credentials;
use super::{apt, dnf, state};
use crate::change::Step;
use crate::host::disk::Temporary;
use crate::host::{FileKind, Host};
use crate::problem::{Context as _, Problem, Result};
use crate::schema::repository::{Definition, Format};
use crate::types::path::missing_directories;

/// The step that lets the package manager try a repository's new file. It leaves nothing behind.
pub(super) struct Trial {
    pub(super) format: Format,
    pub(super) name: String,
    pub(super) content: Arc<[u8]>,
}

/// The [`Host::generation`] at which apt last read its sources.
#[derive(Clone, Default)]
struct ReadableAt(Option<u64>);

/// Fails if another file has the repository's id. dnf 4 would use only one of them.
pub(super) fn require_unique_id(host: &Host, name: &str) -> Result<()> {
    for (path, text) in other_texts(host, Format::Dnf, name)? {
        if ids(&text).any(|id| id == name) {
            let message = format!("`{}` already has the section `[{name}]`", path.display());
            return Err(Problem::new(message).help("remove it there, or choose another `name`"));
        }
    }
    Ok(())
}

/// Fails if apt cannot read its sources as they are, for example after a package added its own.
pub(super) fn require_readable(host: &mut Host) -> Result<()> {
    // apt would not see planned changes, nor another user's private files.
    let can_tell = !state::is_in_doubt(host, &apt::Apt) && rustix::process::geteuid().is_root();
    if can_tell && host.caches.get::<ReadableAt>().0 != Some(host.generation) {
        apt::read_sources(host, None).map_err(hide_credentials)?;
        host.caches.get::<ReadableAt>().0 = Some(host.generation);
    }
    Ok(())
}

/// Names the other files that seem to list an apt repository, which apt's own errors do not.
pub(super) fn warn_of_repeats(host: &mut Host, name: &str, definition: &Definition) -> Result<()> {
    for (path, text) in other_texts(host, Format::Apt, name)? {
        let lines = text.lines().filter_map(|line| line.split('#').next());
        let words: Vec<_> = lines.flat_map(str::split_whitespace).collect();
        if words.iter().any(|word| location(word) == location(&definition.url))
            && definition.suites.iter().any(|suite| words.contains(&suite.as_str()))
        {
            host.warn(format!(
                "`{}` lists this repository too; apt needs the same key and options in both",
                path.display()
            ));
        }
    }
    Ok(())
}

/// Counts the further entries in a repository's own file, as in a `debian.sources` or an `epel.repo`.
pub(super) fn other_entries(host: &Host, format: Format, name: &str) -> usize {
    let text = read(host, &format.list(name));
    match format {
        Format::Apt => {
            text.to_lowercase().lines().filter(|it| it.starts_with("uris:")).skip(1).count()
        }
        Format::Dnf => ids(&text).filter(|id| *id != name).count(),
    }
}

impl Trial {
    fn run(&self, host: &Host) -> Result<()> {
        let list = self.format.list(&self.name);
        let place = host.files.entry(&list)?.path;
        // The highest missing directory stands in for the file, so the run after a kill looks there too.
        let missing = missing_directories(host, place.parent().unwrap_or(&place))?;
        let place = missing.first().map_or(&place, |(highest, _)| highest);
        let (directory, _) = Temporary::directory(&host.files, place).or_cannot("write", &list)?;
        let parts = directory.path();
        let staged =
            |path: &Path| host.files.on_disk(&parts).join(path.file_name().unwrap_or_default());
        fs::write(staged(&list), &self.content).or_cannot("write", &list)?;
        if self.format == Format::Dnf {
            return dnf::fetch_sources(host, &parts, &self.name);
        }

        let real = list.parent().unwrap_or(&list);
        for other in files_at(host, real)? {
            if other.file_name() != list.file_name() {
                symlink(&other, staged(&other)).or_cannot("link to", &other)?;
            }
        }
        apt::read_sources(host, Some(&parts)).map_err(|mut problem| {
            for line in &mut problem.output {
                *line = line.replace(&*parts.to_string_lossy(), &real.to_string_lossy());
            }
            problem
        })
    }
}

impl Step for Trial {
    fn perform(&self, host: &mut Host) -> Result<()> {
        self.run(host).map_err(|problem| {
            let list = self.format.list(&self.name);
            let context = format!("`{}` was not written", list.display());
            hide_credentials(problem.prefixed(&context)).harmless()
        })
    }

    fn assume(&self, _: &mut Host) {}
}

/// Reads the files that list repositories, except for the one of this name.
fn other_texts(host: &Host, format: Format, name: &str) -> Result<Vec<(PathBuf, String)>> {
    let own = host.files.entry(&format.list(name))?.path;
    let extensions: &[&str] = match format {
        Format::Apt => &["list", "sources"],
        Format::Dnf => &["repo"],
    };
    let mut texts = Vec::new();
    for place in format.sources().iter().map(Path::new) {
        for path in files_at(host, place)? {
            let is_list = extensions.iter().any(|it| path.extension() == Some(it.as_ref()));
            if path != own && (is_list || path == place) {
                let text = read(host, &path);
                texts.push((path, text));
            }
        }
    }
    Ok(texts)
}

/// Lists the entries of a directory, or else the file itself.
fn files_at(host: &Host, path: &Path) -> Result<Vec<PathBuf>> {
    let target = host.files.target(path)?;
    Ok(match target.kind() {
        Some(FileKind::Directory) => {
            host.files.list(&target.path)?.into_iter().map(|entry| entry.path).collect()
        }
        Some(_) => vec![path.to_owned()],
        None => Vec::new(),
    })
}

/// A file that this user cannot read counts as empty, as it does for the package managers.
fn read(host: &Host, path: &Path) -> String {
    String::from_utf8_lossy(&host.files.read(path).unwrap_or_default()).into_owned()
}

fn ids(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter_map(|line| Some(line.trim_start().strip_prefix('[')?.split_once(']')?.0))
}

/// Returns an address without the parts that apt ignores: the scheme, credentials and outer slashes.
fn location(address: &str) -> Option<&str> {
    let (_, rest) = address.split_once(":/")?;
    Some(rest.rsplit('@').next()?.trim_matches('/'))
}
