//! [`FactsFiles`]: reads all hosts of a site, and caches them until their files change.
//!
//! The facts are in a [directory] with a file per host, or in an *inventory*, which is one file with any number of hosts.

use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use strata_diagnostics::{Diagnostic, Diagnostics, Severity, count};
use strata_facts::Hosts;
use strata_lookup::Facts;
use strata_site::parallel;

use super::directory::DirectoryFiles;
use super::input::FactsInput;
use super::on_demand::{Deferrer, Extent, SMALL_HOST};
use super::{Content, HostFile, Reader, directory, facts_of, named_by_file};
use crate::real;

/// The facts files whose messages are reported. Further files are only counted, because a
/// broken export breaks thousands of files in the same way.
const MAX_REPORTED_FILES: usize = 10;

/// The cached hosts of each facts file. A file with a message is not cached, so that each read reports it.
#[derive(Default)]
pub(crate) struct FactsFiles {
    known: Mutex<HashMap<Arc<Path>, KnownFile>>,
    /// The progress of the latest read of a directory: it has read `finished` of `wanted` files.
    wanted: AtomicUsize,
    finished: AtomicUsize,
}

/// The hosts of one file. Each state of a server copies the whole cache, so a clone must be cheap.
#[derive(Clone)]
struct KnownFile {
    hosts: Arc<[Facts]>,
    is_link: bool,
}

impl FactsFiles {
    /// Returns the readable hosts in a file or directory, with the errors and warnings.
    ///
    /// With an `environment`, hosts that name another one are left out.
    pub(crate) fn read(
        &self,
        path: &Path,
        environment: Option<&str>,
        reader: Reader<'_>,
    ) -> (Vec<Facts>, Diagnostics) {
        let reader = reader.in_environment(environment);
        let (mut hosts, messages) = if reader.place.is_directory(path) {
            self.read_directory(reader, path)
        } else {
            self.read_inventory(reader, path)
        };
        hosts.retain(|host| belongs(host.environment.as_deref(), environment));
        (hosts, messages)
    }

    /// While a directory is being read, returns the number of finished files and of all files.
    pub(crate) fn progress(&self) -> Option<(usize, usize)> {
        let finished = self.finished.load(Ordering::Relaxed);
        let wanted = self.wanted.load(Ordering::Relaxed);
        if finished < wanted { Some((finished, wanted)) } else { None }
    }

    /// Returns a copy for another revision, in which these [real] paths differ.
    pub(crate) fn without(&self, changed: &BTreeSet<PathBuf>) -> Self {
        let copy = Self { known: Mutex::new(self.known().clone()), ..Self::default() };
        copy.forget(changed);
        copy
    }

    /// Forgets the files that may be at one of these [real](real) paths.
    pub(crate) fn forget(&self, changed: &BTreeSet<PathBuf>) {
        let names: BTreeSet<_> = changed.iter().map(|path| path.file_name()).collect();
        self.known().retain(|path, file| {
            // Resolving a path is slow, so other files are matched by name. Only a link can have another name than its file.
            let is_stale_link = file.is_link && (!path.exists() || changed.contains(&real(path)));
            !is_stale_link && !names.contains(&path.file_name())
        });
    }

    fn read_inventory(&self, reader: Reader<'_>, path: &Path) -> (Vec<Facts>, Diagnostics) {
        let mut known = self.known();
        if let Some(file) = known.get(path) {
            return (file.hosts.to_vec(), Diagnostics::new());
        }
        let (hosts, messages) = read_file(reader, path, None);
        if messages.is_empty() {
            let file = KnownFile { hosts: hosts[..].into(), is_link: path.is_symlink() };
            known.insert(path.into(), file);
        }
        (hosts, messages)
    }

    fn read_directory(&self, reader: Reader<'_>, path: &Path) -> (Vec<Facts>, Diagnostics) {
        let DirectoryFiles { facts, others } =
            match directory::listed_with_others(path, reader.place) {
                Ok(found) => found,
                Err(errors) => return (Vec::new(), errors),
            };
        let files = without_copies(facts, reader.environment);
        let mut known = self.known();
        let new: Vec<_> = files.iter().filter(|file| !known.contains_key(&*file.path)).collect();
        let quiet_reader = reader.without_locations();
        self.finished.store(0, Ordering::Relaxed);
        self.wanted.store(new.len(), Ordering::Relaxed);
        let results = parallel::map(&new, |file| {
            let result = read_file(quiet_reader, &file.path, Some(file));
            self.finished.fetch_add(1, Ordering::Relaxed);
            result
        });
        let mut troubled = Vec::new();
        for (file, (hosts, messages)) in new.into_iter().zip(results) {
            let known_file = KnownFile { hosts: hosts.into(), is_link: file.is_link };
            known.insert((*file.path).into(), known_file);
            if !messages.is_empty() {
                troubled.push((file, messages));
            }
        }
        let mut all = Vec::with_capacity(files.len());
        for file in files.iter().filter_map(|file| known.get(&*file.path)) {
            all.extend_from_slice(&file.hosts);
        }
        // The next read must report these files again.
        for (file, _) in &troubled {
            known.remove(&*file.path);
        }
        let mut messages = Diagnostics::new();
        messages.extend(located(reader, troubled));
        messages.extend(directory::skipped(&others));
        (all, messages)
    }

