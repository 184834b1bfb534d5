//! The options that name a project and its hosts.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_kind_project::compile::{
    CompileOptions, FoundProject, HostFinder, ProjectCompiler, ProjectHost, ProjectIdentity,
    UnusedLayers, find_project, with_layers_of,
};
use strata_kind_project::{EnvironmentFact, find_facts};
use strata_manifest::Failure;
use strata_repository::hosts::{is_fleet, is_one_host, new_host_note, skipped_files};
use strata_repository::{Select, Settings};

use crate::hosts::{FactOptions, SelectOptions};
use crate::report::Report;
use crate::{directories, interrupt};

#[cfg(unix)]
use strata_kind_project::compile::SelectedNames;

#[derive(clap::Args, Debug, Default)]
pub(crate) struct ProjectArgs {
    /// The root module: a directory of `*.hcl` and `*.hcl.json` files. Its site file applies [default: the
    /// working directory, or else the site's]
    #[arg(value_name = "DIR")]
    pub(crate) directory: Option<PathBuf>,
    /// The manifest that lists the layers [default: that of the site file, if it is for DIR]
    #[arg(long, value_name = "FILE", help_heading = "Data")]
    pub(crate) data_hierarchy: Option<PathBuf>,
    /// A YAML or JSON file of variables, which replace those from the layers
    #[arg(long = "var-file", alias = "vars-file", value_name = "FILE", help_heading = "Data")]
    vars_file: Option<PathBuf>,
    /// Set by `--skip-unknown`, which only `validate` and `compile` have.
    #[arg(skip)]
    pub(crate) skips_resource_checks: bool,
    #[arg(skip)]
    found: FoundProject,
    #[arg(skip)]
    unused_layers: Vec<UnusedLayers>,
    #[arg(skip)]
    site_facts: Option<PathBuf>,
    #[arg(skip)]
    secrets: Option<strata_site::secrets::Secrets>,
}

impl ProjectArgs {
    /// Finds the project in its site. Returns the settings in which to find the selected hosts.
    pub(crate) fn find_in(&mut self, site: &Settings, hosts: &HostArgs) -> Settings {
        self.found = find_project(site, self.directory.as_deref(), self.data_hierarchy.as_deref());
        let with_layers = with_layers_of(site.clone(), &self.found);
        self.secrets = Some(site.secrets().clone());
        // If they are missing, the command says so when it needs them.
        self.site_facts = find_facts(&with_layers).ok().flatten();
        // Only a site file lets a command without a selection or facts take all hosts.
        if hosts.is_selected() || hosts.from.facts.is_some() { with_layers } else { site.clone() }
    }

    /// Stands for the project in a directory, without any option.
    #[cfg(unix)]
    pub(crate) fn of(directory: &Path) -> Self {
        Self { directory: Some(directory.to_owned()), ..Self::default() }
    }

    pub(crate) const fn identity(&self) -> &ProjectIdentity {
        &self.found.identity
    }

    #[cfg(unix)]
    pub(crate) fn root_module(&self) -> &Path {
        &self.found.root_module
    }

    /// Makes a host fail if layers that nothing names would change its values. That replaces the warning about them.
    #[cfg(unix)]
    pub(crate) fn require_all_layers(&mut self, site: &Settings, hosts: &HostArgs) {
        if self.data_hierarchy.is_none() {
            let facts = hosts.from.hosts.as_ref().or(hosts.from.facts.as_ref());
            self.unused_layers = strata_kind_project::compile::unused_layers(
                site,
                &self.found,
                facts.map(PathBuf::as_path),
            );
            self.found.left_out = None;
        }
    }

    /// First says what it leaves out, which may explain a later error.
    pub(crate) fn open<'s>(
        &self,
        hosts: &HostArgs,
        servers: strata_sources::Options,
        sources: &'s Arc<SourceMap>,
        report: &Report,
    ) -> Result<ProjectCompiler<'s>, Failure> {
        let given_facts = hosts.from.hosts.clone().or_else(|| hosts.from.facts.clone());
        let facts = given_facts.as_deref().or(self.site_facts.as_deref());
        let mut messages = hosts.notes.clone();
        messages.extend(facts.and_then(skipped_files));
        messages.extend(self.found.left_out.clone());
        if report.global.strict {
            messages.deny_warnings();
        }
        if messages.has_errors() {
            return Err(Failure::of_configuration(messages));
        }
        report.show(&messages, sources);

        let mut options = CompileOptions::default();
        options.directory.clone_from(&self.found.root_module);
        options.manifest.clone_from(&self.found.manifest);
        options.unused_layers.clone_from(&self.unused_layers);
        options.vars_file.clone_from(&self.vars_file);
        options.is_strict = report.global.strict;
        options.skips_resource_checks = self.skips_resource_checks;
        options.servers = servers;
        options.asset_cache = directories::cache().map(|cache| cache.join("assets"));
        options.module_cache = directories::cache().map(strata_fetch::Cache::new);
        options.given_facts = given_facts;
        options.secrets.clone_from(&self.secrets);
        options.site_facts.clone_from(&self.site_facts);
        ProjectCompiler::open(options, sources, interrupt::flag())
    }
}

