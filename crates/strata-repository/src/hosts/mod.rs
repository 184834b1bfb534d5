//! Reads hosts and their facts from a file, standard input or a directory.
//!
//! A [`Reader`] passes a small file to `strata-facts` as a whole. Large JSON takes less time and memory this way:
//!
//! 1. [`input`] reads its bytes a block at a time, and [`stream`] finds each host's object in them.
//! 2. `record` turns the object into a host, which keeps only a `summary` of its facts.
//! 3. [`on_demand`] reads any other fact from the file when a lookup needs it.
//!
//! A *fleet* is a directory or a file with several hosts. The module `fleet` caches them, and `site` selects among them.

pub mod classifier;
pub mod directory;
mod fleet;
pub mod input;
pub mod new_host;
pub mod on_demand;
mod one;
mod place;
mod record;
mod revisions;
mod site;
pub(crate) mod source;
pub mod stream;
mod summary;

use std::io::ErrorKind;
use std::path::Path;
use std::sync::Arc;

use strata_codec::Document;
use strata_codec::yaml::Flavor;
use strata_diagnostics::{
    Code, Diagnostic, Diagnostics, SourceFile, SourceMap, count, did_you_mean, is_short_for,
    one_line,
};
use strata_facts::{Host, Hosts, with_facter_names};
use strata_lookup::Facts;
use strata_value::{Key, Map, Value};

pub use directory::{HostFile, file_at, files, files_in, has_host, only_host};
pub(crate) use fleet::FactsFiles;
pub use fleet::belongs;
use input::FactsInput;
use on_demand::Deferrer;
pub use one::{OneHost, nearest};
pub use place::Place;
pub use revisions::RevisionHosts;
pub use site::{NO_FACTS, SELECTION, SiteHosts, environment_of, sample_named};
use stream::{BLOCK, Stream, StreamError};

use crate::input::{CHECK_PATH, MAX_BYTES, ReadError, name};

/// For one host, a file up to this size is read whole, so that its values have locations.
const SMALL_INVENTORY: usize = 1 << 20;

/// The result of [`Reader::stream`].
enum Content {
    Hosts(Vec<Facts>),
    /// The file must be read whole. The input still has its start.
    Unread(FactsInput),
}

/// Reads facts files.
#[derive(Clone, Copy)]
pub struct Reader<'s> {
    flavor: Flavor,
    /// The size limit for a file, in bytes.
    limit: u64,
    /// The message code for read errors.
    io_code: Code,
    /// Without a source map, values have no locations.
    sources: Option<&'s SourceMap>,
    environment: Option<&'s str>,
    place: Place<'s>,
}

impl<'s> Reader<'s> {
    /// Registers the files in `sources`, as private ones.
    pub fn new(flavor: Flavor, sources: &'s SourceMap) -> Self {
        Self {
            flavor,
            limit: MAX_BYTES,
            io_code: "io",
            sources: Some(sources),
            environment: None,
            place: Place::Disk,
        }
    }

    /// Sets the size limit for a file, in bytes.
    #[must_use]
    pub const fn at_most(self, limit: u64) -> Self {
        Self { limit, ..self }
    }

    #[must_use]
    pub(crate) const fn io_code(self, io_code: Code) -> Self {
        Self { io_code, ..self }
    }

    /// Prefers this environment's directory if a host has facts in several.
    pub(crate) const fn in_environment(self, environment: Option<&'s str>) -> Self {
        Self { environment, ..self }
    }

    /// Says where [`Self::all`] and [`Self::file`] find a file.
    #[must_use]
    pub const fn in_place(self, place: Place<'s>) -> Self {
        Self { place, ..self }
    }

    /// Keeps no text, so values have no locations.
    #[must_use]
    pub const fn without_locations(self) -> Self {
        Self { sources: None, ..self }
    }

