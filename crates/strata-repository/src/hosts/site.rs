//! The hosts of a site: all of them, a selection, or one.

use std::path::PathBuf;
use std::sync::Arc;

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, Span, full_name, one_line};
use strata_facts::Classification;
use strata_files::path::PathExt as _;
use strata_lookup::Facts;
use strata_site::{About, DEFAULT_ENVIRONMENT, Sample, Selection, host_label, host_name};
use strata_value::{Key, Map, Value};

use super::classifier::{self, classify};
use super::fleet::belongs;
use super::new_host::{NewHost, merged, overridden, shaped_like};
use super::{FactsFiles, Place, Reader, is_stream, natural_order};
use crate::{ChangeReach, OpenSite};

/// The errors of a directory that is empty or holds something other than facts.
const NOT_HOSTS: [&str; 2] = ["manifest-hosts", "facts-host"];

pub const NO_FACTS: Code = "site-no-facts";
pub const SELECTION: Code = "site-selection";

/// The hosts that a site can answer for.
#[derive(Clone, Default)]
pub struct SiteHosts {
    /// Sorted by name. There are none if the site has no facts.
    pub all: Arc<[Facts]>,
    /// Made-up hosts, which commands use if there are no facts.
    pub samples: Arc<[Sample]>,
    /// The new host that `--like` or `--fact` describes. It is then the only selected host.
    pub new: Option<Facts>,
    /// The environments that some hosts name, but that the site lacks.
    pub missing_environments: Vec<String>,
    /// The hosts of those environments. They are not in `all`.
    pub left_out: Arc<[Facts]>,
}

impl OpenSite {
    /// Where the facts are, or would be.
    pub fn facts_path(&self) -> Result<PathBuf, Diagnostics> {
        self.options.facts.clone().map_or_else(|| self.kind.beside("facts"), Ok)
    }

    /// Returns how many facts files are read and how many there are, while another thread reads them.
    pub fn facts_progress(&self) -> Option<(usize, usize)> {
        self.facts_files.progress()
    }

    /// Lists the names of all hosts, selected or not.
    pub fn host_names(&self) -> Result<Vec<String>, Diagnostics> {
        let hosts = self.read_hosts(self.own_environment())?;
        if hosts.is_empty() {
            return Ok(self.kind.samples(self)?.into_iter().map(|sample| sample.label).collect());
        }
        Ok(hosts.into_iter().filter_map(|host| host.name).collect())
    }

    pub fn hosts(&self) -> Result<&SiteHosts, Diagnostics> {
        if let Some(hosts) = self.hosts.get() {
            return Ok(hosts);
        }
        let mut hosts = self.kind.usable_hosts(self, self.read_hosts(self.own_environment())?)?;
        if hosts.all.is_empty() {
            hosts.samples = self.kind.samples(self)?.into();
        }
        hosts.new = self.new_host(&hosts.all, &hosts.samples)?;
        Ok(self.hosts.get_or_init(|| hosts))
    }

    /// Returns the hosts, if a question has read them.
    pub fn known_hosts(&self) -> Option<&SiteHosts> {
        self.hosts.get()
    }

    /// Returns the selected hosts. Without facts, they are samples.
    pub fn selected_hosts(&self) -> Result<Arc<[Facts]>, Diagnostics> {
        match self.hosts()? {
            SiteHosts { new: Some(new), .. } => Ok([new.clone()].into()),
            SiteHosts { all, samples, .. } if samples.is_empty() => self.selected(all),
            SiteHosts { samples, .. } => self.selected_samples(samples),
        }
    }

    /// Returns the selected hosts among those of some samples.
    pub fn selected_samples(&self, samples: &[Sample]) -> Result<Arc<[Facts]>, Diagnostics> {
        let hosts = self.kind.hosts_of_samples(self, samples)?;
        self.selected(&hosts.all)
            .map_err(|errors| errors.into_iter().map(|error| error.note(&hosts.note)).collect())
    }

