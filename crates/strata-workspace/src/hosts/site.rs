//! The hosts of a workspace: all of them, a selection, or one.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, Span, count};
use strata_facts::Classification;
use strata_files::path::PathExt as _;
use strata_hiera::{Facts, Kind, code};
use strata_site::{DEFAULT_ENVIRONMENT, host_name};
use strata_value::{Map, Value};

use super::classifier::{self, classify};
use super::fleet::belongs;
use super::{Reader, natural_order, with_clientcert};
use crate::{Select, Workspace, layout};

/// The errors of a directory that is empty or holds something other than facts.
const NOT_HOSTS: [&str; 2] = ["manifest-hosts", "facts-host"];

const NO_FACTS: Code = "site-no-facts";

/// The hosts that have a tree here. There are none if the site has no facts.
#[derive(Clone)]
pub(crate) struct SiteHosts {
    /// Sorted by name.
    pub all: Arc<[Facts]>,
    /// The environments that only the other hosts have.
    pub missing_environments: Vec<String>,
    /// Those other hosts.
    left_out: Arc<[Facts]>,
}

impl Workspace {
    /// Where the facts are, or would be.
    pub fn facts_path(&self) -> Result<PathBuf, Diagnostics> {
        match &self.options.facts {
            Some(path) => Ok(path.clone()),
            None => Ok(layout::home(&self.options.tree)?.join("facts")),
        }
    }

    /// Lists the names of all hosts, selected or not.
    pub fn host_names(&self) -> Result<Vec<String>, Diagnostics> {
        let hosts = self.read_hosts(self.own_environment())?;
        Ok(hosts.into_iter().filter_map(|host| host.name).collect())
    }

    /// Returns the one host that the options describe, and the warnings about its files.
    ///
    /// `option` is what needs a single host, for the error if several are selected.
    pub fn one_host(&self, option: &str) -> Result<(Facts, Diagnostics), Diagnostics> {
        let mut warnings = Diagnostics::new();
        if self.options.select.is_broad() {
            let host = Select::the_one(self.selected_hosts()?.to_vec(), option)?;
            return Ok((host, warnings));
        }
        let name = self.options.select.name();
        let host = match &self.options.facts {
            Some(path) => {
                with_clientcert(self.reader().one_for_hiera(path, name, &mut warnings)?)
            }
            None => match name {
                Some(name) => self
                    .fetched_host(name, &mut warnings)?
                    .unwrap_or_else(|| Facts::default().with_name(name)),
                None => Facts::default(),
            },
        };
        let host = self.completed(vec![host], &mut warnings)?.swap_remove(0);
        Ok((host, warnings))
    }

    /// Whether [`Self::fleet`] lacks a selected host, because its environment is missing.
    pub fn leaves_out_hosts(&self) -> bool {
        let Ok(SiteHosts { left_out, .. }) = self.hosts() else { return false };
        let selects =
            |host: &Facts| self.selected(&[host.clone()].into()).is_ok_and(|it| !it.is_empty());
        left_out.iter().any(selects)
    }

    pub(crate) fn hosts(&self) -> Result<&SiteHosts, Diagnostics> {
        if let Some(hosts) = self.hosts.get() {
            return Ok(hosts);
        }
        let hosts = self.with_trees(self.read_hosts(self.own_environment())?)?;
        Ok(self.hosts.get_or_init(|| hosts))
    }

    /// Returns the selected hosts, for a question that has no answer without any.
    pub(crate) fn selected_hosts(&self) -> Result<Arc<[Facts]>, Diagnostics> {
        let hosts = &self.hosts()?.all;
        if hosts.is_empty() {
            return Err(self.no_hosts()?.into());
        }
        self.selected(hosts)
    }

    pub(crate) fn selected(&self, hosts: &Arc<[Facts]>) -> Result<Arc<[Facts]>, Diagnostics> {
        if !self.options.select.is_given() {
            return Ok(Arc::clone(hosts));
        }
        let selected =
            self.options.select.compile(self.sources())?.of(hosts, self.environment())?;
        Ok(selected.into_iter().map(|at| hosts[at].clone()).collect())
    }

