//! `strata diff` for a Terraform module: between two files of variables, or two revisions.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_edit::convert::Dialect;
use strata_files::Disk;
use strata_site::diff::Verdict;
use strata_terraform::has_module;
use strata_workspace::terraform::{Stack, StackComparison};
use strata_workspace::{Settings, Workspace};

use super::Args;
use crate::changes::{Changes, Sides};
use crate::global::Global;
use crate::output::brief::first_of;
use crate::report::{Failure, Report, Status};

/// Whether an option is only for one module.
pub(super) fn is_asked_for(args: &Args) -> bool {
    let has_variables = |name: &String| Dialect::of_file(name) == Some(Dialect::Variables);
    args.module.is_some()
        || args.module_options.is_given()
        || args.between.iter().any(has_variables)
}

pub(super) fn is_here() -> bool {
    has_module(&Disk::unconfined(), ".")
}

/// Whether the user means the module in the working directory. One who sets its workspace or variables does.
pub(super) fn is_meant(args: &Args, workspace: &Workspace) -> bool {
    let is_of_terraform = |name: &str| {
        name == "TF_WORKSPACE" || name.starts_with("TF_VAR_") || name.starts_with("TF_CLI_ARGS")
    };
    let has_settings =
        || std::env::vars_os().any(|(name, _)| name.to_str().is_some_and(is_of_terraform));
    let wants_stacks = args.fleet.plain().is_ok_and(|it| it.tree.stacks);
    let is_guess = workspace.has_stacks() && workspace.settings().file().is_none() && !wants_stacks;
    is_here()
        && (!workspace.has_site()
            || workspace.is_in_one_module(&args.revisions, args.staged)
            || is_guess && has_settings())
}

pub(super) fn run(
    args: &Args,
    site: &Settings,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let sources = Arc::<SourceMap>::default();
    match compare(args, site, &sources) {
        Ok(comparison) => print(args, comparison, &sources, global, report),
        Err(errors) => Ok(report.errors(&errors, &sources)),
    }
}

pub(super) fn print(
    args: &Args,
    comparison: StackComparison,
    sources: &SourceMap,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let StackComparison { diff, names: [old, new], messages, changed_code, other_modules, .. } =
        comparison;
    report.list_files(global.verbose, sources);
    let mut notes = Vec::new();
    if diff.verdict() == Verdict::Clear && !changed_code.is_empty() {
        notes.push(no_effect(&changed_code));
    }
    if !other_modules.is_empty() {
        let message =
            format!("this covers one module, and not the changes in {}", first_of(&other_modules));
        notes.push(
            Diagnostic::info("diff-unread", message).hint("compare each with `--module DIR`"),
        );
    }
    let changes = Changes {
        diff: &diff,
        names: &[&new],
        pair: Some([&old, &new]),
        sides: Sides::Stacks,
        notes,
        warnings: vec![strata_diagnostics::Report::new(messages, sources)],
    };
    args.print(&changes, global, report)
}

fn compare(
    args: &Args,
    site: &Settings,
    sources: &Arc<SourceMap>,
) -> Result<StackComparison, Diagnostics> {
    Stack::check_options(&args.fleet.plain()?)?;
    check_options(args)?;
    let stack =
        args.module_options.stack(args.module.as_deref().unwrap_or(Path::new(".")), sources)?;
    let is_wanted = |address: &str| args.wants(address);
    match &args.between[..] {
        [old, new] => stack.diff_between([old, new], &is_wanted, site),
        _ => stack.diff_revisions(&args.revisions, args.staged, &is_wanted, site),
    }
}

pub(super) fn check_options(args: &Args) -> Result<(), Diagnostics> {
    if args.data_only {
        let error =
            Diagnostic::error("usage", "`--data-only` does not apply to a Terraform module");
        return Err(error.hint("to compare only the variables, pass `--key 'var.*'`").into());
    }
    Ok(())
}

fn no_effect(files: &BTreeSet<String>) -> Diagnostic {
    let message = format!("the changes in {} have no effect with these variables", first_of(files));
    Diagnostic::info("diff-unread", message)
        .note("a block without instances, as with `count = 0`, has nothing to compare")
        .hint("to try other variables, pass `--var-file FILE`, or `--stacks` for all files")
}