    /// Lists all hosts whatever the options select, so that a key which `sops` encrypts for any of them is a secret.
    pub(crate) fn hosts_for_sops(&self) -> Result<Arc<[Facts]>, Diagnostics> {
        // That rule is not for a site with facts. Such a site may also need its layers to find its hosts, and reading those calls this.
        if self.about().has_facts {
            return Ok(Arc::default());
        }
        match self.kind.hosts_of_all_environments(self)? {
            Some(hosts) => Ok(hosts.into()),
            None => Ok(Arc::clone(&self.hosts()?.all)),
        }
    }

    /// Whether the hosts may differ after some changes.
    pub fn has_new_hosts(&self, reach: &ChangeReach) -> bool {
        // A pipe cannot be read again, so its hosts stay. Without facts, any file may make a host.
        let is_pipe = self.options.facts.as_deref().is_some_and(is_stream);
        !is_pipe && (reach.hosts || reach.all_facts || !self.about().has_facts)
    }

    /// Reads the files of facts. Without a default directory for them, there are no hosts.
    pub fn saved_hosts(
        &self,
        environment: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        self.saved_hosts_in(&self.facts_files, Place::Disk, environment)
    }

    /// Reads the files of facts from the disk or from a revision. `known` caches the files that were read there before.
    pub(super) fn saved_hosts_in(
        &self,
        known: &FactsFiles,
        place: Place<'_>,
        environment: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let path = self.facts_path()?;
        let is_default = self.options.facts.is_none();
        if is_default && !place.is_directory(&path) {
            return Ok(Default::default());
        }
        // A classifier can move a host to another environment than its facts name, so with one, read the hosts of all.
        let of_facts = environment.filter(|_| self.options.classified.is_none());
        let reader = Reader::new(self.flavor(), self.sources()).in_place(place);
        let (mut hosts, messages) = known.read(&path, of_facts, reader);
        // Nobody has said that the default directory is for facts, so it may hold something else.
        let is_unrelated =
            hosts.is_empty() && messages.iter().all(|message| NOT_HOSTS.contains(&message.code));
        if is_default && is_unrelated {
            return Ok(Default::default());
        } else if messages.has_errors() {
            return Err(messages);
        }
        if let ([host], Some(name)) = (&mut hosts[..], self.options.select.name())
            && host.name.is_none()
        {
            *host = self.reader().completed(host.clone().with_name(name));
        }
        Ok((hosts, messages))
    }

    /// Adds what the classifier and `--scope` say about samples that have names.
    pub fn classified(
        &self,
        mut hosts: Vec<Facts>,
        warnings: &mut Diagnostics,
    ) -> Result<Vec<Facts>, Diagnostics> {
        if let Some(directory) = &self.options.classified {
            hosts = classify(hosts, directory, self.reader(), warnings)?;
        }
        self.with_scope(hosts, warnings)
    }

    /// Whether [`Self::fleet`] lacks a selected host, because its environment is missing.
    pub fn leaves_out_hosts(&self) -> bool {
        let Ok(SiteHosts { left_out, .. }) = self.hosts() else { return false };
        let selects = |host: &Facts| {
            self.selected(&[host.clone()].into()).is_ok_and(|selected| !selected.is_empty())
        };
        left_out.iter().any(selects)
    }

    /// Returns the host that the options describe, if it is not one of these.
    pub fn new_host(
        &self,
        hosts: &[Facts],
        samples: &[Sample],
    ) -> Result<Option<Facts>, Diagnostics> {
        let name = self.options.select.name();
        let is_sample = name.is_some_and(|name| sample_named(samples, name).is_some());
        if !self.describes_new_host(hosts) || is_sample && self.options.like.is_none() {
            return Ok(None);
        }
        if self.options.select.is_broad() {
            let error = Diagnostic::error("usage", "`--like` describes one new host");
            return Err(error.hint("give it one name with `--node`, or none").into());
        }
        let new = NewHost {
            name: name.map(str::to_owned),
            like: self.options.like.clone(),
            facts: self.options.overrides.clone(),
        };
        if new.like.is_none() && !hosts.is_empty() {
            let message = format!(
                "`{}` is a new host, which has only the facts of `--fact`",
                one_line(name.unwrap_or_default())
            );
            self.warn(
                Diagnostic::info(NO_FACTS, message)
                    .hint("to start from the facts of another host, add `--like HOST`")
                    .into(),
            );
        }
        let mut warnings = Diagnostics::new();
        let host = self.with_scope(vec![new.among(hosts, samples)?], &mut warnings)?.pop();
        self.warn(warnings);
        Ok(host)
    }

