//! Workspaces on scratch directories.

#![cfg(unix)]

mod changes;
mod facts;
mod fix;

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_kind_puppet::Fleet;
use strata_kind_puppet::repository::PuppetSite;
use strata_workspace::Workspace;

fn puppet_fleet(workspace: &Workspace) -> Result<Arc<Fleet>, Diagnostics> {
    PuppetSite::of(workspace)?.fleet()
}
