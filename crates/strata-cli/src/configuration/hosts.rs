//! Reads the hosts of a configuration.

use std::path::Path;

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_facts::with_facter_names;
use strata_files::path::PathExt as _;
use strata_manifest::{Failure, check_facts, limits};
use strata_value::{Key, Value};
use strata_workspace::hosts::{self, HostFile, Reader, hiera_facts, is_fleet, is_one_host};
use strata_workspace::{Select, Settings};

use super::HostArgs;
use crate::hosts::FactOptions;
use crate::input;
use crate::report::Status;

/// Facter's names for a host, best first. `strata facts` is read with the same names.
const NAME_FACTS: [&str; 4] = ["networking.fqdn", "fqdn", "networking.hostname", "hostname"];

pub(crate) struct Host {
    /// Empty for a plain facts file without `--node`.
    pub(crate) name: String,
    pub(super) facts: Facts,
    pub(super) given: FactOptions,
}

/// Facts in a directory are read on demand, to save memory.
pub(super) enum Facts {
    Read { source: String, host: strata_facts::Host },
    In(HostFile),
}

impl HostArgs {
    /// Falls back on the site's facts, and decides between one host and a fleet.
    ///
    /// `wants_all` says whether facts are a fleet if the command line does not. `one` is the option
    /// that needs a single host, if any.
    pub(crate) fn in_site(
        mut self,
        site: &Settings,
        one: Option<&'static str>,
        wants_all: impl Fn(&Path) -> bool,
    ) -> Result<Self, Diagnostics> {
        if self.from.facts.is_none() && self.from.hosts.is_none() {
            let facts = site.existing_facts()?.ok_or_else(|| {
                Diagnostic::error("usage", "no facts given")
                    .note("`strata facts` prints the facts of the host that it runs on")
                    .hint("add `--facts PATH`, or set `facts` in strata.toml")
            })?;
            if one.is_none() && wants_all(&facts) {
                self.from.hosts = Some(facts);
            } else {
                self.from.facts = Some(facts);
            }
        } else if one.is_none() {
            let fleet = self.from.facts.take_if(|facts| is_fleet(facts) && wants_all(facts));
            self.from.hosts = self.from.hosts.take().or(fleet);
        }
        if self.select().is_broad() {
            // With no hosts to select from, `--node` names the only one.
            self.is_literal = self.from.facts.as_deref().is_some_and(is_one_host);
            if one.is_none() && !self.is_literal {
                self.from.hosts = self.from.hosts.take().or_else(|| self.from.facts.take());
            }
        }
        self.single_host_option = one;
        Ok(self)
    }

    pub(super) fn select(&self) -> Select {
        let mut select = self.select.plain();
        select.is_literal = self.is_literal;
        select
    }

    pub(crate) fn is_selected(&self) -> bool {
        self.select().is_given()
    }

    pub(crate) fn one(&self, facts: &Path, sources: &SourceMap) -> Result<Host, Failure> {
        let only = || {
            let host = reader(sources).one(facts, self.select().name(), &mut Diagnostics::new());
            Ok(self.host(host.map_err(failure)?, facts))
        };
        if !self.select().is_broad() {
            return only();
        }
        let hosts = if self.is_literal { vec![only()?] } else { self.listed(facts, sources)? };
        let option = self.single_host_option.unwrap_or("--facts");
        Select::the_one(selected(&self.select(), hosts, sources)?, option).map_err(failure)
    }

    /// Returns the selected hosts of a directory or an inventory file.
    pub(crate) fn all(&self, from: &Path, sources: &SourceMap) -> Result<Vec<Host>, Failure> {
        selected(&self.select(), self.listed(from, sources)?, sources)
    }

    pub(super) fn listed(&self, from: &Path, sources: &SourceMap) -> Result<Vec<Host>, Failure> {
        if from.is_dir() {
            let given = || self.given.clone();
            let host = |file: HostFile| Host {
                name: file.name.clone(),
                facts: Facts::In(file),
                given: given(),
            };
            return Ok(hosts::files(from).map_err(failure)?.into_iter().map(host).collect());
        }
        let all = reader(sources).at_most(input::MAX_BYTES).all(from).map_err(failure)?;
        let host = |host: &strata_facts::Host| match &host.name {
            Some(name) if is_file_name(name) => Ok(self.host(host.clone(), from)),
            _ => Err(failure(nameless(&input::name(from)).into())),
        };
        all.all().iter().map(host).collect()
    }

    fn host(&self, host: strata_facts::Host, from: &Path) -> Host {
        let name = host.name.clone().unwrap_or_default();
        Host {
            name,
            facts: Facts::Read { source: input::name(from), host },
            given: self.given.clone(),
        }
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

    /// Returns the facts as `--where` sees them, or `None` if they cannot be read.
    pub(super) fn for_condition(&self, sources: &SourceMap) -> Option<strata_hiera::Facts> {
        Some(hiera_facts(self.read(reader(sources).without_locations()).ok()?.1))
    }

    fn facts_by(&self, reader: Reader<'_>) -> Result<Value, Failure> {
        let (source, host) = self.read(reader).map_err(failure)?;
        check_facts(&source, &host.facts)
    }

    /// Returns the name of the facts file, and the host with `--fact` applied.
    fn read(&self, reader: Reader<'_>) -> Result<(String, strata_facts::Host), Diagnostics> {
        let (source, host) = self.as_written(reader)?;
        let facts = self.given.over(with_facter_names(&host.facts))?;
        Ok((source, strata_facts::Host { facts, ..host }))
    }

    pub(super) fn as_written(
        &self,
        reader: Reader<'_>,
    ) -> Result<(String, strata_facts::Host), Diagnostics> {
        Ok(match &self.facts {
            Facts::Read { source, host } => (source.clone(), host.clone()),
            Facts::In(file) => {
                (file.path.slashed().into_owned(), reader.file(file, &mut Diagnostics::new())?)
            }
        })
    }
}

pub(super) fn selected(
    select: &Select,
    hosts: Vec<Host>,
    sources: &SourceMap,
) -> Result<Vec<Host>, Failure> {
    let selection = select.compile(sources).map_err(failure)?;
    let names: Vec<_> = hosts.iter().map(|host| host.name.as_str()).collect();
    let facts = |at: usize| hosts[at].for_condition(sources);
    let selected = selection.of_names(&names, None, facts).map_err(failure)?;
    let is_selected = |(at, _): &(usize, Host)| selected.binary_search(at).is_ok();
    Ok(hosts.into_iter().enumerate().filter(is_selected).map(|(_, host)| host).collect())
}

/// The strict flavor turns every warning into an error.
pub(super) fn reader(sources: &SourceMap) -> Reader<'_> {
    Reader::new(Flavor::Strict, sources).at_most(limits::MAX_FACTS)
}

/// Bundles are named after their hosts. On Windows, `:` would start a data stream of another file.
pub(super) fn is_file_name(name: &str) -> bool {
    Path::new(name).file_name().is_some_and(|file| file == name)
        && !(cfg!(windows) && name.contains(':'))
}

#[cold]
fn nameless(source: &str) -> Diagnostic {
    let message = format!("a host in `{source}` has no name, or one that is not a valid file name");
    Diagnostic::error("manifest-hosts", message)
        .hint("give each host its `certname`, or pass a directory with one `HOST.json` each")
}

pub(super) fn failure(diagnostics: Diagnostics) -> Failure {
    match Status::of_errors(&diagnostics, &["io"]) {
        Status::Operational => Failure::of_operation(diagnostics),
        _ => Failure::of_configuration(diagnostics),
    }
}