    /// Returns the facts of `--fact`, with the types that the saved hosts have.
    pub fn typed_overrides(&self) -> Map {
        if self.options.overrides.is_empty() {
            return Map::default();
        }
        // The saved hosts only supply the types here, so errors in their files do not matter.
        let (hosts, _) = self.saved_hosts(None).unwrap_or_default();
        shaped_like(&self.options.overrides, &hosts)
    }

    /// Whether the options describe a host that is not among `hosts`. If so, `--fact` applies only to that new host.
    fn describes_new_host(&self, hosts: &[Facts]) -> bool {
        let is_new = |name| full_name(name, hosts.iter().map(host_name)).is_none();
        self.options.like.is_some()
            || !self.options.overrides.is_empty() && self.options.select.name().is_some_and(is_new)
    }

    pub fn selection(&self) -> Result<Selection, Diagnostics> {
        Ok(self.with_noun(self.options.select.compile(self.sources())?))
    }

    pub fn with_noun(&self, selection: Selection) -> Selection {
        if self.about().has_facts { selection } else { selection.with_noun(self.about().noun) }
    }

    pub fn selected(&self, hosts: &Arc<[Facts]>) -> Result<Arc<[Facts]>, Diagnostics> {
        if !self.options.select.is_given() {
            return Ok(Arc::clone(hosts));
        }
        let selected = self.selection()?.of(hosts, self.default_environment())?;
        Ok(selected.into_iter().map(|at| hosts[at].clone()).collect())
    }

    /// Reads all hosts, sorted by name. With an `environment`, hosts that name another one are left out.
    pub fn read_hosts(&self, environment: Option<&str>) -> Result<Vec<Facts>, Diagnostics> {
        let (hosts, warnings) = self.read_hosts_quietly(environment)?;
        self.warn(warnings);
        Ok(hosts)
    }

    /// Like [`Self::read_hosts`], but it returns the warnings.
    pub fn read_hosts_quietly(
        &self,
        environment: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let (hosts, messages) = self.kind.read_hosts(self, environment)?;
        self.finished(hosts, messages, environment)
    }

    /// Sorts and completes hosts as they were read, and keeps those of an environment.
    pub(super) fn finished(
        &self,
        mut hosts: Vec<Facts>,
        mut messages: Diagnostics,
        environment: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        if hosts.is_empty() {
            return Ok((hosts, messages));
        }
        hosts.sort_by_cached_key(|host| natural_order(host_name(host)));
        let mut hosts = self.completed(hosts, &mut messages)?;
        if let Some(in_environments) = self.description.in_environments {
            hosts = in_environments(&self.settings, &hosts);
        }
        hosts.retain(|host| belongs(host.environment.as_deref(), environment));
        Ok((hosts, messages))
    }

    pub(crate) fn no_hosts(&self) -> Result<Diagnostic, Diagnostics> {
        let message = match self.about() {
            About { has_facts: true, .. } => "there are no facts, and so no hosts".to_owned(),
            About { noun, .. } => format!("found no {noun}"),
        };
        Ok(Diagnostic::error(NO_FACTS, message).hint(self.kind().hint_for_hosts(self)?))
    }

    /// Returns a note about what a command does without facts.
    pub fn no_facts_note(&self, message: String) -> Result<Diagnostic, Diagnostics> {
        Ok(Diagnostic::info(NO_FACTS, message).hint(self.kind().hint_for_hosts(self)?))
    }

