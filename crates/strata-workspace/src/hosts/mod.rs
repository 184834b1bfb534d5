//! Reads hosts and their facts from a file, standard input or a directory.

mod directory;
mod fleet;
mod site;

use std::path::Path;
use std::sync::Arc;

use strata_codec::Document;
use strata_codec::yaml::Flavor;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_facts::{Host, Hosts, with_facter_names};
use strata_hiera::Facts;

pub(crate) use directory::only_host;
pub use directory::{HostFile, files};
pub(crate) use site::{SiteHosts, environment_of};

use crate::input;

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
}

impl<'s> Reader<'s> {
    /// Registers the files in `sources`, as private ones.
    pub fn new(flavor: Flavor, sources: &'s SourceMap) -> Self {
        Self {
            flavor,
            limit: input::MAX_BYTES,
            io_code: "io",
            sources: Some(sources),
            environment: None,
        }
    }

    /// Sets the size limit for a file, in bytes.
    #[must_use]
    pub const fn at_most(self, limit: u64) -> Self {
        Self { limit, ..self }
    }

    /// Sets the message code for read errors.
    #[must_use]
    pub const fn io_code(self, io_code: Code) -> Self {
        Self { io_code, ..self }
    }

    /// Prefers this environment's directory if a host has facts in several.
    pub(crate) const fn in_environment(self, environment: Option<&'s str>) -> Self {
        Self { environment, ..self }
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
        let hosts = self.all(path)?;
        warnings.extend(hosts.warnings().clone());
        hosts.one(wanted, &input::name(path)).map_err(|error| Diagnostics::from(*error))
    }

    /// Returns the hosts of one file.
    pub fn all(self, path: &Path) -> Result<Hosts, Diagnostics> {
        Hosts::read(&*self.text(path)?, self.flavor)
    }

    /// Reads a file of variables by the same rules as facts.
    pub(crate) fn document(self, path: &Path) -> Result<Document, Diagnostics> {
        strata_facts::read_document(&*self.text(path)?, self.flavor)
    }

    fn text(self, path: &Path) -> Result<Arc<SourceFile>, Diagnostics> {
        let name = input::name(path);
        let bytes = input::at_most(path, self.limit).map_err(|error| {
            Diagnostics::from(error.diagnostic(&name, self.io_code, input::CHECK_PATH))
        })?;
        if bytes.is_empty() && path == Path::new("-") {
            let error = Diagnostic::error(self.io_code, "standard input is empty");
            return Err(error.hint("check the command before `|`; write `{}` for no facts").into());
        }
        let text = strata_codec::decode(&name, bytes)?;
        Ok(match self.sources {
            // Facts can be private.
            Some(sources) => sources.add_private(name, text),
            None => SourceFile::without_place(name, text).into(),
        })
    }

    /// Reads a file that is named after its host.
    pub fn file(self, file: &HostFile, warnings: &mut Diagnostics) -> Result<Host, Diagnostics> {
        let hosts = self.all(&file.path)?;
        warnings.extend(hosts.warnings().clone());
        // A file with a single host may use another name for it, such as its certname.
        let wanted = (hosts.all().len() > 1).then_some(file.name.as_str());
        let host = hosts
            .one(wanted, &input::name(&file.path))
            .map_err(|error| Diagnostics::from(*error))?;
        let environment = file.environment.clone().or(host.environment);
        Ok(Host { name: Some(file.name.clone()), environment, ..host })
    }
}

/// Gives a host the variables that Hiera reads.
pub fn hiera_facts(host: Host) -> Facts {
    let mut facts = Facts::from(with_facter_names(&host.facts));
    (facts.name, facts.trusted, facts.environment) = (host.name, host.trusted, host.environment);
    facts
}

/// Sorts `web2` before `web10`.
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
/// An unreadable file counts as one host, and fails when the command reads it.
pub fn is_fleet(facts: &Path) -> bool {
    let sources = SourceMap::default();
    let reader = Reader::new(Flavor::PsychObjects, &sources);
    facts.is_dir() || reader.all(facts).is_ok_and(|hosts| hosts.all().len() > 1)
}

/// Whether `facts` is a regular file with one host. A pipe does not count, because it can be read only once.
pub fn is_one_host(facts: &Path) -> bool {
    facts.is_file() && !is_fleet(facts)
}

/// Whether the facts can be read only once.
pub fn is_stream(facts: &Path) -> bool {
    facts == Path::new("-") || facts.exists() && !facts.is_file() && !facts.is_dir()
}
