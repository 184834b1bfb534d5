//! Counts the lines of a file once, so that a thousand `line`s with nothing to do do not each read it.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use regex::Regex;

use super::TextFile;
use super::dialect::Dialect;
use crate::host::Host;

/// By declared path.
#[derive(Clone, Default)]
struct CountedFiles(HashMap<PathBuf, Rc<LineCounts>>);

/// The generation at which a file last needed no edit.
#[derive(Clone, Default)]
struct LastReading(Option<u64>);

struct LineCounts {
    generation: u64,
    target: PathBuf,
    counts: HashMap<Vec<u8>, usize>,
    /// The lines as a pattern sees them.
    decoded: Vec<String>,
}

/// Remembers the lines of a file that needs no edit.
pub(super) fn remember(host: &mut Host, path: &Path, file: &TextFile) {
    // The check after each edit is such a reading too, and the next edit would outdate its counts.
    let generation = host.generation;
    if host.caches.get::<LastReading>().0.replace(generation) != Some(generation) {
        return;
    }
    // In a file with blocks, it also matters where a line is.
    let has_blocks = matches!(Dialect::of(path, &file.lines, None), Dialect::Ssh(_));
    if has_blocks || !host.files.is_on_disk(&file.target.path) || current(host, path).is_some() {
        return;
    }
    let mut counts = HashMap::new();
    let mut decoded = Vec::new();
    for text in file.lines.texts() {
        *counts.entry(text.to_vec()).or_default() += 1;
        decoded.push(String::from_utf8_lossy(text).into_owned());
    }
    let target = file.target.path.clone();
    let counts = LineCounts { generation, target, counts, decoded };
    host.caches.get::<CountedFiles>().0.insert(path.to_owned(), Rc::new(counts));
}

/// Whether a file is known to have a line exactly once, and no other one that it would replace.
pub(super) fn has_only(host: &mut Host, path: &Path, line: &str, pattern: Option<&Regex>) -> bool {
    let Some(file) = current(host, path) else { return false };
    if file.counts.get(line.as_bytes()) != Some(&1) {
        return false;
    }
    let Some(pattern) = pattern else { return true };
    !file.decoded.iter().any(|other| pattern.is_match(other) && other != line)
}

fn current(host: &mut Host, path: &Path) -> Option<Rc<LineCounts>> {
    let known = host.caches.get::<CountedFiles>().0.get(path)?.clone();
    let is_current = known.generation == host.generation
        && host.files.target(path).is_ok_and(|target| target.path == known.target)
        && host.files.is_on_disk(&known.target)
        && host.pending.package.is_none()
        && host.pending.require_known(&known.target).is_ok();
    is_current.then_some(known)
}
