//! The hosts of a workspace: all of them, a selection, or one.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use strata_codec::yaml::Flavor;
use strata_diagnostics::{
    Code, Diagnostic, Diagnostics, Span, ambiguous_name, count, full_name, one_line,
};
use strata_facts::Classification;
use strata_files::path::PathExt as _;
use strata_hiera::{Facts, Kind, code};
use strata_kind_puppet::Fleet;
use strata_kind_puppet::samples::HOST_LIST;
use strata_site::fleet::variable::{Source, Variable};
use strata_site::{About, DEFAULT_ENVIRONMENT, Sample, Selection, host_label, host_name, parallel};
use strata_value::{Key, Map, Value};

use super::classifier::{self, classify};
use super::fleet::belongs;
use super::new_host::{merged, overridden};
use super::{Reader, has_host, is_fleet, natural_order};
use crate::{NewHost, Select, Workspace, layout};

/// The errors of a directory that is empty or holds something other than facts.
const NOT_HOSTS: [&str; 2] = ["manifest-hosts", "facts-host"];

const NO_FACTS: Code = "site-no-facts";
pub(super) const SELECTION: Code = "site-selection";

/// The hosts that have a tree here.
#[derive(Clone)]
pub(crate) struct SiteHosts {
    /// Sorted by name. There are none if the site has no facts.
    pub all: Arc<[Facts]>,
    /// Commands use them if there are no facts.
    pub samples: Arc<[Sample]>,
    /// The host that the options add and select.
    pub new: Option<Facts>,
    /// The environments that only the other hosts have.
    pub missing_environments: Vec<String>,
    /// Those other hosts.
    left_out: Arc<[Facts]>,
}

impl Workspace {
    /// Where the facts are, or would be.
    pub fn facts_path(&self) -> Result<PathBuf, Diagnostics> {
        self.options.facts_path()
    }

    /// Lists the names of all hosts, selected or not.
    pub fn host_names(&self) -> Result<Vec<String>, Diagnostics> {
        let hosts = self.read_hosts(self.own_environment())?;
        if hosts.is_empty() {
            return Ok(self.samples()?.iter().map(|it| it.label().to_owned()).collect());
        }
        Ok(hosts.into_iter().filter_map(|host| host.name).collect())
    }

    /// Returns the one host that the options describe, and the warnings about its files.
    ///
    /// `option` is what needs a single host, for the error if several are selected. The host is never
    /// a sample: a variable that it lacks is undefined.
    pub fn one_host(&self, option: &str) -> Result<(Facts, Diagnostics), Diagnostics> {
        let (host, warnings) = self.single_host(option, None)?;
        Ok((self.without_unknowns(host), warnings))
    }

    /// Keeps the variables that the main manifest computes only for a sample.
    ///
    /// A sample from `nodes/%{::short_name}.yaml` has that variable, but not the certname that it comes from. Code
    /// that takes the role from `$short_name` still works for it, but fails for a host without a certname.
    fn without_unknowns(&self, sample: Facts) -> Facts {
        if !sample.is_sample() || !self.about().has_samples {
            return sample.without_unknowns();
        }
        let host = sample.clone().without_unknowns();
        // The command opens the tree again, and reports its errors.
        let (Ok(of_sample), Ok(of_host)) = (self.fleet_of_one(&sample), self.fleet_of_one(&host))
        else {
            return host;
        };
        let mut lost = Vec::new();
        for Variable { name, value, source, .. } in of_sample.variables_of(0) {
            if let (Source::Code(_), Some(value)) = (source, value)
                && !name.contains('.')
                && of_host.variable(0, &name).as_ref() != Some(&value)
            {
                lost.push((Key::new(name.trim_start_matches("::")), value));
            }
        }
        host.with_variables(&lost.into_iter().collect())
    }

    /// Like [`Self::one_host`], but a host that has only a name and the facts of `--fact` is a sample.
    pub fn one_host_or_sample(&self, option: &str) -> Result<(Facts, Diagnostics), Diagnostics> {
        self.single_host(option, self.options.select.name().map(Sample::named))
    }

