//! The options for Terraform's modules.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::{ArgMatches, Command, Error, FromArgMatches};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::Disk;
use strata_files::path::PathExt as _;
use strata_kind_terraform::{Stack, VariableOption};
use strata_terraform::Input;

use super::system::System;
use crate::input;

#[derive(clap::Args, Debug)]
#[group(skip)]
#[command(next_help_heading = "Terraform")]
struct Declared {
    /// A `.tfvars` or `.tfvars.json` file; also `-var-file`
    #[arg(long, value_name = "FILE")]
    var_file: Vec<PathBuf>,
    /// Set a variable of the module as Terraform does, for example `zone=eu`; also `-var`
    #[arg(long, value_name = "NAME=VALUE")]
    set: Vec<String>,
    /// Let `file` and similar functions read a directory outside the module
    #[arg(long, value_name = "DIR")]
    allow_read: Vec<PathBuf>,
}

/// Like [`Declared`], but it knows the order of files and variables, because the last one wins.
#[derive(Debug, Default)]
pub(crate) struct ModuleOptions {
    settings: Vec<VariableOption>,
    allow_read: Vec<PathBuf>,
}

impl clap::Args for ModuleOptions {
    fn augment_args(command: Command) -> Command {
        Declared::augment_args(command)
    }

    fn augment_args_for_update(command: Command) -> Command {
        Declared::augment_args_for_update(command)
    }
}

impl FromArgMatches for ModuleOptions {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, Error> {
        let Declared { var_file, set, allow_read } = Declared::from_arg_matches(matches)?;
        let positions = |id| matches.indices_of(id).into_iter().flatten();
        let files = positions("var_file").zip(var_file.into_iter().map(VariableOption::File));
        let mut all: Vec<_> = files
            .chain(positions("set").zip(set.into_iter().map(VariableOption::Assignment)))
            .collect();
        all.sort_by_key(|(position, _)| *position);
        Ok(Self { settings: all.into_iter().map(|(_, setting)| setting).collect(), allow_read })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), Error> {
        Self::from_arg_matches(matches).map(|new| *self = new)
    }
}

impl ModuleOptions {
    pub(crate) fn is_given(&self) -> bool {
        !self.settings.is_empty() || !self.allow_read.is_empty()
    }

    pub(crate) fn stack(
        &self,
        directory: &Path,
        sources: &Arc<SourceMap>,
    ) -> Result<Stack, Diagnostics> {
        let system = Arc::new(System::new(self.allowed(None)?));
        Ok(Stack::new(directory, self.settings.clone(), system, Arc::clone(sources)))
    }

    pub(super) fn inputs(&self, sources: &SourceMap) -> Result<Vec<Input>, Diagnostics> {
        self.settings.iter().map(|it| it.read(sources)).collect()
    }

    /// Returns the directories that functions may read.
    pub(super) fn allowed(&self, module: Option<&Path>) -> Result<Vec<Disk>, Diagnostics> {
        let confined = |directory: &Path| {
            Disk::confined_to(directory).map_err(|why| {
                let message = format!("cannot read `{}`: {why}", directory.slashed());
                Diagnostic::error("io", message).hint(input::CHECK_PATH).into()
            })
        };
        self.allow_read.iter().map(PathBuf::as_path).chain(module).map(confined).collect()
    }
}
