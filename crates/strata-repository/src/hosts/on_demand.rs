//! Facts that become values only when something reads them.
//!
//! Nothing has to know in advance which facts a site reads, so no fact can be dropped by mistake. A host
//! keeps a `Summary`, and the location of its JSON. For `%{facts.networking.fqdn}`, the summary has the
//! answer. For `%{facts.packages.nginx}`, the JSON is read again, and only that entry is built. The host
//! keeps both values, so that the two sides of a diff and all later questions share them.
//!
//! If the file has changed in the meantime, reading the fact fails. A host never mixes two exports.

use std::fs::File;
use std::hash::BuildHasher as _;
use std::io::{self, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock, Mutex, OnceLock, PoisonError};

use hashbrown::DefaultHashBuilder;
use strata_codec::json::outline::{Members, Outline};
use strata_codec::yaml::Flavor;
use strata_codec::{Limits, json};
use strata_diagnostics::SourceFile;
use strata_facts::{Host, Hosts};
use strata_lookup::{FactSource, Facts, UnknownFact};
use strata_value::{Key, Kind, Map, Value};

use super::input::{FactsInput, read_part};
use super::summary::{Known, Summary};
use super::{facts_of, with_known_names};

/// Facts up to this size are built at once, in bytes.
pub(super) const SMALL_HOST: usize = 2 << 10;

/// A part of a facts file, in unpacked bytes.
#[derive(Clone, Copy)]
pub(super) struct Extent {
    pub offset: u64,
    pub length: usize,
}

/// Turns the hosts of one file into [`Facts`] that are read on demand.
pub struct Deferrer {
    /// `None` for a pipe.
    path: Option<Arc<Path>>,
    is_compressed: bool,
    pub flavor: Flavor,
    /// A temporary file for the JSON that cannot be read again from `path`. It is removed with the last of its hosts.
    temporary: OnceLock<Option<Arc<Mutex<File>>>>,
}

/// Where the JSON of a host's facts is.
enum JsonLocation {
    File(Arc<Path>, Extent),
    /// This part of a file has the host in another form, such as YAML.
    OtherForm(Arc<Path>, Extent, Flavor),
    /// A copy in a file without a name, for input that is hard to read twice, such as a pipe.
    Temporary(Arc<Mutex<File>>, Extent),
    /// There is no room for a temporary file.
    Memory(Box<str>),
}

struct DeferredFacts {
    summary: Summary,
    location: JsonLocation,
    /// The hash of the JSON, which tells whether its file has changed.
    checksum: u64,
    built: Mutex<Vec<BuiltFact>>,
}

/// A fact, as far as it was read.
struct BuiltFact {
    name: Key,
    /// The value at this path is complete.
    path: Box<[Key]>,
    value: Result<Option<Value>, UnknownFact>,
}

impl Deferrer {
    pub(super) fn new(path: &Path, input: &FactsInput, flavor: Flavor) -> Self {
        // An embedder may change the working directory later.
        let absolute = std::path::absolute(path).unwrap_or_else(|_| PathBuf::from(path));
        let path = if input.is_regular_file() { Some(absolute.into()) } else { None };
        Self { path, is_compressed: input.is_compressed, flavor, temporary: OnceLock::new() }
    }

    /// Adds the facts in `json`, which is at `extent`, to a host that has none yet.
    pub(super) fn with_json(
        &self,
        host: Host,
        json: &str,
        summary: Summary,
        extent: Extent,
    ) -> Option<Facts> {
        let location = match self.path_for(extent) {
            Some(path) => JsonLocation::File(path, extent),
            None => self.set_aside(json),
        };
        deferred(facts_of(host, self.flavor), json, summary, location)
    }

    /// Drops the large facts of a host that is already parsed, so that they are read again on demand.
    ///
    /// `extent` is the part of the file that has this host and no other.
    pub(super) fn with_values(&self, host: Host, extent: Option<Extent>) -> Facts {
        self.try_with_values(&host, extent).unwrap_or_else(|| facts_of(host, self.flavor))
    }

