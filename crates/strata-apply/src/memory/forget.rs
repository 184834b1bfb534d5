//! Drops leftovers from a record, so that they stay on the host.

use std::path::{Path, PathBuf};

use super::Leftover;
use super::declared::{Declared, Resolver, digest_of_thing};
use super::inspect::shown_path;
use super::item::Item;
use super::record::Record;
use crate::host::Host;
use crate::run::selects;
use crate::schema::service::Name;
use crate::source::{Decisions, Owner, Removal, Resources, StillDeclared};

/// One pattern of `--forget`.
pub(super) struct Forgetting<'f> {
    pub(super) pattern: &'f str,
    /// What had not left the configuration when the user gave the pattern.
    pub(super) declared: &'f Declared,
    /// The release that had the pattern, if that was an earlier one.
    pub(super) earlier_release: Option<u64>,
}

impl Forgetting<'_> {
    /// Returns the leftovers that it has dropped.
    pub(super) fn apply_to(
        &self,
        record: &mut Record,
        owner: &Owner,
        host: &Host,
    ) -> Vec<Leftover> {
        // The record has `/usr/lib/x` for `/lib/x`.
        let resolved = Resolver::default().resolve(self.pattern.as_ref(), host);
        let mut patterns = vec![self.pattern];
        patterns.extend(resolved.to_str().filter(|_| self.pattern.starts_with('/')));
        let matches = |id: &str, subject: Option<&str>| {
            patterns.iter().any(|pattern| names(pattern, id, subject))
        };

        let mut forgotten = Vec::new();
        let mut directories: Vec<&Path> = Vec::new();
        let mut keys = Vec::new();
        // A directory sorts before its contents.
        for (key, item) in &record.items {
            if self.declared.has_item(key, item) || self.is_later(item.since) {
                continue;
            }
            let subject = item.subject(key);
            let is_inside =
                |path: &Path| directories.last().is_some_and(|top| path.starts_with(top));
            if !key.path().is_some_and(is_inside) {
                if !matches(&item.resource, subject.as_deref()) {
                    continue;
                }
                directories.extend(key.path().filter(|_| !item.is_implied));
            }
            if item.is_created || !item.is_implied {
                forgotten.push(Leftover::of(&item.resource, subject));
            }
            keys.push(key.clone());
        }
        for key in keys {
            if let Some(thing) = record.items.remove(&key)
                && key.path().is_none()
                && !thing.is_change()
            {
                keep_files_of(&thing, record);
            }
        }

        record.traces.retain(|trace| {
            let subject = shown_path(&trace.path, trace.is_secret);
            let goes = owner.has_undone(trace.release)
                && !self.is_later(trace.release)
                && matches(&trace.resource, Some(&subject));
            if goes {
                forgotten.push(Leftover::of(&trace.resource, Some(subject)));
            }
            !goes
        });
        forgotten.dedup();
        forgotten
    }

    /// Whether a release came after the pattern.
    fn is_later(&self, release: Option<u64>) -> bool {
        self.earlier_release.is_some() && release > self.earlier_release
    }
}

/// Whether a pattern names the id, the subject, or a directory above that.
fn names(pattern: &str, id: &str, subject: Option<&str>) -> bool {
    let mut above = subject.into_iter().flat_map(|subject| Path::new(subject).ancestors());
    selects(pattern, id)
        || above.any(|path| selects(pattern.trim_end_matches('/'), &path.to_string_lossy()))
}

/// A forgotten line must not go with its file, and a forgotten service must not lose its unit.
fn keep_files_of(thing: &Item, record: &mut Record) {
    let units = thing.service().map_or_default(|name| name.definers());
    for (key, file) in &mut record.items {
        let Some(path) = key.path() else { continue };
        let has_thing = match &thing.files {
            Some(files) => files.iter().any(|own| own == path),
            None => file.is_implied,
        };
        let defines_thing = Name::of_file(path).is_some_and(|unit| units.contains(&unit));
        if file.is_created && (has_thing || defines_thing) {
            file.is_created = false;
            file.serves_forgotten = true;
        }
    }
}

impl Resources<'_> {
    /// Lists what these resources declare, although a pattern to forget matches it.
    pub fn still_declared(&self, decisions: &Decisions) -> StillDeclared {
        let matches = |id: &str, subject: Option<&str>| {
            decisions.forget.iter().any(|pattern| names(pattern, id, subject))
        };
        let mut declared = StillDeclared::default();
        for resource in &self.list {
            let mut paths: Vec<PathBuf> = resource.paths();
            paths.retain(|path| !resource.secrets.occur_in(&path.to_string_lossy()));
            paths.retain(|path| matches(&resource.id, path.to_str()));
            declared.paths.extend(paths);
            for thing in &resource.things {
                if matches(&resource.id, thing.removal.as_ref().and_then(Removal::subject)) {
                    declared.things.push(digest_of_thing(&thing.key));
                }
            }
        }
        declared
    }
}
