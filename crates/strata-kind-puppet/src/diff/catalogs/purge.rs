//! Tells whether a directory with `purge` deletes a file that leaves a catalog.

use strata_puppet::catalog::{Resource, forms};
use strata_site::diff::ResourceFate;
use strata_site::diff::purge::{ManagedPaths, Purge};
use strata_site::diff::subject::is_absent;
use strata_value::Value;

pub(super) fn managed_paths(resources: &[Resource]) -> ManagedPaths<'_> {
    let mut paths = ManagedPaths::default();
    for resource in resources.iter().filter(|resource| resource.is_collected) {
        if let Some(path) = path_of(resource) {
            paths.add(path, purge_of(resource));
        }
    }
    paths
}

/// Without `force`, Puppet purges no directory.
pub(super) fn fate(old: &Resource, paths: &ManagedPaths<'_>) -> Option<ResourceFate> {
    let ensure = old.parameter("ensure");
    let is_file = old.is_collected
        && !is_absent(ensure)
        && ensure.and_then(Value::as_str) != Some("directory");
    paths.fate_of(path_of(old).filter(|_| is_file)?)
}

fn purge_of(directory: &Resource) -> Option<Purge> {
    let is_set = |name: &str| {
        let value = directory.parameter(name);
        value.and_then(Value::as_bool) == Some(true)
            || matches!(value.and_then(Value::as_str), Some("true" | "yes"))
    };
    // Each of these may spare the file.
    let has_exceptions =
        ["ignore", "recurselimit", "source"].iter().any(|name| directory.parameter(name).is_some());
    let purges =
        is_set("purge") && is_set("recurse") && !has_exceptions && directory.condition.is_none();
    purges.then(|| Purge { id: directory.reference(), is_recursive: true })
}

fn path_of(resource: &Resource) -> Option<&str> {
    let path = resource.parameter("path").unwrap_or(&resource.title);
    path.as_str().filter(|_| resource.ty == "File" && !forms::is_opaque(path))
}
