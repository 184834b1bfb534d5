//! The hosts of one checkout, in one file.
//!
//! The first line is the [`Header`], and each further line is a host. Its fields are JSON, with tabs between
//! them: the name, the environment, `trusted`, the classifier's output, and then each fact after its name.
//!
//! ```text
//! {"fetched":1798358400,"facts":["os","role"],"dropped_parameters":null}
//! "web1.example.com"⇥"production"⇥{"certname":"web1.example.com"}⇥null⇥"os"⇥{"family":"Debian"}
//! ```
//!
//! Compact JSON has no tabs and no line breaks. So a search finds a fact, and only that fact is parsed.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use strata_codec::{Limits, json};
use strata_diagnostics::SourceFile;
use strata_hiera::{FactSource, Facts, UnknownFact};
use strata_value::{Key, Map, Value};

use super::{Cache, checkout, key, replace};
use crate::{Result, failure};

/// The fields of a line before its facts.
const FIXED_FIELDS: usize = 4;

#[derive(Default, Deserialize, Serialize)]
pub(crate) struct Header {
    /// In seconds since 1970.
    fetched: u64,
    /// The facts that were asked for. `None` means all.
    pub facts: Option<BTreeSet<String>>,
    /// The classifier's parameters that were dropped. `None` if no classifier has run.
    pub dropped_parameters: Option<BTreeSet<String>>,
}

/// A host on its way to the cache.
pub(crate) struct Row {
    pub name: String,
    pub environment: Option<String>,
    pub trusted: Option<Box<RawValue>>,
    pub classification: Option<String>,
    pub facts: Vec<(String, Box<RawValue>)>,
}

/// The result of the last fetch.
pub struct CachedHosts {
    file: Arc<HostsFile>,
    lines: Vec<Range<usize>>,
    path: PathBuf,
}

/// One of the [`CachedHosts`].
pub struct CachedHost {
    /// A fact that was not fetched is unknown.
    pub facts: Facts,
    /// The output of the classifier, if one has run.
    pub classification: Option<Map>,
}

struct HostsFile {
    header: Header,
    text: String,
}

struct CachedFacts {
    file: Arc<HostsFile>,
    line: Range<usize>,
    parsed: Mutex<Vec<(Key, Option<Value>)>>,
}

impl Cache {
    /// Returns the file for the hosts of the checkout whose `hiera.yaml` is in `home`. It may not exist.
    pub fn hosts_path(&self, home: &Path) -> PathBuf {
        self.directory.join("hosts-1").join(key(&[&checkout(home)]))
    }

    /// Reads that file, if it exists.
    pub fn hosts(&self, home: &Path) -> Result<Option<CachedHosts>> {
        let path = self.hosts_path(home);
        let text = match fs::read_to_string(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(unreadable(&path, &error.to_string())),
            Ok(text) => text,
        };
        let mut lines = Vec::new();
        let mut start = 0;
        for end in memchr::memchr_iter(b'\n', text.as_bytes()) {
            lines.push(start..end);
            start = end + 1;
        }
        if start < text.len() || lines.len() < 2 {
            return Err(unreadable(&path, "it is cut off"));
        }
        let header = serde_json::from_str(&text[lines.remove(0)]);
        let header = header.map_err(|_| unreadable(&path, "it is damaged"))?;
        Ok(Some(CachedHosts { file: Arc::new(HostsFile { header, text }), lines, path }))
    }

    pub(crate) fn replace_hosts(&self, home: &Path, header: Header, rows: &[Row]) -> Result<()> {
        let fetched = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
        let mut text = to_json(&Header { fetched, ..header }) + "\n";
        for row in rows {
            let fixed = [
                to_json(&row.name),
                to_json(&row.environment),
                to_json(&row.trusted),
                row.classification.clone().unwrap_or_else(|| "null".to_owned()),
            ];
            let facts = row.facts.iter().flat_map(|(name, it)| [to_json(name), to_json(it)]);
            for (at, field) in fixed.into_iter().chain(facts).enumerate() {
                text.push_str(if at == 0 { "" } else { "\t" });
                // In JSON, these can only be blanks between tokens.
                text.push_str(&field.replace(['\t', '\n', '\r'], ""));
            }
            text.push('\n');
        }
        replace(&self.hosts_path(home), text.as_bytes())
    }
}