    fn try_with_values(&self, host: &Host, extent: Option<Extent>) -> Option<Facts> {
        let (json, facts) = as_json(&host.facts, self.flavor)?;
        if json.len() <= SMALL_HOST {
            return None;
        }
        let summary = Summary::new(&json, &Outline::of(json.as_bytes(), 2).ok()?.members());
        let location = match extent.and_then(|extent| Some((self.path_for(extent)?, extent))) {
            Some((path, extent)) => JsonLocation::OtherForm(path, extent, self.flavor),
            None => self.set_aside(&json),
        };
        deferred(facts_of(Host { facts, ..host.clone() }, self.flavor), &json, summary, location)
    }

    /// Returns the path if it is cheap to read this part again. Gzip can only be read from its start.
    fn path_for(&self, extent: Extent) -> Option<Arc<Path>> {
        if self.is_compressed && extent.offset > SMALL_HOST as u64 {
            return None;
        }
        self.path.clone()
    }

    /// Copies JSON to the temporary file, or else keeps it in memory.
    fn set_aside(&self, json: &str) -> JsonLocation {
        let create = || Some(Arc::new(Mutex::new(tempfile::tempfile().ok()?)));
        if let Some(file) = self.temporary.get_or_init(create)
            && let Ok(extent) = append(file, json)
        {
            return JsonLocation::Temporary(Arc::clone(file), extent);
        }
        JsonLocation::Memory(json.into())
    }
}

fn deferred(host: Facts, json: &str, summary: Summary, location: JsonLocation) -> Option<Facts> {
    let checksum = checksum(json);
    let source = DeferredFacts { summary, location, checksum, built: Mutex::default() };
    host.with_source(Arc::new(source)).ok()
}

fn append(file: &Mutex<File>, json: &str) -> io::Result<Extent> {
    let mut file = file.lock().unwrap_or_else(PoisonError::into_inner);
    let offset = file.seek(SeekFrom::End(0))?;
    file.write_all(json.as_bytes())?;
    Ok(Extent { offset, length: json.len() })
}

impl JsonLocation {
    fn read(&self) -> Option<String> {
        match self {
            Self::File(path, extent) => {
                String::from_utf8(read_part(path, extent.offset, extent.length).ok()?).ok()
            }
            Self::OtherForm(path, extent, flavor) => {
                let name = path.to_string_lossy();
                let bytes = read_part(path, extent.offset, extent.length).ok()?;
                let text = strata_codec::decode(&name, bytes).ok()?;
                let file = SourceFile::without_place(name, text);
                let hosts = Hosts::read(&file, *flavor).ok()?;
                Some(as_json(&hosts.all().first()?.facts, *flavor)?.0)
            }
            Self::Temporary(file, extent) => {
                let mut file = file.lock().unwrap_or_else(PoisonError::into_inner);
                let mut bytes = vec![0; extent.length];
                file.seek(SeekFrom::Start(extent.offset)).ok()?;
                file.read_exact(&mut bytes).ok()?;
                String::from_utf8(bytes).ok()
            }
            Self::Memory(json) => Some(json.to_string()),
        }
    }
}

impl FactSource for DeferredFacts {
    fn fact(&self, name: Key, path: &[Key]) -> Result<Option<Value>, UnknownFact> {
        let mut built = self.built.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(fact) =
            built.iter().find(|fact| fact.name == name && path.starts_with(&fact.path))
        {
            return fact.value.clone();
        }
        let Some(text) = name.as_str() else { return Ok(None) };
        let entry = path.first().and_then(|key| key.as_str());
        let (path, value) = match self.summary.find(text, entry) {
            Known::Absent => (&path[..0], Ok(None)),
            Known::Entry(None) => return Ok(Some(Value::map(Map::default()))),
            Known::Fact(json) => (&path[..0], parse(json).map(Some)),
            Known::Entry(Some(json)) => {
                (&path[..1], parse(json).map(|value| Some(map_of(path[0], Some(value)))))
            }
            Known::Nothing => (path, self.read_again(name, path)),
        };
        // Doubling would waste megabytes in a large fleet.
        built.reserve_exact(1);
        built.push(BuiltFact { name, path: path.into(), value: value.clone() });
        value
    }

