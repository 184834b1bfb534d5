//! The options that describe a whole site: its tree, its hosts, and a selection of them.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::path::PathExt as _;
use strata_files::{Disk, Files};
use strata_hiera::{Facts, UnknownLevel};
use strata_site::{DEFAULT_ENVIRONMENT, Fleet, host_name};

use crate::hosts::{self, SelectOptions, natural_order};
use crate::output::brief::count;
use crate::report::Report;
use crate::site::Site;
use crate::tree::{self, TreeOptions};

/// The errors of a directory that is empty or holds something other than facts.
const NOT_HOSTS: [&str; 2] = ["manifest-hosts", "facts-host"];

pub(crate) const NO_FACTS: &str = "site-no-facts";

#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct FleetOptions {
    /// The hosts: a directory with one facts file per host, an export from `puppet query`, or `-`
    /// for standard input [default: `facts` next to hiera.yaml]
    #[arg(short, long, value_name = "PATH", help_heading = "Hosts")]
    pub(crate) facts: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) select: SelectOptions,
    #[command(flatten)]
    pub(crate) tree: TreeOptions,
}

impl FleetOptions {
    /// Takes the options that the command line leaves unset from the site file.
    pub(crate) fn in_site(mut self, site: &Site) -> Result<Self, Diagnostics> {
        self.tree = self.tree.in_site(site)?;
        if self.facts.is_none() {
            self.facts = site.existing_facts()?;
        }
        Ok(self)
    }

    /// Reads all hosts, sorted by name. There are none if the site has no facts.
    ///
    /// With an `environment`, hosts that name another one are left out.
    pub(crate) fn read_hosts(
        &self,
        environment: Option<&str>,
        report: &Report,
        sources: &SourceMap,
    ) -> Result<Vec<Facts>, Diagnostics> {
        let default = self.default_facts()?;
        let path = self.facts.as_ref().or_else(|| default.is_dir().then_some(&default));
        let (mut hosts, messages) =
            path.map(|path| hosts::fleet::read(path, environment, sources)).unwrap_or_default();
        let is_unrelated = self.facts.is_none()
            && hosts.is_empty()
            && messages.iter().all(|error| NOT_HOSTS.contains(&error.code));
        if is_unrelated {
            return Ok(hosts);
        } else if messages.has_errors() {
            return Err(messages);
        }
        report.show(&messages, sources);
        if let [Facts { name: name @ None, .. }] = &mut hosts[..] {
            *name = self.select.name().map(str::to_owned);
        }
        hosts.sort_by_cached_key(|host| natural_order(host_name(host)));
        Ok(hosts)
    }

    /// Reads the hosts that have a tree here. There are none if the site has no facts.
    pub(crate) fn hosts(
        &self,
        report: &Report,
        sources: &SourceMap,
    ) -> Result<Vec<Facts>, Diagnostics> {
        Ok(self.hosts_and_missing(report, sources)?.0)
    }

    /// Like [`Self::hosts`]. It also returns the environments that only the other hosts have.
    pub(crate) fn hosts_and_missing(
        &self,
        report: &Report,
        sources: &SourceMap,
    ) -> Result<(Vec<Facts>, Vec<String>), Diagnostics> {
        let mut hosts = self.read_hosts(self.own_environment(), report, sources)?;
        let mut missing = Diagnostics::new();
        let mut names = Vec::new();
        for name in self.environments(&hosts).into_iter().flatten() {
            if let Err(errors) = tree::check_environment(&self.tree, &name) {
                let before = hosts.len();
                hosts.retain(|host| environment_of(host) != name);
                let note = format!("{} left out", count(before - hosts.len(), "host"));
                missing.extend(errors.into_iter().map(|error| error.note(&note)));
                names.push(name);
            }
        }
        if hosts.is_empty() && !missing.is_empty() {
            return Err(missing);
        }
        for error in missing {
            let warning = Diagnostic::warning(error.code, error.message);
            report.show(&Diagnostic { notes: error.notes, ..warning }.into(), sources);
        }
        Ok((hosts, names))
    }

    /// Like [`Self::hosts`], for a question that has no answer without them.
    pub(crate) fn some_hosts(
        &self,
        report: &Report,
        sources: &SourceMap,
    ) -> Result<Vec<Facts>, Diagnostics> {
        let hosts = self.hosts(report, sources)?;
        if hosts.is_empty() {
            return Err(self.no_hosts()?.into());
        }
        Ok(hosts)
    }