    /// Whether the [one host](Self::one_host) has no facts but those of the command line or of a sample.
    pub fn lacks_facts(&self) -> bool {
        match self.hosts.get() {
            Some(hosts) => hosts.all.is_empty() || hosts.new.as_ref().is_some_and(Facts::is_sample),
            None => self.options.facts.is_none() && self.fetched_hosts_path().is_none(),
        }
    }

    /// `unlisted` stands for a name that has neither facts nor a sample.
    fn single_host(
        &self,
        option: &str,
        unlisted: Option<Sample>,
    ) -> Result<(Facts, Diagnostics), Diagnostics> {
        let mut warnings = Diagnostics::new();
        if self.options.select.is_broad() || self.needs_all_hosts() || !self.about().has_facts {
            let mut hosts = self.selected_hosts()?.to_vec();
            // The name of a unit of Terragrunt also selects its variants.
            if let Some(name) = self.options.select.name()
                && hosts.iter().any(|host| host_name(host) == name)
            {
                hosts.retain(|host| host_name(host) == name);
            }
            let host = Select::the_only(hosts, option, self.about().noun)?;
            return Ok((host, warnings));
        }
        let name = self.options.select.name();
        let host = if let Some(path) = &self.options.facts {
            self.reader().completed(self.reader().one_for_hiera(path, name, &mut warnings)?)
        } else if let Some(name) = name {
            if let Some(fetched) = self.fetched_host(name, &mut warnings)? {
                fetched
            } else if let Some(sample) = self.sample_named(name)? {
                // Without facts, the short name could be a host too.
                if sample.label() != host_label(name) && !self.has_host_list() {
                    let (name, full) = (one_line(name), one_line(sample.label()));
                    let message = format!("`{name}` stands for `{full}`, which the data names");
                    warnings.push(Diagnostic::info(NO_FACTS, message));
                }
                return self.host_of_sample(sample, warnings);
            } else if name.contains('=') {
                // No host has such a name, so it is meant as a sample's.
                let names = self.host_names()?;
                let names: Vec<_> = names.iter().map(String::as_str).collect();
                return Err(self.selection()?.unmatched(name, &names).into());
            } else {
                if let Some(error) = self.unclear_name(name).or_else(|| self.unmatched_node(name)) {
                    return Err(error.into());
                }
                match unlisted {
                    Some(sample) => return self.host_of_sample(sample, warnings),
                    None => Facts::default().with_name(name),
                }
            }
        } else {
            let mut host = Facts::default();
            if self.options.tree.is_found_in_checkout() {
                host.environment = Some(DEFAULT_ENVIRONMENT.to_owned());
            }
            host
        };
        let host = self.completed(vec![host], &mut warnings)?.swap_remove(0);
        Ok((host, warnings))
    }

    /// Whether the one host may be a new one, which only the others can tell.
    fn needs_all_hosts(&self) -> bool {
        let (Some(name), Some(facts)) = (self.options.select.name(), &self.options.facts) else {
            return self.options.like.is_some();
        };
        let may_be_new =
            !self.options.overrides.is_empty() && is_fleet(facts) && !has_host(facts, name);
        self.options.like.is_some() || may_be_new
    }

    /// Returns an error for a glob that matches no sample, or a short name that fits several.
    fn unclear_name(&self, name: &str) -> Option<Diagnostic> {
        if Selection::is_glob(name) {
            let error =
                Diagnostic::error(SELECTION, format!("no host matches `{}`", one_line(name)));
            return Some(error.hint("`strata hosts` lists the names"));
        }
        let samples = self.samples().unwrap_or_default();
        let labels: Vec<_> = samples.iter().map(Sample::label).collect();
        ambiguous_name(SELECTION, name, &labels).filter(|_| !self.options.has_overrides())
    }

    fn sample_named(&self, name: &str) -> Result<Option<Sample>, Diagnostics> {
        match self.samples() {
            Ok(samples) => Ok(sample_named(&samples, name).cloned()),
            Err(errors) if self.has_host_list() => Err(errors),
            // The command opens the tree again, and reports its errors.
            Err(_) => Ok(None),
        }
    }