    /// Reads all hosts, sorted by name. With an `environment`, hosts that name another one are left out.
    pub(crate) fn read_hosts(&self, environment: Option<&str>) -> Result<Vec<Facts>, Diagnostics> {
        let (hosts, warnings) = self.read_hosts_quietly(environment)?;
        self.warn(warnings);
        Ok(hosts)
    }

    pub(crate) fn read_hosts_quietly(
        &self,
        environment: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let path = self.facts_path()?;
        let is_default = self.options.facts.is_none();
        if is_default && !path.is_dir() {
            let mut messages = Diagnostics::new();
            let hosts = self.fetched_hosts(&mut messages)?;
            return self.in_order(hosts, environment, messages);
        }
        // A classifier can move a host to another environment than its facts name.
        let of_facts = environment.filter(|_| self.options.classified.is_none());
        let (mut hosts, messages) = self.facts_files.read(&path, of_facts, self.sources());
        // Nobody has said that the default directory is for facts, so it may hold something else.
        let is_unrelated =
            hosts.is_empty() && messages.iter().all(|it| NOT_HOSTS.contains(&it.code));
        if is_default && is_unrelated {
            return Ok(Default::default());
        } else if messages.has_errors() {
            return Err(messages);
        }
        if let ([host], Some(name)) = (&mut hosts[..], self.options.select.name())
            && host.name.is_none()
        {
            *host = with_clientcert(host.clone().with_name(name));
        }
        self.in_order(hosts, environment, messages)
    }

    /// Sorts and completes the hosts, and leaves out those of other environments.
    fn in_order(
        &self,
        mut hosts: Vec<Facts>,
        environment: Option<&str>,
        mut messages: Diagnostics,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        if hosts.is_empty() {
            return Ok((hosts, messages));
        }
        hosts.sort_by_cached_key(|host| natural_order(host_name(host)));
        let mut hosts = self.completed(hosts, &mut messages)?;
        hosts.retain(|host| belongs(host.environment.as_deref(), environment));
        Ok((hosts, messages))
    }

    pub(crate) fn no_hosts(&self) -> Result<Diagnostic, Diagnostics> {
        Ok(Diagnostic::error(NO_FACTS, "there are no facts, and so no hosts")
            .hint(self.facts_hint()?))
    }

    /// Returns a note about what a command does without facts.
    pub(crate) fn no_facts_note(&self, message: String) -> Result<Diagnostic, Diagnostics> {
        Ok(Diagnostic::info(NO_FACTS, message).hint(self.facts_hint()?))
    }

    pub(crate) fn environment(&self) -> Option<&str> {
        self.options.tree.environment.as_deref()
    }

    /// The environment whose hosts alone count. With one tree, all hosts do.
    pub(crate) fn own_environment(&self) -> Option<&str> {
        if self.options.tree.has_environments() { self.environment() } else { None }
    }

    /// Lists the environments to open for some hosts. `None` stands for the only tree.
    pub(crate) fn environments_of(&self, hosts: &[Facts]) -> BTreeSet<Option<String>> {
        if !self.options.tree.has_several_trees() {
            return [None].into();
        }
        let names: BTreeSet<_> = hosts.iter().map(environment_of).collect();
        names.into_iter().map(|name| Some(name.to_owned())).collect()
    }