    /// Returns the wanted host, or the only one.
    pub fn one(
        self,
        path: &Path,
        wanted: Option<&str>,
        warnings: &mut Diagnostics,
    ) -> Result<Host, Diagnostics> {
        if path.is_dir() {
            return self.file(&directory::file(path, wanted, self.environment)?, warnings);
        }
        chosen(self.all(path)?, wanted, path, warnings)
    }

    /// Like [`Self::one`], for a lookup. A file with many hosts is streamed, so it can have any size.
    fn one_for_hiera(
        self,
        path: &Path,
        wanted: Option<&str>,
        warnings: &mut Diagnostics,
    ) -> Result<Facts, Diagnostics> {
        if path.is_dir() {
            let file = directory::file(path, wanted, self.environment)?;
            let host = facts_of(self.as_written(&file, warnings)?, self.flavor);
            return Ok(named_by_file(host, &file));
        }
        let input = self.open(path)?;
        let deferrer = Deferrer::new(path, &input, self.flavor);
        match self.stream(path, input, &deferrer, SMALL_INVENTORY, |hosts| hosts.len() > 1)? {
            Content::Hosts(mut hosts) => {
                let names: Vec<_> = hosts.iter().map(strata_site::host_name).collect();
                let at = strata_facts::choose(&names, wanted, &name(path));
                Ok(hosts.swap_remove(at.map_err(|error| Diagnostics::from(*error))?))
            }
            Content::Unread(input) => {
                let file = self.decode(path, self.bytes(path, input)?)?;
                let host = chosen(Hosts::read(&file, self.flavor)?, wanted, path, warnings)?;
                Ok(facts_of(host, self.flavor))
            }
        }
    }

    /// Returns the hosts of one file.
    pub fn all(self, path: &Path) -> Result<Hosts, Diagnostics> {
        Hosts::read(&*self.text(path)?, self.flavor)
    }

    /// Reads a file of variables by the same rules as facts.
    pub(crate) fn document(self, path: &Path) -> Result<Document, Diagnostics> {
        strata_facts::read_document(&*self.text(path)?, self.flavor)
    }

    /// Reads a file that is named after its host.
    pub fn file(self, file: &HostFile, warnings: &mut Diagnostics) -> Result<Host, Diagnostics> {
        Ok(Host { name: Some(file.name.clone()), ..self.as_written(file, warnings)? })
    }

    /// Like [`Self::file`], but the host keeps the name that the content gives it.
    fn as_written(self, file: &HostFile, warnings: &mut Diagnostics) -> Result<Host, Diagnostics> {
        let hosts = self.all(&file.path)?;
        // A file with a single host may use another name for it, such as its certname.
        let wanted = if hosts.all().len() > 1 { Some(file.name.as_str()) } else { None };
        let host = chosen(hosts, wanted, &file.path, warnings)?;
        Ok(Host { environment: file.environment.clone().or(host.environment), ..host })
    }

    /// Adds the facts that only Puppet has.
    fn completed(self, host: Facts) -> Facts {
        if self.flavor == Flavor::PsychObjects { with_clientcert(host) } else { host }
    }

    /// Streams the hosts of a JSON file that is larger than `small_file` bytes.
    ///
    /// Any other file stays unread. So does one whose hosts fail `is_usable`, if its start is still in the buffer.
    fn stream(
        self,
        path: &Path,
        mut input: FactsInput,
        deferrer: &Deferrer,
        small_file: usize,
        is_usable: impl Fn(&[Facts]) -> bool,
    ) -> Result<Content, Diagnostics> {
        input.fill(BLOCK).map_err(|error| self.read_error(path, error.into()))?;
        if input.buffer.len() <= small_file || directory::is_yaml(path) {
            return Ok(Content::Unread(input));
        }
        let mut stream = Stream::new(&mut input, deferrer, BLOCK);
        let result = stream.read(usize::MAX);
        let hosts = stream.hosts;
        let has_start = input.discarded == 0;
        match result {
            Ok(()) if is_usable(&hosts) || !has_start => {
                if let Some(sources) = self.sources {
                    // `--verbose` lists the files that were read.
                    sources.add_name(name(path));
                }
                Ok(Content::Hosts(hosts))
            }
            Ok(()) => Ok(Content::Unread(input)),
            // The file may have another form. If not, the whole text gives a better message.
            Err(_) if has_start && (input.is_at_end || hosts.is_empty()) => {
                Ok(Content::Unread(input))
            }
            Err(error) => Err(error.diagnostic(&name(path), self.io_code).into()),
        }
    }

