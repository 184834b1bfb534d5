//! Evaluates a root module of Terraform, and compares two states of it.
//!
//! `plan` evaluates each side, and `compare` finds the differences. `account` tells the ledger what each
//! changed file is to the module, and `hiding` removes the secrets. `fates` and `illustrate` add to the differences.
//!
//! `kind` makes a repository a site, and `module` one module. `site` finds the stacks. `revisions` compares them all, each as a `pair`. `unseen` adds the
//! doubts that no pair shows, and `rest` judges the files that none has read. `fetched` gives them remote modules.

mod account;
mod compare;
mod continuity;
mod editing;
mod fates;
mod fetched;
mod hiding;
mod illustrate;
mod kind;
mod module;
mod pair;
mod plan;
mod rest;
mod revisions;
mod site;
mod unseen;
mod wrappers;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, full_name};
use strata_fetch::Cache;
use strata_files::Files;
use strata_files::path::PathExt as _;
use strata_site::diff::{Diff, Differences, Ledger};
use strata_site::secrets::Audience;
use strata_terraform::{Host, Input, Item, has_module};
use strata_value::Map;

use crate::{DiffRequest, Options, Settings, Sides, Workspace, input};
use account::Account;
use compare::{Comparer, Found};
pub(crate) use fetched::InCache;
use fetched::ModuleNotes;
use hiding::{SecretInputs, secret_inputs_of};
pub(crate) use kind::KIND;
use plan::{Recipe, Side};
use revisions::Chosen;
pub use revisions::StacksComparison;
pub(crate) use site::is_deleted_code;

/// The code of a note that says what a result rests on.
const ASSUMED: &str = "diff-assumed";

/// A root module with the options that set its variables.
#[derive(Clone)]
pub struct Stack {
    directory: PathBuf,
    variables: Vec<VariableOption>,
    machine: Arc<dyn Host>,
    cache: Option<Cache>,
    pub(crate) sources: Arc<SourceMap>,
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
    /// The changed modules below it that are not part of it, such as examples.
    pub other_modules: BTreeSet<String>,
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
        Self { directory: directory.to_owned(), variables, machine, cache: None, sources }
    }

    /// Lets a diff of revisions enter the modules that were fetched.
    #[must_use]
    pub fn with_cache(self, cache: Option<Cache>) -> Self {
        Self { cache, ..self }
    }

    /// Evaluates all values and instances, and returns them with the warnings. All expressions see the names in `given`.
    pub fn items(&self, given: Map) -> Result<(Vec<Item>, Diagnostics), Diagnostics> {
        let mut recipe = self.recipe(None)?;
        recipe.inputs.given = given;
        let mut loaded = recipe.load()?;
        Ok((loaded.items(), loaded.module.warnings().clone()))
    }

    /// Compares the wanted addresses for two files of variables. Each comes after the stack's own options.
    pub fn diff_between(
        &self,
        files: [&str; 2],
        is_wanted: &dyn Fn(&str) -> bool,
        settings: &Settings,
    ) -> Result<StackComparison, Diagnostics> {
        let recipes = files.map(|file| {
            let mut stack = self.clone();
            stack.variables.push(VariableOption::File(file.into()));
            stack.recipe(None)
        });
        let comparer =
            Comparer { is_changed: None, is_wanted, sources: &self.sources, has_site: false };
        between(recipes, files, &comparer, settings, &BTreeSet::new)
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
        // A module that is new or gone is empty on the other side.
        let recipes = [0, 1].map(|side| {
            (exists[side] || !exists[1 - side]).then(|| self.recipe(Some(&files[side])))
        });
        let [old, new] = Side::pair(recipes, Some(&revisions));
        revisions.check()?;
        let sides = [old?, new?];

        let account = Account::new(&sides, &revisions);
        let is_changed = account.changed_reads();
        let comparer = Comparer {
            is_changed: Some(&is_changed),
            is_wanted,
            sources: &self.sources,
            has_site: false,
        };
        let found = comparer.sides(&sides);
        let verdicts = account.verdicts(!found.changes.is_empty() || !found.remaining.is_empty());
        let mut ledger = Ledger::of_changes(&revisions.changes, &[&name]);
        verdicts.enter(&mut ledger);
        revisions.check()?;
        Ok(StackComparison {
            changed_code: verdicts.changed_code(),
            other_modules: account.other_modules(),
            ..settle(ledger, found, &sides, revisions.names.clone(), settings, &BTreeSet::new)
        })
    }

    /// Refuses the options of a site, which would have no effect on a stack.
    pub fn check_options(options: &Options) -> Result<(), Diagnostics> {
        let selection = [
            ("--node", !options.select.names.is_empty()),
            ("--where", options.select.condition.is_some()),
        ];
        let given = selection.into_iter().find(|(_, is_given)| *is_given).map(|(name, _)| name);
        let Some(name) = given.or_else(|| options.given().next()) else {
            return Ok(());
        };
        Err(Diagnostic::error("usage", format!("`{name}` does not apply to a Terraform module"))
            .hint("set values with `-var`, `-var-file` or `TF_WORKSPACE`, and select addresses with `--key`")
            .into())
    }

    /// Without a `revision`, the files are those of the machine.
    fn recipe(&self, revision: Option<&Arc<dyn Files>>) -> Result<Recipe, Diagnostics> {
        let mut inputs = strata_terraform::Inputs::default();
        for option in &self.variables {
            inputs.options.push(match (option, revision) {
                (VariableOption::File(path), Some(files)) => {
                    Input::File(input::source_in(&**files, path, &self.sources)?)
                }
                _ => option.read(&self.sources)?,
            });
        }
        let fetched = InCache::of(self.cache.as_ref());
        let revision = revision.map(|files| inputs.enter_fetched(Arc::clone(files), fetched));
        Ok(Recipe {
            stack: None,
            directory: self.directory.slashed().into_owned(),
            machine: Arc::clone(&self.machine),
            revision,
            absent: Vec::new(),
            inputs,
            sources: Arc::clone(&self.sources),
        })
    }
}