    /// Leaves out the hosts whose environment is missing, with a warning.
    fn with_trees(&self, mut hosts: Vec<Facts>) -> Result<SiteHosts, Diagnostics> {
        let mut missing = Diagnostics::new();
        let mut missing_environments = Vec::new();
        let mut left_out = Vec::new();
        for name in self.environments_of(&hosts).into_iter().flatten() {
            if let Err(errors) = layout::check_environment(&self.options.tree, &name) {
                let before = left_out.len();
                left_out.extend(hosts.extract_if(.., |host| environment_of(host) == name));
                let note = format!("{} left out", count(left_out.len() - before, "host"));
                missing.extend(errors.into_iter().map(|error| error.note(&note)));
                missing_environments.push(name);
            }
        }
        if hosts.is_empty() && !missing.is_empty() {
            return Err(missing);
        }
        for error in missing {
            let warning = Diagnostic::warning(error.code, error.message);
            self.warn(Diagnostic { notes: error.notes, ..warning }.into());
        }
        Ok(SiteHosts { all: hosts.into(), missing_environments, left_out: left_out.into() })
    }

    fn facts_hint(&self) -> Result<String, Diagnostics> {
        Ok(format!(
            "run `strata fetch hosts`, or save `facter --json` of each host as `{}/HOST.json`",
            layout::home(&self.options.tree)?.join("facts").slashed()
        ))
    }

    fn reader(&self) -> Reader<'_> {
        Reader::new(Flavor::PsychObjects, self.sources())
            .io_code(code(Kind::Io))
            .in_environment(self.environment())
    }

    /// Adds what the classifier, `--scope` and `--fact` say about the hosts.
    fn completed(
        &self,
        mut hosts: Vec<Facts>,
        warnings: &mut Diagnostics,
    ) -> Result<Vec<Facts>, Diagnostics> {
        if let Some(directory) = &self.options.classified
            && hosts.iter().any(|host| host.name.is_some() || !host.values.is_empty())
        {
            hosts = classify(hosts, directory, self.reader(), warnings)?;
        }
        if !self.options.has_overrides() {
            return Ok(hosts);
        }
        let mut variables = self.variables(warnings)?;
        if let Some(classification) = Classification::of_scope(&variables)? {
            hosts =
                hosts.into_iter().map(|host| classifier::apply(&classification, host)).collect();
            // Without `parameters`, the file may as well have a variable named `classes`.
            if variables.iter().any(|entry| entry.key.to_string().ends_with("parameters")) {
                variables = Map::default();
            }
        }
        hosts.into_iter().map(|host| self.overridden(host, &variables)).collect()
    }

    fn overridden(&self, host: Facts, variables: &Map) -> Result<Facts, Diagnostics> {
        let mut facts = host.with_variables(variables);
        let overrides = &self.options.overrides;
        if overrides.is_empty() {
            return Ok(facts);
        }
        // An override is merged into the fact of its name, so that fact must be complete.
        let names: Vec<_> = overrides.iter().map(|entry| vec![entry.key]).collect();
        let own =
            facts.along(&names).map_err(|it| strata_site::unknown_fact(host_name(&facts), it))?;
        let merged = strata_facts::merged(&Value::map(own), &Value::map(overrides.clone()));
        let merged = merged.map_err(|why| {
            let message = format!("cannot apply `--fact`: {why}");
            Diagnostic::error("usage", message).hint("use fewer dots in the name")
        })?;
        facts.values = merged.as_map().cloned().unwrap_or_default();
        Ok(facts)
    }

    /// Reads the file of `--scope`.
    fn variables(&self, warnings: &mut Diagnostics) -> Result<Map, Diagnostics> {
        let Some(path) = &self.options.scope else { return Ok(Map::default()) };
        let document = self.reader().document(path)?;
        warnings.extend(document.warnings);
        let value = document.value;
        match value.as_map() {
            Some(map) => Ok(map.clone()),
            None if value.is_null() => Ok(Map::default()),
            None => {
                let message = format!("expected a map of variables, found {}", value.kind_phrase());
                Err(Diagnostic::error("usage", message)
                    .at(value.origin().address().map_or(Span::NONE, Span::at), "")
                    .hint("write names and values, for example `os: {family: Debian}`")
                    .into())
            }
        }
    }
}

pub(crate) fn environment_of(host: &Facts) -> &str {
    host.environment.as_deref().unwrap_or(DEFAULT_ENVIRONMENT)
}
