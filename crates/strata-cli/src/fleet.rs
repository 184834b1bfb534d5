//! The options that describe a whole site: its tree, its hosts, and a selection of them.

use std::collections::BTreeSet;
use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_hiera::UnknownLevel;
use strata_site::{AnyFleet, Fleet};
use strata_workspace::{Options, Settings, Workspace};

use crate::hosts::{NewHostOptions, SelectOptions, VariableOptions};
use crate::report::Report;
use crate::tree::TreeOptions;

#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct FleetOptions {
    /// The facts of the hosts: a directory with one facts file per host, an export from `puppet query`, or `-`
    /// for standard input [default: `facts` next to hiera.yaml]
    #[arg(short, long, value_name = "PATH", help_heading = "Hosts")]
    pub(crate) facts: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) select: SelectOptions,
    #[command(flatten)]
    new_host: NewHostOptions,
    #[command(flatten)]
    variables: VariableOptions,
    #[command(flatten)]
    pub(crate) tree: TreeOptions,
}

impl FleetOptions {
    pub(crate) fn plain(&self) -> Result<Options, Diagnostics> {
        let mut options = Options::default();
        options.facts.clone_from(&self.facts);
        options.select = self.select.plain();
        self.variables.add_to(&mut options);
        self.new_host.add_to(&mut options)?;
        options.tree = self.tree.plain();
        Ok(options)
    }

    /// Freeing a large site takes time, and the program is about to end. So the workspace is never dropped.
    pub(crate) fn open(&self, settings: &Settings) -> Result<&'static Workspace, Diagnostics> {
        Ok(Box::leak(Box::new(self.site_of(&self.select.plain().names, settings)?)))
    }

    /// Like [`Self::open`], for all sites of the repository that the options do not rule out.
    pub(crate) fn sites(&self, settings: &Settings) -> Result<&'static [Workspace], Diagnostics> {
        Ok(self.site_of(&self.select.plain().names, settings)?.sites().leak())
    }

    /// Returns the options for all hosts and environments, unless they are for those already.
    pub(crate) fn without_selection(&self) -> Option<Self> {
        if !self.select.plain().is_given() && self.tree.environment.is_none() {
            return None;
        }
        let mut all = Self { select: SelectOptions::default(), ..self.clone() };
        all.tree.environment = None;
        Some(all)
    }

    /// Opens the site that has these hosts.
    pub(crate) fn site_of(
        &self,
        names: &[String],
        settings: &Settings,
    ) -> Result<Workspace, Diagnostics> {
        Workspace::with_hosts(settings.clone(), self.plain()?, names)
    }
}

/// Says how to go on when results are unknown.
pub(crate) fn unknown(message: String, fleets: &[&dyn AnyFleet]) -> Diagnostic {
    let trees = fleets.iter().filter_map(|fleet| fleet.hiera());
    let flags: BTreeSet<_> = trees.flat_map(Fleet::unknown_level_flags).collect();
    let note = Diagnostic::info(UnknownLevel::CODE, message);
    if flags.is_empty() {
        return note
            .note("a merge or `convert_to` needs a private key or a type alias")
            .hint("look up the key for one host with `strata lookup`");
    }
    note.note("Strata cannot run the function of a level")
        .hint(format!("to treat it as empty, pass `{}`", Vec::from_iter(flags).join(" ")))
}

pub(crate) fn sources_of(fleet: &dyn AnyFleet) -> impl Iterator<Item = &SourceMap> {
    let of_trees = fleet.hiera().into_iter().flat_map(Fleet::trees).map(|tree| &**tree.sources());
    of_trees.chain(fleet.layered().map(|it| &**it.source_map()))
}

/// Keeps the first site, for an option or a format that has room for only one. A note names each other one.
pub(crate) fn only_first<'s>(sites: &'s [Workspace], report: &Report) -> &'s [Workspace] {
    for site in &sites[1..] {
        let message = format!("this leaves out {} of the repository", site.kind_title());
        let hint = format!("run it again with `--{}`", site.kind_name());
        report.show(
            &Diagnostic::info("site-found", message).hint(hint).into(),
            &SourceMap::default(),
        );
    }
    &sites[..1]
}
