//! Finds what `strata diff` compares: the sites, or one Terraform module with the variables that Terraform would get.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_edit::convert::Dialect;
use strata_fetch::Cache;
use strata_files::Disk;
use strata_kind_terraform::{Stack, is_one_module};
use strata_repository::Settings;
use strata_terraform::has_module;
use strata_workspace::{Sites, Workspace};

use super::Args;

/// Finds the sites. One module takes the place of the first, if that is what the user means.
pub(super) fn find(args: &Args, settings: &Settings) -> Result<Sites, Diagnostics> {
    let has_variables = |name: &String| Dialect::of_file(name) == Some(Dialect::Variables);
    if args.module.is_some()
        || args.module_options.is_given()
        || args.between.iter().any(has_variables)
    {
        return open(args, settings).map(Sites::from);
    }
    let found = match &args.between[..] {
        [] => Sites::find(settings, &args.fleet.plain()?),
        names => Workspace::with_hosts(settings, &args.fleet.plain()?, names).map(Sites::from),
    };
    if !has_module(&Disk::unconfined(), ".") {
        return found;
    }
    let Ok(mut sites) = found else { return open(args, settings).map(Sites::from) };
    let site = &mut sites.selected[0];
    if !site.has_site() || !args.fleet.tree.stacks && is_one_module(site, &args.request()) {
        *site = open(args, settings)?;
    }
    Ok(sites)
}

fn open(args: &Args, settings: &Settings) -> Result<Workspace, Diagnostics> {
    let options = args.fleet.plain()?;
    Stack::check_options(&options)?;
    let stack = args
        .module_options
        .stack(args.module.as_deref().unwrap_or(Path::new(".")), &Arc::default())?;
    Ok(Workspace(stack.with_cache(options.tree.cache.map(Cache::new)).into_site(settings.clone())))
}