    pub(crate) fn default_facts(&self) -> Result<PathBuf, Diagnostics> {
        Ok(tree::home(&self.tree)?.join("facts"))
    }

    pub(crate) fn no_hosts(&self) -> Result<Diagnostic, Diagnostics> {
        Ok(Diagnostic::error(NO_FACTS, "there are no facts, and so no hosts")
            .hint(self.facts_hint()?))
    }

    pub(crate) fn facts_hint(&self) -> Result<String, Diagnostics> {
        Ok(format!(
            "save `facter --json` of all hosts as `{}/HOST.json`, or pass a PuppetDB export with `--facts`",
            self.default_facts()?.slashed()
        ))
    }

    pub(crate) fn selected(
        &self,
        hosts: Vec<Facts>,
        sources: &SourceMap,
    ) -> Result<Vec<Facts>, Diagnostics> {
        if self.select.is_given() {
            self.select.among(&hosts, self.environment(), sources)
        } else {
            Ok(hosts)
        }
    }

    /// Opens the tree, or with several environments, that of each host.
    pub(crate) fn open(
        &self,
        hosts: &Arc<[Facts]>,
        files: &Arc<dyn Files>,
    ) -> Result<Fleet, Diagnostics> {
        let open = |name: Option<&str>| tree::open(&self.tree, name, Arc::clone(files));
        if self.has_several_trees() {
            Fleet::of_environments(hosts, |name| open(Some(name)))
        } else {
            Ok(Fleet::new(open(None)?, hosts))
        }
    }

    /// Opens the working tree, and shows the warnings about it.
    pub(crate) fn open_disk(
        &self,
        hosts: &Arc<[Facts]>,
        report: &Report,
    ) -> Result<Fleet, Diagnostics> {
        let fleet = self.open(hosts, &disk())?;
        tree::check_assumed(&self.tree, fleet.trees())?;
        warn(&fleet, report);
        Ok(fleet)
    }

    /// Lists the module directories of all trees on the disk.
    pub(crate) fn module_path(&self, hosts: &[Facts]) -> Result<Vec<String>, Diagnostics> {
        let mut all = Vec::new();
        for name in self.environments(hosts) {
            all.extend_from_slice(
                &tree::open(&self.tree, name.as_deref(), disk())?.layout().module_path,
            );
        }
        Ok(all)
    }

    pub(crate) fn environment(&self) -> Option<&str> {
        self.tree.environment.as_deref()
    }

    /// The environment whose hosts alone count. With one tree, all hosts do.
    pub(crate) fn own_environment(&self) -> Option<&str> {
        self.environment().filter(|_| self.tree.has_environments())
    }

    fn has_several_trees(&self) -> bool {
        self.tree.has_environments() && self.environment().is_none()
    }

    /// Lists the environments to open. `None` stands for the only tree.
    fn environments(&self, hosts: &[Facts]) -> BTreeSet<Option<String>> {
        if !self.has_several_trees() {
            return [None].into();
        }
        let names: BTreeSet<_> = hosts.iter().map(environment_of).collect();
        names.into_iter().map(|name| Some(name.to_owned())).collect()
    }
}

pub(crate) fn disk() -> Arc<dyn Files> {
    Arc::new(Disk::unconfined())
}

pub(crate) fn environment_of(host: &Facts) -> &str {
    host.environment.as_deref().unwrap_or(DEFAULT_ENVIRONMENT)
}

pub(crate) fn warn(fleet: &Fleet, report: &Report) {
    for warnings in fleet.warnings() {
        report.show(warnings.diagnostics(), warnings.sources());
    }
}

/// Says how to go on when results are unknown.
pub(crate) fn unknown(message: String, fleets: &[&Fleet]) -> Diagnostic {
    let flags: BTreeSet<_> = fleets.iter().flat_map(|fleet| fleet.unknown_level_flags()).collect();
    let note = Diagnostic::info(UnknownLevel::CODE, message);
    if flags.is_empty() {
        return note
            .note("a merge or `convert_to` needs a private key or a type alias")
            .hint("look up the key for one host with `strata lookup`");
    }
    note.note("Strata cannot run the function of a level")
        .hint(format!("to treat it as empty, pass `{}`", Vec::from_iter(flags).join(" ")))
}

pub(crate) fn sources_of(fleet: &Fleet) -> impl Iterator<Item = &SourceMap> {
    fleet.trees().map(|tree| &**tree.sources())
}