    fn text(self, path: &Path) -> Result<Arc<SourceFile>, Diagnostics> {
        self.decode(path, self.bytes(path, self.open(path)?)?)
    }

    fn open(self, path: &Path) -> Result<FactsInput, Diagnostics> {
        self.place.open(path).map_err(|error| self.read_error(path, error.into()))
    }

    fn bytes(self, path: &Path, input: FactsInput) -> Result<Vec<u8>, Diagnostics> {
        let bytes = input.into_bytes(self.limit).map_err(|error| self.read_error(path, error))?;
        if bytes.is_empty() && path == Path::new("-") {
            let error = Diagnostic::error(self.io_code, "standard input is empty");
            return Err(error.hint("check the command before `|`; write `{}` for no facts").into());
        }
        Ok(bytes)
    }

    fn decode(self, path: &Path, bytes: Vec<u8>) -> Result<Arc<SourceFile>, Diagnostics> {
        let name = name(path);
        let text = strata_codec::decode(&name, bytes)?;
        Ok(self.source_file(&name, text))
    }

    fn source_file(self, name: &str, text: Arc<str>) -> Arc<SourceFile> {
        match self.sources {
            // Facts can be private, so messages must not quote the file.
            Some(sources) => sources.add_private(name, text),
            None => SourceFile::without_place(name, text).into(),
        }
    }

    fn read_error(self, path: &Path, error: ReadError) -> Diagnostics {
        read_error(error, &name(path), self.io_code).into()
    }
}

fn read_error(error: ReadError, name: &str, code: Code) -> Diagnostic {
    // Gzip reports damaged data with these kinds.
    let kinds = [ErrorKind::UnexpectedEof, ErrorKind::InvalidInput];
    let is_damaged = matches!(&error, ReadError::Failed(error) if kinds.contains(&error.kind()));
    error.diagnostic(name, code, if is_damaged { "export the facts again" } else { CHECK_PATH })
}

/// Adds a note that a warning also holds for further hosts or files.
fn with_count_of_others(warning: Diagnostic, others: usize, noun: &str) -> Diagnostic {
    if others == 0 {
        return warning;
    }
    warning.note(format!("the same holds for {}", count(others, noun)))
}

/// Returns the wanted host of a file, or its only one.
fn chosen(
    hosts: Hosts,
    wanted: Option<&str>,
    path: &Path,
    warnings: &mut Diagnostics,
) -> Result<Host, Diagnostics> {
    warnings.extend(hosts.warnings().clone());
    hosts.one(wanted, &name(path)).map_err(|error| Diagnostics::from(*error))
}

/// Gives a host the variables that Hiera reads.
pub fn hiera_facts(host: Host) -> Facts {
    facts_of(host, Flavor::PsychObjects)
}

/// Adds Facter's names to the facts that Strata has gathered. CCM, whose flavor is `Goccy`, does not use these names.
fn with_known_names(facts: &Map, flavor: Flavor) -> Map {
    if flavor == Flavor::Goccy { facts.clone() } else { with_facter_names(facts) }
}

fn facts_of(host: Host, flavor: Flavor) -> Facts {
    let mut facts = Facts::from(with_known_names(&host.facts, flavor));
    facts.name = host.name;
    facts.trusted = host.trusted;
    facts.environment = host.environment;
    facts
}

/// Names a host after its file. If the content states a certname, the host keeps that for its lookups.
fn named_by_file(host: Facts, file: &HostFile) -> Facts {
    match certname(&host) {
        Some(stated) if stated != file.name => host.with_certname(stated).with_name(&file.name),
        _ => host.with_name(&file.name),
    }
}

