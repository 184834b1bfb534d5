//! Tells whether a directory with `purge` deletes a file that leaves a catalog.
//!
//! If `File[/etc/cron.d/backup]` leaves the catalog, the file usually stays on the host. But Puppet deletes it if
//! `File[/etc/cron.d]` has `purge` and `recurse`. This file reads those attributes for [`ManagedPaths`], which decides.

use strata_puppet::catalog::{Resource, forms};
use strata_site::diff::ResourceFate;
use strata_site::diff::purge::{ManagedPaths, Purge};
use strata_site::diff::subject::is_absent;
use strata_value::Value;

/// Lists the paths of the `File` resources that a host applies, and marks the directories that purge.
pub(super) fn managed_paths(resources: &[Resource]) -> ManagedPaths<'_> {
    let mut paths = ManagedPaths::default();
    for resource in resources.iter().filter(|resource| resource.is_collected) {
        if let Some(path) = path_of(resource) {
            paths.add(path, purge_of(resource));
        }
    }
    paths
}

/// Says what happens on the host to a removed resource. `paths` are those of the new catalog.
pub(super) fn fate(old: &Resource, paths: &ManagedPaths<'_>) -> Option<ResourceFate> {
    let ensure = old.parameter("ensure");
    // Without `force`, Puppet purges no directory.
    let is_directory = ensure.and_then(Value::as_str) == Some("directory");
    if !old.is_collected || is_absent(ensure) || is_directory {
        return None;
    }
    paths.fate_of(path_of(old)?)
}

/// Returns the purge of a directory that deletes all its unmanaged files for certain.
fn purge_of(directory: &Resource) -> Option<Purge> {
    let is_set = |name: &str| {
        let value = directory.parameter(name);
        value.and_then(Value::as_bool) == Some(true)
            || matches!(value.and_then(Value::as_str), Some("true" | "yes"))
    };
    // Each of these attributes may spare the file, so with one of them the purge is not certain.
    let has_exceptions =
        ["ignore", "recurselimit", "source"].iter().any(|name| directory.parameter(name).is_some());
    let purges =
        is_set("purge") && is_set("recurse") && !has_exceptions && directory.condition.is_none();
    purges.then(|| Purge { id: directory.reference(), is_recursive: true })
}

fn path_of(resource: &Resource) -> Option<&str> {
    let path = resource.parameter("path").unwrap_or(&resource.title);
    if resource.ty == "File" && !forms::is_opaque(path) { path.as_str() } else { None }
}
