//! The options that describe a whole site: its tree, its hosts, and a selection of them.

use std::collections::BTreeSet;
use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_hiera::UnknownLevel;
use strata_site::{AnyFleet, Fleet};
use strata_workspace::{Options, Settings, Workspace};

use crate::hosts::{NewHostOptions, SelectOptions, VariableOptions};
use crate::report::{Failure, Report, Status};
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
        self.open_for(&self.select.plain().names, settings)
    }

    /// Opens the stacks beside a site, if these are their names.
    pub(crate) fn open_for(
        &self,
        names: &[String],
        settings: &Settings,
    ) -> Result<&'static Workspace, Diagnostics> {
        let mut options = self.plain()?;
        let mut workspace = Workspace::with_settings(settings.clone(), options.clone())?;
        if workspace.are_stacks_beside(names) {
            options.tree.stacks = true;
            workspace = Workspace::with_settings(settings.clone(), options)?;
        }
        Ok(Box::leak(Box::new(workspace)))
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

/// Runs a command for the site, and then for the stacks beside it. With one document as output, a note names those.
pub(crate) fn for_each_kind(
    workspace: &Workspace,
    is_one_document: bool,
    report: &Report,
    mut run: impl FnMut(&Workspace) -> Result<Status, Failure>,
) -> Result<Status, Failure> {
    let status = run(workspace)?;
    let Some(stacks) = workspace.stacks_beside() else { return Ok(status) };
    if is_one_document {
        note_stacks(report);
        return Ok(status);
    }
    Ok(status.joined(run(&stacks)?))
}

pub(crate) fn note_stacks(report: &Report) {
    let note =
        Diagnostic::info("site-found", "this leaves out the Terraform stacks of the repository");
    report.show(&note.hint("run it again with `--stacks`").into(), &SourceMap::default());
}
