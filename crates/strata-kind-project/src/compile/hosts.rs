//! Selects the hosts that `validate`, `compile`, `deploy` and `publish` work on, and reads their facts.
//!
//! The facts are a file for one host, an inventory file with many, or a directory with a file for each.

use std::borrow::Cow;
use std::path::{Path, PathBuf};

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_facts::with_facter_names;
use strata_files::path::PathExt as _;
use strata_manifest::{Failure, check_facts, limits};
use strata_repository::hosts::new_host::{MAX_COMPARED, merged, shaped_like};
use strata_repository::hosts::{self, HostFile, Place, Reader, hiera_facts};
use strata_repository::{Select, input};
use strata_value::{Key, Map, Value};

use crate::EnvironmentFact;

/// Facter's names for a host, best first. `strata facts` is read with the same names.
const NAME_FACTS: [&str; 4] = ["networking.fqdn", "fqdn", "networking.hostname", "hostname"];

/// Finds hosts in a facts file or a directory. The default selects all of them.
#[derive(Clone, Debug, Default)]
pub struct HostFinder {
    /// The hosts to find.
    pub select: Select,
    /// Facts that replace those of each host.
    pub overrides: Map,
    /// The site's facts. A file in that directory is for the host that it is named after.
    pub site_facts: Option<PathBuf>,
    /// The fact that a condition sees as `environment`.
    pub environment_fact: EnvironmentFact,
}

/// A host to compile.
pub struct ProjectHost {
    /// Empty for a plain facts file without `--node`.
    pub name: String,
    pub(super) facts: HostFacts,
    pub(super) overrides: Map,
}

/// Facts in a directory are read on demand, to save memory.
pub(super) enum HostFacts {
    Read { source: String, host: strata_facts::Host },
    In(HostFile),
}

impl HostFinder {
    /// Returns the only selected host. `option` is what needs a single one, for the error.
    pub fn one(
        &self,
        facts: &Path,
        option: &str,
        sources: &SourceMap,
    ) -> Result<ProjectHost, Failure> {
        if self.select.name().is_none()
            && let Some(host) = self.host_of_site(facts)
        {
            let hosts = self.selected(&self.select, vec![host], sources)?;
            return Select::the_one(hosts, option).map_err(failure);
        }
        // Without a glob or a condition, the reader finds the host by itself.
        let only = || {
            let host = reader(sources).one(facts, self.select.name(), &mut Diagnostics::new());
            Ok(self.host(host.map_err(failure)?, facts))
        };
        if !self.select.is_broad() {
            return only();
        }
        let hosts =
            if self.select.is_literal { vec![only()?] } else { self.listed(facts, sources)? };
        Select::the_one(self.selected(&self.select, hosts, sources)?, option).map_err(failure)
    }

    /// Returns a host that has no other facts than the overrides.
    pub fn without_facts(&self) -> ProjectHost {
        let name = self.select.name().map(str::to_owned);
        let empty = strata_facts::Host { name, ..strata_facts::Host::default() };
        ProjectHost { overrides: self.typed_overrides(), ..self.host(empty, "--fact".as_ref()) }
    }

    /// Returns the facts of `--fact`, converted to the types that the same facts have on the site's hosts.
    pub(super) fn typed_overrides(&self) -> Map {
        if self.overrides.is_empty() {
            return Map::default();
        }
        // These hosts are only examples, so their errors do not matter.
        let sources = &SourceMap::default();
        let saved = self.site_facts.as_ref().and_then(|from| self.listed(from, sources).ok());
        let mut usual = Vec::new();
        for host in saved.iter().flatten().take(MAX_COMPARED) {
            if let Ok((_, host)) = host.as_written(reader(sources).without_locations()) {
                usual.push(hiera_facts(host));
            }
        }
        shaped_like(&self.overrides, &usual)
    }

    /// Returns the selected hosts of a directory or an inventory file.
    pub fn all(&self, from: &Path, sources: &SourceMap) -> Result<Vec<ProjectHost>, Failure> {
        self.selected(&self.select, self.listed(from, sources)?, sources)
    }

    /// Returns all hosts of a directory or a file, selected or not.
    pub(super) fn listed(
        &self,
        from: &Path,
        sources: &SourceMap,
    ) -> Result<Vec<ProjectHost>, Failure> {
        match self.host_of_site(from) {
            Some(host) => Ok(vec![host]),
            None => self.listed_in(from, Place::Disk, sources),
        }
    }

    pub(super) fn listed_in(
        &self,
        from: &Path,
        place: Place<'_>,
        sources: &SourceMap,
    ) -> Result<Vec<ProjectHost>, Failure> {
        if place.is_directory(from) {
            let files = hosts::files_in(from, place).map_err(failure)?;
            return Ok(files.into_iter().map(|file| self.host_in(file)).collect());
        }
        let all =
            reader(sources).in_place(place).at_most(input::MAX_BYTES).all(from).map_err(failure)?;
        let host = |host: &strata_facts::Host| match &host.name {
            Some(name) if is_file_name(name) => Ok(self.host(host.clone(), from)),
            _ => Err(failure(nameless(&input::name(from)).into())),
        };
        all.all().iter().map(host).collect()
    }

