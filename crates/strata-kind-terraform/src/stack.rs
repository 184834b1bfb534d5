//! Evaluates or compares one [`Stack`]: a root module with the options that set its variables.
//!
//! `strata eval` and `strata diff --module` use it. The comparison of two stacks of a repository is here too, because
//! its result has the same form. `diff/revisions.rs` compares all stacks of a repository.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, full_name};
use strata_fetch::Cache;
use strata_files::path::PathExt as _;
use strata_files::{Files, OldAndNew};
use strata_repository::{DiffRequest, OpenSite, Options, Settings, Sides, input};
use strata_site::diff::{Diff, Differences, Ledger};
use strata_terraform::{Host, Input, Item, has_module};
use strata_value::Map;

use crate::diff::account::{FileAccount, FoundChanges};
use crate::diff::compare::{StackComparer, StackDifferences};
use crate::diff::hiding::{self, SecretInputs};
use crate::diff::plan::LoadRecipe;
use crate::diff::side::EvaluatedSide;
use crate::diff::{both_ok, lock};
use crate::fetched::{CachedPackages, ModuleNotes};
use crate::stacks::StackSite;

/// A root module with the options that set its variables.
#[derive(Clone)]
pub struct Stack {
    pub(crate) directory: PathBuf,
    variables: Vec<VariableOption>,
    machine: Arc<dyn Host>,
    cache: Option<Cache>,
    pub(crate) sources: Arc<SourceMap>,
}

/// An option of Terraform that sets variables.
#[derive(Clone, Debug)]
pub enum VariableOption {
    /// `-var-file=FILE`
    File(PathBuf),
    /// `-var NAME=VALUE`
    Assignment(String),
}

/// The differences between two states of a [`Stack`].
pub(crate) struct StackComparison {
    /// The differences, without secrets. Its only host is the stack.
    pub diff: Diff,
    /// The names of the old side and the new one, for messages.
    pub names: OldAndNew<String>,
    /// The warnings of the new side, and the errors that keep a value from being compared.
    pub messages: Diagnostics,
    /// The changed files that were compared: code, variables, and the files that functions read.
    pub changed_code: BTreeSet<String>,
    /// The changed modules below the stack that are not part of it, such as examples.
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
    pub(crate) fn compare_files(
        &self,
        files: OldAndNew<&str>,
        request: &DiffRequest<'_>,
        settings: &Settings,
    ) -> Result<StackComparison, Diagnostics> {
        let recipes = files.map(|file| {
            let mut stack = self.clone();
            stack.variables.push(VariableOption::File(file.into()));
            stack.recipe(None)
        });
        let sources = &self.sources;
        let comparer = StackComparer { changed_reads: None, request, sources, has_site: false };
        compare_recipes(recipes, files, &comparer, settings, &SecretInputs::default())
    }

    /// Compares the wanted addresses in two revisions, and judges each changed file.
    pub(crate) fn compare_in(
        &self,
        revisions: &Sides,
        request: &DiffRequest<'_>,
        settings: &Settings,
    ) -> Result<StackComparison, Diagnostics> {
        let files = revisions.files();
        let name = self.directory.slashed();
        let exists = files.as_ref().map(|files| has_module(&**files, &name));
        let recipes = OldAndNew::from_fn(|side| {
            // A module that is new or gone is empty on the other side. If neither side has it, loading reports that.
            if !exists[side] && exists[side.other()] {
                return None;
            }
            let top = Some(revisions.changes.root.clone());
            Some(self.recipe(Some(&files[side])).map(|recipe| LoadRecipe { top, ..recipe }))
        });
        let sides = both_ok(EvaluatedSide::evaluate_both(|| recipes, Some(revisions), settings))?;

        let account = FileAccount::new(&sides, revisions, None);
        let changed_reads = Some(&account.changed_reads());
        let sources = &self.sources;
        let comparer = StackComparer { changed_reads, request, sources, has_site: false };
        let mut found = comparer.compare(&sides);
        let is_equal = found.changes.is_empty() && found.fallback.is_empty();
        let mut verdicts =
            account.verdicts(if is_equal { FoundChanges::None } else { FoundChanges::Planned });
        let of_providers =
            lock::compare(OldAndNew::same(&name), revisions, request, sources, &mut verdicts);
        // The fallback counts only if there is no other change, so the providers must not displace it.
        if found.changes.is_empty() {
            found.fallback.extend(of_providers);
        } else {
            found.changes.extend(of_providers);
        }
        let mut ledger = Ledger::of_changes(&revisions.changes, &[&name]);
        verdicts.enter(&mut ledger);
        let names = revisions.names.clone();
        Ok(StackComparison {
            changed_code: verdicts.changed_code(),
            other_modules: account.other_modules(),
            ..finish_comparison(ledger, found, &sides, names, settings, &SecretInputs::default())
        })
    }