impl Workspace {
    /// Compares the wanted addresses of the selected stacks in two revisions. `arguments` are as for git-diff(1).
    pub fn diff_stacks(
        &self,
        arguments: &[String],
        is_staged: bool,
        is_wanted: &(dyn Fn(&str) -> bool + Sync),
    ) -> Result<StacksComparison, Diagnostics> {
        let mut request = DiffRequest::new(Audience::Private);
        request.revisions = arguments;
        request.is_staged = is_staged;
        request.keys = Some(is_wanted);
        self.review_stacks(&request)
    }

    pub(crate) fn review_stacks(
        &self,
        request: &DiffRequest<'_>,
    ) -> Result<StacksComparison, Diagnostics> {
        let site = self.stack_site()?;
        let top = site.repository.top.as_ref();
        let revisions = Sides::open(top, request.revisions, request.is_staged)?;
        let Some(hosts) = request.hosts else {
            return site.compare(
                &revisions,
                Chosen::By(&self.options.select),
                request,
                self.sources(),
            );
        };
        // A server compares again and again, so the files must not pile up in its sources.
        let names: Vec<_> = hosts.iter().map(strata_site::host_name).collect();
        site.compare(&revisions, Chosen::Exactly(&names), request, &Arc::default())
    }

    /// Compares the wanted addresses of two stacks.
    pub fn diff_between_stacks(
        &self,
        names: [&str; 2],
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Result<StackComparison, Diagnostics> {
        let site = self.stack_site()?;
        let files = &self.version.files;
        let checkout = site.checkout(files, &Arc::default(), self.sources());
        let all = site.find(files, &checkout.parsed, self.sources())?.stacks;
        let recipes = names.map(|name| {
            let known: Vec<_> = all.iter().map(|it| it.name.as_str()).collect();
            let full = full_name(name.trim_end_matches('/'), known.iter().copied());
            let Some(stack) = all.iter().find(|it| Some(&*it.name) == full) else {
                return Err(self.selection()?.unmatched(name, &known).into());
            };
            Recipe::of_stack(stack, &checkout)
        });
        let comparer =
            Comparer { is_changed: None, is_wanted, sources: self.sources(), has_site: true };
        between(recipes, names, &comparer, &self.settings, &|| secret_inputs_of(&all, &checkout))
    }

    fn stack_site(&self) -> Result<&site::StackSite, Diagnostics> {
        let error = || Diagnostic::error("usage", "the site is not a Terraform repository").into();
        self.site_of_kind().ok_or_else(error)
    }
}

fn between(
    recipes: [Result<Recipe, Diagnostics>; 2],
    names: [&str; 2],
    comparer: &Comparer<'_>,
    settings: &Settings,
    secret_inputs: &SecretInputs<'_>,
) -> Result<StackComparison, Diagnostics> {
    let [old, new] = Side::pair(recipes.map(Some), None);
    let sides = [old?, new?];
    let found = comparer.sides(&sides);
    Ok(settle(
        Ledger::of_hosts(&[names[1]]),
        found,
        &sides,
        names.map(str::to_owned),
        settings,
        secret_inputs,
    ))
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
    found: Found,
    sides: &[Side; 2],
    names: [String; 2],
    settings: &Settings,
    secret_inputs: &SecretInputs<'_>,
) -> StackComparison {
    ledger.close_host(0);
    let changes = if found.changes.is_empty() { found.remaining } else { found.changes };
    let mut diff =
        ledger.settle(Differences::of_pair(changes, found.failing.keys().cloned().collect()));
    hiding::hide(&mut diff, sides, settings, secret_inputs);
    let mut messages = sides[1].plan.warnings.clone();
    if !diff.is_empty() {
        messages.extend(ModuleNotes::of(sides.each_ref().map(|it| &*it.plan.calls)).diagnostics());
    }
    for error in diff.unknown.iter().filter_map(|address| found.failing.get(address)).flatten() {
        messages.push_once(error.clone());
    }
    StackComparison {
        diff,
        names,
        messages,
        changed_code: BTreeSet::new(),
        other_modules: BTreeSet::new(),
    }
}