    pub fn environment(&self) -> Option<&str> {
        self.options.tree.environment.as_deref()
    }

    /// The environment of the hosts that name none. Only Puppet has one.
    pub fn default_environment(&self) -> Option<&str> {
        let default = self.about().default_environment?;
        Some(self.environment().unwrap_or(default))
    }

    /// The environment to which the hosts are limited. It is `None` if the site has only one tree, which all hosts then read.
    pub fn own_environment(&self) -> Option<&str> {
        if self.options.tree.has_environments() { self.environment() } else { None }
    }

    /// Says where to save facts. `how` starts the sentence, for example "save `strata facts`".
    pub fn hint_for_facts(&self, how: &str) -> Result<String, Diagnostics> {
        let directory = self.kind.beside("facts")?;
        Ok(format!("{how} of each host as `{}/HOST.json`", directory.slashed()))
    }

    fn flavor(&self) -> Flavor {
        // Puppet saves facts with the tags of its classes.
        if self.about().flavor == Flavor::Psych {
            Flavor::PsychObjects
        } else {
            self.about().flavor
        }
    }

    pub(super) fn reader(&self) -> Reader<'_> {
        Reader::new(self.flavor(), self.sources())
            .io_code("hiera-io")
            .in_environment(self.environment())
    }

    /// Adds what the classifier, `--scope` and `--fact` say about the hosts.
    pub fn completed(
        &self,
        mut hosts: Vec<Facts>,
        warnings: &mut Diagnostics,
    ) -> Result<Vec<Facts>, Diagnostics> {
        if let Some(directory) = &self.options.classified
            && hosts.iter().any(|host| host.name.is_some() || !host.values.is_empty())
        {
            hosts = classify(hosts, directory, self.reader(), warnings)?;
        }
        let hosts = self.with_scope(hosts, warnings)?;
        if self.describes_new_host(&hosts) {
            return Ok(hosts);
        }
        let overrides = shaped_like(&self.options.overrides, &hosts);
        hosts.into_iter().map(|host| overridden(host, &overrides)).collect()
    }

    /// Adds what `--scope` says.
    pub fn with_scope(
        &self,
        mut hosts: Vec<Facts>,
        warnings: &mut Diagnostics,
    ) -> Result<Vec<Facts>, Diagnostics> {
        if self.options.scope.is_none() {
            return Ok(hosts);
        }
        let mut variables = self.variables(warnings)?;
        if let Some(classification) = Classification::of_scope(&variables)? {
            hosts =
                hosts.into_iter().map(|host| classifier::apply(&classification, host)).collect();
            // Only `parameters` proves that it is a classifier's output. Otherwise `classes` may be a variable, so all variables stay.
            if variables.iter().any(|entry| entry.key.to_string().ends_with("parameters")) {
                variables = Map::default();
            }
        }
        let variables = self.below_overrides(&variables)?;
        Ok(hosts.into_iter().map(|host| host.with_variables(&variables)).collect())
    }

    /// Lets `--fact` win over the `facts` of `--scope`.
    fn below_overrides(&self, variables: &Map) -> Result<Map, Diagnostics> {
        let key = Key::new("facts");
        let Some(facts) = variables.get(key).and_then(Value::as_map) else {
            return Ok(variables.clone());
        };
        let shared = self.options.overrides.iter().filter(|fact| facts.get(fact.key).is_some());
        let overrides = Value::map(Map::new(shared.cloned().collect()));
        merged(variables, &Map::from_iter([(key, overrides)]))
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

pub fn sample_named<'s>(all: &'s [Sample], name: &str) -> Option<&'s Sample> {
    let label = full_name(host_label(name), all.iter().map(|sample| sample.label.as_str()))?;
    all.iter().find(|sample| sample.label == label)
}

pub fn environment_of(host: &Facts) -> &str {
    host.environment.as_deref().unwrap_or(DEFAULT_ENVIRONMENT)
}
