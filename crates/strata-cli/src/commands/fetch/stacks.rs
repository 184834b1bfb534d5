//! `strata fetch modules` in a Terraform repository.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use strata_diagnostics::{Diagnostic, Severity, count};
use strata_fetch::modules::{Fetched, Servers, fetch_packages, usual_revisions};
use strata_kind_terraform::{registries_of_units, remote_packages};
use strata_terraform::Package;
use strata_workspace::Workspace;

use super::credentials::Credentials;
use super::{Context, Part};
use crate::report::{Failure, Status, one_line};

#[derive(Default)]
struct Tally {
    tried: BTreeSet<Package>,
    fetched: usize,
    unchanged: usize,
    has_failed: bool,
}

/// Beside a Puppet site, a failure is only a warning. Its job may lack the credentials for these modules.
pub(super) fn fetch(
    context: &Context<'_>,
    site: &Workspace,
    is_only_site: bool,
) -> Result<Status, Failure> {
    if context.args.part == Some(Part::Hosts) {
        return Err(strata_repository::only_for_hiera("`strata fetch hosts`").into());
    }
    if context.out().is_some() {
        return Err(strata_repository::only_for_hiera("`--out-dir`").into());
    }
    let named = &context.args.modules.revision;
    let revisions = if named.is_empty() { usual_revisions(Path::new(".")) } else { named.clone() };
    let mut credentials = Credentials::read(context);
    credentials.place_token_of_terragrunt(|| {
        let mut hosts = registries_of_units(site, None);
        for revision in &revisions {
            hosts.extend(registries_of_units(site, Some(revision)));
        }
        hosts
    });
    let mut tally = Tally::default();
    for revision in [None].into_iter().chain(revisions.iter().map(|it| Some(it.as_str()))) {
        // A revision that the user has not named may well ask for something that is gone.
        let is_required = is_only_site && (revision.is_none() || !named.is_empty());
        // Each round may bring modules that call further ones.
        loop {
            let mut wanted = match remote_packages(site, revision) {
                Err(errors) if is_required => return Err(errors.into()),
                other => other.unwrap_or_default(),
            };
            wanted.retain(|package, _| tally.tried.insert(package.clone()));
            if wanted.is_empty() {
                break;
            }
            for package in wanted.keys() {
                credentials.prepare_for(package);
            }
            tally.fetch(context, &credentials.servers, &wanted, (revision, is_required))?;
        }
    }
    let Tally { fetched, unchanged, has_failed, .. } = tally;
    context
        .say(&format!("fetched {}, {unchanged} up to date", count(fetched, "Terraform module")))?;
    Ok(if has_failed { Status::Operational } else { Status::Success })
}

impl Tally {
    /// `wanted` has a stack for each package.
    fn fetch(
        &mut self,
        context: &Context<'_>,
        servers: &Servers,
        wanted: &BTreeMap<Package, String>,
        (revision, is_required): (Option<&str>, bool),
    ) -> Result<(), Failure> {
        let packages: Vec<_> = wanted.keys().cloned().collect();
        let status = || format!("fetching {}", count(packages.len(), "module"));
        let fetch = || fetch_packages(&packages, Path::new("."), &context.cache, servers);
        let suffix = revision.map_or_default(|it| format!(" (for {it})"));
        for ((package, stack), result) in wanted.iter().zip(context.report.during(status, fetch)) {
            match result {
                Ok(Fetched { module, is_new, .. }) => {
                    *if is_new { &mut self.fetched } else { &mut self.unchanged } += 1;
                    let got = if module.is_pinned {
                        String::new()
                    } else {
                        format!(": got {}", module.version)
                    };
                    if is_new || context.report.global.verbose {
                        context.say(&one_line(&format!("{package}{got}{suffix}")))?;
                    }
                }
                Err(error) => {
                    let severity = if is_required { Severity::Error } else { Severity::Warning };
                    let note =
                        format!("`{stack}` calls it{suffix}; a diff compares only the arguments");
                    context.show(Diagnostic { severity, ..error.note(one_line(&note)) });
                    self.has_failed |= is_required;
                }
            }
        }
        Ok(())
    }
}
