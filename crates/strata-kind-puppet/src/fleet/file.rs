//! One data file of a fleet: who reads it, and what it says.

use strata_diagnostics::Report;
use strata_hiera::LookupKey;
use strata_hiera::index::Level;
use strata_site::fleet::listing::{Contents, Parsed, RootValue};
use strata_site::model::HostId;
use strata_site::model::marks::hidden_if;
use strata_site::{AnyFile, Fate, LevelName, Line};
use strata_value::{Key, Value};

use super::any::name_of;
use super::{Fleet, Part};
use crate::Site;
use crate::data_file::{DataFile, FileId};
use crate::hierarchy::Source;

/// A file that some level can name. Get it from [`Fleet::file`].
pub struct File<'f> {
    fleet: &'f Fleet,
    /// The trees that have the file. There is at least one.
    pub(super) copies: Vec<(&'f Part, FileId)>,
}

impl Fleet {
    /// Finds a data file that some level can name, by its path or through a link.
    pub fn file(&self, path: &str) -> Option<File<'_>> {
        let mut copies = Vec::new();
        for part in &self.parts {
            if let Some(id) = part.site.hierarchy.by_path.get(path) {
                copies.push((part, *id));
            }
        }
        (!copies.is_empty()).then_some(File { fleet: self, copies })
    }

    /// Like [`File::written`], for a file that may belong to another fleet. The secrets of both are marked.
    ///
    /// A fleet of one host does not know what is secret for the others.
    pub fn written_in(&self, file: &File<'_>, key: &str) -> Option<Value> {
        let value = file.written(key)?;
        Some(self.with_secrets_marked(&LookupKey::root_only(key), &value))
    }
}

impl<'f> File<'f> {
    /// The level that names the file.
    pub fn level(&self) -> &'f Level {
        let (part, id) = self.copies[0];
        let hierarchy = &part.site.hierarchy;
        // Several levels can name a file. Prefer one through which some host reads it.
        let reading = sources(part, id).next().map(|source| source.level);
        &hierarchy.levels[reading.unwrap_or(hierarchy.named_by[id])]
    }

    /// Lists the root keys, each with its line.
    pub fn keys(&self) -> impl Iterator<Item = (&'static str, usize)> {
        self.data().entries().map(|(_, name, entry)| (name, self.data().line_of(entry)))
    }

    pub(crate) fn key_count(&self) -> usize {
        self.data().entries().count()
    }

    /// Returns a root key's value as it is written, with its secrets marked.
    pub fn written(&self, key: &str) -> Option<Value> {
        let value = self.data().map.get(Key::known(key)?)?;
        let value = self.site().secrets().mark_leaves(value);
        Some(hidden_if(self.is_secret(key), &value))
    }

    fn parsed(&self) -> Parsed<'f> {
        Parsed { text: &self.data().text, outline: self.data().outline() }
    }

    fn is_secret(&self, key: &str) -> bool {
        self.site().secrets().of_key_in(self.data(), Key::new(key))
            || self.fleet.is_secret(&LookupKey::root_only(key))
    }

    /// The first site that has the file.
    fn site(&self) -> &'f Site {
        let (part, _) = self.copies[0];
        &part.site
    }

    fn data(&self) -> &'f DataFile {
        let (part, id) = self.copies[0];
        &part.site.hierarchy.files[id]
    }
}

impl AnyFile for File<'_> {
    fn path(&self) -> &str {
        self.data().text.name()
    }

    fn level(&self) -> LevelName<'_> {
        name_of(self.level())
    }

    fn readers(&self) -> Vec<HostId> {
        let mut hosts = Vec::new();
        for &(part, id) in &self.copies {
            for source in sources(part, id) {
                hosts.extend(part.in_fleet(&source.hosts));
            }
        }
        hosts.sort_unstable();
        hosts.dedup();
        hosts
    }

    fn messages(&self) -> Report {
        Report::new(self.data().diagnostics.clone(), self.site().sources())
    }

    fn keys(&self) -> Vec<(&'static str, usize)> {
        self.keys().collect()
    }

    fn fate(&self, key: &str, _: usize) -> Fate {
        self.fate(key)
    }

    /// Comments are hidden if they are next to a secret, or look as if they had one.
    fn listing(&self) -> Option<Vec<Line>> {
        let contents = self.contents()?;
        self.parsed().listing(&contents.values, |key| self.is_secret(key))
    }

    fn last_line(&self, line: usize) -> usize {
        self.parsed().last_line(line)
    }

    fn contents(&self) -> Option<Contents<'_>> {
        self.data().document()?;
        let mut values = Vec::new();
        for (name, line) in self.keys() {
            if let Some(value) = self.written(name) {
                values.push(RootValue { name, line, value });
            }
        }
        Some(Contents { text: &self.data().text, values })
    }
}

/// Lists the places in the hierarchy at which some hosts read a file.
fn sources(part: &Part, file: FileId) -> impl Iterator<Item = &Source> {
    let site = &part.site;
    let all = (0..).zip(site.hierarchy.sources.iter());
    all.filter(move |(id, source)| source.file == Some(file) && !site.is_open(*id))
        .map(|(_, source)| source)
}
