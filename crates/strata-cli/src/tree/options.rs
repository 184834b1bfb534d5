//! The options that describe a Hiera tree.

use std::path::PathBuf;

use clap::ValueEnum;
use strata_diagnostics::Diagnostics;
use strata_hiera::Dialect;

use crate::commands::completions::candidates;
use crate::site::Site;

#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct TreeOptions {
    /// The environment's hiera.yaml, or its directory [default: hiera.yaml]
    #[arg(long, value_name = "FILE", help_heading = "Tree")]
    pub(super) config: Option<PathBuf>,
    /// The global layer's hiera.yaml
    #[arg(
        long,
        visible_alias = "hiera_config",
        alias = "hiera-config",
        value_name = "FILE",
        help_heading = "Tree"
    )]
    pub(super) global_config: Option<PathBuf>,
    /// A directory of environments; `--environment` selects one
    #[arg(long, value_name = "DIR", conflicts_with = "config", help_heading = "Tree")]
    pub(super) environmentpath: Option<PathBuf>,
    /// Module directories, separated by `:` or, on Windows, `;` [default: from environment.conf, or modules]
    #[arg(long, value_name = "DIRS", help_heading = "Tree")]
    pub(super) modulepath: Option<String>,
    /// Module directories shared by all environments, `$basemodulepath` in environment.conf
    /// [default: `modules` next to `environments`]
    #[arg(long, value_name = "DIRS", help_heading = "Tree")]
    pub(super) basemodulepath: Option<String>,
    /// Read the data from this directory instead of the `datadir` in hiera.yaml
    #[arg(long, value_name = "DIR", help_heading = "Tree")]
    pub(crate) datadir: Option<PathBuf>,
    /// Treat a level as empty if Strata cannot run its function, such as `hiera_vault`; repeatable
    #[arg(long, value_name = "LEVEL", help_heading = "Tree")]
    pub(crate) assume_missing: Vec<String>,
    /// The environment's name, `%{environment}`
    #[arg(short = 'E', long, value_name = "NAME", help_heading = "Tree", add = candidates::environments())]
    pub(crate) environment: Option<String>,
    /// The rules to follow where implementations differ [default: hiera]
    #[arg(long, value_enum, help_heading = "Tree")]
    dialect: Option<DialectName>,
    /// Puppet's setting: its hiera.yaml is the default global layer
    #[arg(long, value_name = "DIR", hide = true)]
    pub(super) confdir: Option<PathBuf>,
    /// Puppet's setting: the parent of `environments` and `modules`
    #[arg(long, value_name = "DIR", conflicts_with_all = ["config", "environmentpath"], hide = true)]
    pub(super) codedir: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum DialectName {
    /// Interpolation as Hiera documents it, otherwise Puppet.
    Hiera,
    /// Exactly Puppet 8.
    Puppet,
    /// Exactly Puppet 7.
    Puppet7,
}

impl TreeOptions {
    /// Takes the options that the command line leaves unset from the site file.
    pub(crate) fn in_site(mut self, site: &Site) -> Result<Self, Diagnostics> {
        if self.config.is_none() && self.environmentpath.is_none() && self.codedir.is_none() {
            self.config = site.existing("config", site.config.as_deref())?;
            self.environmentpath =
                site.existing("environmentpath", site.environmentpath.as_deref())?;
        }
        if self.global_config.is_none() && self.confdir.is_none() {
            self.global_config = site.existing("global-config", site.global_config.as_deref())?;
        }
        self.environment = self.environment.or_else(|| site.environment.clone());
        self.modulepath = self.modulepath.or_else(|| site.modulepath.clone());
        self.basemodulepath = self.basemodulepath.or_else(|| site.basemodulepath.clone());
        self.dialect = self.dialect.or(site.dialect);
        Ok(self)
    }

    pub(crate) fn dialect(&self) -> Dialect {
        match self.dialect.unwrap_or(DialectName::Hiera) {
            DialectName::Hiera => Dialect::Hiera,
            DialectName::Puppet => Dialect::Puppet8,
            DialectName::Puppet7 => Dialect::Puppet7,
        }
    }

    /// Whether the tree is one of several environments, each with its own hosts.
    pub(crate) fn has_environments(&self) -> bool {
        self.environments().is_some()
    }

    pub(crate) fn environments(&self) -> Option<PathBuf> {
        let of_puppet = || self.codedir.as_ref().map(|directory| directory.join("environments"));
        self.environmentpath.clone().or_else(of_puppet)
    }
}