#[derive(clap::Args, Debug, Default)]
pub(crate) struct HostArgs {
    #[command(flatten)]
    pub(crate) from: HostSource,
    #[command(flatten)]
    select: SelectOptions,
    /// Select the hosts with this `environment`, which is a fact
    #[arg(short = 'E', long, value_name = "NAME", help_heading = "Hosts")]
    environment: Option<String>,
    /// Whether a lone `--node` is a name even if it looks like a glob.
    #[arg(skip)]
    is_literal: bool,
    /// Whether the facts lack the host of `--node`, which `--fact` describes instead.
    #[arg(skip)]
    is_new: bool,
    #[command(flatten)]
    given: FactOptions,
    #[arg(skip)]
    single_host_option: Option<&'static str>,
    /// What there is to say about the selection.
    #[arg(skip)]
    notes: Diagnostics,
    #[arg(skip)]
    site_facts: Option<PathBuf>,
    #[arg(skip)]
    environment_fact: EnvironmentFact,
}

#[derive(clap::Args, Debug, Default)]
#[group(multiple = false)]
pub(crate) struct HostSource {
    /// The facts of one or more hosts: output of `strata facts`, `facter` or `puppet query`, `-` for standard
    /// input, or a directory of `HOST.json`, `.yaml` or `.yml` files
    #[arg(short, long, value_name = "PATH", help_heading = "Hosts")]
    pub(crate) facts: Option<PathBuf>,
    /// Like `--facts`, but always for many hosts
    #[arg(long, value_name = "PATH", hide = true)]
    pub(crate) hosts: Option<PathBuf>,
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
        self.note_facts_of(site);
        if self.from.facts.is_none() && self.from.hosts.is_none() {
            let facts = find_facts(site)?.ok_or_else(|| {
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

    /// Takes what the site says about facts: their directory, whose files name their hosts, and the fact for `environment`.
    pub(crate) fn note_facts_of(&mut self, site: &Settings) {
        self.site_facts = find_facts(site).ok().flatten();
        self.environment_fact = EnvironmentFact::of(site);
    }

    /// Whether `--fact` is all that there is to know about the only host.
    pub(crate) fn has_only_given_facts(&mut self, site: &Settings) -> Result<bool, Diagnostics> {
        let select = self.select();
        if self.from.hosts.is_some() || !self.given.is_given() || select.is_broad() {
            return Ok(false);
        }
        let facts = match &self.from.facts {
            Some(given) => Some(given.clone()),
            None => find_facts(site)?,
        };
        let Some(facts) = facts else { return Ok(true) };
        let Some(note) = select.name().and_then(|name| new_host_note(&facts, name)) else {
            return Ok(false);
        };
        self.notes.push(note);
        self.note_facts_of(site);
        self.is_new = true;
        Ok(true)
    }

    fn select(&self) -> Select {
        let mut select = self.select.plain().in_environment(self.environment.as_deref());
        select.is_literal = self.is_literal;
        select
    }

    pub(crate) fn is_selected(&self) -> bool {
        self.select().is_given()
    }

    pub(crate) fn finder(&self) -> Result<HostFinder, Failure> {
        Ok(HostFinder {
            select: self.select(),
            overrides: self.given.as_strings().map_err(Failure::of_configuration)?,
            site_facts: self.site_facts.clone(),
            environment_fact: self.environment_fact.clone(),
        })
    }

    pub(crate) fn one(&self, sources: &SourceMap) -> Result<ProjectHost, Failure> {
        let Some(facts) = self.from.facts.as_ref().filter(|_| !self.is_new) else {
            return Ok(self.finder()?.without_facts());
        };
        self.finder()?.one(facts, self.single_host_option.unwrap_or("--facts"), sources)
    }

    pub(crate) fn all(
        &self,
        from: &Path,
        sources: &SourceMap,
    ) -> Result<Vec<ProjectHost>, Failure> {
        self.finder()?.all(from, sources)
    }
}

#[cfg(unix)]
impl HostArgs {
    /// Stands for `--node`, `--facts` and `--fact` of a command that has them for manifests too.
    pub(crate) fn of(node: Option<&str>, facts: Option<&Path>, single: &[String]) -> Self {
        Self {
            from: HostSource { facts: facts.map(Path::to_owned), hosts: None },
            select: SelectOptions::of(node),
            given: FactOptions::of(single),
            ..Self::default()
        }
    }

    /// Returns `--hosts`, `--facts` or the site's facts.
    pub(crate) fn path(&self, site: &Settings) -> Result<Option<PathBuf>, Diagnostics> {
        let given = self.from.hosts.clone().or_else(|| self.from.facts.clone());
        if given.is_some() { Ok(given) } else { find_facts(site) }
    }

    pub(crate) fn has_condition(&self) -> bool {
        self.select().condition.is_some()
    }

    /// Selects among names. Only a condition needs the site's facts.
    pub(crate) fn among(
        &self,
        names: &[&str],
        site: &Settings,
        sources: &SourceMap,
    ) -> Result<SelectedNames, Diagnostics> {
        let from = if self.has_condition() { self.path(site)? } else { None };
        self.finder()?.among(names, from.as_deref(), sources)
    }
}
