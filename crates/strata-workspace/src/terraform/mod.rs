//! Evaluates a root module of Terraform, and compares two states of it.
//!
//! `plan` evaluates each side, and `compare` finds the differences. `account` tells the ledger what each
//! changed file is to the module, and `hiding` removes the secrets.

mod account;
mod compare;
mod hiding;
mod plan;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::Files;
use strata_files::path::PathExt as _;
use strata_site::diff::{Diff, Differences, Ledger};
use strata_terraform::{Host, Input, Item, has_module};
use strata_value::Map;

use crate::{Options, Settings, Sides, input};
use account::Account;
use plan::{Loaded, Side};

/// A root module with the options that set its variables.
#[derive(Clone)]
pub struct Stack {
    directory: PathBuf,
    variables: Vec<VariableOption>,
    machine: Arc<dyn Host>,
    sources: Arc<SourceMap>,
}

/// An option of Terraform that sets variables.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum VariableOption {
    /// `-var-file=FILE`
    File(PathBuf),
    /// `-var NAME=VALUE`
    Assignment(String),
}

/// The differences between two states of a [`Stack`].
#[derive(Debug)]
#[non_exhaustive]
pub struct StackComparison {
    /// The differences, without secrets. Its only host is the stack.
    pub diff: Diff,
    /// What to call the old side and the new one.
    pub names: [String; 2],
    /// The warnings of the new side, and the errors that keep a value from being compared.
    pub messages: Diagnostics,
    /// The changed files of code and variables that were compared.
    pub changed_code: BTreeSet<String>,
}

impl Stack {
    /// Describes the module in `directory`. Among `variables`, the last one wins.
    ///
    /// `machine` has the environment, and says what functions may read outside the modules' directories.
    /// `sources` gets the files that are read.
    pub fn new(
        directory: &Path,
        variables: Vec<VariableOption>,
        machine: Arc<dyn Host>,
        sources: Arc<SourceMap>,
    ) -> Self {
        Self { directory: directory.to_owned(), variables, machine, sources }
    }

    /// Evaluates all values and instances, and returns them with the warnings. All expressions see the names in `given`.
    pub fn items(&self, given: Map) -> Result<(Vec<Item>, Diagnostics), Diagnostics> {
        let mut inputs = self.inputs(None)?;
        inputs.given = given;
        let mut loaded = Loaded::new(self, None, &inputs)?;
        Ok((loaded.items(), loaded.module.warnings().clone()))
    }

    /// Compares the wanted addresses for two files of variables. Each comes after the stack's own options.
    pub fn diff_between(
        &self,
        files: [&str; 2],
        is_wanted: &dyn Fn(&str) -> bool,
        settings: &Settings,
    ) -> Result<StackComparison, Diagnostics> {
        let [old, new] = files.map(|file| {
            let mut stack = self.clone();
            stack.variables.push(VariableOption::File(file.into()));
            Side::new(&stack, None)
        });
        let sides = [old?, new?];
        let found = compare::sides(&sides, false, is_wanted, &self.sources);
        Ok(settle(Ledger::of_hosts(&[files[1]]), found, &sides, files.map(str::to_owned), settings))
    }

    /// Compares the wanted addresses in two revisions. `arguments` are as for git-diff(1).
    pub fn diff_revisions(
        &self,
        arguments: &[String],
        is_staged: bool,
        is_wanted: &dyn Fn(&str) -> bool,
        settings: &Settings,
    ) -> Result<StackComparison, Diagnostics> {
        let revisions = Sides::open(&self.directory, arguments, is_staged)?;
        let files = revisions.files();
        let name = self.directory.slashed();
        let exists = files.each_ref().map(|files| has_module(&**files, &name));
        let [old, new] = [0, 1].map(|side| {
            // A module that is new or gone is empty on the other side.
            if !exists[side] && exists[1 - side] {
                return Ok(Side::default());
            }
            Side::new(self, Some(&files[side]))
        });
        revisions.check()?;
        let sides = [old?, new?];

        let account = Account::new(&sides, &revisions);
        let found =
            compare::sides(&sides, account.has_unfollowed_reads(), is_wanted, &self.sources);
        let mut ledger = Ledger::of_changes(&revisions.changes, &[&name]);
        let changed_code = account.enter(&mut ledger, !found.changes.is_empty());
        revisions.check()?;
        Ok(StackComparison {
            changed_code,
            ..settle(ledger, found, &sides, revisions.names.clone(), settings)
        })
    }