impl CachedHosts {
    /// The time since the fetch.
    pub fn age(&self) -> Duration {
        let fetched = UNIX_EPOCH.checked_add(Duration::from_secs(self.file.header.fetched));
        fetched.and_then(|it| it.elapsed().ok()).unwrap_or_default()
    }

    /// Whether a classifier has run.
    pub fn is_classified(&self) -> bool {
        self.file.header.dropped_parameters.is_some()
    }

    /// The number of hosts.
    pub fn count(&self) -> usize {
        self.lines.len()
    }

    /// Finds a host by its name, or by a short name that only it has.
    pub fn position(&self, name: &str) -> Option<usize> {
        // A line starts with the name as a JSON string, which is compared without its quotes.
        let names = self.lines.iter().map(|line| {
            self.file.text[line.clone()].split('\t').next().unwrap_or_default().trim_matches('"')
        });
        let full = strata_diagnostics::full_name(to_json(&name).trim_matches('"'), names.clone())?;
        names.clone().position(|name| name == full)
    }

    /// Builds the host at a position below [`Self::count`]. Its facts are parsed when they are read.
    pub fn host(&self, at: usize) -> Result<CachedHost> {
        self.try_host(self.lines[at].clone()).ok_or_else(|| unreadable(&self.path, "it is damaged"))
    }

    fn try_host(&self, line: Range<usize>) -> Option<CachedHost> {
        let mut fields = self.file.text[line.clone()].split('\t');
        let mut facts = Facts::default();
        facts.name = Some(serde_json::from_str(fields.next()?).ok()?);
        facts.environment = serde_json::from_str(fields.next()?).ok()?;
        facts.trusted = parse(fields.next()?).ok()?.as_map().cloned();
        let classification = parse(fields.next()?).ok()?.as_map().cloned();
        let source = CachedFacts { file: Arc::clone(&self.file), line, parsed: Mutex::default() };
        Some(CachedHost { facts: facts.with_source(Arc::new(source)).ok()?, classification })
    }
}

impl CachedFacts {
    /// Lists the JSON of each name and value.
    fn pairs(&self) -> impl Iterator<Item = (&str, &str)> {
        let mut fields = self.file.text[self.line.clone()].split('\t').skip(FIXED_FIELDS);
        std::iter::from_fn(move || fields.next().zip(fields.next()))
    }
}

impl FactSource for CachedFacts {
    fn fact(&self, name: Key, _path: &[Key]) -> std::result::Result<Option<Value>, UnknownFact> {
        let mut parsed = self.parsed.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, value)) = parsed.iter().find(|(own, _)| *own == name) {
            return Ok(value.clone());
        }
        let Some(text) = name.as_str() else { return Ok(None) };
        let Header { facts, dropped_parameters, .. } = &self.file.header;
        // No fact has the name of a class's variable, and `trusted` has its own field.
        let is_no_fact = text.contains("::") || text == "trusted";
        if !is_no_fact && facts.as_ref().is_some_and(|it| !it.contains(text))
            || dropped_parameters.as_ref().is_some_and(|it| it.contains(text))
        {
            return Err(UnknownFact::not_fetched());
        }
        let quoted = to_json(&text);
        let found = self.pairs().find(|(own, _)| *own == quoted);
        let value = found.map(|(_, json)| parse(json)).transpose()?;
        parsed.push((name, value.clone()));
        Ok(value)
    }

    fn all(&self) -> std::result::Result<Map, UnknownFact> {
        if self.file.header.facts.is_some() {
            return Err(UnknownFact::not_fetched());
        }
        self.pairs().map(|(name, json)| Ok((Key::of(&parse(name)?), parse(json)?))).collect()
    }

    fn names(&self) -> Vec<&str> {
        self.pairs().map(|(name, _)| name.trim_matches('"')).collect()
    }
}

fn parse(text: &str) -> std::result::Result<Value, UnknownFact> {
    let file = SourceFile::without_place("", text.into());
    let document = json::read(&file, json::Mode::Strict, &Limits::default());
    document.map(|document| document.value).map_err(|_| UnknownFact::default())
}

fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("all keys are strings")
}

fn unreadable(path: &Path, why: &str) -> Box<strata_diagnostics::Diagnostic> {
    let message = format!("cannot read the fetched hosts in `{}`: {why}", path.display());
    failure(message, "run `strata fetch hosts`")
}