    fn known(&self) -> MutexGuard<'_, HashMap<Arc<Path>, KnownFile>> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Reads some files again and keeps their text, so that their messages have locations. Errors come first.
fn located(reader: Reader<'_>, mut troubled: Vec<(&HostFile, Diagnostics)>) -> Vec<Diagnostic> {
    troubled.sort_by_key(|(_, messages)| !messages.has_errors());
    let unreported = troubled.len().saturating_sub(MAX_REPORTED_FILES);
    let mut messages = Vec::new();
    for (file, unlocated) in troubled.into_iter().take(MAX_REPORTED_FILES) {
        let (_, located) = read_file(reader, &file.path, Some(file));
        messages.extend(if located.is_empty() { unlocated } else { located });
    }
    if unreported > 0
        && let Some(last) = messages.pop()
    {
        let files = count(unreported, "more facts file");
        // The concise format has no notes, so this goes into the help.
        let hint = format!("Strata has left out the messages for {files}");
        messages.push(last.further_hint(Some(&hint)));
    }
    messages
}

/// Whether the environment of a host is the wanted one. `None` fits any environment.
pub fn belongs(of_host: Option<&str>, wanted: Option<&str>) -> bool {
    of_host.zip(wanted).is_none_or(|(of_host, wanted)| of_host == wanted)
}

/// Returns the hosts of a file, with its messages. In a directory of hosts, the `listed` entry gives the name and the environment.
fn read_file(
    reader: Reader<'_>,
    path: &Path,
    listed: Option<&HostFile>,
) -> (Vec<Facts>, Diagnostics) {
    let (mut hosts, warnings) = match hosts_in(reader, path, listed.is_some()) {
        Ok(result) => result,
        Err(errors) => return (Vec::new(), errors),
    };
    if let Some(file) = listed {
        if let [host] = hosts.as_mut_slice() {
            *host = named_by_file(std::mem::take(host), file);
        }
        for host in &mut hosts {
            host.environment = file.environment.clone().or(host.environment.take());
        }
    }
    (hosts.into_iter().map(|host| reader.completed(host)).collect(), warnings)
}

/// Returns the hosts of a file, with its warnings. Large facts are [read on demand](super::on_demand).
fn hosts_in(
    reader: Reader<'_>,
    path: &Path,
    is_in_directory: bool,
) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
    let input = reader.open(path)?;
    let deferrer = Deferrer::new(path, &input, reader.flavor);
    // A host that neither a file nor a wrapper names takes its name from its facts, so these must stay in memory.
    let may_defer = |name: &Option<String>| is_in_directory || name.is_some();
    let is_usable = |hosts: &[Facts]| hosts.iter().all(|host| may_defer(&host.name));
    let input = match reader.stream(path, input, &deferrer, SMALL_HOST, is_usable)? {
        Content::Hosts(hosts) => return Ok((hosts, Diagnostics::new())),
        Content::Unread(input) => input,
    };
    let (hosts, warnings, length) = read_whole(reader, path, input)?;
    let extent = if hosts.all().len() == 1 { Some(Extent { offset: 0, length }) } else { None };
    let mut all = Vec::new();
    for host in hosts.all().iter().cloned() {
        let is_large = length > SMALL_HOST && may_defer(&host.name);
        all.push(if is_large {
            deferrer.with_values(host, extent)
        } else {
            facts_of(host, reader.flavor)
        });
    }
    Ok((all, warnings))
}

/// Returns the hosts, the warnings with their locations, and the size of the file.
fn read_whole(
    reader: Reader<'_>,
    path: &Path,
    input: FactsInput,
) -> Result<(Hosts, Diagnostics, usize), Diagnostics> {
    let bytes = reader.bytes(path, input)?;
    let length = bytes.len();
    let file = reader.without_locations().decode(path, bytes)?;
    // Facts get no origins, because in the source map of a site these would mean other files.
    let read_located =
        || Hosts::read(&reader.source_file(file.name(), Arc::clone(file.text())), reader.flavor);
    let hosts = Hosts::read(&file, reader.flavor).or_else(|_| read_located())?;
    // A host without its facts would make the data that it needs look dead, so this warning becomes an error.
    if let Some(empty) = hosts.warnings().iter().find(|warning| warning.code == Hosts::EMPTY) {
        return Err(Diagnostic { severity: Severity::Error, ..empty.clone() }.into());
    }
    let mut warnings = Diagnostics::new();
    if !hosts.warnings().is_empty() {
        warnings = read_located()?.warnings().clone();
    } else if let Some(sources) = reader.sources {
        // `--verbose` lists the files that were read.
        sources.add_name(file.name());
    }
    Ok((hosts, warnings, length))
}

/// Keeps one file per host, with the preferences of [`directory::file`]. A host in two environments keeps both files.
fn without_copies(mut files: Vec<HostFile>, environment: Option<&str>) -> Vec<HostFile> {
    files.retain(|file| belongs(file.environment.as_deref(), environment));
    for of_host in files.chunk_by_mut(|a, b| a.name == b.name) {
        of_host.sort_by_key(|file| file.environment.as_deref() != environment);
    }
    files.dedup_by(|a, b| {
        a.name == b.name && belongs(a.environment.as_deref(), b.environment.as_deref())
    });
    files
}
