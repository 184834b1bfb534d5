//! The shared parts of `validate`, `compile`, `deploy` and `publish`: the project, its hosts and the parallel run.

mod assets;
mod failures;
mod fleet;
mod hosts;
mod project;
mod read;
#[cfg(unix)]
mod targets;

use std::path::PathBuf;

use strata_site::layered;
use strata_workspace::{Settings, real};

#[cfg(unix)]
pub(crate) use failures::Failures;
pub(crate) use failures::show;
pub(crate) use fleet::Fleet;
pub(crate) use hosts::Host;
pub(crate) use project::{Project, sops};

use crate::hosts::{FactOptions, SelectOptions};

#[derive(clap::Args, Debug)]
pub(crate) struct ProjectArgs {
    /// The root module: a directory of `*.hcl` and `*.hcl.json` files
    #[arg(value_name = "DIR")]
    pub(crate) directory: PathBuf,
    /// The manifest that lists the layers [default: that of the site file, if it is for DIR]
    #[arg(long, value_name = "FILE", help_heading = "Data")]
    data_hierarchy: Option<PathBuf>,
    /// A YAML or JSON file of variables, which replace those from the layers
    #[arg(long = "var-file", alias = "vars-file", value_name = "FILE", help_heading = "Data")]
    vars_file: Option<PathBuf>,
    /// Treat warnings about resources as errors
    #[arg(long)]
    strict: bool,
}

impl ProjectArgs {
    /// Takes the layers from the site file, if that describes this configuration.
    pub(crate) fn take_from(&mut self, site: &Settings) {
        if let Some(layered::Project::Manifest { configuration, manifest }) = site.project()
            && real(configuration) == real(&self.directory)
        {
            self.data_hierarchy.get_or_insert_with(|| manifest.into());
        }
    }
}

#[derive(clap::Args, Debug)]
pub(crate) struct HostArgs {
    #[command(flatten)]
    pub(crate) from: HostSource,
    #[command(flatten)]
    select: SelectOptions,
    /// Whether a lone `--node` is a name even if it looks like a glob.
    #[arg(skip)]
    is_literal: bool,
    #[command(flatten)]
    given: FactOptions,
    #[arg(skip)]
    single_host_option: Option<&'static str>,
}

#[derive(clap::Args, Debug)]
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