    /// Refuses the options of a site, which would have no effect on a stack.
    pub fn check_options(options: &Options) -> Result<(), Diagnostics> {
        let tree = &options.tree;
        let all = [
            ("--node", !options.select.names.is_empty()),
            ("--where", options.select.condition.is_some()),
            ("--facts", options.facts.is_some()),
            ("--fact", !options.overrides.is_empty()),
            ("--like", options.like.is_some()),
            ("--classified", options.classified.is_some()),
            ("--scope", options.scope.is_some()),
            ("--config", tree.config.is_some()),
            ("--global-config", tree.global_config.is_some()),
            ("--environment", tree.environment.is_some()),
            ("--environmentpath", tree.environmentpath.is_some()),
            ("--modulepath", tree.modulepath.is_some()),
            ("--basemodulepath", tree.basemodulepath.is_some()),
            ("--datadir", tree.datadir.is_some()),
            ("--assume-missing", !tree.assume_missing.is_empty()),
            ("--dialect", tree.dialect.is_some()),
            ("--confdir", tree.confdir.is_some()),
            ("--codedir", tree.codedir.is_some()),
        ];
        let Some((name, _)) = all.into_iter().find(|(_, is_given)| *is_given) else {
            return Ok(());
        };
        Err(Diagnostic::error("usage", format!("`{name}` does not apply to a Terraform module"))
            .hint("set values with `-var`, `-var-file` or `TF_WORKSPACE`, and select addresses with `--key`")
            .into())
    }

    fn inputs(
        &self,
        revision: Option<&dyn Files>,
    ) -> Result<strata_terraform::Inputs, Diagnostics> {
        let mut inputs = strata_terraform::Inputs::default();
        for option in &self.variables {
            inputs.options.push(match (option, revision) {
                (VariableOption::File(path), Some(files)) => {
                    Input::File(input::source_in(files, path, &self.sources)?)
                }
                _ => option.read(&self.sources)?,
            });
        }
        Ok(inputs)
    }
}

impl VariableOption {
    /// Reads the file from the disk, or splits the assignment. The text is added to `sources`.
    pub fn read(&self, sources: &SourceMap) -> Result<Input, Diagnostics> {
        match self {
            Self::File(path) => input::source(path, sources).map(Input::File),
            Self::Assignment(text) => {
                // The text is not quoted, because it may be a secret.
                let (name, value) = text.split_once('=').ok_or_else(|| {
                    Diagnostic::error("usage", "`-var` needs a name and a value")
                        .hint("write `-var zone=eu`")
                })?;
                Ok(Input::Variable(
                    name.to_owned(),
                    sources.add_private(format!("-var {name}"), value.into()),
                ))
            }
        }
    }
}

/// Returns the error for a directory without Terraform files.
pub fn no_module(directory: &str) -> Diagnostics {
    Diagnostic::error("usage", format!("there is no Terraform module in `{directory}`"))
        .hint("name a directory with `.tf` files, or use `--scope` and `--var` outside a module")
        .into()
}

fn settle(
    mut ledger: Ledger<'_>,
    found: compare::Found,
    sides: &[Side; 2],
    names: [String; 2],
    settings: &Settings,
) -> StackComparison {
    ledger.close_host(0);
    let mut diff =
        ledger.settle(Differences::of_pair(found.changes, found.failing.keys().cloned().collect()));
    hiding::hide(&mut diff, sides, settings);
    let mut messages = sides[1].plan.warnings.clone();
    for error in diff.unknown.iter().filter_map(|address| found.failing.get(address)).flatten() {
        messages.push_once(error.clone());
    }
    StackComparison { diff, names, messages, changed_code: BTreeSet::new() }
}
