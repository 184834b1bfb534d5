//! Decides whether `strata diff` is for one Terraform module, with the variables that Terraform would get.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_edit::convert::Dialect;
use strata_files::Disk;
use strata_site::layered::Project;
use strata_terraform::has_module;
use strata_workspace::terraform::Stack;
use strata_workspace::{Workspace, real};

use super::Args;

/// Whether an option or the environment describes one stack, or the module in the working directory is all there is.
pub(super) fn is_meant(args: &Args, site: Option<&Workspace>) -> bool {
    let has_variables = |name: &String| Dialect::of_file(name) == Some(Dialect::Variables);
    if args.module.is_some()
        || args.module_options.is_given()
        || args.between.iter().any(has_variables)
    {
        return true;
    }
    if !has_module(&Disk::unconfined(), ".") {
        return false;
    }
    let Some(site) = site.filter(|it| it.has_site()) else { return true };
    let is_guess =
        site.has_stacks() && site.settings().file().is_none() && !site.options().tree.stacks;
    is_guess && has_terraform_variables() || site.is_in_one_module(&args.revisions, args.staged)
}

/// Whether the user is in a module below the top of the repository, and nothing asks for its stacks.
///
/// The release f9231bda compared just that module there, and so its JSON had all changes under `groups`.
pub(super) fn is_around_user(site: &Workspace) -> bool {
    let Some(Project::Stacks(repository)) = site.project() else { return false };
    repository.has_guessed_stacks
        && !site.options().tree.stacks
        && real(&repository.top) != real(".")
        && has_module(&Disk::unconfined(), ".")
}

pub(super) fn open(args: &Args, sources: &Arc<SourceMap>) -> Result<Stack, Diagnostics> {
    Stack::check_options(&args.fleet.plain()?)?;
    let stack =
        args.module_options.stack(args.module.as_deref().unwrap_or(Path::new(".")), sources)?;
    Ok(stack.with_cache(args.fleet.plain()?.tree.cache))
}

fn has_terraform_variables() -> bool {
    let is_of_terraform = |name: &str| {
        name == "TF_WORKSPACE" || name.starts_with("TF_VAR_") || name.starts_with("TF_CLI_ARGS")
    };
    std::env::vars_os().any(|(name, _)| name.to_str().is_some_and(is_of_terraform))
}
