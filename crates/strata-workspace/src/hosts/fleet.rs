//! Reads all hosts of a site.

use std::path::Path;
use std::sync::Arc;

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceFile, SourceMap};
use strata_facts::Hosts;
use strata_hiera::Facts;
use strata_site::parallel;

use super::{HostFile, Reader, directory, hiera_facts};

/// A broken export breaks thousands of files in the same way.
const MAX_REPORTED_FILES: usize = 10;

/// Returns the readable hosts in a file or directory, with the errors and warnings.
///
/// With an `environment`, hosts that name another one are left out.
pub(crate) fn read(
    path: &Path,
    environment: Option<&str>,
    sources: &SourceMap,
) -> (Vec<Facts>, Diagnostics) {
    let reader = Reader::new(Flavor::PsychObjects, sources).in_environment(environment);
    let (mut hosts, messages) =
        if path.is_dir() { read_directory(reader, path) } else { read_file(reader, path) };
    hosts.retain(|host| belongs(host.environment.as_deref(), environment));
    (hosts, messages)
}

fn belongs(of_host: Option<&str>, wanted: Option<&str>) -> bool {
    of_host.zip(wanted).is_none_or(|(of_host, wanted)| of_host == wanted)
}

fn read_file(reader: Reader<'_>, path: &Path) -> (Vec<Facts>, Diagnostics) {
    // Facts get no origins, because in the source map of a site these would mean other files.
    let read = |file: &SourceFile| Hosts::read(file, reader.flavor);
    let hosts = reader.text(path).and_then(|file| {
        let bare = SourceFile::without_place(file.name(), Arc::clone(file.text()));
        let hosts = read(&bare).or_else(|_| read(&file))?;
        // A host without its facts would make the data that it needs look dead.
        if let Some(empty) = hosts.warnings().iter().find(|it| it.code == Hosts::EMPTY) {
            return Err(Diagnostic { severity: Severity::Error, ..empty.clone() }.into());
        }
        let warnings = if hosts.warnings().is_empty() {
            Diagnostics::new()
        } else {
            read(&file)?.warnings().clone()
        };
        Ok((hosts.all().iter().cloned().map(hiera_facts).collect(), warnings))
    });
    hosts.unwrap_or_else(|errors| (Vec::new(), errors))
}

fn read_directory(reader: Reader<'_>, path: &Path) -> (Vec<Facts>, Diagnostics) {
    let files = match directory::listed(path) {
        Ok(files) => without_copies(files, reader.environment),
        Err(errors) => return (Vec::new(), errors),
    };
    let results = parallel::map(&files, |file| read_file(reader.without_locations(), &file.path));
    let (mut all, mut troubled) = (Vec::with_capacity(files.len()), Vec::new());
    for (file, (mut hosts, messages)) in files.into_iter().zip(results) {
        if let [host] = hosts.as_mut_slice() {
            host.name = Some(file.name);
        }
        for mut host in hosts {
            host.environment = file.environment.clone().or(host.environment);
            all.push(host);
        }
        if !messages.is_empty() {
            troubled.push((file.path, messages));
        }
    }
    // Only these files keep their text, to locate the messages. Errors come first.
    troubled.sort_by_key(|(_, messages)| !messages.has_errors());
    let mut messages = Diagnostics::new();
    for (path, unlocated) in troubled.into_iter().take(MAX_REPORTED_FILES) {
        let (_, located) = read_file(reader, &path);
        messages.extend(if located.is_empty() { unlocated } else { located });
    }
    (all, messages)
}

/// Prefers the files that [`directory::file`] does. A host in two environments counts twice.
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
