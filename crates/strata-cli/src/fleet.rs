//! The options that describe a whole site: its tree, its hosts, and a selection of them.

use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_repository::Settings;
use strata_site::AnyFleet;
use strata_workspace::{Options, Sites, Workspace};

use crate::hosts::{NewHostOptions, SelectOptions, VariableOptions};
use crate::report::{Report, Status};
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
        let mut options = self.tree.plain();
        options.facts.clone_from(&self.facts);
        options.select = self.select.plain();
        self.variables.add_to(&mut options);
        self.new_host.add_to(&mut options)?;
        Ok(options)
    }

    /// Freeing a large site takes time, and the program is about to end. So the sites are never dropped.
    pub(crate) fn sites(&self, settings: &Settings) -> Result<&'static Sites, Diagnostics> {
        Ok(Box::leak(Box::new(Sites::find(settings, &self.plain()?)?)))
    }
}

/// Opens the fleet of a site, which is never dropped. After an error, it shows that and changes `status`.
pub(crate) fn open(
    site: &Workspace,
    is_further: bool,
    status: &mut Status,
    report: &Report,
) -> Option<&'static dyn AnyFleet> {
    match report.while_asking(site, "reading the site", || site.fleet()) {
        Ok(fleet) => return Some(&**Box::leak(Box::new(fleet))),
        Err(errors) => *status = status.joined(show_failure(site, is_further, &errors, report)),
    }
    None
}

/// Shows why a site does not open. A further site without hosts is just left out, which gives the lowest status.
pub(crate) fn show_failure(
    site: &Workspace,
    is_further: bool,
    errors: &Diagnostics,
    report: &Report,
) -> Status {
    // A project often gets its hosts only when it is deployed, and a shared module has no stack.
    if is_further && errors.iter().all(|error| error.code == "site-no-facts") {
        let message = format!("this leaves out {}, because it has no hosts", site.title());
        report.show_plain(Diagnostic::info("site-no-facts", message));
        return Status::NotFound;
    }
    report.errors(errors, site.sources())
}

/// Keeps the first site, for an option or a format that has room for only one. A note names each other one.
pub(crate) fn only_first<'s>(sites: &'s [Workspace], report: &Report) -> &'s [Workspace] {
    for site in &sites[1..] {
        let message = format!("this leaves out {}", site.title());
        let hint = format!("run it again with `{}`", site.option());
        report.show_plain(Diagnostic::info("site-found", message).hint(hint));
    }
    &sites[..1]
}