    fn host_of_sample(
        &self,
        sample: Sample,
        mut warnings: Diagnostics,
    ) -> Result<(Facts, Diagnostics), Diagnostics> {
        let hosts = vec![sample.with_facts(&self.options.overrides).host()];
        Ok((self.classified(hosts, &mut warnings)?.swap_remove(0), warnings))
    }

    /// Adds what the classifier and `--scope` say about samples that have names.
    pub(super) fn classified(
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
        let selects =
            |host: &Facts| self.selected(&[host.clone()].into()).is_ok_and(|it| !it.is_empty());
        left_out.iter().any(selects)
    }

    pub(crate) fn hosts(&self) -> Result<&SiteHosts, Diagnostics> {
        if let Some(hosts) = self.hosts.get() {
            return Ok(hosts);
        }
        let mut hosts = self.with_trees(self.read_hosts(self.own_environment())?)?;
        if hosts.all.is_empty() {
            hosts.samples = self.samples()?.into();
        }
        hosts.new = self.new_host(&hosts.all, &hosts.samples)?;
        Ok(self.hosts.get_or_init(|| hosts))
    }

    /// Returns the selected hosts. Without facts, they are samples.
    pub(crate) fn selected_hosts(&self) -> Result<Arc<[Facts]>, Diagnostics> {
        match self.hosts()? {
            SiteHosts { new: Some(new), .. } => Ok([new.clone()].into()),
            SiteHosts { all, .. } if !all.is_empty() => self.selected(all),
            SiteHosts { samples, .. } => self.selected_samples(samples),
        }
    }

    pub(crate) fn selected_samples(&self, samples: &[Sample]) -> Result<Arc<[Facts]>, Diagnostics> {
        let selected = self.selected(&self.hosts_of_samples(samples)?);
        selected.map_err(|errors| {
            let note = if self.has_host_list() {
                format!("the hosts are those of `{HOST_LIST}`")
            } else {
                "there are no facts, so the hosts are samples".to_owned()
            };
            let mut explained = Diagnostics::new();
            explained.extend(errors.into_iter().map(|error| error.note(&note)));
            explained
        })
    }

