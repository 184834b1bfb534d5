//! Reads hosts and their facts from a file, standard input, a directory or `--fact`.

mod directory;
pub(crate) mod fleet;
mod select;

use std::path::Path;
use std::sync::Arc;

use strata_codec::Document;
use strata_codec::yaml::Flavor;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, SourceFile, SourceMap};
pub(crate) use strata_facts::Host;
use strata_facts::{Hosts, merged, with_facter_names};
use strata_hiera::Facts;
use strata_value::{Key, Map, Value};

pub(crate) use directory::{HostFile, files, only_host};
pub(crate) use select::{SelectOptions, the_one};

use crate::input;

#[derive(Clone, Copy)]
pub(crate) struct Reader<'s> {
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
    pub(crate) fn new(flavor: Flavor, sources: &'s SourceMap) -> Self {
        Self {
            flavor,
            limit: input::MAX_BYTES,
            io_code: "io",
            sources: Some(sources),
            environment: None,
        }
    }

    pub(crate) const fn at_most(self, limit: u64) -> Self {
        Self { limit, ..self }
    }

    pub(crate) const fn io_code(self, io_code: Code) -> Self {
        Self { io_code, ..self }
    }

    /// Prefers this environment's directory if a host has facts in several.
    pub(crate) const fn in_environment(self, environment: Option<&'s str>) -> Self {
        Self { environment, ..self }
    }

    pub(crate) const fn without_locations(self) -> Self {
        Self { sources: None, ..self }
    }

    /// Returns the wanted host, or the only one.
    pub(crate) fn one(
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

    pub(crate) fn all(self, path: &Path) -> Result<Hosts, Diagnostics> {
        Hosts::read(&*self.text(path)?, self.flavor)
    }

    /// Reads a file of variables by the same rules as facts.
    pub(crate) fn document(self, path: &Path) -> Result<Document, Diagnostics> {
        strata_facts::read_document(&*self.text(path)?, self.flavor)
    }

    fn text(self, path: &Path) -> Result<Arc<SourceFile>, Diagnostics> {
        let name = input::name(path);
        let bytes = input::at_most(path, self.limit).map_err(|error| {
            Diagnostics::from(error.diagnostic(&name, self.io_code, input::CHECK_PATH).0)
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
    pub(crate) fn file(
        self,
        file: &HostFile,
        warnings: &mut Diagnostics,
    ) -> Result<Host, Diagnostics> {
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

pub(crate) fn hiera_facts(host: Host) -> Facts {
    let mut facts = Facts::from(with_facter_names(&host.facts));
    (facts.name, facts.trusted, facts.environment) = (host.name, host.trusted, host.environment);
    facts
}

/// Sorts `web2` before `web10`.
pub(crate) fn natural_order(name: &str) -> Vec<u8> {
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
pub(crate) fn is_fleet(facts: &Path) -> bool {
    let sources = SourceMap::default();
    let reader = Reader::new(Flavor::PsychObjects, &sources);
    facts.is_dir() || reader.all(facts).is_ok_and(|hosts| hosts.all().len() > 1)
}

/// Whether `facts` is a regular file with one host. A pipe does not count, because it can be read only once.
pub(crate) fn is_one_host(facts: &Path) -> bool {
    facts.is_file() && !is_fleet(facts)
}

#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct FactOptions {
    /// Override a fact, for example `role=db` or `os.family=Debian`; repeatable
    #[arg(long, value_name = "NAME=VALUE", help_heading = "Facts")]
    fact: Vec<String>,
}

impl FactOptions {
    pub(crate) const fn is_given(&self) -> bool {
        !self.fact.is_empty()
    }

    pub(crate) fn over(&self, facts: Map) -> Result<Map, Diagnostics> {
        nested(&self.fact, facts)
    }
}

/// Merges words like `os.family=Debian` over `facts`. Dots nest, and values are strings.
pub(crate) fn nested(words: &[String], facts: Map) -> Result<Map, Diagnostics> {
    let mut all = Value::map(facts);
    for word in words {
        let fact =
            word.split_once(['=', ':']).filter(|(name, _)| name.split('.').all(|n| !n.is_empty()));
        let (name, value) = fact.ok_or_else(|| not_a_fact(word))?;
        let fact = name.rsplit('.').fold(Value::string(value), |value, name| {
            Value::map([(Key::new(name), value)].into_iter().collect::<Map>())
        });
        all = merged(&all, &fact).map_err(|why| {
            let message = format!("cannot apply `--fact`: {why}");
            Diagnostic::error("usage", message).hint("use fewer dots in the name")
        })?;
    }
    Ok(all.as_map().cloned().unwrap_or_default())
}

#[cold]
fn not_a_fact(word: &str) -> Diagnostic {
    // A value may be private.
    let name = word.split(['=', ':']).next().unwrap_or_default();
    Diagnostic::error("usage", format!("`--fact {name}` needs a name and a value"))
        .hint("write both, for example `--fact role=db`")
}