    /// Refuses the options of a site, which would have no effect on a stack.
    pub fn check_options(options: &Options) -> Result<(), Diagnostics> {
        let name = if !options.select.names.is_empty() {
            "--node"
        } else if options.select.condition.is_some() {
            "--where"
        } else if let Some(name) = options.given().next() {
            name
        } else {
            return Ok(());
        };
        Err(Diagnostic::error("usage", format!("`{name}` does not apply to a Terraform module"))
            .hint("set values with `-var`, `-var-file` or `TF_WORKSPACE`, and select addresses with `--key`")
            .into())
    }

    /// Reads the variables, and returns the recipe to load the stack from a `revision`, or else from the disk.
    fn recipe(&self, revision: Option<&Arc<dyn Files>>) -> Result<LoadRecipe, Diagnostics> {
        let mut inputs = strata_terraform::Inputs::default();
        for option in &self.variables {
            inputs.options.push(match (option, revision) {
                (VariableOption::File(path), Some(files)) => {
                    Input::File(input::source_in(&**files, path, &self.sources)?)
                }
                _ => option.read(&self.sources)?,
            });
        }
        let fetched = CachedPackages::of(self.cache.as_ref());
        let revision = revision.map(|files| inputs.enter_fetched(Arc::clone(files), fetched));
        Ok(LoadRecipe {
            stack: None,
            directory: self.directory.slashed().into_owned(),
            machine: Arc::clone(&self.machine),
            revision,
            absent_submodules: Vec::new(),
            top: None,
            inputs,
            sources: Arc::clone(&self.sources),
        })
    }
}

impl StackSite {
    /// Compares the wanted addresses of two stacks.
    pub(crate) fn compare_stacks(
        &self,
        site: &OpenSite,
        names: OldAndNew<&str>,
        request: &DiffRequest<'_>,
    ) -> Result<StackComparison, Diagnostics> {
        let files = &site.working_tree();
        let checkout = self.checkout(files, &Arc::default(), site.sources());
        let all = self.find(files, &checkout.parsed, site.sources())?.stacks;
        let known_names: Vec<_> = all.iter().map(|stack| stack.name.as_str()).collect();
        let recipes = names.map(|name| {
            let full = full_name(name.trim_end_matches('/'), known_names.iter().copied());
            let Some(stack) = all.iter().find(|stack| Some(&*stack.name) == full) else {
                return Err(site.selection()?.unmatched(name, &known_names).into());
            };
            LoadRecipe::of_stack(stack, &checkout)
        });
        let sources = site.sources();
        let comparer = StackComparer { changed_reads: None, request, sources, has_site: true };
        let secret_inputs = SecretInputs::of(&[(&all, &checkout)]);
        compare_recipes(recipes, names, &comparer, &site.settings, &secret_inputs)
    }
}

/// Evaluates and compares two stacks in the same version of the files.
fn compare_recipes(
    recipes: OldAndNew<Result<LoadRecipe, Diagnostics>>,
    names: OldAndNew<&str>,
    comparer: &StackComparer<'_>,
    settings: &Settings,
    secret_inputs: &SecretInputs<'_>,
) -> Result<StackComparison, Diagnostics> {
    let sides = both_ok(EvaluatedSide::evaluate_both(|| recipes.map(Some), None, settings))?;
    let found = comparer.compare(&sides);
    let ledger = Ledger::of_hosts(&[names.new]);
    Ok(finish_comparison(ledger, found, &sides, names.map(str::to_owned), settings, secret_inputs))
}

impl VariableOption {
    /// Reads the file from the disk, or splits the assignment. The text is added to `sources`.
    pub fn read(&self, sources: &SourceMap) -> Result<Input, Diagnostics> {
        match self {
            Self::File(path) => input::source(path, sources).map(Input::File),
            Self::Assignment(text) => {
                // The error does not quote the text, because it may be a secret.
                let Some((name, value)) = text.split_once('=') else {
                    let error = Diagnostic::error("usage", "`-var` needs a name and a value");
                    return Err(error.hint("write `-var zone=eu`").into());
                };
                let source = sources.add_private(format!("-var {name}"), value.into());
                Ok(Input::Variable(name.to_owned(), source))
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

/// Makes the diff of one stack from its differences, hides the secrets, and collects the messages.
fn finish_comparison(
    mut ledger: Ledger<'_>,
    found: StackDifferences,
    sides: &OldAndNew<EvaluatedSide>,
    names: OldAndNew<String>,
    settings: &Settings,
    secret_inputs: &SecretInputs<'_>,
) -> StackComparison {
    // The stack is the only host of the ledger.
    ledger.close_host(0);
    let changes = if found.changes.is_empty() { found.fallback } else { found.changes };
    let failing_addresses = found.failing.keys().cloned().collect();
    let mut diff = ledger.settle(Differences::of_pair(changes, failing_addresses));
    hiding::hide(&mut diff, sides, settings, secret_inputs);

    let mut messages = sides.new.plan.warnings.clone();
    if !diff.is_empty() {
        messages.extend(ModuleNotes::of(sides).diagnostics());
    }
    for address in &diff.unknown {
        let Some(errors) = found.failing.get(address) else { continue };
        for error in errors {
            messages.push_once(error.clone());
        }
    }
    StackComparison {
        diff,
        names,
        messages,
        changed_code: BTreeSet::new(),
        other_modules: BTreeSet::new(),
    }
}
