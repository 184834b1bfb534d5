//! The options that describe a Hiera tree.

use std::path::PathBuf;

use clap::ValueEnum;
use strata_hiera::Dialect;
use strata_repository::Options;

use crate::commands::completions::candidates;

#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct TreeOptions {
    /// The environment's hiera.yaml, or its directory [default: hiera.yaml]
    #[arg(long, value_name = "FILE", help_heading = "Tree")]
    config: Option<PathBuf>,
    /// The global layer's hiera.yaml
    #[arg(
        long,
        visible_alias = "hiera_config",
        alias = "hiera-config",
        value_name = "FILE",
        help_heading = "Tree"
    )]
    global_config: Option<PathBuf>,
    /// A directory of environments; `--environment` selects one
    #[arg(long, value_name = "DIR", conflicts_with = "config", help_heading = "Tree")]
    environmentpath: Option<PathBuf>,
    /// Module directories, separated by `:` or, on Windows, `;` [default: from environment.conf, or modules]
    #[arg(long, value_name = "DIRS", help_heading = "Tree")]
    modulepath: Option<String>,
    /// Module directories shared by all environments, `$basemodulepath` in environment.conf
    /// [default: `modules` next to `environments`]
    #[arg(long, value_name = "DIRS", help_heading = "Tree")]
    basemodulepath: Option<String>,
    /// Read the data from this directory instead of the `datadir` in hiera.yaml
    #[arg(long, value_name = "DIR", help_heading = "Tree")]
    datadir: Option<PathBuf>,
    /// The main manifest, as for `puppet apply` [default: from environment.conf, or manifests]
    #[arg(long, value_name = "PATH", help_heading = "Tree")]
    manifest: Option<PathBuf>,
    /// Treat a level as empty if Strata cannot run its function, such as `hiera_vault`, or an encrypted file of Ansible; repeatable
    #[arg(long, value_name = "LEVEL", help_heading = "Tree")]
    assume_missing: Vec<String>,
    /// The environment: `%{environment}` in Hiera, one of plain settings, an inventory of Ansible, or a fact of a project
    #[arg(short = 'E', long, value_name = "NAME", help_heading = "Tree", add = candidates::environments())]
    pub(crate) environment: Option<String>,
    /// The rules to follow where implementations differ
    /// [default: with Puppet code, that of its agents and modules; otherwise hiera]
    #[arg(long, value_enum, help_heading = "Tree")]
    dialect: Option<DialectName>,
    /// Use a layered project instead, whose layers this file lists
    #[arg(long, value_name = "FILE", conflicts_with_all = ["config", "global_config", "environmentpath"], help_heading = "Tree")]
    pub(crate) data_hierarchy: Option<PathBuf>,
    /// Use only the Terraform stacks of a repository that has another kind of site too
    #[arg(long, help_heading = "Tree")]
    pub(crate) stacks: bool,
    /// Likewise, use only its plain settings
    #[arg(long, conflicts_with = "stacks", help_heading = "Tree")]
    settings: bool,
    /// Likewise, use only Ansible
    #[arg(long, conflicts_with_all = ["stacks", "settings"], help_heading = "Ansible")]
    ansible: bool,
    /// Take the values of one playbook, or of the play or role at a line; `none` leaves only the inventory
    #[arg(long, value_name = "FILE[:LINE]", help_heading = "Ansible")]
    play: Option<String>,
    /// Take the values that this role sees
    #[arg(long, value_name = "NAME", help_heading = "Ansible")]
    role: Option<String>,
    /// Set variables as a run does: `NAME=VALUE`, JSON, or `@FILE`; repeatable
    #[arg(short, long, value_name = "VARS", help_heading = "Ansible")]
    extra_vars: Vec<String>,
    /// Decrypt Vault in memory with the password in this file, besides those of ansible.cfg; repeatable
    #[arg(long, visible_alias = "vault-id", value_name = "[ID@]FILE", help_heading = "Ansible")]
    vault_password_file: Vec<PathBuf>,
    /// Puppet's setting: its hiera.yaml is the default global layer
    #[arg(long, value_name = "DIR", hide = true)]
    confdir: Option<PathBuf>,
    /// Puppet's setting: the parent of `environments` and `modules`
    #[arg(long, value_name = "DIR", conflicts_with_all = ["config", "environmentpath"], hide = true)]
    codedir: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum DialectName {
    /// The interpolation of go-hiera, and Puppet's rules for the rest.
    Hiera,
    /// Exactly Puppet 8.
    Puppet,
    /// Exactly Puppet 7.
    Puppet7,
}

impl TreeOptions {
    /// Returns the options of a site, without any for its hosts.
    pub(crate) fn plain(&self) -> Options {
        let given = self.clone();
        let kinds =
            [("settings", given.settings), ("ansible", given.ansible), ("stacks", given.stacks)];
        let tree = strata_repository::TreeOptions {
            config: given.config,
            global_config: given.global_config,
            environmentpath: given.environmentpath,
            modulepath: given.modulepath,
            basemodulepath: given.basemodulepath,
            datadir: given.datadir,
            manifest: given.manifest,
            assume_missing: given.assume_missing,
            environment: given.environment,
            confdir: given.confdir,
            codedir: given.codedir,
            data_hierarchy: given.data_hierarchy,
            play: given.play,
            role: given.role,
            extra_vars: given.extra_vars,
            vault_password_files: given.vault_password_file,
            kind: kinds.into_iter().find_map(|(name, is_chosen)| is_chosen.then_some(name)),
            may_lack_hierarchy: false,
            cache: crate::directories::cache(),
            dialect: given.dialect.map(|name| match name {
                DialectName::Hiera => Dialect::Hiera,
                DialectName::Puppet => Dialect::Puppet8,
                DialectName::Puppet7 => Dialect::Puppet7,
            }),
        };
        Options { tree, ..Options::default() }
    }
}