    /// Returns the host that the options describe, if it is not one of these.
    pub(crate) fn new_host(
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

    /// Then `--fact` is for the new host only.
    fn describes_new_host(&self, hosts: &[Facts]) -> bool {
        let is_new = |name| full_name(name, hosts.iter().map(host_name)).is_none();
        self.options.like.is_some()
            || !self.options.overrides.is_empty() && self.options.select.name().is_some_and(is_new)
    }

    pub(crate) fn selection(&self) -> Result<Selection, Diagnostics> {
        Ok(self.with_noun(self.options.select.compile(self.sources())?))
    }

    pub(crate) fn with_noun(&self, selection: Selection) -> Selection {
        if self.about().has_facts { selection } else { selection.with_noun(self.about().noun) }
    }

    pub(crate) fn selected(&self, hosts: &Arc<[Facts]>) -> Result<Arc<[Facts]>, Diagnostics> {
        if !self.options.select.is_given() {
            return Ok(Arc::clone(hosts));
        }
        let selected = self.selection()?.of(hosts, self.default_environment())?;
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
        if !self.about().has_facts {
            let (hosts, notes) = self.kind().own_hosts(self)?;
            return self.in_order(hosts, None, notes);
        }
        let path = self.facts_path()?;
        let is_default = self.options.facts.is_none();
        if is_default && !path.is_dir() {
            let mut messages = Diagnostics::new();
            let hosts = self.fetched_hosts(&mut messages)?;
            return self.in_order(hosts, environment, messages);
        }
        // A classifier can move a host to another environment than its facts name.
        let of_facts = environment.filter(|_| self.options.classified.is_none());
        let (mut hosts, messages) =
            self.facts_files.read(&path, of_facts, self.flavor(), self.sources());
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
            *host = self.reader().completed(host.clone().with_name(name));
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
        if let Some(fact) = self.kind().environment_fact(&self.settings) {
            hosts = parallel::map(&hosts, |host| fact.applied_to(host.clone()));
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
    pub(crate) fn no_facts_note(&self, message: String) -> Result<Diagnostic, Diagnostics> {
        Ok(Diagnostic::info(NO_FACTS, message).hint(self.kind().hint_for_hosts(self)?))
    }

    /// Returns a note that the hosts are samples. `message` says so for a site without a list of hosts.
    pub(crate) fn samples_note(&self, message: &str) -> Result<Diagnostic, Diagnostics> {
        let path = self.host_list_path().unwrap_or_default();
        let path = path.slashed();
        if self.has_host_list() {
            let message = format!(
                "the hosts are those of `{path}`, and their other facts are typical or unknown"
            );
            let hint = "add the facts that matter to that file, or run `strata fetch hosts`";
            return Ok(Diagnostic::info(NO_FACTS, message).hint(hint));
        }
        if self.is_own_module() {
            return self.no_facts_note(message.to_owned());
        }
        let hint = format!("list your hosts in `{path}`, or run `strata fetch hosts`");
        Ok(Diagnostic::info(NO_FACTS, message).hint(hint))
    }

    /// Says how to get from samples to real hosts.
    pub(crate) fn note_samples(&self, fleet: &Fleet) -> Result<(), Diagnostics> {
        let SiteHosts { all, new, .. } = self.hosts()?;
        if all.is_empty() && new.is_none() {
            let message =
                "there are no facts, so the hosts are samples from the names in the repository";
            let mut note = self.samples_note(message)?;
            if self.environment().is_none()
                && !self.has_host_list()
                && fleet.chooses_files_by_environment()
            {
                note = note.note(format!(
                    "they are in `{DEFAULT_ENVIRONMENT}` unless their name has an environment; for another, pass `--environment`"
                ));
            }
            self.warn(note.into());
        }
        Ok(())
    }

    pub(crate) fn environment(&self) -> Option<&str> {
        self.options.tree.environment.as_deref()
    }

    /// The environment of the hosts that name none. Only Puppet has one.
    pub(crate) fn default_environment(&self) -> Option<&str> {
        self.about().has_samples.then(|| self.environment().unwrap_or(DEFAULT_ENVIRONMENT))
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
        Ok(SiteHosts {
            all: hosts.into(),
            samples: Arc::default(),
            new: None,
            missing_environments,
            left_out: left_out.into(),
        })
    }

    pub(crate) fn hint_for_facts(&self, how: &str) -> Result<String, Diagnostics> {
        let directory = layout::beside_tree(&self.options.tree, "facts")?;
        Ok(format!("{how} of each host as `{}/HOST.json`", directory.slashed()))
    }

    /// Whether the site is a Puppet module in its own repository, which has no hosts to fetch.
    pub fn is_own_module(&self) -> bool {
        let tree = self.version.tree(&self.options.tree, None);
        tree.is_ok_and(|it| strata_kind_puppet::is_own_module(&it))
    }

    fn flavor(&self) -> Flavor {
        // Puppet saves facts with the tags of its classes.
        if self.about().flavor == Flavor::Psych {
            Flavor::PsychObjects
        } else {
            self.about().flavor
        }
    }

    fn reader(&self) -> Reader<'_> {
        Reader::new(self.flavor(), self.sources())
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
        let hosts = self.with_scope(hosts, warnings)?;
        if self.describes_new_host(&hosts) {
            return Ok(hosts);
        }
        hosts.into_iter().map(|host| overridden(host, &self.options.overrides)).collect()
    }

    /// Adds what `--scope` says.
    pub(super) fn with_scope(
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
            // Without `parameters`, the file may as well have a variable named `classes`.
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

pub(super) fn sample_named<'s>(all: &'s [Sample], name: &str) -> Option<&'s Sample> {
    let label = full_name(host_label(name), all.iter().map(Sample::label))?;
    all.iter().find(|sample| sample.label() == label)
}

pub(crate) fn environment_of(host: &Facts) -> &str {
    host.environment.as_deref().unwrap_or(DEFAULT_ENVIRONMENT)
}