    fn all(&self) -> Result<Map, UnknownFact> {
        parse(&self.json()?)?.as_map().cloned().ok_or_else(UnknownFact::default)
    }

    fn names(&self) -> Vec<&str> {
        self.summary.names()
    }
}

impl DeferredFacts {
    fn json(&self) -> Result<String, UnknownFact> {
        let json = self.location.read();
        json.filter(|json| checksum(json) == self.checksum).ok_or_else(UnknownFact::default)
    }

    fn read_again(&self, name: Key, path: &[Key]) -> Result<Option<Value>, UnknownFact> {
        let json = self.json()?;
        let outline = Outline::of(json.as_bytes(), path.len() as u32 + 1);
        excerpt(&json, outline.map_err(|_| UnknownFact::default())?.members(), name, path)
    }
}

/// Builds the member `name`. Of the maps along `path`, it builds only the entry on the path.
fn excerpt(
    json: &str,
    members: Members<'_>,
    name: Key,
    path: &[Key],
) -> Result<Option<Value>, UnknownFact> {
    let is_wanted = |quoted: &str| {
        if quoted.contains('\\') {
            parse(quoted).is_ok_and(|value| value.as_str() == name.as_str())
        } else {
            Some(&quoted[1..quoted.len() - 1]) == name.as_str()
        }
    };
    // The last duplicate wins.
    let found =
        members.filter(|member| is_wanted(&json[member.name.start - 1..=member.name.end])).last();
    let Some(member) = found else { return Ok(None) };
    let value = &json[member.value];
    match path.split_first() {
        Some((key, rest)) if value.starts_with('{') => {
            Ok(Some(map_of(*key, excerpt(json, member.members, *key, rest)?)))
        }
        _ => parse(value).map(Some),
    }
}

fn map_of(key: Key, value: Option<Value>) -> Value {
    Value::map(value.map(|value| (key, value)).into_iter().collect::<Map>())
}

fn parse(text: &str) -> Result<Value, UnknownFact> {
    let file = SourceFile::without_place("", text.into());
    let document = json::read(&file, json::Mode::Strict, &Limits::default());
    document.map(|document| document.value).map_err(|_| UnknownFact::default())
}

/// Writes facts as JSON. The map has the facts that JSON would change, such as a Ruby symbol, which must stay in memory.
fn as_json(facts: &Map, flavor: Flavor) -> Option<(String, Map)> {
    let mut writable = Vec::new();
    let mut others = Vec::new();
    for entry in &with_known_names(facts, flavor) {
        if entry.key.is_text() && fits_json(&entry.value) {
            writable.push((entry.key, entry.value.clone()));
            continue;
        }
        others.push(entry.clone());
        // A placeholder keeps the order of the facts.
        if entry.key.is_text() {
            writable.push((entry.key, Value::NULL));
        }
    }
    let writable = Value::map(Map::from_iter(writable));
    let json =
        strata_value::json::write(&writable, &strata_value::json::Options::default()).ok()?;
    Some((json, Map::new(others)))
}

fn fits_json(value: &Value) -> bool {
    match value.kind() {
        Kind::Null | Kind::Bool(_) | Kind::Int(_) | Kind::String(_) => true,
        Kind::Float(number) => number.is_finite(),
        Kind::List(list) => list.iter().all(fits_json),
        Kind::Map(map) => map.iter().all(|entry| entry.key.is_text() && fits_json(&entry.value)),
        _ => false,
    }
}

fn checksum(json: &str) -> u64 {
    static HASHER: LazyLock<DefaultHashBuilder> = LazyLock::new(DefaultHashBuilder::default);
    HASHER.hash_one(json)
}