    pub(super) fn selected(
        &self,
        select: &Select,
        hosts: Vec<ProjectHost>,
        sources: &SourceMap,
    ) -> Result<Vec<ProjectHost>, Failure> {
        let selection = select.compile(sources).map_err(failure)?;
        let names: Vec<_> = hosts.iter().map(|host| host.name.as_str()).collect();
        let facts = |at: usize| self.facts_for_condition(&hosts[at], sources);
        let selected = selection.of_names(&names, None, facts).map_err(failure)?;
        let is_selected = |(at, _): &(usize, ProjectHost)| selected.binary_search(at).is_ok();
        Ok(hosts.into_iter().enumerate().filter(is_selected).map(|(_, host)| host).collect())
    }

    /// Returns the facts as `--where` sees them, or `None` if they cannot be read.
    pub(super) fn facts_for_condition(
        &self,
        host: &ProjectHost,
        sources: &SourceMap,
    ) -> Option<strata_lookup::Facts> {
        let facts = host.read(reader(sources).without_locations()).ok()?;
        Some(self.environment_fact.applied_to(hiera_facts(facts)))
    }

    /// If a path is a file in the site's directory of facts, returns the host that it is named after.
    fn host_of_site(&self, path: &Path) -> Option<ProjectHost> {
        let file = hosts::file_at(self.site_facts.as_deref()?, path)?;
        hosts::is_one_host(path).then(|| self.host_in(file))
    }

    fn host_in(&self, file: HostFile) -> ProjectHost {
        let overrides = self.overrides.clone();
        ProjectHost { name: file.name.clone(), facts: HostFacts::In(file), overrides }
    }

    fn host(&self, host: strata_facts::Host, from: &Path) -> ProjectHost {
        let name = host.name.clone().unwrap_or_default();
        let facts = HostFacts::Read { source: input::name(from), host };
        ProjectHost { name, facts, overrides: self.overrides.clone() }
    }
}

impl ProjectHost {
    /// Returns the name for the host's bundle: its own name if it has one, or else a fact such as `fqdn`.
    pub fn recorded_name<'a>(&'a self, facts: &'a Value) -> Option<&'a str> {
        recorded_name(&self.name, facts)
    }

    /// Returns the facts with their locations. Messages never quote their lines.
    pub fn facts(&self, sources: &SourceMap) -> Result<Value, Failure> {
        self.facts_by(reader(sources))
    }

    /// The file of its facts, as messages name it.
    pub(super) fn file(&self) -> Cow<'_, str> {
        match &self.facts {
            HostFacts::Read { source, .. } => source.into(),
            HostFacts::In(file) => file.path.slashed(),
        }
    }

    pub(super) fn facts_by(&self, reader: Reader<'_>) -> Result<Value, Failure> {
        check_facts(&self.file(), &self.read(reader).map_err(failure)?.facts)
    }

    /// Reads the host, and adds Facter's names and `--fact`.
    fn read(&self, reader: Reader<'_>) -> Result<strata_facts::Host, Diagnostics> {
        let (_, host) = self.as_written(reader)?;
        let mut facts = with_facter_names(&host.facts);
        if !self.overrides.is_empty() {
            let typed = shaped_like(&self.overrides, &[facts.clone().into()]);
            facts = merged(&facts, &typed)?;
        }
        Ok(strata_facts::Host { facts, ..host })
    }

    /// Returns the name of the facts file, and the host exactly as that file has it.
    pub(super) fn as_written(
        &self,
        reader: Reader<'_>,
    ) -> Result<(String, strata_facts::Host), Diagnostics> {
        Ok(match &self.facts {
            HostFacts::Read { source, host } => (source.clone(), host.clone()),
            HostFacts::In(file) => {
                (file.path.slashed().into_owned(), reader.file(file, &mut Diagnostics::new())?)
            }
        })
    }
}

/// See [`ProjectHost::recorded_name`].
pub(crate) fn recorded_name<'a>(name: &'a str, facts: &'a Value) -> Option<&'a str> {
    let fact = |path: &str| {
        path.split('.').try_fold(facts, |value, name| value.as_map()?.get(Key::new(name)))?.as_str()
    };
    let mut names = [name].into_iter().chain(NAME_FACTS.into_iter().filter_map(fact));
    names.find(|name| !name.is_empty())
}

/// Returns the reader for facts. Its strict flavor turns every warning into an error.
pub(super) fn reader(sources: &SourceMap) -> Reader<'_> {
    Reader::new(Flavor::Strict, sources).at_most(limits::MAX_FACTS)
}

/// Whether a host's name can be the file name of its bundle. On Windows, `:` would start a data stream of another file.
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

/// Blames an operation if all errors are from I/O, and otherwise the configuration.
pub(super) fn failure(diagnostics: Diagnostics) -> Failure {
    if diagnostics.iter().all(|error| error.code == "io") {
        Failure::of_operation(diagnostics)
    } else {
        Failure::of_configuration(diagnostics)
    }
}