/// Adds the fact `clientcert`. Puppet's agent always sends it, but `facter` does not print it.
pub fn with_clientcert(mut host: Facts) -> Facts {
    let key = Key::new("clientcert");
    if host.values.get(key).is_none()
        && let Some(certname) = certname(&host)
    {
        let facts = host.values.iter().map(|entry| (entry.key, entry.value.clone()));
        host.values = facts.chain([(key, Value::string(certname))]).collect::<Map>();
    }
    host
}

fn certname(host: &Facts) -> Option<String> {
    let trusted = host.trusted_variable()?;
    Some(trusted.as_map()?.get(Key::new("certname"))?.as_str()?.to_owned())
}

/// Returns a key that sorts `web2` before `web10`. Each run of digits gets its length in front.
pub fn natural_order(name: &str) -> Vec<u8> {
    let mut key = Vec::with_capacity(2 * name.len() + 8);
    for run in name.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit()) {
        if run[0].is_ascii_digit() {
            key.extend([b'0', run.len().min(255) as u8]);
        }
        key.extend(run);
    }
    key
}

/// Whether `facts` is a directory of hosts, or a file that lists several.
///
/// A pipe or an unreadable file counts as one host, and fails when the command reads it.
pub fn is_fleet(facts: &Path) -> bool {
    facts.is_dir() || facts.is_file() && has_several_hosts(facts).unwrap_or(false)
}

/// Lists the hosts of a fleet. Returns `None` for other facts, and for unreadable ones, which fail when a command reads them.
pub fn host_names(facts: &Path) -> Option<Vec<String>> {
    if facts.is_dir() {
        return Some(directory::listed(facts).ok()?.into_iter().map(|file| file.name).collect());
    }
    if !is_fleet(facts) {
        return None;
    }
    let sources = SourceMap::default();
    let hosts = Reader::new(Flavor::PsychObjects, &sources).without_locations().all(facts).ok()?;
    Some(hosts.all().iter().filter_map(|host| host.name.clone()).collect())
}

/// Returns a note if `facts` is a fleet that lacks this name. With `--fact`, that is a new host.
pub fn new_host_note(facts: &Path, name: &str) -> Option<Diagnostic> {
    let names = host_names(facts)?;
    if names.iter().any(|known| known == name || is_short_for(name, known)) {
        return None;
    }
    let message = format!("the site has no facts for `{}`, so it is a new host", one_line(name));
    let note = Diagnostic::info("site-no-facts", message);
    Some(match did_you_mean(name, names.iter().map(String::as_str)) {
        Some(close) => note.hint(format!("did you mean `{}`?", one_line(close))),
        None => note,
    })
}

/// Warns of the files in a directory of facts that seem to be hosts, but are not read as such.
pub fn skipped_files(facts: &Path) -> Option<Diagnostic> {
    directory::skipped(&directory::listed_with_others(facts, Place::Disk).ok()?.others)
}

fn has_several_hosts(path: &Path) -> Option<bool> {
    let mut input = FactsInput::open(path).ok()?;
    let deferrer = Deferrer::new(path, &input, Flavor::PsychObjects);
    let mut stream = Stream::new(&mut input, &deferrer, BLOCK);
    match stream.read(2) {
        Ok(()) => Some(stream.hosts.len() > 1),
        Err(StreamError::Io(_)) => None,
        Err(_) => {
            let sources = SourceMap::default();
            let hosts = Reader::new(Flavor::PsychObjects, &sources).all(path).ok()?;
            Some(hosts.all().len() > 1)
        }
    }
}

/// Whether `facts` is a regular file with one host. A pipe does not count, because it can be read only once.
pub fn is_one_host(facts: &Path) -> bool {
    facts.is_file() && !is_fleet(facts)
}

/// Whether the facts can be read only once.
pub fn is_stream(facts: &Path) -> bool {
    facts == Path::new("-") || facts.exists() && !facts.is_file() && !facts.is_dir()
}
