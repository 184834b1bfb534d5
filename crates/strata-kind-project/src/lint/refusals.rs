//! Adds to the [check](crate::check) of a catalog what only `publish` refuses, for `lint --catalogs`.

use std::collections::HashSet;
use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_lookup::Facts;
use strata_manifest::{Catalog, Configuration, Inspection, check_facts};
use strata_repository::Settings;
use strata_repository::hosts::is_fleet;
use strata_site::host_name;
use strata_value::Value;

use crate::check;
use crate::compile::{HostFinder, ProjectHost};

/// Checks a catalog, once for all hosts that share it.
///
/// An error fails the host, a warning is about resources that overlap, and a note says what was not checked.
pub(super) fn of_catalog(
    inspection: &Inspection<'_>,
    configuration: &Configuration,
) -> Diagnostics {
    let catalog = inspection.catalog();
    let mut found = check::of_catalog(catalog, configuration);
    #[cfg(unix)]
    if let Err(errors) = strata_rollout::release::check_bundle(catalog) {
        found.extend(errors);
    }

    let mut attributes = catalog.resources.iter().flat_map(|resource| &resource.attributes);
    if attributes.any(|entry| entry.value.contains_unknown()) {
        let message = "did not check the properties that depend on an encrypted value";
        let hint = "run `strata validate` with the key";
        found.push(Diagnostic::info("config-opaque", message).hint(hint));
    }
    if inspection.has_remote_assets() {
        let message = "did not check the assets that are on servers";
        let hint = "run `strata compile`, which fetches them";
        found.push(Diagnostic::info("config-asset-fetch", message).hint(hint));
    }
    found
}

/// Checks one of the hosts that get a catalog.
pub(super) fn of_host(host: &Facts, catalog: &Catalog) -> Diagnostics {
    // The evaluation has seen only the facts in use, but compiling checks all of them.
    match check::all_facts(host).and_then(|facts| Ok(check_facts(host_name(host), &facts)?)) {
        Ok(facts) => of_release(host, &facts, catalog),
        Err(errors) => errors,
    }
}

/// Returns the errors that `publish` and `deploy` get in listing the hosts. They are stricter than other commands,
/// because they need a file name and a group for each host.
///
/// The errors have no locations. `known` are the hosts that the site has found in `path`.
pub(crate) fn listing_errors(path: &Path, known: &[Facts], site: &Settings) -> Diagnostics {
    let mut errors = Vec::new();
    let sources = SourceMap::default();
    if is_fleet(path) {
        let known: HashSet<_> = known.iter().map(host_name).collect();
        match HostFinder::default().all(path, &sources) {
            Ok(listed) => {
                // In a directory, `publish` takes an inventory for the file of one host. So read each host that the site lacks.
                for host in listed.iter().filter(|host| !known.contains(&*host.name)) {
                    if let Err(failure) = host.facts(&sources) {
                        errors.extend(failure.diagnostics);
                    }
                }
                errors.extend(group_errors(site, &listed, path));
            }
            Err(failure) => errors = failure.diagnostics,
        }
    }
    let mut unlocated = Diagnostics::new();
    for error in errors {
        unlocated.push(Diagnostic { primary: None, labels: Vec::new(), ..error });
    }
    unlocated
}

#[cfg(unix)]
fn group_errors(site: &Settings, hosts: &[ProjectHost], path: &Path) -> Vec<Diagnostic> {
    let groups = HostFinder::default().groups(site, hosts, Some(path), &SourceMap::default());
    groups.err().map_or_default(|failure| failure.diagnostics)
}

/// There is no `deploy` on other systems.
#[cfg(not(unix))]
const fn group_errors(_: &Settings, _: &[ProjectHost], _: &Path) -> Vec<Diagnostic> {
    Vec::new()
}

#[cfg(unix)]
fn of_release(host: &Facts, facts: &Value, catalog: &Catalog) -> Diagnostics {
    let name =
        crate::compile::hosts::recorded_name(host.name.as_deref().unwrap_or_default(), facts);
    let facts = facts.as_map().expect("`check_facts` returns a map");
    let (Ok(messages) | Err(messages)) =
        strata_rollout::release::check_host(name.unwrap_or_default(), facts, catalog);
    messages
}

/// There is no `publish` on other systems.
#[cfg(not(unix))]
const fn of_release(_: &Facts, _: &Value, _: &Catalog) -> Diagnostics {
    Diagnostics::new()
}
