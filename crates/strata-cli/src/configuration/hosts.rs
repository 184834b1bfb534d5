//! Reads the hosts of `validate` and `compile`.

use std::path::Path;

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_facts::with_facter_names;
use strata_manifest::{Failure, check_facts, limits};
use strata_value::{Key, Map, Value};

use super::HostArgs;
use crate::hosts::{self, FactOptions, HostFile, Reader};
use crate::input;
use crate::report::Status;
use crate::site::Site;

/// Facter's names for a host, best first. `strata facts` is read with the same names.
const NAME_FACTS: [&str; 4] = ["networking.fqdn", "fqdn", "networking.hostname", "hostname"];

pub(crate) struct Host {
    /// Empty for a plain facts file without `--node`.
    pub(crate) name: String,
    facts: Facts,
    given: FactOptions,
}

/// Facts in a directory are read on demand, to save memory.
enum Facts {
    Read { source: String, facts: Map },
    In(HostFile),
}

impl HostArgs {
    /// Falls back on the site's facts: as `--hosts` if `wants_all` says so, otherwise as `--facts`.
    pub(crate) fn in_site(
        mut self,
        site: &Site,
        wants_all: impl Fn(&Path) -> bool,
    ) -> Result<Self, Diagnostics> {
        if self.from.facts.is_none() && self.from.hosts.is_none() {
            let facts = site.existing_facts()?.ok_or_else(|| {
                Diagnostic::error("usage", "no facts given")
                    .note("`strata facts` prints the facts of the host that it runs on")
                    .hint("add `--facts FILE` or `--hosts DIR`, or set `facts` in strata.toml")
            })?;
            if self.node.is_none() && wants_all(&facts) {
                self.from.hosts = Some(facts);
            } else {
                self.from.facts = Some(facts);
            }
        }
        Ok(self)
    }

    pub(crate) fn one(&self, facts: &Path, sources: &SourceMap) -> Result<Host, Failure> {
        let host = reader(sources)
            .one(facts, self.node.as_deref(), &mut Diagnostics::new())
            .map_err(failure)?;
        let name = host.name.unwrap_or_default();
        Ok(self.host(name, Facts::Read { source: input::name(facts), facts: host.facts }))
    }

    /// Returns the hosts in a directory or an inventory file.
    pub(crate) fn all(&self, from: &Path, sources: &SourceMap) -> Result<Vec<Host>, Failure> {
        if from.is_dir() {
            let files = hosts::files(from).map_err(failure)?;
            return Ok(files
                .into_iter()
                .map(|file| self.host(file.name.clone(), Facts::In(file)))
                .collect());
        }
        let source = input::name(from);
        let all = reader(sources).at_most(input::MAX_BYTES).all(from).map_err(failure)?;
        let host = |host: &hosts::Host| {
            let name = host.name.clone().filter(|name| is_file_name(name));
            let name = name.ok_or_else(|| failure(nameless(&source).into()))?;
            let facts = Facts::Read { source: source.clone(), facts: host.facts.clone() };
            Ok(self.host(name, facts))
        };
        all.all().iter().map(host).collect()
    }

    fn host(&self, name: String, facts: Facts) -> Host {
        Host { name, facts, given: self.given.clone() }
    }
}

impl Host {
    /// The name for the host's bundle. The name of a single facts file says nothing about the host.
    pub(crate) fn recorded_name<'a>(&'a self, facts: &'a Value) -> Option<&'a str> {
        let fact = |path: &str| {
            path.split('.')
                .try_fold(facts, |value, name| value.as_map()?.get(Key::new(name)))?
                .as_str()
        };
        let mut names =
            [self.name.as_str()].into_iter().chain(NAME_FACTS.into_iter().filter_map(fact));
        names.find(|name| !name.is_empty())
    }

    /// Returns the facts with their locations. Messages never quote their lines.
    pub(crate) fn facts(&self, sources: &SourceMap) -> Result<Value, Failure> {
        self.facts_by(reader(sources))
    }

    /// Returns the facts without keeping their source text.
    pub(super) fn facts_without_locations(&self, sources: &SourceMap) -> Result<Value, Failure> {
        self.facts_by(reader(sources).without_locations())
    }

    fn facts_by(&self, reader: Reader<'_>) -> Result<Value, Failure> {
        let (source, facts) = match &self.facts {
            Facts::Read { source, facts } => (source.clone(), facts.clone()),
            Facts::In(file) => (
                file.path.display().to_string(),
                reader.file(file, &mut Diagnostics::new()).map_err(failure)?.facts,
            ),
        };
        let facts = self.given.over(with_facter_names(&facts)).map_err(failure)?;
        check_facts(&source, &facts)
    }
}

/// The strict flavor turns every warning into an error.
fn reader(sources: &SourceMap) -> Reader<'_> {
    Reader::new(Flavor::Strict, sources).at_most(limits::MAX_FACTS)
}

/// Bundles are named after their hosts.
fn is_file_name(name: &str) -> bool {
    Path::new(name).file_name().is_some_and(|file| file == name)
}

#[cold]
fn nameless(source: &str) -> Diagnostic {
    let message = format!("a host in `{source}` has no name, or one that is not a valid file name");
    Diagnostic::error("manifest-hosts", message)
        .hint("give each host its `certname`, or use `--facts` for a single host")
}

fn failure(diagnostics: Diagnostics) -> Failure {
    match Status::of_errors(&diagnostics, &["io"]) {
        Status::Operational => Failure::of_operation(diagnostics),
        _ => Failure::of_configuration(diagnostics),
    }
}
